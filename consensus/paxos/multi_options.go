package paxos

import "parley/consensus"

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
	optMultiCount
)

// millisecond is consensus.Millisecond with the type of option values.
const millisecond = int64(consensus.Millisecond)

var multiOptionTable = [optMultiCount]consensus.OptionInfo{
	optElectionMin: {
		Name: "election-timeout-min", Label: "Election timeout, shortest", Unit: "ms",
		Default: 150 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A node tries to become the leader when it has heard from none for at least this long. Choose it well above the round-trip time of a message.",
	},
	optElectionMax: {
		Name: "election-timeout-max", Label: "Election timeout, longest", Unit: "ms",
		Default: 300 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "Each election timeout is chosen at random between the shortest and this one. With a wider range, two nodes rarely try at the same time.",
	},
	optHeartbeat: {
		Name: "heartbeat", Label: "Heartbeat interval", Unit: "ms",
		Default: 50 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A leader sends heartbeats at this interval. Choose it well below the election timeout.",
	},
	optPhase1: {
		Name: "phase1-quorum", Label: "Phase 1 quorum", Max: consensus.NodesMax,
		Description: "A leader needs promises from this many nodes. With 0, Parley takes the smallest size that always overlaps a phase 2 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optPhase2: {
		Name: "phase2-quorum", Label: "Phase 2 quorum", Max: consensus.NodesMax,
		Description: "A value is chosen once this many nodes have accepted it with the same ballot. With 0, Parley takes the smallest size that always overlaps a phase 1 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optWindow: {
		Name: "window", Label: "Open slots",
		Default: 16, Min: 1, Max: 128,
		Description: "A leader proposes in at most this many slots after the last one up to which all are chosen.",
	},
	optPendingMax: {
		Name: "max-pending", Label: "Requests waiting",
		Default: 256, Min: 1, Max: 4096,
		Description: "A leader holds at most this many requests that are not executed yet. It rejects further ones as busy.",
	},
	optAnnounce: {
		Name: "announce", Label: "Announce decisions immediately", Unit: "on", Max: 1,
		Description: "On: the leader announces each decision immediately, in a separate message. Off: it announces decisions with its next proposal or heartbeat.",
	},
}

// multiOptions are the values of the options table, by name.
type multiOptions struct {
	electionTimeoutMin, electionTimeoutMax, heartbeatInterval consensus.Duration
	quorums                                                   quorums
	windowSlots, pendingMax                                   int
	announceAtOnce                                            bool
}

func readMultiOptions(values []int64, nodes consensus.NodeSet) multiOptions {
	value := func(i int) int64 { return consensus.OptionValue(multiOptionTable[:], values, i) }
	o := multiOptions{
		electionTimeoutMin: consensus.Duration(value(optElectionMin)),
		electionTimeoutMax: consensus.Duration(value(optElectionMax)),
		heartbeatInterval:  consensus.Duration(value(optHeartbeat)),
		quorums:            quorumsOfSizes(nodes, int(value(optPhase1)), int(value(optPhase2))),
		windowSlots:        int(value(optWindow)),
		pendingMax:         int(value(optPendingMax)),
		announceAtOnce:     value(optAnnounce) == 1,
	}
	o.electionTimeoutMax = max(o.electionTimeoutMax, o.electionTimeoutMin)
	return o
}
