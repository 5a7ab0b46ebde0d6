// Package recovery finds out whether a cluster still works at the end of a run, by asking it.
//
// A [Monitor] follows the run. [Monitor.Probe] then continues a copy of the World with one patient client, which sends a
// write and then a read to each node in turn. The verdict therefore depends neither on the length of the script nor on
// its clients, and the run and its digest are untouched. Nodes that are down stay down, and partitions stay in place.
//
// If that client is served while the script's load is not, a second copy continues with the load. The cause of a stall is
// either certain, such as a missing quorum, or shown by a changed copy that recovers.
//
// A timeout is the longest timer that a node has set, but at least 300 ms and four round trips. Chores, such as a periodic
// flush, do not count. A round trip includes the network, the disks and the CPUs of the nodes that are up. A log or
// snapshot transfer that gets further than before restarts the wait; one that starts over does not. For a plugin, only the
// progress that it reports counts, and a leader is enough if the run has sent it no request.
//
// A reason is given only for a stall that the probe has observed:
//
//   - An operator has forced a new cluster, or more nodes have lied than the algorithm tolerates.
//   - No quorum is up, connected, honest and has its disks, for each phase, in the committed configuration and in any newer
//     one. Or it has no proposer or no learner. With HDFS, both NameNodes may have exited, or a failover may lack ZooKeeper
//     or an operator. If a controller appoints the leader, majorities do not matter. Instead, no eligible replica reaches
//     the controller, too few replicas are left for a write, or the controller is gone and the leader cannot go on with the
//     replicas that it has. With Redis, too few Sentinels can vote, no replica qualifies for promotion, or a primary lacks
//     the replicas for wait or min-replicas-to-write.
//   - There is no stable leader, and the election timeout is shorter than two round trips (Raft, section 5.6) or than
//     heartbeat plus a round trip, or its range is narrower than half a round trip for each node of a majority (section
//     9.3). The reason names the slowest part of the round trip.
//   - The session timeout, one of Redis's timeouts or the allowed lag of a replica is shorter than two round trips, or
//     heartbeats are too rare for the session.
//   - Proposers keep preempting each other, and back-off-max is shorter than two round trips.
//   - timeout-propose needs more than ten rounds to grow to a round trip.
//   - A node has one-way or partial links to the quorum, without leader-lease or both pre-vote and check-quorum.
//   - There is no stable leader, and a removed node keeps running without pre-vote or leader-stickiness (Ongaro's
//     dissertation, section 4.2.3).
//   - At least 10% of the messages are still lost, or a node's CPU or bandwidth is busy more than a quarter of the time.
//   - Under load: patience is shorter than four round trips, or the clients keep asking nodes that cannot reach a quorum.
//
// The first two reasons are certain. The others must be shown by experiment. The probe switches all rules back on in a new
// copy, and then removes one suspect after another until a copy recovers. It names only the changes that this cure needs,
// and only if the unchanged copy stays stalled for as long. If a rule is among them, or if nothing helps, the stall is not
// allowed. A wipe or a lie in the past is named only if no experiment finds another cause. If the budget runs out after a
// whole timeout without progress, only a certain reason in the present makes that a stall.
//
// Invariants are checked in the unchanged copies too, but their responses are not checked for linearizability. parley run
// reports such a violation with exit status 3. The fuzzer and the judge continue the run to reproduce it; if that fails,
// they name it and call the run unknown.
//
// Some settings give up safety but excuse no stall: local-reads, a rule that is off, and lease-reads with a clock that
// jumps or drifts by more than lease-drift.
//
// Where to look:
//
//	verdict.go     the four outcomes, and their wording
//	monitor.go     what is remembered of the run
//	probe.go       how long the client waits, and what counts as progress
//	reasons.go     the faults and settings that can cause a stall
//	appointed.go   those of a cluster whose leader is appointed
//	experiment.go  which of them did
package recovery
