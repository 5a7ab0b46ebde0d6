package narrate

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// deposal is an election that a node's timeout has forced on a leader that was up.
type deposal struct {
	challenger, oldLeader, newLeader consensus.NodeID
	candidacyEvent, electionEvent    int
}

// lastDeposal describes the last election before the cursor. ok is false if the previous leader crashed, or if its term
// did not end because of a timeout.
func lastDeposal(run *view.Run, at view.Cursor) (d deposal, ok bool) {
	elections := run.Index.EventsByMark[view.MarkElection]
	electionCount := view.CountBefore(elections, at.Events)
	if electionCount < 2 {
		return d, false
	}

	oldElection := int(elections[electionCount-2])
	newElection := int(elections[electionCount-1])
	betweenLastElections := func(events []uint32) []uint32 {
		return events[view.CountBefore(events, oldElection+1):view.CountBefore(events, newElection)]
	}

	oldLeader := run.Event(oldElection).Node
	for _, i := range betweenLastElections(run.Index.EventsByMark[view.MarkFault]) {
		if e := run.Event(int(i)); e.Kind == trace.Crash && e.Node == oldLeader {
			return d, false
		}
	}

	spans := run.Index.LeaderSpans
	for _, i := range betweenLastElections(run.Index.CandidacyEvents) {
		e := run.Event(int(i))
		nextSpan := sort.Search(len(spans), func(k int) bool { return spans[k].Start >= e.T })
		previousSpan := spans[max(0, nextSpan-1)] // the leader and the term just before this candidacy
		if previousSpan.Leader == oldLeader && stepRaisesTermAbove(run, int(i), previousSpan.Term) {
			return deposal{e.Node, oldLeader, run.Event(newElection).Node, int(i), newElection}, stepBeganWithTimeout(run, int(i))
		}
	}
	return d, false
}

// describeDeposal explains the election of a leader if it was a deposal, and as long as nothing else has happened.
// Otherwise it returns "".
func describeDeposal(run *view.Run, at view.Cursor, leader consensus.NodeID) string {
	d, ok := lastDeposal(run, at)
	if !ok || d.newLeader != leader || !isLatestNews(run, d.electionEvent, at) {
		return ""
	}
	args := []string{"leader", run.Name(leader), "node", run.Name(d.challenger), "old", run.Name(d.oldLeader), "termword", run.TermWord()}
	switch leader {
	case d.challenger:
		return run.Lang.Get("status.deposed", args...)
	case d.oldLeader:
		return run.Lang.Get("status.deposed-again", args...)
	}
	return run.Lang.Get("status.deposed-other", args...)
}

// newsLinesMax is the number of lines of the synopsis after which an event is old, whatever they say.
const newsLinesMax = 200

// isLatestNews reports whether there was no request, fault, repair or changed setting between an event and the cursor.
func isLatestNews(run *view.Run, event int, at view.Cursor) bool {
	since := run.Index.Synopsis[run.Index.SynopsisCountBefore(event):run.Index.SynopsisCountBefore(at.Events)]
	return len(since) <= newsLinesMax && !slices.ContainsFunc(since, func(l view.SynopsisLine) bool {
		return l.Class >= view.ClassFaultOrRepair || run.Event(int(l.Event)).Kind == trace.Invoke
	})
}

// stepRaisesTermAbove reports whether a node gets a higher term than the given one in the step of event i.
func stepRaisesTermAbove(run *view.Run, i int, term consensus.Term) bool {
	for first, end := run.StepEvents(i); first < end; first++ {
		if e := run.Event(first); e.Kind == trace.Term && e.Term > term {
			return true
		}
	}
	return false
}

// stepBeganWithTimeout reports whether the step of event i began with a timer that expired by itself, not by an action.
func stepBeganWithTimeout(run *view.Run, i int) bool {
	for node := run.Event(i).Node; i >= 0; i-- {
		e := run.Event(i)
		beginsStep := e.Kind == trace.TimerFire || e.Kind == trace.Deliver || e.Kind == trace.Boot
		if e.Node == node && beginsStep {
			return e.Kind == trace.TimerFire && e.ID == 0 // ID is the action that fired the timer, if any
		}
	}
	return false
}
