package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/machine/chunk"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/consensus/systems/gfs"
)

// Each case begins after N2 and N3 have confirmed x at offset 1, in version 2. N4 is stale.
func TestAppends(t *testing.T) {
	const command = "append x"
	version := func(id consensus.NodeID, v consensus.Term) trace.Event {
		return trace.Event{Kind: trace.Term, Node: id, Term: v}
	}
	x := func(id consensus.NodeID, index uint32) trace.Event {
		return trace.Event{Kind: trace.Entry, Node: id, Peer: c1, Term: 2, A: index, B: 1, C: uint32(consensus.Hash([]byte(command)))}
	}
	response, truncation := trace.Event{Kind: trace.Response, Node: c1, Peer: 2, B: 1}, trace.Event{Kind: trace.Truncate, Node: 3, A: 2}
	start := []trace.Event{
		invoke(1), version(4, 1), version(2, 2), version(3, 2), version(1, 2), role(2, gfs.Primary),
		x(2, 1), x(2, 2), x(3, 2), {Kind: trace.Chosen, Node: 2, A: 2},
	}
	for name, c := range map[string]struct {
		events []trace.Event
		result string
		want   spec.InvariantKind
	}{
		"the right offset":              {[]trace.Event{response}, "offset 1", ""},
		"the offset of a failed append": {[]trace.Event{response}, "offset 0", spec.AtLeastOnce},
		"confirmed too early":           {[]trace.Event{{Kind: trace.Chosen, Node: 2, A: 1}}, "", spec.AtLeastOnce},
		"a complete copy":               {[]trace.Event{x(4, 2), version(4, 3)}, "", ""},
		"a copy at another offset":      {[]trace.Event{x(4, 1), version(4, 3)}, "", spec.AtLeastOnce},
		"a gap over the record":         {[]trace.Event{{Kind: trace.Entry, Node: 3, Term: 2, A: 2}}, "", spec.AtLeastOnce},
		"a current replica is cut":      {[]trace.Event{truncation}, "", spec.AtLeastOnce},
		"a stale replica is cut":        {[]trace.Event{version(1, 3), truncation}, "", ""},
		"a forged record":               {[]trace.Event{{Kind: trace.Entry, Node: 3, Peer: c1, A: 3, B: 1, C: 7}}, "", spec.Validity},
		"a second primary":              {[]trace.Event{role(3, gfs.Primary)}, "", spec.ElectionSafety},
	} {
		p := gfs.Algorithm().Protocol
		a := check.NewAccount(p, chunk.Type(), 4, check.NewAppends(p, 4, chunk.Syntax{}))
		a.ObserveCommand(invoke(1), command)
		var got spec.InvariantKind
		for _, e := range append(start, c.events...) {
			if e.Kind == trace.Response {
				a.ObserveResponse(e, []byte(c.result))
			}
			a.Observe(&e, func(v trace.Event) { got += p.Invariants[v.Invariant()].Kind })
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
