package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// holder is what an Account knows about one node.
type holder struct {
	// cells is the log, including the part in a snapshot. It may have holes and duplicates. A register is the cell at its partID.
	cells      vector[consensus.Index, cell]
	current    vector[partID, consensus.Index] // the last cell that overwrites the part
	duplicates vector[writeID, uint32]         // how many cells and orphans are the write, besides the first
	// orphans have left the log after they were applied, so the state machine still has them.
	orphans    []writeID
	hints      []hint
	timestamps vector[partID, consensus.Term] // of the registers

	lastIndex, flushed, applied, compacted consensus.Index

	term       consensus.Term
	crashedAt  moment
	follows    consensus.NodeID
	isLeader   bool
	hasNewRole bool // this step has noted its role, term or leader
	isStarting bool // its first step has not ended
	isStale    bool // its registers and hints are those from before it started
	isRemoved  bool // it is gone for good, so no hint can reach it

	hidingPlaces
}

type cell struct {
	write    writeID
	previous consensus.Index // if the write overwrites: the last cell before it that overwrites the same part
}

// appliedHistory tells what a snapshot contains, which the trace does not show.
type appliedHistory struct {
	writes        vector[consensus.Index, writeID] // the first that was applied at each index
	forkedAt      consensus.Index                  // the lowest index at which nodes have applied different writes, or 0
	upTo          consensus.Index
	installedUpTo consensus.Index // the end of the longest snapshot that a node has loaded
}

// isAmbiguous reports whether a snapshot could have either of two writes at an index.
func (h *appliedHistory) isAmbiguous(i consensus.Index) bool {
	return h.forkedAt != 0 && h.forkedAt <= i && i <= h.installedUpTo
}

// observeNode applies an event to its node.
func (a *Account) observeNode(n *holder, e *trace.Event) {
	// A node that starts notes the registers and hints that it has restored, so its first note drops the old ones.
	if n.isStale && e.Kind.IsNote() {
		n.isStale = false
		a.truncate(e.Node, 0, false)
		a.removeHints(e.Node, anyHint)
		n.timestamps = vector[partID, consensus.Term]{}
	}

	switch e.Kind {
	case trace.Entry:
		a.setEntry(n, e)
	case trace.Register:
		a.setRegister(n, e)
	case trace.Hint:
		a.observeHint(n, e)
	case trace.Truncate:
		a.truncate(e.Node, e.Index()-1, e.IsRecovery())
	case trace.Flush:
		n.flushed = e.Index()
	case trace.Apply:
		if a.protocol.Leadership == spec.LeaderNone {
			a.finishRequest(n, e)
		}
		a.apply(n, e)
	case trace.Compact:
		a.compact(n, e)
	case trace.Role:
		n.isLeader = roleLeads(a.protocol.Roles, e.Role())
		n.hasNewRole = true
		a.setCollecting(n, int(e.Role()) < len(a.protocol.Roles) && a.protocol.Roles[e.Role()].CollectsVotes)
	case trace.Term:
		n.term, n.hasNewRole = e.Term, true
	case trace.Leader:
		n.follows, n.hasNewRole = e.Peer, true
		a.appointments.Observe(e, a.protocol)
	case trace.Boot:
		n.isStarting, n.isStale = true, a.hasRegisters()
	case trace.Write, trace.Sync, trace.WriteLost:
		a.observeDisk(n, e)
	case trace.Crash:
		n.isLeader, n.follows, n.applied = false, consensus.None, 0
		a.releaseOrphans(e.Node)
		a.removeHints(e.Node, hint.isInMemory)
		a.observeDisk(n, e)
		if a.protocol.VolatileLog || !a.protocol.HasDuty(e.Node, spec.Stores) {
			a.truncate(e.Node, n.flushed, true)
		}
	case trace.Wipe, trace.Removed:
		a.ObserveDiskLoss(e.Node)
		a.truncate(e.Node, 0, true)
		a.removeHints(e.Node, anyHint)
		n.timestamps = vector[partID, consensus.Term]{}
		n.hidingPlaces = hidingPlaces{sentPayloadAt: n.sentPayloadAt}
		a.changes |= hidingPlaceGone
		if e.Kind == trace.Removed {
			n.isRemoved = true
			a.changes = ^changeSet(0) // A write to any part may depend on a hint for this node.
		}
	}
}

// writeIn returns the write in an Entry or Apply, or 0. A forged command is not the client's write.
func (a *Account) writeIn(e *trace.Event) writeID {
	if id := a.find(e.Peer, e.Seq()); id != 0 && a.writes.get(id).hash == e.ValueHash() {
		return id
	}
	return 0
}

func (a *Account) setEntry(n *holder, e *trace.Event) {
	a.entryNoteCount++
	if n.isStarting && e.Peer.IsClient() {
		if c := a.writer(e.Peer); c.last.seq == 0 {
			c.preloadedSeq = max(c.preloadedSeq, e.Seq())
		}
	}
	if i := e.Index(); i > 0 && i <= indexLimit(a.entryNoteCount) {
		a.store(e.Node, i, a.writeIn(e))
	}
}

func (a *Account) setRegister(n *holder, e *trace.Event) {
	id := a.find(e.Peer, e.Seq())
	if id == 0 {
		if e.IsAcceptance() {
			a.drop(e.Node, consensus.Index(a.parts[uint64(e.KeyHash())]))
		}
		return
	}
	w := a.write(id)
	if w.timestamp = e.Term; e.IsIgnoredValue() {
		a.noteDropped(e.Node, id, w)
	} else if e.IsAcceptance() && w.part != 0 {
		a.store(e.Node, consensus.Index(w.part), id)
		*n.timestamps.writable(a.vectorOwner, w.part) = e.Term
	}
}

func (a *Account) apply(n *holder, e *trace.Event) {
	i := e.Index()
	id := a.writeIn(e)
	h := &a.history
	if e.IsRebuilt() {
		a.releaseOrphans(e.Node)
		return
	}
	if i == 0 || i > indexLimit(a.entryNoteCount) {
		return
	}

	// A retry that the client's next request has overtaken is skipped, although this node never executed it.
	if e.IsRepeated() && n.cells.get(i).write == id && !n.hasCopyBefore(i, id) {
		a.drop(e.Node, i)
	}

	n.applied = i
	switch first := h.writes.get(i); {
	case i > h.upTo:
		*h.writes.writable(a.vectorOwner, i), h.upTo = id, i
	case first == id:
		return
	default:
		if h.forkedAt == 0 || i < h.forkedAt {
			h.forkedAt = i
		}
		a.touch(first, a.write(first)) // A leader may just have passed its slot.
	}

	if w := a.write(id); !w.isApplied {
		w.index, w.isApplied = i, true
	}
}

// hasCopyBefore reports whether a node has the write of cell i in an earlier cell too, or as an orphan.
func (n *holder) hasCopyBefore(i consensus.Index, id writeID) bool {
	if n.duplicates.get(id) == 0 {
		return false
	}
	for i--; i > 0; i-- { // A retry is usually close to its original.
		if n.cells.get(i).write == id {
			return true
		}
	}
	return slices.Contains(n.orphans, id)
}

// compact fills in the part of a snapshot that the node has not applied itself.
func (a *Account) compact(n *holder, e *trace.Event) {
	for _, id := range n.orphans {
		a.write(id).mayBeInSnapshot = true
	}
	a.releaseOrphans(e.Node)
	last := min(e.Index(), a.history.upTo)
	for i := max(n.applied, n.compacted) + 1; i <= last; i++ {
		a.store(e.Node, i, a.history.writes.get(i))
		a.history.installedUpTo = max(a.history.installedUpTo, i)
	}
	n.compacted, n.applied = last, max(n.applied, last)
}

// store puts a write into a node's cell, or empties the cell if id is 0.
func (a *Account) store(node consensus.NodeID, i consensus.Index, id writeID) {
	n := a.node(node)
	if n.cells.get(i).write == id {
		return
	}
	a.drop(node, i)
	if id == 0 {
		return
	}

	w, c := a.write(id), cell{write: id}
	if w.overwrites {
		link := a.linkTo(n, w.part, i)
		c.previous, *link = *link, i
	}
	*n.cells.writable(a.vectorOwner, i) = c
	n.lastIndex = max(n.lastIndex, i)

	if w.holders.Has(node) {
		*n.duplicates.writable(a.vectorOwner, id)++
	}
	w.holders.Add(node)
	w.destroyedDisks.Remove(node)
	w.lastHolder = node
	if !w.isApplied && !a.hasRegisters() {
		w.index = i
	}
	a.touch(id, w)
}

// linkTo returns the link to the last cell up to index i that overwrites a part.
func (a *Account) linkTo(n *holder, part partID, i consensus.Index) *consensus.Index {
	link := n.current.writable(a.vectorOwner, part)
	for *link > i {
		link = &n.cells.writable(a.vectorOwner, *link).previous
	}
	return link
}

// drop empties a node's cell. It returns the write that was there, or nil.
func (a *Account) drop(node consensus.NodeID, i consensus.Index) *clientWrite {
	n := a.node(node)
	c := n.cells.get(i)
	if c.write == 0 {
		return nil
	}
	w := a.write(c.write)
	if w.overwrites {
		*a.linkTo(n, w.part, i) = c.previous
	}
	*n.cells.writable(a.vectorOwner, i) = cell{}
	n.diskLags = n.diskLags || n.pendingWrites > 0
	if i <= n.applied {
		n.orphans = append(n.orphans, c.write)
		a.touch(c.write, w)
	} else {
		a.release(node, c.write)
	}
	return w
}

// release removes one of a node's copies of a write.
func (a *Account) release(node consensus.NodeID, id writeID) {
	n, w := a.node(node), a.write(id)
	a.noteDropped(node, id, w)
	if n.duplicates.get(id) > 0 {
		*n.duplicates.writable(a.vectorOwner, id)--
	} else {
		w.holders.Remove(node)
	}
}

func (a *Account) releaseOrphans(node consensus.NodeID) {
	n := a.node(node)
	for _, id := range n.orphans {
		a.release(node, id)
	}
	n.orphans = nil
}

func (a *Account) noteDropped(node consensus.NodeID, id writeID, w *clientWrite) {
	w.formerHolders.Add(node)
	w.lastHolder, w.droppedAt = node, a.now
	a.touch(id, w)
}

// truncate empties a node's cells after an index.
func (a *Account) truncate(node consensus.NodeID, last consensus.Index, isFailure bool) {
	n := a.node(node)
	for ; n.lastIndex > last; n.lastIndex-- {
		if w := a.drop(node, n.lastIndex); w != nil && isFailure {
			w.failures = min(w.failures+1, consensus.NodesMax)
		}
	}
	n.flushed = min(n.flushed, last)
	n.applied = min(n.applied, last)
	n.compacted = min(n.compacted, last)
}
