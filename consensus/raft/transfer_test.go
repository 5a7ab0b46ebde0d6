package raft

import (
	"testing"

	"parley/consensus"
)

// A leader takes no commands while it hands over. So it must not try again and again with a server that is silent.
func TestALeaderYieldsOnlyToAServerThatStillAnswers(t *testing.T) {
	for name, silence := range map[string]func(*cluster){
		"has crashed": func(c *cluster) { c.crash(3) },
		"is cut off":  func(c *cluster) { c.apart(consensus.SetOf(1, 2)) },
	} {
		c := newCluster(t, 3)
		c.set(optPreferredLeader, 3)
		c.start(1, 2, 3)
		c.elect(1)
		yields := func() bool {
			c.heartbeat(1)
			defer c.flush()
			return c.fired(1, rulePriority, 0)
		}
		silence(c)
		if !yields() {
			t.Fatal("N1 does not yield to N3, which has just answered")
		}
		c.step(1, consensus.Input{Kind: consensus.InputTimer, Timer: TransferTimer})
		if yields() {
			t.Errorf("N1 yields again to N3, which %s", name)
		}

		c.cut = nil
		c.crash(3)
		c.start(3)
		if yields() || !yields() || c.raft(3).role != Leader {
			t.Errorf("N3 %s and comes back, but does not take over one heartbeat after its first answer", name)
		}
		c.sound()
	}
}

func TestALeaderTakesNoCommandsWhileItHandsOver(t *testing.T) {
	c := leased(t, 3)
	c.request(1, 1, 1, "set x 1")
	c.operate(1, opTransfer, 2)
	c.wantSaid(1, "it has 1 of 2 entries", "not TimeoutNow")
	if got := c.node(1).timers[TransferTimer]; got != 300*millisecond {
		t.Errorf("the leader gives up after %v, want the longest election timeout", got)
	}
	c.request(1, 2, 1, "set y 1")
	c.wantReplies("C2 #1 busy")
	c.exchange(1, 3)
	c.wantSaid(1, "not TimeoutNow")
	c.exchange(1, 2)
	c.wantSaid(1, "it sends TimeoutNow", "N1 gives up its lease")
	c.drop(nil)
	c.heartbeat(1)
	c.exchange(1, 2)
	c.wantSaid(1, "it sends TimeoutNow", "not gives up its lease")
	c.flush()
	c.wantRole(2, Leader, 2)

	c.operate(2, opTransfer, 1)
	c.wantSaid(2, "it sends TimeoutNow", "not must catch up")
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
	timeoutNow(3, 1, "N3 ignores a late TimeoutNow of N1 from term 1.", Follower, 2)
	timeoutNow(2, 2, "N2 ignores a late TimeoutNow", Leader, 2)
	timeoutNow(4, 2, "it is a learner", Follower, 2)
	timeoutNow(3, 7, "N3 starts an election in term 8 at once", Candidate, 8)
	timeoutNow(3, TermMax, "N3 ignores a late TimeoutNow", Follower, TermMax)
}

// Each voter has an equal share of the range of timeouts: the preferred one the first, and then the next numbers.
func TestAHigherPriorityGivesAShorterTimeout(t *testing.T) {
	c := running(t, 3)
	c.change(values{optPreferredLeader: 2})
	for range 20 {
		for id, from := range map[consensus.NodeID]consensus.Duration{2: 150 * millisecond, 3: 200 * millisecond, 1: 250 * millisecond} {
			c.timeout(id)
			if got := c.node(id).timers[ElectionTimer]; got < from || got > from+50*millisecond {
				t.Fatalf("%v waits for %v, want up to 50 ms more than %v", id, got, from)
			}
		}
	}
}

// N3 has the highest priority, then N4, then the leader N1.
func TestALeaderYieldsToTheBestServerThatCanTakeOver(t *testing.T) {
	for _, test := range []struct {
		name string
		do   func(*cluster)
		want string
	}{
		{"all are up to date", func(*cluster) {}, "N1 yields to N3"},
		{"the best lacks a committed entry", func(c *cluster) {
			c.request(1, 1, 1, "set x 1")
			c.intercept(1, 3)
			c.flush()
		}, "N1 yields to N4"},
		{"the best lacks an entry that is not committed", func(c *cluster) { c.request(1, 1, 1, "set x 1") }, "N1 yields to N3"},
		{"the best is a learner", func(c *cluster) { c.operate(1, opDemote, 3); c.flush() }, "N1 yields to N4"},
		{"the best is a witness", func(c *cluster) {
			c.change(values{optPreferredLeader: 5})
			c.operate(1, opAddWitness, c.addNode())
			c.flush()
		}, "not yields"},
		{"the leader is handing over already", func(c *cluster) { c.operate(1, opTransfer, 2) }, "not yields"},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := led(t, 4, nil)
			c.change(values{optPreferredLeader: 3})
			c.settle(1)
			test.do(c)
			c.heartbeat(1)
			c.wantSaid(1, test.want)
		})
	}
}

func TestALeaderYieldsOnlyAfterACommitOfItsTerm(t *testing.T) {
	c := led(t, 3, values{optPreferredLeader: 3}, "raft.noop-at-start")
	c.heartbeat(1)
	c.wantSaid(1, "N1 sends heartbeats", "not yields")
	c.write(1)
	c.wantRole(3, Leader, 2)
}
