// Package spec describes consensus algorithms as data. Package consensus has the contract by which they run.
//
// A [Protocol] lists an algorithm's rules, invariants, messages, roles, timers, options and pseudocode. The page, the
// checks and the tools read it, and never import an engine. An [Algorithm] joins it to the function that creates engines.
// Package catalog lists the algorithms.
//
// The files:
//
//	protocol.go    the description of an algorithm
//	preset.go      sets of values for the options, and the real settings behind them
//	properties.go  how algorithms differ: store, leadership, term format and fault model
//	invariant.go   safety properties and their kinds
//	guarantee.go   the kinds of anomalies, and which of them an algorithm permits
//	remedy.go      the settings that may prevent a failure
//	tier.go        kinds of nodes and their duties
//	quorum.go      the sizes of quorums
//	lie.go         the ways in which a node can lie, and algorithms that tolerate that
//	term.go        formatting of terms and ballots
//	sentence.go    sentences with placeholders
//	words.go       concepts that algorithms have different names for
//	operation.go   the operations that an algorithm offers to an operator
//	lessor.go      the rule and the timer of an engine whose state machine has deadlines
package spec
