// Package tendermint is the Tendermint consensus algorithm, as described in Ethan Buchman, Jae Kwon and Zarko
// Milosevic, "The latest gossip on BFT consensus", 2018, https://arxiv.org/abs/1807.04938. Comments name the lines of its
// Algorithm 1. Its guarantees hold as long as fewer than a third of the nodes lie.
//
// The nodes decide one block of commands at each height. A height takes one or more rounds. In a round, one node
// proposes a block, and all nodes vote twice: a prevote, then a precommit. A consensus.Term holds both numbers, and
// is written "3.1": height 3, round 1.
//
// Proposals and votes are signed statements. The signatures are not computed. The World gives the same guarantee:
// a node makes statements only in its own name, and cannot change those that it passes on.
//
// The files:
//
//	algorithm.go   Algorithm 1, one function for each of its rules
//	tendermint.go  the node's state, and Step, which dispatches each input
//	statement.go   proposals and votes, and how a node stores them by round
//	gossip.go      how statements reach all nodes, and the evidence against Byzantine nodes
//	client.go      commands, blocks and answers
//	persist.go     the contents of the disk
//	message.go     the bytes of messages
//	lies.go        the messages of a node that lies
//	options.go     the options that users can set
//	rules.go       the table of rules
//	protocol.go    the rest of the Protocol
//	presets.go     the real system's defaults
//	pseudocode.go  the pseudocode
//	words.go       Tendermint's names for concepts that other algorithms have too
//	inspect.go     the state that the page and the tests see
//
// The differences from the paper: all nodes have the same voting power, heights count from 1, a height begins only when
// there is something to decide, a node may pause after each block, and it can crash and start again from its disk.
//
// The page lists the known differences from CometBFT beside the settings. See differences.tendermint in web/texts/en.txt.
package tendermint
