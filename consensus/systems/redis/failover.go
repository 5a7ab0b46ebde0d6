package redis

import (
	"cmp"

	"parley/consensus"
)

// failover is a Sentinel's progress toward replacing the current primary.
type failover struct {
	agreesUntil   [sentinelCount + 1]consensus.Time // by Sentinel: when its report that the primary is down expires
	notBefore     consensus.Time                    // of the next attempt
	failoverEpoch consensus.Term
	votes         consensus.NodeSet
	chosen        consensus.NodeID // the replica that is being promoted
	deadline      consensus.Time   // of the election, the choice or the promotion
}

// advanceFailover takes every step that the Sentinel's knowledge allows.
func (s *sentinel) advanceFailover(out *consensus.Effects) {
	s.updateEligible(out)

	// However low the quorum is set, a candidate needs a majority, so that no epoch has two winners.
	needed := max(int(s.options[optQuorum]), sentinelCount/2+1)
	switch {
	case s.role == Candidate && s.votes.Len() >= needed && s.epoch == s.failoverEpoch:
		out.SetRole(&s.role, FailoverLeader)
		s.fire(out, ruleMajority, majorityWins, consensus.None, uint32(s.votes.Len()))

		// Until this deadline, selectReplica waits for replicas that have sent no INFO since the primary went down.
		s.deadline = s.now + s.period(second)
	case s.role == Candidate && (s.now >= s.deadline || s.epoch > s.failoverEpoch):
		out.Fire(ruleMajority, majorityFails, consensus.None, s.failoverEpoch, uint32(s.votes.Len()), uint32(needed))
		s.abortFailover(out)
	case s.chosen != consensus.None && s.now >= s.deadline:
		s.fire(out, rulePromote, promoteTimesOut, s.chosen)
		s.abortFailover(out)
	}

	if s.role == FailoverLeader && s.chosen == consensus.None {
		s.selectReplica(out)
	}
	if s.role < Candidate {
		s.checkObjectivelyDown(out)
	}

	if s.role == ObjectivelyDown && s.now >= s.notBefore {
		s.raiseEpoch(s.epoch+1, out)
		s.castVote(s.id, out)
		s.failoverEpoch = s.epoch
		s.deadline = s.now + min(s.period(electionTimeout), s.duration(optFailoverTimeout))
		out.SetRole(&s.role, Candidate)
		out.SetTally(&s.votes, consensus.SetOf(s.id))
		s.fire(out, ruleMajority, majorityAsks, s.primary, uint32(needed))
		s.broadcast(kindVoteRequest, out)
	}

	if s.role == ObjectivelyDown {
		s.schedule(failoverTimer, s.notBefore, out)
	} else {
		s.schedule(failoverTimer, s.deadline, out)
	}
}

// checkObjectivelyDown counts the Sentinels that suspect the primary, provided that this one does.
func (s *sentinel) checkObjectivelyDown(out *consensus.Effects) {
	count := int64(1)
	for _, until := range s.agreesUntil {
		if s.now < until {
			count++
		}
	}
	switch {
	case !s.suspected.Has(s.primary):
		out.SetRole(&s.role, Sentinel)
	case count < s.options[optQuorum]:
		out.SetRole(&s.role, SubjectivelyDown)
	case s.role != ObjectivelyDown:
		out.SetRole(&s.role, ObjectivelyDown)
		s.fire(out, ruleODown, onlyOutcome, s.primary, uint32(count), uint32(s.options[optQuorum]))
	}
}

func (s *sentinel) raiseEpoch(epoch consensus.Term, out *consensus.Effects) {
	if epoch > s.epoch {
		s.epoch, s.vote = epoch, consensus.None
		s.store(out)
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: epoch})
		out.Note(consensus.Note{Kind: consensus.NoteVote, Term: epoch})
	}
}

// castVote also gives the candidate time to finish before this Sentinel starts another failover.
func (s *sentinel) castVote(candidate consensus.NodeID, out *consensus.Effects) {
	s.vote = candidate
	s.notBefore = s.now + 2*s.duration(optFailoverTimeout) + s.jitter()
	s.store(out)
	out.Note(consensus.Note{Kind: consensus.NoteVote, Term: s.epoch, Peer: candidate})
}

// handleIsDown answers is-master-down-by-addr. A vote depends neither on the voter's own opinion nor on any data.
func (s *sentinel) handleIsDown(m *message, out *consensus.Effects) {
	reply := message{kind: kindVote, primary: m.primary, isDown: m.primary == s.primary && s.suspected.Has(s.primary) && !s.isTilted()}
	switch {
	case m.kind == kindIsDown:
		reply.kind = kindOpinion
	case m.primary != s.primary || m.epoch < s.epoch:
		s.fire(out, ruleVote, voteMismatch, m.from)
	default:
		s.raiseEpoch(m.epoch, out)
		if s.vote == consensus.None {
			s.castVote(m.from, out)
			s.fire(out, ruleVote, voteGranted, m.from)
		} else if s.vote != m.from {
			s.fire(out, ruleVote, voteTaken, m.from, uint32(s.vote))
		}
		reply.vote = s.vote
	}
	s.send(m.from, reply, out)
}

func (s *sentinel) handleOpinion(m *message, out *consensus.Effects) {
	if m.primary == s.primary && !s.isOvertaken(m) {
		if s.agreesUntil[m.from] = 0; m.isDown {
			s.agreesUntil[m.from] = s.now + s.period(replyValidity)
		}
	}
	if s.role == Candidate && m.vote == s.id && m.epoch == s.failoverEpoch {
		out.SetTally(&s.votes, s.votes.Union(consensus.SetOf(m.from)))
	}
}

// updateEligible finds the servers that this Sentinel would keep as the primary or promote, if it could reach them.
func (s *sentinel) updateEligible(out *consensus.Effects) {
	downtimeMax := 10 * s.duration(optDownAfter)
	if s.suspected.Has(s.primary) {
		downtimeMax += s.now - s.instance(s.primary).downSince
	}
	var eligible consensus.NodeSet
	for i := range s.instances {
		r := &s.instances[i]
		if r.id == s.primary && r.primary == r.id || r.id != s.primary && r.priority != 0 && r.linkDowntime <= downtimeMax {
			eligible.Add(r.id)
		}
	}
	out.SetReplicas(&s.eligible, consensus.EligibleReplicas, eligible)
}

// selectReplica promotes the best replica.
func (s *sentinel) selectReplica(out *consensus.Effects) {
	infoValidity := 3 * infoPeriod
	if s.suspected.Has(s.primary) {
		infoValidity = replyValidity
	}

	var best *instance
	for _, id := range s.eligible.Minus(s.suspected).Minus(consensus.SetOf(s.primary)).Members() {
		switch r := s.instance(id); {
		case r.lastInfo < s.instance(s.primary).downSince && s.now < s.deadline:
			return // Its INFO is probably on the way.
		case s.now-r.lastPong > s.period(replyValidity) || s.now-r.lastInfo > s.period(infoValidity):
		case best == nil || r.outranks(best):
			best = r
		}
	}
	if best == nil {
		s.fire(out, ruleSelect, selectNobody, consensus.None)
		s.abortFailover(out)
		return
	}

	s.chosen = best.id
	s.deadline = s.now + s.duration(optFailoverTimeout)
	s.fire(out, ruleSelect, selectBest, best.id, best.priority, best.offset)
	s.send(best.id, message{kind: kindPromote, primary: best.id}, out)
}

// outranks reports whether r is the better replica to promote. Priority comes before the amount of data.
func (r *instance) outranks(other *instance) bool {
	return cmp.Or(
		cmp.Compare(r.priority, other.priority),
		cmp.Compare(other.offset+other.beats, r.offset+r.beats),
		cmp.Compare(r.runID, other.runID),
	) < 0
}

// finishFailover announces the promoted replica, and repoints the other replicas. Nobody tells the old primary yet.
func (s *sentinel) finishFailover(out *consensus.Effects) {
	others := s.servers.Minus(s.suspected).Minus(consensus.SetOf(s.primary, s.chosen))
	s.fire(out, rulePromote, promoteDone, s.chosen, uint32(s.failoverEpoch))
	s.switchPrimary(s.chosen, s.failoverEpoch, out)
	s.broadcast(kindAnnouncement, out)
	for _, id := range others.Members() {
		s.instance(id).repointUntil = s.now + s.duration(optFailoverTimeout)
		s.send(id, message{kind: kindReplicaOf}, out)
	}
}

func (s *sentinel) abortFailover(out *consensus.Effects) {
	s.chosen, s.deadline = consensus.None, 0
	out.SetRole(&s.role, ObjectivelyDown)
	out.SetTally(&s.votes, consensus.NodeSet{})
}
