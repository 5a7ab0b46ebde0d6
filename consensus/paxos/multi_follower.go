package paxos

import (
	"slices"

	"parley/consensus"
)

// followLeader: a message from a leader shows that it is alive. Multi-Paxos needs no other
// failure detector: a wrong suspicion costs time, never safety (Paxos Made Moderately
// Complex, section 3). It reports whether the node follows that leader.
func (m *multi) followLeader(msg *consensus.Message, out *consensus.Effects) bool {
	if msg.Term < m.leaderBallot {
		m.fireBallot(out, ruleStale, 0, msg.From, msg.Term)
		return false
	}
	m.highestSeen = max(m.highestSeen, msg.Term)
	if m.role != Acceptor {
		if msg.Term <= m.ballot {
			return false
		}
		m.preempt(msg.Term, msg.From, out)
	}
	m.leaderBallot = msg.Term
	m.setLeader(msg.From, out)
	m.waitForLeader(out)
	return true
}

// handleHeartbeat handles a leader's heartbeat, which has its commit index.
func (m *multi) handleHeartbeat(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	if msg.Term < m.term {
		m.fireBallot(out, ruleKeepPromise, keepRefusedHeartbeat, msg.From, msg.Term, 0, uint32(m.term))
		m.sendNack(msg, m.firstUnchosen(), m.term, phaseTwo, out)
		return
	}
	if !m.followLeader(msg, out) {
		return
	}
	m.fireBallot(out, ruleHeartbeat, heartbeatHeard, msg.From, msg.Term, uint32(body.commit))
	m.asking = false
	m.followCommit(msg, body.commit, out)
}

// followCommit: the leader says that all slots up to commit are chosen. A value that this
// node accepted with the leader's ballot is the chosen one, because there is only one
// proposal for a slot with a ballot. Values with an earlier ballot may differ: the node
// asks for those, and for values that it lacks.
func (m *multi) followCommit(msg *consensus.Message, commit consensus.Index, out *consensus.Effects) {
	if m.role != Acceptor || commit <= m.commit {
		return
	}
	before := m.commit
	for slot := m.firstUnchosen(); slot <= min(commit, m.log.last); slot++ {
		e := m.log.at(slot)
		switch {
		case e.Term == 0 || m.isChosen(slot):
			continue
		case e.Term != msg.Term && !m.off.Has(ruleSameBallot):
			m.fireBallot(out, ruleSameBallot, sameBallotHeld, msg.From, msg.Term, uint32(slot), uint32(e.Term))
			continue
		case e.Term != msg.Term:
			m.fireBallot(out, ruleSameBallot, sameBallotOff, msg.From, msg.Term, uint32(slot), uint32(e.Term))
		}
		m.learn(slot, e, out)
	}
	if m.commit > before {
		m.fireBallot(out, ruleLearn, learnUpTo, msg.From, msg.Term, uint32(m.commit))
	}
	m.settle(out)
	if commit > m.commit && !m.asking {
		m.asking = true
		m.fire(out, ruleAsk, askAsked, msg.From, uint32(m.firstUnchosen()))
		m.ask(msg.From, commit, out)
	}
}

// handleLearn handles chosen values from a node that was asked, or an announcement of the
// leader.
func (m *multi) handleLearn(msg *consensus.Message, body *messageBody, out *consensus.Effects) {
	if msg.Flags&consensus.FlagReply == 0 {
		if isBallot(msg.Term, msg.From) && msg.Term >= m.term && m.followLeader(msg, out) {
			m.followCommit(msg, body.commit, out)
		}
		return
	}
	learned := 0
	for range body.count {
		v := body.nextVote()
		if !v.chosen || m.isChosen(v.slot) {
			continue
		}
		if m.contradicts(v) {
			m.fireBallot(out, rulePreempted, preemptedByDecision, msg.From, v.entry.Term, uint32(v.slot), uint32(m.ballot))
			m.giveUp(out)
			m.waitForLeader(out)
		}
		if m.learn(v.slot, v.entry, out) {
			learned++
			m.fireBallot(out, ruleLearn, learnNew, msg.From, v.entry.Term, uint32(v.slot), v.entry.Seq)
		}
	}
	m.settle(out)
	if learned > 0 {
		m.stalled = 0
	}
	m.asking = learned > 0 && body.commit > m.commit // the sender has more decisions
	if m.asking {
		m.fire(out, ruleAsk, askAsked, msg.From, uint32(m.firstUnchosen()))
		m.ask(msg.From, body.commit, out)
	}
	m.dropChosen()
	m.fillWindow(out)
}

// contradicts reports whether a decision differs from this leader's proposal in that slot.
// Then another node got it chosen with a higher ballot.
func (m *multi) contradicts(v vote) bool {
	return m.role == Leader && m.openAt(v.slot) >= 0 && !sameValue(m.log.at(v.slot), v.entry)
}

// dropChosen ends phase 2 in slots that are known to be chosen.
func (m *multi) dropChosen() {
	m.open = slices.DeleteFunc(m.open, func(f inflight) bool { return m.isChosen(f.slot) })
}
