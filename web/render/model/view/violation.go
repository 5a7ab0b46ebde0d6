package view

import (
	"slices"
	"strings"

	"parley/consensus/sim/trace"
)

// IsAboutLogIndex reports whether field A of a Violation event is a position in the log.
func IsAboutLogIndex(run *Run, e *trace.Event) bool {
	p := run.protocol()
	return e.Invariant() < len(p.Invariants) && strings.Contains(p.Invariants[e.Invariant()].Violation, p.IndexWord+" {a}")
}

// trackConflict records the two entries of a violation, if their terms do not tell them apart, and a committed entry
// that a leader lacks.
func (x *Index) trackConflict(run *Run, i int, e *trace.Event) {
	if e.Kind != trace.Violation || !IsAboutLogIndex(run, e) {
		return
	}
	node := run.headState.Node(e.Node)
	peer := run.headState.Node(e.Peer)
	if node == nil || peer == nil {
		return
	}

	a, b := node.At(e.Index()), peer.At(e.Index())
	k := slices.IndexFunc(x.Decisions, func(d Decision) bool { return d.LogIndex >= e.Index() })
	wasCommitted := b.HasEntry && k >= 0 && run.Event(int(x.Decisions[k].Event)).Node == e.Peer
	isLaterLeader := run.Role(node.Role).IsLeader && node.Term > b.Term && run.traits.leaderHasAllEntries
	lacksEntry := e.Index() > node.SnapshotIndex && (!a.HasEntry || !EqualCommand(a, b))
	if wasCommitted && isLaterLeader && lacksEntry {
		x.LackedEntries[i] = b
	}

	if a.HasEntry && b.HasEntry && a.Term == b.Term && !EqualCommand(a, b) {
		x.Conflicts[i] = [2]trace.Cell{a, b}
	}
}
