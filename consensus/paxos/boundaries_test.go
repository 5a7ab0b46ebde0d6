package paxos

import (
	"testing"

	"parley/consensus"
)

// Each test here checks both sides of a comparison whose operands are rarely equal in a run.

// Without unique ballots, two nodes can lead with the same one. If an equal ballot preempted, their heartbeats could
// depose them both.
func TestOnlyAHigherBallotPreemptsALeader(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, "-unique-ballots")
	h.lead(2)
	ballot := h.state(2).Term

	h.put(heartbeatMsg(1, 2, ballot, 0))
	h.wantRole(2, Leader)

	h.put(heartbeatMsg(1, 2, ballot+1, 0))
	h.wantRole(2, Acceptor)
}

// A lease forbids new promises. Repeating one that may have been lost promises nothing new. This matters only without
// unique ballots: otherwise the promised ballot names its proposer as the holder, whom a lease never refuses.
func TestALeaseDoesNotStopAnAcceptorFromRepeatingItsPromise(t *testing.T) {
	h := newHand(t, MultiPaxos(), 3, withLease, "-unique-ballots")
	h.campaign(1, 2)
	h.heartbeat(1, 2)
	promised := h.state(2).Term

	h.wantResponse(prepareMsg(1, 2, promised, 1), KindPromise, promised)

	h.put(prepareMsg(1, 2, promised+1, 1))
	h.wantFired(2, ruleLease, leaseRefuses)
}

// A retry is the same read, so the round of its first attempt confirms it. If each retry waited for a new round, a
// client that retries more than once per round trip would never get an answer. The client's next read began later.
func TestARetriedReadKeepsItsRound(t *testing.T) {
	for seq, want := range map[uint32]int{1: 1, 2: 0} {
		h := newHand(t, MultiPaxos(), 3, withReadIndex)
		h.lead(1)
		h.request(1, 1, 1, readCommand)
		h.deliver(1, 2, KindHeartbeat)

		h.request(1, 1, seq, readCommand)
		h.deliver(2, 1, KindHeartbeatReply)
		if got := len(h.replies); got != want {
			t.Errorf("after reads 1 and %d, the first round yields %d responses, want %d", seq, got, want)
		}
	}
}

// With the rule off, an acceptor takes over the lower promise of a snapshot's sender. If the two are equal, it forgets
// nothing, and the trace must not blame the rule.
func TestOnlyASnapshotWithALowerBallotIsBlamedForALostPromise(t *testing.T) {
	for promised, want := range map[consensus.Term]int{b(1, 1): 0, b(1, 2): 1} {
		h := newHand(t, MultiPaxos(), 3, withSnapshots, "-snapshot-keeps-promise")
		h.lead(1)
		h.writeAmong(1, 1, 1, 2)
		h.expire(1, HeartbeatTimer)
		h.deliver(1, 3, KindHeartbeat)
		h.deliver(3, 1, KindAsk)

		h.put(prepareMsg(ProposerOf(promised), 3, promised, 1))
		h.deliver(1, 3, KindSnapshot)
		h.wantFired(3, ruleInstall, installDone)
		if got := h.count(3, ruleSnapshotKeepsPromise, onlyOutcome); got != want {
			t.Errorf("N3 promised %s, and the rule fired %d times, want %d", ballotText(promised), got, want)
		}
	}
}
