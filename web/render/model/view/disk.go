package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// diskHistory tracks whether the trace is ahead of one node's disk; see consensus.Effects.AsyncWrite.
type diskHistory struct {
	pendingWrites int             // not durable yet
	shownWrites   int             // the oldest of those, whose effects are in the trace already
	commit        consensus.Index // outlasts a crash, unlike the node's
	losses        History[crashLoss]
}

// crashLoss says what a node's state in the trace includes beyond its disk, from a crash until it has loaded that disk.
type crashLoss struct {
	write    bool // a write in the background did not finish
	proposal bool // it is not locked on its undecided block, so it need not have stored it
}

// add indexes event i of node n.
func (h *diskHistory) add(run *Run, n *trace.Node, i int, e *trace.Event) {
	if e.Kind.IsNote() {
		h.shownWrites = h.pendingWrites
	}

	switch e.Kind {
	case trace.Write:
		h.pendingWrites++
	case trace.Sync:
		h.pendingWrites = max(h.pendingWrites-1, 0)
		h.shownWrites = max(h.shownWrites-1, 0)
	case trace.Commit:
		h.commit = e.Index()
	case trace.Crash:
		h.losses.Add(i, crashLoss{
			write:    h.shownWrites > 0 || h.losses.After(i).write,
			proposal: run.traits.hasVolatileProposals && n.LastIndex() > h.commit && n.Vote == consensus.None,
		})
		h.pendingWrites, h.shownWrites = 0, 0
	case trace.Wipe:
		h.commit = 0
		h.losses.Add(i, crashLoss{})
	case trace.Removed, trace.TimerSet, trace.Send: // A step's timers and messages follow the state that it reports.
		if h.losses.After(i) != (crashLoss{}) {
			h.losses.Add(i, crashLoss{})
		}
	}
}

// MayShowLostData reports whether a node's state after some events may include data that its crash has lost. That state
// must not be called "on disk". The trace reveals what is left only when the node has restarted and loaded its disk.
func (run *Run) MayShowLostData(eventCount int, id consensus.NodeID) bool {
	return id.IsNode() && run.Index.disks[id].losses.After(eventCount) != crashLoss{}
}

// HasLostWrite reports whether [Run.MayShowLostData] holds because the node acted on a write that never finished.
func (run *Run) HasLostWrite(eventCount int, id consensus.NodeID) bool {
	return id.IsNode() && run.Index.disks[id].losses.After(eventCount).write
}
