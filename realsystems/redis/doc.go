// Package redis compares Parley's Redis engine with real Redis. It consists of tests.
//
// Both run the same sequences of kills, pauses, partitions and requests on three Sentinels and three servers: nine
// written by hand, and five random ones. They must give the same replies. Whenever the cluster has settled, they must
// also agree on the primary, the keys, and which replicas needed a full resync. Resyncs are compared only if three runs
// of Redis agree on them. [parley/consensus/systems/redis] lists the known differences.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Linux with user namespaces, and Debian's redis-server, nftables and iproute2. It runs in a
// private network namespace, so it needs no root and leaves the machine's firewall alone.
//
// The comparison does not cover one-way cuts, packet loss or faults during a failover. It ignores epochs and which
// Sentinel wins, because any election can end in a split vote.
package redis
