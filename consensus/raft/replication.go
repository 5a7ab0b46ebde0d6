package raft

import "parley/consensus"

// appendAsLeader appends a new entry to the leader's log. The leader counts its own copy at once, because the write is
// durable before any message leaves the server. For the exception, see parallel.go.
func (r *Raft) appendAsLeader(out *consensus.Effects, e *consensus.Entry) {
	r.addEntry(out, e)
	if !r.writesInBackground() {
		r.progress[r.id].match = r.log.lastIndex()
	}
}

// replicateAll sends each follower its missing entries, as far as the limit of messages in flight allows (§5.3).
func (r *Raft) replicateAll(out *consensus.Effects) {
	var lastEncoded batch
	for _, peer := range r.config().peers {
		r.replicate(peer, &lastEncoded, out)
	}
}

// batch is the range of entries in one AppendEntries. Consecutive messages with the same batch share one encoding.
type batch struct {
	firstIndex consensus.Index // at least 1
	entryCount int
}

// replicate: while the leader has entries from a follower's nextIndex on, it sends them (§5.3; Figure 2, leaders). The
// number of messages in flight is limited. The result is the number of messages sent.
func (r *Raft) replicate(peer consensus.NodeID, lastEncoded *batch, out *consensus.Effects) (messages int) {
	p := &r.progress[peer]
	if p.next <= r.log.base { // the entries are compacted
		return r.beginSnapshot(peer, lastEncoded, out)
	}
	p.snapshot = nil // a late reply can show that the follower needs no snapshot
	// One step may send only a limited number of bytes. The remaining entries are sent after the follower's next reply.
	for p.next <= r.lastSendable() && p.maySend(r.opt.inflightLimit) && !out.OverBudget() {
		entryCount := r.batchSize(p.next)
		r.sendAppend(peer, batch{firstIndex: p.next, entryCount: entryCount}, lastEncoded, out)
		oldNext := p.next
		p.recordSent(p.next + consensus.Index(entryCount) - 1)
		if p.next != oldNext {
			r.noteProgress(out, peer)
		}
		messages++
	}
	return messages
}

// batchSize returns how many entries from index i on fit into one message, but at least
// one.
func (r *Raft) batchSize(i consensus.Index) int {
	n, bytes := 0, 0
	for last := r.lastSendable(); i <= last && n < r.opt.entriesMax; i++ {
		bytes += entrySize + r.log.commandSize(i)
		if n > 0 && bytes > r.opt.bytesMax {
			break
		}
		n++
	}
	return n
}

// sendAppend sends an AppendEntries with the entries of b, if any. It reuses the last encoding if b equals lastEncoded.
func (r *Raft) sendAppend(peer consensus.NodeID, b batch, lastEncoded *batch, out *consensus.Effects) {
	m := consensus.Message{From: r.id, To: peer, Kind: KindAppendEntries, Term: r.term}
	if b.entryCount > 0 {
		m.Flags = consensus.FlagPayload
	}
	if b == *lastEncoded {
		out.Resend(m)
		return
	}
	*lastEncoded = b
	prev := b.firstIndex - 1
	request := appendRequest{prevIndex: prev, prevTerm: r.log.term(prev), commit: r.commit, entryCount: b.entryCount, round: r.round}
	data := request.encodeHead(out.Buffer())
	for i := b.firstIndex; i < b.firstIndex+consensus.Index(b.entryCount); i++ {
		var e consensus.Entry
		r.log.readEntry(i, &e)
		data = encodeEntry(data, &e)
	}
	out.Send(m, encodeRound(data, request.round))
}

// sendHeartbeats: a leader sends heartbeats often enough to prevent elections (§5.2; Figure
// 2, leaders).
func (r *Raft) sendHeartbeats(out *consensus.Effects) {
	if r.isStalled() {
		r.fire(out, ruleHeartbeatsWait, onlyOutcome, consensus.None, milliseconds(r.now-r.diskBusySince))
		out.SetTimer(HeartbeatTimer, r.opt.heartbeat)
		return
	}

	r.fire(out, ruleHeartbeat, heartbeatSent, consensus.None)
	out.SetTimer(HeartbeatTimer, r.opt.heartbeat)
	r.renewLease(out)
	r.broadcastHeartbeat(out)
}

// broadcastHeartbeat sends AppendEntries without entries. Their consistency check covers
// everything that was sent before, so it also detects lost messages (§5.3: the leader
// retries AppendEntries indefinitely).
func (r *Raft) broadcastHeartbeat(out *consensus.Effects) {
	if r.isStalled() { // not even to confirm a read
		return
	}

	var lastEncoded batch
	for _, peer := range r.config().peers {
		if p := &r.progress[peer]; p.next <= r.log.base {
			r.sendChunk(peer, &lastEncoded, out)
		} else {
			r.sendAppend(peer, batch{firstIndex: p.next}, &lastEncoded, out)
		}
	}
}

// acceptReply reports whether a reply to AppendEntries or InstallSnapshot comes from a follower of this leader. If so,
// it records that the follower is active. Even a rejection shows that the follower still accepts this leader.
func (r *Raft) acceptReply(m *consensus.Message, round uint32, out *consensus.Effects) bool {
	if r.adoptNewerTerm(m, out) || r.ignoreStale(m, out) {
		return false // the reply is from another term
	}
	if r.role != Leader {
		r.fire(out, ruleStaleReply, staleDeposed, m.From)
		return false
	}
	if !r.config().members.Has(m.From) {
		r.fire(out, ruleStaleReply, staleNonMember, m.From)
		return false
	}
	r.recordFollowerActive(m.From, round, out)
	return true
}

// recordFollowerActive records that a follower has replied, and to which round of heartbeats.
func (r *Raft) recordFollowerActive(peer consensus.NodeID, round uint32, out *consensus.Effects) {
	p := &r.progress[peer]
	r.recordContact(p)
	if p.isCatchingUp {
		p.repliedAt = r.now
	}
	if round > p.ackedRound && round <= r.round {
		p.ackedRound = round
		r.extendLease(out)
	}
}

// handleAppendReply handles the reply to an AppendEntries (§5.3; Figure 2, leaders).
func (r *Raft) handleAppendReply(peer consensus.NodeID, reply *appendReply, out *consensus.Effects) {
	p := &r.progress[peer]
	var lastEncoded batch
	switch {
	case reply.match > r.log.lastIndex(): // the follower claims more entries than the leader has
		r.fire(out, ruleMalformed, onlyOutcome, peer)
	case reply.success:
		r.advanceMatch(peer, reply.match, out)
	case reply.wiped && p.contradictsMatch(reply):
		r.forgetMatch(peer, reply.conflictIndex, out)
		r.replicate(peer, &lastEncoded, out)
	case p.isStaleRejection(reply.prevIndex, r.log.base):
		r.fire(out, ruleStaleReply, staleRejection, peer, uint32(reply.prevIndex))
	case reply.prevIndex <= p.match:
		// The follower may have forgotten entries, but the leader cannot go back any further. Repeating the probe
		// would start an endless exchange, and each heartbeat or duplicate would add another.
		r.fire(out, ruleStaleReply, staleAcknowledged, peer, uint32(reply.prevIndex))
	default:
		r.backtrack(peer, reply, out)
		r.replicate(peer, &lastEncoded, out)
	}
}

// forgetMatch: in the paper, matchIndex never decreases, because disks lose nothing. A follower whose
// disk was wiped would never catch up, so the leader starts again where that follower's log ends or differs.
func (r *Raft) forgetMatch(peer consensus.NodeID, next consensus.Index, out *consensus.Effects) {
	p := &r.progress[peer]
	r.fire(out, ruleLostLog, onlyOutcome, peer, uint32(p.match), uint32(next))
	p.match = 0
	p.becomeProbe(next)
	r.noteProgress(out, peer)
}

// advanceMatch: a success advances nextIndex and matchIndex of the follower (Figure 2,
// leaders), and may commit entries. The leader then sends the next entries, and continues a handover to this follower.
func (r *Raft) advanceMatch(peer consensus.NodeID, match consensus.Index, out *consensus.Effects) {
	p := &r.progress[peer]
	oldNext, oldMatch := p.next, p.match
	p.recordMatch(match)
	if p.match == r.log.lastIndex() {
		p.isCatchingUp, p.repliedAt = false, 0
	}
	advanced := p.match > oldMatch
	if advanced || p.next != oldNext {
		r.noteProgress(out, peer)
	}
	if advanced {
		r.fire(out, ruleMatchIndex, onlyOutcome, peer, uint32(p.match))
		r.advanceCommit(out)
	}
	var lastEncoded batch
	firstSent := p.next
	if sent := r.replicate(peer, &lastEncoded, out); sent > 0 && firstSent > r.log.base {
		r.fire(out, ruleReplicate, replicateMore, peer, uint32(firstSent))
	} else if !advanced && sent == 0 {
		r.fire(out, ruleHeartbeat, heartbeatAnswered, peer)
	}
	if peer == r.transferee {
		r.handOverIfCaughtUp(out)
	}
}

// backtrack moves nextIndex back after a rejection, past all entries of the conflicting term
// at once (§5.3, the optimization). If the leader has entries of that term, nextIndex moves
// just after its last one; otherwise to the follower's first. If the rule is off, nextIndex
// moves to the rejected index.
func (r *Raft) backtrack(peer consensus.NodeID, reply *appendReply, out *consensus.Effects) {
	p := &r.progress[peer]
	next, outcome := reply.conflictIndex, backtrackShortLog
	if r.rulesOff.Has(ruleBacktrack) {
		next, outcome = reply.prevIndex, backtrackOff
	} else if reply.conflictTerm != 0 {
		outcome = backtrackSkipTerm
		if lastOfTerm := r.lastIndexOfTerm(reply.conflictTerm, reply.prevIndex); lastOfTerm != 0 {
			next, outcome = lastOfTerm+1, backtrackSharedTerm
		}
	}
	p.becomeProbe(min(next, reply.prevIndex)) // nextIndex must decrease, even if the reply is wrong
	r.noteProgress(out, peer)
	r.fire(out, ruleBacktrack, outcome, peer, uint32(p.next), uint32(reply.prevIndex), uint32(reply.conflictTerm))
}

// lastIndexOfTerm returns the last index up to i with an entry of the given term, or 0. Terms
// never decrease along a log, so an older term ends the search.
func (r *Raft) lastIndexOfTerm(term consensus.Term, i consensus.Index) consensus.Index {
	for i = min(i, r.log.lastIndex()); i > 0 && r.log.term(i) >= term; i-- {
		if r.log.term(i) == term {
			return i
		}
	}
	return 0
}

// noteProgress adds a note with nextIndex and matchIndex of a follower.
func (r *Raft) noteProgress(out *consensus.Effects, peer consensus.NodeID) {
	p := &r.progress[peer]
	out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: peer, A: uint32(p.next), B: uint32(p.match)})
}
