package check_test

import (
	"cmp"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// faultyRun makes a run of a small Raft cluster with many faults: nodes crash, restart, time
// out and are cut off; messages are late, lost and duplicated; clients keep sending
// requests. Everything follows from the seed.
func faultyRun(seed uint64, off ...string) scenario.Script {
	r := consensus.Rand(seed)
	s := scenario.Script{Setup: scenario.Defaults(), Duration: 6 * consensus.Second}
	s.Setup.Seed, s.Setup.RulesOff = r.Uint64(), off
	s.Setup.Nodes = 3 + 2*int(r.Below(2))
	s.Setup.Clients = 3
	some := func(most consensus.Duration) int64 { // of a parameter: often little, seldom a lot
		return r.Below(int64(most)) >> r.Below(6)
	}
	d := &s.Setup.Parameters
	d[scenario.Latency] = some(20 * consensus.Millisecond)
	d[scenario.Jitter] = some(400 * consensus.Millisecond)
	d[scenario.LossRate] = some(200_000)
	d[scenario.Copies] = some(200_000)
	d[scenario.Reorder] = some(scenario.Million)
	d[scenario.DiskTime] = some(100 * consensus.Millisecond)
	d[scenario.TornTail] = some(scenario.Million)
	d[scenario.Patience] = int64(100*consensus.Millisecond) + some(consensus.Second)
	d[scenario.Pace] = some(100_000)
	node := func() consensus.NodeID { return consensus.NodeID(1 + r.Below(int64(s.Setup.Nodes))) }
	later := func(at consensus.Time, a scenario.Action) {
		if a.At = at + consensus.Time(1+r.Below(int64(400*consensus.Millisecond))); a.At < s.Duration {
			s.Actions = append(s.Actions, a)
		}
	}
	pause := int64(10*consensus.Millisecond) + r.Below(int64(300*consensus.Millisecond))
	for at := consensus.Time(0); at < s.Duration; at += consensus.Time(r.Below(pause) + r.Below(pause)) {
		a := scenario.Action{At: at, Node: node()}
		switch r.Below(9) {
		case 0, 1, 2:
			a.Kind = scenario.Crash
			later(at, scenario.Action{Kind: scenario.Restart, Node: a.Node})
		case 3, 4, 5:
			a.Kind = scenario.Timeout
		case 6:
			a.Kind, a.Peer = scenario.Cut, node()
			if a.Peer == a.Node {
				continue
			}
			later(at, scenario.Action{Kind: scenario.Heal, Node: a.Node, Peer: a.Peer})
		case 7:
			side := consensus.SetOf(a.Node)
			if other := node(); s.Setup.Nodes > 3 {
				side.Add(other)
			}
			a = scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{side}}
			later(at, scenario.Action{Kind: scenario.Heal})
		case 8: // deaf: it is heard and hears nobody
			for other := consensus.NodeID(1); int(other) <= s.Setup.Nodes; other++ {
				if other != a.Node {
					s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Cut, Node: other, Peer: a.Node})
				}
			}
			later(at+consensus.Second, scenario.Action{Kind: scenario.Heal})
			continue
		}
		s.Actions = append(s.Actions, a)
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// world opens a script's run under the eyes of w.
func world(t testing.TB, s scenario.Script, w trace.Watcher) *sim.World {
	t.Helper()
	if err := s.Validate(); err != nil {
		t.Fatal(err)
	}
	run, err := sim.New(sim.Config{
		Setup: s.Setup, Algorithm: raft.Algorithm(), Watch: w,
		Machine: kv.Type(),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	return run
}

// violations runs a script and returns what was found, and the number of entries applied.
func violations(t testing.TB, s scenario.Script) (found []trace.Event, entries int) {
	run := world(t, s, check.New(raft.Algorithm().Protocol, s.Setup.Nodes))
	for there := false; !there && !run.LimitReached(); {
		there = run.RunUntil(s.Duration, 10_000)
		_, events := run.Drain()
		for i := range events {
			switch events[i].Kind {
			case trace.Violation:
				found = append(found, events[i])
			case trace.Apply:
				entries++
			}
		}
	}
	return found, entries
}

// A Raft cluster keeps its invariants under random faults.
func TestSampledRaftHoldsUnderRandomFaults(t *testing.T) {
	p, applied, faultyRuns := raft.Algorithm().Protocol, 0, tier.Sample(200, 1000)
	for seed := range uint64(faultyRuns) {
		s := faultyRun(seed)
		found, entries := violations(t, s)
		applied += entries
		for i := range found {
			t.Errorf("seed %d: %s", seed, tracetest.Print(&found[i], p, nil))
		}
		if len(found) > 0 {
			t.Fatalf("the script:\n%s", s)
		}
	}
	if applied < 20*faultyRuns {
		t.Errorf("only %d entries were applied in all storms: they prove little", applied)
	}
}

// helped are rules that would keep the invariant of another one whole in nearly every
// faulty run. With a no-op at its start a leader sends its own entry along with the older
// ones, which then hardly ever stand on a majority alone.
var helped = map[string][]string{"raft.commit-only-current-term": {"raft.noop-at-start"}}

// foundWith has the faulty run that broke an invariant the last time, if the search takes long.
// The search starts there.
var foundWith = map[string]uint64{"raft.term-stale-reject": 504, "raft.persist-before-reply": 1191, "raft.commit-only-current-term": 117}

// With a rule switched off, a faulty run breaks what the rule protected: the checks can fail,
// and the rule is needed.
func TestEachRuleProtectsItsInvariant(t *testing.T) {
	p := raft.Algorithm().Protocol
	for _, rule := range p.Rules {
		if !rule.Switchable || rule.Protects == "" || rule.Protects == "raft.linearizability" {
			continue
		}
		if rule.Operation != "" || rule.ID == "raft.keep-vote" { // faulty runs have no operator and little luck; see package fuzz
			continue
		}
		const seeds = 3000
		broken := -1
		for i := range uint64(seeds) {
			seed := (foundWith[rule.ID] + i) % seeds
			found, _ := violations(t, faultyRun(seed, append([]string{rule.ID}, helped[rule.ID]...)...))
			for i := range found {
				if p.Invariants[found[i].Sub].ID == rule.Protects {
					broken = int(seed)
				}
			}
			if broken >= 0 {
				t.Logf("%s: %s broke with seed %d", rule.ID, rule.Protects, seed)
				break
			}
		}
		if broken < 0 {
			t.Errorf("without %s, %s held in %d storms", rule.ID, rule.Protects, seeds)
		}
	}
}

// On the trace of a real run the Checker agrees with the oracle as well, with all rules
// and without some.
func TestCheckerAgreesWithTheOracleUnderRandomFaults(t *testing.T) {
	p, total := raft.Algorithm().Protocol, 0
	offs := []string{"", "raft.vote-once", "raft.vote-up-to-date", "raft.majority-wins", "raft.consistency-check", "raft.truncate-conflict", "raft.commit-majority"}
	for seed := range 8 * len(offs) {
		off := offs[seed%len(offs)]
		s := faultyRun(uint64(seed))
		if s.Duration = 3 * consensus.Second; off != "" {
			s.Setup.RulesOff = []string{off}
		}
		run := world(t, s, nil)
		run.RunUntil(s.Duration, 1<<30)
		_, events := run.Drain()
		c, o := check.New(p, s.Setup.Nodes), newOracle(s.Setup.Nodes)
		broken := map[spec.InvariantKind]int{}
		for i := range events {
			c.Observe(&events[i], func(v trace.Event) {
				if id := p.Invariants[v.Sub].Kind; broken[id] == 0 {
					broken[id] = i + 1
				}
			})
			switch events[i].Kind {
			case trace.Boot, trace.Crash, trace.Role, trace.Term, trace.Entry, trace.Truncate, trace.Commit, trace.Apply:
				o.events = i
				o.observe(&events[i])
			}
		}
		for _, id := range ids {
			if broken[id] != o.broken[id] {
				t.Errorf("seed %d without %q: %s: the checker says event %d, the oracle %d", seed, off, id, broken[id], o.broken[id])
			}
			if broken[id] > 0 {
				total++
			}
		}
	}
	if total < 20 {
		t.Errorf("only %d invariants broke in all storms: the comparison proves little", total)
	}
	t.Logf("%d invariants broke", total)
}
