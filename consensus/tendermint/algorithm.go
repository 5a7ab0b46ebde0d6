package tendermint

import "parley/consensus"

// applyRules applies the "upon" rules of Algorithm 1 until none is enabled. Each upon function reports whether its rule
// was applied. The paper allows any order. Here a node first checks whether it can decide or skip to a later round, so
// that it casts no needless votes.
func (t *Tendermint) applyRules(out *consensus.Effects) {
	for t.uponPrecommitsForBlock(out) ||
		t.uponLaterRound(out) ||
		t.uponWork(out) ||
		t.uponNewProposal(out) ||
		t.uponRepeatedProposal(out) ||
		t.uponPrevotesForBlock(out) ||
		t.uponPrevotesForNil(out) ||
		t.uponAnyPrevotes(out) ||
		t.uponAnyPrecommits(out) {
	}
	t.unchecked = noTerms
}

// uncheckedRounds returns the rounds of the present height in which a rule may have become enabled in this step. A height
// can have thousands of rounds, so a step must not look at all of them.
func (t *Tendermint) uncheckedRounds() rounds {
	return t.held.ofHeight(t.height).within(t.unchecked)
}

// startRound begins a round of the present height (lines 11 to 13).
func (t *Tendermint) startRound(round int, out *consensus.Effects) {
	t.round, t.step, t.once = round, propose, onceFlags{}
	out.Cancel(ProposeTimer)
	out.Cancel(PrevoteTimer)
	out.Cancel(PrecommitTimer)
}

// uponWork: the proposer of the round proposes, and the others wait for that (lines 14 to 21). Round 0 waits until
// there is a command, or until another node has begun. So an idle cluster decides no empty blocks.
func (t *Tendermint) uponWork(out *consensus.Effects) bool {
	if t.once.began || t.round == 0 && len(t.pool) == 0 && len(t.held.ofHeight(t.height)) == 0 {
		return false
	}
	t.once.began = true
	if t.proposer(t.term()) != t.id {
		t.fire(out, ruleStartRound, 0, nilValue, uint32(t.proposer(t.term())))
		t.schedule(ProposeTimer, t.opt.propose, out) // line 21
		return true
	}
	p := statement{kind: KindProposal, validRound: never}
	switch {
	case t.validRound == never:
		p.setBlock(t.getValue()) // line 18
		t.fire(out, rulePropose, 0, p.value, 0)
	case t.off.Has(ruleValidValue):
		p.setBlock(t.getValue())
		t.fire(out, ruleValidValue, validIgnored, p.value, t.termAt(t.validRound))
	default:
		p.setBlock(t.validValue) // line 16
		p.validRound = t.validRound
		t.fire(out, ruleValidValue, validProposed, p.value, t.termAt(t.validRound))
	}
	t.broadcast(p, out) // line 19
	return true
}

// uponNewProposal: a node prevotes for a new block, unless it is locked on another one (lines 22 to 27).
func (t *Tendermint) uponNewProposal(out *consensus.Effects) bool {
	if t.step != propose {
		return false
	}
	p := t.currentRound().proposal(func(p *statement) bool { return p.validRound == never })
	if p == nil {
		return false
	}
	t.prevoteOn(p, t.lockedRound == never, rulePrevote, out)
	return true
}

// uponRepeatedProposal: the proposer claims that a quorum has prevoted for its block in an earlier round, and the node
// holds these prevotes too. They override a lock of that round or of an earlier one (lines 28 to 33).
func (t *Tendermint) uponRepeatedProposal(out *consensus.Effects) bool {
	if t.step != propose {
		return false
	}
	p := t.currentRound().proposal(func(p *statement) bool {
		return p.validRound >= 0 && p.validRound < t.round &&
			t.isQuorum(t.held.at(termOf(t.height, p.validRound)).votesFor(KindPrevote, p.value))
	})
	if p == nil {
		return false
	}
	t.prevoteOn(p, t.lockedRound <= p.validRound, rulePrevoteAgain, out)
	return true
}

// prevoteOn prevotes for a proposed block if it is valid and the node's lock allows it, and for nil otherwise (lines
// 23 to 27, and 29 to 33). With free, the lock does not bind the node.
func (t *Tendermint) prevoteOn(p *statement, free bool, rule consensus.RuleID, out *consensus.Effects) {
	v := p.value
	switch {
	case !isValid(p.block):
		t.fire(out, ruleValid, 0, nilValue, uint32(p.signer))
		v = nilValue
	case free || t.lockedValue == v:
		t.fire(out, rule, 0, v, uint32(p.signer))
	case t.off.Has(ruleLock):
		t.fire(out, ruleLock, lockIgnored, v, t.termAt(t.lockedRound))
	default:
		t.fire(out, ruleLock, lockKept, v, t.termAt(t.lockedRound))
		v = nilValue
	}
	t.vote(KindPrevote, v, out)
}

// uponAnyPrevotes: a quorum has prevoted, but not for the same value. The node waits a little for the other
// prevotes (lines 34 and 35).
func (t *Tendermint) uponAnyPrevotes(out *consensus.Effects) bool {
	if t.step != prevote || t.once.anyPrevotes || !t.isQuorum(t.currentRound().voters(KindPrevote)) {
		return false
	}
	t.once.anyPrevotes = true
	t.fire(out, ruleAwaitPrevotes, 0, nilValue, 0)
	t.schedule(PrevoteTimer, t.opt.vote, out)
	return true
}

// uponPrevotesForBlock: a quorum has prevoted for the proposed block. The node locks it and precommits it, unless it
// has precommitted already. In any case the block is now its valid value (lines 36 to 43).
func (t *Tendermint) uponPrevotesForBlock(out *consensus.Effects) bool {
	if t.step < prevote || t.once.prevotesForBlock {
		return false
	}
	r := t.currentRound()
	p := t.blockWithQuorum(r, KindPrevote)
	if p == nil {
		return false
	}
	t.once.prevotesForBlock = true
	t.save(recordValid, r.certificate(p, KindPrevote), out)
	if t.step == prevote {
		t.lockedValue, t.lockedRound = p.value, t.round
		t.fire(out, rulePrecommit, 0, p.value, t.quorumSize(r.votesFor(KindPrevote, p.value), out))
		t.vote(KindPrecommit, p.value, out)
	}
	t.validValue, t.validRound = p.block, t.round
	t.fire(out, ruleValidValue, validNoted, p.value, 0)
	return true
}

// uponPrevotesForNil: a quorum has prevoted for nil, so the node precommits nil (lines 44 to 46).
func (t *Tendermint) uponPrevotesForNil(out *consensus.Effects) bool {
	if t.step != prevote || !t.isQuorum(t.currentRound().votesFor(KindPrevote, nilValue)) {
		return false
	}
	t.fire(out, rulePrecommitNil, 0, nilValue, 0)
	t.vote(KindPrecommit, nilValue, out)
	return true
}

// uponAnyPrecommits: a quorum has precommitted, but not the same block. The node waits a little for the other
// precommits (lines 47 and 48).
func (t *Tendermint) uponAnyPrecommits(out *consensus.Effects) bool {
	if t.once.anyPrecommits || !t.isQuorum(t.currentRound().voters(KindPrecommit)) {
		return false
	}
	t.once.anyPrecommits = true
	t.fire(out, ruleAwaitPrecommits, 0, nilValue, 0)
	t.schedule(PrecommitTimer, t.opt.vote, out)
	return true
}

// uponPrecommitsForBlock: a quorum has precommitted the block of some round. The node decides it, and starts the
// next height (lines 49 to 54).
func (t *Tendermint) uponPrecommitsForBlock(out *consensus.Effects) bool {
	for _, r := range t.uncheckedRounds() {
		p := t.blockWithQuorum(r, KindPrecommit)
		if p == nil {
			continue
		}
		v, votes := p.value, t.quorumSize(r.votesFor(KindPrecommit, p.value), out)
		out.Fire(ruleDecide, 0, v.client, r.term, uint32(len(t.log)+1), v.seq, v.hash, votes)
		certificate := r.certificate(p, KindPrecommit)
		t.save(recordDecided, certificate, out)
		t.decide(certificate, true, out)
		return true
	}
	return false
}

// decide appends the block of a certificate to the log, and begins the next height (lines 51 to 54). It
// answers the clients only if answerClients is set.
func (t *Tendermint) decide(certificate []statement, answerClients bool, out *consensus.Effects) {
	t.decision = append(t.decision, certificate)
	t.execute(&certificate[0], answerClients, out)
	t.height++
	t.unchecked = allTerms
	t.lockedValue, t.lockedRound = nilValue, never
	t.validValue, t.validRound = nil, never
	t.heldBytes -= t.held.dropBefore(t.height - heightsKept)
	t.startRound(0, out)
}

// uponLaterRound: more than f nodes are in a later round, so at least one of them is honest. The node skips to that
// round (lines 55 and 56).
func (t *Tendermint) uponLaterRound(out *consensus.Effects) bool {
	for _, r := range t.uncheckedRounds() {
		if r.term > t.term() && r.signers().Len() > consensus.LiarsMax(len(t.nodes)) {
			t.startRound(roundOf(r.term), out)
			t.fire(out, ruleSkipRounds, 0, nilValue, uint32(r.signers().Len()))
			return true
		}
	}
	return false
}

// onTimeoutPropose: no usable proposal has come, so the node prevotes for nil (lines 57 to 60). The paper also
// compares height and round. Here startRound cancels the timers instead.
func (t *Tendermint) onTimeoutPropose(out *consensus.Effects) {
	if t.step == propose {
		t.fire(out, ruleTimeoutPropose, 0, nilValue, uint32(t.proposer(t.term())))
		t.vote(KindPrevote, nilValue, out)
	}
}

// onTimeoutPrevote: no block has received the prevotes of a quorum, so the node precommits nil (lines 61 to 64).
func (t *Tendermint) onTimeoutPrevote(out *consensus.Effects) {
	if t.step == prevote {
		t.fire(out, ruleTimeoutPrevote, 0, nilValue, 0)
		t.vote(KindPrecommit, nilValue, out)
	}
}

// onTimeoutPrecommit: the round has decided nothing, so the next one begins (lines 65 to 67).
func (t *Tendermint) onTimeoutPrecommit(out *consensus.Effects) {
	if t.round+1 < consensus.RoundsPerHeight {
		t.fire(out, ruleTimeoutPrecommit, 0, nilValue, t.termAt(t.round+1))
		t.startRound(t.round+1, out)
	}
}

// vote broadcasts a prevote or a precommit, and enters the step of that name.
func (t *Tendermint) vote(kind consensus.MessageKind, v value, out *consensus.Effects) {
	t.step, t.voted = stepAfter(kind), v
	out.Cancel(ProposeTimer)
	out.Cancel(PrevoteTimer)
	t.broadcast(statement{kind: kind, value: v}, out)
}

// schedule starts a timeout, whose length in round 0 is initial.
// Timeouts grow with the round, so that some round is long enough for the network, however
// slow that is (section III).
func (t *Tendermint) schedule(timer consensus.TimerID, initial consensus.Duration, out *consensus.Effects) {
	after, outcome := initial+consensus.Duration(t.round)*t.opt.delta, timeoutsGrown
	if t.off.Has(ruleGrowingTimeouts) {
		after, outcome = initial, timeoutsFixed
	}
	if t.round > 0 && timer == ProposeTimer {
		t.fire(out, ruleGrowingTimeouts, outcome, nilValue, uint32(after/consensus.Millisecond))
	}
	out.Set(timer, after)
}

// proposer returns the proposer of a round. The nodes take turns, from round to round and from height to height.
func (t *Tendermint) proposer(term consensus.Term) consensus.NodeID {
	return t.nodes[(heightOf(term)-1+roundOf(term))%len(t.nodes)]
}

// isQuorum reports whether a set has more than two thirds of the nodes: the paper's 2f+1 of 3f+1. Two such sets share
// more than a third, and so an honest node. If the rule is off, a majority is enough.
func (t *Tendermint) isQuorum(set consensus.NodeSet) bool {
	if t.off.Has(ruleTwoThirds) {
		return set.Len() > len(t.nodes)/2
	}
	return set.Len() >= consensus.TwoThirds(len(t.nodes))
}

// quorumSize returns the size of a quorum that the node acts on. If the quorum is only a majority, it fires
// ruleTwoThirds.
func (t *Tendermint) quorumSize(quorum consensus.NodeSet, out *consensus.Effects) uint32 {
	if quorum.Len() < consensus.TwoThirds(len(t.nodes)) {
		t.fire(out, ruleTwoThirds, 0, nilValue, uint32(quorum.Len()))
	}
	return uint32(quorum.Len())
}

// blockWithQuorum returns the proposal of a round whose block is valid and has the votes of a quorum, or nil.
func (t *Tendermint) blockWithQuorum(r round, kind consensus.MessageKind) *statement {
	return r.proposal(func(p *statement) bool { return t.isQuorum(r.votesFor(kind, p.value)) && isValid(p.block) })
}
