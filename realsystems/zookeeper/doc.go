// Package zookeeper compares Parley's Zab with real ZooKeeper. It consists of tests.
//
// Both run the same sequences of starts, kills, writes and outages on three servers: ten random ones, and two written
// by hand. After each step has settled, they must agree on the leader, its epoch, and the surviving writes and their
// zxids. A leader, epoch or zxid is compared only if three runs of ZooKeeper agree on it. The sequence idle-leader pins
// one of the known differences, which [parley/consensus/systems/zab] lists.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Debian's zookeeper package, or another installation's class path in PARLEY_ZOOKEEPER. It enables
// local sessions, because ordinary sessions use zxids.
//
// The comparison does not cover partitions, concurrent writes, crashes during an election or synchronization, or the
// choice between DIFF, TRUNC and SNAP.
package zookeeper
