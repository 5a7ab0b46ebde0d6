// Package caspaxos is CASPaxos (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018): a replicated
// register with no leader and no log. It extends single-decree Paxos by one step. After phase 1, the proposer does not
// propose the value with the highest ballot itself, but the result of applying the client's command to it.
//
// Each key has a register of its own (see spec.StoreRegisters), whose value is a saved state machine that has
// only that key. Every node is an acceptor, and a proposer for the clients that ask it. Quorums are majorities.
//
// A register does not record which requests led to its value. A proposer that is preempted in phase 2 therefore cannot
// tell whether a rival has built on its write, and reports the outcome as unknown. For the same reason, clients send each
// write only once.
//
// Cassandra's lightweight transactions (LWT) are a close relative: they too run Paxos for each partition, without a leader
// and with randomized backoff. They differ in what is proposed. Cassandra proposes an update, not the whole new state, so
// it needs a commit round that applies the update to the table, and a coordinator that finds an unfinished proposal must
// finish it and start over before it can make its own. CASPaxos builds on that proposal in the same ballot. See Paxos.md
// in Cassandra's source.
//
// The paper's optimization that skips phase 1, its membership changes and its deletion of registers are left out.
//
// The files:
//
//	caspaxos.go  the state of a node, and Step
//	proposer.go  requests, the two phases, conflicts and backoff
//	acceptor.go  promises and acceptances
//	message.go   the bytes of messages
//	disk.go      the contents of the disk
//	inspect.go   the state and the messages as the page shows them
//	rules.go     the table of rules
//	protocol.go  options, invariants and the rest of the Protocol
//	words.go     the pseudocode, and the words for the legend
package caspaxos
