// Package quorum is leaderless replication with read and write quorums, as in Cassandra. It is not consensus: replicas
// promise nothing and reject nothing, so a command cannot depend on the value that it replaces.
//
// Each key has a register of its own (see spec.StoreRegisters), which keeps the write with the highest timestamp.
// Every node is a replica of every key, and the coordinator of the requests that it receives. A write goes to all N
// replicas and waits for W. A read returns the newest of R replies. A write that times out is not undone, so its outcome is
// unknown, and clients send each write only once.
//
// R + W > N does not make this linearizable. A read can see an unfinished write that a later read misses, and a write from
// a slow clock loses to an earlier one. Read repair fixes the first problem if R is a majority. Asking R replicas for their
// timestamps before each write fixes the second. Together they give the ABD algorithm (Attiya, Bar-Noy and Dolev, "Sharing
// Memory Robustly in Message-Passing Systems", 1995), in the form for several writers (Lynch and Shvartsman, 1997).
//
// Three options add what Cassandra does besides: deletes as tombstones, a failure detector that makes a coordinator refuse
// requests as Unavailable, and hinted handoff. None of them changes the guarantees. Their times are a tenth of Cassandra's.
//
// The page lists the known differences from Cassandra beside the settings. See differences.quorum in web/texts/en.txt.
//
// The files:
//
//	quorum.go       the state of a node, and Step
//	coordinator.go  reads, read repair, writes and their timestamps
//	replica.go      last write wins, and the contents of the disk
//	detector.go     gossip, and Unavailable
//	hints.go        hinted handoff
//	message.go      the bytes and the fields of messages
//	rules.go        the table of rules
//	protocol.go     options, presets and the rest of the Protocol
//	words.go        the pseudocode, and the words for the legend
package quorum
