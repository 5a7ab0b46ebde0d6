package limit

import (
	"slices"
	"testing"
	"testing/synctest"
)

func TestTheLightestWaiterGoesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, cancel := NewQueue(2), make(chan struct{})
		entered := make(chan int64, 10)
		enter := func(used int64, cancel <-chan struct{}) {
			go func() {
				if q.Enter(func() int64 { return used }, 0, cancel) {
					entered <- used
				}
			}()
			synctest.Wait()
		}
		expect := func(want ...int64) {
			t.Helper()
			synctest.Wait()
			var got []int64
			for len(entered) > 0 {
				got = append(got, <-entered)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%v have entered, want %v", got, want)
			}
		}
		for _, used := range []int64{9, 8, 5, 3, 7} {
			enter(used, nil)
		}
		enter(1, cancel)
		close(cancel)
		expect(9, 8)
		for _, next := range []int64{3, 5, 7} {
			q.Leave()
			expect(next)
		}
		q.Leave() // nobody waits, so exactly one place is free again
		enter(20, nil)
		enter(21, nil)
		expect(20)
		q.Leave()
		expect(21)
	})
}
