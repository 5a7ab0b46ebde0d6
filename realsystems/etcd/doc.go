// Package etcd compares Parley's Raft, under "preset etcd", with etcd 3.7.5 and its default settings. It consists of tests.
//
// Both run the same sequences of faults, requests and membership changes on three members. After each step, they must
// agree on the replies, on who leads, and on each member's term and keys. Thirteen sequences agree. Seven more show what
// etcd's server does differently: stopped-leader agrees if an operator transfers leadership first, and the tests pin where
// the other six depart. The page lists those differences beside the settings.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Linux with user namespaces, nftables, iproute2 and strace, and the absolute path of the server in
// PARLEY_ETCD. "make need-etcd" builds it from source, under build.
//
// The comparison does not cover random sequences, one-way cuts, packet loss, snapshots, power failures, or faults during
// an election. It ignores removed members, and which of two equal followers wins. A split vote costs an extra term, so
// the live test may need its second try. No sequence depends on leader stickiness, because PreVote refuses a candidate first.
package etcd
