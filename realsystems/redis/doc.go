// Package redis compares Parley's Redis engine with real Redis. It consists of tests.
//
// Both run the same sequences of stops, kills, crashes, pauses, partitions and requests on three Sentinels and three
// servers: 26 written by hand, and 20 random ones. They must agree on the replies, the primaries and their keys. Those that
// settle also compare which replicas needed a full resync. The page lists the known differences beside the settings.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Linux with user namespaces, and Debian's redis-server, nftables and iproute2. It runs in a
// private network namespace, so it needs no root and leaves the machine's firewall alone.
//
// The comparison does not cover one-way cuts, packet loss, faults during a failover, or a crash before an fsync.
// It ignores epochs and which Sentinel wins, because any election can end in a split vote.
//
// Record on an idle machine. On an overloaded one, empty-restart and snapshot each had an extra failover once, and a WAIT in
// two-failovers succeeded for an unknown reason. Neither recurred in ten more runs.
package redis
