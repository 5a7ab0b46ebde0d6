package paxos

import (
	"slices"
	"sort"

	"parley/consensus"
)

// proposerState is the state of a proposer in one slot.
type proposerState struct {
	slot   consensus.Index
	ballot consensus.Term // the ballot of the latest attempt
	phase  uint8

	// ownValue is a client's value that the proposer wants to propose, if hasOwnValue is set. If fillsGap
	// is set, the proposer may propose a no-op, so that the slot is decided.
	ownValue    consensus.Entry
	hasOwnValue bool
	fillsGap    bool

	promisedBy consensus.NodeSet // the acceptors that promised ballot
	// highestVote is the proposal with the highest ballot that the promises reported. Its Term is
	// 0 if they reported none.
	highestVote consensus.Entry
	// value is the value that was proposed with ballot, if hasProposed is set.
	value       consensus.Entry
	hasProposed bool
	acceptedBy  consensus.NodeSet // the acceptors that accepted value with ballot

	preemptions   uint8              // how often a higher ballot interrupted the proposer here
	remainingWait consensus.Duration // until the proposer retries
	waitStartsNow bool               // the wait was set in this step, so no time of it has passed
}

// preemptionsMax limits proposerState.preemptions.
const preemptionsMax = 32

// proposerStateAt returns the proposer's state in a slot, or nil. The pointer is valid until a state is
// added or removed.
func (s *synod) proposerStateAt(slot consensus.Index) *proposerState {
	i := sort.Search(len(s.proposerStates), func(i int) bool { return s.proposerStates[i].slot >= slot })
	if i == len(s.proposerStates) || s.proposerStates[i].slot != slot {
		return nil
	}
	return &s.proposerStates[i]
}

func (s *synod) dropProposal(slot consensus.Index) {
	if s.proposerStateAt(slot) != nil {
		s.proposerStates = slices.DeleteFunc(s.proposerStates, func(p proposerState) bool { return p.slot == slot })
		s.retry.waitsChanged = true
	}
}

// propose starts a proposal in a slot without one.
func (s *synod) propose(p proposerState, out *consensus.Effects) {
	i := len(s.proposerStates)
	for i > 0 && s.proposerStates[i-1].slot > p.slot {
		i--
	}
	s.proposerStates = slices.Insert(s.proposerStates, i, p)
	s.startPhase1(&s.proposerStates[i], out)
}

// startPhase1 is phase 1a: the proposer chooses an unused ballot and asks the acceptors to
// promise it (section 2.2, phase 1 (a)). It writes the ballot to disk, so that it never
// uses it again (section 2.5).
func (s *synod) startPhase1(p *proposerState, out *consensus.Effects) {
	inst := s.ensureInstance(p.slot)
	inst.idleTicks = 0

	unique := !s.disabledRules.Has(ruleUniqueBallots)
	ballot := nextBallot(max(inst.highestBallot, inst.promisedBallot, p.ballot), s.id, unique)
	if ballot == 0 {
		s.fire(out, ruleUniqueBallots, uniqueExhausted, consensus.None, uint32(p.slot))
		s.dropProposal(p.slot)
		return
	}

	// Promises and acceptances count only for the ballot that they answer, so a new ballot starts without any.
	p.ballot = ballot
	p.phase = phaseOne
	p.promisedBy = consensus.NodeSet{}
	p.highestVote = consensus.Entry{}
	if !s.disabledRules.Has(ruleOneBallot) {
		p.acceptedBy, p.hasProposed = consensus.NodeSet{}, false
	}
	inst.highestBallot = ballot
	s.setWait(p, s.opt.retryInterval)

	out.Fire(rulePrepare, onlyOutcome, consensus.None, ballot, uint32(p.slot), uint32(s.quorums.phase1))
	if !unique {
		out.Fire(ruleUniqueBallots, uniqueOff, consensus.None, ballot, uint32(p.slot))
	}
	s.broadcast(s.quorums.acceptors, consensus.Message{Kind: KindPrepare, Term: ballot}, appendPrepare(out.Buffer(), p.slot), out)

	// An acceptor's own promise puts the ballot on its disk. Any other proposer needs a record for that.
	if !s.isAcceptor() {
		out.Write = appendBallotRecord(out.Write, recordTried, p.slot, ballot)
		out.NoteTally(p.promisedBy)
		return
	}
	s.promiseOwnBallot(p, out)
	s.tryEndPhase1(p, out)
}

// promiseOwnBallot is phase 1b of a proposer that is also an acceptor. It needs no message.
func (s *synod) promiseOwnBallot(p *proposerState, out *consensus.Effects) {
	s.storePromise(p.slot, p.ballot, out)
	p.promisedBy.Add(s.id)
	out.NoteTally(p.promisedBy)
	s.considerVote(p, s.id, s.log.entryAt(p.slot), out)
}

// countPromise handles a promise, which may report an accepted proposal (section 2.2, phase
// 2 (a)).
func (s *synod) countPromise(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	p := s.proposerStateAt(body.slot)
	inPhase1 := p != nil && p.phase == phaseOne
	isValid := s.quorums.acceptors.Has(m.From) && body.voteCount <= 1 // a slot has at most one vote
	if !inPhase1 || !isValid || !s.isCurrentPromise(p, m, out) {
		out.Fire(ruleStale, onlyOutcome, m.From, m.Term, uint32(body.slot))
		return
	}
	if p.promisedBy.Has(m.From) {
		return // a duplicate
	}
	p.promisedBy.Add(m.From)
	out.NoteTally(p.promisedBy)
	out.Fire(rulePhase1Quorum, quorumCounted, m.From, p.ballot,
		uint32(p.slot), uint32(s.quorums.countAcceptors(p.promisedBy)), uint32(s.quorums.phase1))
	if body.voteCount == 1 {
		s.considerVote(p, m.From, body.nextVote().entry, out)
	}
	s.tryEndPhase1(p, out)
}

// isCurrentPromise: only promises for the proposer's current ballot count (section 2.2, phase 2 (a)). If the rule
// is off, those for its earlier ballots count too.
func (s *synod) isCurrentPromise(p *proposerState, m *consensus.Message, out *consensus.Effects) bool {
	if m.Term < p.ballot && s.disabledRules.Has(ruleCurrentPromises) && !p.promisedBy.Has(m.From) {
		out.Fire(ruleCurrentPromises, onlyOutcome, m.From, m.Term, uint32(p.slot), uint32(p.ballot))
		return true
	}
	return m.Term == p.ballot
}

// considerVote handles the proposal that an acceptor has reported, if there is one.
func (s *synod) considerVote(p *proposerState, from consensus.NodeID, e consensus.Entry, out *consensus.Effects) {
	if e.Term > 0 {
		s.adoptHighest(&p.highestVote, p.slot, from, e, out)
	}
}

// tryEndPhase1 starts phase 2 once a quorum has promised. If the rule is off, one promise is
// enough.
func (s *synod) tryEndPhase1(p *proposerState, out *consensus.Effects) {
	promiseCount := s.quorums.countAcceptors(p.promisedBy)
	switch {
	case promiseCount >= s.quorums.phase1:
		out.Fire(rulePhase1Quorum, quorumReached, consensus.None, p.ballot,
			uint32(p.slot), uint32(promiseCount), uint32(s.quorums.phase1))
	case s.disabledRules.Has(rulePhase1Quorum) && promiseCount > 0:
		out.Fire(rulePhase1Quorum, quorumOff, consensus.None, p.ballot,
			uint32(p.slot), uint32(promiseCount), uint32(s.quorums.phase1))
	default:
		return
	}
	if v, ok := s.pickValue(p, out); ok {
		s.startPhase2(p, v, out)
	} else {
		s.endEmptyProbe(p, out)
	}
}

// pickValue: the proposer must propose the reported value with the highest ballot. It may propose its own value only if
// none was reported (section 2.2, P2c). The second result is false if there is no value to propose. This happens to a
// proposer that only checks whether a value is chosen; see probeSlot.
func (s *synod) pickValue(p *proposerState, out *consensus.Effects) (consensus.Entry, bool) {
	reported := p.highestVote.Term > 0
	ignoresReports := s.disabledRules.Has(ruleAdopt) && (p.hasOwnValue || p.fillsGap)
	switch {
	case reported && !ignoresReports:
		out.Fire(ruleAdopt, adoptRequired, p.highestVote.Client, p.ballot,
			uint32(p.slot), uint32(p.highestVote.Term), p.highestVote.Seq)
		return p.highestVote, true
	case reported:
		out.Fire(ruleAdopt, adoptOff, p.highestVote.Client, p.ballot,
			uint32(p.slot), uint32(p.highestVote.Term), p.highestVote.Seq)
	case p.hasOwnValue:
		out.Fire(ruleAdopt, adoptOwnValue, p.ownValue.Client, p.ballot, uint32(p.slot), unusedNumber, p.ownValue.Seq)
	}
	switch {
	case p.hasOwnValue:
		return p.ownValue, true
	case p.fillsGap:
		out.Fire(ruleFillGaps, fillNoop, consensus.None, p.ballot, uint32(p.slot))
		return noop, true
	}
	return noop, false
}

// endEmptyProbe ends a proposal that has found no value to propose.
func (s *synod) endEmptyProbe(p *proposerState, out *consensus.Effects) {
	inst := s.ensureInstance(p.slot)
	inst.emptyProbes = min(inst.emptyProbes+1, emptyProbesMax)
	out.Fire(ruleFindOut, findOutNothing, consensus.None, p.ballot, uint32(p.slot))
	s.dropProposal(p.slot)
}

// startPhase2 is phase 2a: the proposer asks the acceptors to accept the value with its
// ballot (section 2.2, phase 2 (a)).
func (s *synod) startPhase2(p *proposerState, v consensus.Entry, out *consensus.Effects) {
	v.Term = p.ballot
	p.phase = phaseTwo
	p.value, p.hasProposed = v, true
	if n := p.acceptedBy.Len(); n > 0 {
		out.Fire(ruleOneBallot, oneBallotCarried, v.Client, p.ballot, uint32(p.slot), uint32(n))
	}
	s.setWait(p, s.opt.retryInterval)
	out.Fire(ruleAccept, onlyOutcome, v.Client, p.ballot, uint32(p.slot), v.Seq, uint32(s.quorums.phase2))
	s.broadcast(s.quorums.acceptors, consensus.Message{Kind: KindAccept, Term: p.ballot, Flags: payloadFlag(v)},
		appendAccept(out.Buffer(), p.slot, noCommit, v), out)
	if s.isAcceptor() {
		p.acceptedBy.Add(s.id)
		s.storeAccepted(p.slot, v, out)
		out.Fire(ruleAccepted, acceptedOwn, s.id, p.ballot, uint32(p.slot))
	}
	out.NoteTally(p.acceptedBy)
	slot := p.slot
	if s.isAcceptor() && s.opt.notifiesLearners { // this may decide the slot and remove p
		s.notifyLearners(slot, v, consensus.None, out)
	}
	s.tryEndPhase2(slot, out)
}

// countAccepted handles the reply that an acceptor has accepted a proposal. A
// proposer counts the acceptors of its ballot. If the message has the value, a learner
// counts them too.
func (s *synod) countAccepted(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if s.isChosen(body.slot) || !s.quorums.acceptors.Has(m.From) || !s.isInReach(body.slot, m.From, out) {
		out.Fire(ruleStale, onlyOutcome, m.From, m.Term, uint32(body.slot))
		return
	}
	p := s.proposerStateAt(body.slot)
	switch {
	case p != nil && p.hasProposed && s.mayCountAccepted(p, m, out):
		if p.acceptedBy.Has(m.From) {
			return // a duplicate
		}
		p.acceptedBy.Add(m.From)
		out.NoteTally(p.acceptedBy)
		out.Fire(ruleChosen, chosenCounted, m.From, p.ballot,
			uint32(p.slot), uint32(s.quorums.countAcceptors(p.acceptedBy)), uint32(s.quorums.phase2))
		s.tryEndPhase2(body.slot, out)
	case !body.hasValue:
		out.Fire(ruleStale, onlyOutcome, m.From, m.Term, uint32(body.slot))
	}
	if body.hasValue && s.isLearner && !s.isChosen(body.slot) {
		s.observeValue(body.slot, m.Term)
		s.countForLearner(body.slot, m.From, withBallot(body.value, m.Term), out)
	}
	s.executeAndPropose(out)
}

// mayCountAccepted: only acceptors of the same ballot count together (section 2.2). If the rule is
// off, those of earlier ballots count too.
func (s *synod) mayCountAccepted(p *proposerState, m *consensus.Message, out *consensus.Effects) bool {
	if m.Term == p.ballot {
		return true
	}
	if ProposerOf(m.Term) != s.id || !s.disabledRules.Has(ruleOneBallot) {
		return false
	}
	out.Fire(ruleOneBallot, oneBallotOff, m.From, m.Term, uint32(p.slot), uint32(p.ballot))
	return true
}

// tryEndPhase2: the value is chosen once a quorum has accepted it, and the proposer announces
// it (section 2.3). If the rule is off, one acceptor is enough.
func (s *synod) tryEndPhase2(slot consensus.Index, out *consensus.Effects) {
	p := s.proposerStateAt(slot)
	if p == nil { // the learner of this node has detected the decision
		s.executeAndPropose(out)
		return
	}
	acceptorCount := s.quorums.countAcceptors(p.acceptedBy)
	outcome := chosenQuorum
	if acceptorCount < s.quorums.phase2 {
		if !s.disabledRules.Has(ruleChosen) || acceptorCount == 0 {
			return
		}
		outcome = chosenOff
	}
	v := p.value
	out.Fire(ruleChosen, outcome, v.Client, p.ballot, uint32(slot), uint32(acceptorCount), uint32(s.quorums.phase2), v.Seq)
	to := s.nodes
	if s.opt.notifiesLearners { // learners detect the decision themselves
		to = to.Minus(s.opt.learners)
	}
	s.announce(slot, v, to, passOnDecided, out)
	s.decide(slot, v, out)
	s.executeAndPropose(out)
}

// handleNack handles the reply that an acceptor has promised a higher ballot.
func (s *synod) handleNack(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	p := s.proposerStateAt(body.slot)
	rejectsCurrentBallot := p != nil && p.phase != phaseBackOff && p.ballot == body.refusedBallot
	if !rejectsCurrentBallot || m.Term <= p.ballot {
		out.Fire(ruleStale, onlyOutcome, m.From, m.Term, uint32(body.slot))
		return
	}
	s.observeBallot(body.slot, m.Term)
	out.Fire(ruleNack, nackReceived, m.From, m.Term, uint32(body.slot), uint32(body.refusedBallot))
	s.preempt(p, m.Term, out)
}

// preempt: a proposer abandons its ballot when it learns of a higher one (end of section
// 2.2). Later it tries again with an even higher ballot. It waits for a random time first,
// whose range doubles each time, so that one of two proposers can finish. Without this wait they
// can interrupt one another forever (section 2.4).
func (s *synod) preempt(p *proposerState, higherBallot consensus.Term, out *consensus.Effects) {
	outcome := preemptedInPhase1
	if p.phase == phaseTwo {
		outcome = preemptedInPhase2
	}
	out.Fire(rulePreempted, outcome, ProposerOf(higherBallot), higherBallot, uint32(p.slot), uint32(p.ballot))
	p.phase = phaseBackOff
	p.preemptions = min(p.preemptions+1, preemptionsMax)
	out.NoteTally(consensus.NodeSet{})
	if s.disabledRules.Has(ruleBackOff) {
		s.setWait(p, waitWithoutBackOff)
		s.fire(out, ruleBackOff, backOffOff, ProposerOf(higherBallot), uint32(p.slot))
		return
	}
	wait := s.drawBackOff(p.preemptions)
	s.setWait(p, wait)
	s.fire(out, ruleBackOff, backOffWaits, ProposerOf(higherBallot),
		uint32(p.slot), uint32(wait/consensus.Millisecond), uint32(p.preemptions))
}

// drawBackOff returns a random wait. Its range doubles with each preemption after the first.
func (s *synod) drawBackOff(preemptions uint8) consensus.Duration {
	span := s.opt.backOffMin
	for i := uint8(1); i < preemptions && span < s.opt.backOffMax; i++ {
		span *= 2
	}
	return waitWithoutBackOff + consensus.Duration(s.rand.Below(int64(min(span, s.opt.backOffMax))))
}

// retryProposals continues the proposals whose wait is over. After a higher ballot a
// proposer tries a new one; otherwise it repeats its request to the acceptors that have not
// replied.
func (s *synod) retryProposals(out *consensus.Effects) {
	for p := s.dueProposerState(); p != nil; p = s.dueProposerState() {
		switch p.phase {
		case phaseBackOff:
			s.startPhase1(p, out)
		case phaseOne:
			s.setWait(p, s.opt.retryInterval)
			m := consensus.Message{Kind: KindPrepare, Term: p.ballot}
			receivers := s.broadcast(s.quorums.acceptors.Minus(p.promisedBy), m, appendPrepare(out.Buffer(), p.slot), out)
			out.Fire(ruleRetransmit, retransmitPrepare, consensus.None, p.ballot, uint32(p.slot), uint32(receivers))
		case phaseTwo:
			s.setWait(p, s.opt.retryInterval)
			m := consensus.Message{Kind: KindAccept, Term: p.ballot, Flags: payloadFlag(p.value)}
			data := appendAccept(out.Buffer(), p.slot, noCommit, p.value)
			receivers := s.broadcast(s.quorums.acceptors.Minus(p.acceptedBy), m, data, out)
			out.Fire(ruleRetransmit, retransmitAccept, consensus.None, p.ballot, uint32(p.slot), uint32(receivers))
		}
	}
	s.executeAndPropose(out)
}
