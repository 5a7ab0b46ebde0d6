package search

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/scenario"
)

// Without these rules several promises break, and some sooner than others. A shorter run must still
// break the one that was found.
func TestShorteningKeepsTheBrokenPromise(t *testing.T) {
	setup := scenario.Defaults()
	setup.Off = []string{"raft.vote-once", "raft.vote-up-to-date", "raft.consistency-check", "raft.commit-majority"}
	s, err := New(setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	for shortened := 0; shortened < 6; {
		found, _, err := s.Next()
		if err != nil || s.Runs > 1000 {
			t.Fatalf("after %d runs: %v", s.Runs, err)
		}
		if found == nil {
			continue
		}
		shortened++
		shrinker := NewShrinker(*found)
		for tries := 0; tries < 100 && shrinker.Next(); tries++ {
		}
		again, err := runTrial(shrinker.Best.Script, false)
		if err != nil || again.found == nil || again.found.Broke != found.Broke || again.found.Size() >= found.Size() {
			t.Errorf("a run of size %d broke %s, and the shortened one gives %+v, %v", found.Size(), found.Broke, again.found, err)
		}
	}
}

func TestRounding(t *testing.T) {
	var steps []int64
	for n := int64(10305); roundDown(&n); {
		steps = append(steps, n)
	}
	if fmt.Sprint(steps) != "[10300 10000]" {
		t.Errorf("10305 becomes %v", steps)
	}
}

// A promise breaks in no future of a run with all rules, and in each future of a run in which it has broken already.
func TestFutures(t *testing.T) {
	const run = "nodes 3\njitter 0s\nat 1ms timeout n1\nat 1ms timeout n2\n"
	for _, c := range []struct {
		off    string
		at     consensus.Time
		broken int
	}{{"", 50 * ms, 0}, {"off raft.majority-wins\n", 50 * ms, 4}, {"off raft.majority-wins\n", 0, 4}} {
		if broken, err := Futures(parse(t, c.off+run), c.at, 4); err != nil || broken != c.broken {
			t.Errorf("%+v: %d futures break a promise, %v", c, broken, err)
		}
	}
}
