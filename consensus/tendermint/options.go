package tendermint

import "parley/consensus"

// The options, as positions in Protocol.Options. Add new ones at the end.
const (
	optPropose = iota
	optVote
	optDelta
	optGossip
	optBlockSize
	optCount
)

// ms is a millisecond as the value of an option.
const ms = int64(consensus.Millisecond)

var optionTable = [optCount]consensus.OptionInfo{
	optPropose: {
		Name: "timeout-propose", Label: "Wait for the proposal", Unit: "ms", Default: 150 * ms, Min: ms, Max: 60_000 * ms,
		Description: "In round 0, a node waits this long for the proposal. Then it prevotes for nil.",
	},
	optVote: {
		Name: "timeout-vote", Label: "Wait for the last votes", Unit: "ms", Default: 50 * ms, Min: ms, Max: 60_000 * ms,
		Description: "In round 0, a node waits this long for further votes when a quorum has voted, but not for the same block.",
	},
	optDelta: {
		Name: "round-delta", Label: "Longer in each round", Unit: "ms", Default: 50 * ms, Min: ms, Max: 60_000 * ms,
		Description: "Each further round of a height adds this time to its timeouts.",
	},
	optGossip: {
		Name: "gossip-interval", Label: "Gossip interval", Unit: "ms", Default: 50 * ms, Min: ms, Max: 60_000 * ms,
		Description: "At this interval a node asks the next node in turn for the proposals and votes that it lacks.",
	},
	optBlockSize: {
		Name: "block-size", Label: "Commands per block", Default: BlockMax, Min: 1, Max: BlockMax,
		Description: "A proposer puts at most this many commands into a block.",
	},
}

// options are the values of the options table, by name.
type options struct {
	propose, vote, delta, gossip consensus.Duration
	blockSize                    int
}

func readOptions(given []int64) options {
	value := func(i int) int64 { return consensus.OptionValue(optionTable[:], given, i) }
	return options{
		propose: consensus.Duration(value(optPropose)), vote: consensus.Duration(value(optVote)),
		delta: consensus.Duration(value(optDelta)), gossip: consensus.Duration(value(optGossip)),
		blockSize: int(value(optBlockSize)),
	}
}
