package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// describeDeposal names the node whose timeout ended the term of the previous leader. It returns "" if that leader
// crashed, or if its term did not end because of a timeout.
func (s *Run) describeDeposal(at Cursor, leader consensus.NodeID) string {
	elections := s.index.marks[MarkElection]
	electionCount := countBefore(elections, at.Events)
	if electionCount < 2 || s.Event(int(elections[electionCount-1])).Node != leader {
		return ""
	}
	betweenLastElections := func(events []uint32) []uint32 {
		return events[countBefore(events, int(elections[electionCount-2])+1):countBefore(events, int(elections[electionCount-1]))]
	}
	oldLeader := s.Event(int(elections[electionCount-2])).Node
	for _, i := range betweenLastElections(s.index.marks[MarkFault]) {
		if e := s.Event(int(i)); e.Kind == trace.Crash && e.Node == oldLeader {
			return ""
		}
	}
	spans := s.index.spans
	for _, i := range betweenLastElections(s.index.metrics.candidacies) {
		e := s.Event(int(i))
		nextSpan := sort.Search(len(spans), func(k int) bool { return spans[k].start >= e.T })
		previousSpan := spans[max(0, nextSpan-1)] // the leader and the term just before this candidacy
		if previousSpan.leader != oldLeader || !s.stepRaisesTermAbove(int(i), previousSpan.term) {
			continue
		}
		if !s.stepBeganWithTimeout(int(i)) {
			return ""
		}
		return texts.Get("status.deposed", "node", s.Name(e.Node), "old", s.Name(oldLeader))
	}
	return ""
}

// stepRaisesTermAbove reports whether a node gets a higher term than the given one in the step of event i.
func (s *Run) stepRaisesTermAbove(i int, term consensus.Term) bool {
	for first, end := s.Block(i); first < end; first++ {
		if e := s.Event(first); e.Kind == trace.Term && e.Term > term {
			return true
		}
	}
	return false
}

// stepBeganWithTimeout reports whether the step of event i began with a timer that expired by itself, not by an action.
func (s *Run) stepBeganWithTimeout(i int) bool {
	for node := s.Event(i).Node; i >= 0; i-- {
		e := s.Event(i)
		beginsStep := e.Kind == trace.TimerFire || e.Kind == trace.Deliver || e.Kind == trace.Boot
		if e.Node == node && beginsStep {
			return e.Kind == trace.TimerFire && e.ID == 0 // ID is the action that fired the timer, if any
		}
	}
	return false
}
