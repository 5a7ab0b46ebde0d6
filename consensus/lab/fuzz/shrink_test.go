package fuzz

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus/sim/scenario"
)

// Without these rules several guarantees break, and some sooner than others. A shorter run must still
// break the one that was found.
func TestShorteningKeepsTheBrokenInvariant(t *testing.T) {
	setup := scenario.Defaults()
	setup.RulesOff = []string{"raft.vote-once", "raft.vote-up-to-date", "raft.consistency-check", "raft.commit-majority"}
	s, err := New(setup, 1)
	if err != nil {
		t.Fatal(err)
	}
	for shortened := 0; shortened < 6; {
		found, _, err := s.Next()
		if err != nil || s.RunCount > 1000 {
			t.Fatalf("after %d runs: %v", s.RunCount, err)
		}
		if found == nil {
			continue
		}
		shortened++
		shrinker := NewShrinker(*found)
		for tries := 0; tries < 100 && shrinker.Next(); tries++ {
		}
		again, err := runScript(shrinker.Best.Script, seekViolations)
		if err != nil || again.finding == nil || again.finding.Failure != found.Failure || again.finding.Size() >= found.Size() {
			t.Errorf("a run of size %d broke %s, and the shortened one gives %+v, %v", found.Size(), found.Failure, again.finding, err)
		}
	}
}

// The fault of these runs is made up: N2 crashes at 100 ms or later, with an option and some losses. The shrinker
// removes everything else.
func TestAShrinkerKeepsOnlyWhatTheFaultNeeds(t *testing.T) {
	try := func(x scenario.Script) (*Finding, int, error) {
		i := slices.IndexFunc(x.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Crash && a.Node == 2 && a.At >= 100*ms })
		switch {
		case x.Validate() != nil:
			return nil, 0, x.Validate()
		case i < 0:
			return &Finding{Script: x, Failure: "another promise"}, 1, nil
		case !hasOption(&x.Setup, "pre-vote") || x.Setup.Parameters[scenario.LossRate] == 0:
			return nil, 1, nil
		}
		return &Finding{Script: x, Failure: "made up", At: x.Actions[i].At, EventCount: 1}, 1, nil
	}
	const long = `nodes 5
clients 3
latency 17ms jitter 3ms loss 12.34% patience 77ms pace 16/s
option check-quorum on
option pre-vote on
option max-entries 2
for 3s
at 10ms crash n1
at 20ms partition n1 n5
at 456.7ms crash n2
at 500ms restart n2
at 2s crash n4
`
	const short = `nodes 2
clients 1
loss 10% patience 70ms pace 2/s
option pre-vote on
for 100.000001ms
at 100ms crash n2
`
	x := parse(t, long)
	found, _, _ := try(x)
	s := NewShrinkerWith(*found, try)
	for tries := 0; s.Next(); tries++ {
		if tries > 10_000 {
			t.Fatal("it does not end")
		}
	}
	want, original := parse(t, short), parse(t, long)
	if want.Setup.Seed = s.Best.Script.Setup.Seed; s.Best.Script.String() != want.String() {
		t.Errorf("the shortest run is\n%s", s.Best.Script.String())
	}
	if x.String() != original.String() {
		t.Errorf("the run that was found has changed:\n%s", x.String())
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
