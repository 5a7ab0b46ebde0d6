package raft

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The options, as positions in Protocol.Options. The page shows them in this order, by groups. Add new ones
// at the end, because a trace contains the index of an option that changes. The default of a new
// option must keep the old behavior, so that old runs keep their digests.
const (
	optElectionMin = iota
	optElectionMax
	optHeartbeat
	optEntriesMax
	optBytesMax
	optInflight
	optPendingMax
	optPreVote
	optStickiness
	optCheckQuorum
	optJoint
	optAutoLeave
	optSnapshotEvery
	optTrailingEntries
	optChunkSize
	optReadIndex
	optLeaseReads
	optLeaseDrift
	optFollowerReads
	optLocalReads
	optParallelWrite
	optHeartbeatsWait
	optHeartbeatThread
	optLeaderLease
	optCount
)

// The groups of options.
const (
	groupElections   = "Elections"
	groupReplication = "Replication"
	groupMembership  = "Membership"
	groupSnapshots   = "Snapshots"
	groupReads       = "Reads"
)

// inflightMax is the largest value of the option inflight, in messages.
const inflightMax = 16

var optionTable = [optCount]spec.OptionInfo{
	optElectionMin: {
		Name: "election-timeout-min", Label: "Minimum election timeout", Unit: "ms", ImpliedUnit: "ms",
		Scenario: "raft-first-election",
		Default:  150 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A node starts an election after hearing nothing from a leader for at least this long. Set it well above the round-trip time (section 5.6).",
		Group:       groupElections, Source: paper + "section 5.6",
		Tradeoff: "A shorter timeout replaces a dead leader sooner, but also replaces one that is merely slow.",
	},
	optElectionMax: {
		Name: "election-timeout-max", Label: "Maximum election timeout", Unit: "ms", ImpliedUnit: "ms",
		Scenario: "raft-split-vote",
		Default:  300 * ms, Min: ms, Max: 60_000 * ms,
		Description: "Each election timeout is chosen at random between the minimum and this value. A wider range means fewer split votes (section 9.3).",
		Group:       groupElections, Source: paper + "section 9.3",
		Tradeoff: "A longer timeout means fewer split votes, but elections start later.",
	},
	optHeartbeat: {
		Name: "heartbeat", Label: "Heartbeat interval", Unit: "ms", ImpliedUnit: "ms",
		Default: 50 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A leader sends heartbeats at this interval. Set it well below the election timeout.",
		Group:       groupElections, Source: paper + "section 5.2",
		Tradeoff: "With a shorter interval, a lost heartbeat does not trigger an election, but there are more messages.",
	},
	optEntriesMax: {
		Name: "max-entries", Label: "Entries per message",
		Default: 64, Min: 1, Max: 1024,
		Description: "One AppendEntries carries at most this many entries.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "Larger batches need fewer messages and disk writes, but each message is larger.",
	},
	optBytesMax: {
		Name: "max-bytes", Label: "Bytes per message",
		Default: 64 << 10, Min: 256, Max: 512 << 10,
		Description: "One AppendEntries carries at most this many bytes of entries, but always at least one entry.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "A higher limit lets a follower catch up in fewer round trips, but each message is larger.",
	},
	optInflight: {
		Name: "inflight", Label: "Messages in flight",
		Default: 4, Min: 1, Max: inflightMax,
		Description: "A leader sends a follower at most this many non-empty AppendEntries before waiting for a reply. At 1, it sends them one at a time, as in the paper.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "With pipelining, entries don't wait for earlier replies, but more is resent after a loss.",
	},
	optPendingMax: {
		Name: "max-pending", Label: "Pending requests",
		Default: 256, Min: 1, Max: 4096,
		Description: "A leader holds at most this many unapplied requests, and rejects any more as busy.",
		Group:       groupReplication, Source: "Parley: every queue is bounded",
		Tradeoff: "A higher limit absorbs bursts, but requests wait longer.",
	},
	optPreVote: {
		Name: "pre-vote", Label: "PreVote", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 9.6",
		ReadsClock:  true,
		Scenario:    "raft-pre-vote",
		Description: "A node starts a new term only after checking that it could win the election.",
		Tradeoff:    "Stops a rejoining node from deposing a healthy leader. Costs an extra round trip per election.",
		Purpose:     spec.PurposePreventDisruption,
	},
	optStickiness: {
		Name: "leader-stickiness", Label: "Leader stickiness", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 4.2.3",
		ReadsClock:  true,
		Scenario:    "raft-removed-server",
		Description: "A node ignores vote requests as long as it is hearing from a leader.",
		Tradeoff:    "Stops a removed node from deposing the leader. Without CheckQuorum, a leader that has lost its majority may never be replaced.",
		ImpliedBy:   []string{"lease-reads"},
	},
	optCheckQuorum: {
		Name: "check-quorum", Label: "CheckQuorum", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 6.2",
		Scenario:    "raft-check-quorum",
		Description: "A leader steps down if it has not heard from a majority within an election timeout.",
		Tradeoff:    "Stops a leader that cannot commit from blocking elections. A leader also steps down when replies are merely slow.",
		Purpose:     spec.PurposeCheckQuorum,
	},
	optJoint: {
		Name: "joint-consensus", Label: "Always use joint consensus", Unit: "on", Max: 1, Group: groupMembership, Source: paper + "section 6",
		Scenario:    "raft-joint-consensus",
		Description: "Even a single-voter change goes through a joint configuration. Changing several voters always does.",
		Tradeoff:    "Avoids the subtle cases of single-node changes. Costs two entries per change, with two majorities needed in between.",
	},
	optAutoLeave: {
		Name: "auto-leave", Label: "Leave joint configurations automatically", Unit: "on", Default: 1, Max: 1, Group: groupMembership, Source: paper + "section 6",
		Scenario:    "raft-joint-consensus",
		Description: "The leader leaves a joint configuration as soon as it is committed. Otherwise it waits for the operator.",
		Tradeoff:    "Keeps the period that needs two majorities short, but the operator cannot check the new nodes in between.",
		Purpose:     spec.PurposeAutoLeaveJoint,
	},
	optSnapshotEvery: {
		Name: "snapshot-every", Label: "Entries between snapshots", Max: spec.OptionNumberMax, Group: groupSnapshots, Source: paper + "section 7",
		Scenario:    "raft-snapshot",
		Description: "A node takes a snapshot and compacts its log after applying this many entries. 0 means never.",
		Tradeoff:    "Stops the log from growing forever, but a follower that falls too far behind needs the whole state.",
	},
	optTrailingEntries: {
		Name: "snapshot-keeps", Label: "Entries kept after a snapshot", Max: spec.OptionNumberMax, Group: groupSnapshots, Source: thesis + "section 5.1",
		Description: "A node keeps this many entries in memory even though its snapshot covers them.",
		Tradeoff:    "Lets a follower that is slightly behind catch up without a snapshot. Costs memory.",
	},
	optChunkSize: {
		Name: "snapshot-piece", Label: "Snapshot chunk size in bytes", Default: 1024, Min: 16, Max: 512 << 10, Group: groupSnapshots,
		Scenario:    "raft-snapshot",
		Source:      paper + "Figure 13",
		Description: "One InstallSnapshot carries at most this many bytes.",
		Tradeoff:    "Smaller chunks mean less is resent after a loss, but each chunk takes a round trip.",
	},
	optReadIndex: {
		Name: "read-index", Label: "ReadIndex", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Scenario:     "raft-read-index",
		Description:  "Reads bypass the log. The leader serves a read once a majority has confirmed that it is still the leader.",
		Tradeoff:     "Avoids writing every read to disk. Each read still takes one round trip.",
		Purpose:      spec.PurposeReadMode,
		OverriddenBy: "local-reads", ImpliedBy: []string{"lease-reads", "follower-reads"},
	},
	optLeaseReads: {
		Name: "lease-reads", Label: "Lease reads", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4.1",
		ReadsClock:      true,
		Scenario:        "raft-lease-drift",
		Description:     "Once a majority has acknowledged its heartbeats, the leader serves reads locally for almost an election timeout. Implies ReadIndex and leader stickiness.",
		Tradeoff:        "Saves the round trip of ReadIndex, but a read can be stale if a clock is wrong.",
		BreaksInvariant: linearizability, AssumesBoundedClockDrift: true,
		Purpose: spec.PurposeReadMode,
	},
	optLeaseDrift: {
		Name: "lease-drift", Label: "Maximum clock drift for leases (%)", Default: 1, Max: 50, Group: groupReads, Source: thesis + "section 6.4.1",
		Scenario:    "raft-lease-drift",
		Description: "Leases are shortened so that they stay safe if every clock runs fast or slow by up to this percentage.",
		Tradeoff:    "A higher value tolerates worse clocks, but makes leases shorter.",
		Purpose:     spec.PurposeMaxClockDrift,
		Needs:       "lease-reads",
	},
	optFollowerReads: {
		Name: "follower-reads", Label: "Follower reads", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Description:  "A follower asks the leader for its commit index, applies its log that far, and serves the read itself. Implies ReadIndex.",
		Tradeoff:     "Takes read load off the leader. Costs an extra round trip per read.",
		Purpose:      spec.PurposeReadMode,
		OverriddenBy: "local-reads",
	},
	optLocalReads: {
		Name: "local-reads", Label: "Local reads (unsafe)", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Description:     "Each node serves reads from its own state, without checking with anyone.",
		Tradeoff:        "Reads never wait, even without a majority, but they can be stale.",
		BreaksInvariant: linearizability,
		Purpose:         spec.PurposeReadMode,
	},
	optParallelWrite: {
		Name: "parallel-write", Label: "Leader writes in parallel", Unit: "on", Max: 1, Group: groupReplication, Source: thesis + "section 10.2.1",
		Description: "The leader sends entries immediately and writes them to disk in the background. It counts its own copy only once the write is durable.",
		Tradeoff:    "Stops a slow disk on the leader from holding up the cluster, but a leader with a dead disk stays the leader.",
		Purpose:     spec.PurposeTolerateSlowDisk,
	},
	optHeartbeatsWait: {
		Name: "heartbeats-wait", Label: "Heartbeats wait for the disk", Unit: "on", Max: 1, Group: groupReplication, Source: "etcd, etcdserver/raft.go",
		ReadsClock:  true,
		Description: "A leader that writes in parallel commits only what is on its own disk, and falls silent while a write takes longer than a heartbeat interval.",
		Tradeoff:    "Replaces a leader whose disk has stalled, but one slow write can cause an election.",
		Purpose:     spec.PurposeStallWithDisk,
		Needs:       "parallel-write",
	},
	optHeartbeatThread: {
		Name: "heartbeat-thread", Label: "Heartbeats have their own thread", Unit: "on", Max: 1, Group: groupReplication, Source: "hashicorp/raft, replication.go",
		Description:  "The leader keeps sending heartbeats while it waits for its disk. Entries leave only once they are durable. Has no effect if the leader writes in parallel.",
		Tradeoff:     "A slow write causes no election, but a leader whose disk has stalled stays the leader and commits nothing.",
		Purpose:      spec.PurposeHeartbeatThread,
		OverriddenBy: "parallel-write",
	},
	optLeaderLease: {
		Name: "leader-lease", Label: "Leader lease", Unit: "on", Max: 1, Group: groupElections, Source: "hashicorp/raft, raft.go",
		ReadsClock:  true,
		Description: "With CheckQuorum, a leader steps down as soon as it has not heard from a majority for half the minimum election timeout. This lease serves no reads.",
		Tradeoff:    "A leader that is cut off turns its clients away sooner, but even a brief cut causes an election.",
		Needs:       "check-quorum",
	},
}

// options holds the current value of each option; see optionTable.
type options struct {
	electionMin, electionMax, heartbeat             consensus.Duration
	entriesMax, bytesMax, inflightLimit, pendingMax int

	preVote, leaderStickiness, checkQuorum bool
	leaderLease                            bool
	alwaysJoint, autoLeave                 bool

	snapshotEvery, trailingEntries, chunkSize int

	readIndex, leaseReads, followerReads, localReads bool
	leaseDriftPercent                                int

	parallelWrite, heartbeatsWait, heartbeatThread bool
}

// readOptions returns the options with the given values. It also turns on implied options, such as ReadIndex for leases.
func readOptions(given []int64) options {
	value := func(i int) int64 { return spec.OptionValue(optionTable[:], given, i) }
	on := func(i int) bool { return value(i) != 0 }
	o := options{
		electionMin:   consensus.Duration(value(optElectionMin)),
		electionMax:   consensus.Duration(value(optElectionMax)),
		heartbeat:     consensus.Duration(value(optHeartbeat)),
		entriesMax:    int(value(optEntriesMax)),
		bytesMax:      int(value(optBytesMax)),
		inflightLimit: int(value(optInflight)),
		pendingMax:    int(value(optPendingMax)),

		preVote:           on(optPreVote),
		leaderStickiness:  on(optStickiness) || on(optLeaseReads),
		checkQuorum:       on(optCheckQuorum),
		leaderLease:       on(optLeaderLease) && on(optCheckQuorum),
		alwaysJoint:       on(optJoint),
		autoLeave:         on(optAutoLeave),
		snapshotEvery:     int(value(optSnapshotEvery)),
		trailingEntries:   int(value(optTrailingEntries)),
		chunkSize:         int(value(optChunkSize)),
		readIndex:         on(optReadIndex) || on(optLeaseReads) || on(optFollowerReads),
		leaseReads:        on(optLeaseReads),
		leaseDriftPercent: int(value(optLeaseDrift)),
		followerReads:     on(optFollowerReads),
		localReads:        on(optLocalReads),
		parallelWrite:     on(optParallelWrite),
		heartbeatsWait:    on(optHeartbeatsWait) && on(optParallelWrite),
		heartbeatThread:   on(optHeartbeatThread) && !on(optParallelWrite),
	}
	o.electionMax = max(o.electionMax, o.electionMin)
	return o
}
