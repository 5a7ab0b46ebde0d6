package raft

import "parley/consensus"

// leaderContact records when a follower last received a message from a leader.
type leaderContact struct {
	isRecent   bool // the election timer has not expired since then; always false without PreVote and stickiness
	receivedAt consensus.Time
}

// recordLeaderContact records that a message from a leader has just arrived.
func (r *Raft) recordLeaderContact() {
	r.leaderContact = leaderContact{isRecent: r.opt.preVote || r.opt.leaderStickiness, receivedAt: r.now}
}

// hasLiveLeader reports whether the server leads, or had contact with a leader within the shortest election timeout.
// If so, it also fires the given rule, with the reason as the outcome.
func (r *Raft) hasLiveLeader(rule consensus.RuleNumber, candidate consensus.NodeID, out *consensus.Effects) bool {
	sinceContact := r.now - r.leaderContact.receivedAt
	outcome := liveLeaderContact
	switch {
	case r.role == Leader:
		outcome = liveLeaderSelf
	case !r.leaderContact.isRecent || sinceContact >= r.opt.electionMin:
		return false
	case r.leader == consensus.None: // after a restart or a new term, the old leader may still hold a lease
		outcome = liveLeaderLease
	}
	r.fire(out, rule, outcome, candidate, milliseconds(sinceContact))
	return true
}

// staysWithLeader: a server that has a live leader ignores a RequestVote and does not adopt its term. The exception is
// an election that the leader itself has asked for (§6; thesis 4.2.3).
func (r *Raft) staysWithLeader(m *consensus.Message, request voteRequest, out *consensus.Effects) bool {
	ruleApplies := r.opt.leaderStickiness && m.Term >= r.term && !request.isTransfer
	return ruleApplies && r.hasLiveLeader(ruleStickiness, m.From, out)
}

// startPreVote: before a server starts a new term, it asks whether it could win. This changes no term and no vote, so a
// server that cannot win does not disturb the cluster (thesis 9.6).
func (r *Raft) startPreVote(out *consensus.Effects) {
	out.SetTally(&r.votes, consensus.NodeSet{})
	out.SetRole(&r.role, PreCandidate)
	out.SetLeader(&r.leader, consensus.None)
	r.fire(out, rulePreVote, preVoteAsks, consensus.None, uint32(r.term+1))
	out.SetTally(&r.votes, consensus.SetOf(r.id))
	r.resetElectionTimer(out)
	if r.config().IsQuorum(r.votes) {
		r.startElection(electionPreVoted, out)
		return
	}
	const isTransfer = false
	r.askVoters(KindPreVote, r.term+1, isTransfer, out)
}

// handlePreVote replies to a PreVote. A server grants it if it has no live leader and would vote for the candidate. It
// can grant several in one term.
func (r *Raft) handlePreVote(m *consensus.Message, request voteRequest, out *consensus.Effects) {
	reply := consensus.Message{From: r.id, To: m.From, Kind: KindPreVoteReply, Term: r.term}
	granted := false
	switch {
	case m.Term <= r.term:
		if !r.shouldReplyToStalePreVote(m, out) {
			return
		}
	case r.hasLiveLeader(rulePreVote, m.From, out): // refused
	case !request.isUpToDate(r.log.lastIndex(), r.log.lastTerm()) && !r.rulesOff.Has(ruleUpToDate):
		r.fire(out, rulePreVote, preVoteBehind, m.From)
	default:
		r.fire(out, rulePreVote, preVoteGranted, m.From, uint32(m.Term))
		granted = true
		reply.Term = m.Term
	}
	reply.Flags = replyFlags(granted)
	out.Send(reply, voteReply{granted}.append(out.Buffer()))
}

// shouldReplyToStalePreVote: a PreVote from an older term gets a refusal with the newer term. Otherwise its sender would
// never learn that term, because the sender starts no election. The result is false only if this rule is off.
func (r *Raft) shouldReplyToStalePreVote(m *consensus.Message, out *consensus.Effects) bool {
	outcome := stalePreVoteAnswered
	if r.rulesOff.Has(ruleStalePreVote) {
		outcome = stalePreVoteOff
	}
	r.fire(out, ruleStalePreVote, outcome, m.From, uint32(m.Term-1)) // a PreVote carries the sender's term plus one
	return outcome == stalePreVoteAnswered
}

// countPreVote handles the reply to a PreVote. The election starts when a majority has granted it.
func (r *Raft) countPreVote(m *consensus.Message, reply voteReply, out *consensus.Effects) {
	if !reply.granted && r.adoptNewerTerm(m, out) {
		return // the server is a follower again
	}
	switch {
	case r.role != PreCandidate || reply.granted && m.Term != r.term+1:
		r.fire(out, ruleStaleReply, stalePreVoteReply, m.From)
	case !reply.granted:
		r.fire(out, rulePreVote, preVoteRefused, m.From)
	default:
		out.SetTally(&r.votes, r.votes.Union(consensus.SetOf(m.From)))
		r.fire(out, rulePreVote, preVoteCounted, m.From)
		if r.config().IsQuorum(r.votes) {
			r.startElection(electionPreVoted, out)
		}
	}
}
