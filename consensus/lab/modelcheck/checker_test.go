package modelcheck_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

func setup(engine string, off ...string) scenario.Setup {
	s := scenario.Defaults()
	s.Engine, s.Nodes, s.RulesOff = engine, 3, off
	return s
}

// broken plays a script in a World and returns the first guarantee that breaks.
func broken(t *testing.T, x scenario.Script) string {
	t.Helper()
	w, err := catalog.Start(x)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(x.Duration, 0)
	_, events := w.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation {
			return w.Protocol().Invariants[e.Sub].ID
		}
	}
	return ""
}

func explored(t *testing.T, s scenario.Setup, b modelcheck.Bounds) *modelcheck.Checker {
	t.Helper()
	x, err := modelcheck.New(s, b)
	if err != nil {
		t.Fatal(err)
	}
	for !x.Done {
		x.Run(1)
	}
	return x
}

// With all rules on, every state of a small cluster is safe. The numbers change only if an engine does
// something else, or if two states that differ become one.
func TestAllStatesAreSafe(t *testing.T) {
	for _, c := range []struct {
		engine string
		bounds modelcheck.Bounds
		states int
	}{
		{"raft", modelcheck.Bounds{Timeouts: 1, Requests: 1}, 1573},
		{"raft", modelcheck.Bounds{Timeouts: 1, Crashes: 1}, 2063},
		{"multipaxos", modelcheck.Bounds{Timeouts: 1, Requests: 1}, 541},
		{"synod", modelcheck.Bounds{Requests: 1}, 769},
	} {
		c.bounds.States = 100_000
		if x := explored(t, setup(c.engine), c.bounds); !x.VisitedAll() || x.UnknownReason() != "" || x.StateCount != c.states {
			t.Errorf("%s, %+v: all %v, %d states, want %d", c.engine, c.bounds, x.VisitedAll(), x.StateCount, c.states)
		}
	}
}

// Without a rule, the shortest path to a broken guarantee can be played as a normal run.
func TestTheShortestScheduleIsARun(t *testing.T) {
	for _, c := range []struct {
		rule  string
		moves int
	}{
		{"raft.vote-once", 6}, {"raft.majority-wins", 2}, {"raft.persist-before-reply", 8}, {"synod.phase-1-quorum", 4},
		{"raft.leave-joint-after-commit", 9},
	} {
		engine, _, _ := strings.Cut(c.rule, ".")
		x := explored(t, setup(engine, c.rule), modelcheck.Bounds{Timeouts: 2, Requests: 2, Crashes: 1, States: 60_000})
		found, err := x.Counterexample()
		if err != nil || found == nil || found.MoveCount != c.moves || x.VisitedAll() {
			t.Errorf("%s: %+v, %v", c.rule, found, err)
		} else if got := broken(t, found.Script); got != found.Invariant {
			t.Errorf("%s: in a World, %q broke, not %s:\n%s", c.rule, got, found.Invariant, found.Script)
		}
	}
}

// A search that stops at its bound of states does not claim to have seen all.
func TestTheBoundOfStates(t *testing.T) {
	b := modelcheck.Bounds{Requests: 1, States: 100_000}
	all := explored(t, setup("synod"), b).StateCount
	x, err := modelcheck.New(setup("synod"), b)
	if err != nil {
		t.Fatal(err)
	}
	x.Run(2)
	if x.Done || x.VisitedAll() || x.StateCount >= all {
		t.Errorf("after two states of %d, it has seen %d, and is done: %v", all, x.StateCount, x.Done)
	}
	for bound, want := range map[int]bool{all - 1: false, all + 1: true} {
		b.States = bound
		if x := explored(t, setup("synod"), b); x.VisitedAll() != want || x.StateCount != min(bound, all) {
			t.Errorf("with a bound of %d for %d states it saw %d, all: %v", bound, all, x.StateCount, x.VisitedAll())
		}
	}
}

// A random schedule becomes short and still breaks the same guarantee, also as a run in a World.
func TestSchedulesAreRunsAndBecomeShort(t *testing.T) {
	for _, rule := range []string{
		"raft.commit-majority", "raft.vote-once", "raft.persist-before-reply", "raft.leave-joint-after-commit",
		"synod.adopt", "multipaxos.phase-1-quorum",
	} {
		engine, _, _ := strings.Cut(rule, ".")
		w := modelcheck.NewWalker(2)
		var schedule *modelcheck.Schedule
		for err := error(nil); schedule == nil; {
			if schedule, err = w.Next(setup(engine, rule)); err != nil || w.WalkCount > 100 {
				t.Fatalf("%s: after %d walks: %v", rule, w.WalkCount, err)
			}
		}
		invariant, long := schedule.BrokenInvariant(), schedule.Len()
		for more := true; ; more = schedule.Shorten() {
			if schedule.Len() > long || schedule.BrokenInvariant() != invariant {
				t.Fatalf("%s: %d moves broke %s, and %d break %s", rule, long, invariant, schedule.Len(), schedule.BrokenInvariant())
			}
			if long = schedule.Len(); !more {
				break
			}
		}
		script, err := schedule.Script()
		if err != nil || schedule.Len() > 25 || script.Validate() != nil || broken(t, script) != invariant {
			t.Errorf("%s: %d moves, %v:\n%s", rule, schedule.Len(), err, script)
		}
	}
}

// Each of these runs can be followed without time. The schedule then breaks the same guarantee, and so does its own run.
func TestFollowingRunsOfTheLibrary(t *testing.T) {
	for _, name := range []string{
		"raft-without-keep-vote", "raft-without-commit-only-current-term", "raft-without-change-after-commit", "raft-without-term-stale-reject",
		"raft-without-truncate-conflict", "multipaxos-without-keep-promise", "synod-without-adopt-highest",
	} {
		x, _ := library.Script(name, catalog.Known())
		schedule, err := modelcheck.Follow(x)
		if err != nil || schedule == nil || schedule.BrokenInvariant() != broken(t, x) {
			t.Errorf("%s: %v, %v", name, schedule != nil, err)
			continue
		}
		if script, err := schedule.Script(); err != nil || broken(t, script) != schedule.BrokenInvariant() {
			t.Errorf("%s: %v:\n%s", name, err, script)
		}
		for _, kind := range []scenario.ActionKind{scenario.Wipe, scenario.Add} {
			other := x
			other.Actions = append(slices.Clone(x.Actions), scenario.Action{At: x.Duration, Kind: kind, Node: 1})
			if schedule, err := modelcheck.Follow(other); schedule != nil || err != nil {
				t.Errorf("%s: a way is said to express an action of kind %v: %v", name, kind, err)
			}
		}
	}
}

// The script of a schedule does not depend on the parameters and times of its setup.
func TestTheRunOfAScheduleIgnoresTimes(t *testing.T) {
	scripts := map[string]bool{}
	for _, times := range []string{"", "loss 50% jitter 1s pace 100/s patience 1ms\noption heartbeat 1ms\nclients 9\n"} {
		x, err := scenario.ParseFor("nodes 3\noff raft.vote-once\n"+times, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		found, err := explored(t, x.Setup, modelcheck.Bounds{Timeouts: 2, States: 60_000}).Counterexample()
		if err != nil || found == nil {
			t.Fatalf("%+v, %v", found, err)
		}
		scripts[found.Script.String()] = true
	}
	if len(scripts) != 1 {
		t.Errorf("the scripts are %v", scripts)
	}
}

// A rule that is off gets the option without which it would never fire, and only the operations that it is about.
func TestWhatARuleNeeds(t *testing.T) {
	a, err := catalog.Algorithm("raft")
	if err != nil {
		t.Fatal(err)
	}
	type options = []scenario.Option
	s := setup("raft", "raft.snapshot-configuration")
	for given, needed := range map[int64]int64{0: 1, 7: 7} {
		s.Options = options{{Name: "pre-vote", Value: 1}, {Name: "snapshot-every", Value: given}}
		got := modelcheck.WithNeededOptions(s, a.Protocol).Options
		if !slices.Equal(got, options{s.Options[0], {Name: "snapshot-every", Value: needed}}) || s.Options[1].Value != given {
			t.Errorf("%v became %v", s.Options, got)
		}
	}
	if kinds := modelcheck.OperationKinds(&s, a.Protocol); len(kinds) != 1 || a.Protocol.Operations[kinds[0]].Name != "remove" {
		t.Errorf("the operations are %v", kinds)
	}
}

// The run of a World can be followed in a cluster without time.
func TestFollow(t *testing.T) {
	s := setup("raft", "raft.vote-up-to-date")
	x := scenario.Script{Setup: s, Duration: 2e9}
	for _, line := range strings.Split(`at 0s request c1: set x 1
at 400ms partition n1 | n2 n3
at 500ms timeout n3
at 700ms partition n3 | n1 n2
at 700ms timeout n1
at 900ms partition n1 | n2 n3`, "\n") {
		a, err := scenario.ParseAction(line, &s)
		if err != nil {
			t.Fatal(err)
		}
		x.Actions = append(x.Actions, a)
	}
	want := broken(t, x)
	schedule, err := modelcheck.Follow(x)
	if err != nil || want == "" || schedule == nil || schedule.BrokenInvariant() != want {
		t.Errorf("%q broke, but not on the way: %+v, %v", want, schedule, err)
	}
	x.Setup.RulesOff = nil
	if schedule, err := modelcheck.Follow(x); schedule != nil || err != nil {
		t.Errorf("with the rule, %s broke, %v", schedule.BrokenInvariant(), err)
	}
}

func TestNoEndOfStates(t *testing.T) {
	s := setup("raft")
	s.Nodes = modelcheck.NodesMax + 1
	if _, err := modelcheck.New(s, modelcheck.Bounds{}); err == nil || !strings.Contains(err.Error(), "at most 5") {
		t.Error(err)
	}
	if _, err := modelcheck.New(setup("primary-backup"), modelcheck.Bounds{}); err == nil || !strings.Contains(err.Error(), "compare clocks") {
		t.Error(err)
	}
	if _, err := modelcheck.New(setup("tendermint"), modelcheck.Bounds{}); err == nil || !strings.Contains(err.Error(), "gossip their votes") {
		t.Error(err)
	}
	s.Nodes = modelcheck.NodesMax
	if x := explored(t, s, modelcheck.Bounds{States: 10}); !x.VisitedAll() || x.StateCount != 1 {
		t.Errorf("without timeouts, the largest cluster has %d states", x.StateCount)
	}
}

// Each bound counts its own kind of moves: with one less of them, the guarantee holds.
func TestEachBoundCounts(t *testing.T) {
	s := setup("raft", "raft.vote-once")
	for timeouts, breaks := range map[int]bool{1: false, 2: true} {
		x := explored(t, s, modelcheck.Bounds{Timeouts: timeouts, States: 60_000})
		if found, err := x.Counterexample(); err != nil || (found != nil) != breaks || x.VisitedAll() == breaks || breaks && x.Depth != found.MoveCount-1 {
			t.Errorf("with %d timeouts: %+v at the depth %d, %v", timeouts, found, x.Depth, err)
		}
	}
	// One of three nodes crashes, and may start again. The next crash is too many, although the state is the first one.
	if x := explored(t, s, modelcheck.Bounds{Crashes: 1, States: 100}); x.MoveCount != 6 {
		t.Errorf("one crash gives %d moves", x.MoveCount)
	}
}

// Messages with the same hash count as one, so a collision would hide states.
func TestDifferentMessagesHaveDifferentHashes(t *testing.T) {
	seen := map[uint64]consensus.Message{}
	for i := range 1 << 12 {
		m := consensus.Message{
			From: consensus.NodeID(i & 3), To: consensus.NodeID(i >> 2 & 3), Kind: consensus.MessageKind(i >> 4 & 3),
			Flags: consensus.MessageFlags(i >> 6 & 3), Term: consensus.Term(i >> 8 & 7), Data: []byte([]string{"k7036", "k17010"}[i>>11]),
		}
		hash := modelcheck.MessageHash(&m)
		if other, ok := seen[hash]; ok {
			t.Fatalf("%+v and %+v collide", m, other)
		}
		seen[hash] = m
	}
}
