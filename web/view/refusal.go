package view

import (
	"parley/consensus"
	"parley/consensus/trace"
)

// refusalSteps bounds how many events of the story Refusal searches.
const refusalSteps = 500

// Refusal returns the line of the feed about the last refusal by one of the nodes before a
// moment: a message that it answered with no, or a client that it redirected.
func (s *Run) Refusal(at Cursor, nodes consensus.NodeSet) (Line, bool) {
	story := s.index.story
	end := s.storyBefore(at.Events)
	for k := end - 1; k >= max(0, end-refusalSteps); k-- {
		i := int(story[k].event)
		e := s.Event(i)
		refusesClient := e.Kind == trace.Refuse && nodes.Has(e.Peer)
		if refusesClient || e.Kind == trace.Rule && nodes.Has(e.Node) && s.refuses(i) {
			return s.line(i, story[k].class, 1, s.stepAt(at)), true
		}
	}
	return Line{}, false
}

// refuses reports whether the step that contains event i sends a negative reply.
func (s *Run) refuses(i int) bool {
	first, end := s.Block(i)
	for ; first < end; first++ {
		if e := s.Event(first); e.Kind == trace.Send && e.Flags&consensus.FlagNo != 0 {
			return true
		}
	}
	return false
}
