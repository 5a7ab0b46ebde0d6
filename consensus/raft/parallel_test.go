package raft

import (
	"testing"

	"parley/consensus"
)

// finishWrite tells a server that its oldest write is durable.
func (c *cluster) finishWrite(id consensus.NodeID) {
	c.t.Helper()
	c.step(id, consensus.Input{Kind: consensus.InputDurable})
}

func TestALeaderCountsItsCopiesWriteByWrite(t *testing.T) {
	c := led(t, 2, nil)
	c.change(values{optParallelWrite: 1})
	c.request(1, 1, 1, "set x 1")
	c.wantSaid(1, "N1 keeps working while it writes its state up to index 2 to disk.")
	if c.fired(1, rulePersist, persistDone) {
		t.Error("the leader also reports that it waits for its disk")
	}
	c.request(1, 2, 1, "set y 1")
	c.deliver(1, 2)
	c.wantSaid(2, "before sending anything") // a follower never writes in parallel
	c.flush()
	c.wantReplies()
	c.finishWrite(1)
	c.wantReplies("C1 #1 done ok")
	c.finishWrite(1)
	c.wantReplies("C2 #1 done ok")
	c.finishWrite(1)
	c.wantSaid(1, "not N1")

	c.operate(1, opSnapshot, 1) // this write has no new entry
	c.finishWrite(1)
	c.wantSaid(1, "not N1")
}

// The entry of the old write has been replaced, and another one has its index now.
func TestAWriteOfAnEarlierLeadershipDoesNotCount(t *testing.T) {
	c := led(t, 3, nil)
	c.change(values{optParallelWrite: 1})
	for client := 1; client <= 3; client++ {
		c.request(1, client, 1, "set x 1")
	}
	c.drop(nil)
	c.elect(2)
	c.finishWrite(1)
	c.wantSaid(1, "not N1")
	c.elect(1)
	c.wantTerms(1, 1, 2, 3)
	c.finishWrite(1)
	c.wantSaid(1, "not N1")
}

func TestANewTermIsNeverWrittenInParallel(t *testing.T) {
	c := running(t, 1)
	c.change(values{optParallelWrite: 1})
	c.timeout(1)
	c.wantSaid(1, "becomes the leader", "before sending anything")
	if c.node(1).out.AsyncWrite || c.fired(1, ruleParallelWrite, parallelSent) {
		t.Error("the effects leave before the term is durable")
	}
	c.finishWrite(1)
	c.wantSaid(1, "N1 commits everything up to index 1")
}

func TestQueuedRecordsReachTheDiskInOrder(t *testing.T) {
	for name, end := range map[string]func(*cluster){
		"the disk is idle":  func(c *cluster) { c.finishWrite(1) },
		"a new term":        func(c *cluster) { c.elect(2) },
		"a snapshot":        func(c *cluster) { c.operate(1, opSnapshot, 1); c.finishWrite(1) },
		"the option is off": func(c *cluster) { c.change(values{optHeartbeatThread: 0}); c.request(1, 3, 1, "set z 1") },
	} {
		c := led(t, 3, nil)
		c.change(values{optHeartbeatThread: 1})
		c.request(1, 1, 1, "set x 1")
		c.raft(1).unsyncedWrites[0].beganAt -= consensus.Second
		c.request(1, 2, 1, "set y 1")
		if len(c.node(1).out.Write) > 0 {
			t.Errorf("%s: a write begins during a slow one", name)
		}

		end(c)
		disk, _, err := readDisk(c.node(1).written())
		if last := disk.baseIndex() + consensus.Index(len(disk.Log)); err != nil || last != c.raft(1).log.lastIndex() {
			t.Errorf("%s: the disk ends at index %d, and the log at %d: %v", name, last, c.raft(1).log.lastIndex(), err)
		}
	}
}
