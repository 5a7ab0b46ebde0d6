package raft

import "parley/consensus"

// The options, as positions in Protocol.Options. The page shows them in this order, by groups. Add new ones
// at the end, because a trace contains the index of an option that changes. The default of a new
// option must keep the old behaviour, so that old runs keep their digests.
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
	optReserved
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

var optionTable = [optCount]consensus.OptionInfo{
	optElectionMin: {
		Name: "election-timeout-min", Label: "Election timeout, shortest", Unit: "ms",
		Scenario: "raft-first-election",
		Default:  150 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A server starts an election when it has heard from no leader for at least this long. Choose it well above the round-trip time of a message (section 5.6).",
		Group:       groupElections, Source: paper + "section 5.6",
		Tradeoff: "Shorter: a dead leader is replaced sooner. But a slow one is replaced too.",
	},
	optElectionMax: {
		Name: "election-timeout-max", Label: "Election timeout, longest", Unit: "ms",
		Scenario: "raft-split-vote",
		Default:  300 * ms, Min: ms, Max: 60_000 * ms,
		Description: "Each election timeout is chosen at random between the shortest and this one. A wider range means fewer split votes (section 9.3).",
		Group:       groupElections, Source: paper + "section 9.3",
		Tradeoff: "Longer: fewer split votes. But elections begin later.",
	},
	optHeartbeat: {
		Name: "heartbeat", Label: "Heartbeat interval", Unit: "ms",
		Default: 50 * ms, Min: ms, Max: 60_000 * ms,
		Description: "A leader sends heartbeats at this interval. Choose it well below the election timeout.",
		Group:       groupElections, Source: paper + "section 5.2",
		Tradeoff: "Shorter: a lost heartbeat causes no election. But there are more messages.",
	},
	optEntriesMax: {
		Name: "max-entries", Label: "Entries per message",
		Default: 64, Min: 1, Max: 1024,
		Description: "One AppendEntries carries at most this many entries.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "Larger batches need fewer messages and writes. But each message is larger.",
	},
	optBytesMax: {
		Name: "max-bytes", Label: "Bytes per message",
		Default: 64 << 10, Min: 256, Max: 512 << 10,
		Description: "One AppendEntries carries at most this many bytes of entries, but always at least one entry.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "More: a follower catches up in fewer round trips. But each message is larger.",
	},
	optInflight: {
		Name: "inflight", Label: "Messages in flight",
		Default: 4, Min: 1, Max: inflightMax,
		Description: "A leader sends a follower at most this many AppendEntries with entries before it waits for a reply. With 1 it sends them one at a time, as in the paper.",
		Group:       groupReplication, Source: thesis + "section 10.2.2",
		Tradeoff: "Pipelining: entries need not wait for earlier replies. But more is sent again after a loss.",
	},
	optPendingMax: {
		Name: "max-pending", Label: "Requests waiting",
		Default: 256, Min: 1, Max: 4096,
		Description: "A leader holds at most this many requests that are not applied yet. It rejects further ones as busy.",
		Group:       groupReplication, Source: "Parley: every queue is bounded",
		Tradeoff: "More: bursts are not rejected. But requests wait longer.",
	},
	optPreVote: {
		Name: "pre-vote", Label: "PreVote", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 9.6",
		Scenario:    "raft-pre-vote",
		Description: "A server first asks whether it could win an election. Only then does it start a new term.",
		Tradeoff:    "Cures: a server that was cut off deposes a healthy leader. Costs: one more round trip for each election.",
		Purpose:     consensus.PurposePreventDisruption,
	},
	optStickiness: {
		Name: "leader-stickiness", Label: "Stay with the leader", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 4.2.3",
		Scenario:    "raft-removed-server",
		Description: "A server ignores vote requests while it hears from a leader.",
		Tradeoff:    "Cures: a removed server deposes the leader. Costs: without CheckQuorum, a leader that has lost its majority may never be replaced.",
	},
	optCheckQuorum: {
		Name: "check-quorum", Label: "CheckQuorum", Unit: "on", Max: 1, Group: groupElections, Source: thesis + "section 6.2",
		Scenario:    "raft-check-quorum",
		Description: "A leader steps down if no majority has answered it during an election timeout.",
		Tradeoff:    "Cures: a leader that can commit nothing prevents elections. Costs: a leader also steps down when the answers are only slow.",
		Purpose:     consensus.PurposeCheckQuorum,
	},
	optReserved: {Name: "preferred-leader", Removed: prioritiesRemoved},
	optJoint: {
		Name: "joint-consensus", Label: "Always use joint consensus", Unit: "on", Max: 1, Group: groupMembership, Source: paper + "section 6",
		Scenario:    "raft-joint-consensus",
		Description: "Even the change of a single voter goes through a joint configuration. A change of several voters always does.",
		Tradeoff:    "Cures: the subtle cases of single changes. Costs: two entries for each change, and two majorities in between.",
	},
	optAutoLeave: {
		Name: "auto-leave", Label: "Leave joint configurations at once", Unit: "on", Default: 1, Max: 1, Group: groupMembership, Source: paper + "section 6",
		Scenario:    "raft-joint-consensus",
		Description: "The leader leaves a joint configuration as soon as it is committed. Otherwise it waits for the operator.",
		Tradeoff:    "Cures: a cluster that needs two majorities for long. Costs: the operator cannot check the new servers in between.",
		Purpose:     consensus.PurposeAutoLeaveJoint,
	},
	optSnapshotEvery: {
		Name: "snapshot-every", Label: "Entries between snapshots", Max: int64(LogMax), Group: groupSnapshots, Source: paper + "section 7",
		Scenario:    "raft-snapshot",
		Description: "A server takes a snapshot and compacts its log when it has applied this many entries. 0 means never.",
		Tradeoff:    "Cures: a log that grows for ever. Costs: a follower that is too far behind needs the whole state.",
	},
	optTrailingEntries: {
		Name: "snapshot-keeps", Label: "Entries kept after a snapshot", Max: int64(LogMax), Group: groupSnapshots, Source: thesis + "section 5.1",
		Description: "A server keeps this many entries in memory, although its snapshot contains them.",
		Tradeoff:    "Cures: a follower that is only a little behind needs a snapshot. Costs: memory.",
	},
	optChunkSize: {
		Name: "snapshot-piece", Label: "Bytes per piece of a snapshot", Default: 1024, Min: 16, Max: 512 << 10, Group: groupSnapshots,
		Scenario:    "raft-snapshot",
		Source:      paper + "Figure 13",
		Description: "One InstallSnapshot carries at most this many bytes.",
		Tradeoff:    "Smaller: less is sent again after a loss. But each piece needs a round trip.",
	},
	optReadIndex: {
		Name: "read-index", Label: "ReadIndex", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Scenario:    "raft-read-index",
		Description: "A read does not go through the log. The leader answers it after a majority has confirmed that it still leads.",
		Tradeoff:    "Cures: each read is written to all disks. Costs: still one round trip for each read.",
		Purpose:     consensus.PurposeReadMode,
	},
	optLeaseReads: {
		Name: "lease-reads", Label: "Lease reads", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4.1",
		Scenario:        "raft-lease-drift",
		Description:     "After a majority has answered its heartbeats, the leader answers reads alone for almost an election timeout. This includes ReadIndex and staying with the leader.",
		Tradeoff:        "Cures: the round trip of ReadIndex. Costs: a read can be stale if a clock is wrong.",
		BreaksInvariant: linearizability, AssumesBoundedClockDrift: true,
		Purpose: consensus.PurposeReadMode,
	},
	optLeaseDrift: {
		Name: "lease-drift", Label: "Clock drift that leases allow, in %", Default: 1, Max: 50, Group: groupReads, Source: thesis + "section 6.4.1",
		Scenario:    "raft-lease-drift",
		Description: "A lease is so short that it stays safe if each clock is too fast or too slow by this share.",
		Tradeoff:    "Larger: leases survive worse clocks. But they are shorter.",
		Purpose:     consensus.PurposeMaxClockDrift,
	},
	optFollowerReads: {
		Name: "follower-reads", Label: "Follower reads", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Description: "A follower asks the leader for its commit index, applies its log up to there, and answers the read itself. This includes ReadIndex.",
		Tradeoff:    "Cures: the leader answers all reads. Costs: one more round trip for each read.",
		Purpose:     consensus.PurposeReadMode,
	},
	optLocalReads: {
		Name: "local-reads", Label: "Local reads (unsafe)", Unit: "on", Max: 1, Group: groupReads, Source: thesis + "section 6.4",
		Description:     "Each server answers reads from its own state, without asking anybody.",
		Tradeoff:        "Cures: all waiting, even without a majority. Costs: a read can be stale.",
		BreaksInvariant: linearizability,
		Purpose:         consensus.PurposeReadMode,
	},
	optParallelWrite: {
		Name: "parallel-write", Label: "Leader writes while it sends", Unit: "on", Max: 1, Group: groupReplication, Source: thesis + "section 10.2.1",
		Description: "The leader sends entries at once and writes them in the background. It counts its own copy only when that is durable.",
		Tradeoff:    "Cures: a slow disk of the leader holds up the cluster. Costs: a leader with a dead disk stays the leader.",
		Purpose:     consensus.PurposeTolerateSlowDisk,
	},
}

// options holds the current value of each option; see optionTable.
type options struct {
	electionMin, electionMax, heartbeat             consensus.Duration
	entriesMax, bytesMax, inflightLimit, pendingMax int

	preVote, leaderStickiness, checkQuorum bool
	alwaysJoint, autoLeave                 bool

	snapshotEvery, trailingEntries, chunkSize int

	readIndex, leaseReads, followerReads, localReads bool
	leaseDriftPercent                                int
	parallelWrite                                    bool
}

// readOptions returns the options with the given values. It also turns on implied options, such as ReadIndex for leases.
func readOptions(given []int64) options {
	value := func(i int) int64 { return consensus.OptionValue(optionTable[:], given, i) }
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
	}
	o.electionMax = max(o.electionMax, o.electionMin)
	return o
}
