package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The options of Multi-Paxos, as positions in Protocol.Options. Add new ones at the end. An
// option that also exists in Raft has the same name in both.
const (
	optElectionMin = iota
	optElectionMax
	optHeartbeat
	optPhase1
	optPhase2
	optWindow
	optPendingMax
	optAnnounce
	optLeaderLease
	optFencing
	optSnapshotEvery
	optChunkSize
	optReadIndex
	optLeaseReads
	optLeaseDrift
	optLocalReads
	optMultiCount
)

// The groups of options.
const (
	groupLeader      = "Leadership"
	groupReplication = "Replication"
	groupSnapshots   = "Snapshots"
	groupReads       = "Reads"
)

// millisecond is consensus.Millisecond with the type of option values.
const millisecond = int64(consensus.Millisecond)

var multiOptionTable = [optMultiCount]spec.OptionInfo{
	optElectionMin: {
		Name: "election-timeout-min", Label: "Minimum election timeout", Unit: "ms", Group: groupLeader,
		Default: 150 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A node tries to become the leader after hearing nothing from one for at least this long. Set it well above the round-trip time.",
	},
	optElectionMax: {
		Name: "election-timeout-max", Label: "Maximum election timeout", Unit: "ms", Group: groupLeader,
		Default: 300 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "Each election timeout is chosen at random between the minimum and this value. With a wider range, two nodes rarely try at the same time.",
	},
	optHeartbeat: {
		Name: "heartbeat", Label: "Heartbeat interval", Unit: "ms", Group: groupLeader,
		Default: 50 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A leader sends heartbeats at this interval. Set it well below the election timeout.",
	},
	optPhase1: {
		Name: "phase1-quorum", Label: "Phase-1 quorum", Max: consensus.NodesMax, Group: groupLeader,
		Description: "A leader needs promises from this many nodes. 0 means the smallest size that always overlaps a phase-2 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optPhase2: {
		Name: "phase2-quorum", Label: "Phase-2 quorum", Max: consensus.NodesMax, Group: groupLeader,
		Description: "A value is chosen once this many nodes have accepted it with the same ballot. 0 means the smallest size that always overlaps a phase-1 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optWindow: {
		Name: "window", Label: "Open slots", Group: groupReplication,
		Default: 16, Min: 1, Max: 128,
		Description: "A leader proposes in at most this many slots beyond the chosen prefix of the log.",
	},
	optPendingMax: {
		Name: "max-pending", Label: "Pending requests", Group: groupReplication,
		Default: 256, Min: 1, Max: 4096,
		Description: "A leader holds at most this many unexecuted requests, and rejects any more as busy.",
	},
	optAnnounce: {
		Name: "announce", Label: "Announce decisions immediately", Unit: "on", Max: 1, Group: groupReplication,
		Description: "On: the leader announces each decision immediately, in a separate message. Off: it announces decisions with its next proposal or heartbeat.",
	},
	optLeaderLease: {
		Name: "leader-lease", Label: "Leader lease", Unit: "on", Max: 1, Group: groupLeader, Source: paperLive + "section 5.2",
		ReadsClock:  true,
		Scenario:    "multipaxos-lease",
		Description: "After each heartbeat, an acceptor refuses other proposers for the minimum election timeout. A leader that cannot renew its lease steps down.",
		Tradeoff:    "Stops a node that cannot hear the leader from deposing it. Costs a reply to each heartbeat.",
		Purpose:     spec.PurposePreventDisruption | spec.PurposeCheckQuorum,
	},
	optFencing: {
		Name: "fencing", Label: "Fence old proposals", Unit: "on", Max: 1, Group: groupLeader, Source: fenceSource,
		Scenario:    "multipaxos-fence",
		Description: "A new leader first gets a no-op chosen that cancels every older proposal it has not heard of.",
		Tradeoff:    "Stops a failed write from coming back after a read has missed it. Costs one slot and up to one round trip per new leader.",
		Purpose:     spec.PurposeFence,
	},
	optSnapshotEvery: {
		Name: "snapshot-every", Label: "Slots between snapshots", Max: spec.OptionNumberMax, Group: groupSnapshots, Source: paperLive + "section 5.5",
		Scenario:    "multipaxos-snapshot",
		Description: "A node takes a snapshot and compacts its log after executing this many slots. 0 means never.",
		Tradeoff:    "Stops the log from growing forever, but a node that falls behind needs the whole state.",
	},
	optChunkSize: {
		Name: "snapshot-piece", Label: "Snapshot chunk size in bytes", Default: 1024, Min: 16, Max: 512 << 10, Group: groupSnapshots,
		Scenario: "multipaxos-snapshot", Source: paperLive + "section 5.5",
		Description: "One message carries at most this many bytes of a snapshot.",
		Tradeoff:    "Smaller chunks mean less is resent after a loss, but each chunk takes a round trip.",
		Needs:       "snapshot-every",
	},
	optReadIndex: {
		Name: "read-index", Label: "Confirmed reads", Unit: "on", Max: 1, Group: groupReads, Source: raftThesis + "section 6.4",
		Scenario:    "multipaxos-read-index",
		Description: "Reads bypass the log. The leader serves a read once a quorum has confirmed that it is still the leader. Raft calls this ReadIndex.",
		Tradeoff:    "Avoids writing every read to disk. Each read still takes one round trip.",
		Purpose:     spec.PurposeReadMode,
		ImpliedBy:   []string{"lease-reads"},
	},
	optLeaseReads: {
		Name: "lease-reads", Label: "Lease reads", Unit: "on", Max: 1, Group: groupReads, Source: paperLive + "section 5.2",
		ReadsClock:      true,
		Scenario:        "multipaxos-lease-drift",
		Description:     "While the leader holds its lease, it serves reads locally. At other times, it has a quorum confirm them. Requires the leader lease.",
		Tradeoff:        "Saves the round trip of a confirmed read, but a read can be stale if a clock is wrong.",
		BreaksInvariant: linearizability, AssumesBoundedClockDrift: true,
		Requires: "leader-lease", RequiresBecause: "another node could become the leader at any moment",
		Purpose: spec.PurposeReadMode,
	},
	optLeaseDrift: {
		Name: "lease-drift", Label: "Maximum clock drift for leases (%)", Default: 1, Max: 50, Group: groupReads, Source: paperLive + "section 5.2",
		Scenario:    "multipaxos-lease-drift",
		Description: "Leases are shortened so that they stay safe if every clock runs fast or slow by up to this percentage.",
		Tradeoff:    "A higher value tolerates worse clocks, but makes leases shorter.",
		Purpose:     spec.PurposeMaxClockDrift,
		Needs:       "leader-lease",
	},
	optLocalReads: {
		Name: "local-reads", Label: "Local reads (unsafe)", Unit: "on", Max: 1, Group: groupReads, Source: paperLive + "section 5.2",
		Scenario:        "multipaxos-read-index",
		Description:     "Each node serves reads from its own state, without checking with anyone.",
		Tradeoff:        "Reads never wait, even without a majority, but they can be stale.",
		BreaksInvariant: linearizability,
		Purpose:         spec.PurposeReadMode,
	},
}

// multiOptions are the values of the options table, by name.
type multiOptions struct {
	electionTimeoutMin, electionTimeoutMax, heartbeatInterval consensus.Duration
	quorums                                                   quorums
	windowSlots, pendingMax                                   int
	announceAtOnce                                            bool

	leaderLease, fencing              bool
	leaseDuration                     consensus.Duration // for the leader; acceptors grant electionTimeoutMin
	snapshotEvery, chunkSize          int
	readIndex, leaseReads, localReads bool
}

func readMultiOptions(values []int64, nodes consensus.NodeSet) multiOptions {
	value := func(i int) int64 { return spec.OptionValue(multiOptionTable[:], values, i) }
	o := multiOptions{
		electionTimeoutMin: consensus.Duration(value(optElectionMin)),
		electionTimeoutMax: consensus.Duration(value(optElectionMax)),
		heartbeatInterval:  consensus.Duration(value(optHeartbeat)),
		quorums:            quorumsOfSizes(nodes, int(value(optPhase1)), int(value(optPhase2))),
		windowSlots:        int(value(optWindow)),
		pendingMax:         int(value(optPendingMax)),
		announceAtOnce:     value(optAnnounce) == 1,
		leaderLease:        value(optLeaderLease) == 1,
		fencing:            value(optFencing) == 1,
		snapshotEvery:      int(value(optSnapshotEvery)),
		chunkSize:          int(value(optChunkSize)),
		readIndex:          value(optReadIndex) == 1 || value(optLeaseReads) == 1,
		leaseReads:         value(optLeaseReads) == 1,
		localReads:         value(optLocalReads) == 1,
	}
	o.electionTimeoutMax = max(o.electionTimeoutMax, o.electionTimeoutMin)
	o.leaseDuration = consensus.LeaseDuration(o.electionTimeoutMin, int(value(optLeaseDrift)))
	return o
}
