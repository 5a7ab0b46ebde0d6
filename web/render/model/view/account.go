package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// accountIndex is the part of Index that holds the Account events. The page never judges the fate of a write itself.
type accountIndex struct {
	events  []uint32
	byWrite map[requestID][]uint32
	counts  History[AbsentCounts]
}

// AbsentCounts counts the confirmed writes that have each of these fates.
type AbsentCounts struct{ MissingWrites, UncertainWrites, LostWrites int }

func (c *AbsentCounts) add(fate trace.Fate, n int) {
	switch fate {
	case trace.FateMissing:
		c.MissingWrites += n
	case trace.FateUncertain:
		c.UncertainWrites += n
	case trace.FateLost:
		c.LostWrites += n
	}
}

func (x *accountIndex) add(i int, e *trace.Event) {
	if e.Kind != trace.Account {
		return
	}

	id := requestID{e.Peer, e.Seq()}
	x.events = append(x.events, uint32(i))
	x.byWrite[id] = append(x.byWrite[id], uint32(i))

	counts := x.counts.After(i)
	counts.add(e.FormerFate(), -1)
	counts.add(e.Fate(), 1)
	x.counts.Add(i, counts)
}

// lastReport returns the last Account event about a write among the first events, or -1.
func (x *accountIndex) lastReport(eventCount int, id requestID) int {
	if n := CountBefore(x.byWrite[id], eventCount); n > 0 {
		return int(x.byWrite[id][n-1])
	}
	return -1
}

// Fate returns what has become of a client's request after some events.
func (run *Run) Fate(eventCount int, client consensus.NodeID, seq uint32) trace.Fate {
	if i := run.Index.account.lastReport(eventCount, requestID{client, seq}); i >= 0 {
		return run.Event(i).Fate()
	}
	switch r := run.Index.FindRequest(client, seq); {
	case r == nil || !r.EndsBefore(eventCount):
	case run.Event(int(r.EndEvent)-1).Kind == trace.Response:
		return trace.FateConfirmed
	case run.Event(int(r.EndEvent) - 1).IsRefusal():
		return trace.FateRefused
	}
	return trace.FateUnanswered
}

// IsAbsent reports whether a fate is that of a confirmed write that is missing, lost or possibly lost.
func IsAbsent(fate trace.Fate) bool { return fate > trace.FateConfirmed }

// CountAbsentWrites counts the writes that are absent after some events.
func (run *Run) CountAbsentWrites(eventCount int) AbsentCounts {
	return run.Index.account.counts.After(eventCount)
}

// AbsentWrites returns the last Account event of each write that is absent after some events, newest first. It looks
// only at recent reports.
func (run *Run) AbsentWrites(eventCount int) (reports []*trace.Event) {
	const recentMax = 64
	x := &run.Index.account
	n := CountBefore(x.events, eventCount)
	for _, i := range slices.Backward(x.events[max(0, n-recentMax):n]) {
		if e := run.Event(int(i)); IsAbsent(e.Fate()) && x.lastReport(eventCount, requestID{e.Peer, e.Seq()}) == int(i) {
			reports = append(reports, e)
		}
	}
	return reports
}

// IsWriteAtRisk reports whether, after some events, the leader has the only copy of a confirmed write and has not flushed it.
func (run *Run) IsWriteAtRisk(eventCount int) bool {
	const searchMax = 32 // entries
	st := run.State(eventCount)
	_, id := run.Leader(st)
	leader := st.Node(id)
	if leader == nil || !run.Protocol.VolatileLog {
		return false
	}
	for i := leader.LastIndex(); i > leader.Flushed && leader.LastIndex()-i < searchMax; i-- {
		if c := leader.At(i); run.Fate(eventCount, c.Client, c.Seq) == trace.FateConfirmed {
			return NodesWithEntry(st, c, i).Len() == 1
		}
	}
	return false
}
