package proptest

import (
	"testing"

	"pgregory.net/rapid"
)

func TestCheckSetsTheCasesOfOneProperty(t *testing.T) {
	cases := 0
	count := func(*rapid.T) { cases++ }
	rapid.Check(t, count)
	if cases != 100 {
		t.Skip("the number of cases was set from outside")
	}
	Check(t, 3, count)
	Check(t, 20, count)
	rapid.Check(t, count)
	if want := 100 + 3 + 20 + 100; cases != want {
		t.Errorf("got %d cases, want %d", cases, want)
	}
}

func TestNearOftenDrawsTiesAndLimits(t *testing.T) {
	const least, point, most, draws = -1_000_000, 54_321, 1_000_000, 2000
	near, count := Near(least, most, point, least-1, most+1), map[int]int{}
	for seed := range draws {
		v := near.Example(seed)
		if v < least || v > most {
			t.Fatalf("%d is out of range", v)
		}
		count[v]++
	}
	for _, v := range []int{least, least + 1, point - 1, point, point + 1, most - 1, most} {
		if count[v] < draws/50 {
			t.Errorf("%d came %d times in %d draws", v, count[v], draws)
		}
	}
}
