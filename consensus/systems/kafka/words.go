package kafka

import "parley/consensus"

var pseudocode = []consensus.CodeLine{
	{Block: "Controller", Text: "on disk: leader, leader epoch, ISR, ELR, broker epochs", Rules: []string{"kafka.register"}},
	{Block: "Controller", Text: "no heartbeat in time: fence the broker, remove it from the ISR", Rules: []string{"kafka.fence"}},
	{Block: "Controller", Text: "AlterPartition with current epochs: change the ISR", Rules: []string{"kafka.alter-partition"}},
	{Block: "Controller", Text: "ISR below the minimum: those that leave it join the ELR", Rules: []string{"kafka.eligible-replicas"}},
	{Block: "Controller", Text: "a broker is back from an unclean shutdown: it leaves both sets", Rules: []string{"kafka.restart-leaves-isr"}},
	{Block: "Controller", Text: "no leader: epoch ← epoch + 1, appoint one from the ISR, else the ELR", Rules: []string{"kafka.elect"}},
	{Block: "Controller", Text: "last resort: the last known leader, or anyone if unclean elections are on", Rules: []string{"kafka.unclean-election"}},
	{Block: "Every broker", Text: "flush the log now and then; a power failure loses the rest", Rules: []string{"kafka.flush", "kafka.restart"}},
	{Block: "Every broker", Text: "stop: hand over, leave the ISR, flush, record a clean shutdown", Rules: []string{"kafka.shutdown"}},
	{Block: "Every broker", Text: "new metadata: lead or follow, as it says", Rules: []string{"kafka.metadata", "kafka.ignore"}},
	{Block: "Every broker", Text: "not the leader: turn clients away", Rules: []string{"kafka.not-leader"}},
	{Block: "Leader", Text: "Produce with acks=all, ISR below the minimum: reject it", Rules: []string{"kafka.min-isr"}},
	{Block: "Leader", Text: "Produce: append the record, unless it is a retry", Rules: []string{"kafka.append", "kafka.idempotence"}},
	{Block: "Leader", Text: "respond at once (acks=1), or when it is below the high watermark (acks=all)", Rules: []string{"kafka.acks"}},
	{Block: "Leader", Text: "Fetch for another epoch: reject it", Rules: []string{"kafka.fetch-epoch"}},
	{Block: "Leader", Text: "ISR large enough: high watermark ← lowest log end offset in the ISR", Rules: []string{"kafka.high-watermark"}},
	{Block: "Leader", Text: "a follower lags too long, or has caught up: send AlterPartition", Rules: []string{"kafka.shrink-isr", "kafka.expand-isr"}},
	{Block: "Leader", Text: "consumer: serve the records below the high watermark", Rules: []string{"kafka.consume"}},
	{Block: "Leader", Text: "deadline passed on my clock: write a command to expire it", Rules: []string{"kafka.time-through-log"}},
	{Block: "Follower", Text: "repeat: Fetch from my log end offset, append the records", Rules: []string{"kafka.fetch"}},
	{Block: "Follower", Text: "logs diverge: truncate to the leader's or my end of that epoch, whichever is first", Rules: []string{"kafka.truncate-by-epoch"}},
}

var words = []consensus.Word{
	{Concept: consensus.ConceptTerm, Name: "leader epoch", Description: "Rises whenever the partition gains or loses a leader."},
	{Concept: consensus.ConceptOwner, Name: "controller", Description: "It appoints at most one leader per epoch."},
	{Concept: consensus.ConceptLeader, Name: "leader", Description: "Serves producers and consumers, and tracks which followers are in sync."},
	{Concept: consensus.ConceptCandidate, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: consensus.ConceptFollower, Name: "follower", Description: "Fetches records from the leader. It never starts an election."},
	{Concept: consensus.ConceptDetector, Name: "session timeout", Description: "A broker whose heartbeats stop is fenced: it leaves the ISR and cannot be appointed."},
	{Concept: consensus.ConceptDuel, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: consensus.ConceptAsk, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: consensus.ConceptGrant, Name: "Metadata", Description: "The controller announces the leader, its epoch, the ISR, and which brokers are fenced."},
	{Concept: consensus.ConceptRefusal, Name: "FENCED_LEADER_EPOCH", Description: "A broker rejects a fetch for any leader epoch but its own."},
	{Concept: consensus.ConceptPropose, Name: "Fetch response", Description: "The leader returns records and its high watermark, or says where the logs diverge."},
	{Concept: consensus.ConceptAccept, Name: "Fetch", Description: "A follower asks for the records from an offset on, which confirms that it has all earlier ones."},
	{Concept: consensus.ConceptHeartbeat, Name: "BrokerHeartbeat", Description: "A broker shows the controller that it is alive."},
	{Concept: consensus.ConceptAnnounce, Name: "high watermark", Description: "Followers learn it from the next Fetch response."},
	{Concept: consensus.ConceptLog, Name: "partition log", Description: "Each broker has one replica of it."},
	{Concept: consensus.ConceptIndex, Name: "offset", Description: "A record's position, counted from 0."},
	{Concept: consensus.ConceptValue, Name: "record", Description: "A client's write."},
	{Concept: consensus.ConceptDecided, Name: "committed", Description: "On every in-sync replica, though not necessarily on any disk."},
	{Concept: consensus.ConceptDecidedUpTo, Name: "high watermark", Description: "The offset after the last committed record."},
	{Concept: consensus.ConceptBound, Name: "ISR and ELR", Description: "Their members have every committed record, so any of them can lead."},
	{Concept: consensus.ConceptRepair, Name: "truncation", Description: "Leader epochs show where a follower's log diverges."},
	{Concept: consensus.ConceptNoOp, Description: "Inherited records are committed as soon as the whole ISR has them."},
	{Concept: consensus.ConceptExecute, Name: "consume", Description: "Consumers read committed records by offset."},
	{Concept: consensus.ConceptQuorum, Name: "in-sync replicas (ISR)", Description: "All of them must have a record, but the set can shrink."},
	{Concept: consensus.ConceptPersist, Name: "metadata", Description: "Only the controller writes to disk before it replies."},
	{Concept: consensus.ConceptRoundTrips, Name: "one round trip", Description: "A Fetch response carries the record, and the next Fetch confirms it."},
}

var headlines = consensus.Headlines{
	Beginning: "No leader yet: the brokers are registering with the controller.",
	Leader:    "{node} leads epoch {term}.",
	Idle:      "No leader: the brokers are waiting for the controller to appoint one.",
}
