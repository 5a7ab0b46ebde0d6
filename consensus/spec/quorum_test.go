package spec_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

// sets returns every set of k of n nodes.
func sets(n, k int) (all []consensus.NodeSet) {
	for mask := range 1 << n {
		var s consensus.NodeSet
		for i := range n {
			if mask>>i&1 == 1 {
				s.Add(consensus.NodeID(i + 1))
			}
		}
		if s.Len() == k {
			all = append(all, s)
		}
	}
	return all
}

// meet reports whether each set of one size has a node in common with each of the other.
func meet(n, a, b int) bool {
	for _, x := range sets(n, a) {
		for _, y := range sets(n, b) {
			if x[0]&y[0] == 0 {
				return false
			}
		}
	}
	return true
}

func TestQuorumsMeetAndAreNoLargerThanAskedFor(t *testing.T) {
	p := &spec.Protocol{
		Rules:   []spec.Rule{{ID: "meet"}},
		Options: []spec.OptionInfo{{Name: "one", Max: 100}, {Name: "two", Max: 100}, {Name: "who", Max: 1 << 62}},
		Quorum:  spec.QuorumInfo{ElectionOption: "one", DecisionOption: "two", OverlapRule: "meet"},
		Tiers:   []spec.Tier{{MaskOption: "who", Duties: spec.Elects | spec.Acknowledges}},
	}
	for n := 1; n <= 6; n++ {
		for one := 0; one <= n+1; one++ {
			for two := 0; two <= n+1; two++ {
				option := func(i int) int64 { return [...]int64{int64(one), int64(two), 0}[i] }
				q := p.Quorums(n, option, 0)
				if q.Acceptors.Len() != n || !meet(n, q.ElectionSize, q.DecisionSize) || q.ElectionSize < 1 || q.DecisionSize < 1 || q.ElectionSize > n || q.DecisionSize > n {
					t.Fatalf("of %d nodes, %d and %d: %+v need not meet", n, one, two, q)
				}
				possible := one <= n && two <= n && (one == 0 || two == 0 || meet(n, one, two))
				if possible && one > 0 && q.ElectionSize != one || possible && two > 0 && q.DecisionSize != two {
					t.Errorf("of %d nodes, %d and %d were asked for and meet, but %+v is used", n, one, two, q)
				}
				if one > 0 && two == 0 && q.DecisionSize > 1 && possible && meet(n, q.ElectionSize, q.DecisionSize-1) {
					t.Errorf("of %d nodes, %d: a phase 2 quorum of %d would do", n, one, q.DecisionSize-1)
				}
				off := p.Quorums(n, option, consensus.RuleSet(0).With(1))
				if one > 0 && two > 0 && one <= n && two <= n && (off.ElectionSize != one || off.DecisionSize != two) {
					t.Errorf("of %d nodes, %d and %d, with the rule off: %+v", n, one, two, off)
				}
			}
		}
	}
	some := p.Quorums(5, func(i int) int64 { return [...]int64{0, 0, 0b10110}[i] }, 0)
	if some.Acceptors != consensus.SetOf(2, 3, 5) || some.ElectionSize != 2 || some.DecisionSize != 2 {
		t.Errorf("N2, N3 and N5 count, and it is %+v", some)
	}
	if none := p.Quorums(3, func(i int) int64 { return [...]int64{0, 0, 0b1000}[i] }, 0); none.Acceptors != consensus.FirstNodes(3) {
		t.Errorf("the option names no node of the cluster, and it is %+v", none)
	}
	if raft := new(spec.Protocol).Quorums(4, nil, 0); raft.ElectionSize != 3 || raft.Acceptors.Len() != 4 {
		t.Errorf("without options: %+v", raft)
	}
}

func TestTwoThirdsIsTheSmallestNumberAboveTwoThirds(t *testing.T) {
	for n := 1; n <= consensus.NodesMax; n++ {
		if q := spec.TwoThirds(n); 3*q <= 2*n || 3*(q-1) > 2*n {
			t.Errorf("TwoThirds(%d) = %d", n, q)
		}
	}
}

func TestJointQuorumsNeedTheOutgoingMajorityToo(t *testing.T) {
	set := consensus.SetOf
	q := spec.Quorums{Acceptors: set(1, 2, 3, 4), Outgoing: set(4, 5), ElectionSize: 3, DecisionSize: 4}
	for nodes, want := range map[consensus.NodeSet]bool{set(1, 2, 4, 5): true, set(1, 2, 3, 4): false, set(1, 4, 5, 6): false} {
		if q.CanElect(nodes) != want || q.CanDecide(nodes) {
			t.Errorf("%v can elect: %t, want %t; it can decide: %t", nodes, q.CanElect(nodes), want, q.CanDecide(nodes))
		}
	}
}
