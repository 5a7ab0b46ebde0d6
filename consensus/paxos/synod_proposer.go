package paxos

import (
	"slices"
	"sort"

	"parley/consensus"
)

// proposal is the state of a proposer in one slot.
type proposal struct {
	slot   consensus.Index
	ballot consensus.Term // the ballot of the latest attempt
	phase  uint8

	// own is a client's value that the proposer wants to propose, if hasOwn is set. If fill
	// is set it may propose a no-op, so that the slot is decided.
	own    consensus.Entry
	hasOwn bool
	fill   bool

	promises consensus.NodeSet // the acceptors that promised ballot
	// best is the proposal with the highest ballot that the promises reported. Its Term is
	// 0 if they reported none.
	best consensus.Entry
	// value is the value that was proposed with ballot, if proposed is set.
	value    consensus.Entry
	proposed bool
	accepted consensus.NodeSet // the acceptors that accepted value with ballot

	attempts      uint8              // how often a higher ballot interrupted the proposer here
	wait          consensus.Duration // the time until the proposer retries
	waitStartsNow bool               // wait starts with this step
}

// attemptsMax limits proposal.attempts.
const attemptsMax = 32

// proposal returns the proposal of a slot, or nil. The pointer is valid until a proposal is
// added or removed.
func (s *synod) proposal(slot consensus.Index) *proposal {
	i := sort.Search(len(s.proposals), func(i int) bool { return s.proposals[i].slot >= slot })
	if i == len(s.proposals) || s.proposals[i].slot != slot {
		return nil
	}
	return &s.proposals[i]
}

func (s *synod) dropProposal(slot consensus.Index) {
	if s.proposal(slot) != nil {
		s.proposals = slices.DeleteFunc(s.proposals, func(p proposal) bool { return p.slot == slot })
		s.retry.dirty = true
	}
}

// propose starts a proposal in a slot without one.
func (s *synod) propose(p proposal, out *consensus.Effects) {
	i := len(s.proposals)
	for i > 0 && s.proposals[i-1].slot > p.slot {
		i--
	}
	s.proposals = slices.Insert(s.proposals, i, p)
	s.prepareSlot(&s.proposals[i], out)
}

// prepareSlot is phase 1a: the proposer chooses an unused ballot and asks the acceptors to
// promise it (section 2.2, phase 1 (a)). It writes the ballot to disk, so that it never
// uses it again (section 2.5).
func (s *synod) prepareSlot(p *proposal, out *consensus.Effects) {
	in := s.instance(p.slot)
	in.idle = 0
	unique := !s.off.Has(ruleUniqueBallots)
	ballot := nextBallot(max(in.highestSeen, in.promised, p.ballot), s.id, unique)
	if ballot == 0 {
		s.fire(out, ruleUniqueBallots, uniqueExhausted, consensus.None, uint32(p.slot))
		s.dropProposal(p.slot)
		return
	}
	p.ballot, p.phase, p.promises, p.best = ballot, phaseOne, consensus.NodeSet{}, consensus.Entry{}
	if !s.off.Has(ruleOneBallot) {
		p.accepted, p.proposed = consensus.NodeSet{}, false
	}
	in.highestSeen = ballot
	s.setWait(p, s.opt.retry)
	s.fireBallot(out, rulePrepare, 0, consensus.None, ballot, uint32(p.slot), uint32(s.quorums.phase1))
	if !unique {
		s.fireBallot(out, ruleUniqueBallots, uniqueOff, consensus.None, ballot, uint32(p.slot))
	}
	s.broadcast(s.quorums.acceptors, consensus.Message{Kind: KindPrepare, Term: ballot}, appendPrepare(out.Buffer(), p.slot), out)
	if !s.isAcceptor() {
		out.Write = appendPair(out.Write, recordTried, p.slot, ballot)
		out.Tally(p.promises)
		return
	}
	s.promise(p.slot, ballot, out)
	p.promises.Add(s.id)
	out.Tally(p.promises)
	s.considerVote(p, s.id, s.log.at(p.slot), out)
	s.endPhase1(p, out)
}

// countPromise handles a promise, which may report an accepted proposal (section 2.2, phase
// 2 (a)).
func (s *synod) countPromise(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	p := s.proposal(body.slot)
	if p == nil || p.phase != phaseOne || !s.quorums.acceptors.Has(m.From) || body.count > 1 || !s.isCurrentPromise(p, m, out) {
		s.fireBallot(out, ruleStale, 0, m.From, m.Term, uint32(body.slot))
		return
	}
	if p.promises.Has(m.From) {
		return // a duplicate
	}
	p.promises.Add(m.From)
	out.Tally(p.promises)
	s.fireBallot(out, rulePhase1Quorum, quorumCounted, m.From, p.ballot, uint32(p.slot), uint32(s.quorums.count(p.promises)), uint32(s.quorums.phase1))
	if body.count == 1 {
		s.considerVote(p, m.From, body.nextVote().entry, out)
	}
	s.endPhase1(p, out)
}

// isCurrentPromise: only promises for the proposer's current ballot count (section 2.2, phase 2 (a)). If the rule
// is off, those for its earlier ballots count too.
func (s *synod) isCurrentPromise(p *proposal, m *consensus.Message, out *consensus.Effects) bool {
	if m.Term < p.ballot && s.off.Has(ruleCurrentPromises) && !p.promises.Has(m.From) {
		s.fireBallot(out, ruleCurrentPromises, 0, m.From, m.Term, uint32(p.slot), uint32(p.ballot))
		return true
	}
	return m.Term == p.ballot
}

// considerVote: of the reported proposals, the one with the highest ballot counts, in whatever
// order they arrive (section 2.2, P2c). If the rule is off, the last one counts.
func (s *synod) considerVote(p *proposal, from consensus.NodeID, e consensus.Entry, out *consensus.Effects) {
	switch {
	case e.Term == 0:
		return
	case e.Term > p.best.Term:
		p.best = withCopiedCommand(e)
		s.fireBallot(out, ruleAdoptHighest, s.highestOutcome(from), from, e.Term, uint32(p.slot))
	case s.off.Has(ruleAdoptHighest):
		s.fireBallot(out, ruleAdoptHighest, highestOff, from, e.Term, uint32(p.slot), uint32(p.best.Term))
		p.best = withCopiedCommand(e)
	default:
		s.fireBallot(out, ruleAdoptHighest, highestKept, from, p.best.Term, uint32(p.slot), uint32(e.Term))
	}
}

// endPhase1 starts phase 2 once a quorum has promised. If the rule is off, one promise is
// enough.
func (s *synod) endPhase1(p *proposal, out *consensus.Effects) {
	have := s.quorums.count(p.promises)
	switch {
	case have >= s.quorums.phase1:
		s.fireBallot(out, rulePhase1Quorum, quorumReached, consensus.None, p.ballot, uint32(p.slot), uint32(have), uint32(s.quorums.phase1))
	case s.off.Has(rulePhase1Quorum) && have > 0:
		s.fireBallot(out, rulePhase1Quorum, quorumOff, consensus.None, p.ballot, uint32(p.slot), uint32(have), uint32(s.quorums.phase1))
	default:
		return
	}
	if v, ok := s.valueFor(p, out); ok {
		s.acceptSlot(p, v, out)
	}
}

// valueFor: the proposer must propose the reported value with the highest ballot. It may propose its own value only if
// none was reported (section 2.2, P2c). A proposer that only looks for a decision (findOut) ends its proposal if no
// value was reported.
func (s *synod) valueFor(p *proposal, out *consensus.Effects) (consensus.Entry, bool) {
	reported := p.best.Term > 0
	ignoresReports := s.off.Has(ruleAdopt) && (p.hasOwn || p.fill)
	switch {
	case reported && !ignoresReports:
		s.fireBallot(out, ruleAdopt, adoptBound, p.best.Client, p.ballot, uint32(p.slot), uint32(p.best.Term), p.best.Seq)
		return p.best, true
	case reported:
		s.fireBallot(out, ruleAdopt, adoptOff, p.best.Client, p.ballot, uint32(p.slot), uint32(p.best.Term), p.best.Seq)
	case p.hasOwn:
		s.fireBallot(out, ruleAdopt, adoptOwnValue, p.own.Client, p.ballot, uint32(p.slot), 0, p.own.Seq)
	}
	switch {
	case p.hasOwn:
		return p.own, true
	case p.fill:
		s.fireBallot(out, ruleFillGaps, fillNoop, consensus.None, p.ballot, uint32(p.slot))
		return noop, true
	}
	in := s.instance(p.slot)
	in.emptyProbes = min(in.emptyProbes+1, emptyProbesMax)
	s.fireBallot(out, ruleFindOut, findOutNothing, consensus.None, p.ballot, uint32(p.slot))
	s.dropProposal(p.slot)
	return noop, false
}

// acceptSlot is phase 2a: the proposer asks the acceptors to accept the value with its
// ballot (section 2.2, phase 2 (a)).
func (s *synod) acceptSlot(p *proposal, v consensus.Entry, out *consensus.Effects) {
	v.Term = p.ballot
	p.phase, p.value, p.proposed = phaseTwo, v, true
	if n := p.accepted.Len(); n > 0 {
		s.fireBallot(out, ruleOneBallot, oneBallotCarried, v.Client, p.ballot, uint32(p.slot), uint32(n))
	}
	s.setWait(p, s.opt.retry)
	s.fireBallot(out, ruleAccept, 0, v.Client, p.ballot, uint32(p.slot), v.Seq, uint32(s.quorums.phase2))
	s.broadcast(s.quorums.acceptors, consensus.Message{Kind: KindAccept, Term: p.ballot, Flags: payloadFlag(v)},
		appendAccept(out.Buffer(), p.slot, 0, v), out)
	if s.isAcceptor() {
		p.accepted.Add(s.id)
		s.storeAccepted(p.slot, v, out)
		s.fireBallot(out, ruleAccepted, acceptedOwn, s.id, p.ballot, uint32(p.slot))
	}
	out.Tally(p.accepted)
	slot := p.slot
	if s.isAcceptor() && s.opt.tellLearners { // this may decide the slot and remove p
		s.notifyLearners(slot, v, consensus.None, out)
	}
	s.endPhase2(slot, out)
}

// countAccepted handles the reply that an acceptor has accepted a proposal. A
// proposer counts the acceptors of its ballot. If the message has the value, a learner
// counts them too.
func (s *synod) countAccepted(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if s.isChosen(body.slot) || !s.quorums.acceptors.Has(m.From) || !s.isInReach(body.slot, m.From, out) {
		s.fireBallot(out, ruleStale, 0, m.From, m.Term, uint32(body.slot))
		return
	}
	p := s.proposal(body.slot)
	switch {
	case p != nil && p.proposed && s.mayCount(p, m, out):
		if p.accepted.Has(m.From) {
			return // a duplicate
		}
		p.accepted.Add(m.From)
		out.Tally(p.accepted)
		s.fireBallot(out, ruleChosen, chosenCounted, m.From, p.ballot, uint32(p.slot), uint32(s.quorums.count(p.accepted)), uint32(s.quorums.phase2))
		s.endPhase2(body.slot, out)
	case !body.hasValue:
		s.fireBallot(out, ruleStale, 0, m.From, m.Term, uint32(body.slot))
	}
	if body.hasValue && s.executes && !s.isChosen(body.slot) {
		s.observeValue(body.slot, m.Term)
		s.countForLearner(body.slot, m.From, withBallot(body.value, m.Term), out)
	}
	s.settleAndPropose(out)
}

// mayCount: only acceptors of the same ballot count together (section 2.2). If the rule is
// off, those of earlier ballots count too.
func (s *synod) mayCount(p *proposal, m *consensus.Message, out *consensus.Effects) bool {
	if m.Term == p.ballot {
		return true
	}
	if Owner(m.Term) != s.id || !s.off.Has(ruleOneBallot) {
		return false
	}
	s.fireBallot(out, ruleOneBallot, oneBallotOff, m.From, m.Term, uint32(p.slot), uint32(p.ballot))
	return true
}

// endPhase2: the value is chosen once a quorum has accepted it, and the proposer tells the
// others (section 2.3). If the rule is off, one acceptor is enough.
func (s *synod) endPhase2(slot consensus.Index, out *consensus.Effects) {
	p := s.proposal(slot)
	if p == nil { // the learner of this node has detected the decision
		s.settleAndPropose(out)
		return
	}
	have := s.quorums.count(p.accepted)
	outcome := chosenQuorum
	if have < s.quorums.phase2 {
		if !s.off.Has(ruleChosen) || have == 0 {
			return
		}
		outcome = chosenOff
	}
	v := p.value
	s.fireBallot(out, ruleChosen, outcome, v.Client, p.ballot, uint32(slot), uint32(have), uint32(s.quorums.phase2), v.Seq)
	to := s.nodes
	if s.opt.tellLearners { // learners detect the decision themselves
		to = to.Minus(s.opt.learners)
	}
	s.announce(slot, v, to, passOnDecided, out)
	s.decide(slot, v, out)
	s.settleAndPropose(out)
}

// handleNack handles the reply that an acceptor has promised a higher ballot.
func (s *synod) handleNack(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	p := s.proposal(body.slot)
	if p == nil || p.phase == phaseWaits || p.ballot != body.refused || m.Term <= p.ballot {
		s.fireBallot(out, ruleStale, 0, m.From, m.Term, uint32(body.slot))
		return
	}
	s.observeBallot(body.slot, m.Term)
	s.fireBallot(out, ruleNack, nackHeard, m.From, m.Term, uint32(body.slot), uint32(body.refused))
	s.preempt(p, m.Term, out)
}

// preempt: a proposer abandons its ballot when it learns of a higher one (end of section
// 2.2). Later it tries again with an even higher ballot. It waits for a random time first,
// which doubles each time, so that one of two proposers can finish. Without this wait they
// can interrupt one another forever (section 2.4).
func (s *synod) preempt(p *proposal, by consensus.Term, out *consensus.Effects) {
	s.fireBallot(out, rulePreempted, p.phase-phaseOne, Owner(by), by, uint32(p.slot), uint32(p.ballot))
	p.phase = phaseWaits
	p.attempts = min(p.attempts+1, attemptsMax)
	out.Tally(consensus.NodeSet{})
	if s.off.Has(ruleBackOff) {
		s.setWait(p, waitWithoutBackOff)
		s.fire(out, ruleBackOff, backOffOff, Owner(by), uint32(p.slot))
		return
	}
	span := s.opt.backOffMin
	for i := uint8(1); i < p.attempts && span < s.opt.backOffMax; i++ {
		span *= 2
	}
	wait := waitWithoutBackOff + consensus.Duration(s.rand.Below(int64(min(span, s.opt.backOffMax))))
	s.setWait(p, wait)
	s.fire(out, ruleBackOff, backOffWaits, Owner(by), uint32(p.slot), uint32(wait/consensus.Millisecond), uint32(p.attempts))
}

// retryProposals continues the proposals whose wait is over. After a higher ballot a
// proposer tries a new one; otherwise it repeats its request to the acceptors that have not
// replied.
func (s *synod) retryProposals(out *consensus.Effects) {
	for p := s.dueProposal(); p != nil; p = s.dueProposal() {
		switch p.phase {
		case phaseWaits:
			s.prepareSlot(p, out)
		case phaseOne:
			s.setWait(p, s.opt.retry)
			n := s.broadcast(s.quorums.acceptors.Minus(p.promises), consensus.Message{Kind: KindPrepare, Term: p.ballot}, appendPrepare(out.Buffer(), p.slot), out)
			s.fireBallot(out, ruleRetransmit, retransmitPrepare, consensus.None, p.ballot, uint32(p.slot), uint32(n))
		case phaseTwo:
			s.setWait(p, s.opt.retry)
			n := s.broadcast(s.quorums.acceptors.Minus(p.accepted), consensus.Message{Kind: KindAccept, Term: p.ballot, Flags: payloadFlag(p.value)},
				appendAccept(out.Buffer(), p.slot, 0, p.value), out)
			s.fireBallot(out, ruleRetransmit, retransmitAccept, consensus.None, p.ballot, uint32(p.slot), uint32(n))
		}
	}
	s.settleAndPropose(out)
}
