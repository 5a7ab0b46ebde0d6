// Package primarybackup is replication without consensus: a primary copies its log to backups. The primary answers as soon as
// it has written to its own log. A backup takes over when it receives nothing for a while. When two primaries meet,
// the one that took over later, by its own wall clock, stays.
//
// Real systems use parts of this design: asynchronous replication with failover
// (MySQL with an orchestrator), and last write wins (Cassandra). The design loses writes. That is its
// purpose here: each loss has an invariant that reports it and an option that prevents it.
// It guarantees one thing: no request is carried out twice.
// With all options on, the design is close to Raft, but it still lacks terms that
// every node remembers, votes only for complete logs, and log matching.
//
// A view has a name: the wall clock in tenths of a second, and the node. "15.N2" is the view that N2
// started at 1.5 s. It plays the role of Raft's term.
//
// The files:
//
//	primarybackup.go  the state of a node, and Step
//	primary.go        requests, copies and answers
//	backup.go         what a backup does with copies
//	viewchange.go     how a backup becomes the primary, and which of two primaries stays
//	state.go          changes of the variables, the log and the state machine
//	disk.go           the contents of the disk
//	message.go        the bytes of messages
//	inspect.go        the state and the messages as the page shows them
//	lies.go           the messages of a node that lies
//	rules.go          the table of rules
//	protocol.go       options, invariants and the rest of the Protocol
//	words.go          the pseudocode, and the words for the legend
package primarybackup
