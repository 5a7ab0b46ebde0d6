package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/caspaxos"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

func TestChosenValuesFormOneChain(t *testing.T) {
	p := caspaxos.Algorithm().Protocol
	type value struct {
		key, round, baseRound uint32
		acceptors             []consensus.NodeID
	}
	one, two := []consensus.NodeID{1, 1}, []consensus.NodeID{1, 2}
	for name, c := range map[string]struct {
		values   []value
		isBroken bool
	}{
		"a chain":                               {[]value{{1, 1, 0, two}, {1, 2, 1, two}}, false},
		"through a value that was never chosen": {[]value{{1, 1, 0, two}, {1, 2, 1, one}, {1, 3, 2, two}}, false},
		"past a value that was never chosen":    {[]value{{1, 1, 0, one}, {1, 2, 0, two}}, false},
		"an ancestor that is chosen late":       {[]value{{1, 1, 0, one}, {1, 2, 1, two}, {1, 1, 0, two}}, false},
		"two keys":                              {[]value{{1, 1, 0, two}, {2, 2, 0, two}}, false},
		"past a chosen value":                   {[]value{{1, 1, 0, two}, {1, 2, 1, two}, {1, 3, 1, two}}, true},
		"past a value that is chosen late":      {[]value{{1, 1, 0, one}, {1, 2, 0, two}, {1, 1, 0, two}}, true},
	} {
		var w trace.Watcher = check.NewRegisters(p, 3)
		isBroken := false
		ballot := func(round uint32) uint32 { return round*spec.BallotsPerRound + min(round, 1) }
		for _, v := range c.values {
			for _, id := range v.acceptors {
				w = w.Clone()
				w.Observe(&trace.Event{
					Kind: trace.Register, Sub: consensus.RegisterAccepted, Node: id, Term: consensus.Term(ballot(v.round)), A: v.key, C: ballot(v.baseRound),
				}, func(trace.Event) { isBroken = true })
			}
		}
		if isBroken != c.isBroken {
			t.Errorf("%s: broken is %t", name, isBroken)
		}
	}
}

// A faulty engine can note anything. A value that is its own base would make the search for ancestors endless.
func TestRegistersIgnoresImpossibleAcceptances(t *testing.T) {
	p := caspaxos.Algorithm().Protocol
	for name, c := range map[string]struct{ ballot, base uint32 }{
		"a value that is its own base": {spec.BallotsPerRound + 1, spec.BallotsPerRound + 1},
		"a ballot without a proposer":  {spec.BallotsPerRound, 0},
		"a ballot of an unknown node":  {spec.BallotsPerRound + 4, 0},
	} {
		w := check.NewRegisters(p, 3)
		before := w.Sum()
		w.Observe(&trace.Event{Kind: trace.Register, Sub: consensus.RegisterAccepted, Node: 1, Term: consensus.Term(c.ballot), C: c.base}, func(trace.Event) {})
		if w.Sum() != before {
			t.Errorf("%s is recorded", name)
		}
	}
}

// Registers compares a chosen value only with the newest one. The oracle compares all pairs, and both must find the first
// fork at the same acceptance.
func TestRegistersAgreesWithTheOracle(t *testing.T) {
	p := caspaxos.Algorithm().Protocol
	const runs, rounds = 1000, 4
	forks := 0
	for seed := range int64(runs) {
		r, nodeCount := consensus.Rand(seed), 1+seed%5
		var values [rounds + 1]struct { // by round; 0 is the initial state
			ballot    uint32
			baseRound int64
			acceptors consensus.NodeSet
		}
		isChosen := func(round int64) bool { return 2*values[round].acceptors.Len() > int(nodeCount) }
		w, isReported, isForked := check.NewRegisters(p, int(nodeCount)), false, false
		for step := int64(1); step <= 5*nodeCount && !isForked; step++ {
			round, id := step, consensus.NodeID(1+r.Below(nodeCount))
			if step <= rounds { // Each value is accepted once before another builds on it.
				values[round].ballot, values[round].baseRound = uint32(round)*spec.BallotsPerRound+uint32(id), r.Below(round)
			} else {
				round = 1 + r.Below(rounds)
			}
			v := &values[round]
			v.acceptors.Add(id)
			w.Observe(&trace.Event{
				Kind: trace.Register, Sub: consensus.RegisterAccepted, Node: id, Term: consensus.Term(v.ballot), C: values[v.baseRound].ballot,
			}, func(trace.Event) { isReported = true })
			for later := range int64(len(values)) {
				for earlier := range later {
					ancestor := later
					for ancestor > earlier {
						ancestor = values[ancestor].baseRound
					}
					isForked = isForked || isChosen(earlier) && isChosen(later) && ancestor != earlier
				}
			}
			if isReported != isForked {
				t.Fatalf("seed %d, %d nodes: reported is %t after %v accepted round %d of %+v", seed, nodeCount, isReported, id, round, values)
			}
		}
		if isForked {
			forks++
		}
	}
	if forks < runs/10 || forks > runs*9/10 {
		t.Errorf("%d of %d runs have a fork", forks, runs)
	}
}
