package raft

import "parley/consensus"

// adoptNewerTerm: a server that receives a newer term adopts it and becomes a follower (§5.1;
// Figure 2, all servers).
func (r *Raft) adoptNewerTerm(m *consensus.Message, out *consensus.Effects) (newer bool) {
	if m.Term <= r.term {
		return false
	}
	out.Fire(ruleTermNewer, r.role, m.From, m.Term, uint32(r.term))
	r.becomeFollower(out)
	r.setTerm(out, m.Term)
	return true
}

// becomeFollower ends the leadership or the candidacy. A candidate's election timer keeps running; a
// leader has none and starts one. The role changes before the term, so that no server seems
// to lead a term that it did not win.
func (r *Raft) becomeFollower(out *consensus.Effects) {
	wasLeader := r.role == Leader
	out.SetRole(&r.role, Follower)
	out.SetTally(&r.votes, consensus.NodeSet{})
	if wasLeader {
		r.endLeadership(out)
		r.resetElectionTimer(out)
	}
}

// endLeadership drops the state and the timers of a leader, and rejects the requests that wait for it.
func (r *Raft) endLeadership(out *consensus.Effects) {
	r.progress = nil
	r.transferee = consensus.None
	r.round = 0
	r.lease = lease{}
	r.rejectPending(out)
	r.rejectReads(out)
	for _, t := range [...]consensus.TimerID{HeartbeatTimer, QuorumTimer, TransferTimer, LeaseTimer} {
		out.CancelTimer(t)
	}
}

// stepDown makes a candidate or a leader a follower in the same term.
func (r *Raft) stepDown(out *consensus.Effects) {
	r.becomeFollower(out)
	out.SetLeader(&r.leader, consensus.None)
	r.forgetVoteIfRuleOff(out)
}

// forgetVoteIfRuleOff: a vote lasts until the term grows (§5.2). If this rule is off, the server forgets its vote whenever
// it steps down or follows a leader, as if a new term began.
func (r *Raft) forgetVoteIfRuleOff(out *consensus.Effects) {
	if r.rulesOff.Has(ruleKeepVote) && r.vote != consensus.None {
		r.fire(out, ruleKeepVote, onlyOutcome, r.vote)
		r.setVote(out, consensus.None)
	}
}

// resetElectionTimer restarts the election timer with a new random timeout (§5.2).
func (r *Raft) resetElectionTimer(out *consensus.Effects) {
	out.SetTimer(ElectionTimer, r.electionTimeout())
}

// electionTimeout chooses a random timeout, so that two servers rarely time out together
// (§5.2, §9.3).
func (r *Raft) electionTimeout() consensus.Duration {
	spread := r.rand.Below(int64(r.opt.electionMax-r.opt.electionMin) + 1)
	if r.rulesOff.Has(ruleRandomized) {
		return r.opt.electionMin
	}
	return r.opt.electionMin + consensus.Duration(spread)
}

// handleElectionTimeout: a server that had no contact with a leader during its election timeout tries to become the
// leader (§5.2; Figure 2, followers).
func (r *Raft) handleElectionTimeout(out *consensus.Effects) {
	r.leaderContact.isRecent = false
	switch {
	case r.term >= TermMax: // there is no later term
	case !r.mayStartElection(out):
		out.SetLeader(&r.leader, consensus.None)
	case r.opt.preVote:
		r.startPreVote(out)
	case r.role == Candidate:
		r.startElection(electionAgain, out)
	default:
		r.startElection(electionFirst, out)
	}
}

// startElection: a candidate starts a new term, votes for itself and asks all other voters for their
// votes (§5.2; Figure 2, candidates). The reason is an outcome of ruleElectionTimeout.
func (r *Raft) startElection(reason uint8, out *consensus.Effects) {
	out.SetTally(&r.votes, consensus.NodeSet{})
	r.setTerm(out, r.term+1)
	out.SetRole(&r.role, Candidate)
	r.fire(out, ruleElectionTimeout, reason, consensus.None)
	r.setVote(out, r.id)
	out.SetTally(&r.votes, consensus.SetOf(r.id))

	timeout := r.electionTimeout()
	out.SetTimer(ElectionTimer, timeout)
	outcome := randomizedDrawn
	if r.rulesOff.Has(ruleRandomized) {
		outcome = randomizedOff
	}
	r.fire(out, ruleRandomized, outcome, consensus.None, uint32(timeout/consensus.Millisecond))

	if !r.winIfElected(out) {
		r.askVoters(KindRequestVote, r.term, reason == electionTransfer, out)
	}
}

// askVoters sends a RequestVote or a PreVote for a term to all other voters.
func (r *Raft) askVoters(kind consensus.MessageKind, term consensus.Term, isTransfer bool, out *consensus.Effects) {
	request := voteRequest{lastIndex: r.log.lastIndex(), lastTerm: r.log.lastTerm(), isTransfer: isTransfer}
	for _, peer := range r.config().peers {
		if r.config().HasVote(peer) {
			out.Send(consensus.Message{From: r.id, To: peer, Kind: kind, Term: term}, request.append(out.Buffer()))
		}
	}
}

// handleRequestVote replies to a RequestVote (Figure 2, receiver implementation).
func (r *Raft) handleRequestVote(m *consensus.Message, request voteRequest, out *consensus.Effects) {
	granted := r.mayVote(m, request, out)
	if granted {
		r.fireVoteGranted(m.From, out)
		r.setVote(out, m.From)
		if r.role != Leader {
			r.resetElectionTimer(out)
		}
	}
	r.send(out, m.From, KindRequestVoteReply, replyFlags(granted), voteReply{granted}.append(out.Buffer()))
}

// mayVote reports whether the term, the server's earlier vote and the two logs allow a vote for the sender.
func (r *Raft) mayVote(m *consensus.Message, request voteRequest, out *consensus.Effects) bool {
	if m.Term < r.term { // §5.1
		r.fire(out, ruleTermStale, staleVote, m.From, uint32(m.Term))
		return false
	}
	return r.voteIsFree(m.From, out) && r.logIsUpToDate(m.From, request, out)
}

// voteIsFree: a server votes for at most one candidate in a term, the first one that asks
// (§5.2).
func (r *Raft) voteIsFree(candidate consensus.NodeID, out *consensus.Effects) bool {
	if r.vote == consensus.None || r.vote == candidate || r.rulesOff.Has(ruleVoteOnce) {
		return true
	}
	r.fire(out, ruleVoteOnce, voteRefused, candidate, uint32(r.vote))
	return false
}

// logIsUpToDate: a server does not vote for a candidate whose log is less up-to-date than
// its own. The log with the later last term is more up-to-date; with equal last terms, the
// longer log is (§5.4.1).
func (r *Raft) logIsUpToDate(candidate consensus.NodeID, request voteRequest, out *consensus.Effects) bool {
	index, term := r.log.lastIndex(), r.log.lastTerm()
	if request.isUpToDate(index, term) {
		return true
	}
	outcome := upToDateRefused
	if r.rulesOff.Has(ruleUpToDate) {
		outcome = upToDateOff
	}
	r.fire(out, ruleUpToDate, outcome, candidate,
		uint32(index), uint32(term), uint32(request.lastIndex), uint32(request.lastTerm))
	return outcome == upToDateOff
}

// isUpToDate reports whether the candidate's log is at least as up-to-date as one that ends with this entry.
func (q voteRequest) isUpToDate(index consensus.Index, term consensus.Term) bool {
	return q.lastTerm > term || q.lastTerm == term && q.lastIndex >= index
}

func (r *Raft) fireVoteGranted(candidate consensus.NodeID, out *consensus.Effects) {
	switch r.vote {
	case consensus.None:
		r.fire(out, ruleVoteOnce, voteGranted, candidate)
	case candidate:
		r.fire(out, ruleVoteOnce, voteRepeated, candidate)
	default:
		r.fire(out, ruleVoteOnce, voteOff, candidate, uint32(r.vote))
	}
}

// countVote handles the reply to a RequestVote.
func (r *Raft) countVote(m *consensus.Message, reply voteReply, out *consensus.Effects) {
	if r.ignoreStale(m, out) {
		return
	}
	switch {
	case r.role != Candidate:
		r.fire(out, ruleStaleReply, staleElection, m.From)
		return
	case !reply.granted:
		r.fire(out, ruleMajorityWins, majorityRefused, m.From)
		return
	}
	votes := r.votes
	votes.Add(m.From)
	out.SetTally(&r.votes, votes)
	if r.winIfElected(out) {
		return
	}
	if c := r.config(); c.IsJoint() {
		r.fireJoint(out, jointCounted, m.From, votes)
	} else {
		voteCount := votes.Intersect(c.Voters).Len()
		r.fire(out, ruleMajorityWins, majorityCounted, m.From, uint32(voteCount), uint32(majority(c.voterList)))
	}
}

// ignoreStale: a reply from an older term is ignored (§5.1). The result reports whether the reply is that old.
func (r *Raft) ignoreStale(m *consensus.Message, out *consensus.Effects) bool {
	if m.Term >= r.term {
		return false
	}
	r.fire(out, ruleStaleReply, staleTerm, m.From, uint32(m.Term))
	return true
}

// winIfElected: a candidate with the votes of a majority becomes the leader (§5.2). If the rule is off, one vote
// less is enough. The result reports whether the candidate has won.
func (r *Raft) winIfElected(out *consensus.Effects) bool {
	c := r.config()
	voteCount := r.votes.Intersect(c.Voters).Len()
	outcome := majorityWon
	if !c.IsQuorum(r.votes) {
		if !r.rulesOff.Has(ruleMajorityWins) || voteCount < majority(c.voterList)-1 {
			return false
		}
		outcome = majorityOff
	}
	if c.IsJoint() && outcome == majorityWon {
		r.fireJoint(out, jointWon, consensus.None, r.votes)
	} else {
		r.fire(out, ruleMajorityWins, outcome, consensus.None, uint32(voteCount), uint32(len(c.voterList)))
	}
	r.becomeLeader(out)
	return true
}

// becomeLeader: nextIndex starts after the last entry, matchIndex at 0 (Figure 2). The
// leader appends a no-op of its term (§8) and sends it to all others at once (§5.2).
func (r *Raft) becomeLeader(out *consensus.Effects) {
	out.SetRole(&r.role, Leader)
	out.SetLeader(&r.leader, r.id)
	out.CancelTimer(ElectionTimer)
	out.SetTimer(HeartbeatTimer, r.opt.heartbeat)
	r.pendingRequests = r.pendingRequests[:0]
	r.leaderContact.isRecent = false
	r.progress = make([]progress, r.id+1)
	r.progress[r.id].match = r.log.lastIndex()
	r.trackPeers(r.log.lastIndex(), out)
	r.beginQuorumCheck(out)
	r.renewLease(out)
	if r.rulesOff.Has(ruleNoop) || r.log.lastIndex() >= LogMax {
		r.fire(out, ruleNoop, noopOff, consensus.None)
		r.broadcastHeartbeat(out)
		return
	}
	r.appendAsLeader(out, &consensus.Entry{Term: r.term})
	r.fire(out, ruleNoop, noopAdded, consensus.None, uint32(r.log.lastIndex()))
	r.replicateAll(out)
	r.advanceCommit(out)
}

// followLeader: the sender of AppendEntries with the current term won the election. A
// candidate becomes a follower, and a follower learns its leader (§5.2).
func (r *Raft) followLeader(m *consensus.Message, out *consensus.Effects) {
	if r.role != Follower {
		r.fire(out, ruleCandidateStepDown, onlyOutcome, m.From, uint32(m.Term))
		r.stepDown(out)
	}
	r.forgetVoteIfRuleOff(out)
	r.recordLeaderContact()
	if r.leader != m.From {
		out.SetLeader(&r.leader, m.From)
		r.fire(out, ruleHeartbeat, heartbeatNewLeader, m.From, uint32(m.Term))
	}
	r.resetElectionTimer(out)
}
