package gfs

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable. Add new ones at the end.
const (
	ruleLocate consensus.RuleNumber = iota + 1
	ruleRaiseVersion
	ruleLease
	ruleAppend
	ruleSameOffset
	ruleAllReplicas
	ruleCheckVersion
	ruleRead
	ruleHeartbeat
	ruleStale
	ruleReplicate
	ruleRestart
	ruleReserveVersion
	ruleRaiseAgain
	ruleCloneBetweenLeases
	ruleLeaseClock
	ruleIgnore
)

// onlyOutcome is the outcome of a rule that has a single sentence.
const onlyOutcome uint8 = 0

// The outcomes of the other rules, as positions in Rule.Sentences.
const (
	locateFound uint8 = iota
	locateNobody
)
const (
	raiseAsked uint8 = iota
	raiseStored
	raiseOff
)
const (
	leaseGranted uint8 = iota
	leaseTaken
	leaseExpired
	leaseRevoked
)
const (
	appendDone uint8 = iota
	appendNotPrimary
)
const (
	offsetWritten uint8 = iota
	offsetSkipped
	offsetOverwritten
)
const (
	allSucceeded uint8 = iota
	allFailed
)
const (
	staleFound uint8 = iota
	staleHigher
)
const (
	replicateOrdered uint8 = iota
	replicateDone
)
const (
	restartReplica uint8 = iota
	restartWithoutMetadata
)
const (
	cloneServed uint8 = iota
	cloneAbandoned
)
const (
	clockPrimaryStops uint8 = iota
	clockMasterWaits
)

// The sources of several rules.
const (
	metadataSection = "The Google File System, section 2.6"
	modelSection    = "The Google File System, section 2.7"
	leaseSection    = "The Google File System, section 3.1"
	appendSection   = "The Google File System, section 3.3"
	versionSection  = "The Google File System, section 4.5"
	ownRule         = "Parley's own rule: the paper leaves this open"
)

var ruleTable = [...]spec.Rule{
	ruleLocate: {
		ID: "gfs.locate", Title: "Ask the master where to go", Source: leaseSection,
		Description: "A client asks the master for the primary, and caches the answer until a request fails.",
		Sentences: []string{
			locateFound:  "{node} sends {peer} to {a:node}.",
			locateNobody: "{node} has no primary to name, so {peer} must ask again.",
		},
		Labels: []string{locateNobody: "no lease"},
	},
	ruleRaiseVersion: {
		ID: "gfs.raise-version", Title: "Raise the version for each lease", Source: versionSection,
		Description: "Before a new lease, the master and the current replicas store a higher version. A replica that misses it is recognizably stale.",
		Protects:    "gfs.at-offset", Switchable: true, DecisiveOutcomes: 1 << raiseOff, QuietOutcomes: 1 << raiseStored,
		WhenOff: "A replica that has missed records looks current. As the primary, it overwrites them on the others.",
		Sentences: []string{
			raiseAsked:  "{node} asks the current replicas that it believes are alive to store version {term}.",
			raiseStored: "{node} stores version {term}.",
			raiseOff:    "{node} keeps version {term} for the next lease, so an absent replica will still look current.",
		},
	},
	ruleLease: {
		ID: "gfs.lease", Title: "One lease at a time", Source: leaseSection,
		Description: "Heartbeats extend the primary's lease. The master grants another only after the primary has given it up, or it has expired.",
		Sentences: []string{
			leaseGranted: "{node} grants {peer} the lease for version {term}.",
			leaseTaken:   "{node} is now the primary of version {term}.",
			leaseExpired: "{node} has waited out the old lease, and may grant a new one.",
			leaseRevoked: "{node} has taken the lease back from {peer}.",
		},
		Labels: []string{leaseExpired: "lease expired"},
	},
	ruleAppend: {
		ID: "gfs.append", Title: "The primary picks the offset", Source: appendSection,
		Description: "The primary appends each record at the end of its own replica. It does not recognize a retry.",
		Sentences: []string{
			appendDone:       "{node} appends {entry} at offset {c}.",
			appendNotPrimary: "{node} holds no lease, so {peer} must ask the master.",
		},
		Labels: []string{appendNotPrimary: "no lease"},
	},
	ruleSameOffset: {
		ID: "gfs.same-offset", Title: "Write at the primary's offset", Source: appendSection,
		Description: "A secondary writes a record exactly where the primary did. If it has missed earlier ones, it leaves a gap: an inconsistent region.",
		Protects:    "gfs.at-offset",
		Sentences: []string{
			offsetWritten:     "{node} writes {entry} at offset {c}.",
			offsetSkipped:     "{node} has missed the record for offset {c}, and leaves a gap.",
			offsetOverwritten: "{node} overwrites the record at offset {c} with {entry}.",
		},
		Labels: []string{offsetSkipped: "gap"},
	},
	ruleAllReplicas: {
		ID: "gfs.all-replicas", Title: "Success needs every replica", Source: leaseSection,
		Description: "An append fails unless every replica of the lease has written it. Nothing is undone, and the client tries again.",
		Protects:    "gfs.at-offset",
		Sentences: []string{
			allSucceeded: "{node} confirms {entry}: every replica of the lease has it at offset {c}.",
			allFailed:    "{node} reports that {entry} failed, because {d:node} has not confirmed it. The record stays at offset {c}.",
		},
		Labels: []string{allFailed: "no ack from {d:node}"},
	},
	ruleCheckVersion: {
		ID: "gfs.check-version", Title: "Check the version", Source: versionSection,
		Description: "A chunkserver writes and copies records only for its own version, so a replaced primary cannot complete an append.",
		Protects:    "gfs.at-offset",
		Sentences:   []string{"{node} rejects {peer}'s request for version {a}, because it has version {term}."},
		Labels:      []string{"has version {term}"},
	},
	ruleRead: {
		ID: "gfs.read", Title: "Any replica serves reads", Source: modelSection,
		Description: "A read shows one replica as it is, with duplicates and failed appends. A cached location can lead to a stale replica, which ends early.",
		Sentences:   []string{"{node} serves {peer} from its own replica, which has version {term}."},
		Labels:      []string{"reads its own copy"},
	},
	ruleHeartbeat: {
		ID: "gfs.heartbeat", Title: "Track replicas by heartbeat", Source: metadataSection,
		Description: "The master learns where the replicas are from heartbeats, and leaves a silent chunkserver out of the next lease.",
		Sentences:   []string{"{node} has not heard from {peer}, and presumes it down."},
		Labels:      []string{"{peer} is silent"},
	},
	ruleStale: {
		ID: "gfs.stale", Title: "Hide stale replicas", Source: versionSection,
		Description: "A replica with an older version than the master's gets no lease, records or clients. One with a higher version is current.",
		Protects:    "gfs.at-offset",
		Sentences: []string{
			staleFound:  "{node} finds that {peer} is stale: it has version {a} instead of {term}.",
			staleHigher: "{node} accepts {peer} as current: its version {a} is from a grant that was never completed.",
		},
		Labels: []string{staleFound: "{peer} is stale"},
	},
	ruleReplicate: {
		ID: "gfs.re-replicate", Title: "Replace stale replicas", Source: "The Google File System, section 4.3",
		Description: "The master has a chunkserver without a current replica copy the whole chunk from one that has it.",
		Sentences: []string{
			replicateOrdered: "{node} tells {peer} to copy the chunk from {a:node}.",
			replicateDone:    "{node} replaces its replica with a copy of {peer}'s.",
		},
	},
	ruleRestart: {
		ID: "gfs.restart", Title: "What survives a restart", Source: metadataSection,
		Description: "Versions and records are on disk. Leases and the locations of replicas are not.",
		Sentences: []string{
			restartReplica:         "{node} restarts with a replica of version {term}.",
			restartWithoutMetadata: "{node} has lost the file system's metadata, and no longer knows the chunk.",
		},
		Labels: []string{restartWithoutMetadata: "metadata lost"},
	},
	ruleReserveVersion: {
		ID: "gfs.reserve-version", Title: "Reserve a version before sending it", Source: ownRule,
		Description: "The master stores each version before sending it, so it never uses one twice. The version becomes current only with the grant.",
		Protects:    "gfs.at-offset", QuietOutcomes: 1 << onlyOutcome,
		Sentences: []string{"{node} reserves version {term} on its disk."},
	},
	ruleRaiseAgain: {
		ID: "gfs.raise-again", Title: "Skip an unconfirmed version", Source: ownRule,
		Description: "If a replica does not confirm a version, the master raises it again without that replica. Otherwise a lost reply would leave it looking current.",
		Protects:    "gfs.at-offset",
		Sentences:   []string{"{node} abandons this attempt to grant a lease, because {peer} has not confirmed version {term}."},
		Labels:      []string{"{peer} is silent"},
	},
	ruleCloneBetweenLeases: {
		ID: "gfs.clone-between-leases", Title: "Clone between leases", Source: ownRule,
		Description: "A copy comes from a replica that already rejects the old version, so it misses no confirmed record. The next lease gets yet another version.",
		Protects:    "gfs.at-offset", QuietOutcomes: 1 << cloneServed,
		Sentences: []string{
			cloneServed:    "{node} sends {peer} its records for the copy that the master ordered between leases.",
			cloneAbandoned: "{node} stops waiting for {peer}'s copy, so that appends can resume.",
		},
	},
	ruleLeaseClock: {
		ID: "gfs.lease-clock", Title: "Count leases cautiously", Source: ownRule,
		Description: "A primary counts its lease from its own request, so it stops before the master replaces it. A restarted master waits for one whole lease.",
		Sentences: []string{
			clockPrimaryStops: "{node}'s lease has expired, so it stops appending.",
			clockMasterWaits:  "{node} has forgotten who holds the lease, and waits until it must have expired.",
		},
		Labels: []string{clockPrimaryStops: "lease expired", clockMasterWaits: "a lease may hold"},
	},
	ruleIgnore: {
		ID: "gfs.ignore", Title: "Ignore invalid messages", Source: "Parley",
		Description: "A node ignores messages that are malformed or out of place.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
}
