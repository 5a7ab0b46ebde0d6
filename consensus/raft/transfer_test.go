package raft

import (
	"testing"

	"parley/consensus"
)

func TestALeaderTakesNoCommandsWhileItHandsOver(t *testing.T) {
	c := leased(t, 3)
	c.request(1, 1, 1, "set x 1")
	c.operate(1, opTransfer, 2)
	c.wantSaid(1, "has acknowledged 1 of 2 entries", "not TimeoutNow")
	if got := c.node(1).timers[TransferTimer]; got != 300*millisecond {
		t.Errorf("the leader gives up after %v, want the longest election timeout", got)
	}
	c.request(1, 2, 1, "set y 1")
	c.wantReplies("C2 #1 busy")
	c.exchange(1, 3)
	c.wantSaid(1, "not TimeoutNow")
	c.exchange(1, 2)
	c.wantSaid(1, "sends TimeoutNow", "N1 gives up its lease")
	c.drop(nil)
	c.heartbeat(1)
	c.exchange(1, 2)
	c.wantSaid(1, "sends TimeoutNow", "not gives up its lease")
	c.flush()
	c.wantRole(2, Leader, 2)

	c.operate(2, opTransfer, 1)
	c.wantSaid(2, "sends TimeoutNow", "not waits to transfer")
	c.flush()
	c.request(1, 2, 1, "set y 1")
	c.flush()
	c.wantReplies("C1 #1 done ok", "C2 #1 done ok")
}

func TestWhoStartsAnElectionAfterTimeoutNow(t *testing.T) {
	c := led(t, 3, nil)
	c.join(opAddLearner)
	c.elect(2)
	timeoutNow := func(to consensus.NodeID, term consensus.Term, want string, role uint8, after consensus.Term) {
		t.Helper()
		c.message(consensus.Message{From: 1, To: to, Kind: KindTimeoutNow, Term: term})
		c.wantSaid(to, want)
		c.wantRole(to, role, after)
	}
	timeoutNow(3, 1, "N3 ignores N1's late TimeoutNow from term 1.", Follower, 2)
	timeoutNow(2, 2, "N2 ignores N1's late TimeoutNow", Leader, 2)
	timeoutNow(4, 2, "it is a learner", Follower, 2)
	timeoutNow(3, 7, "N3 starts an election in term 8 immediately", Candidate, 8)
	timeoutNow(3, TermMax, "N3 ignores N1's late TimeoutNow", Follower, TermMax)
}

func TestAWaitingTransferReportsAcknowledgmentsNotEntries(t *testing.T) {
	c := led(t, 3, nil)
	c.request(1, 1, 1, "set x 1")
	c.deliver(1, 2)
	c.wantTerms(2, 1, 1)

	c.operate(1, opTransfer, 2)
	c.wantSaid(1, "N2, which has acknowledged 1 of 2 entries", "not catch up")
}
