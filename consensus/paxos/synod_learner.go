package paxos

import (
	"slices"

	"parley/consensus"
)

// countForLearner: if acceptors send the learners what they accept, a learner detects by
// itself that a quorum has accepted the same proposal (section 2.3). If ruleOneBallot
// is off, it counts acceptors of all ballots.
func (s *synod) countForLearner(slot consensus.Index, acceptor consensus.NodeID, v consensus.Entry, out *consensus.Effects) {
	inst := s.ensureInstance(slot)
	countsAllBallots := s.disabledRules.Has(ruleOneBallot)
	if v.Term > inst.value.Term {
		inst.value = withCopiedCommand(v)
		if !countsAllBallots {
			inst.acceptedBy = consensus.NodeSet{}
		}
	}
	if v.Term < inst.value.Term {
		if !countsAllBallots {
			out.Fire(ruleOneBallot, oneBallotStale, acceptor, v.Term, uint32(slot), uint32(inst.value.Term))
			return
		}
		out.Fire(ruleOneBallot, oneBallotOff, acceptor, v.Term, uint32(slot), uint32(inst.value.Term))
	}
	inst.acceptedBy.Add(acceptor)
	acceptorCount := s.quorums.countAcceptors(inst.acceptedBy)
	outcome := chosenQuorum
	if acceptorCount < s.quorums.phase2 {
		if !s.disabledRules.Has(ruleChosen) {
			return
		}
		outcome = chosenOff
	}
	out.Fire(ruleChosen, outcome, inst.value.Client, inst.value.Term,
		uint32(slot), uint32(acceptorCount), uint32(s.quorums.phase2), inst.value.Seq)
	s.decide(slot, inst.value, out)
}

// handleLearn handles decisions from another node. If this node was proposing in such a slot, it
// stops. It then also announces the decision if the message is a reply, which the other nodes have not received.
func (s *synod) handleLearn(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	learned := 0
	for range body.voteCount {
		v := body.nextVote()
		if !v.chosen || s.isChosen(v.slot) || !s.isInReach(v.slot, m.From, out) {
			continue
		}
		learned++
		out.Fire(ruleLearn, learnNew, m.From, v.entry.Term, uint32(v.slot), v.entry.Seq)
		wasProposing := s.proposerStateAt(v.slot) != nil
		s.decide(v.slot, v.entry, out)
		if wasProposing && m.Flags&consensus.FlagReply != 0 {
			to := s.nodes
			to.Remove(m.From)
			s.announce(v.slot, s.log.entryAt(v.slot), to, passOnLearned, out)
		}
	}
	s.executeAndPropose(out)
	if learned > 0 && body.commit > s.commit { // the sender knows more decisions
		s.fire(out, ruleAsk, askSent, m.From, uint32(s.firstUnchosen()))
		s.askForChosen(m.From, s.highestSeenSlot(), Snapshot{}, out)
	}
}

// decide stores that a value is chosen in a slot. It ends the node's own proposal there.
// Requests for the slot get their response; commands that lost it get another slot.
func (s *synod) decide(slot consensus.Index, v consensus.Entry, out *consensus.Effects) {
	if !s.learn(slot, v, out) {
		return
	}
	s.dropProposal(slot)
	s.updateRequestsForSlot(slot, s.log.entryAt(slot), out)
}

// executeAndPropose follows every step that may have decided a slot. It executes decisions,
// deletes the state of decided slots, and proposes waiting commands.
func (s *synod) executeAndPropose(out *consensus.Effects) {
	s.executeChosen(out)
	s.forgetDecided(out)
	s.proposePendingRequests(out)
}

// forgetDecided: a node deletes its promises and accepted proposals in decided slots, because it
// replies to requests there with the decision (Paxos Made Moderately Complex, section 4.2).
func (s *synod) forgetDecided(out *consensus.Effects) {
	decidedCount := int(s.commit - s.baseSlot)
	if decidedCount == 0 {
		return
	}
	storedCount := min(decidedCount, len(s.openSlots))
	hadPromises := slices.ContainsFunc(s.openSlots[:storedCount], func(inst instance) bool { return inst.promisedBallot > 0 })
	s.openSlots = slices.Delete(s.openSlots, 0, storedCount)
	s.baseSlot = s.commit
	if hadPromises {
		s.fire(out, ruleForget, onlyOutcome, consensus.None, uint32(s.baseSlot)-uint32(decidedCount)+1, uint32(s.baseSlot))
	}
}

// announce sends the chosen value of a slot to a set of nodes. The outcome belongs to rulePassOn.
func (s *synod) announce(slot consensus.Index, v consensus.Entry, to consensus.NodeSet, outcome uint8, out *consensus.Effects) {
	if s.disabledRules.Has(rulePassOn) {
		out.Fire(rulePassOn, passOnOff, v.Client, v.Term, uint32(slot))
		return
	}
	b := appendDecision(out.Buffer(), s.commit, slot, v)
	if s.broadcast(to, consensus.Message{Kind: KindLearn, Term: v.Term, Flags: payloadFlag(v)}, b, out) > 0 {
		out.Fire(rulePassOn, outcome, v.Client, v.Term, uint32(slot), v.Seq)
	}
}

// startLearnTimer starts the learn timer with a random duration, from half to one and a half of the
// interval, so that the nodes do not all ask at once.
func (s *synod) startLearnTimer(out *consensus.Effects) {
	out.SetTimer(LearnTimer, s.opt.learnInterval/2+consensus.Duration(s.rand.Below(int64(s.opt.learnInterval))))
}

// emptyProbesMax limits the wait before a proposer tries a slot again in which it has found no value. The
// wait doubles each time, up to 2^(emptyProbesMax+1) ticks.
const emptyProbesMax = 5

// findMissedDecisions: a node that may have missed a decision asks the others in turn. If no node
// knows, a proposer finds out with a proposal of its own, which must adopt a value that may
// have been chosen (section 2.3, last paragraph).
func (s *synod) findMissedDecisions(out *consensus.Effects) {
	s.askNextPeer(out)
	lastBlocking := s.lastBlockingSlot()
	for i := 0; i < len(s.openSlots); i++ {
		slot := s.baseSlot + consensus.Index(i+1)
		s.probeIfIdle(slot, slot <= lastBlocking, out)
	}
	s.executeAndPropose(out)
}

func (s *synod) askNextPeer(out *consensus.Effects) {
	if len(s.peers) == 0 {
		return
	}
	peer := s.peers[s.nextPeerToAsk%len(s.peers)]
	s.nextPeerToAsk = (s.nextPeerToAsk + 1) % len(s.peers)
	s.fire(out, ruleAsk, askSent, peer, uint32(s.firstUnchosen()))
	s.askForChosen(peer, s.highestSeenSlot(), Snapshot{}, out)
}

// probeIfIdle counts a tick of the learn timer for an open slot. If the slot has been idle for long, a proposer starts
// a proposal there. fillsGap means that a later command waits for the slot, so the proposal may be a no-op.
func (s *synod) probeIfIdle(slot consensus.Index, fillsGap bool, out *consensus.Effects) {
	inst := s.ensureInstance(slot)
	inst.idleTicks++
	mayHaveValue := inst.highestBallot > 0 || inst.mayBeDecided
	isIdle := inst.idleTicks >= 2<<inst.emptyProbes // see emptyProbesMax
	switch {
	case s.isChosen(slot) || s.proposerStateAt(slot) != nil:
		return
	case !mayHaveValue && !fillsGap:
		return
	case !s.isProposer() || len(s.proposerStates) >= s.opt.windowSlots || !isIdle:
		return
	case s.rand.Uint64()&1 == 0: // so that two nodes rarely try at the same time
		return
	}
	inst.idleTicks = 0
	inst.mayBeDecided = false
	s.probeSlot(slot, fillsGap, mayHaveValue, out)
}

// probeSlot starts a proposal without a client's value: to fill a gap, or to find out whether a value is chosen.
func (s *synod) probeSlot(slot consensus.Index, fillsGap, mayHaveValue bool, out *consensus.Effects) {
	if fillsGap && s.disabledRules.Has(ruleFillGaps) {
		s.fire(out, ruleFillGaps, fillOff, consensus.None, uint32(slot))
		fillsGap = false
	}
	switch {
	case fillsGap:
		s.fire(out, ruleFillGaps, fillStarts, consensus.None, uint32(slot))
		s.propose(proposerState{slot: slot, fillsGap: true}, out)
	case mayHaveValue && s.disabledRules.Has(ruleFindOut):
		s.fire(out, ruleFindOut, findOutOff, consensus.None, uint32(slot))
	case mayHaveValue:
		s.fire(out, ruleFindOut, findOutStarts, consensus.None, uint32(slot))
		s.propose(proposerState{slot: slot}, out)
	}
}

// lastBlockingSlot returns the slot before the last chosen command that waits for execution, or 0.
// That command can be executed only after all slots up to the result are decided.
func (s *synod) lastBlockingSlot() (last consensus.Index) {
	if !s.isLearner {
		return 0
	}
	for i := range s.pendingRequests {
		if w := &s.pendingRequests[i]; !w.hasFixedSlot && w.slot > s.commit && s.isChosen(w.slot) {
			last = max(last, w.slot-1)
		}
	}
	return last
}

// highestSeenSlot returns the highest slot in which this node has seen a ballot, or at least the commit index.
func (s *synod) highestSeenSlot() consensus.Index {
	for i := len(s.openSlots) - 1; i >= 0; i-- {
		slot := s.baseSlot + consensus.Index(i+1)
		if s.openSlots[i].highestBallot > 0 || s.isChosen(slot) {
			return slot
		}
	}
	return s.commit
}

// replyToAsk sends a node the decisions that it missed, and stores which slots that node has
// seen.
func (s *synod) replyToAsk(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	for slot := s.firstUnchosen(); slot <= min(body.highestSlot, s.commit+aheadMax); slot++ {
		s.ensureInstance(slot).mayBeDecided = true
	}
	if n := s.sendChosen(m.From, body, out); n > 0 {
		s.fire(out, ruleAsk, askAnswered, m.From, uint32(body.slot), uint32(n))
	}
}
