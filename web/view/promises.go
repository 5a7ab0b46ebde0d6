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
func (s *Run) LostPromises(at Cursor) (all []LostPromise) {
	st, risks := s.State(at.Events), s.index.risks[:countBefore(s.index.risks, at.Events)]
	if st.Wiped.Len() > 0 {
		all = append(all, LostPromise{texts.Get("promise.all"), texts.Get("promise.wiped", "names", s.Names(st.Wiped))})
	}
	for _, i := range risks {
		if e := s.Event(int(i)); e.Kind == trace.Operate && int(e.Sub) < len(s.Protocol.Operations) && s.Protocol.Operations[e.Sub].Unsafe {
			all = append(all, LostPromise{texts.Get("promise.all"), texts.Get("promise.forced", "operation", s.describeOperations(s.Text(e.D)))})
			break
		}
	}
	for i := range s.Protocol.Options {
		o := &s.Protocol.Options[i]
		invariant := s.invariant(o.Breaks)
		if invariant == nil || s.Option(st, i) == 0 {
			continue
		}
		key, node := "promise.option", consensus.None
		if o.NeedsClocks {
			if key, node = s.wrongClock(st, risks); key == "" {
				continue
			}
		}
		args := []string{"name", texts.Say(invariant.Name), "option", texts.Say(o.Label), "node", s.Name(node)}
		all = append(all, LostPromise{texts.Get("promise.one", args...), texts.Get(key, args...)})
	}
	return all
}

// wrongClock finds the first event at which a clock jumps or drifts too much, or a timer expires early. It returns
// the key of a text about it, or "".
func (s *Run) wrongClock(st *trace.State, events []uint32) (key string, node consensus.NodeID) {
	bound := s.Option(st, s.Protocol.OptionFor(consensus.BoundsDrift)) * scenario.Million / 100
	var offsets [consensus.NodesMax + 1]int64 // by node: the offset to which its clock was last set
	var drifting [consensus.NodesMax + 1]bool
	for _, i := range events {
		switch e := s.Event(int(i)); {
		case e.Kind == trace.TimerFire:
			return "promise.timer", e.Node
		case e.Kind == trace.Clock && e.Node.IsNode():
			offset, drift := trace.Wide(e.A, e.B), int64(int32(e.C))
			if max(drift, -drift) > bound {
				return "promise.drift", e.Node
			}
			if e.T > 0 && (offset != offsets[e.Node] || drifting[e.Node]) { // setting a clock that has drifted makes it jump too
				return "promise.jump", e.Node
			}
			offsets[e.Node], drifting[e.Node] = offset, drift != 0
		}
	}
	return "", consensus.None
}
