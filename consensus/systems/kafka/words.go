package kafka

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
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

var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "leader epoch", Description: "Rises whenever the partition gains or loses a leader."},
	{Concept: spec.ConceptOwner, Name: "controller", Description: "It appoints at most one leader per epoch."},
	{Concept: spec.ConceptLeader, Name: "leader", Description: "Serves producers and consumers, and tracks which followers are in sync."},
	{Concept: spec.ConceptCandidate, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: spec.ConceptFollower, Name: "follower", Description: "Fetches records from the leader. It never starts an election."},
	{Concept: spec.ConceptDetector, Name: "session timeout", Description: "A broker whose heartbeats stop is fenced: it leaves the ISR and cannot be appointed."},
	{Concept: spec.ConceptDuel, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: spec.ConceptAsk, Description: "Brokers do not campaign: the controller chooses."},
	{Concept: spec.ConceptGrant, Name: "Metadata", Description: "The controller announces the leader, its epoch, the ISR, and which brokers are fenced."},
	{Concept: spec.ConceptRefusal, Name: "FENCED_LEADER_EPOCH", Description: "A broker rejects a fetch for any leader epoch but its own."},
	{Concept: spec.ConceptPropose, Name: "Fetch response", Description: "The leader returns records and its high watermark, or says where the logs diverge."},
	{Concept: spec.ConceptAccept, Name: "Fetch", Description: "A follower asks for the records from an offset on, which confirms that it has all earlier ones."},
	{Concept: spec.ConceptHeartbeat, Name: "BrokerHeartbeat", Description: "A broker shows the controller that it is alive."},
	{Concept: spec.ConceptAnnounce, Name: "high watermark", Description: "Followers learn it from the next Fetch response."},
	{Concept: spec.ConceptLog, Name: "partition log", Description: "Each broker has one replica of it."},
	{Concept: spec.ConceptIndex, Name: "offset", Description: "A record's position, counted from 0."},
	{Concept: spec.ConceptValue, Name: "record", Description: "A client's write."},
	{Concept: spec.ConceptDecided, Name: "committed", Description: "On every in-sync replica, though not necessarily on any disk."},
	{Concept: spec.ConceptDecidedUpTo, Name: "high watermark", Description: "The offset after the last committed record."},
	{Concept: spec.ConceptBound, Name: "ISR and ELR", Description: "Their members have every committed record, so any of them can lead."},
	{Concept: spec.ConceptRepair, Name: "truncation", Description: "Leader epochs show where a follower's log diverges."},
	{Concept: spec.ConceptNoOp, Description: "Inherited records are committed as soon as the whole ISR has them."},
	{Concept: spec.ConceptExecute, Name: "consume", Description: "Consumers read committed records by offset."},
	{Concept: spec.ConceptQuorum, Name: "in-sync replicas (ISR)", Description: "All of them must have a record, but the set can shrink."},
	{Concept: spec.ConceptPersist, Name: "metadata", Description: "Only the controller writes to disk before it replies."},
	{Concept: spec.ConceptRoundTrips, Name: "one round trip", Description: "A Fetch response carries the record, and the next Fetch confirms it."},
}

var headlines = spec.Headlines{
	Beginning: "No leader yet: the brokers are registering with the controller.",
	Leader:    "{node} leads epoch {term}.",
	Idle:      "No leader: the brokers are waiting for the controller to appoint one.",
}
