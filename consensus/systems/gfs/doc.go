// Package gfs implements record append for one chunk of the Google File System, after Ghemawat, Gobioff and Leung, "The
// Google File System" (SOSP 2003). GFS has no public code, so the tests check the paper's claims instead.
//
// N1 is the master. All other nodes are chunkservers, with one replica each:
//
//   - The master leases the chunk to a primary, which picks the offset of each record.
//   - An append succeeds only if every replica of the lease has written it. A failed one is not undone, and its retry gets
//     a new offset. So replicas differ: some have a duplicate where others have a gap.
//   - Each lease has a new version, which is a node's [consensus.Term]. A replica is current if its version is at least
//     the master's. Otherwise it is stale, and is replaced by a copy.
//
// GFS is not linearizable. It guarantees that a confirmed record is at its offset on every current replica. That holds
// because only the replicas of a lease ever get its version, and any one of them blocks that lease's appends by moving
// on to a higher version. It does not depend on clocks.
//
// The paper does not say how versions and copies survive lost messages. The four rules that fill those gaps have the
// source ownRule. For the other differences, see differences.gfs in web/texts/en.txt.
//
// # Files
//
//	node.go         what all nodes share
//	master.go       heartbeats, versions, leases and re-replication
//	chunkserver.go  a chunkserver's inputs, and cloning
//	append.go       record append, at the primary and the secondaries
//	replica.go      a chunkserver's records and disk
//	message.go      the wire format
//	inspect.go      what the page shows
//	protocol.go     invariants, options, messages and roles; rules.go and words.go have the other tables
package gfs
