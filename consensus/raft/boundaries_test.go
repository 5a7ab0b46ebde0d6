package raft

import (
	"strings"
	"testing"

	"parley/consensus"
)

// Each test here checks both sides of a comparison whose operands are rarely equal in a run.

// The flag wiped makes the leader resend its log. That cannot replace an entry in a snapshot, not even the last one,
// so the exchange would never end.
func TestAWipedFollowerAsksForTheLogOnlyIfTheConflictIsAfterItsSnapshot(t *testing.T) {
	for conflict, wantsLog := range map[consensus.Index]bool{3: false, 4: true} {
		c := newCluster(t, 3)
		c.node(1).wiped = true
		c.start(1)
		c.sendSnapshot(1, position{3, 1}, snapshotData(3, 1))
		fourth := appendRequest{prevIndex: 3, prevTerm: 1, entryCount: 1}
		data := encodeEntry(fourth.encodeHead(nil), &consensus.Entry{Term: 1})
		c.message(consensus.Message{From: 2, To: 1, Kind: KindAppendEntries, Term: 1, Data: data})
		c.drop(nil)

		probe := appendRequest{prevIndex: conflict, prevTerm: 2}
		c.message(consensus.Message{From: 3, To: 1, Kind: KindAppendEntries, Term: 2, Data: probe.encodeHead(nil)})
		c.wantFired(1, ruleConsistency, consistencyWrongTerm)
		if reply, ok := decodeAppendReply(c.intercept(1, 3).Data); !ok || reply.wiped != wantsLog {
			t.Errorf("conflict at %d: the reply is %+v, want wiped to be %t", conflict, reply, wantsLog)
		}
	}
}

// A snapshot that ends at the commit index adds nothing. If its term differs, safety is already lost, and installing
// it would only rewrite what the follower has applied.
func TestASnapshotIsInstalledOnlyIfItEndsAfterTheCommitIndex(t *testing.T) {
	for end, want := range map[consensus.Index]position{3: {3, 1}, 4: {4, 2}} {
		c := running(t, 3)
		c.sendSnapshot(1, position{3, 1}, snapshotData(3, 1))

		c.sendSnapshot(1, position{end, 2}, snapshotData(end, 2))
		if got := c.raft(1).snapshot.position; got != want {
			t.Errorf("after a snapshot up to %d, N1's snapshot ends at %+v, want %+v", end, got, want)
		}
	}
}

// The leader still knows the term at the base of its log, so it can probe there, and the current probe will tell
// whether it must. It can never repeat a probe below the base.
func TestARejectionOfAnEarlierProbeCountsOnlyBelowTheBaseOfTheLog(t *testing.T) {
	const logBase = 5
	p := newProgress(8)
	for prevIndex, want := range map[consensus.Index]bool{4: false, 5: true} {
		if got := p.isStaleRejection(prevIndex, logBase); got != want {
			t.Errorf("the rejection at %d is stale: %t, want %t", prevIndex, got, want)
		}
	}
}

// A heartbeat checks the last entry sent, so its rejection reveals a lost message. A rejection at any later index
// answers a request from before the leader backtracked, and must not empty the pipeline.
func TestARejectionDuringReplicationCountsOnlyUpToTheLastEntrySent(t *testing.T) {
	const logBase = 0
	p := newProgress(6)
	p.becomeProbe(3)
	p.recordMatch(3)
	p.recordSent(5)

	for prevIndex, want := range map[consensus.Index]bool{5: false, 6: true} {
		if got := p.isStaleRejection(prevIndex, logBase); got != want {
			t.Errorf("the rejection at %d is stale: %t, want %t", prevIndex, got, want)
		}
	}
}

// The limit is a maximum: entries that fill it exactly need no second message.
func TestABatchMayFillTheByteLimitExactly(t *testing.T) {
	c := led(t, 3, nil)
	command := "set x " + strings.Repeat("v", 300)
	c.request(1, 1, 1, command)
	c.request(1, 2, 1, command)

	var size int64
	for _, request := range c.appendsSent(1, 2) {
		size += int64(len(request.entries))
	}

	for limit, want := range map[int64]int{size - 1: 1, size: 2} {
		c.change(values{optBytesMax: limit})
		if got := c.raft(1).batchSize(2); got != want {
			t.Errorf("two entries have %d bytes, and a limit of %d admits %d of them, want %d", size, limit, got, want)
		}
	}
}
