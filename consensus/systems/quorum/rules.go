package quorum

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in Protocol.Rules, counted from 1. Traces name rules by this number: add new ones at the end.
const (
	rulePersist consensus.RuleNumber = iota + 1
	ruleRequest
	ruleRefuse
	ruleClockTimestamp
	ruleAskFirst
	ruleLastWriteWins
	ruleAcknowledge
	ruleRead
	ruleReport
	ruleNewest
	ruleReadRepair
	ruleRetransmit
	ruleTimeout
	ruleIgnore
	ruleTombstone
	ruleDetect
	ruleUnavailable
	ruleStoreHint
	ruleHandOff
)

// The outcomes of the rules that have several, as positions in Rule.Sentences.
const (
	restartEmpty, restartWithData               uint8 = 0, 1
	requestRepeated, requestDropped             uint8 = 0, 1
	writeBegins, askBegins, writeQueued         uint8 = 0, 1, 1
	writeSkipsDown                              uint8 = 2
	storedNewer, ignoredOlder, storedBefore     uint8 = 0, 1, 2
	reportValue, reportTimestamp, reportNothing uint8 = 0, 1, 2
	newestAgreed, newestUnrepaired, newestNone  uint8 = 0, 1, 2
	tombstoneAgreed, tombstoneUnrepaired        uint8 = 3, 4
	repairBegins, repairDone                    uint8 = 0, 1
	tombstoneRepair, tombstoneRepaired          uint8 = 2, 3
	resentToAll, resentToSome, resentToNone     uint8 = 0, 1, 2
	timeoutWriting, timeoutOther                uint8 = 0, 1
	ignoredLate, ignoredInvalid                 uint8 = 0, 1
	gossipSent, gossipReceived                  uint8 = 0, 1
	markedDown, markedUp                        uint8 = 2, 3
	hintForDown, hintForSilent                  uint8 = 0, 1
	hintSent, hintDeleted                       uint8 = 0, 1
)

// The sources of rules.
const (
	cassandra     = "Cassandra documentation, Dynamo"
	tombstoneDocs = "Cassandra documentation, Tombstones"
	hintDocs      = "Cassandra documentation, Hints"
	abd           = "Attiya, Bar-Noy and Dolev, 1995"
	manyWriters   = "Lynch and Shvartsman, 1997"
	ownChoice     = "specific to Parley"
)

var ruleTable = [...]spec.Rule{
	rulePersist - 1: {
		ID: "quorum.persist", Title: "Registers survive a crash", Source: ownChoice,
		Description: "A replica writes a value to disk before it acknowledges it. A coordinator stores its last timestamp, so that it never uses one twice.",
		Sentences: []string{
			restartEmpty:    "{node} starts with no registers.",
			restartWithData: "{node} restarts and reads its registers from disk: {a} in all.",
		},
	},
	ruleRequest - 1: {
		ID: "quorum.request", Title: "Any node takes requests", Source: ownChoice,
		Description: "A node coordinates the requests that it receives. It keeps the number of each client's last write on disk, and ignores duplicate messages.",
		Sentences: []string{
			requestRepeated: "{node} ignores {entry}: it has already seen that request or a later one.",
			requestDropped:  "{node} drops {entry}: the client has moved on.",
		},
	},
	ruleRefuse - 1: {
		ID: "quorum.refuse", Title: "Only plain reads and writes", Source: "Herlihy, Wait-Free Synchronization, 1991",
		Description: "A command that reads and writes in one step, such as compare-and-swap, needs consensus. Quorums alone cannot stop two of them from both succeeding.",
		Sentences:   []string{"{node} refuses {entry}. A delete needs the option “Tombstones”, and a conditional write needs consensus, as in CASPaxos."},
		Labels:      []string{"unsupported"},
	},
	ruleClockTimestamp - 1: {
		ID: "quorum.clock-timestamp", Title: "Take the timestamp from the clock", Source: cassandra,
		Description: "The coordinator stamps a write with its own clock, and sends it to the replicas. Its timestamps always increase, but another node's may be ahead.",
		Sentences: []string{
			writeBegins:    "{node} sends {entry} to all replicas with timestamp {term}, based on its own clock and higher than its earlier timestamps. It needs {a} acks.",
			writeQueued:    "{node} queues {entry}: it issues only one timestamp per millisecond.",
			writeSkipsDown: "{node} sends {entry} to the replicas that it considers up, with timestamp {term} from its clock. It needs {a} acks.",
		},
		Labels: []string{writeQueued: "request waits"},
	},
	ruleAskFirst - 1: {
		ID: "quorum.ask-first", Title: "Ask for timestamps first", Source: manyWriters, Option: "ask-first",
		Description: "The coordinator asks R replicas for their timestamps, and picks a higher one. If R + W > N, the write then beats every write that finished before it began.",
		Sentences: []string{
			writeBegins:    "{node} sends {entry} to all replicas with timestamp {term}, higher than any reported. It needs {a} acks.",
			askBegins:      "{node} collects timestamps from {a} of the replicas before it writes {entry}.",
			writeSkipsDown: "{node} sends {entry} to the replicas that it considers up, with a higher timestamp, {term}. It needs {a} acks.",
		},
	},
	ruleLastWriteWins - 1: {
		ID: "quorum.last-write-wins", Title: "The highest timestamp wins", Source: cassandra,
		Description: "A replica keeps the value with the highest timestamp: “last write wins”. It acknowledges every write, even one that it discards.",
		Sentences: []string{
			storedNewer:  "{node} stores {entry} with timestamp {term}.",
			ignoredOlder: "{node} acknowledges {entry} but discards it: timestamp {term} is lower than its value's {a:term}.",
			storedBefore: "{node} already has {entry}, and acknowledges it again.",
		},
		QuietOutcomes: 1 << storedBefore,
		Labels:        []string{ignoredOlder: "discards it: {term} < {a:term}"},
	},
	ruleAcknowledge - 1: {
		ID: "quorum.acknowledge", Title: "A write waits for W replicas", Source: cassandra,
		Description: "The coordinator responds once W replicas have acknowledged the write. The others may get it later, or never.",
		Sentences:   []string{"{node} has {a} acks, and confirms {entry}."},
		Labels:      []string{"W = {a} reached"},
	},
	ruleRead - 1: {
		ID: "quorum.read", Title: "A read waits for R replicas", Source: cassandra,
		Description: "The coordinator collects the values of R replicas, starting with its own. If R + W > N, at least one of them has acknowledged each finished write.",
		Sentences:   []string{"{node} collects values from {a} of the replicas for {entry}, starting with its own."},
		Labels:      []string{"reads with R = {a}"},
	},
	ruleReport - 1: {
		ID: "quorum.report", Title: "Report the value, promise nothing", Source: abd,
		Description: "A replica reports what it has. It does not know whether that write has finished, or whether there is a newer one.",
		Sentences: []string{
			reportValue:     "{node} sends {peer} its value, with timestamp {term}.",
			reportTimestamp: "{node} tells {peer} that its value has timestamp {term}.",
			reportNothing:   "{node} tells {peer} that it has no value for this key.",
		},
	},
	ruleNewest - 1: {
		ID: "quorum.newest", Title: "Return the newest value", Source: cassandra,
		Description: "A read returns the reported value with the highest timestamp, even if only one replica has it.",
		Sentences: []string{
			newestAgreed:        "{node} answers {entry} with the value from timestamp {term}: it found no newer one.",
			newestUnrepaired:    "The replies differ. {node} answers {entry} with the value from timestamp {term}, and repairs nothing.",
			newestNone:          "{node} answers {entry}: it found no value.",
			tombstoneAgreed:     "{node} answers {entry}: it found only a tombstone, from timestamp {term}.",
			tombstoneUnrepaired: "The replies differ, and the tombstone from timestamp {term} wins. {node} answers {entry}, and repairs nothing.",
		},
		Labels: []string{newestUnrepaired: "replies differ", tombstoneAgreed: "tombstone", tombstoneUnrepaired: "replies differ"},
	},
	ruleReadRepair - 1: {
		ID: "quorum.read-repair", Title: "Repair before responding", Source: "Cassandra documentation, Read repair", Option: "read-repair",
		Description: "If the replies differ, the coordinator writes the newest value back until R replicas have it. If R is a majority, no later read can return an older one.",
		Sentences: []string{
			repairBegins:      "The replies differ. Before {node} answers {entry}, it writes back the value from timestamp {term}.",
			repairDone:        "The value has now reached {a} of the replicas, so {node} answers {entry}.",
			tombstoneRepair:   "The replies differ. Before {node} answers {entry}, it writes back the tombstone from timestamp {term}.",
			tombstoneRepaired: "The tombstone has now reached {a} of the replicas, so {node} answers {entry}.",
		},
		Labels: []string{repairBegins: "replies differ", repairDone: "read repair", tombstoneRepair: "replies differ", tombstoneRepaired: "read repair"},
	},
	ruleRetransmit - 1: {
		ID: "quorum.retransmit", Title: "Resend until enough replicas reply", Source: ownChoice,
		Description: "Messages can be lost, so the coordinator resends its request. A write keeps its timestamp.",
		Sentences: []string{
			resentToAll:  "{node} resends its request for {entry} to the replicas that have not replied.",
			resentToSome: "{node} resends its request for {entry}, but not to the replicas that it considers down.",
			resentToNone: "{node} does not resend its request for {entry}: it considers the remaining replicas down.",
		},
		Labels: []string{resentToAll: "no quorum yet", resentToSome: "no quorum yet", resentToNone: "no quorum yet"},
	},
	ruleTimeout - 1: {
		ID: "quorum.timeout", Title: "A timeout undoes nothing", Source: ownChoice,
		Description: "After the request timeout, the coordinator stops resending. A write stays on the replicas that have it, and a later read may find it.",
		Sentences: []string{
			timeoutWriting: "{node} stops resending {entry}. The write is not undone, and late acks can still confirm it.",
			timeoutOther:   "{node} stops asking about {entry}: too few replicas have replied.",
		},
		Labels: []string{timeoutWriting: "too few replies", timeoutOther: "too few replies"},
	},
	ruleIgnore - 1: {
		ID: "quorum.ignore", Title: "Ignore late replies", Source: ownChoice,
		Description: "A reply counts once, and only for the message that it answers.",
		Sentences: []string{
			ignoredLate:    "{node} no longer needs {peer}'s reply for a quorum.",
			ignoredInvalid: "{node} ignores an invalid message from {peer}.",
		},
		QuietOutcomes: 1 << ignoredLate,
		Labels:        []string{ignoredInvalid: "invalid message"},
	},
	ruleTombstone - 1: {
		ID: "quorum.tombstone", Title: "A delete writes a tombstone", Source: tombstoneDocs, Option: "tombstones",
		Description: "A replica stores a delete like any write, with its timestamp. If it just forgot the key, a replica that missed the delete would bring the old value back.",
		Sentences:   []string{"{node} stores a tombstone for {entry}, with timestamp {term}."},
		Labels:      []string{"tombstone"},
	},
	ruleDetect - 1: {
		ID: "quorum.detect", Title: "Gossip shows who is up", Source: cassandra, Option: "failure-detector",
		Description: "Nodes send heartbeats, and pass on what they have heard. Each decides for itself that a silent node is down, and sends it no more requests.",
		Sentences: []string{
			gossipSent:     "{node} tells the others that it is up.",
			gossipReceived: "{node} hears that {peer} is still up.",
			markedDown:     "{node} has had no news of {peer} for too long, and considers it down.",
			markedUp:       "{node} hears from {peer} again, and considers it up.",
		},
		QuietOutcomes: 1<<gossipSent | 1<<gossipReceived,
		Labels:        []string{markedDown: "{peer} seems down", markedUp: "{peer} is back"},
	},
	ruleUnavailable - 1: {
		ID: "quorum.unavailable", Title: "Unavailable stores nothing", Source: cassandra, Option: "failure-detector",
		Description: "A coordinator refuses a request at once if it considers too few replicas up. Unlike after a timeout, the client knows that its write has no effect.",
		Sentences:   []string{"{node} refuses {peer}'s request as Unavailable: it needs {a} replicas, and considers only {c} up."},
		Labels:      []string{"{c} up, {a} needed"},
	},
	ruleStoreHint - 1: {
		ID: "quorum.store-hint", Title: "Keep a missed write as a hint", Source: hintDocs, Option: "hinted-handoff",
		Description: "If a replica is down or does not acknowledge in time, the coordinator keeps the write on disk for it. A hint never counts toward W, and no read sees it.",
		Sentences: []string{
			hintForDown:   "{node} considers {a:node} down, and keeps {entry} for it as a hint.",
			hintForSilent: "{node} has no ack from {a:node}, and keeps {entry} for it as a hint.",
		},
		Labels: []string{hintForDown: "hint for {a:node}", hintForSilent: "hint for {a:node}"},
	},
	ruleHandOff - 1: {
		ID: "quorum.hand-off", Title: "Deliver hints when a replica is back", Source: hintDocs, Option: "hinted-handoff",
		Description: "A node sends a hint until the replica acknowledges it, even if the write timed out. The hint keeps its timestamp, so it cannot replace a newer value.",
		Sentences: []string{
			hintSent:    "{node} sends {a:node} its hint: {entry}, still with timestamp {term}.",
			hintDeleted: "{a:node} has acknowledged {entry}, so {node} deletes the hint.",
		},
		Labels: []string{hintSent: "{a:node} seems up", hintDeleted: "hint delivered"},
	},
}
