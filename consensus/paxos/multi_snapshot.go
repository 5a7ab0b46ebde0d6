package paxos

import (
	"slices"

	"parley/consensus"
)

// Snapshot is the state of a node after it has executed the slots up to Slot (Paxos Made Live, section 5.5). Data has
// the sessions of the clients and then the state machine, and never changes. The zero value is no snapshot.
type Snapshot struct {
	Slot consensus.Index
	Data []byte
}

// incomingSnapshot has the chunks that a node has received so far.
type incomingSnapshot struct {
	Snapshot
	from consensus.NodeID
}

// compactIfDue: each node takes snapshots by itself, and forgets the slots that they cover. It does not wait for the
// other nodes, because one that is down would stop compaction forever.
func (m *multi) compactIfDue(out *consensus.Effects) {
	removable := int(m.applied - m.snapshot.Slot)
	remaining := int(m.log.lastSlot - m.applied)
	saver, canSave := m.machine.(consensus.Saver)
	if !canSave || len(m.appliedAhead) > 0 || m.sessions.Bytes() > consensus.SnapshotResponseBytesMax ||
		!consensus.IsSnapshotDue(m.opt.snapshotEvery, removable, remaining, len(m.snapshot.Data)) {
		return
	}

	m.snapshot = Snapshot{m.applied, saver.Save(m.sessions.Save(nil))}
	m.log.compact(m.applied)
	m.rewriteDisk(out)
	m.fire(out, ruleCompact, compactDone, consensus.None, uint32(m.applied), uint32(len(m.snapshot.Data)))
	out.Note(consensus.Note{Kind: consensus.NoteCompact, A: uint32(m.applied)})
}

// rewriteDisk replaces the disk with the current state.
func (m *multi) rewriteDisk(out *consensus.Effects) {
	q := m.initialQuorums
	d := Disk{
		Promised: m.promisedBallot, Fence: m.fence, Snapshot: m.snapshot,
		Acceptors: q.acceptors, Phase1: q.phase1, Phase2: q.phase2,
	}
	for slot := m.snapshot.Slot + 1; slot <= m.log.lastSlot; slot++ {
		d.Slots = append(d.Slots, Slot{Accepted: m.log.entryAt(slot), Chosen: m.isChosen(slot)})
	}
	out.Write = d.Encode()
	out.Replace = true
	m.quorumsSaved = true
}

// loadSnapshot replaces the state and the slots up to s.Slot. It keeps the later slots, because the acceptor must still
// report them. If s is invalid, it returns false and changes nothing.
func (m *multi) loadSnapshot(s Snapshot) bool {
	if !consensus.LoadSnapshot(s.Data, &m.sessions, m.machine) {
		return false
	}
	m.snapshot, m.commit, m.applied, m.appliedAhead = s, s.Slot, s.Slot, nil
	m.log.compact(s.Slot)
	m.chosenAhead = slices.DeleteFunc(m.chosenAhead, func(slot consensus.Index) bool { return slot <= s.Slot })
	m.advanceCommit()
	return true
}

// reportedCommit: a promise must say that compacted slots are chosen, because it can no longer report their values. If
// the rule is off, they look like slots in which the acceptor has accepted nothing.
func (m *multi) reportedCommit(proposer consensus.NodeID, first consensus.Index, out *consensus.Effects) consensus.Index {
	if first > m.snapshot.Slot {
		return m.commit
	}
	commit, outcome := m.commit, compactedReported
	if m.disabledRules.Has(ruleReportCompacted) {
		commit, outcome = noCommit, compactedOff
	}
	m.fire(out, ruleReportCompacted, outcome, proposer, uint32(first), uint32(m.snapshot.Slot))
	return commit
}

// sendChunk: a node that no longer has the slot that a peer asks for sends a snapshot. The peer asks for one chunk
// after the other. It gets the same snapshot until it has all of it, or a long transfer would start over with each
// compaction. Meanwhile it accepts new proposals as usual, so it needs no second snapshot unless it is AheadMax behind.
func (m *multi) sendChunk(peer consensus.NodeID, ask *messageBody, out *consensus.Effects) {
	if m.outgoingSnapshots == nil {
		m.outgoingSnapshots = make([]Snapshot, len(m.peers))
	}
	s := &m.outgoingSnapshots[slices.Index(m.peers, peer)]
	if s.Slot < ask.slot {
		*s = m.snapshot
	}
	c := chunk{slot: s.Slot, size: uint32(len(s.Data))}
	if ask.chunk.slot == c.slot && ask.chunk.offset < c.size {
		c.offset = ask.chunk.offset
		m.fire(out, ruleInstall, installNextChunk, peer, c.offset)
	} else {
		m.fire(out, ruleInstall, installBegins, peer, uint32(ask.slot), uint32(c.slot), c.size)
	}
	c.data = s.Data[c.offset:min(int(c.offset)+m.opt.chunkSize, len(s.Data))]
	const flags = consensus.FlagReply | consensus.FlagYes | consensus.FlagPayload
	msg := consensus.Message{From: m.id, To: peer, Kind: KindSnapshot, Term: m.promisedBallot, Flags: flags}
	out.Send(msg, appendChunk(out.Buffer(), m.commit, c))
}

// handleChunk keeps a chunk if it is the next one, and asks for more. A transfer gives way only to a newer snapshot of
// the same sender, or to one of the leader.
func (m *multi) handleChunk(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	in, c := &m.incomingSnapshot, &body.chunk
	isNewer := msg.From == in.from && c.slot > in.Slot || msg.From != in.from && msg.From == m.leader
	if c.offset == 0 && (in.Slot <= m.commit || isNewer) {
		*in = incomingSnapshot{Snapshot{Slot: c.slot}, msg.From}
	}
	if c.slot <= m.commit || msg.From != in.from || c.slot != in.Slot || int(c.offset) != len(in.Data) {
		out.Fire(ruleStale, onlyOutcome, msg.From, msg.Term)
		return
	}
	in.Data = append(in.Data, c.data...)
	m.awaitsDecisions, m.stalledHeartbeats = false, 0
	if len(in.Data) < int(c.size) {
		m.fire(out, ruleInstall, installChunk, msg.From, uint32(len(in.Data)), c.size)
	} else if !m.installSnapshot(msg, out) {
		m.fire(out, ruleMalformed, onlyOutcome, msg.From)
		return
	}
	if body.commit > m.commit {
		m.requestDecisions(msg.From, body.commit, out)
	}
}

// installSnapshot loads the snapshot that has arrived, and reports whether it is valid. A snapshot replaces only what a
// learner knows: the acceptor keeps its promise.
func (m *multi) installSnapshot(msg *consensus.Message, out *consensus.Effects) bool {
	s := m.incomingSnapshot.Snapshot
	firstReplaced := m.firstUnchosen()
	m.incomingSnapshot = incomingSnapshot{}
	if !m.loadSnapshot(s) {
		return false
	}

	m.fire(out, ruleInstall, installDone, msg.From, uint32(s.Slot))
	m.noteSlots(firstReplaced, out)

	if m.role == Leader && s.Slot > m.inheritedCommit {
		// Its next heartbeat would make the acceptors take its own proposals in those slots for the chosen values.
		m.fire(out, ruleInstall, installDeposes, msg.From, uint32(s.Slot))
		m.stepDown(out)
		m.resetElectionTimer(out)
	}
	if m.disabledRules.Has(ruleSnapshotKeepsPromise) && msg.Term < m.promisedBallot {
		m.fire(out, ruleSnapshotKeepsPromise, onlyOutcome, msg.From, uint32(msg.Term))
		m.setPromisedBallot(msg.Term, out)
	}

	m.rewriteDisk(out)
	m.executeChosen(out)
	m.fillWindow(out)
	return true
}

// snapshotBytesInMemory returns the size of the snapshots that are being sent or received, and are not on the disk.
func (m *multi) snapshotBytesInMemory() int {
	size := len(m.incomingSnapshot.Data)
	for i, s := range m.outgoingSnapshots {
		isSame := func(other Snapshot) bool { return other.Slot == s.Slot }
		if !isSame(m.snapshot) && !slices.ContainsFunc(m.outgoingSnapshots[:i], isSame) {
			size += len(s.Data)
		}
	}
	return size
}
