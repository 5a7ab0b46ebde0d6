package modelcheck_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// The bounds are so small that most searches visit every state, which is when a vacuous "safe" can happen.
func TestNoClusterIsSafeWithoutASafetyRule(t *testing.T) {
	var refused, unknown int
	for _, a := range catalog.Algorithms() {
		p := a.Protocol
		for _, r := range p.Rules {
			if !r.Switchable || r.Protects == "" {
				continue
			}
			bounds := modelcheck.Bounds{Timeouts: 1, Requests: 1, States: 3000}
			if p.Leadership == spec.LeaderNone {
				bounds.Timeouts = 0
			}
			s := setup(p.Name, r.ID)
			s.Nodes = max(s.Nodes, p.NodesMin())
			x, err := modelcheck.New(s, bounds)
			if err != nil {
				if refused++; !strings.Contains(err.Error(), "use fuzzing instead") {
					t.Errorf("%s: %v", r.ID, err)
				}
				continue
			}
			x.Run(bounds.States + 1)
			if x.VisitedAll() {
				if unknown++; x.UnknownReason() == "" {
					t.Errorf("%s: all %d states are called safe", r.ID, x.StateCount)
				}
			}
		}
	}
	if refused == 0 || unknown < 20 {
		t.Errorf("%d checks were refused, and %d visited all states: that proves little", refused, unknown)
	}
}

func TestWhyThereIsNoVerdict(t *testing.T) {
	for _, c := range []struct {
		setup              string
		timeouts, requests int
		want               string
	}{
		{"engine raft", 0, 1, "nothing is ever decided"},
		{"engine multipaxos", 1, 0, "nothing is ever decided"},
		{"engine caspaxos", 2, 0, "nothing is ever decided"},
		{"engine caspaxos", 0, 1, ""},
		{"engine caspaxos\noff caspaxos.separate-ballots", 0, 1, "no visible difference"},
		{"engine multipaxos\noff multipaxos.adopt", 1, 1, "no visible difference"},
		{"off raft.vote-once", 1, 0, "no visible difference"},
		{"off raft.persist-before-reply", 1, 0, "too small"},
		{"off raft.randomized-timeout", 1, 0, "liveness"},
		{"engine caspaxos\noff caspaxos.read-writes-back", 0, 1, "responses to clients"},
		{"option local-reads on", 1, 0, "responses to clients"},
		{"option lease-reads on", 1, 0, "depends on clocks"},
		{"option pre-vote on", 1, 0, "depends on clocks"},
		{"option leader-stickiness on", 1, 0, "depends on clocks"},
		{"engine multipaxos\noption leader-lease on", 1, 0, "depends on clocks"},
		{"engine multipaxos\noff multipaxos.lease-from-request", 1, 0, "depends on clocks"}, // the rule turns its option on
	} {
		script, err := scenario.ParseFor(c.setup+"\nnodes 3\n", catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		var got string
		if x, err := modelcheck.New(script.Setup, modelcheck.Bounds{Timeouts: c.timeouts, Requests: c.requests, States: 10_000}); err != nil {
			got = err.Error()
		} else {
			x.Run(x.Bounds.States + 1)
			got = x.UnknownReason()
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q: got %q, want %q", c.setup, got, c.want)
		}
	}
}

func TestBoundsSayThatParallelWritesNeverCrash(t *testing.T) {
	for setup, want := range map[string]bool{"option parallel-write on": true, "option parallel-write off": false, "engine synod": false} {
		script, err := scenario.ParseFor(setup+"\nnodes 3\n", catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		x, err := modelcheck.New(script.Setup, modelcheck.Bounds{States: 10})
		if err != nil {
			t.Fatal(err)
		}

		if got := phrase.English(x.DescribeBounds()); strings.Contains(got, "never crashes a node during a parallel write") != want {
			t.Errorf("%s: got %q", setup, got)
		}
	}
}
