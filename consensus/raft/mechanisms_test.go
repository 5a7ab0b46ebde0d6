package raft_test

import (
	"strings"
	"testing"
)

// byHand is the beginning of the scripts below. No election starts by itself, and N1 leads from 30 ms on.
const byHand = `clients 2
latency 10ms jitter 0s disk 0s patience 10s
option election-timeout-min 10s
option election-timeout-max 20s
`

// mechanisms has a case for each claim of the paper's sections 6 to 8 and of the thesis. The lines of want are in the
// trace in this order. A line that begins with "not " is nowhere in it.
var mechanisms = []struct{ claim, setup, actions, want string }{
	{"9.6: a pre-vote changes no term, and a majority of them starts the election", "nodes 3\noption pre-vote on", "", `
		N1 timed out waiting for a leader. It stays in term 0 and asks whether it could win term 1.
		N2 would vote for N1 in term 1.
		N1 has pre-votes from a majority
		N2 sees a newer term from N1 and moves from term 0 to term 1.
		N1 becomes the leader of term 1`},
	{"9.6: a server that hears the leader gives no pre-vote", "nodes 3\noption pre-vote on", "at 105ms timeout n3", `
		N1 denies N3 a pre-vote: it is the leader itself.
		N2 denies N3 a pre-vote: it heard from the leader 15 ms ago.
		not election in term 2`},
	{"9.6: a server with an older log gets no pre-vote", "nodes 3\noption pre-vote on", `
		at 60ms cut n1 > n3
		at 70ms request c1 via n1: set x 1
		at 120ms crash n1
		at 120ms timeout n2
		at 121ms crash n2
		at 122ms restart n2
		at 123ms timeout n3`, `
		N2 denies N3 a pre-vote: its own log is more up-to-date.
		not N3 has the pre-votes`},
	{"4.2.3: a vote request is ignored with its term while the leader is heard", "nodes 3\noption leader-stickiness on",
		"at 95ms cut n1 > n3\nat 100ms timeout n3", `
		N1 ignores N3's vote request: it is the leader itself.
		N2 ignores N3's vote request: it heard from the leader 30 ms ago.
		not receives a newer term from N3`},
	{"6.2: a leader without answers steps down, and turns its clients away", "nodes 3\noption check-quorum on",
		"at 100ms partition n1\nat 200ms request c1 via n1: set x 1\nat 25s heal all", `
		N1 has heard from a majority
		N1 steps down: it has not heard from a majority for 10000 ms.
		N1 is no longer the leader and rejects C1's request 1.`},
	{"3.10: the successor catches up first, and needs no pre-vote and no timeout", "nodes 3\noption pre-vote on\noption leader-stickiness on", `
		at 90ms request c1 via n1: set x 1
		at 101ms operator: transfer n2
		at 101ms request c2 via n1: set y 1`, `
		N1 waits to transfer leadership to N2, which has acknowledged 1 of 2 entries.
		N1 rejects C2's request 1: it is transferring leadership to N2.
		N1 sends TimeoutNow to transfer leadership to N2, which has the whole log
		N2 starts an election in term 2 immediately
		N3 votes for N2 in term 2.
		N2 becomes the leader of term 2`},
	{"3.10: a transfer that does not finish is given up", "nodes 3",
		"at 100ms crash n2\nat 101ms operator: transfer n2\nat 102ms operator: remove n3\nat 21s request c1 via n1: set x 1\nat 22s heal all", `
		N1 is transferring leadership to N2; wait until that finishes
		N1 aborts the transfer to N2
		N1 responds to C1's request 1`},

	{"4.1: a configuration is used at once, and one change is under way at a time", "nodes 3",
		"at 100ms add n4\nat 100ms operator: add-voter n4\nat 101ms operator: remove n2", `
		N1 appends a new configuration at index 2 and uses it immediately: a majority is now 3 of 4 voters.
		the change at index 2 is not committed yet
		N1 commits everything up to index 2: it has acks from 3 of 4 nodes, a majority.
		N4 switches to the configuration at index 2.`},
	{"4.1: a configuration that is removed from the log is undone", "nodes 3",
		"at 100ms partition n1\nat 101ms operator: remove n3\nat 110ms timeout n2\nat 200ms heal all", `
		N1 reverts to its previous configuration: the one at index 2 is no longer in its log.`},
	{"2015: a new leader commits an entry of its term first", "nodes 3", "at 25ms operator: remove n3", `
		N1 has not committed an entry from its own term yet
		not appends a new configuration`},
	{"4.2.1: a learner does not count and does not campaign, and is promoted when it has caught up", "nodes 1", `
		at 100ms add n2
		at 100ms operator: add-learner n2
		at 101ms operator: promote n2
		at 200ms timeout n2
		at 201ms operator: transfer n2
		at 202ms operator: promote n2`, `
		N1 commits everything up to index 2: it has acks from 1 of 1 node, a majority.
		N2 has not caught up yet: it has 0 of 2 committed entries
		N2 does not start an election: it is a learner.
		N2 is a learner, and only a voter can lead
		N1 commits everything up to index 3: it has acks from 2 of 2 nodes, a majority.`},
	{"4.2.2: a leader that removes itself does not count itself, and steps down after the commit", "nodes 3",
		"at 100ms cut n3 > n1\nat 100ms operator: remove n1\nat 200ms heal all\nat 400ms timeout n1", `
		link to N1 (action 4)
		N1 commits everything up to index 2: it has acks from 2 of 2 nodes, a majority.
		N1 steps down: the configuration at index 2 is committed
		N1 does not start an election: as far as it knows, it is not a member.`},
	{"4.2.2: a removed server campaigns while the change may not be committed", "nodes 2",
		"at 100ms cut n1 > n2\nat 100ms operator: remove n1\nat 110ms crash n1\nat 120ms restart n1\nat 120ms heal all\nat 130ms timeout n1", `
		N1 becomes the leader of term 2 with 1 of 1 vote.
		N1 steps down`},
	{"4.2.3: a removed server does not know it, and disturbs", "nodes 3", "at 100ms operator: remove n3\nat 200ms timeout n3", `
		N1 sees the newer term 2 from N3 and steps down
		not N3 uses the configuration`},
	{"6: a joint configuration needs both majorities, and ends after its commit", "nodes 3", `
		at 100ms add n4
		at 100ms add n5
		at 100ms partition n1 n4 n5
		at 100ms operator: add-voter n4, add-voter n5, remove n2, remove n3
		at 300ms heal all`, `
		N1 appends a joint configuration at index 2.
		ends (action 6)
		N1 commits everything up to index 2: 2 old voters and 3 new voters have it
		N1 leaves the joint configuration, which is now committed.
		N1 commits everything up to index 3: it has acks from 2 of 3 nodes, a majority.`},
	{"6: an election in a joint configuration needs both majorities, and the operator can end it", "nodes 3\noption joint-consensus on\noption auto-leave off", `
		at 100ms operator: remove n3
		at 200ms operator: remove n2
		at 200ms cut n1 > n3
		at 200ms latency n2 > n3 50ms
		at 210ms timeout n3
		at 400ms heal all
		at 400ms timeout n2
		at 600ms operator: leave-joint`, `
		the cluster is in a joint configuration; leave it first
		N3 counts N2's vote: it has 2 of 3 old voters and 1 of 2 new voters
		N2 becomes the leader of term 3 with votes from 2 of 3 old voters and 2 of 2 new voters.
		N2 leaves the joint configuration`},
	{"requests that make no sense are refused", "nodes 2", `
		at 100ms operator: remove n1, remove n2
		at 100ms operator: add-voter n2
		at 100ms operator: add-voter n3
		at 100ms operator: promote n2
		at 100ms operator: remove n2, demote n2
		at 100ms operator: transfer n2, remove n1
		at 100ms operator: transfer n1
		at 100ms operator: leave-joint
		at 100ms operator via n2: remove n1
		at 100ms crash n1
		at 100ms operator: remove n1`, `
		a cluster needs at least one voter
		N2 is already a member
		there is no such node
		N2 is already a voter
		a change can name each node only once
		only membership changes can be combined
		N1 is already the leader
		the cluster is not in a joint configuration
		N2 is not the leader
		only a leader can do this, and there is none right now
		not operate`},
	{"an operator can force a new cluster when the majority is gone", "nodes 3",
		"at 100ms remove n1\nat 100ms remove n2\nat 101ms restart n1\nat 110ms operator: force-new-cluster n3\nat 120ms request c1 via n3: set x 1", `
		N1 is permanently gone
		forces N3 to become the only voter
		N3 responds to C1's request 1`},

	{"7: a follower that is far behind gets a snapshot in pieces, and restarts from it", "nodes 3\noption snapshot-every 3\noption snapshot-piece 16", `
		at 60ms crash n3
		at 100ms request c1 via n1: set x 1
		at 100ms request c1 via n1: set y 2
		at 100ms request c1 via n1: set z 3
		at 300ms restart n3
		at 600ms crash n3
		at 610ms restart n3
		at 700ms operator: transfer n3
		at 800ms request c2 via n3: get x`, `
		N1 takes a snapshot of
		N3 restarts as a follower and recovers from disk: term 1, log up to index 1.
		N1 no longer has entry 2, the next one for N3. It sends its snapshot up to index 3
		N3 has received 16 of the
		N3 replaces its log and state with N1's snapshot, up to index 3.
		N3 appends entry 4
		a snapshot up to index 3, and the log up to index 4.
		request 1 by N3: 1`},
	{"5.1: entries that are kept spare a follower the snapshot", "nodes 3\noption snapshot-every 3\noption snapshot-keeps 2",
		"at 60ms crash n3\nat 100ms request c1 via n1: set x 1\nat 100ms request c1 via n1: set y 2\nat 300ms restart n3", `
		N1 takes a snapshot of
		N3 appends entries 2 to 3
		not InstallSnapshot`},
	{"7: a snapshot has the configuration", "nodes 3",
		"at 100ms operator: remove n3\nat 200ms operator: snapshot n2\nat 201ms operator: snapshot n2\nat 210ms crash n2\nat 220ms restart n2\nat 300ms timeout n2", `
		N2 has applied nothing since its last snapshot
		N2 becomes the leader of term 2 with 2 of 2 votes.`},

	{"6.4: ReadIndex needs a round of heartbeats, and no entry", "nodes 3\noption read-index on",
		"at 100ms request c1 via n1: set x 1\nat 200ms request c1: get x", `
		N1 holds C1's read request 2
		0.230000000s  N1    rule          raft.read-index: N1 serves C1's read request 2 from its state at index 2
		not at index 3`},
	{"6.4: a deposed leader answers no read", "nodes 3\noption read-index on",
		"at 100ms partition n1\nat 100ms timeout n2\nat 200ms request c1 via n1: get x\nat 400ms heal all", `
		N1 rejects C1's read request 1
		not N1 answers read`},
	{"8: a new leader answers reads only after a commit of its term", "nodes 3\noption read-index on\noff raft.noop-at-start",
		"at 100ms request c1 via n1: get x\nat 300ms request c2 via n1: set x 1", `
		N1 cannot serve C1's read request 1 until it has committed an entry from term 1.
		N1 commits everything up to index 1
		N1 serves C1's read request 1`},
	{"6.4: a follower answers when it has applied the readIndex", "nodes 3\noption follower-reads on\noption heartbeat 1s",
		"at 100ms latency n1 > n3 30ms\nat 100ms request c1 via n1: set x 1\nat 145ms request c2 via n3: get x", `
		N3 asks its leader N1
		N1 tells N3 to serve its read at index 2 or later.
		N3 serves C2's read request 1 itself, from its state at index 2.`},
	{"6.4.1: a lease counts from the heartbeat, less the drift, and ends", "nodes 3\noption lease-reads on",
		"at 100ms request c1 via n1: get x\nat 100ms partition n1\nat 9.9s request c2 via n1: get x\nat 10s heal all", `
		N1 holds a lease for 9781 ms
		0.110000000s  N1    rule          raft.lease: N1 serves C1's read request 1 locally
		N1's lease has expired
		N1 holds C2's read request 1`},
	{"6.4.1: a server that restarts keeps the lease that it may have confirmed", "nodes 3\noption lease-reads on",
		"at 100ms partition n1\nat 100ms crash n2\nat 101ms restart n2\nat 110ms timeout n3", `
		N2 ignores N3's vote request: it may have confirmed a leader's lease 19 ms ago.`},
	{"6.4.1: a transfer ends the lease", "nodes 3\noption lease-reads on",
		"at 100ms cut n1 > n2\nat 100ms operator: transfer n2\nat 300ms request c1 via n1: get x", `
		N1 gives up its lease
		N1 holds C1's read request 1`},
	{"6.4: a local read can be stale", "nodes 3\noption local-reads on",
		"at 100ms partition n3\nat 100ms request c1 via n1: set x 1\nat 200ms request c2 via n3: get x", `
		N1 responds to C1's request 1
		N3 serves C2's read request 1 from its own state at index 1`},

	{"10.2.1: followers can commit an entry without the leader's disk", "nodes 3\noption parallel-write on",
		"at 90ms disk n1 500ms\nat 100ms request c1 via n1: set x 1", `
		0.130000000s  N1    rule          raft.commit-majority: N1 commits everything up to index 2: it has acks from 2 of 3 nodes, a majority
		0.610000000s  N1    rule          raft.parallel-write: N1 now has its log on disk up to index 2`},
	{"10.2.1: the leader counts itself only when its write is durable", "nodes 3\noption parallel-write on",
		"at 90ms disk n1 500ms\nat 90ms crash n3\nat 100ms request c1 via n1: set x 1", `
		0.610000000s  N1    rule          raft.commit-majority: N1 commits everything up to index 2`},

	{"a paused leader wakes up with its old beliefs", "nodes 3",
		"at 100ms pause n1 300ms\nat 100ms request c1 via n1: set x 1\nat 120ms timeout n2", `
		N2 becomes the leader of term 2
		N1    wake
		N1 appends C1's request 1 to its log at index 2.
		N1 sees the newer term 2 from N2 and steps down`},
	{"a pause holds back the messages of a write that becomes durable", "nodes 3",
		"at 90ms disk n1 20ms\nat 100ms request c1 via n1: set x 1\nat 115ms pause n1 1s\nat 200ms wake n1", `
		0.130000000s  N1    sync
		0.200000000s  N1    rule          raft.leader-append-only`},
	{"a wiped follower catches up", "nodes 3", "at 100ms request c1 via n1: set x 1\nat 200ms wipe n3", `
		N3 starts as a follower with an empty disk.
		N3    wipe
		N1 learns that N3 has lost its disk. N3 had acknowledged index 2
		N3 appends entries 1 to 2`},
}

func TestMechanisms(t *testing.T) {
	for _, m := range mechanisms {
		t.Run(m.claim, func(t *testing.T) {
			trace := play(t, byHand+m.setup+"\nfor 1s\nat 0s timeout n1\n"+m.actions+"\n")
			rest := trace
			for line := range strings.Lines(m.want + "\nnot violation") {
				line = strings.TrimSpace(line)
				if absent, ok := strings.CutPrefix(line, "not "); ok {
					if strings.Contains(trace, absent) {
						t.Errorf("the trace has %q", absent)
					}
				} else if _, rest, ok = strings.Cut(rest, line); !ok {
					t.Fatalf("the trace lacks %q at its place", line)
				}
			}
		})
	}
}
