package primarybackup

import "parley/consensus"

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
	ruleWatermark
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
	durability = "copying.durability"
	onePrimary = "copying.one-primary"
	newestWins = "copying.newest-wins"
	atMostOnce = "copying.at-most-once"
)

var ruleTable = [ruleEnd - 1]consensus.Rule{
	ruleRestart - 1: {
		ID: "copying.restart", Title: "Restart as a backup", Source: "Redis Sentinel documentation: a primary that returns becomes a replica",
		Description: "A node starts as a backup with the log from its disk. It remembers which takeover it followed.",
		Sentences: []string{
			restartEmpty:    "{node} starts as a backup, with an empty disk.",
			restartWithData: "{node} restarts as a backup, with everything that is on its disk. It followed takeover {term}.",
		},
	},
	ruleWrite - 1: {
		ID: "copying.write", Title: "Only the primary writes", Source: "MySQL Reference Manual, Replication: the source writes its log, and replicas copy it",
		Description: "Only the primary takes writes. It appends them to its log and sends them to all backups.",
		Sentences:   []string{"{node} writes request {b} of {peer} at index {a} and sends it to the backups."},
	},
	ruleRespond - 1: {
		ID: "copying.answer", Title: "Answer before the backups have it", Source: "MySQL Reference Manual, asynchronous and semisynchronous replication",
		Description: "The primary answers as soon as it has written itself. The option “copies” makes it wait for backups. With all of them no crash loses a write, but a single dead backup then stops all writes.",
		Protects:    durability,
		Sentences: []string{
			respondUnreplicated: "{node} answers request {b} of {peer}. It does not know whether any backup has the write.",
			respondReplicated:   "{node} answers request {b} of {peer}: {c} nodes have the write.",
		},
	},
	ruleReplicate - 1: {
		ID: "copying.copy", Title: "Copy entries to the backups", Source: "Redis documentation, Replication: partial and full resynchronization",
		Description: "The primary sends new entries at once, and repeats at each heartbeat what a backup has not confirmed. To a new backup it sends the whole log.",
		Sentences: []string{
			replicateSent: "{node} sends heartbeats to all backups.",
			replicateOne:  "{node} copies entry {a} from {peer}.",
			replicateMany: "{node} copies the entries {a} to {b} from {peer}.",
			replicateGap:  "{node} asks {peer} for everything from index {a} on.",
		}, QuietOutcomes: 1 << replicateSent,
	},
	ruleViewChange - 1: {
		ID: "copying.takeover", Title: "Replace a silent primary", Source: "automatic failover, as in MySQL with an orchestrator",
		Description: "A backup that hears nothing from the primary for a while becomes the primary. It cannot know whether the old one has crashed or is only out of reach.",
		Protects:    onePrimary,
		Sentences: []string{
			viewChangeFirst:    "{node} has heard no primary since it started, and becomes the primary with takeover {term}.",
			viewChangeReplaces: "{node} has heard nothing from {peer} for a while, and replaces it with takeover {term}.",
		},
	},
	ruleElection - 1: {
		ID: "copying.ask", Title: "Ask others before taking over", Source: "Redis Sentinel documentation, quorum; Gray and Cheriton, Leases, 1989",
		Description: "With the option “votes”, a backup takes over only if so many nodes agree that the primary is silent, and a primary that reaches fewer steps down. A majority prevents two primaries. The cost: a minority serves nobody. The nodes do not compare their logs, so the new primary may lack writes. Raft's servers do, and that is the difference.",
		Protects:    onePrimary,
		Sentences: []string{
			electionStarted:     "{node} has heard no primary for a while. It needs {a} nodes that agree before it takes over.",
			electionVoteGranted: "{node} has heard no primary either and agrees that {peer} takes over.",
			electionVoteDenied:  "{node} does not agree that {peer} takes over: it is or has heard a primary, or another node wants to take over.",
			electionWon:         "{node} takes over: {a} nodes agree. Nobody asked whether its log is complete.",
			electionQuorumLost:  "{node} stops being the primary: fewer than {a} nodes still follow it.",
			electionTooEarly:    "{node} does not ask to take over: it has heard the primary, or agreed to a takeover, too recently.",
		},
	},
	ruleLaterWins - 1: {
		ID: "copying.later-clock", Title: "The later takeover wins", Source: "last write wins, as in Apache Cassandra; here for the whole log",
		Description: "When two primaries meet, the one with the later takeover stays. “Later” is what their wall clocks say. The option “count” numbers the takeovers instead. That number is Raft's term.",
		Protects:    newestWins,
		Sentences: []string{
			laterYields:  "{node} gives way to {peer}: takeover {a:term} is later than its own, {term}.",
			laterIgnored: "{node} ignores {peer}: takeover {a:term} is earlier than {term}, which it follows.",
		}, QuietOutcomes: 1 << laterIgnored,
	},
	ruleDiscard - 1: {
		ID: "copying.discard", Title: "Remove what the primary lacks", Source: "Redis documentation, Replication: a full resynchronization deletes the replica's data",
		Description: "A backup removes every entry that its primary does not have, even if a client was told that it is done.",
		Protects:    durability,
		Sentences: []string{
			discardOne:  "{node} removes its entry {a}, because its primary {peer} does not have it.",
			discardMany: "{node} removes its entries {a} to {b}, because its primary {peer} does not have them.",
		},
	},
	ruleRead - 1: {
		ID: "copying.read", Title: "The primary answers reads", Source: "common practice",
		Description: "The primary answers reads from its own state. A primary that was replaced without knowing it gives old answers.",
		Sentences:   []string{"{node} answers read {a} of {peer} from its own state."},
	},
	ruleAtMostOnce - 1: {
		ID: "copying.once", Title: "Carry out each request once", Source: "Birrell and Nelson, Implementing Remote Procedure Calls, 1984",
		Description: "A request that a client sends again is not carried out again. Only its answer is repeated.",
		Protects:    atMostOnce, Switchable: true,
		WhenOff: "A request that is sent twice is carried out twice.",
		Sentences: []string{
			duplicateAnswered: "{node} has carried out request {a} of {peer} before and only repeats the answer.",
			duplicatePending:  "{node} has request {a} of {peer} already and answers when enough nodes have it.",
			duplicateRuleOff:  "{node} carries out request {a} of {peer} again, at index {b}: the rule against this is off.",
		},
		DecisiveOutcomes: 1 << duplicateRuleOff,
	},
	ruleRedirect - 1: {
		ID: "copying.redirect", Title: "Send clients to the primary", Source: "common practice",
		Description: "A backup refuses requests and names the primary.",
		Sentences: []string{
			redirectPrimary:        "{node} is a backup and sends {peer} to {b:node}.",
			redirectPrimaryUnknown: "{node} cannot serve {peer}: it knows no primary.",
			redirectDeposed:        "{node} is no longer the primary and refuses request {a} of {peer}, which still waited for copies.",
		},
	},
	ruleBusy - 1: {
		ID: "copying.busy", Title: "Limit waiting requests", Source: "common practice",
		Description: "The primary refuses requests when too many wait for copies.",
		Sentences:   []string{"{node} is busy and refuses request {a} of {peer}."},
	},
	ruleTimeThroughLog - 1: consensus.TimeRule("copying.time-through-log"),
	ruleWatermark - 1: {
		ID: "copying.watermark", Title: "Truncate to the high watermark", Source: "Apache Kafka, KIP-101", Option: "truncate-to-watermark",
		Description: "The high watermark is the index up to which the log has enough copies. A backup learns it from the primary's next message, so its own is behind. A node that restarts removes all entries above it, even acknowledged ones.",
		Protects:    durability,
		Sentences:   []string{"{node} truncates its log to its high watermark, index {a}. Before the crash, it had the log up to index {b}."},
	},
	ruleIgnore - 1: {
		ID: "copying.ignore", Title: "Ignore invalid and late messages", Source: "common practice",
		Description: "A node ignores invalid messages, and replies that come too late.",
		Sentences: []string{
			ignoredInvalid: "{node} ignores an invalid message from {peer}.",
			ignoredLate:    "{node} ignores a reply from {peer} that belongs to another takeover.",
		}, QuietOutcomes: 1 << ignoredLate,
	},
}
