package sorting

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

type item struct{ key, position int }

func byKey(a, b item) int { return a.key - b.key }

// randomItems returns items of which many have the same key.
func randomItems(count int) []item {
	random := rand.New(rand.NewPCG(1, uint64(count)))
	items := make([]item, count)
	for i := range items {
		items[i] = item{random.IntN(1 + count/4), i}
	}
	return items
}

// Digests and pictures depend on where equal elements end up, also after an unstable sort.
func TestOrderIsThatOfSlices(t *testing.T) {
	for count := range 300 {
		got, want := randomItems(count), randomItems(count)
		Func(got, byKey)
		slices.SortFunc(want, byKey)
		if !slices.Equal(got, want) {
			t.Fatalf("Func returned %v, want %v", got, want)
		}

		got, want = randomItems(count), randomItems(count)
		StableFunc(got, byKey)
		slices.SortStableFunc(want, byKey)
		if !slices.Equal(got, want) {
			t.Fatalf("StableFunc returned %v, want %v", got, want)
		}
	}
}

func BenchmarkFunc(b *testing.B) {
	for _, count := range []int{5, 1000} {
		unsorted, items := randomItems(count), make([]item, count)
		measure := func(name string, sort func([]item, func(a, b item) int)) {
			b.Run(name+"/"+strconv.Itoa(count), func(b *testing.B) {
				for b.Loop() {
					copy(items, unsorted)
					sort(items, byKey)
				}
			})
		}
		measure("sorting", Func)
		measure("slices", slices.SortFunc)
	}
}
