package paxos

import "parley/consensus"

// handlePrepare handles a prepare request, phase 1b: an acceptor promises to ignore lower ballots
// and reports the proposal that it has accepted, if any. It rejects the request if it has
// promised a higher ballot (section 2.2, phase 1 (b)).
func (s *synod) handlePrepare(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if s.answerDecided(m.From, body.slot, out) || !s.isAcceptor() || !s.isInReach(body.slot, m.From, out) {
		return
	}
	s.observeBallot(body.slot, m.Term)
	inst := s.instance(body.slot)
	if m.Term < inst.promised {
		s.fireBallot(out, ruleKeepPromise, keepRefusedPrepare, m.From, m.Term, uint32(body.slot), uint32(inst.promised))
		s.sendNack(m, body.slot, inst.promised, phaseOne, out)
		return
	}
	accepted := s.log.entryAt(body.slot)
	outcome := promiseGiven
	switch {
	case m.Term == inst.promised:
		outcome = promiseAgain
	case accepted.Term > 0:
		outcome = promiseWithVotes
	}
	if m.Term > inst.promised {
		s.storePromise(body.slot, m.Term, out)
	}
	s.fireBallot(out, rulePromise, outcome, m.From, m.Term, uint32(body.slot), uint32(accepted.Term))
	b := appendPromise(out.Buffer(), body.slot, 0)
	count, flags := 0, consensus.FlagReply|consensus.FlagYes
	if accepted.Term > 0 {
		b = appendVote(b, vote{slot: body.slot, entry: accepted})
		count, flags = 1, flags|payloadFlag(accepted)
	}
	out.Send(consensus.Message{From: s.id, To: m.From, Kind: KindPromise, Term: m.Term, Flags: flags}, setVoteCount(b, KindPromise, count))
	s.giveWay(body.slot, m.Term, out)
}

func (s *synod) storePromise(slot consensus.Index, ballot consensus.Term, out *consensus.Effects) {
	s.instance(slot).promised = ballot
	out.Write = appendBallotRecord(out.Write, recordPromise, slot, ballot)
	s.setTerm(ballot, slot, out)
}

// handleAccept handles an accept request, phase 2b: an acceptor accepts the proposal unless it
// has promised a higher ballot (section 2.2, phase 2 (b) and P1a).
func (s *synod) handleAccept(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if s.answerDecided(m.From, body.slot, out) || !s.isAcceptor() || !s.isInReach(body.slot, m.From, out) {
		return
	}
	s.observeValue(body.slot, m.Term)
	inst := s.instance(body.slot)
	if m.Term < inst.promised {
		if !s.disabledRules.Has(ruleKeepPromise) {
			s.fireBallot(out, ruleKeepPromise, keepRefusedAccept, m.From, m.Term, uint32(body.slot), uint32(inst.promised))
			s.sendNack(m, body.slot, inst.promised, phaseTwo, out)
			return
		}
		s.fireBallot(out, ruleKeepPromise, keepOff, m.From, m.Term, uint32(body.slot), uint32(inst.promised))
	}
	value := withBallot(withCopiedCommand(body.value), m.Term)
	outcome := acceptedAgain
	if stored := s.log.entryAt(body.slot); stored.Term != m.Term || !sameValue(stored, value) {
		outcome = acceptedNew
		s.raisePromise(body.slot, m, inst.promised, out)
		s.storeAccepted(body.slot, value, out)
	}
	s.fireBallot(out, ruleAccepted, outcome, m.From, m.Term, uint32(body.slot))
	reply := consensus.Message{From: s.id, To: m.From, Kind: KindAccepted, Term: m.Term, Flags: consensus.FlagReply | consensus.FlagYes}
	s.giveWay(body.slot, m.Term, out)
	if !s.opt.tellLearners {
		out.Send(reply, appendAccepted(out.Buffer(), body.slot))
		return
	}
	reply.Flags |= payloadFlag(value)
	out.Send(reply, appendAcceptedValue(out.Buffer(), body.slot, value))
	s.notifyLearners(body.slot, value, m.From, out)
	s.executeAndPropose(out)
}

// raisePromise: an acceptor that accepts a proposal also promises its ballot. Otherwise an
// acceptor that missed the prepare request could later accept a lower ballot (section 2.2,
// P1a and P2b).
func (s *synod) raisePromise(slot consensus.Index, m *consensus.Message, promised consensus.Term, out *consensus.Effects) {
	if m.Term <= promised {
		return
	}
	if s.disabledRules.Has(ruleAcceptRaises) {
		s.fireBallot(out, ruleAcceptRaises, raisesOff, m.From, m.Term, uint32(slot), uint32(promised))
		return
	}
	s.storePromise(slot, m.Term, out)
	s.fireBallot(out, ruleAcceptRaises, raisesDone, m.From, m.Term, uint32(slot), uint32(promised))
}

// notifyLearners sends all learners the proposal that this acceptor has accepted (section 2.3).
// It skips one node, which has the proposal already.
func (s *synod) notifyLearners(slot consensus.Index, v consensus.Entry, skippedNode consensus.NodeID, out *consensus.Effects) {
	to := s.opt.learners
	to.Remove(skippedNode)
	s.broadcast(to, consensus.Message{Kind: KindAccepted, Term: v.Term, Flags: consensus.FlagReply | consensus.FlagYes | payloadFlag(v)},
		appendAcceptedValue(out.Buffer(), slot, v), out)
	if s.isLearner {
		s.countForLearner(slot, s.id, v, out)
	}
}

// giveWay: if the node is also a proposer in this slot, it abandons a ballot that is lower than the given one.
func (s *synod) giveWay(slot consensus.Index, ballot consensus.Term, out *consensus.Effects) {
	if p := s.proposal(slot); p != nil && p.phase != phaseBackOff && ballot > p.ballot {
		s.preempt(p, ballot, out)
	}
}

// observeBallot stores the highest ballot that the node has seen in a slot.
func (s *synod) observeBallot(slot consensus.Index, ballot consensus.Term) {
	inst := s.instance(slot)
	inst.highestSeen = max(inst.highestSeen, ballot)
	inst.idleTicks = 0
}

// observeValue is like observeBallot, for a message with a value. That value may be chosen, so probeIfIdle tries
// the slot again soon.
func (s *synod) observeValue(slot consensus.Index, ballot consensus.Term) {
	s.observeBallot(slot, ballot)
	s.instance(slot).emptyProbes = 0
}

// answerDecided: the reply to any request about a decided slot is the decision, because no
// other value can be chosen there (section 2.3). The result reports whether the slot is decided.
func (s *synod) answerDecided(peer consensus.NodeID, slot consensus.Index, out *consensus.Effects) bool {
	if !s.isChosen(slot) {
		return false
	}
	s.fire(out, ruleAnswerWithDecision, 0, peer, uint32(slot))
	s.announceTo(peer, slot, s.log.entryAt(slot), consensus.FlagReply|consensus.FlagYes, out)
	return true
}
