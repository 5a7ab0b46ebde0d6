// Package redis implements Redis replication with Sentinel, after replication.c and sentinel.c of Redis 7.0.15. The
// Sentinels vote on who leads, but nobody votes on the data, so no setting rules out the loss of an acknowledged write.
//
// N1 to N3 are Sentinels. The other nodes are servers, and N4 is their first primary. Time runs ten times as fast as in
// Redis. Package parley/realsystems/redis compares the engine with real servers.
//
//	node.go         what both kinds of nodes share
//	server.go       a server's data, its disk, and REPLICAOF
//	client.go       reads, writes, min-replicas-to-write and WAIT
//	replication.go  PSYNC and the replication stream
//	sentinel.go     monitoring, SDOWN, Hello, and correcting stray servers
//	failover.go     ODOWN, the vote, and the promotion
//	message.go      the messages; inspect.go: how they and the nodes are shown
//	protocol.go     options, roles and guarantees; rules.go and words.go: the other tables
//
// # Differences from Redis
//
// In 14 sequences of faults, the engine and Redis 7.0.15 have the same replies, primary, keys and full resyncs. These
// differences are known:
//
//   - There is no Cluster, discovery, TILT mode, RDB snapshot or parallel-syncs, and the backlog has no limit.
//   - Persistence is either off, or an append-only file with appendfsync always.
//   - A dataset is kept as the list of its writes, and offsets count those instead of bytes. A write that changes nothing
//     is replicated too.
//   - A replica refuses PSYNC, so there are no chains. The replica of a demoted primary waits for a Sentinel to repoint it.
//   - A crash is silent, like a power failure. A killed Redis process closes its sockets, which its peers notice at once.
//   - Only replication uses a connection. Sentinels repeat unanswered commands, and overtaken ones are ignored.
//   - Hello travels only between Sentinels, not also through the servers' Pub/Sub.
//   - The reply to REPLICAOF includes INFO, which saves a failover up to two INFO periods.
//   - A Sentinel stores for whom it voted, not only in which epoch.
//   - READONLY names the primary, which a real client would ask a Sentinel for. WAIT is an option that applies to all writes.
package redis
