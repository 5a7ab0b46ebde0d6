package raft

import (
	"slices"

	"parley/consensus"
)

// A read need not go through the log, but its response must include everything that was committed when it arrived (thesis
// 6.4). So the leader must confirm that no newer leader existed at that moment. It numbers its rounds of heartbeats,
// and followers repeat the number. The leadership is confirmed when a quorum answers a round that began after the read
// arrived.

// pendingRead is a read that is not answered yet.
type pendingRead struct {
	client  consensus.NodeID
	seq     uint32
	command string

	// At the leader.
	round    uint32           // the round that must be confirmed; 0 if a lease has confirmed the leadership
	follower consensus.NodeID // the follower that asked for the readIndex; None if the client asked the leader

	// At a follower.
	readIndex    consensus.Index
	hasReadIndex bool // the leader's reply has arrived
}

// tryReadWithoutLog handles a request if it is a read that need not go through the log at this server. It reports
// whether it handled the request.
func (r *Raft) tryReadWithoutLog(request *consensus.Request, out *consensus.Effects) bool {
	if !r.opt.readIndex && !r.opt.localReads {
		return false
	}
	read := pendingRead{client: request.Client, seq: request.Seq, command: string(request.Command)}
	switch {
	case !r.machineInfo.IsRead(read.command):
		return false
	case r.opt.localReads:
		r.respondToRead(&read, ruleLocalRead, onlyOutcome, out)
	case r.role == Leader:
		r.confirmRead(read, out)
	case r.opt.followerReads && r.leader != consensus.None:
		r.fire(out, ruleFollowerRead, followerAsks, read.client, read.seq, uint32(r.leader))
		r.send(out, r.leader, KindReadIndex, noFlags, readMessage{client: read.client, seq: read.seq}.append(out.Buffer()))
		r.addPendingRead(read)
	default:
		return false
	}
	return true
}

// addPendingRead stores a read. A client has one request at a time, so a new read replaces the client's earlier read.
func (r *Raft) addPendingRead(read pendingRead) {
	i := slices.IndexFunc(r.pendingReads, func(other pendingRead) bool {
		return other.client == read.client && other.follower == read.follower
	})
	if i < 0 {
		r.pendingReads = append(r.pendingReads, read)
	} else if r.pendingReads[i].seq < read.seq {
		r.pendingReads[i] = read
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
	if !r.hasCommittedInTerm() && !r.rulesOff.Has(ruleReadAfterCommit) {
		r.fire(out, ruleReadAfterCommit, readHeld, read.client, read.seq)
	}
	r.addPendingRead(read)
}

// beginRound starts a new round of heartbeats. The leader's next messages carry its number.
func (r *Raft) beginRound(out *consensus.Effects) {
	r.round++
	r.progress[r.id].ackedRound = r.round
	if r.opt.leaseReads && !r.lease.isForfeited {
		r.lease.BeginRound(r.round, r.now)
	}
	r.extendLease(out) // the leader may be the only voter
}

// confirmedRound returns the last round that a quorum has answered.
func (r *Raft) confirmedRound() uint32 {
	return r.reachedByQuorum(func(p *progress) uint32 { return p.ackedRound })
}

// receiveRead handles a follower's request for a readIndex, or the leader's reply.
func (r *Raft) receiveRead(m *consensus.Message, body readMessage, out *consensus.Effects) {
	i := slices.IndexFunc(r.pendingReads, func(read pendingRead) bool {
		return read.client == body.client && read.seq == body.seq && !read.hasReadIndex
	})
	switch {
	case m.Kind == KindReadIndex && r.role == Leader:
		r.confirmRead(pendingRead{client: body.client, seq: body.seq, follower: m.From}, out)
	case m.Kind == KindReadIndexReply && r.role != Leader && i >= 0:
		r.pendingReads[i].readIndex, r.pendingReads[i].hasReadIndex = body.index, true
		if r.applied < body.index {
			r.fire(out, ruleFollowerRead, followerWaits, body.client, body.seq, uint32(body.index), uint32(r.applied))
		}
	default:
		r.fire(out, ruleFollowerRead, followerLate, m.From)
	}
}

// serveReads answers the reads that need not wait any longer.
func (r *Raft) serveReads(out *consensus.Effects) {
	waiting := r.pendingReads[:0]
	for _, read := range r.pendingReads {
		var answered bool
		if r.role == Leader {
			answered = r.serveAsLeader(&read, out)
		} else {
			answered = r.serveAsFollower(&read, out)
		}
		if !answered {
			waiting = append(waiting, read)
		}
	}
	r.pendingReads = waiting
}

// serveAsFollower answers a read if the log is applied up to its readIndex. It reports whether it did.
func (r *Raft) serveAsFollower(read *pendingRead, out *consensus.Effects) bool {
	if !read.hasReadIndex || r.applied < read.readIndex {
		return false
	}
	r.respondToRead(read, ruleFollowerRead, followerResponds, out)
	return true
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
		reply := readMessage{client: read.client, seq: read.seq, index: r.commit}
		r.send(out, read.follower, KindReadIndexReply, consensus.FlagReply|consensus.FlagYes, reply.append(out.Buffer()))
	case read.round == 0:
		r.respondToRead(read, ruleLease, leaseResponds, out)
	default:
		r.respondToRead(read, ruleReadIndex, readAnswered, out)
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
	if r.rulesOff.Has(ruleReadAfterCommit) {
		r.fire(out, ruleReadAfterCommit, readTooEarly, read.client, read.seq, uint32(r.commit))
		return true
	}
	return false
}

// respondToRead answers a read from the state machine.
func (r *Raft) respondToRead(read *pendingRead, rule consensus.RuleNumber, outcome uint8, out *consensus.Effects) {
	r.fire(out, rule, outcome, read.client, read.seq, uint32(r.applied), milliseconds(r.lease.ExpiresAt-r.now))
	result := out.Metered(r.machine).Apply([]byte(read.command))
	out.Respond(consensus.Reply{Client: read.client, Seq: read.seq, Status: consensus.StatusDone, Leader: r.leader}, result)
}

// rejectReads rejects the pending reads, because the server has stepped down or entered a new term.
func (r *Raft) rejectReads(out *consensus.Effects) {
	for _, read := range r.pendingReads {
		if read.follower == consensus.None {
			r.fire(out, ruleRedirect, redirectRead, read.client, read.seq)
			out.Respond(consensus.Reply{Client: read.client, Seq: read.seq, Status: consensus.StatusNotLeader}, nil)
		}
	}
	r.pendingReads = r.pendingReads[:0]
}
