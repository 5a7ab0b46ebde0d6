package raft

import "parley/consensus"

// beginTransfer: a leader that hands over accepts no more commands, and brings its successor's log up to date
// (thesis 3.10).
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
	if r.progress[r.transferee].match < r.log.lastIndex() {
		return false
	}
	r.fire(out, ruleTransfer, transferSent, r.transferee)
	r.forfeitLease(out)
	r.send(out, r.transferee, KindTimeoutNow, noFlags, nil)
	return true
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

// priorityRank returns how many voters have a higher priority than server id. The preferred server comes first. The
// servers with higher IDs follow in order, and then those with lower IDs.
func (r *Raft) priorityRank(id consensus.NodeID) (higher int) {
	for _, other := range r.config().voterList {
		if other-r.opt.preferredLeader < id-r.opt.preferredLeader { // the subtraction wraps around for lower IDs
			higher++
		}
	}
	return higher
}

// spreadByPriority divides the range of election timeouts into one interval for each voter, and scales the random part of
// a timeout into this server's interval. So the server with the highest priority usually times out first.
func (r *Raft) spreadByPriority(randomPart consensus.Duration) consensus.Duration {
	if r.opt.preferredLeader == consensus.None {
		return randomPart
	}
	voterCount := len(r.config().voterList)
	rank := min(r.priorityRank(r.id), voterCount-1)
	return (consensus.Duration(rank)*(r.opt.electionMax-r.opt.electionMin) + randomPart) / consensus.Duration(voterCount)
}

// yieldToPriority: a leader hands over to a voter that has a higher priority, responds, and has all committed entries.
func (r *Raft) yieldToPriority(out *consensus.Effects) {
	if r.opt.preferredLeader == consensus.None {
		return
	}
	best := r.id
	for _, id := range r.config().voterList {
		p := &r.progress[id]
		canTakeOver := p.repliedSinceHeartbeat && p.match >= r.commit && !r.config().Witnesses.Has(id)
		if canTakeOver && r.priorityRank(id) < r.priorityRank(best) {
			best = id
		}
		p.repliedSinceHeartbeat = false
	}
	if best != r.id && r.transferee == consensus.None && r.hasCommittedInTerm() {
		r.fire(out, rulePriority, onlyOutcome, best)
		r.beginTransfer(best, out)
	}
}
