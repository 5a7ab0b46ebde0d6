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
	in := s.instance(body.slot)
	if m.Term < in.promised {
		s.fireBallot(out, ruleKeepPromise, keepRefusedPrepare, m.From, m.Term, uint32(body.slot), uint32(in.promised))
		s.sendNack(m, body.slot, in.promised, phaseOne, out)
		return
	}
	e := s.log.at(body.slot)
	outcome := promiseGiven
	switch {
	case m.Term == in.promised:
		outcome = promiseAgain
	case e.Term > 0:
		outcome = promiseWithVotes
	}
	if m.Term > in.promised {
		s.promise(body.slot, m.Term, out)
	}
	s.fireBallot(out, rulePromise, outcome, m.From, m.Term, uint32(body.slot), uint32(e.Term))
	b := appendPromise(out.Buffer(), body.slot, 0)
	count, flags := 0, consensus.FlagReply|consensus.FlagYes
	if e.Term > 0 {
		b = appendVote(b, vote{slot: body.slot, entry: e})
		count, flags = 1, flags|payloadFlag(e)
	}
	out.Send(consensus.Message{From: s.id, To: m.From, Kind: KindPromise, Term: m.Term, Flags: flags}, closeVotes(b, KindPromise, count))
	s.giveWay(body.slot, m.Term, out)
}

// promise stores a promise for a slot.
func (s *synod) promise(slot consensus.Index, ballot consensus.Term, out *consensus.Effects) {
	s.instance(slot).promised = ballot
	out.Write = appendPair(out.Write, recordPromise, slot, ballot)
	s.setTerm(ballot, slot, out)
}

// handleAccept handles an accept request, phase 2b: an acceptor accepts the proposal unless it
// has promised a higher ballot (section 2.2, phase 2 (b) and P1a).
func (s *synod) handleAccept(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if s.answerDecided(m.From, body.slot, out) || !s.isAcceptor() || !s.isInReach(body.slot, m.From, out) {
		return
	}
	s.observeValue(body.slot, m.Term)
	in := s.instance(body.slot)
	if m.Term < in.promised {
		if !s.off.Has(ruleKeepPromise) {
			s.fireBallot(out, ruleKeepPromise, keepRefusedAccept, m.From, m.Term, uint32(body.slot), uint32(in.promised))
			s.sendNack(m, body.slot, in.promised, phaseTwo, out)
			return
		}
		s.fireBallot(out, ruleKeepPromise, keepOff, m.From, m.Term, uint32(body.slot), uint32(in.promised))
	}
	v := withBallot(withCopiedCommand(body.value), m.Term)
	outcome := acceptedAgain
	if have := s.log.at(body.slot); have.Term != m.Term || !sameValue(have, v) {
		outcome = acceptedNew
		s.raisePromise(body.slot, m, in.promised, out)
		s.storeAccepted(body.slot, v, out)
	}
	s.fireBallot(out, ruleAccepted, outcome, m.From, m.Term, uint32(body.slot))
	reply := consensus.Message{From: s.id, To: m.From, Kind: KindAccepted, Term: m.Term, Flags: consensus.FlagReply | consensus.FlagYes}
	s.giveWay(body.slot, m.Term, out)
	if !s.opt.tellLearners {
		out.Send(reply, appendAccepted(out.Buffer(), body.slot))
		return
	}
	reply.Flags |= payloadFlag(v)
	out.Send(reply, appendAcceptedValue(out.Buffer(), body.slot, v))
	s.notifyLearners(body.slot, v, m.From, out)
	s.settleAndPropose(out)
}

// raisePromise: an acceptor that accepts a proposal also promises its ballot. Otherwise an
// acceptor that missed the prepare request could later accept a lower ballot (section 2.2,
// P1a and P2b).
func (s *synod) raisePromise(slot consensus.Index, m *consensus.Message, promised consensus.Term, out *consensus.Effects) {
	if m.Term <= promised {
		return
	}
	if s.off.Has(ruleAcceptRaises) {
		s.fireBallot(out, ruleAcceptRaises, raisesOff, m.From, m.Term, uint32(slot), uint32(promised))
		return
	}
	s.promise(slot, m.Term, out)
	s.fireBallot(out, ruleAcceptRaises, raisesDone, m.From, m.Term, uint32(slot), uint32(promised))
}

// notifyLearners sends all learners the proposal that this acceptor has accepted (section 2.3).
// It leaves out the node except, which has the proposal already.
func (s *synod) notifyLearners(slot consensus.Index, v consensus.Entry, except consensus.NodeID, out *consensus.Effects) {
	to := s.opt.learners
	to.Remove(except)
	s.broadcast(to, consensus.Message{Kind: KindAccepted, Term: v.Term, Flags: consensus.FlagReply | consensus.FlagYes | payloadFlag(v)},
		appendAcceptedValue(out.Buffer(), slot, v), out)
	if s.executes {
		s.countForLearner(slot, s.id, v, out)
	}
}

// giveWay: if the node is also a proposer in this slot, it abandons a ballot that is lower than the given one.
func (s *synod) giveWay(slot consensus.Index, ballot consensus.Term, out *consensus.Effects) {
	if p := s.proposal(slot); p != nil && p.phase != phaseWaits && ballot > p.ballot {
		s.preempt(p, ballot, out)
	}
}

// observeBallot stores the highest ballot that the node has seen in a slot.
func (s *synod) observeBallot(slot consensus.Index, ballot consensus.Term) {
	in := s.instance(slot)
	in.highestSeen = max(in.highestSeen, ballot)
	in.idle = 0
}

// observeValue is like observeBallot, for a message with a value. That value may be chosen, so findOut looks at the
// slot again soon.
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
	s.announceTo(peer, slot, s.log.at(slot), consensus.FlagReply|consensus.FlagYes, out)
	return true
}
