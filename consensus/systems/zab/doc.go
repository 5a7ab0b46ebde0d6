// Package zab implements ZooKeeper's atomic broadcast protocol as ZooKeeper runs it. In the paper (Junqueira, Reed and
// Serafini, "Zab: High-performance broadcast for primary-backup systems", DSN 2011), a new leader fetches the latest
// history from a follower. ZooKeeper instead elects the node that already has it.
//
// A leadership has four phases:
//
//  1. Election. The nodes converge on the one with the latest history. Votes can change and are not stored, so the
//     result is only a hint.
//  2. Discovery. That node gets a majority to promise it a new epoch. This is what makes an epoch's leader unique.
//  3. Synchronization. A majority stores its history, which commits all of it.
//  4. Broadcast. It proposes writes, and commits each one that a majority has logged.
//
// A node's [consensus.Term] is its acceptedEpoch. An entry's term is the epoch of its zxid, and the zxid's counter is the
// entry's position within that epoch. Any node serves reads from its own state, so only writes are linearizable.
// It turns away a client that has seen a later zxid, so each client reads its own writes and never goes back in time.
//
// Switching off history-before-epoch, durable-before-ack or store-epoch brings back a bug that ZooKeeper once had.
//
// # Differences from ZooKeeper
//
// The tests in realsystems/zookeeper give this engine and ZooKeeper 3.8.0 the same starts, kills and writes. In ten random
// sequences, both have the same leader, epoch, writes and zxids after every step.
//
// The page lists the known differences beside the settings. See differences.zab in web/texts/en.txt.
//
// # Files
//
//	zab.go         the node and its timers
//	election.go    fast leader election
//	leader.go      discovery, synchronization and broadcast at the leader
//	follower.go    the same at a follower
//	client.go      requests, reads and the state machine
//	connection.go  opening, using and resetting connections; see package stream
//	log.go         zxids, the log, the epochs and the disk
//	message.go     the wire format
//	inspect.go     the fields that the page shows
//	protocol.go    options, invariants, messages and roles; rules.go and words.go have the other tables
//	presets.go     the real system's defaults
package zab
