package paxos

import (
	"slices"

	"parley/consensus"
)

// fillWindow proposes in the next slots of the window: first the values that phase 1 found, with
// no-ops in the gaps, then the clients' commands. It returns the number of proposals.
func (m *multi) fillWindow(out *consensus.Effects) (proposed int) {
	if m.role != Leader {
		return 0
	}
	// The window begins after the commit index, which can advance inside the loop.
	for m.nextSlot <= min(max(m.commit, m.inheritedCommit)+consensus.Index(m.opt.windowSlots), SlotMax) {
		slot := m.nextSlot
		m.dropRecoveredBefore(slot)
		if m.isChosen(slot) { // phase 1 reported that it is chosen
			m.nextSlot++
			continue
		}
		earlierAcks, value, ok := m.pickValue(slot, out)
		if !ok {
			if len(m.recoveredVotes) == 0 {
				return proposed
			}
			m.nextSlot++ // the gap stays open
			continue
		}
		m.nextSlot++
		m.startPhase2(slot, value, earlierAcks, out)
		proposed++
	}
	return proposed
}

// pickValue chooses a slot's value. The leader must propose the value that phase 1 found there (Paxos Made Simple,
// section 2.2, P2c). An empty slot before such a slot gets a no-op (section 3). All other slots are free for clients.
// The result earlierAcks has the acceptors of earlier ballots, which count only if ruleOneBallot is off.
// ok is false if there is nothing to propose in the slot.
func (m *multi) pickValue(
	slot consensus.Index, out *consensus.Effects,
) (earlierAcks consensus.NodeSet, value consensus.Entry, ok bool) {
	if len(m.recoveredVotes) > 0 {
		recovered := &m.recoveredVotes[0]
		e := &recovered.entry
		switch {
		case recovered.slot > slot && m.disabledRules.Has(ruleFillGaps):
			m.fire(out, ruleFillGaps, fillOff, consensus.None, uint32(slot))
			return earlierAcks, noop, false
		case recovered.slot > slot:
			m.fire(out, ruleFillGaps, fillNoop, consensus.None, uint32(slot), uint32(recovered.slot))
			return earlierAcks, noop, true
		case !m.disabledRules.Has(ruleAdopt):
			m.fire(out, ruleAdopt, adoptRequired, e.Client, uint32(slot), uint32(e.Term), e.Seq)
			if m.disabledRules.Has(ruleOneBallot) {
				earlierAcks = recovered.acceptedBy
			}
			return earlierAcks, *e, true
		}
		m.fire(out, ruleAdopt, adoptOff, e.Client, uint32(slot), uint32(e.Term), e.Seq)
	}

	if len(m.recoveredVotes) == 0 && slot < m.takeoverSlot && (m.opt.readIndex || m.opt.fencing) && !m.disabledRules.Has(ruleFillGaps) {
		// The gap lies before a slot that is known to be chosen. Reads and the fence cannot wait for a write to fill it.
		m.fire(out, ruleFillGaps, fillNoop, consensus.None, uint32(slot), uint32(m.takeoverSlot))
		return earlierAcks, noop, true
	}
	if len(m.recoveredVotes) == 0 && m.needsFence() {
		return earlierAcks, noop, m.tryFence(slot, out)
	}

	if command, found := m.assignRequest(slot, out); found {
		return earlierAcks, command, true
	}
	return earlierAcks, noop, len(m.recoveredVotes) > 0 // a no-op replaces a recovered value that was not adopted
}

// assignRequest gives the slot to the oldest request that has none, and returns that request as a value.
func (m *multi) assignRequest(slot consensus.Index, out *consensus.Effects) (value consensus.Entry, found bool) {
	for i := range m.pendingRequests {
		if w := &m.pendingRequests[i]; w.slot == 0 {
			w.slot = slot
			m.fire(out, ruleRequest, requestTaken, w.client, uint32(slot), w.seq)
			return consensus.Entry{Client: w.client, Seq: w.seq, Command: w.command}, true
		}
	}
	return noop, false
}

// startPhase2 is phase 2a for one slot: the leader accepts the value itself and asks all
// others to accept it. The message also carries the leader's commit index.
func (m *multi) startPhase2(slot consensus.Index, v consensus.Entry, earlierAcks consensus.NodeSet, out *consensus.Effects) {
	v.Term = m.ballot
	m.storeAccepted(slot, v, out)
	m.fire(out, ruleAccept, onlyOutcome, v.Client, uint32(slot), v.Seq, uint32(m.quorums.phase2))
	m.broadcastAccept(m.nodes, slot, v, out)
	if earlierAcks.Len() > 0 {
		m.fire(out, ruleOneBallot, oneBallotOffRecovered, v.Client, uint32(slot), uint32(earlierAcks.Len()))
	}
	m.openSlots = append(m.openSlots, openSlot{slot: slot, acceptedBy: earlierAcks.Union(consensus.SetOf(m.id))})
	m.tryEndPhase2(len(m.openSlots)-1, out)
}

// broadcastAccept sends an accept request to the other nodes of a set, and returns their number.
func (m *multi) broadcastAccept(to consensus.NodeSet, slot consensus.Index, v consensus.Entry, out *consensus.Effects) int {
	request := consensus.Message{Kind: KindAccept, Term: m.ballot, Flags: payloadFlag(v)}
	b := appendAccept(out.Buffer(), slot, m.commit, v)
	if slot == m.fence.Slot { // also an earlier leader's fence, which may have reached no quorum yet
		b = appendNumber(b, uint32(m.fence.Ballot))
	}
	return m.broadcast(to, request, b, out)
}

// handleAccept handles an accept request, phase 2b: an acceptor accepts the value unless it has
// promised a higher ballot (Paxos Made Simple, section 2.2, phase 2 (b)).
func (m *multi) handleAccept(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	m.highestBallot = max(m.highestBallot, msg.Term)
	if refused := m.refuseAccept(msg, body.slot, m.promisedBallot, out); refused {
		return
	}
	m.followLeader(msg, out)
	m.storeFence(body.fence, out)
	v := withBallot(body.value, msg.Term)
	switch {
	case body.slot <= m.snapshot.Slot:
		// This is as good as accepting: every later promise of this node says that the slot is chosen.
		out.Fire(ruleCompact, compactAcknowledges, msg.From, msg.Term, uint32(body.slot))
	case m.isChosen(body.slot) && !sameValue(m.log.entryAt(body.slot), v):
		m.sendChosen(msg.From, &messageBody{slot: body.slot}, out)
		return
	case m.isChosen(body.slot):
		out.Fire(ruleAccepted, acceptedAgain, msg.From, msg.Term, uint32(body.slot))
	case body.slot > m.commit+aheadMax:
		m.fire(out, ruleTooFarAhead, onlyOutcome, msg.From, uint32(body.slot), uint32(m.commit+aheadMax))
		m.learnUpToCommit(msg, body.commit, out)
		return
	default:
		m.acceptValue(msg, body.slot, v, out)
	}
	const flags = consensus.FlagReply | consensus.FlagYes
	reply := consensus.Message{From: m.id, To: msg.From, Kind: KindAccepted, Term: msg.Term, Flags: flags}
	out.Send(reply, appendAccepted(out.Buffer(), body.slot))
	m.learnUpToCommit(msg, body.commit, out)
}

// acceptValue stores a proposal, unless the acceptor has it already.
func (m *multi) acceptValue(msg *consensus.Message, slot consensus.Index, v consensus.Entry, out *consensus.Effects) {
	if stored := m.log.entryAt(slot); stored.Term == v.Term && sameValue(stored, v) {
		out.Fire(ruleAccepted, acceptedAgain, msg.From, msg.Term, uint32(slot))
		return
	}
	m.raisePromise(msg, slot, out)
	m.storeAccepted(slot, withCopiedCommand(v), out)
	out.Fire(ruleAccepted, acceptedNew, msg.From, msg.Term, uint32(slot))
}

// raisePromise: an acceptor that accepts a proposal also promises its ballot. Otherwise an
// acceptor that missed the prepare request could later accept a lower ballot (Lamport's
// Paxos.tla, action Phase2b). In Paxos Made Moderately Complex, Figure 4, an
// acceptor accepts only the ballot that it has promised.
func (m *multi) raisePromise(msg *consensus.Message, slot consensus.Index, out *consensus.Effects) {
	oldPromise := m.promisedBallot
	if msg.Term <= oldPromise {
		return
	}
	if m.disabledRules.Has(ruleAcceptRaises) {
		out.Fire(ruleAcceptRaises, raisesOff, msg.From, msg.Term, uint32(slot), uint32(oldPromise))
		return
	}
	m.setPromisedBallot(msg.Term, out)
	out.Fire(ruleAcceptRaises, raisesDone, msg.From, msg.Term, uint32(slot), uint32(oldPromise))
}

// countAccepted handles the reply that an acceptor has accepted the leader's
// proposal in a slot.
func (m *multi) countAccepted(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	if m.role != Leader || msg.Term != m.ballot || body.slot >= m.nextSlot {
		out.Fire(ruleStale, onlyOutcome, msg.From, msg.Term, uint32(body.slot))
		return
	}
	m.raiseMatchSlot(msg.From, body.slot, out)
	i := m.findOpenSlot(body.slot)
	if i < 0 || m.openSlots[i].acceptedBy.Has(msg.From) {
		return // chosen already, or a duplicate
	}
	open := &m.openSlots[i]
	open.acceptedBy.Add(msg.From)
	acceptorCount := m.quorums.countAcceptors(open.acceptedBy)
	m.fire(out, ruleChosen, chosenCounted, msg.From, uint32(body.slot), uint32(acceptorCount), uint32(m.quorums.phase2))
	if chosen := m.tryEndPhase2(i, out); chosen {
		m.fillWindow(out)
	}
}

// raiseMatchSlot records that a peer has accepted a slot, if that is its highest one so far.
func (m *multi) raiseMatchSlot(from consensus.NodeID, slot consensus.Index, out *consensus.Effects) {
	for i, peer := range m.peers {
		if peer == from && slot > m.matchSlots[i] {
			m.matchSlots[i] = slot
			m.noteProgress(i, out)
		}
	}
}

// findOpenSlot returns the position of a slot in openSlots, or -1.
func (m *multi) findOpenSlot(slot consensus.Index) int {
	return slices.IndexFunc(m.openSlots, func(open openSlot) bool { return open.slot == slot })
}

// tryEndPhase2: the value of openSlots[i] is chosen once a quorum has accepted it with the leader's ballot. The leader's
// next message announces that to the others. If the rule is off, the leader's own acceptance is enough. The result
// reports whether the value is chosen.
func (m *multi) tryEndPhase2(i int, out *consensus.Effects) bool {
	open := m.openSlots[i]
	acceptorCount := m.quorums.countAcceptors(open.acceptedBy)
	outcome := chosenQuorum
	if acceptorCount < m.quorums.phase2 {
		if !m.disabledRules.Has(ruleChosen) {
			return false
		}
		outcome = chosenOff
	}
	v := m.log.entryAt(open.slot)
	m.fire(out, ruleChosen, outcome, v.Client, uint32(open.slot), uint32(acceptorCount), uint32(m.quorums.phase2), v.Seq)
	m.openSlots = slices.Delete(m.openSlots, i, i+1)
	oldCommit := m.commit
	m.learn(open.slot, v, out)
	m.executeChosen(out)
	if m.opt.announceAtOnce && m.commit > oldCommit {
		m.broadcast(m.nodes, consensus.Message{Kind: KindLearn, Term: m.ballot}, appendLearn(out.Buffer(), m.commit), out)
		m.fire(out, ruleAnnounce, onlyOutcome, consensus.None, uint32(m.commit))
	}
	return true
}

// handleHeartbeatTimer does the periodic work of a leader.
func (m *multi) handleHeartbeatTimer(out *consensus.Effects) {
	if leads := m.checkQuorum(out); !leads {
		return
	}
	out.SetTimer(HeartbeatTimer, m.opt.heartbeatInterval)
	m.sendHeartbeat(out)
	m.resendOverdueAccepts(out)
	m.catchUp(out)
}

// resendOverdueAccepts repeats the accept requests that were already open at the last heartbeat, and marks the others
// as overdue for the next one.
func (m *multi) resendOverdueAccepts(out *consensus.Effects) {
	for i := range m.openSlots {
		open := &m.openSlots[i]
		if !open.overdue {
			open.overdue = true
			continue
		}
		v := m.log.entryAt(open.slot)
		receivers := m.broadcastAccept(m.nodes.Minus(open.acceptedBy), open.slot, v, out)
		m.fire(out, ruleRetransmit, retransmitAccept, consensus.None, uint32(open.slot), uint32(receivers))
	}
}

// sendHeartbeat sends the regular heartbeats. They ask for replies only to renew a lease, or if reads wait for some.
func (m *multi) sendHeartbeat(out *consensus.Effects) {
	m.fire(out, ruleHeartbeat, heartbeatSent, consensus.None, uint32(m.commit))
	round := uint32(0)
	if m.opt.leaderLease || len(m.pendingReads) > 0 {
		m.beginRound(out)
		round = m.round
	}
	m.broadcastHeartbeat(round, out)
}

// broadcastHeartbeat sends a heartbeat to all other nodes. They acknowledge it unless round is 0.
func (m *multi) broadcastHeartbeat(round uint32, out *consensus.Effects) {
	b := appendHeartbeat(out.Buffer(), m.commit)
	if round > 0 {
		b = appendNumber(b, round)
	}
	m.broadcast(m.nodes, consensus.Message{Kind: KindHeartbeat, Term: m.ballot}, b, out)
}

// noteProgress notes the highest slot that a peer has accepted.
func (m *multi) noteProgress(peerIndex int, out *consensus.Effects) {
	out.Note(consensus.Note{
		Kind: consensus.NoteProgress, Peer: m.peers[peerIndex], A: uint32(m.nextSlot), B: uint32(m.matchSlots[peerIndex]),
	})
}
