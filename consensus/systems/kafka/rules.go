package kafka

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable. Add new ones at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleFlush
	ruleRegister
	ruleFence
	ruleRestartLeavesISR
	ruleEligibleReplicas
	ruleElect
	ruleUncleanElection
	ruleAlterPartition
	ruleMetadata
	ruleMinISR
	ruleAppend
	ruleIdempotence
	ruleAcks
	ruleConsume
	ruleNotLeader
	ruleFetch
	ruleFetchEpoch
	ruleTruncateByEpoch
	ruleHighWatermark
	ruleShrinkISR
	ruleExpandISR
	ruleIgnore
	ruleTimeThroughLog
	ruleShutdown
)

// onlyOutcome is the outcome of a rule that has a single sentence.
const onlyOutcome uint8 = 0

// The outcomes of the other rules, as positions in Rule.Sentences.
const (
	restartBroker uint8 = iota
	restartWithoutMetadata
	restartKilled
)
const (
	shutdownRequested uint8 = iota
	shutdownHandsOver
	shutdownApproved
	shutdownClean
	shutdownTrusted
)
const (
	registerDone uint8 = iota
	registerTimedOut
)
const (
	fenceSilent uint8 = iota
	fenceLifted
)
const (
	leavesDuplicate uint8 = iota
	leavesELR
	leavesOff
)
const (
	eligibleStays uint8 = iota
	eligibleOff
)
const (
	electFromISR uint8 = iota
	electFromELR
	electNobody
)
const (
	uncleanLastLeader uint8 = iota
	uncleanAnyReplica
)
const (
	alterAdded uint8 = iota
	alterRemoved
	alterOldLeader
	alterOldVersion
	alterIneligible
)
const (
	metadataLeads uint8 = iota
	metadataFollows
)
const (
	minRejects uint8 = iota
	minFreezes
)
const (
	acksOne uint8 = iota
	acksAll
)
const (
	fetchReceived uint8 = iota
	fetchAppended
)
const (
	epochFenced uint8 = iota
	epochUnknown
)
const (
	truncateDiverges uint8 = iota
	truncateDone
	truncateToWatermark
	truncateUnnoticed
)
const (
	watermarkRaised uint8 = iota
	watermarkLearned
)

// The sources of several rules.
const (
	partitionCode  = "Apache Kafka, Partition.scala"
	controllerCode = "Apache Kafka, PartitionChangeBuilder.java"
	kip631         = "Apache Kafka, KIP-631"
	kip966         = "Apache Kafka, KIP-966"
)

var ruleTable = [...]spec.Rule{
	ruleRestart: {
		ID: "kafka.restart", Title: "What survives a restart", Source: kip966,
		Description: "After a power failure, a broker has only what it had flushed. A killed one keeps its whole log, but the controller cannot tell the two apart: both shutdowns are unclean.",
		Sentences: []string{
			restartBroker:          "{node} restarts with what is left in its log files: its log end offset is {a}, and its high watermark {b}.",
			restartWithoutMetadata: "{node} has lost the cluster's metadata, and can no longer manage the partition.",
			restartKilled:          "{node}'s log survives in the page cache, but its shutdown is unclean.",
		},
		Labels: []string{restartWithoutMetadata: "metadata lost"},
	},
	ruleFlush: {
		ID: "kafka.flush", Title: "Flush in the background", Source: kip966,
		Description:   "Records reach the disk some time after they are appended. Kafka relies on replication rather than fsync.",
		QuietOutcomes: 1 << onlyOutcome,
		Sentences:     []string{"{node} flushes its log through offset {a}."},
	},
	ruleRegister: {
		ID: "kafka.register", Title: "Register after every start", Source: kip631,
		Description: "A broker gets a new broker epoch whenever it starts, so nothing that it did earlier can put it back in the ISR.",
		Sentences: []string{
			registerDone:     "{node} registers {peer} with broker epoch {a}.",
			registerTimedOut: "{node} exits, because it could not register within initial.broker.registration.timeout.ms.",
		},
		Labels: []string{registerTimedOut: "could not register"},
	},
	ruleFence: {
		ID: "kafka.fence", Title: "Fence silent brokers", Source: kip631,
		Description: "A broker whose heartbeats stop is fenced: it leaves the ISR and cannot be appointed.",
		Sentences: []string{
			fenceSilent: "{node} fences {peer}, whose session has expired.",
			fenceLifted: "{node} hears from {peer} again, and unfences it.",
		},
		Labels: []string{fenceSilent: "{peer} is silent", fenceLifted: "{peer} is back"},
	},
	ruleRestartLeavesISR: {
		ID: "kafka.restart-leaves-isr", Title: "Distrust a restarted broker", Source: kip966,
		Description: "After an unclean shutdown, a broker may have lost records, so it is neither in sync nor eligible until it has caught up.",
		Protects:    "kafka.completeness", Switchable: true, DecisiveOutcomes: 1 << leavesOff,
		WhenOff: "A broker that restarts quickly stays in the ISR, and can become the leader without the records that it has lost.",
		Sentences: []string{
			leavesDuplicate: "{node} rejects {peer} with DUPLICATE_BROKER_REGISTRATION until its old session expires.",
			leavesELR:       "{node} no longer considers {peer} eligible, because that broker has no record of a clean shutdown.",
			leavesOff:       "{node} still trusts {peer} to have every committed record, although it has restarted.",
		},
		Labels: []string{leavesDuplicate: "old session still open", leavesELR: "{peer} may have lost records"},
	},
	ruleEligibleReplicas: {
		ID: "kafka.eligible-replicas", Title: "Track eligible leader replicas", Source: kip966,
		Description: "If a replica's removal leaves the ISR below the minimum, it becomes an eligible leader replica (ELR): nothing can be committed without it, so it may still lead.",
		Protects:    "kafka.durability", Switchable: true, DecisiveOutcomes: 1 << eligibleOff,
		WhenOff: "The last in-sync replica leads again even if it has lost records, and the others delete their copies.",
		Sentences: []string{
			eligibleStays: "{node} keeps {peer} eligible to lead, because the ISR is now too small to commit anything.",
			eligibleOff:   "{node} keeps {peer} in the ISR as its last member, whatever it may lose.",
		},
		Labels: []string{eligibleStays: "{peer} stays eligible"},
	},
	ruleElect: {
		ID: "kafka.elect", Title: "Appoint an in-sync replica", Source: controllerCode,
		Description: "The controller appoints the first unfenced member of the ISR, or of the ELR if the ISR is empty. Nobody votes, and no logs are compared.",
		Protects:    "kafka.durability",
		Sentences: []string{
			electFromISR: "{node} appoints {peer}, an in-sync replica, to lead epoch {term}.",
			electFromELR: "{node} appoints {peer}, an eligible replica, to lead epoch {term}.",
			electNobody:  "{node} has no safe replica to appoint, so the partition is offline.",
		},
		Labels: []string{
			electFromISR: "appoints {peer}",
			electFromELR: "appoints {peer}",
			electNobody:  "no replica qualifies",
		},
	},
	ruleUncleanElection: {
		ID: "kafka.unclean-election", Title: "Unclean election as a last resort", Source: controllerCode,
		Description: "If the ISR and the ELR are both empty, the last known leader leads again. With unclean elections enabled, any replica may lead when no safe one is available. Both can lose committed records.",
		Sentences: []string{
			uncleanLastLeader: "{node} falls back on {peer}, the last known leader, for epoch {term}. It may have lost committed records.",
			uncleanAnyReplica: "{node} appoints {peer} to lead epoch {term} in an unclean election. It may lack committed records.",
		},
		Labels: []string{uncleanLastLeader: "falls back on {peer}", uncleanAnyReplica: "unclean election: {peer}"},
	},
	ruleAlterPartition: {
		ID: "kafka.alter-partition", Title: "Only the controller changes the ISR", Source: "Apache Kafka, KIP-497 and KIP-903",
		Description: "The controller rejects a change with a stale leader, partition or broker epoch. So a deposed leader cannot shrink the ISR and commit alone.",
		Protects:    "kafka.maximal-isr",
		Sentences: []string{
			alterAdded:      "{node} adds {peer} to the ISR.",
			alterRemoved:    "{node} removes {peer} from the ISR.",
			alterOldLeader:  "{node} rejects {peer}'s change with FENCED_LEADER_EPOCH: that leadership has ended.",
			alterOldVersion: "{node} rejects {peer}'s change with INVALID_UPDATE_VERSION: it is based on an old partition epoch.",
			alterIneligible: "{node} refuses to add {peer} with INELIGIBLE_REPLICA: it is fenced, is stopping or has restarted.",
		},
		Labels: []string{
			alterOldLeader:  "{peer} no longer leads",
			alterOldVersion: "request is outdated",
			alterIneligible: "{peer} is not eligible",
		},
	},
	ruleMetadata: {
		ID: "kafka.metadata", Title: "Take the assigned role", Source: partitionCode,
		Description: "A broker leads or follows as the latest metadata that it has seen says. A new leader keeps its whole log.",
		Sentences: []string{
			metadataLeads:   "{node} learns that it leads epoch {term}, which starts at offset {a}.",
			metadataFollows: "{node} learns that {peer} leads epoch {term}, and starts fetching from it.",
		},
	},
	ruleMinISR: {
		ID: "kafka.min-isr", Title: "Require a minimum ISR", Source: partitionCode,
		Description: "While the ISR is smaller than min.insync.replicas, the leader rejects writes with acks=all, and the high watermark stands still.",
		Protects:    "kafka.durability",
		Sentences: []string{
			minRejects: "{node} rejects {peer}'s record with NOT_ENOUGH_REPLICAS: the ISR has {a} of the {b} replicas that it needs.",
			minFreezes: "{node} cannot show the record to consumers: the ISR has {a} of the {b} replicas that it needs.",
		},
		Labels: []string{minRejects: "ISR has {a}, needs {b}", minFreezes: "ISR has {a}, needs {b}"},
	},
	ruleAppend: {
		ID: "kafka.append", Title: "Append with the leader epoch", Source: partitionCode,
		Description: "The leader gives each record the next offset, and stamps it with its epoch.",
		Sentences:   []string{"{node} appends {entry} at offset {a}."},
	},
	ruleIdempotence: {
		ID: "kafka.idempotence", Title: "Append a retried record once", Source: "Apache Kafka, KIP-98",
		Description:   "A record carries its producer's sequence number, so any leader that has it recognizes a retry.",
		QuietOutcomes: 1 << onlyOutcome,
		Sentences:     []string{"{node} already has {entry} at offset {a}, and does not append it again."},
	},
	ruleAcks: {
		ID: "kafka.acks", Title: "Acknowledge according to acks", Source: partitionCode,
		Description: "With acks=1, the leader responds after its own append. With acks=all, it responds once the high watermark has passed the record. Neither waits for a disk.",
		Sentences: []string{
			acksOne: "{node} acknowledges {entry} without waiting for a follower.",
			acksAll: "{node} acknowledges {entry}, which every in-sync replica has.",
		},
		Labels: []string{acksOne: "waits for no copy"},
	},
	ruleConsume: {
		ID: "kafka.consume", Title: "Read below the high watermark", Source: partitionCode,
		Description: "Consumers see only committed records. The leader does not check that it still leads, so they may miss the latest ones.",
		Sentences:   []string{"{node} serves {peer} from the records below its high watermark, {b}."},
	},
	ruleNotLeader: {
		ID: "kafka.not-leader", Title: "Only the leader serves clients", Source: partitionCode,
		Description: "Any other broker answers NOT_LEADER_OR_FOLLOWER, and the client tries again elsewhere. Kafka can also let consumers read from followers (replica.selector.class).",
		Sentences:   []string{"{node} answers {peer} with NOT_LEADER_OR_FOLLOWER."},
	},
	ruleFetch: {
		ID: "kafka.fetch", Title: "Followers fetch", Source: partitionCode,
		Description: "A follower pulls records from the leader. There is no separate acknowledgment: its next fetch shows how far it has got.",
		Sentences: []string{
			fetchReceived: "{node} learns from a fetch that {peer} has everything before offset {a}.",
			fetchAppended: "{node} appends {peer}'s records through offset {a}.",
		},
	},
	ruleFetchEpoch: {
		ID: "kafka.fetch-epoch", Title: "Fetch only within one epoch", Source: "Apache Kafka, KIP-320",
		Description: "A broker rejects a fetch for any leader epoch but its own.",
		Protects:    "kafka.log-matching", QuietOutcomes: 1 << epochUnknown,
		Sentences: []string{
			epochFenced:  "{node} rejects {peer}'s fetch with FENCED_LEADER_EPOCH: epoch {a} is over.",
			epochUnknown: "{node} rejects {peer}'s fetch with UNKNOWN_LEADER_EPOCH: it has not heard of epoch {a} yet.",
		},
		Labels: []string{epochFenced: "epoch {a} is over", epochUnknown: "epoch {a} is unknown"},
	},
	ruleTruncateByEpoch: {
		ID: "kafka.truncate-by-epoch", Title: "Truncate by leader epoch", Source: "Apache Kafka, KIP-101",
		Description: "A fetch names the epoch of the follower's last record. If the logs diverge, the leader says where that epoch ends, and the follower deletes only what comes after.",
		Protects:    "kafka.completeness", Switchable: true, DecisiveOutcomes: 1<<truncateToWatermark | 1<<truncateUnnoticed,
		WhenOff: "A new follower truncates to its own high watermark, as before Kafka 0.11. That can delete committed records.",
		Sentences: []string{
			truncateDiverges:    "{node} tells {peer} that their logs diverge: its own log has no records of epoch {a} from offset {b} on.",
			truncateDone:        "{node} deletes its records from offset {a} on, because {peer} does not have them.",
			truncateToWatermark: "{node} truncates its log to its high watermark, {a}, without asking the leader.",
			truncateUnnoticed:   "{node} does not notice that {peer}'s log diverges from its own.",
		},
		Labels: []string{truncateDiverges: "logs diverge"},
	},
	ruleHighWatermark: {
		ID: "kafka.high-watermark", Title: "Wait for the whole ISR", Source: partitionCode,
		Description: "A record is committed once every in-sync replica has it, including any that is about to join or leave. A majority is not enough, and neither is min.insync.replicas.",
		Protects:    "kafka.completeness", QuietOutcomes: 1 << watermarkLearned,
		Sentences: []string{
			watermarkRaised:  "{node} raises the high watermark to {a}: the whole ISR has the records below it.",
			watermarkLearned: "{node} learns from {peer} that the high watermark has reached {a}.",
		},
		Labels: []string{watermarkRaised: "the whole ISR has it"},
	},
	ruleShrinkISR: {
		ID: "kafka.shrink-isr", Title: "Drop a lagging follower", Source: partitionCode,
		Description: "The leader regularly looks for followers that have not caught up within replica.lag.time.max.ms, and asks the controller to remove them all in one change.",
		Sentences:   []string{"{node} asks the controller to remove {peer} from the ISR, because no recent fetch shows that it is keeping up."},
		Labels:      []string{"{peer} lags"},
	},
	ruleExpandISR: {
		ID: "kafka.expand-isr", Title: "Readmit a follower that has caught up", Source: partitionCode,
		Description: "The leader asks the controller to add an unfenced follower that has reached both the high watermark and the start of the current epoch.",
		Protects:    "kafka.completeness",
		Sentences:   []string{"{node} asks the controller to add {peer} to the ISR, because that follower has reached the high watermark."},
		Labels:      []string{"{peer} has caught up"},
	},
	ruleIgnore: {
		ID: "kafka.ignore", Title: "Ignore invalid messages", Source: "Parley",
		Description: "A node ignores messages that are malformed or out of place.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog: spec.TimeRule("kafka.time-through-log"),
	ruleShutdown: {
		ID: "kafka.shutdown", Title: "Controlled shutdown", Source: kip631,
		Description: "A stopping broker first has the controller replace it as leader and remove it from the ISR. Then it flushes its log and records a clean shutdown.",
		Sentences: []string{
			shutdownRequested: "{node} asks {peer} for permission to shut down.",
			shutdownHandsOver: "{node} takes the leadership from {peer}, which wants to shut down.",
			shutdownApproved:  "{node} lets {peer} shut down: it is now fenced and out of the ISR.",
			shutdownClean:     "{node} flushes its log and records a clean shutdown.",
			shutdownTrusted:   "{node} still considers {peer} eligible, because it shut down cleanly.",
		},
	},
}
