package raft

import "parley/consensus"

// beginTransfer: a leader that hands over brings its successor's log up to date, and appends nothing more (thesis
// 3.10). That includes entries of its own, such as the end of a joint configuration: a voter that received one would
// have a longer log than the successor, and refuse to vote for it.
func (r *Raft) beginTransfer(successor consensus.NodeID, out *consensus.Effects) {
	r.transferee = successor
	out.SetTimer(TransferTimer, r.opt.electionMax)
	if !r.handOverIfCaughtUp(out) {
		r.fire(out, ruleTransfer, transferWaits, successor, uint32(r.progress[successor].match), uint32(r.log.lastIndex()))
	}
}

// handOverIfCaughtUp: when the successor has the whole log, the leader tells it to start an election at once. If the
// message is lost, the leader repeats it after the next reply of the successor. The result reports whether it was sent.
func (r *Raft) handOverIfCaughtUp(out *consensus.Effects) bool {
	if r.isSuccessorBehind() {
		return false
	}
	r.fire(out, ruleTransfer, transferSent, r.transferee)
	r.forfeitLease(out)
	r.send(out, r.transferee, KindTimeoutNow, noFlags, nil)
	return true
}

// isSuccessorBehind reports whether the leader is handing over to a server that still lacks entries.
func (r *Raft) isSuccessorBehind() bool {
	return r.transferee != consensus.None && r.progress[r.transferee].match < r.log.lastIndex()
}

// abortTransfer: if the successor has not taken over after an election timeout, the leader accepts commands again.
func (r *Raft) abortTransfer(out *consensus.Effects) {
	if r.transferee != consensus.None {
		r.fire(out, ruleTransfer, transferAborted, r.transferee)
		r.transferee = consensus.None
	}
}

// handleTimeoutNow: the successor starts an election without waiting and without PreVote.
func (r *Raft) handleTimeoutNow(m *consensus.Message, out *consensus.Effects) {
	if m.Term < r.term || r.role == Leader || r.term >= TermMax {
		r.fire(out, ruleTransfer, transferLate, m.From, uint32(m.Term))
	} else if r.mayStartElection(out) {
		r.startElection(electionTransfer, out)
	}
}
