package paxos

import (
	"slices"

	"parley/consensus"
)

// countForLearner: if acceptors tell the learners what they accept, a learner detects by
// itself that a quorum has accepted the same proposal (section 2.3). If the rule of one
// ballot is off, it counts acceptors of all ballots.
func (s *synod) countForLearner(slot consensus.Index, acceptor consensus.NodeID, v consensus.Entry, out *consensus.Effects) {
	in := s.instance(slot)
	countsAllBallots := s.off.Has(ruleOneBallot)
	if v.Term > in.value.Term {
		in.value = withCopiedCommand(v)
		if !countsAllBallots {
			in.tally = consensus.NodeSet{}
		}
	}
	if v.Term < in.value.Term {
		if !countsAllBallots {
			s.fireBallot(out, ruleOneBallot, oneBallotStale, acceptor, v.Term, uint32(slot), uint32(in.value.Term))
			return
		}
		s.fireBallot(out, ruleOneBallot, oneBallotOff, acceptor, v.Term, uint32(slot), uint32(in.value.Term))
	}
	in.tally.Add(acceptor)
	have := s.quorums.count(in.tally)
	outcome := chosenQuorum
	if have < s.quorums.phase2 {
		if !s.off.Has(ruleChosen) {
			return
		}
		outcome = chosenOff
	}
	s.fireBallot(out, ruleChosen, outcome, in.value.Client, in.value.Term, uint32(slot), uint32(have), uint32(s.quorums.phase2), in.value.Seq)
	s.decide(slot, in.value, out)
}

// handleLearn handles decisions from another node. If this node was proposing in such a slot, it
// stops. It also announces the decision, unless the message is an announcement to all.
func (s *synod) handleLearn(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	learned := 0
	for range body.count {
		v := body.nextVote()
		if !v.chosen || s.isChosen(v.slot) || !s.isInReach(v.slot, m.From, out) {
			continue
		}
		learned++
		s.fireBallot(out, ruleLearn, learnNew, m.From, v.entry.Term, uint32(v.slot), v.entry.Seq)
		wasProposing := s.proposal(v.slot) != nil
		s.decide(v.slot, v.entry, out)
		if wasProposing && m.Flags&consensus.FlagReply != 0 {
			to := s.nodes
			to.Remove(m.From)
			s.announce(v.slot, s.log.at(v.slot), to, passOnHeard, out)
		}
	}
	s.settleAndPropose(out)
	if learned > 0 && body.commit > s.commit { // the sender knows more decisions
		s.fire(out, ruleAsk, askAsked, m.From, uint32(s.firstUnchosen()))
		s.ask(m.From, s.highestSlot(), out)
	}
}

// decide stores that a value is chosen in a slot. It ends the node's own proposal there.
// Requests for the slot get their answer; commands that lost it get another slot.
func (s *synod) decide(slot consensus.Index, v consensus.Entry, out *consensus.Effects) {
	if !s.learn(slot, v, out) {
		return
	}
	s.dropProposal(slot)
	s.updateWaiting(slot, s.log.at(slot), out)
}

// settleAndPropose follows every step that may have decided a slot. It executes decisions,
// deletes the state of decided slots, and proposes waiting commands.
func (s *synod) settleAndPropose(out *consensus.Effects) {
	s.settle(out)
	s.forget(out)
	s.proposeWaiting(out)
}

// forget: a node deletes its promises and accepted proposals in decided slots, because it
// replies to requests there with the decision (Paxos Made Moderately Complex, section 4.2).
func (s *synod) forget(out *consensus.Effects) {
	decided := int(s.commit - s.base)
	if decided == 0 {
		return
	}
	stored := min(decided, len(s.open))
	hadPromises := slices.ContainsFunc(s.open[:stored], func(in instance) bool { return in.promised > 0 })
	s.open = slices.Delete(s.open, 0, stored)
	s.base = s.commit
	if hadPromises {
		s.fire(out, ruleForget, 0, consensus.None, uint32(s.base)-uint32(decided)+1, uint32(s.base))
	}
}

// announce sends the chosen value of a slot to a set of nodes. The outcome belongs to rulePassOn.
func (s *synod) announce(slot consensus.Index, v consensus.Entry, to consensus.NodeSet, outcome uint8, out *consensus.Effects) {
	if s.off.Has(rulePassOn) {
		s.fireBallot(out, rulePassOn, passOnOff, v.Client, v.Term, uint32(slot))
		return
	}
	b := appendDecision(out.Buffer(), s.commit, slot, v)
	if s.broadcast(to, consensus.Message{Kind: KindLearn, Term: v.Term, Flags: payloadFlag(v)}, b, out) > 0 {
		s.fireBallot(out, rulePassOn, outcome, v.Client, v.Term, uint32(slot), v.Seq)
	}
}

// announceTo sends the chosen value of a slot to one node.
func (s *synod) announceTo(peer consensus.NodeID, slot consensus.Index, v consensus.Entry, flags consensus.MessageFlags, out *consensus.Effects) {
	b := appendDecision(out.Buffer(), s.commit, slot, v)
	out.Send(consensus.Message{From: s.id, To: peer, Kind: KindLearn, Term: v.Term, Flags: flags | payloadFlag(v)}, b)
}

// waitToAsk starts the learn timer with a random part, from half to one and a half of the
// interval, so that the nodes do not all ask at once.
func (s *synod) waitToAsk(out *consensus.Effects) {
	out.Set(LearnTimer, s.opt.learn/2+consensus.Duration(s.rand.Below(int64(s.opt.learn))))
}

// emptyProbesMax limits the wait before a proposer tries a slot again in which it has found no value. The
// wait doubles each time, up to 2^(emptyProbesMax+1) ticks.
const emptyProbesMax = 5

// findOut: a node that may have missed a decision asks the others in turn. If no node
// knows, a proposer finds out with a proposal of its own, which must adopt a value that may
// have been chosen (section 2.3, last paragraph).
func (s *synod) findOut(out *consensus.Effects) {
	if len(s.peers) > 0 {
		peer := s.peers[s.askNext%len(s.peers)]
		s.askNext = (s.askNext + 1) % len(s.peers)
		s.fire(out, ruleAsk, askAsked, peer, uint32(s.firstUnchosen()))
		s.ask(peer, s.highestSlot(), out)
	}
	blocked := s.blockingSlot()
	for i := 0; i < len(s.open); i++ {
		slot := s.base + consensus.Index(i+1)
		s.probeIfIdle(slot, slot <= blocked, out)
	}
	s.settleAndPropose(out)
}

// probeIfIdle counts a tick of the learn timer for an open slot. If the slot has been idle for long, a proposer starts
// a proposal there. With fill, a later command waits for the slot, so the proposal may be a no-op.
func (s *synod) probeIfIdle(slot consensus.Index, fill bool, out *consensus.Effects) {
	in := s.instance(slot)
	in.idle++
	used := in.highestSeen > 0 || in.mayBeDecided
	switch {
	case s.isChosen(slot) || s.proposal(slot) != nil || !used && !fill:
		return
	case !s.isProposer() || len(s.proposals) >= s.opt.window || in.idle < 2<<in.emptyProbes:
		return
	case s.rand.Uint64()&1 == 0: // so that two nodes rarely try at the same time
		return
	}
	in.idle, in.mayBeDecided = 0, false
	if fill && s.off.Has(ruleFillGaps) {
		s.fire(out, ruleFillGaps, fillOff, consensus.None, uint32(slot))
		fill = false
	}
	switch {
	case fill:
		s.fire(out, ruleFillGaps, fillStarts, consensus.None, uint32(slot))
		s.propose(proposal{slot: slot, fill: true}, out)
	case used && s.off.Has(ruleFindOut):
		s.fire(out, ruleFindOut, findOutOff, consensus.None, uint32(slot))
	case used:
		s.fire(out, ruleFindOut, findOutStarts, consensus.None, uint32(slot))
		s.propose(proposal{slot: slot}, out)
	}
}

// blockingSlot returns the last open slot before a chosen command that a client waits for, or 0.
// The command can be executed only after that slot is decided.
func (s *synod) blockingSlot() (last consensus.Index) {
	if !s.executes {
		return 0
	}
	for i := range s.waiting {
		if w := &s.waiting[i]; !w.fixed && w.slot > s.commit && s.isChosen(w.slot) {
			last = max(last, w.slot-1)
		}
	}
	return last
}

// highestSlot returns the highest slot that this node has seen.
func (s *synod) highestSlot() consensus.Index {
	for i := len(s.open) - 1; i >= 0; i-- {
		slot := s.base + consensus.Index(i+1)
		if s.open[i].highestSeen > 0 || s.isChosen(slot) {
			return slot
		}
	}
	return s.commit
}

// answerAsk sends a node the decisions that it missed, and stores which slots that node has
// seen.
func (s *synod) answerAsk(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	for slot := s.firstUnchosen(); slot <= min(body.top, s.commit+AheadMax); slot++ {
		s.instance(slot).mayBeDecided = true
	}
	if n := s.sendChosen(m.From, body, out); n > 0 {
		s.fire(out, ruleAsk, askAnswered, m.From, uint32(body.slot), uint32(n))
	}
}
