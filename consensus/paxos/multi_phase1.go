package paxos

import (
	"slices"

	"parley/consensus"
)

// startPhase1: a node that hears from no leader tries to become the leader. It chooses a
// ballot higher than all that it has seen, and asks for promises for all slots from the
// first one that it does not know to be chosen (Paxos Made Simple, section 3; a scout in
// Paxos Made Moderately Complex).
func (m *multi) startPhase1(out *consensus.Effects) {
	unique := !m.off.Has(ruleUniqueBallots)
	ballot := nextBallot(max(m.term, m.highestSeen), m.id, unique)
	m.waitForLeader(out)
	if ballot == 0 {
		m.fire(out, ruleUniqueBallots, uniqueExhausted, consensus.None)
		return
	}
	m.setLeader(consensus.None, out)
	m.setPromises(consensus.NodeSet{}, out)
	m.setTerm(ballot, out)
	m.setRole(out, Proposer)
	m.ballot, m.recovered = ballot, m.recovered[:0]
	m.preparedFrom, m.chosenBefore = m.firstUnchosen(), m.commit
	m.fire(out, rulePrepare, 0, consensus.None, uint32(m.preparedFrom), uint32(m.quorums.phase1))
	if !unique {
		m.fire(out, ruleUniqueBallots, uniqueOff, consensus.None, uint32(m.preparedFrom))
	}
	m.broadcast(m.nodes, consensus.Message{Kind: KindPrepare, Term: ballot}, appendPrepare(out.Buffer(), m.preparedFrom), out)
	m.setPromises(consensus.SetOf(m.id), out)
	for slot := m.preparedFrom; slot <= m.log.last; slot++ {
		if e := m.log.at(slot); e.Term > 0 && !m.isChosen(slot) {
			m.considerVote(m.id, slot, e, out)
		}
	}
	m.endPhase1(out)
}

// prepareAgain repeats the request to the nodes that have not replied.
func (m *multi) prepareAgain(out *consensus.Effects) {
	n := m.broadcast(m.nodes.Minus(m.promises), consensus.Message{Kind: KindPrepare, Term: m.ballot}, appendPrepare(out.Buffer(), m.preparedFrom), out)
	m.fire(out, ruleRetransmit, retransmitPrepare, consensus.None, uint32(m.preparedFrom), uint32(n))
	m.waitForLeader(out)
}

// handlePrepare handles a prepare request, phase 1b: an acceptor promises to ignore lower ballots
// in all slots, and reports the proposals that it has accepted. It rejects the request if
// it has promised a higher ballot. It need not report all chosen values: the last chosen
// slot is enough to keep the proposer from proposing there (Paxos Made Moderately Complex,
// section 4.2).
func (m *multi) handlePrepare(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	m.highestSeen = max(m.highestSeen, msg.Term)
	if msg.Term < m.term {
		m.fireBallot(out, ruleKeepPromise, keepRefusedPrepare, msg.From, msg.Term, uint32(body.slot), uint32(m.term))
		m.sendNack(msg, body.slot, m.term, phaseOne, out)
		return
	}
	outcome := promiseAgain
	if msg.Term > m.term {
		outcome = promiseGiven
		if m.role != Acceptor {
			m.preempt(msg.Term, msg.From, out)
		} else {
			m.waitForLeader(out)
		}
		m.setLeader(consensus.None, out)
		m.setTerm(msg.Term, out)
	}
	reply, count := m.promiseFrom(body.slot, out)
	if count > 0 && outcome == promiseGiven {
		outcome = promiseWithVotes
	}
	m.fireBallot(out, rulePromise, outcome, msg.From, msg.Term, uint32(body.slot), uint32(count))
	reply.To, reply.Term = msg.From, msg.Term
	out.Send(reply, reply.Data)
}

// promiseFrom returns a promise that reports the accepted proposals from a slot on, and their number. The receiver and
// the ballot are not set.
func (m *multi) promiseFrom(first consensus.Index, out *consensus.Effects) (promise consensus.Message, count int) {
	b := appendPromise(out.Buffer(), first, m.commit)
	size, flags := 0, consensus.FlagReply|consensus.FlagYes
	for slot := first; slot <= m.log.last; slot++ {
		if slot <= m.commit && (count >= learnMax || size >= learnBytes) {
			slot = m.commit // skip the other chosen values
			continue
		}
		e := m.log.at(slot)
		if e.Term == 0 {
			continue
		}
		b = appendVote(b, vote{slot: slot, entry: e, chosen: m.isChosen(slot)})
		count++
		size += len(e.Command)
		flags |= payloadFlag(e)
	}
	return consensus.Message{From: m.id, Kind: KindPromise, Flags: flags, Data: closeVotes(b, KindPromise, count)}, count
}

// countPromise handles a promise, with the accepted proposals that it reports.
func (m *multi) countPromise(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	if m.role != Proposer || msg.Term != m.ballot || body.slot != m.preparedFrom {
		m.fireBallot(out, ruleStale, 0, msg.From, msg.Term, uint32(body.slot))
		return
	}
	if m.promises.Has(msg.From) {
		return // a duplicate
	}
	promises := m.promises
	promises.Add(msg.From)
	m.setPromises(promises, out)
	m.fire(out, rulePhase1Quorum, quorumCounted, msg.From, uint32(m.preparedFrom), uint32(m.quorums.count(promises)), uint32(m.quorums.phase1))
	m.chosenBefore = max(m.chosenBefore, body.commit)
	for range body.count {
		v := body.nextVote()
		switch {
		case v.slot < m.preparedFrom:
		case v.chosen:
			if m.learn(v.slot, v.entry, out) {
				m.fireBallot(out, ruleLearn, learnNew, msg.From, v.entry.Term, uint32(v.slot), v.entry.Seq)
			}
		default:
			m.considerVote(msg.From, v.slot, v.entry, out)
		}
	}
	m.settle(out)
	m.endPhase1(out)
}

// considerVote: of the reported proposals for a slot, the one with the highest ballot counts,
// in whatever order they arrive (Paxos Made Simple, section 2.2, P2c; pmax in Figure 7 of
// Paxos Made Moderately Complex). If the rule is off, the last one counts.
func (m *multi) considerVote(from consensus.NodeID, slot consensus.Index, e consensus.Entry, out *consensus.Effects) {
	i := len(m.recovered)
	for i > 0 && m.recovered[i-1].slot >= slot {
		i--
	}
	if i == len(m.recovered) || m.recovered[i].slot != slot {
		m.recovered = slices.Insert(m.recovered, i, recoveredVote{slot: slot})
	}
	best := &m.recovered[i]
	replaces := e.Term > best.entry.Term || m.off.Has(ruleAdoptHighest)
	if replaces && !sameValue(best.entry, e) {
		best.acceptedBy = consensus.NodeSet{}
	}
	switch {
	case e.Term > best.entry.Term:
		best.entry = withCopiedCommand(e)
		m.fireBallot(out, ruleAdoptHighest, m.highestOutcome(from), from, e.Term, uint32(slot))
	case m.off.Has(ruleAdoptHighest):
		m.fireBallot(out, ruleAdoptHighest, highestOff, from, e.Term, uint32(slot), uint32(best.entry.Term))
		best.entry = withCopiedCommand(e)
	default:
		m.fireBallot(out, ruleAdoptHighest, highestKept, from, best.entry.Term, uint32(slot), uint32(e.Term))
	}
	if sameValue(best.entry, e) {
		best.acceptedBy.Add(from)
	}
}

// endPhase1: the proposer becomes the leader once a quorum has promised. If the rule is
// off, one promise is enough.
func (m *multi) endPhase1(out *consensus.Effects) {
	have := m.quorums.count(m.promises)
	outcome := quorumReached
	if have < m.quorums.phase1 {
		if !m.off.Has(rulePhase1Quorum) {
			return
		}
		outcome = quorumOff
	}
	m.fire(out, rulePhase1Quorum, outcome, consensus.None, uint32(m.preparedFrom), uint32(have), uint32(m.quorums.phase1))
	m.becomeLeader(out)
}

// becomeLeader: the distinguished proposer starts phase 2 in all slots. It proposes again
// the values that may have been chosen, fills the gaps between them, and serves the clients
// (Paxos Made Simple, section 3).
func (m *multi) becomeLeader(out *consensus.Effects) {
	m.setRole(out, Leader)
	m.setLeader(m.id, out)
	m.leaderBallot = m.ballot
	m.nextSlot, m.open, m.stalled = m.chosenBefore+1, m.open[:0], 0
	m.match = append(m.match[:0], make([]consensus.Index, len(m.peers))...)
	for i := range m.peers {
		m.noteProgress(i, out)
	}
	m.dropRecoveredBefore(m.nextSlot)
	outcome := onePhase1Found
	if len(m.recovered) == 0 && m.chosenBefore < m.preparedFrom {
		outcome = onePhase1Free
	}
	m.fire(out, ruleOnePhase1, outcome, consensus.None, uint32(m.preparedFrom), uint32(m.chosenBefore), uint32(len(m.recovered)))
	out.Cancel(ElectionTimer)
	out.Set(HeartbeatTimer, m.opt.heartbeat)
	m.catchUp(out)
	if m.fillWindow(out) == 0 {
		m.sendHeartbeat(out)
	}
}

// dropRecoveredBefore removes the recovered votes of earlier slots.
func (m *multi) dropRecoveredBefore(slot consensus.Index) {
	for len(m.recovered) > 0 && m.recovered[0].slot < slot {
		m.recovered = slices.Delete(m.recovered, 0, 1)
	}
}

// catchUp: a new leader cannot execute anything until it has learned the values that were chosen earlier. It asks the
// acceptors in turn. If it gets no reply for long, it runs phase 1 again.
func (m *multi) catchUp(out *consensus.Effects) {
	if m.commit >= m.chosenBefore || len(m.peers) == 0 {
		return
	}
	m.stalled++
	if m.stalled > stalledMax {
		m.fire(out, ruleCatchUp, catchUpRestarts, consensus.None, uint32(m.firstUnchosen()), uint32(m.chosenBefore))
		m.giveUp(out)
		m.startPhase1(out)
		return
	}
	peers := m.promises.Minus(consensus.SetOf(m.id)).Members()
	if len(peers) == 0 {
		return
	}
	peer := peers[m.stalled%len(peers)]
	m.fire(out, ruleCatchUp, catchUpAsks, peer, uint32(m.firstUnchosen()), uint32(m.chosenBefore))
	m.ask(peer, m.chosenBefore, out)
}

// stalledMax is the number of heartbeats without progress in catchUp after which a leader runs
// phase 1 again.
const stalledMax = 20

// handleNack handles the reply that an acceptor has promised a higher ballot.
func (m *multi) handleNack(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	m.highestSeen = max(m.highestSeen, msg.Term)
	if m.role == Acceptor || body.refused != m.ballot || msg.Term <= m.ballot {
		m.fireBallot(out, ruleStale, 0, msg.From, msg.Term, uint32(body.slot))
		return
	}
	m.fireBallot(out, ruleNack, nackHeard, msg.From, msg.Term, uint32(body.slot), uint32(body.refused))
	m.preempt(msg.Term, Owner(msg.Term), out)
}

// preempt: a proposer or leader abandons its ballot when it learns of a higher one, and
// lets the other node lead. If both tried again at once, they could interrupt one another
// forever (Paxos Made Simple, section 2.4; Paxos Made Moderately Complex, section 3).
func (m *multi) preempt(by consensus.Term, proposer consensus.NodeID, out *consensus.Effects) {
	m.fireBallot(out, rulePreempted, m.role-Proposer, proposer, by, 0, uint32(m.ballot))
	m.giveUp(out)
	if m.off.Has(ruleStableLeader) {
		out.Set(ElectionTimer, waitWithoutBackOff)
		m.fireBallot(out, ruleStableLeader, stableOff, proposer, by)
		return
	}
	m.waitForLeader(out)
	m.fireBallot(out, ruleStableLeader, stableWaits, proposer, by)
}

// giveUp ends phase 1 or the leadership, and rejects the requests that wait. The node cannot know
// whether their commands will be chosen.
func (m *multi) giveUp(out *consensus.Effects) {
	wasLeader := m.role == Leader
	m.setRole(out, Acceptor)
	m.setPromises(consensus.NodeSet{}, out)
	m.ballot, m.recovered, m.open, m.match = 0, nil, nil, nil
	m.setLeader(consensus.None, out)
	if wasLeader {
		out.Cancel(HeartbeatTimer)
		for _, w := range m.waiting {
			m.fire(out, ruleRedirect, redirectDeposed, w.client, w.seq)
			m.reply(w.client, w.seq, consensus.StatusNotLeader, consensus.None, nil, out)
		}
		m.waiting = nil
	}
}
