package primarybackup_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/consensus/systems/primarybackup"
	"parley/internal/tier"
)

const ms = consensus.Millisecond

// fault is a kind of trouble in a random run.
type fault uint8

const (
	crashes fault = 1 << iota
	partitions
	clocks
)

// run returns the invariants that break in a random run of three nodes.
func run(t *testing.T, seed uint64, faults fault, options map[string]int64, off ...string) (broken []spec.InvariantKind) {
	t.Helper()
	r, p := consensus.Rand(seed), primarybackup.Algorithm().Protocol
	s := scenario.Defaults()
	s.Engine, s.Seed, s.Nodes, s.Clients, s.RulesOff = p.Name, r.Uint64(), 3, 2, off
	s.Parameters[scenario.Pace], s.Parameters[scenario.Patience] = 50_000, int64(200*ms)
	s.Parameters[scenario.LossRate], s.Parameters[scenario.Copies] = r.Below(20_000), r.Below(20_000)
	machines := catalog.Known().Machines
	s.Machine = machines[seed%uint64(len(machines))].Name
	w, err := catalog.Start(scenario.Script{Setup: s})
	if err != nil {
		t.Fatal(err)
	}
	var acts []scenario.Action
	for name, v := range options {
		acts = append(acts, scenario.Action{Kind: scenario.SetOption, Text: name, Value: v})
	}
	for id := consensus.NodeID(1); id <= 3 && faults&clocks != 0; id++ {
		acts = append(acts, scenario.Action{Kind: scenario.SetClock, Node: id, Value: r.Below(int64(10 * consensus.Second))})
	}
	for at := 500 * ms; at < 3*consensus.Second; at += 300*ms + consensus.Time(r.Below(int64(500*ms))) {
		id := consensus.NodeID(1 + r.Below(3))
		back := at + consensus.Time(r.Below(int64(800*ms)))
		switch {
		case faults&crashes != 0 && (faults&partitions == 0 || r.Below(2) == 0):
			acts = append(acts, scenario.Action{At: at, Kind: scenario.Crash, Node: id}, scenario.Action{At: back, Kind: scenario.Restart, Node: id})
		case faults&partitions != 0:
			acts = append(acts, scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(id)}}, scenario.Action{At: back, Kind: scenario.Heal})
		}
	}
	slices.SortStableFunc(acts, func(a, b scenario.Action) int { return int(min(max(a.At-b.At, -1), 1)) })
	if err := w.Schedule(acts); err != nil {
		t.Fatal(err)
	}
	fold := trace.NewState(s.Nodes, s.Clients)
	for done := false; !done; {
		done = w.RunUntil(4*consensus.Second, 10_000)
		_, events := w.Drain()
		for i := range events {
			fold.Apply(&events[i])
			if events[i].Kind == trace.Violation {
				broken = append(broken, p.Invariants[events[i].Sub].Kind)
			}
		}
	}
	for id := consensus.NodeID(1); int(id) <= s.Nodes; id++ {
		n := fold.Node(id)
		if have, up := w.Inspect(id); up && !n.Writing && (n.Role != have.Role || n.Term != have.Term || n.Leader != have.Leader ||
			n.Commit != have.Commit || n.Applied != have.Applied || int(n.LastIndex()) != len(have.Entries)) {
			t.Errorf("seed %d: the trace says of %v: %+v, and it shows %+v", seed, id, n, have)
		}
	}
	return broken
}

// losses are what the design does not guarantee, with the options that prevent it.
var losses = []struct {
	name            string
	invariant       spec.InvariantKind
	faults          fault
	options, repair map[string]int64
}{
	{"a crash of the primary loses an acknowledged write", spec.Durability, crashes,
		nil, map[string]int64{"copies": 3}},
	{"a partition makes two primaries", spec.OnePrimary, crashes | partitions,
		nil, map[string]int64{"votes": 2}},
	{"a clock that is ahead deletes newer writes", spec.NewestWins, partitions | clocks,
		nil, map[string]int64{"count": 1}},
	{"with majorities and numbers, a node without the write still takes over", spec.Durability, crashes,
		map[string]int64{"copies": 2, "votes": 2, "count": 1}, map[string]int64{"copies": 3, "votes": 2, "count": 1}},
}

// Random faults find each documented loss within 1,000 runs. With its repair they do not.
func TestEachLossHasItsRepair(t *testing.T) {
	seeds := tier.Scaled(t, uint64(40), 1000)
	for _, loss := range losses {
		found := uint64(0)
		for seed := uint64(1); seed <= 1000 && found == 0; seed++ {
			if slices.Contains(run(t, seed, loss.faults, loss.options), loss.invariant) {
				found = seed
			}
		}
		if found == 0 {
			t.Errorf("%s: no run shows it", loss.name)
		}
		t.Logf("%s: first seen with seed %d", loss.name, found)
		for seed := uint64(1); seed <= seeds; seed++ {
			if slices.Contains(run(t, seed, loss.faults, loss.repair), loss.invariant) {
				t.Errorf("%s: also with %v, with seed %d", loss.name, loss.repair, seed)
				break
			}
		}
	}
}

// The design keeps one guarantee: no request is carried out twice. For that it needs a rule.
func TestEachRequestIsCarriedOutAtMostOnce(t *testing.T) {
	slow := map[string]int64{"copies": 2} // clients that wait for copies lose patience
	without := 0
	for seed := uint64(1); seed <= 40; seed++ {
		if slices.Contains(run(t, seed, crashes|partitions|clocks, slow), spec.AtMostOnce) {
			t.Errorf("seed %d: a request is carried out twice", seed)
		}
		if slices.Contains(run(t, seed, crashes|partitions|clocks, slow, "primary-backup.once"), spec.AtMostOnce) {
			without++
		}
	}
	if without == 0 {
		t.Error("without the rule, no run carries out a request twice")
	}
	t.Logf("without the rule, %d of 40 runs carry out a request twice", without)
}

// Waiting for all nodes is not enough if a node can return to an earlier view. Exactly those settings permit lost writes.
func TestAPrimaryCountsADeletedCopy(t *testing.T) {
	for _, options := range []map[string]int64{{"copies": 3}, {"copies": 3, "count": 1}, {"copies": 3, "count": 1, "votes": 2}} {
		c := newCluster(t, options)
		takeOver := func(id consensus.NodeID, among ...consensus.NodeID) {
			if options["votes"] > 1 {
				c.now += consensus.Second // voters must have timed out; otherwise all views begin in one tick of the clock
			}
			c.expire(id, primarybackup.ViewChangeTimer)
			c.deliver(among...)
		}
		takeOver(3, 1, 2, 3)
		c.request(3, 1, 1, "deposit alice 1")
		c.deliver(1, 3)
		takeOver(1)
		takeOver(2, 1, 2) // N1 deletes the copy that it has acknowledged.
		if options["votes"] > 1 {
			c.now += consensus.Second
			c.heartbeat(2) // N2 steps down, and then becomes a candidate.
			takeOver(2)
		}
		c.request(3, 2, 1, "deposit bob 1")
		c.deliver(2, 3)
		wasAcknowledged := len(c.responses) > 0
		c.timeOut(1)
		c.deliver(1, 2, 3)
		isLost := wasAcknowledged && !slices.ContainsFunc(c.nodes[1:], func(n consensus.Engine) bool { return len(n.Inspect().Entries) > 0 })
		inForce := primarybackup.Algorithm().Protocol.RelaxationsInForce(3, func(i int) int64 { return c.settings.Options[i] })
		isPermitted := slices.ContainsFunc(inForce, func(r spec.Relaxation) bool { return r.Permits&spec.LostWrite != 0 })
		if isLost != isPermitted {
			t.Errorf("%v: lost = %v, permitted = %v", options, isLost, isPermitted)
		}
	}
}

func TestADelayedHeartbeatDeletesNothingAfterARestart(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 3})
	c.heartbeat(1)
	delayed := slices.Clone(c.inFlight)
	c.request(1, 1, 1, "deposit alice 1")
	c.deliver(1, 2, 3)
	c.restart(2)
	c.inFlight = delayed
	c.deliver(1, 2)
	if got := len(c.nodes[2].Inspect().Entries); got != 1 {
		t.Errorf("N2 has %d entries, want 1", got)
	}
}
