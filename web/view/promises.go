package view

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// LostPromise is a promise that the algorithm no longer makes, although it may not be broken yet.
type LostPromise struct{ Label, Why string }

// LostPromises returns what the algorithm no longer promises at a moment because of faults, operations and options.
func (s *Run) LostPromises(at Cursor) (lost []LostPromise) {
	st, risks := s.State(at.Events), s.index.riskEvents[:countBefore(s.index.riskEvents, at.Events)]
	if st.Wiped.Len() > 0 {
		lost = append(lost, LostPromise{texts.Get("promise.all"), texts.Get("promise.wiped", "names", s.Names(st.Wiped))})
	}
	for _, i := range risks {
		e, operations := s.Event(int(i)), s.Protocol.Operations
		if e.Kind == trace.Operate && int(e.Sub) < len(operations) && operations[e.Sub].Unsafe {
			lost = append(lost, LostPromise{texts.Get("promise.all"), texts.Get("promise.forced", "operation", s.describeOperations(s.Text(e.D)))})
			break
		}
	}
	for i := range s.Protocol.Options {
		o := &s.Protocol.Options[i]
		invariant := s.invariant(o.BreaksInvariant)
		if invariant == nil || s.Option(st, i) == 0 {
			continue
		}
		key, node := "promise.option", consensus.None
		if o.NeedsClocks {
			if key, node = s.findClockFault(st, risks); key == "" {
				continue
			}
		}
		args := []string{"name", texts.Say(invariant.Name), "option", texts.Say(o.Label), "node", s.Name(node)}
		lost = append(lost, LostPromise{texts.Get("promise.one", args...), texts.Get(key, args...)})
	}
	return lost
}

// findClockFault finds the first event at which a clock jumps or drifts too much, or a timer expires early. It returns
// the key of the text that describes the fault, and the node. The key is "" if there is no such event.
func (s *Run) findClockFault(st *trace.State, events []uint32) (key string, node consensus.NodeID) {
	driftMax := s.Option(st, s.Protocol.OptionFor(consensus.BoundsDrift)) * scenario.Million / 100 // from percent to ppm
	var offsets [consensus.NodesMax + 1]int64                                                      // by node: the offset to which its clock was last set
	var isDrifting [consensus.NodesMax + 1]bool
	for _, i := range events {
		switch e := s.Event(int(i)); {
		case e.Kind == trace.TimerFire:
			return "promise.timer", e.Node
		case e.Kind == trace.Clock && e.Node.IsNode():
			offset, drift := trace.Wide(e.A, e.B), int64(int32(e.C))
			if max(drift, -drift) > driftMax {
				return "promise.drift", e.Node
			}
			if e.T > 0 && (offset != offsets[e.Node] || isDrifting[e.Node]) { // setting a clock that has drifted makes it jump too
				return "promise.jump", e.Node
			}
			offsets[e.Node], isDrifting[e.Node] = offset, drift != 0
		}
	}
	return "", consensus.None
}
