package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The options of Synod, as positions in Protocol.Options. Add new ones at the end.
const (
	optSynodPhase1 = iota
	optSynodPhase2
	optSynodProposers
	optSynodAcceptors
	optSynodLearners
	optSynodTellLearners
	optSynodRetry
	optSynodBackOffMin
	optSynodBackOffMax
	optSynodLearn
	optSynodWindow
	optSynodPendingMax
	optSynodCount
)

// nodeMaskMax is the largest set of nodes that an option can hold: one bit each, within spec.OptionNumberMax.
const nodeMaskMax = 1<<19 - 1

var synodOptionTable = [optSynodCount]spec.OptionInfo{
	optSynodPhase1: {
		Name: "phase1-quorum", Label: "Phase-1 quorum", Max: consensus.NodesMax,
		Description: "A proposer needs promises from this many acceptors before it proposes. 0 means the smallest size that always overlaps a phase-2 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optSynodPhase2: {
		Name: "phase2-quorum", Label: "Phase-2 quorum", Max: consensus.NodesMax,
		Description: "A value is chosen once this many acceptors have accepted it with the same ballot. 0 means the smallest size that always overlaps a phase-1 quorum, or a majority if both are 0. Fixed when the cluster starts.",
	},
	optSynodProposers: {
		Name: "proposers", Label: "Proposers", Max: nodeMaskMax,
		Description: "The nodes that propose, as a bitmask: 1 for N1, 2 for N2, 4 for N3, 8 for N4 and so on. 0 means all nodes.",
	},
	optSynodAcceptors: {
		Name: "acceptors", Label: "Acceptors", Max: nodeMaskMax,
		Description: "The nodes that promise and accept, as a bitmask like the proposers. 0 means all nodes. Fixed when the cluster starts.",
	},
	optSynodLearners: {
		Name: "learners", Label: "Learners", Max: nodeMaskMax,
		Description: "The nodes that execute chosen values, as a bitmask like the proposers. 0 means all nodes.",
	},
	optSynodTellLearners: {
		Name: "tell-learners", Label: "Acceptors tell all learners", Unit: "on", Max: 1,
		Description: "On: an acceptor tells every learner which proposal it accepted, and each learner detects decisions itself. Off: it tells only the proposer, which broadcasts decisions. That takes fewer messages but more time (Paxos Made Simple, section 2.3).",
	},
	optSynodRetry: {
		Name: "retry", Label: "Retry after", Unit: "ms",
		Default: 100 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A proposer that has no quorum after this long resends its request to the acceptors that have not replied.",
	},
	optSynodBackOffMin: {
		Name: "back-off-min", Label: "Initial backoff", Unit: "ms",
		Default: 50 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "A preempted proposer waits a random time up to this long before retrying. The limit doubles each time.",
	},
	optSynodBackOffMax: {
		Name: "back-off-max", Label: "Maximum backoff", Unit: "ms",
		Default: 1000 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "No backoff is longer than this.",
	},
	optSynodLearn: {
		Name: "learn-interval", Label: "Ask for decisions every", Unit: "ms",
		Default: 250 * millisecond, Min: millisecond, Max: 60_000 * millisecond,
		Description: "About this often, each node asks the next peer in turn for decisions that it is missing. The actual wait is random, between 0.5 and 1.5 times this value.",
	},
	optSynodWindow: {
		Name: "window", Label: "Open slots",
		Default: 8, Min: 1, Max: 128,
		Description: "A node proposes in at most this many slots at the same time.",
	},
	optSynodPendingMax: {
		Name: "max-pending", Label: "Pending requests",
		Default: 256, Min: 1, Max: 4096,
		Description: "A node holds at most this many pending requests, and rejects any more as busy.",
	},
}

// synodOptions are the values of the options table, by name.
type synodOptions struct {
	quorums                      quorums
	proposers, learners          consensus.NodeSet
	notifiesLearners             bool
	retryInterval, learnInterval consensus.Duration
	backOffMin, backOffMax       consensus.Duration
	windowSlots, pendingMax      int
}

func readSynodOptions(given []int64, nodes consensus.NodeSet) synodOptions {
	value := func(i int) int64 { return spec.OptionValue(synodOptionTable[:], given, i) }
	acceptors := nodes.Masked(value(optSynodAcceptors))
	o := synodOptions{
		quorums:          quorumsOfSizes(acceptors, int(value(optSynodPhase1)), int(value(optSynodPhase2))),
		proposers:        nodes.Masked(value(optSynodProposers)),
		learners:         nodes.Masked(value(optSynodLearners)),
		notifiesLearners: value(optSynodTellLearners) == 1,
		retryInterval:    consensus.Duration(value(optSynodRetry)),
		learnInterval:    consensus.Duration(value(optSynodLearn)),
		backOffMin:       consensus.Duration(value(optSynodBackOffMin)),
		backOffMax:       consensus.Duration(value(optSynodBackOffMax)),
		windowSlots:      int(value(optSynodWindow)),
		pendingMax:       int(value(optSynodPendingMax)),
	}
	o.backOffMax = max(o.backOffMax, o.backOffMin)
	return o
}
