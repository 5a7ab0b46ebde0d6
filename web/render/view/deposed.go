package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// describeDeposal names the node whose timeout ended the term of the previous leader. It returns "" if that leader
// crashed, or if its term did not end because of a timeout.
func (run *Run) describeDeposal(at Cursor, leader consensus.NodeID) string {
	elections := run.index.eventsByMark[MarkElection]
	electionCount := countBefore(elections, at.Events)
	if electionCount < 2 || run.Event(int(elections[electionCount-1])).Node != leader {
		return ""
	}
	oldElection, newElection := int(elections[electionCount-2]), int(elections[electionCount-1])
	betweenLastElections := func(events []uint32) []uint32 {
		return events[countBefore(events, oldElection+1):countBefore(events, newElection)]
	}
	oldLeader := run.Event(oldElection).Node
	for _, i := range betweenLastElections(run.index.eventsByMark[MarkFault]) {
		if e := run.Event(int(i)); e.Kind == trace.Crash && e.Node == oldLeader {
			return ""
		}
	}
	spans := run.index.leaderSpans
	for _, i := range betweenLastElections(run.index.metrics.candidacyEvents) {
		e := run.Event(int(i))
		nextSpan := sort.Search(len(spans), func(k int) bool { return spans[k].start >= e.T })
		previousSpan := spans[max(0, nextSpan-1)] // the leader and the term just before this candidacy
		if previousSpan.leader != oldLeader || !run.stepRaisesTermAbove(int(i), previousSpan.term) {
			continue
		}
		if !run.stepBeganWithTimeout(int(i)) {
			return ""
		}
		return run.Lang.Get("status.deposed", "node", run.Name(e.Node), "old", run.Name(oldLeader))
	}
	return ""
}

// stepRaisesTermAbove reports whether a node gets a higher term than the given one in the step of event i.
func (run *Run) stepRaisesTermAbove(i int, term consensus.Term) bool {
	for first, end := run.StepEvents(i); first < end; first++ {
		if e := run.Event(first); e.Kind == trace.Term && e.Term > term {
			return true
		}
	}
	return false
}

// stepBeganWithTimeout reports whether the step of event i began with a timer that expired by itself, not by an action.
func (run *Run) stepBeganWithTimeout(i int) bool {
	for node := run.Event(i).Node; i >= 0; i-- {
		e := run.Event(i)
		beginsStep := e.Kind == trace.TimerFire || e.Kind == trace.Deliver || e.Kind == trace.Boot
		if e.Node == node && beginsStep {
			return e.Kind == trace.TimerFire && e.ID == 0 // ID is the action that fired the timer, if any
		}
	}
	return false
}
