// Package redis implements Redis replication with Sentinel, after replication.c and sentinel.c of Redis 7.0.15. The
// Sentinels vote on who leads, but nobody votes on the data, so no setting rules out the loss of an acknowledged write.
//
// N1 to N3 are Sentinels. The other nodes are servers, and N4 is their first primary. Without real-periods, time runs ten
// times as fast as in Redis. Package parley/realsystems/redis compares the engine with real servers.
//
//	node.go         what both kinds of nodes share
//	server.go       a server's data, and REPLICAOF
//	persistence.go  snapshots and the append-only file
//	shutdown.go     stopping and being killed
//	client.go       reads, writes, min-replicas-to-write and WAIT
//	replication.go  PSYNC and the replication stream
//	sentinel.go     monitoring, SDOWN, TILT, and correcting stray servers
//	hello.go        how a configuration spreads
//	failover.go     ODOWN, the vote, and the promotion
//	message.go      the messages; inspect.go: how they and the nodes are shown
//	protocol.go     options, roles and guarantees; rules.go and words.go: the other tables
//	presets.go      the real system's defaults
//
// # Differences from Redis
//
// The page lists the known differences beside the settings. See differences.redis in web/texts/en.txt.
package redis
