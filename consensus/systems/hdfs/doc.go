// Package hdfs implements the quorum journal with which HDFS keeps its metadata available. It follows the source of Apache
// Hadoop 3.5.0, and the tests in realsystems/hdfs compare it with that release.
//
// N1 stands for ZooKeeper, whose lock decides which of the NameNodes N2 and N3 should be active. Safety does not depend on
// that lock: both may be active at once. All other nodes are JournalNodes, which store the edit log and fence the older writer:
//
//   - A NameNode takes over by having a majority promise it a new epoch. They refuse lower epochs from then on.
//   - The log consists of segments, each with one writer. The new writer settles the length of the last one with a round of
//     Paxos, finalizes it, and starts its own.
//   - An edit is committed once a majority has it on disk. A journal that fails a write is skipped until the next segment, so
//     its log can have holes.
//   - A NameNode that misses a majority exits, and stays down until somebody restarts it.
//
// A [consensus.Index] is a transaction ID (txid). A journal's [consensus.Term] is its promised epoch, and it notes the edits
// of finalized segments as chosen. A NameNode keeps its log in memory only.
//
// # Differences from Hadoop
//
// The page lists the known differences beside the settings. See differences.hdfs in web/texts/en.txt.
//
// # Files
//
//	node.go       what all nodes share
//	zookeeper.go  the lock
//	namenode.go   a NameNode's inputs and roles
//	operations.go what an operator can ask of it
//	takeover.go   a new epoch, recovery, and reading finalized segments
//	writer.go     clients, edits and rolls
//	calls.go      calls to a majority of the journals
//	journal.go    how a JournalNode answers them
//	storage.go    its segments and its disk
//	message.go    the wire format and the errors
//	inspect.go    what the page shows
//	protocol.go   options, messages, roles and invariants; rules.go and words.go have the other tables
//	presets.go    the real system's defaults
package hdfs
