package tendermint

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// applyRules applies the "upon" rules of Algorithm 1 until none is enabled. Each upon function reports whether its rule
// was applied. The paper allows any order. Here a node first checks whether it can decide or skip to a later round, so
// that it casts no needless votes.
func (t *Tendermint) applyRules(out *consensus.Effects) {
	for t.uponPrecommitsForBlock(out) ||
		t.uponLaterRound(out) ||
		t.uponRoundStart(out) ||
		t.uponNewProposal(out) ||
		t.uponRepeatedProposal(out) ||
		t.uponPrevotesForBlock(out) ||
		t.uponPrevotesForNil(out) ||
		t.uponAnyPrevotes(out) ||
		t.uponAnyPrecommits(out) {
	}
	t.uncheckedTerms = noTerms
}

// uncheckedRounds returns the rounds of the present height in which a rule may have become enabled in this step. A height
// can have thousands of rounds, so a step must not look at all of them.
func (t *Tendermint) uncheckedRounds() rounds {
	return t.messageLog.ofHeight(t.height).within(t.uncheckedTerms)
}

// startRound begins a round of the present height (lines 11 to 13).
func (t *Tendermint) startRound(round int, out *consensus.Effects) {
	t.round, t.step = round, propose
	t.appliedOnce = onceFlags{}
	out.CancelTimer(ProposeTimer)
	out.CancelTimer(PrevoteTimer)
	out.CancelTimer(PrecommitTimer)
}

// uponRoundStart: the proposer proposes, and the others wait for its proposal (lines 14 to 21). Round 0 waits until
// there is a command and the pause is over, or until another node has begun. So an idle cluster decides no empty blocks,
// and a node that has decided late does not stay behind by its pause.
func (t *Tendermint) uponRoundStart(out *consensus.Effects) bool {
	if t.appliedOnce.roundBegun || t.isIdle() {
		return false
	}
	t.appliedOnce.roundBegun = true
	if t.isPausing {
		t.isPausing = false
		out.CancelTimer(CommitTimer)
	}

	if t.proposer(t.term()) != t.id {
		t.fireRule(out, ruleStartRound, 0, nilValue, uint32(t.proposer(t.term())))
		t.scheduleTimeout(ProposeTimer, t.options.proposeTimeout, out) // line 21
		return true
	}
	t.proposeBlock(out)
	return true
}

// proposeBlock proposes the node's valid value, or a new block if it has none (lines 15 to 19).
func (t *Tendermint) proposeBlock(out *consensus.Effects) {
	proposal := statement{kind: KindProposal, validRound: noRound}
	switch {
	case t.validRound == noRound:
		proposal.setBlock(t.getValue()) // line 18
		t.fireRule(out, rulePropose, 0, proposal.value, 0)
	case t.rulesOff.Has(ruleValidValue):
		proposal.setBlock(t.getValue())
		t.fireRule(out, ruleValidValue, validValueIgnored, proposal.value, t.termOfRound(t.validRound))
	default:
		proposal.setBlock(t.validValue) // line 16
		proposal.validRound = t.validRound
		t.fireRule(out, ruleValidValue, validValueProposed, proposal.value, t.termOfRound(t.validRound))
	}
	t.broadcast(proposal, out) // line 19
}

// isIdle reports whether the node is in round 0, has no statement of the present height, and pauses or has no command.
func (t *Tendermint) isIdle() bool {
	return t.round == 0 && (t.isPausing || len(t.pool) == 0) && len(t.messageLog.ofHeight(t.height)) == 0
}

// pause delays the present height by CometBFT's timeout_commit. The paper has no such pause.
func (t *Tendermint) pause(out *consensus.Effects) {
	if t.options.commitTimeout > 0 {
		t.isPausing = true
		out.SetTimer(CommitTimer, t.options.commitTimeout)
	}
}

// uponNewProposal: a node prevotes for a new block, unless it is locked on another one (lines 22 to 27).
func (t *Tendermint) uponNewProposal(out *consensus.Effects) bool {
	if t.step != propose {
		return false
	}
	p := t.currentRound().findProposal(func(p *statement) bool { return p.validRound == noRound })
	if p == nil {
		return false
	}
	t.prevoteOn(p, t.lockedRound == noRound, rulePrevote, out)
	return true
}

// uponRepeatedProposal: the proposer claims that a quorum has prevoted for its block in an earlier round, and the node
// holds these prevotes too. They override a lock of that round or of an earlier one (lines 28 to 33).
func (t *Tendermint) uponRepeatedProposal(out *consensus.Effects) bool {
	if t.step != propose {
		return false
	}
	p := t.currentRound().findProposal(func(p *statement) bool {
		return p.validRound >= 0 && p.validRound < t.round &&
			t.isQuorum(t.messageLog.ofTerm(termOf(t.height, p.validRound)).votersFor(KindPrevote, p.value))
	})
	if p == nil {
		return false
	}
	t.prevoteOn(p, t.lockedRound <= p.validRound, rulePrevoteAgain, out)
	return true
}

// prevoteOn prevotes for a proposed block if it is valid and the node's lock allows it, and for nil otherwise (lines
// 23 to 27, and 29 to 33). isUnlocked means that the node has no lock, or that the proposal overrides it.
func (t *Tendermint) prevoteOn(p *statement, isUnlocked bool, rule consensus.RuleNumber, out *consensus.Effects) {
	v := p.value
	switch {
	case !isValid(p.block):
		t.fireRule(out, ruleValidBlock, 0, nilValue, uint32(p.signer))
		v = nilValue
	case isUnlocked || t.lockedValue == v:
		t.fireRule(out, rule, 0, v, uint32(p.signer))
	case t.rulesOff.Has(ruleLock):
		t.fireRule(out, ruleLock, lockIgnored, v, t.termOfRound(t.lockedRound))
	default:
		t.fireRule(out, ruleLock, lockKept, v, t.termOfRound(t.lockedRound))
		v = nilValue
	}
	t.castVote(KindPrevote, v, out)
}

// uponAnyPrevotes: a quorum has prevoted, but not for the same value. The node waits a little for the other
// prevotes (lines 34 and 35).
func (t *Tendermint) uponAnyPrevotes(out *consensus.Effects) bool {
	if t.step != prevote || t.appliedOnce.anyPrevotes || !t.isQuorum(t.currentRound().voters(KindPrevote)) {
		return false
	}
	t.appliedOnce.anyPrevotes = true
	t.fireRule(out, ruleAwaitPrevotes, 0, nilValue, 0)
	t.scheduleTimeout(PrevoteTimer, t.options.voteTimeout, out)
	return true
}

// uponPrevotesForBlock: a quorum has prevoted for the proposed block. The node locks it and precommits it, unless it
// has precommitted already. In any case the block is now its valid value (lines 36 to 43).
func (t *Tendermint) uponPrevotesForBlock(out *consensus.Effects) bool {
	if t.step < prevote || t.appliedOnce.prevotesForBlock {
		return false
	}
	r := t.currentRound()
	p := t.proposalWithQuorum(r, KindPrevote)
	if p == nil {
		return false
	}
	t.appliedOnce.prevotesForBlock = true
	t.writeRecord(recordValid, r.certificate(p, KindPrevote), out)
	if t.step == prevote {
		t.lockedValue, t.lockedRound = p.value, t.round
		votes := t.noteWeakQuorum(r.votersFor(KindPrevote, p.value), out)
		t.fireRule(out, rulePrecommit, 0, p.value, votes)
		t.castVote(KindPrecommit, p.value, out)
	}
	t.validValue, t.validRound = p.block, t.round
	t.fireRule(out, ruleValidValue, validValueNoted, p.value, 0)
	return true
}

// uponPrevotesForNil: a quorum has prevoted for nil, so the node precommits nil (lines 44 to 46).
func (t *Tendermint) uponPrevotesForNil(out *consensus.Effects) bool {
	if t.step != prevote || !t.isQuorum(t.currentRound().votersFor(KindPrevote, nilValue)) {
		return false
	}
	t.fireRule(out, rulePrecommitNil, 0, nilValue, 0)
	t.castVote(KindPrecommit, nilValue, out)
	return true
}

// uponAnyPrecommits: a quorum has precommitted, but not the same block. The node waits a little for the other
// precommits (lines 47 and 48).
func (t *Tendermint) uponAnyPrecommits(out *consensus.Effects) bool {
	if t.appliedOnce.anyPrecommits || !t.isQuorum(t.currentRound().voters(KindPrecommit)) {
		return false
	}
	t.appliedOnce.anyPrecommits = true
	t.fireRule(out, ruleAwaitPrecommits, 0, nilValue, 0)
	t.scheduleTimeout(PrecommitTimer, t.options.voteTimeout, out)
	return true
}

// uponPrecommitsForBlock: a quorum has precommitted the block of some round. The node decides it, and starts the
// next height (lines 49 to 54).
func (t *Tendermint) uponPrecommitsForBlock(out *consensus.Effects) bool {
	for _, r := range t.uncheckedRounds() {
		p := t.proposalWithQuorum(r, KindPrecommit)
		if p == nil {
			continue
		}
		v := p.value
		votes := t.noteWeakQuorum(r.votersFor(KindPrecommit, v), out)
		out.Fire(ruleDecide, 0, v.client, r.term, uint32(len(t.commandLog)+1), v.seq, v.hash, votes)
		certificate := r.certificate(p, KindPrecommit)
		t.writeRecord(recordDecided, certificate, out)
		const respondToClients = true
		t.decide(certificate, respondToClients, out)
		t.pause(out)
		return true
	}
	return false
}

// decide appends the block of a certificate to the log, and begins the next height (lines 51 to 54). It
// answers the clients only if respondToClients is set.
func (t *Tendermint) decide(certificate []statement, respondToClients bool, out *consensus.Effects) {
	t.decision = append(t.decision, certificate)
	t.executeBlock(&certificate[0], respondToClients, out)
	t.height++
	t.uncheckedTerms = allTerms
	t.lockedValue, t.lockedRound = nilValue, noRound
	t.validValue, t.validRound = nil, noRound
	droppedBytes := t.messageLog.dropBefore(t.height - pastHeightsKept)
	t.messageLogBytes -= droppedBytes
	t.startRound(0, out)
}

// uponLaterRound: more than f nodes are in a later round, so at least one of them is honest. The node skips to that
// round (lines 55 and 56).
func (t *Tendermint) uponLaterRound(out *consensus.Effects) (skipped bool) {
	for _, r := range t.uncheckedRounds() {
		if r.term > t.term() && r.signers().Len() > spec.ByzantineMax(len(t.nodes)) {
			t.startRound(roundOf(r.term), out)
			t.fireRule(out, ruleSkipRounds, 0, nilValue, uint32(r.signers().Len()))
			skipped = true // a return here would make applyRules read all rounds again for each of them
		}
	}
	return skipped
}

// onTimeoutPropose: no usable proposal has come, so the node prevotes for nil (lines 57 to 60). The paper also
// compares height and round. Here startRound cancels the timers instead.
func (t *Tendermint) onTimeoutPropose(out *consensus.Effects) {
	if t.step == propose {
		t.fireRule(out, ruleTimeoutPropose, 0, nilValue, uint32(t.proposer(t.term())))
		t.castVote(KindPrevote, nilValue, out)
	}
}

// onTimeoutPrevote: no block has received the prevotes of a quorum, so the node precommits nil (lines 61 to 64).
func (t *Tendermint) onTimeoutPrevote(out *consensus.Effects) {
	if t.step == prevote {
		t.fireRule(out, ruleTimeoutPrevote, 0, nilValue, 0)
		t.castVote(KindPrecommit, nilValue, out)
	}
}

// onTimeoutPrecommit: the round has decided nothing, so the next one begins (lines 65 to 67).
func (t *Tendermint) onTimeoutPrecommit(out *consensus.Effects) {
	if t.round+1 < spec.RoundsPerHeight {
		t.fireRule(out, ruleTimeoutPrecommit, 0, nilValue, t.termOfRound(t.round+1))
		t.startRound(t.round+1, out)
	}
}

// castVote broadcasts a prevote or a precommit, and enters the step of that name.
func (t *Tendermint) castVote(kind consensus.MessageKind, v value, out *consensus.Effects) {
	t.step = stepAfter(kind)
	t.lastVote = v
	out.CancelTimer(ProposeTimer)
	out.CancelTimer(PrevoteTimer)
	t.broadcast(statement{kind: kind, value: v}, out)
}

// scheduleTimeout starts a timer. initial is its duration in round 0. Timeouts grow with the round, so that some round
// is long enough even for a very slow network (section III).
func (t *Tendermint) scheduleTimeout(timer consensus.TimerID, initial consensus.Duration, out *consensus.Effects) {
	timeout := initial + consensus.Duration(t.round)*t.options.timeoutDelta
	outcome := timeoutsGrown
	if t.rulesOff.Has(ruleGrowingTimeouts) {
		timeout, outcome = initial, timeoutsFixed
	}
	if t.round > 0 && timer == ProposeTimer {
		t.fireRule(out, ruleGrowingTimeouts, outcome, nilValue, uint32(timeout/consensus.Millisecond))
	}
	out.SetTimer(timer, timeout)
}

// proposer returns the proposer of a term, which is a height and a round. The nodes take turns, from round to round and
// from height to height.
func (t *Tendermint) proposer(term consensus.Term) consensus.NodeID {
	return t.nodes[(heightOf(term)-1+roundOf(term))%len(t.nodes)]
}

// isQuorum reports whether a set has more than two thirds of the nodes: the paper's 2f+1 of 3f+1. Two such sets share
// more than a third, and so an honest node. If ruleTwoThirds is off, a majority is enough.
func (t *Tendermint) isQuorum(set consensus.NodeSet) bool {
	if t.rulesOff.Has(ruleTwoThirds) {
		return set.Len() > len(t.nodes)/2
	}
	return set.Len() >= spec.TwoThirds(len(t.nodes))
}

// noteWeakQuorum fires ruleTwoThirds if the node acts on a quorum that is only a majority.
func (t *Tendermint) noteWeakQuorum(quorum consensus.NodeSet, out *consensus.Effects) (quorumSize uint32) {
	if quorum.Len() < spec.TwoThirds(len(t.nodes)) {
		t.fireRule(out, ruleTwoThirds, 0, nilValue, uint32(quorum.Len()))
	}
	return uint32(quorum.Len())
}

// proposalWithQuorum returns the proposal of a round whose block is valid and has the votes of a quorum, or nil.
func (t *Tendermint) proposalWithQuorum(r round, kind consensus.MessageKind) *statement {
	return r.findProposal(func(p *statement) bool { return t.isQuorum(r.votersFor(kind, p.value)) && isValid(p.block) })
}
