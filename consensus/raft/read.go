package raft

import (
	"slices"

	"parley/consensus"
)

// A read need not go through the log, but its answer must include everything that was committed when it arrived (thesis
// 6.4). So the leader must confirm that no newer leader existed at that moment. It numbers its rounds of heartbeats,
// and followers repeat the number. The leadership is confirmed when a quorum answers a round that began after the read
// arrived.

// pendingRead is a read that is not answered yet.
type pendingRead struct {
	client  consensus.NodeID
	seq     uint32
	command string

	// At the leader.
	round    uint32           // the round that must be confirmed; 0: a lease has confirmed the leadership
	follower consensus.NodeID // the follower that asks for the readIndex; None: the client has asked the leader

	// At a follower.
	index   consensus.Index // readIndex
	indexed bool            // the leader has sent the readIndex
}

// tryReadWithoutLog handles a request if it is a read that need not go through the log at this server. It reports
// whether it handled the request.
func (r *Raft) tryReadWithoutLog(request *consensus.Request, out *consensus.Effects) bool {
	if !r.opt.readIndex && !r.opt.localReads || r.info == nil || r.isWitness() {
		return false
	}
	read := pendingRead{client: request.Client, seq: request.Seq, command: string(request.Command)}
	switch c := r.info.Command(read.command); {
	case c == nil || !c.Reads:
		return false
	case r.opt.localReads:
		r.answerRead(&read, ruleLocalRead, 0, out)
	case r.role == Leader:
		r.confirmRead(read, out)
	case r.opt.followerReads && r.leader != consensus.None:
		r.fire(out, ruleFollowerRead, followerAsks, read.client, read.seq, uint32(r.leader))
		r.send(out, r.leader, KindReadIndex, 0, readMessage{client: read.client, seq: read.seq}.append(out.Buffer()))
		r.keepRead(read)
	default:
		return false
	}
	return true
}

// keepRead adds a pending read. A client has one request at a time, so the new read replaces the client's earlier read.
func (r *Raft) keepRead(read pendingRead) {
	i := slices.IndexFunc(r.reads, func(other pendingRead) bool { return other.client == read.client && other.follower == read.follower })
	if i < 0 {
		r.reads = append(r.reads, read)
	} else if r.reads[i].seq < read.seq {
		r.reads[i] = read
	}
}

// confirmRead: the leader sends a round of heartbeats for a read, unless it has a lease (ReadIndex, thesis 6.4).
func (r *Raft) confirmRead(read pendingRead, out *consensus.Effects) {
	if !r.hasLease() {
		r.fire(out, ruleReadIndex, readConfirming, read.client, read.seq)
		r.beginRound(out)
		r.broadcastHeartbeat(out)
		read.round = r.round
	}
	if !r.hasCommittedInTerm() && !r.off.Has(ruleReadAfterCommit) {
		r.fire(out, ruleReadAfterCommit, readHeld, read.client, read.seq)
	}
	r.keepRead(read)
}

// beginRound gives the leader's next messages a new number.
func (r *Raft) beginRound(out *consensus.Effects) {
	r.round++
	r.progress[r.id].round = r.round
	r.noteRoundStart()
	r.extendLease(out) // the leader may be the only voter
}

// confirmedRound returns the last round that a quorum has answered.
func (r *Raft) confirmedRound() uint32 {
	return r.reachedByQuorum(func(p *progress) uint32 { return p.round })
}

// receiveRead handles a follower's request for a readIndex, or the leader's reply.
func (r *Raft) receiveRead(m *consensus.Message, body readMessage, out *consensus.Effects) {
	i := slices.IndexFunc(r.reads, func(read pendingRead) bool {
		return read.client == body.client && read.seq == body.seq && !read.indexed
	})
	switch {
	case m.Kind == KindReadIndex && r.role == Leader:
		r.confirmRead(pendingRead{client: body.client, seq: body.seq, follower: m.From}, out)
	case m.Kind == KindReadIndexReply && r.role != Leader && i >= 0:
		r.reads[i].index, r.reads[i].indexed = body.index, true
		if r.applied < body.index {
			r.fire(out, ruleFollowerRead, followerWaits, body.client, body.seq, uint32(body.index), uint32(r.applied))
		}
	default:
		r.fire(out, ruleFollowerRead, followerLate, m.From)
	}
}

// serveReads answers the reads that need not wait any longer.
func (r *Raft) serveReads(out *consensus.Effects) {
	kept := r.reads[:0]
	for _, read := range r.reads {
		switch {
		case r.role == Leader && r.serveAsLeader(&read, out):
		case r.role != Leader && read.indexed && r.applied >= read.index && !r.isWitness():
			r.answerRead(&read, ruleFollowerRead, followerAnswers, out)
		default:
			kept = append(kept, read)
		}
	}
	r.reads = kept
}

// serveAsLeader answers a read if the leadership is confirmed and the commit index is current. It reports whether it
// did. A leader applies entries as soon as it commits them, so its state machine is at the readIndex.
func (r *Raft) serveAsLeader(read *pendingRead, out *consensus.Effects) bool {
	if read.round > r.confirmedRound() || !r.isCommitCurrent(read, out) {
		return false
	}
	switch {
	case read.follower != consensus.None:
		r.fire(out, ruleFollowerRead, followerIndexed, read.follower, uint32(r.commit))
		r.send(out, read.follower, KindReadIndexReply, replyFlags(true), readMessage{read.client, read.seq, r.commit}.append(out.Buffer()))
	case read.round == 0:
		r.answerRead(read, ruleLease, leaseAnswers, out)
	default:
		r.answerRead(read, ruleReadIndex, readAnswered, out)
	}
	return true
}

// isCommitCurrent reports whether the commit index is safe for reads.
// A new leader has all committed entries. But its commit index may be behind until it has committed an
// entry of its own term (§8).
func (r *Raft) isCommitCurrent(read *pendingRead, out *consensus.Effects) bool {
	if r.hasCommittedInTerm() {
		return true
	}
	if r.off.Has(ruleReadAfterCommit) {
		r.fire(out, ruleReadAfterCommit, readTooEarly, read.client, read.seq, uint32(r.commit))
		return true
	}
	return false
}

// answerRead answers a read from the state machine.
func (r *Raft) answerRead(read *pendingRead, rule consensus.RuleID, outcome uint8, out *consensus.Effects) {
	r.fire(out, rule, outcome, read.client, read.seq, uint32(r.applied), milliseconds(r.lease.end-r.now))
	out.Answer(consensus.Reply{Client: read.client, Seq: read.seq, Status: consensus.StatusDone, Leader: r.leader}, r.machine.Apply([]byte(read.command)))
}

// rejectReads rejects the reads that wait, because their leader is gone.
func (r *Raft) rejectReads(out *consensus.Effects) {
	for _, read := range r.reads {
		if read.follower == consensus.None {
			r.fire(out, ruleRedirect, redirectRead, read.client, read.seq)
			out.Answer(consensus.Reply{Client: read.client, Seq: read.seq, Status: consensus.StatusNotLeader}, nil)
		}
	}
	r.reads = r.reads[:0]
}
