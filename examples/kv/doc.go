// Kv is a replicated key-value store. It runs the playground's Raft or Multi-Paxos engine,
// unchanged, with real timers, files and sockets. From the root of the repository,
//
//	go run ./examples/kv                   # or add -engine paxos
//
// starts three processes on loopback and prints what to try. Any node accepts any request:
//
//	PUT    /kv/KEY         stores the body, one word of at most 256 bytes
//	PUT    /kv/KEY?if=OLD  stores it only if the value is OLD; otherwise 409
//	GET    /kv/KEY         returns the value, or 404
//	DELETE /kv/KEY         deletes the key
//	GET    /status         returns the node's role, leader and commit index
//
// Reads go through the log, so all operations on keys are linearizable. Status 504 means that the
// outcome is unknown: the command may have taken effect, or may still do so. After any other error
// status, it has had no effect.
//
// To run a node by hand, create its files once with -id N -init, then start it with -id N. It logs
// and discards a torn last record, but refuses to start after earlier damage or without its files.
//
// The files, in reading order:
//
//	host.go     the loop that owns the engine
//	disk.go     durable writes
//	network.go  packets between nodes
//	client.go   sessions, request numbers and retries
//	http.go     the API
//	main.go     flags, and the wiring of one node
//	cluster.go  starting a process for each node
//
// # What production would add
//
//   - TLS and authentication. Here, anyone who can reach a node can pose as its peer.
//   - Batching: one sync for many commands, and a stream to each peer.
//   - Reads that bypass the log, and for Raft, PreVote and CheckQuorum. These are engine options.
//   - Membership changes. Here, the list of peers must never change.
//   - A lock on the data directory, and repairing a node from its peers. A log that loses its end
//     after a sync looks like an interrupted write, so the node starts, but may have forgotten a
//     promise. A Raft follower then may not catch up until the next election.
//   - Sessions that belong to the callers, so that they can safely retry after a 504.
//   - A storage engine, 64-bit counters, metrics and backups. This store holds 4,096 keys, and the
//     engines stop accepting commands at raft.LogMax or paxos.SlotMax.
package main
