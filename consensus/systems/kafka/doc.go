// Package kafka implements the replication of one Kafka partition. It models Apache Kafka 4.1 with KRaft and eligible
// leader replicas. It follows Kafka's source and Jack Vanlightly's specification (kafka-tlaplus), and is tested against
// that specification's invariants and truncation cases. The tests in realsystems/kafka compare it with Kafka 4.1.2.
//
// Kafka uses consensus only for metadata. N1 stands for the whole controller quorum, and stores who leads and which
// replicas are in sync (the ISR). All other nodes are brokers, with one replica each:
//
//   - Followers fetch from the leader. A fetch also acknowledges all earlier records.
//   - The high watermark passes a record once the whole ISR has it. There are no majorities, and nobody waits for a disk.
//   - A slow or silent broker holds up every commit until the controller has removed it from the ISR.
//   - So each member of the ISR has every committed record, and the controller can appoint any of them without a vote.
//   - Below min.insync.replicas, nothing is committed. Replicas that drop out then remain eligible to lead (the ELR).
//
// With acks=all and clean elections, an acknowledged record survives unclean shutdowns of min.insync.replicas − 1 brokers.
// Only a power failure loses data, but a kill counts too, because the controller cannot tell. A stop does not count.
//
// A node's [consensus.Term] is the leader epoch, and its commit index is the high watermark. Switching off
// truncate-by-epoch and restart-leaves-isr brings back the loss that KIP-101 fixed, and eligible-replicas that of KIP-966.
//
// # Differences from Kafka
//
// The page lists the known differences beside the settings. See differences.kafka in web/texts/en.txt.
//
// # Files
//
//	node.go        the metadata, and what all nodes share
//	controller.go  registration, fencing, the ISR and ELR, and elections
//	broker.go      a broker's inputs and roles
//	leader.go      serving fetches, the high watermark, and requests to change the ISR
//	follower.go    fetching and truncating
//	client.go      producers and consumers
//	log.go         offsets, epochs and the state machine
//	disk.go        flushing and restarting
//	shutdown.go    stopping, and being killed
//	message.go     the wire format
//	inspect.go     what the page and the trace show
//	protocol.go    options, messages and roles; invariants.go, rules.go and words.go have the other tables
//	presets.go     the real system's defaults
package kafka
