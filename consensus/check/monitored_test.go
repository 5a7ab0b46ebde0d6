package check_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/consensus/systems/redis"
)

// After the same events, one event is legal and a similar one breaks an invariant. Clones do not affect each other.
func TestMonitored(t *testing.T) {
	type events = []trace.Event
	term := func(n consensus.NodeID, t consensus.Term) trace.Event {
		return trace.Event{Kind: trace.Term, Node: n, Term: t}
	}
	wins := func(n consensus.NodeID) trace.Event {
		return trace.Event{Kind: trace.Role, Node: n, Sub: redis.FailoverLeader}
	}
	names := func(n, primary consensus.NodeID, t consensus.Term) trace.Event {
		return trace.Event{Kind: trace.Leader, Node: n, Peer: primary, Term: t}
	}
	write := func(n consensus.NodeID, i, hash uint32) trace.Event {
		return trace.Event{Kind: trace.Entry, Node: n, A: i, C: hash}
	}
	claims := func(n consensus.NodeID, id uint32) trace.Event {
		return trace.Event{Kind: trace.Commit, Node: n, A: 2, B: id}
	}
	p := redis.Algorithm().Protocol
	for _, c := range []struct {
		want           spec.InvariantKind
		before         events
		legal, illegal trace.Event
	}{
		{spec.ElectionSafety, events{term(1, 1), term(2, 1), term(3, 2), wins(1)}, wins(3), wins(2)},
		{spec.OneAppointment, events{names(1, 5, 1)}, names(2, 6, 2), names(2, 6, 1)},
		{spec.TermMonotonicity, events{term(1, 2), term(2, 2), {Kind: trace.Wipe, Node: 1}, {Kind: trace.Boot, Node: 2}}, term(1, 0), term(2, 1)},
		{spec.TermMonotonicity, events{names(1, 5, 2)}, names(1, 5, 2), names(1, 5, 1)},
		{spec.LogMatching, events{write(4, 1, 1), write(4, 2, 3), claims(4, 7), write(5, 1, 2), write(5, 2, 3)}, claims(5, 9), claims(5, 7)},
	} {
		var got []spec.InvariantKind
		report := func(v trace.Event) { got = append(got, p.Invariants[v.Invariant()].Kind) }
		m := check.NewMonitored(p, p.UsualNodes())
		for i := range c.before {
			m.Observe(&c.before[i], report)
		}
		m.Clone().Observe(&c.legal, report)
		if len(got) > 0 {
			t.Errorf("%s: a legal run breaks %v", c.want, got)
		}
		m.Clone().Observe(&c.illegal, report)
		if !slices.Equal(got, []spec.InvariantKind{c.want}) {
			t.Errorf("got %v, want %s", got, c.want)
		}
	}
}
