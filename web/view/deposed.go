package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// describeDeposal says which node's timeout ended the term of the previous leader. It returns "" if that leader crashed,
// or if its term did not end because of a timeout.
func (s *Run) describeDeposal(at Cursor, leader consensus.NodeID) string {
	elections := s.index.marks[MarkElection]
	count := countBefore(elections, at.Events)
	if count < 2 || s.Event(int(elections[count-1])).Node != leader {
		return ""
	}
	between := func(events []uint32) []uint32 { // those between the last two elections
		return events[countBefore(events, int(elections[count-2])+1):countBefore(events, int(elections[count-1]))]
	}
	old := s.Event(int(elections[count-2])).Node
	for _, i := range between(s.index.marks[MarkFault]) {
		if e := s.Event(int(i)); e.Kind == trace.Crash && e.Node == old {
			return ""
		}
	}
	spans := s.index.spans
	for _, i := range between(s.index.metrics.candidacies) {
		e := s.Event(int(i))
		later := sort.Search(len(spans), func(count int) bool { return spans[count].at >= e.T })
		before := spans[max(0, later-1)] // the leader and the term just before this candidacy
		if before.leader != old || !s.exceedsTerm(int(i), before.term) {
			continue
		}
		if !s.timedOut(int(i)) {
			return ""
		}
		return texts.Get("status.deposed", "node", s.Name(e.Node), "old", s.Name(old))
	}
	return ""
}

// exceedsTerm reports whether a node gets a higher term than the given one in the step of event i.
func (s *Run) exceedsTerm(i int, term consensus.Term) bool {
	for first, end := s.Block(i); first < end; first++ {
		if e := s.Event(first); e.Kind == trace.Term && e.Term > term {
			return true
		}
	}
	return false
}

// timedOut reports whether the step of event i began with a timer that expired by itself, not by an action.
func (s *Run) timedOut(i int) bool {
	for node := s.Event(i).Node; i >= 0; i-- {
		if e := s.Event(i); e.Node == node && (e.Kind == trace.TimerFire || e.Kind == trace.Deliver || e.Kind == trace.Boot) {
			return e.Kind == trace.TimerFire && e.ID == 0
		}
	}
	return false
}
