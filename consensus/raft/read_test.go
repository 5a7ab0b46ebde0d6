package raft

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
)

// A readIndex belongs to one read. If it arrives late, it is too low for the client's next read.
func TestALateReadIndexDoesNotServeTheNextRead(t *testing.T) {
	c := newCluster(t, 3)
	c.set(optFollowerReads, 1)
	c.start(1, 2, 3)
	c.elect(1)
	c.heartbeat(1)
	c.flush()

	c.request(2, 1, 1, "get x")
	c.deliver(2, 1)
	c.deliver(1, 3)
	c.deliver(3, 1)
	late := c.net[slices.IndexFunc(c.net, func(m consensus.Message) bool { return m.Kind == KindReadIndexReply })]
	c.apart(consensus.SetOf(1, 3))
	c.request(1, 2, 1, "set x new")
	c.flush()

	c.cut = nil
	c.request(2, 1, 2, "get x")
	c.message(late)
	c.flush()
	if r := c.last(); r.Client != consensus.Client(1) || r.Seq != 2 || string(r.Result) != "new" {
		t.Errorf("request %d of %v was answered with %q, want the value that was written before the read", r.Seq, r.Client, r.Result)
	}
}

// Reads wait side by side. Each client gets the response to its own read, whichever servers the clients ask.
func TestReadsOfSeveralClientsWaitTogether(t *testing.T) {
	for _, asked := range [][]consensus.NodeID{{1, 1, 1}, {2, 2, 2}, {1, 2, 3}, {2, 1, 2}} {
		c := newCluster(t, 3)
		c.set(optFollowerReads, 1)
		c.start(1, 2, 3)
		c.elect(1)
		for client := 1; client <= len(asked); client++ {
			c.request(1, client, 1, fmt.Sprintf("set k%d v%d", client, client))
			c.flush()
		}
		c.heartbeat(1)
		c.flush()

		c.replies = nil
		for i, server := range asked {
			c.request(server, i+1, 2, fmt.Sprintf("get k%d", i+1))
		}
		c.flush()
		var got []string
		for _, r := range c.replies {
			got = append(got, fmt.Sprintf("%v=%s", r.Client, r.Result))
		}
		slices.Sort(got)
		if !slices.Equal(got, []string{"C1=v1", "C2=v2", "C3=v3"}) {
			t.Errorf("reads at %v are answered with %v", asked, got)
		}
	}
}

// Only replies to heartbeats that left after the read confirm it. A reply takes back nothing that an earlier one confirmed.
func TestOnlyALaterRoundConfirmsARead(t *testing.T) {
	c := led(t, 5, values{optReadIndex: 1})
	c.write(1)
	c.heartbeat(1)
	c.deliver(1, 2)
	early := c.intercept(2, 1)
	c.request(1, 1, 1, "get k2")
	c.wantSaid(1, "N1 holds C1's read request 1", "not until it has committed")
	c.exchange(1, 3) // the heartbeats from before the read
	c.exchange(1, 4)
	c.message(consensus.Message{From: 5, To: 1, Kind: KindAppendEntriesReply, Term: 1, Data: (&appendReply{success: true, round: 2}).append(nil)}) // no such round has begun
	c.exchange(1, 2)
	c.message(early)
	c.wantReplies()
	c.exchange(1, 3)
	c.wantReplies("C1 #1 done v2")

	c.request(1, 1, 2, "get k2")
	c.exchange(1, 4) // the round of the first read
	c.exchange(1, 2)
	c.wantReplies()
	c.flush()
	c.wantReplies("C1 #2 done v2")
}

func TestOnlyANewerReadOfAClientReplacesTheOneThatWaits(t *testing.T) {
	c := led(t, 3, values{optReadIndex: 1})
	c.write(2)
	c.request(1, 1, 2, "get k2")
	c.request(1, 1, 2, "get k2") // it need not wait for a second round
	c.request(1, 1, 1, "get k3")
	c.exchange(1, 2)
	c.wantReplies("C1 #2 done v2")

	c.request(1, 1, 3, "get k2")
	c.request(1, 1, 4, "get k3")
	c.flush()
	c.wantReplies("C1 #4 done v3")
}

func TestAReadThatIsSentToTwoServersIsAnsweredByBoth(t *testing.T) {
	c := led(t, 3, values{optFollowerReads: 1})
	c.write(1)
	c.request(2, 1, 1, "get k2")
	c.request(1, 1, 1, "get k2")
	c.deliver(2, 1)
	c.flush()
	c.wantReplies("C1 #1 done v2", "C1 #1 done v2")
}

// Each server rejects the reads of its own clients, and only once.
func TestReadsAreRejectedWhenTheirLeaderIsGone(t *testing.T) {
	c := led(t, 3, values{optFollowerReads: 1, optCheckQuorum: 1})
	c.expire(1, QuorumTimer)
	c.request(1, 1, 1, "get x")
	c.request(2, 2, 1, "get x")
	c.deliver(2, 1)
	c.drop(nil)
	c.expire(1, QuorumTimer)
	c.wantReplies("C1 #1 not leader")
	c.request(1, 3, 1, "get x")
	c.wantReplies("C3 #1 not leader")
	c.elect(1)
	c.wantReplies("C2 #1 not leader")
	c.request(1, 1, 2, "get x")
	c.flush()
	c.wantReplies("C1 #2 done no such key")
}

func TestAFollowerAnswersEachReadWhenItHasAppliedItsReadIndex(t *testing.T) {
	c := led(t, 3, values{optFollowerReads: 1})
	readIndex := func(client int, index consensus.Index) {
		q := readMessage{consensus.Client(client), 1, index}
		c.message(consensus.Message{From: 1, To: 2, Kind: KindReadIndexReply, Term: 1, Data: q.append(nil)})
	}
	for client := 1; client <= 3; client++ {
		c.request(2, client, 1, "get k2")
	}
	c.drop(nil)
	readIndex(3, 2)
	c.wantSaid(2, "N2 holds C3's read request 1: it needs index 2, but has applied only up to 1.")
	readIndex(3, 1)
	c.wantSaid(2, "N2 ignores a late message from N1 about a read.")
	c.message(consensus.Message{From: 3, To: 2, Kind: KindReadIndex, Term: 1, Data: readMessage{client: consensus.Client(2), seq: 1}.append(nil)})
	c.wantReplies() // a question is no response
	readIndex(2, 1)
	if c.fired(2, ruleFollowerRead, followerWaits) {
		t.Error("N2 holds a read whose index it has applied")
	}
	c.wantReplies("C2 #1 done no such key")

	c.request(1, 4, 1, "set k2 new")
	c.settle(1)
	c.wantReplies("C4 #1 done ok", "C3 #1 done new")
}

func TestALeaderIgnoresAReadIndexOfAnotherServer(t *testing.T) {
	c := led(t, 3, values{optFollowerReads: 1})
	c.request(1, 1, 1, "get x")
	c.message(consensus.Message{From: 2, To: 1, Kind: KindReadIndexReply, Term: 1, Data: readMessage{consensus.Client(1), 1, 1}.append(nil)})
	c.wantSaid(1, "N1 ignores a late message from N2 about a read.")
	c.wantReplies()
	c.message(consensus.Message{From: 2, To: 1, Kind: KindReadIndex, Term: 2, Data: readMessage{client: consensus.Client(2), seq: 1}.append(nil)})
	c.wantReplies("C1 #1 not leader") // but it does not ignore a newer term
}

func TestWhichServersAnswerAReadWithoutTheLog(t *testing.T) {
	const done, refused = "C1 #1 done v2", "C1 #1 not leader"
	for option, wants := range map[int][3]string{ // of the leader, a follower and a learner
		optReadIndex:     {done, refused, refused},
		optLeaseReads:    {done, refused, refused},
		optFollowerReads: {done, done, done},
		optLocalReads:    {done, done, done},
	} {
		t.Run(optionTable[option].Name, func(t *testing.T) {
			c := led(t, 2, values{option: 1})
			c.write(1)
			c.join(opAddLearner)
			for i, want := range wants {
				c.request(consensus.NodeID(i+1), 1, 1, "get k2")
				c.flush()
				c.wantReplies(want)
			}
			c.request(2, 1, 2, "set k2 new")
			c.wantReplies("C1 #2 not leader")
			c.wantTerms(1, 1, 1, 1)
		})
	}
}

func TestWithoutItsRuleANewLeaderAnswersAReadTooEarly(t *testing.T) {
	c := led(t, 3, values{optReadIndex: 1}, "raft.noop-at-start", "raft.read-after-commit")
	c.request(1, 1, 1, "get x")
	if c.fired(1, ruleReadAfterCommit, readHeld) {
		t.Error("N1 holds the read although the rule is off")
	}
	c.exchange(1, 2)
	c.wantSaid(1, "N1 relies on its commit index 0 for C1's read request 1")
	c.wantReplies("C1 #1 done no such key")
}

func TestAReadThatReplacesAnotherWaitsForItsOwnRound(t *testing.T) {
	c := newCluster(t, 3)
	c.set(optReadIndex, 1)
	c.start(1, 2, 3)
	c.elect(1)
	c.flush()

	c.request(1, 1, 1, "get x")
	c.deliver(1, 2)
	c.request(1, 1, 2, "get x")
	c.deliver(2, 1)
	if len(c.replies) > 0 {
		t.Fatalf("an acknowledgment from before the read has confirmed it: %v", c.replies)
	}
	c.flush()
	if r := c.last(); r.Seq != 2 || r.Status != consensus.StatusDone {
		t.Errorf("the last response is %v", r)
	}
}
