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
// sequences, both have the same leader, epoch, writes and zxids after every step. These differences are known:
//
//   - A vote carries the zxid of the last entry. In ZooKeeper, a server that has just led epoch e without a write votes
//     with zxid (e, 0), and so does a follower that got a snapshot from it. Either beats a server with the same history
//     and a higher ID, which wins here.
//   - A follower whose log is a prefix of the leader's always gets DIFF. ZooKeeper may send SNAP, for example to an empty
//     follower. One that must both discard and add entries gets SNAP here, where ZooKeeper may send TRUNC and the entries.
//   - There are no observers, reconfiguration, watches, snapshots or read-only mode. SNAP sends the whole history, and
//     DIFF has no size limit.
//   - A sync always waits for the leader's open proposals. In ZooKeeper, a sync from one of the leader's own clients
//     waits only for that session's earlier requests.
//   - Clients have no connections, so a node checks the client's last zxid on every request. ZooKeeper checks it when
//     the client connects.
//   - The reply to SYNC names the leader's last proposal, and the follower waits for it. ZooKeeper's reply names none:
//     the leader holds it back until its open proposals are committed.
//   - Clients retry writes, and the leader ignores duplicates. ZooKeeper reports a lost connection and leaves the retry to
//     the application.
//   - The log holds commands rather than their effects, and client sessions use no zxids.
//   - A crash is a power failure, which peers notice only by a timeout. Killing a process would close its sockets.
//   - A node repeats its vote at a fixed interval, and at once for a peer that has joined the election late. ZooKeeper
//     backs off exponentially.
//   - A leader steps down if a follower has promised a later epoch. In ZooKeeper, that follower cannot join until the
//     leader changes.
//   - The leader logs a proposal before it sends it, rather than in parallel.
//   - A restarted node applies its log only after it has synchronized.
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
package zab
