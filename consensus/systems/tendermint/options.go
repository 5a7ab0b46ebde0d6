package tendermint

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The options, as positions in Protocol.Options. Add new ones at the end.
const (
	optProposeTimeout = iota
	optVoteTimeout
	optTimeoutDelta
	optGossipInterval
	optCommandsPerBlock
	optCommitTimeout
	optCount
)

// ms is a millisecond as the value of an option.
const ms = int64(consensus.Millisecond)

var optionTable = [optCount]spec.OptionInfo{
	optProposeTimeout: {
		Name: "timeout-propose", Label: "Propose timeout", Unit: "ms", Default: 150 * ms, Min: ms, Max: 3_600_000 * ms,
		Description: "In round 0, a node waits this long for the proposal. Then it prevotes for nil.",
	},
	optVoteTimeout: {
		Name: "timeout-vote", Label: "Vote timeout", Unit: "ms", Default: 50 * ms, Min: ms, Max: 3_600_000 * ms,
		Description: "In round 0, a node waits this long for more votes when a quorum has voted, but not for the same block.",
	},
	optTimeoutDelta: {
		Name: "round-delta", Label: "Timeout increase per round", Unit: "ms", Default: 50 * ms, Min: ms, Max: 3_600_000 * ms,
		Description: "Each additional round of a height adds this much to the timeouts.",
	},
	optGossipInterval: {
		Name: "gossip-interval", Label: "Gossip interval", Unit: "ms", Default: 50 * ms, Min: ms, Max: 3_600_000 * ms,
		Description: "At this interval, a node asks the next peer in turn for the proposals and votes that it is missing.",
	},
	optCommandsPerBlock: {
		Name: "block-size", Label: "Commands per block", Default: BlockMax, Min: 1, Max: BlockMax,
		Description: "A proposer puts at most this many commands into a block.",
	},
	optCommitTimeout: {
		Name: "timeout-commit", Label: "Pause after a block", Unit: "ms", ImpliedUnit: "ms", Max: 3_600_000 * ms,
		Description: "After each block, a node waits this long before it begins the next height, unless another node has begun it.",
	},
}

// options are the values of the options in optionTable.
type options struct {
	proposeTimeout, voteTimeout consensus.Duration // in round 0
	timeoutDelta                consensus.Duration // added to the timeouts in each further round
	commitTimeout               consensus.Duration // the pause after a block, or 0
	gossipInterval              consensus.Duration
	commandsPerBlock            int
}

func readOptions(values []int64) options {
	value := func(i int) int64 { return spec.OptionValue(optionTable[:], values, i) }
	return options{
		proposeTimeout: consensus.Duration(value(optProposeTimeout)), voteTimeout: consensus.Duration(value(optVoteTimeout)),
		timeoutDelta: consensus.Duration(value(optTimeoutDelta)), gossipInterval: consensus.Duration(value(optGossipInterval)),
		commandsPerBlock: int(value(optCommandsPerBlock)), commitTimeout: consensus.Duration(value(optCommitTimeout)),
	}
}
