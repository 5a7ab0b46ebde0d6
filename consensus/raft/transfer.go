package raft

import "parley/consensus"

// beginTransfer: a leader that hands over takes no more commands, and brings its successor's log up to date
// (thesis 3.10).
func (r *Raft) beginTransfer(to consensus.NodeID, out *consensus.Effects) {
	r.transferee = to
	out.Set(TransferTimer, r.opt.electionMax)
	if !r.handOverIfCaughtUp(out) {
		r.fire(out, ruleTransfer, transferWaits, to, uint32(r.progress[to].match), uint32(r.log.last()))
	}
}

// handOverIfCaughtUp: when the successor has the whole log, the leader tells it to start an election at once. If the
// message is lost, the leader repeats it after the next reply of the successor. The result reports whether it was sent.
func (r *Raft) handOverIfCaughtUp(out *consensus.Effects) bool {
	if r.progress[r.transferee].match < r.log.last() {
		return false
	}
	r.fire(out, ruleTransfer, transferSent, r.transferee)
	r.forfeitLease(out)
	r.send(out, r.transferee, KindTimeoutNow, 0, nil)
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
	} else if r.mayLead(out) {
		r.startElection(electionTransfer, out)
	}
}

// rank returns how many voters have a higher priority than a server. The preferred server has the highest one. The
// servers with higher IDs follow in order, and then those with lower IDs.
func (r *Raft) rank(id consensus.NodeID) (higher int) {
	for _, other := range r.config().voters {
		if other-r.opt.preferred < id-r.opt.preferred { // numbers below the preferred one wrap around
			higher++
		}
	}
	return higher
}

// spreadByPriority moves the random part of an election timeout into the server's share of the range. So the
// server with the highest priority usually times out first.
func (r *Raft) spreadByPriority(spread consensus.Duration) consensus.Duration {
	if r.opt.preferred == consensus.None {
		return spread
	}
	voters := len(r.config().voters)
	rank := min(r.rank(r.id), voters-1)
	return (consensus.Duration(rank)*(r.opt.electionMax-r.opt.electionMin) + spread) / consensus.Duration(voters)
}

// yieldToPriority: a leader hands over to a voter with a higher priority that answers and has all committed entries.
func (r *Raft) yieldToPriority(out *consensus.Effects) {
	if r.opt.preferred == consensus.None {
		return
	}
	best := r.id
	for _, id := range r.config().voters {
		p := &r.progress[id]
		if p.responsive && p.match >= r.commit && !r.config().Witnesses.Has(id) && r.rank(id) < r.rank(best) {
			best = id
		}
		p.responsive = false
	}
	if best != r.id && r.transferee == consensus.None && r.hasCommittedInTerm() {
		r.fire(out, rulePriority, 0, best)
		r.beginTransfer(best, out)
	}
}
