package raft

import "parley/consensus"

// The leader's side of InstallSnapshot (§7; Figure 13).

// probeCompacted: after a compaction, a leader asks the followers that may need the removed entries whether they
// have them. So only a follower that answers gets a snapshot.
func (r *Raft) probeCompacted(out *consensus.Effects) {
	if r.role != Leader {
		return
	}
	for _, peer := range r.config().peers {
		if p := &r.progress[peer]; p.next <= r.log.base && p.snapshot == nil {
			p.becomeProbe(r.log.base + 1)
			r.noteProgress(out, peer)
		}
	}
}

// beginSnapshot: a leader that no longer has the next entry of a follower sends its snapshot. It returns how many
// messages it has sent: none if the follower is getting a snapshot already.
func (r *Raft) beginSnapshot(peer consensus.NodeID, lastSent *batch, out *consensus.Effects) (messages int) {
	p := &r.progress[peer]
	if p.snapshot != nil {
		return 0
	}
	s := r.snapshot
	if r.config().Witnesses.Has(peer) {
		s = s.withoutState()
	}
	p.becomeProbe(p.next)
	p.snapshot = &s
	r.fire(out, ruleInstall, installBegins, peer, uint32(p.next), uint32(s.index), uint32(len(s.data)))
	r.sendPiece(peer, lastSent, out)
	return 1
}

// sendPiece sends the next piece of a snapshot. Each heartbeat repeats it until the follower has answered.
func (r *Raft) sendPiece(peer consensus.NodeID, lastSent *batch, out *consensus.Effects) {
	p := &r.progress[peer]
	rest := p.snapshot.data[p.snapshotOffset:]
	request := installRequest{
		lastIncluded: p.snapshot.position, offset: p.snapshotOffset, totalSize: uint32(len(p.snapshot.data)), round: r.round,
		data: rest[:min(len(rest), r.opt.pieceSize)],
	}
	r.send(out, peer, KindInstallSnapshot, consensus.FlagPayload, request.append(out.Buffer()))
	*lastSent = batch{}
}

// handleInstallReply handles the reply to an InstallSnapshot.
func (r *Raft) handleInstallReply(peer consensus.NodeID, reply *installReply, out *consensus.Effects) {
	var lastSent batch
	p := &r.progress[peer]
	isCurrentSnapshot := p.snapshot != nil && reply.index == p.snapshot.index
	switch {
	case reply.index > r.log.last():
		r.fire(out, ruleMalformed, 0, peer)
	case reply.receivedBytes == receivedAll:
		r.advanceMatch(peer, reply.index, out)
	case !isCurrentSnapshot || reply.receivedBytes == p.snapshotOffset || reply.receivedBytes >= uint32(len(p.snapshot.data)):
		r.fire(out, ruleStaleReply, stalePiece, peer)
	case reply.receivedBytes == 0: // the follower has restarted, and there may be a newer snapshot
		p.snapshot = nil
		r.beginSnapshot(peer, &lastSent, out)
	default:
		p.snapshotOffset = reply.receivedBytes
		r.fire(out, ruleInstall, installNextPiece, peer, p.snapshotOffset)
		r.sendPiece(peer, &lastSent, out)
	}
}

// The follower's side.

// incomingSnapshot has the pieces of a snapshot that a follower has received so far.
type incomingSnapshot struct {
	term  consensus.Term // the term of the leader that sends the pieces
	index consensus.Index
	data  []byte
}

// handleInstallSnapshot replies to an InstallSnapshot (Figure 13, receiver implementation).
func (r *Raft) handleInstallSnapshot(m *consensus.Message, request *installRequest, out *consensus.Effects) {
	reply := installReply{index: request.lastIncluded.index, receivedBytes: receivedAll, round: request.round}
	switch {
	case m.Term < r.term:
		r.fire(out, ruleTermStale, staleSnapshot, m.From, uint32(m.Term))
		reply = installReply{} // the sender needs only the newer term
	case !r.acceptLeader(m, out):
		return
	case request.lastIncluded.index <= r.commit || r.log.term(request.lastIncluded.index) == request.lastIncluded.term: // receiver 6
		r.fire(out, ruleInstall, installNeedless, m.From, uint32(request.lastIncluded.index))
		r.followCommit(m.From, request.lastIncluded.index, request.lastIncluded.index, out)
	case !r.storePiece(m.From, request, out):
		reply.receivedBytes = uint32(len(r.incomingSnapshot.data))
	case !r.installSnapshot(m.From, out):
		r.fire(out, ruleMalformed, 0, m.From)
		return
	}
	r.send(out, m.From, KindInstallSnapshotReply, replyFlags(reply.index != 0), reply.append(out.Buffer()))
}

// storePiece keeps a piece if it is the next one, and reports whether the snapshot is complete (receiver 2 to 4).
func (r *Raft) storePiece(leader consensus.NodeID, request *installRequest, out *consensus.Effects) bool {
	incoming := &r.incomingSnapshot
	if incoming.term != r.term || incoming.index != request.lastIncluded.index {
		*incoming = incomingSnapshot{term: r.term, index: request.lastIncluded.index}
	}
	if int(request.offset) == len(incoming.data) {
		incoming.data = append(incoming.data, request.data...)
	}
	if len(incoming.data) >= int(request.totalSize) {
		return true
	}
	r.fire(out, ruleInstall, installPiece, leader, uint32(len(incoming.data)), request.totalSize)
	return false
}

// installSnapshot: the follower discards its log, and takes state and configuration from the snapshot (receiver 7 and
// 8). It returns false if the snapshot is invalid.
func (r *Raft) installSnapshot(leader consensus.NodeID, out *consensus.Effects) bool {
	s, index := snapshotOf(r.incomingSnapshot.data), r.incomingSnapshot.index
	r.incomingSnapshot = incomingSnapshot{}
	firstUncommitted, oldConfig := r.commit+1, r.config()
	if s.index != index || s.term > r.term || !r.restore(s) {
		return false
	}
	r.rewriteDisk(out)
	r.fire(out, ruleInstall, installDone, leader, uint32(s.index))
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(firstUncommitted)})
	r.noteCompacted(out)
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	if c := r.config(); c.index > 0 || oldConfig.index > 0 {
		out.NoteMembers(&c.Membership, c.index)
	}
	return true
}
