package primarybackup

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable, counted from 1. Add new rules at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleWrite
	ruleRespond
	ruleReplicate
	ruleViewChange
	ruleElection
	ruleLaterWins
	ruleDiscard
	ruleRead
	ruleAtMostOnce
	ruleRedirect
	ruleBusy
	ruleIgnore
	ruleTimeThroughLog
	ruleEnd
)

// onlyOutcome is the outcome of a rule that has a single sentence.
const onlyOutcome uint8 = 0

// The outcomes of the other rules, as positions in Rule.Sentences.
const ( // of ruleRestart
	restartEmpty uint8 = iota
	restartWithData
)
const ( // of ruleRespond
	respondUnreplicated uint8 = iota
	respondReplicated
)
const ( // of ruleReplicate
	replicateSent uint8 = iota
	replicateOne
	replicateMany
	replicateGap
)
const ( // of ruleViewChange
	viewChangeFirst uint8 = iota
	viewChangeReplaces
)
const ( // of ruleElection
	electionStarted uint8 = iota
	electionVoteGranted
	electionVoteDenied
	electionWon
	electionQuorumLost
	electionTooEarly
)
const ( // of ruleLaterWins
	laterYields uint8 = iota
	laterIgnored
)
const ( // of ruleAtMostOnce
	duplicateAnswered uint8 = iota
	duplicatePending
	duplicateRuleOff
)
const ( // of ruleDiscard
	discardOne uint8 = iota
	discardMany
)
const ( // of ruleRedirect
	redirectPrimary uint8 = iota
	redirectPrimaryUnknown
	redirectDeposed
)
const ( // of ruleIgnore
	ignoredInvalid uint8 = iota
	ignoredLate
)

// IDs of the invariants. Package check uses the same strings.
const (
	durability = "primary-backup.durability"
	onePrimary = "primary-backup.one-primary"
	newestWins = "primary-backup.newest-wins"
	atMostOnce = "primary-backup.at-most-once"
)

var ruleTable = [ruleEnd - 1]spec.Rule{
	ruleRestart - 1: {
		ID: "primary-backup.restart", Title: "Restart as a backup", Source: "common practice",
		Description: "A node restarts as a backup with the log from its disk. It remembers which view it was in.",
		Sentences: []string{
			restartEmpty:    "{node} starts as a backup with an empty disk.",
			restartWithData: "{node} restarts as a backup and recovers from disk. It was in view {term}.",
		},
	},
	ruleWrite - 1: {
		ID: "primary-backup.write", Title: "Only the primary writes", Source: "MySQL Reference Manual, Replication: the source writes its log, and replicas copy it",
		Description: "Only the primary accepts writes. It appends them to its log and sends them to all backups.",
		Sentences:   []string{"{node} writes {peer}'s request {b} at index {a} and sends it to the backups."},
	},
	ruleRespond - 1: {
		ID: "primary-backup.answer", Title: "Respond before the backups have it", Source: "MySQL Reference Manual, asynchronous and semisynchronous replication",
		Description: "The primary responds as soon as its own write is done. The “copies” option makes it wait for backups. If it waits for all of them, no crash loses a write, but a single dead backup blocks all writes.",
		Protects:    durability,
		Sentences: []string{
			respondUnreplicated: "{node} responds to {peer}'s request {b}. It does not check whether any backup has the write.",
			respondReplicated:   "{node} responds to {peer}'s request {b}: {c} nodes have the write.",
		},
		Labels: []string{respondUnreplicated: "waits for no copy"},
	},
	ruleReplicate - 1: {
		ID: "primary-backup.copy", Title: "Replicate entries to the backups", Source: "Redis documentation, Replication: partial and full resynchronization",
		Description: "The primary sends new entries immediately, and with each heartbeat resends whatever a backup has not acknowledged. A new backup gets the whole log.",
		Sentences: []string{
			replicateSent: "{node} sends heartbeats to all backups.",
			replicateOne:  "{node} copies entry {a} from {peer}.",
			replicateMany: "{node} copies entries {range} from {peer}.",
			replicateGap:  "{node} asks {peer} for everything from index {a} on.",
		}, QuietOutcomes: 1 << replicateSent,
		Labels: []string{replicateGap: "unsure of entry {a}"},
	},
	ruleViewChange - 1: {
		ID: "primary-backup.takeover", Title: "Replace a silent primary", Source: "automatic failover, as in MySQL with an orchestrator",
		Description: "A backup that hears nothing from the primary for a while becomes the primary. It cannot know whether the old one has crashed or is just unreachable.",
		Protects:    onePrimary,
		Sentences: []string{
			viewChangeFirst:    "{node} knows of no primary when its timer expires, and becomes the primary of view {term}.",
			viewChangeReplaces: "{node} timed out waiting for {peer}, and replaces it as the primary of view {term}.",
		},
		Labels: []string{viewChangeReplaces: "{peer} is silent"},
	},
	ruleElection - 1: {
		ID: "primary-backup.ask", Title: "Ask others before taking over", Source: "Gray and Cheriton, Leases, 1989",
		Description: "With the “votes” option, a backup takes over only if that many nodes agree that the primary is silent, and a primary that reaches fewer steps down. A majority prevents two primaries, but leaves a minority unable to serve clients. Unlike in Raft, the nodes do not compare logs, so the new primary may be missing writes.",
		Protects:    onePrimary,
		Sentences: []string{
			electionStarted:     "{node} timed out waiting for a primary. It needs {a} nodes to agree before it takes over.",
			electionVoteGranted: "{node} has not heard from a primary lately either, and agrees to let {peer} take over.",
			electionVoteDenied:  "{node} refuses to let {peer} take over: it is the primary, has heard from one, or supports another node.",
			electionWon:         "{node} takes over: {a} nodes agree. Nobody checked whether its log is complete.",
			electionQuorumLost:  "{node} steps down as primary: fewer than {a} nodes still follow it.",
			electionTooEarly:    "{node} does not try to take over: it recently heard from the primary or agreed to a new view.",
		},
		Labels: []string{
			electionVoteDenied: "supports another node",
			electionQuorumLost: "too few replies",
			electionTooEarly:   "supports another node",
		},
	},
	ruleLaterWins - 1: {
		ID: "primary-backup.later-clock", Title: "The later view wins", Source: "last write wins, as in Apache Cassandra; here for the whole log",
		Description: "When two primaries meet, the one with the later view stays. “Later” is decided by their wall clocks. The “count” option numbers the views instead, like Raft's terms.",
		Protects:    newestWins,
		Sentences: []string{
			laterYields:  "{node} yields to {peer}: view {a:term} is later than its own, {term}.",
			laterIgnored: "{node} ignores {peer}: view {a:term} is earlier than its current view, {term}.",
		}, QuietOutcomes: 1 << laterIgnored,
		Labels: []string{laterYields: "sees view {a:term}", laterIgnored: "view {a:term} < {term}"},
	},
	ruleDiscard - 1: {
		ID: "primary-backup.discard", Title: "Delete what the primary doesn't have", Source: "Redis documentation, Replication: a full resynchronization deletes the replica's data",
		Description: "A backup deletes every entry that its primary does not have, even an acknowledged write.",
		Protects:    durability,
		Sentences: []string{
			discardOne:  "{node} deletes entry {a}, because its primary {peer} does not have it.",
			discardMany: "{node} deletes entries {range}, because its primary {peer} does not have them.",
		},
	},
	ruleRead - 1: {
		ID: "primary-backup.read", Title: "The primary serves reads", Source: "common practice",
		Description: "The primary serves reads from its own state. A primary that does not know it has been replaced returns stale data.",
		Sentences:   []string{"{node} serves {peer}'s read {a} from its own state."},
		Labels:      []string{"reads its own copy"},
	},
	ruleAtMostOnce - 1: {
		ID: "primary-backup.once", Title: "Execute each request once", Source: "Birrell and Nelson, Implementing Remote Procedure Calls, 1984",
		Description: "A retried request is not executed again. The client just gets the same response.",
		Protects:    atMostOnce, Switchable: true,
		WhenOff: "A request that is sent twice is executed twice.",
		Sentences: []string{
			duplicateAnswered: "{node} has already executed {peer}'s request {a} and just resends the response.",
			duplicatePending:  "{node} already has {peer}'s request {a}, and will respond once enough nodes have it.",
			duplicateRuleOff:  "{node} executes {peer}'s request {a} again, at index {b}: deduplication is off.",
		},
		DecisiveOutcomes: 1 << duplicateRuleOff,
		Labels:           []string{duplicateAnswered: "duplicate request", duplicatePending: "already in progress"},
	},
	ruleRedirect - 1: {
		ID: "primary-backup.redirect", Title: "Redirect clients to the primary", Source: "common practice",
		Description: "A backup rejects requests and says who the primary is.",
		Sentences: []string{
			redirectPrimary:        "{node} is a backup and redirects {peer} to {b:node}.",
			redirectPrimaryUnknown: "{node} cannot serve {peer}: it does not know who the primary is.",
			redirectDeposed:        "{node} is no longer the primary and rejects {peer}'s request {a}, which was still being replicated.",
		},
	},
	ruleBusy - 1: {
		ID: "primary-backup.busy", Title: "Limit pending requests", Source: "common practice",
		Description: "The primary rejects requests when too many are waiting to be replicated.",
		Sentences:   []string{"{node} is busy and rejects {peer}'s request {a}."},
		Labels:      []string{"too many requests"},
	},
	ruleTimeThroughLog - 1: spec.TimeRule("primary-backup.time-through-log"),
	ruleIgnore - 1: {
		ID: "primary-backup.ignore", Title: "Ignore invalid and late messages", Source: "common practice",
		Description: "A node ignores invalid messages and late replies.",
		Sentences: []string{
			ignoredInvalid: "{node} ignores an invalid message from {peer}.",
			ignoredLate:    "{node} ignores a late reply from {peer}: its own role or view has changed, or its clock was set back.",
		}, QuietOutcomes: 1 << ignoredLate,
		Labels: []string{ignoredInvalid: "invalid message", ignoredLate: spec.LabelLate},
	},
}
