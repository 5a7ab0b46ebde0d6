package paxos

import (
	"slices"

	"parley/consensus"
	"parley/internal/threshold"
)

// startPhase1: a node that gets no message from a leader tries to become the leader. It chooses a
// ballot higher than all that it has seen, and asks for promises for all slots from the
// first one that it does not know to be chosen (Paxos Made Simple, section 3; a scout in
// Paxos Made Moderately Complex).
func (m *multi) startPhase1(out *consensus.Effects) {
	unique := !m.disabledRules.Has(ruleUniqueBallots)
	ballot := nextBallot(max(m.promisedBallot, m.highestBallot), m.id, unique)
	m.resetElectionTimer(out)
	if ballot == 0 {
		m.fire(out, ruleUniqueBallots, uniqueExhausted, consensus.None)
		return
	}
	out.SetLeader(&m.leader, consensus.None)
	out.SetTally(&m.promisedBy, consensus.NodeSet{})
	m.setPromisedBallot(ballot, out)
	out.SetRole(&m.role, Proposer)
	m.ballot = ballot
	m.incomingSnapshot = incomingSnapshot{} // its sender may be gone
	m.recoveredVotes = m.recoveredVotes[:0]
	m.preparedFrom = m.firstUnchosen()
	m.inheritedCommit = m.commit
	m.fire(out, rulePrepare, onlyOutcome, consensus.None, uint32(m.preparedFrom), uint32(m.quorums.phase1))
	if !unique {
		m.fire(out, ruleUniqueBallots, uniqueOff, consensus.None, uint32(m.preparedFrom))
	}
	m.broadcast(m.nodes, consensus.Message{Kind: KindPrepare, Term: ballot}, appendPrepare(out.Buffer(), m.preparedFrom), out)
	m.countOwnPromise(out)
	m.tryEndPhase1(out)
}

// countOwnPromise counts the proposer's own promise, with the proposals that it has accepted.
func (m *multi) countOwnPromise(out *consensus.Effects) {
	out.SetTally(&m.promisedBy, consensus.SetOf(m.id))
	for slot := m.preparedFrom; slot <= m.log.lastSlot; slot++ {
		if e := m.log.entryAt(slot); e.Term > 0 && !m.isChosen(slot) {
			m.considerVote(m.id, slot, e, out)
		}
	}
}

// resendPrepare repeats the request to the nodes that have not replied.
func (m *multi) resendPrepare(out *consensus.Effects) {
	prepare := consensus.Message{Kind: KindPrepare, Term: m.ballot}
	receivers := m.broadcast(m.nodes.Minus(m.promisedBy), prepare, appendPrepare(out.Buffer(), m.preparedFrom), out)
	m.fire(out, ruleRetransmit, retransmitPrepare, consensus.None, uint32(m.preparedFrom), uint32(receivers))
	m.resetElectionTimer(out)
}

// handlePrepare handles a prepare request, phase 1b: an acceptor promises to ignore lower ballots
// in all slots, and reports the proposals that it has accepted. It rejects the request if
// it has promised a higher ballot. It need not report all chosen values: its commit
// index is enough to keep the proposer from proposing in those slots (Paxos Made Moderately Complex,
// section 4.2).
func (m *multi) handlePrepare(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	m.highestBallot = max(m.highestBallot, msg.Term)

	if msg.Term < m.promisedBallot {
		out.Fire(ruleKeepPromise, keepRefusedPrepare, msg.From, msg.Term, uint32(body.slot), uint32(m.promisedBallot))
		m.sendNack(msg, body.slot, m.promisedBallot, phaseOne, out)
		return
	}
	if msg.Term > m.promisedBallot && m.isBoundByLease(msg.From, out) {
		return
	}

	// An equal ballot is answered too, because the first promise may have been lost.
	outcome := promiseAgain
	if msg.Term > m.promisedBallot {
		outcome = promiseGiven
		if m.role != Acceptor {
			m.preempt(msg.Term, msg.From, out)
		} else {
			m.resetElectionTimer(out)
		}
		out.SetLeader(&m.leader, consensus.None)
		m.setPromisedBallot(msg.Term, out)
	}

	commit := m.reportedCommit(msg.From, body.slot, out)
	reply, voteCount := m.buildPromise(body.slot, commit, out)
	if voteCount > 0 && outcome == promiseGiven {
		outcome = promiseWithVotes
	}
	out.Fire(rulePromise, outcome, msg.From, msg.Term, uint32(body.slot), uint32(voteCount))

	// A promise that is too long is dropped, never shortened. If it left out an accepted
	// proposal, the proposer could replace a value that is already chosen.
	reply.To, reply.Term = msg.From, msg.Term
	if len(reply.Data) <= consensus.MessageMax {
		out.Send(reply, reply.Data)
	}
}

// buildPromise returns a promise that reports the accepted proposals from a slot on, and their number. The caller sets
// the receiver and the ballot.
func (m *multi) buildPromise(first, commit consensus.Index, out *consensus.Effects) (promise consensus.Message, voteCount int) {
	b := appendPromise(out.Buffer(), first, commit)
	commandBytes := 0
	flags := consensus.FlagReply | consensus.FlagYes
	for slot := max(first, m.log.base+1); slot <= m.log.lastSlot; slot++ {
		if slot <= m.commit && (voteCount >= threshold.Of(learnValuesMax, 2) || commandBytes >= learnBytesMax) {
			slot = m.commit // skip the other chosen values
			continue
		}
		e := m.log.entryAt(slot)
		if e.Term == 0 {
			continue
		}
		b = appendVote(b, vote{slot: slot, entry: e, chosen: m.isChosen(slot)})
		voteCount++
		commandBytes += len(e.Command)
		flags |= payloadFlag(e)
	}
	b = setVoteCount(b, KindPromise, voteCount)
	if m.fence.Ballot > 0 {
		b = appendNumber(appendIndex(b, m.fence.Slot), uint32(m.fence.Ballot))
	}
	return consensus.Message{From: m.id, Kind: KindPromise, Flags: flags, Data: b}, voteCount
}

// countPromise handles a promise, with the accepted proposals that it reports.
func (m *multi) countPromise(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	if m.role != Proposer || msg.Term != m.ballot || body.slot != m.preparedFrom {
		out.Fire(ruleStale, onlyOutcome, msg.From, msg.Term, uint32(body.slot))
		return
	}
	if m.promisedBy.Has(msg.From) {
		return // a duplicate
	}
	promises := m.promisedBy
	promises.Add(msg.From)
	out.SetTally(&m.promisedBy, promises)
	m.fire(out, rulePhase1Quorum, quorumCounted, msg.From,
		uint32(m.preparedFrom), uint32(m.quorums.countAcceptors(promises)), uint32(m.quorums.phase1))
	m.inheritedCommit = max(m.inheritedCommit, body.commit)
	m.storeFence(body.fence, out)
	m.collectVotes(msg.From, body, out)
	m.executeChosen(out)
	m.tryEndPhase1(out)
}

// collectVotes learns the chosen values that a promise reports, and considers its other proposals.
func (m *multi) collectVotes(from consensus.NodeID, body *messageBody, out *consensus.Effects) {
	for range body.voteCount {
		v := body.nextVote()
		switch {
		case v.slot < m.preparedFrom: // not asked for
		case v.chosen && m.isChosen(v.slot): // nothing new
		case v.chosen && m.learn(v.slot, v.entry, out):
			out.Fire(ruleLearn, learnNew, from, v.entry.Term, uint32(v.slot), v.entry.Seq)
		default:
			// This includes a chosen value that is too far ahead to store. The promise counts toward the quorum, so
			// dropping its vote would make the slot look free.
			m.considerVote(from, v.slot, v.entry, out)
		}
	}
}

// considerVote handles a proposal that an acceptor has reported. It keeps the slot's proposal with the highest
// ballot, and the acceptors of its value.
func (m *multi) considerVote(from consensus.NodeID, slot consensus.Index, e consensus.Entry, out *consensus.Effects) {
	best := m.ensureRecoveredVote(slot)
	replaces := e.Term > best.entry.Term || m.disabledRules.Has(ruleAdoptHighest)
	if replaces && !sameValue(best.entry, e) {
		best.acceptedBy = consensus.NodeSet{}
	}
	m.adoptHighest(&best.entry, slot, from, e, out)
	if sameValue(best.entry, e) {
		best.acceptedBy.Add(from)
	}
}

// ensureRecoveredVote returns the element of recoveredVotes for a slot. It inserts an empty one if there is none.
func (m *multi) ensureRecoveredVote(slot consensus.Index) *recoveredVote {
	i := len(m.recoveredVotes)
	for i > 0 && m.recoveredVotes[i-1].slot >= slot {
		i--
	}
	if i == len(m.recoveredVotes) || m.recoveredVotes[i].slot != slot {
		m.recoveredVotes = slices.Insert(m.recoveredVotes, i, recoveredVote{slot: slot})
	}
	return &m.recoveredVotes[i]
}

// tryEndPhase1: the proposer becomes the leader once a quorum has promised. If the rule is
// off, one promise is enough.
func (m *multi) tryEndPhase1(out *consensus.Effects) {
	promiseCount := m.quorums.countAcceptors(m.promisedBy)
	outcome := quorumReached
	if promiseCount < m.quorums.phase1 {
		if !m.disabledRules.Has(rulePhase1Quorum) {
			return
		}
		outcome = quorumOff
	}
	m.fire(out, rulePhase1Quorum, outcome, consensus.None, uint32(m.preparedFrom), uint32(promiseCount), uint32(m.quorums.phase1))
	m.becomeLeader(out)
}

// becomeLeader: the distinguished proposer starts phase 2 in all slots. It proposes again
// the values that may have been chosen, fills the gaps between them, and serves the clients
// (Paxos Made Simple, section 3).
func (m *multi) becomeLeader(out *consensus.Effects) {
	out.SetRole(&m.role, Leader)
	out.SetLeader(&m.leader, m.id)
	m.leaderBallot = m.ballot

	// The slots up to inheritedCommit are chosen, and the promises need not have reported
	// their values. So the leader must not propose there.
	m.nextSlot = m.inheritedCommit + 1
	m.openSlots = m.openSlots[:0]
	m.stalledHeartbeats = 0

	m.matchSlots = append(m.matchSlots[:0], make([]consensus.Index, len(m.peers))...)
	m.ackedRounds = make([]uint32, len(m.peers))
	for i := range m.peers {
		m.noteProgress(i, out)
	}

	m.dropRecoveredBefore(m.nextSlot)
	m.dropFencedVotes(out)

	// Earlier leaders may have had values chosen up to takeoverSlot, so reads wait until that slot is applied.
	m.takeoverSlot = max(m.inheritedCommit, m.lastChosen())
	if n := len(m.recoveredVotes); n > 0 {
		m.takeoverSlot = max(m.takeoverSlot, m.recoveredVotes[n-1].slot)
	}

	outcome := onePhase1FoundValues
	if len(m.recoveredVotes) == 0 && m.inheritedCommit < m.preparedFrom {
		outcome = onePhase1NoValues
	}
	m.fire(out, ruleOnePhase1, outcome, consensus.None,
		uint32(m.preparedFrom), uint32(m.inheritedCommit), uint32(len(m.recoveredVotes)))

	out.CancelTimer(ElectionTimer)
	out.SetTimer(HeartbeatTimer, m.opt.heartbeatInterval)
	m.catchUp(out)
	proposed := m.fillWindow(out)
	if proposed == 0 || m.opt.leaderLease {
		m.sendHeartbeat(out)
	}
}

// dropRecoveredBefore removes the recovered votes of earlier slots.
func (m *multi) dropRecoveredBefore(slot consensus.Index) {
	for len(m.recoveredVotes) > 0 && m.recoveredVotes[0].slot < slot {
		m.recoveredVotes = slices.Delete(m.recoveredVotes, 0, 1)
	}
}

// catchUp: a new leader cannot execute anything until it has learned the values that were chosen earlier. It asks the
// acceptors in turn. If it gets no reply for a long time, it runs phase 1 again, because the nodes that know the values
// may be gone. That discards a partial snapshot, and they may merely be slow, so it waits twice as long each time.
func (m *multi) catchUp(out *consensus.Effects) {
	if m.commit >= m.inheritedCommit || len(m.peers) == 0 {
		m.catchUpRetries = 0
		return
	}
	m.stalledHeartbeats++
	if m.stalledHeartbeats > stalledHeartbeatsMax<<m.catchUpRetries {
		m.catchUpRetries++
		m.fire(out, ruleCatchUp, catchUpRestarts, consensus.None, uint32(m.firstUnchosen()), uint32(m.inheritedCommit))
		m.stepDown(out)
		m.startPhase1(out)
		return
	}
	peers := m.promisedBy.Minus(consensus.SetOf(m.id)).Members()
	if len(peers) == 0 {
		return
	}
	peer := peers[m.stalledHeartbeats%len(peers)]
	if from := m.incomingSnapshot.from; m.receivedFrom(from).Slot > 0 {
		peer = from
	}
	m.fire(out, ruleCatchUp, catchUpAsks, peer, uint32(m.firstUnchosen()), uint32(m.inheritedCommit))
	m.askForChosen(peer, m.inheritedCommit, m.receivedFrom(peer), out)
}

// stalledHeartbeatsMax is for how many heartbeats catchUp may make no progress before its first retry.
const stalledHeartbeatsMax = 20

// handleNack handles the reply that an acceptor has promised a higher ballot. A leader with a lease knows that
// this ballot cannot have won. It overtakes it, so that the acceptor can follow again (Paxos Made Live, section 5.2).
func (m *multi) handleNack(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	m.highestBallot = max(m.highestBallot, msg.Term)
	if m.role == Acceptor || body.refusedBallot != m.ballot || msg.Term <= m.ballot {
		out.Fire(ruleStale, onlyOutcome, msg.From, msg.Term, uint32(body.slot))
		return
	}
	if m.lease.IsValid(m.now) {
		out.Fire(ruleLease, leaseOutbids, msg.From, msg.Term)
		m.stepDown(out)
		m.startPhase1(out)
		return
	}
	out.Fire(ruleNack, nackReceived, msg.From, msg.Term, uint32(body.slot), uint32(body.refusedBallot))
	m.preempt(msg.Term, ProposerOf(msg.Term), out)
}

// preempt: a proposer or leader abandons its ballot when it learns of a higher one, and
// lets the other node lead. If both tried again at once, they could interrupt one another
// forever (Paxos Made Simple, section 2.4; Paxos Made Moderately Complex, section 3).
func (m *multi) preempt(higherBallot consensus.Term, proposer consensus.NodeID, out *consensus.Effects) {
	outcome := preemptedAsProposer
	if m.role == Leader {
		outcome = preemptedAsLeader
	}
	out.Fire(rulePreempted, outcome, proposer, higherBallot, unusedNumber, uint32(m.ballot))
	m.stepDown(out)
	if m.disabledRules.Has(ruleStableLeader) {
		out.SetTimer(ElectionTimer, waitWithoutBackOff)
		out.Fire(ruleStableLeader, stableLeaderOff, proposer, higherBallot)
		return
	}
	m.resetElectionTimer(out)
	out.Fire(ruleStableLeader, stableLeaderWaits, proposer, higherBallot)
}

// stepDown ends phase 1 or the leadership, and rejects the requests that wait. The node cannot know
// whether their commands will be chosen.
func (m *multi) stepDown(out *consensus.Effects) {
	wasLeader := m.role == Leader
	out.SetRole(&m.role, Acceptor)
	out.SetTally(&m.promisedBy, consensus.NodeSet{})
	m.ballot = 0
	m.recoveredVotes, m.openSlots, m.matchSlots = nil, nil, nil
	out.SetLeader(&m.leader, consensus.None)
	if wasLeader {
		out.CancelTimer(HeartbeatTimer)
		for _, w := range m.pendingRequests {
			m.fire(out, ruleRedirect, redirectDeposed, w.client, w.seq)
			m.reply(w.client, w.seq, consensus.StatusNotLeader, consensus.None, nil, out)
		}
		for _, read := range m.pendingReads {
			m.fire(out, ruleRedirect, redirectRead, read.client, read.seq)
			m.reply(read.client, read.seq, consensus.StatusNotLeader, consensus.None, nil, out)
		}
		m.pendingRequests, m.pendingReads = nil, nil
		m.round, m.confirmedRound, m.ackedRounds, m.takeoverSlot = 0, 0, nil, 0
		m.dropLease(out)
	}
}
