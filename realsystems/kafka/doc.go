// Package kafka compares Parley's Kafka engine with real Kafka. It consists of tests.
//
// Both run the same stops, kills, crashes, pauses, partitions and cuts on one KRaft controller and three brokers, with
// acks=all and min.insync.replicas=2: eight sequences written by hand, and 20 random ones with four faults each. After
// each step, they must agree on the replies, the leader, the ISR and ELR, and the leader's log. What consumers can read
// is compared only while the ISR has at least two members.
//
// Isolating or pausing the controller starts a race, as does restarting it while the brokers are down. In the eight
// sequences that do so, the engine must be able to do what Kafka did, though not with the same odds. Another repeats
// the isolation, after which the engine may have only leaders and ELRs that Kafka had.
//
// [parley/realsystems/harness] says how to run and record them.
//
// The live test needs Linux with user namespaces, nftables, iproute2, Java 25, and Kafka's class path in PARLEY_KAFKA,
// such as "/opt/kafka/libs/*". Without one, make test-real has Maven download what pom.xml lists. To imitate a power failure,
// the test cuts a broker off, kills it and truncates its log.
//
// The comparison does not cover one-way cuts, retries, new disks, unclean elections or most faults during a failover.
// In live_test.go, commonConfig explains each setting that differs from Kafka's default.
package kafka
