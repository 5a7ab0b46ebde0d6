// Package hdfs compares Parley's HDFS engine with real Hadoop. It consists of tests.
//
// Both run the same writes, kills, restarts, rolls and failovers on two NameNodes and three JournalNodes: ten random
// sequences, and six written by hand. Five of those pause journals or cut them off, with the default timeouts. After each
// step, both must agree on the reply or exit, each journal's promised and writer epochs, the names of its finalized and
// unfinished segments, and the directories that each NameNode lists.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Linux with user namespaces, iproute2, nftables, a JDK, and Hadoop's class path in PARLEY_HADOOP. Without
// one, make test-real has Maven download what pom.xml lists.
//
// The test triggers failovers and rolls itself, and runs neither ZooKeeper nor DataNodes. It turns off what the engine
// leaves out: JournalNodeSyncer, in-progress tailing and checkpoints. See testdata/java/hdfs-site.xml. It does not cover
// clients' retries or recoveries that fail halfway, so copies of a segment never differ in their epochs.
package hdfs
