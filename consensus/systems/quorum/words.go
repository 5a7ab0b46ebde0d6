package quorum

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "Replica", Text: "on disk, for each key: (timestamp, value)", Rules: []string{"quorum.persist"}},
	{Block: "Replica", Text: "read(key): send (timestamp, value)", Rules: []string{"quorum.report"}},
	{Block: "Replica", Text: "write(key, t, v): store (t, v) if t > timestamp; always send ack", Rules: []string{"quorum.last-write-wins"}},
	{Block: "Replica", Text: "for a delete, v is a tombstone", Indent: 1, Rules: []string{"quorum.tombstone"}},

	{Block: "Coordinator, write", Text: "t ← my clock, send write(key, t, v) to all", Rules: []string{"quorum.clock-timestamp"}},
	{Block: "Coordinator, write", Text: "ABD instead: t ← higher than the timestamps of R replicas", Indent: 1, Rules: []string{"quorum.ask-first"}},
	{Block: "Coordinator, write", Text: "W acks: respond", Rules: []string{"quorum.acknowledge"}},
	{Block: "Coordinator, write", Text: "a replica is down or sends no ack: store a hint (key, t, v)", Rules: []string{"quorum.store-hint"}},
	{Block: "Coordinator, write", Text: "it is up: send the hint, and delete it after the ack", Indent: 1, Rules: []string{"quorum.hand-off"}},

	{Block: "Coordinator, read", Text: "send read(key), wait for R replies", Rules: []string{"quorum.read"}},
	{Block: "Coordinator, read", Text: "they differ: write the newest back, until R replicas have it", Indent: 1, Rules: []string{"quorum.read-repair"}},
	{Block: "Coordinator, read", Text: "respond with the newest value", Rules: []string{"quorum.newest", "quorum.read-repair"}},

	{Block: "Coordinator", Text: "a command that both reads and writes: refuse it", Rules: []string{"quorum.refuse"}},
	{Block: "Coordinator", Text: "no gossip about a replica for too long: consider it down", Rules: []string{"quorum.detect"}},
	{Block: "Coordinator", Text: "too few replicas are up: respond Unavailable, store nothing", Rules: []string{"quorum.unavailable"}},
	{Block: "Coordinator", Text: "too few replies: resend until the timeout, undo nothing", Rules: []string{"quorum.retransmit", "quorum.timeout"}},
	{Block: "Coordinator", Text: "a duplicate request or a late reply: ignore it", Rules: []string{"quorum.request", "quorum.ignore"}},
}

// conceptWords are the names for the concepts of consensus. An empty Name means that quorum replication lacks the concept.
var conceptWords = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "timestamp", Description: "A time or a counter, and the coordinator's ID. It orders the writes to a key."},
	{Concept: spec.ConceptLeader, Description: "There is none. Any node coordinates the requests that it receives."},
	{Concept: spec.ConceptFollower, Name: "replica", Description: "Keeps the value with the highest timestamp for each key."},
	{Concept: spec.ConceptDetector, Description: "There is no leader to watch, so a crash causes no election."},
	{Concept: spec.ConceptDuel, Description: "Concurrent writes all succeed, and the highest timestamp wins."},
	{Concept: spec.ConceptRefusal, Description: "A replica promises nothing, so it never refuses."},
	{Concept: spec.ConceptPropose, Name: "write", Description: "A coordinator sends a client's write, with a new timestamp."},
	{Concept: spec.ConceptAccept, Name: "write ack", Description: "A replica has this value, or one with a higher timestamp. It does not say which."},
	{Concept: spec.ConceptHeartbeat, Name: "gossip", Description: "Only the failure detector sends heartbeats. Without it, an idle cluster is silent."},
	{Concept: spec.ConceptLog, Description: "There is none. Replicas can get the same writes in different orders."},
	{Concept: spec.ConceptIndex, Name: "key", Description: "Each key has its own register. There is no order between different keys."},
	{Concept: spec.ConceptValue, Name: "value", Description: "The state of one key after a command."},
	{Concept: spec.ConceptDecided, Description: "Nothing is decided. A read can return a value as soon as one replica has it."},
	{Concept: spec.ConceptRepair, Name: "read repair", Description: "A read that finds a stale replica brings it up to date."},
	{Concept: spec.ConceptQuorum, Name: "consistency level", Description: "R replicas for a read, and W for a write. They need not overlap."},
	{Concept: spec.ConceptPersist, Name: "timestamp and value of each key", Description: "Written to disk before the replica acknowledges."},
	{Concept: spec.ConceptRoundTrips, Name: "one round trip per request", Description: "Read repair or asking for timestamps adds a second one."},
	{Concept: spec.ConceptMissing, Name: "not in Parley", Description: "Partitioning, anti-entropy repair, digest reads, and the expiry of tombstones and hints."},
}

var headlines = spec.Headlines{
	Beginning:      "Nothing has been written yet: any node can coordinate a request.",
	Leader:         "{node} writes with timestamp {term}, and waits for acks.",
	OneCandidate:   "{names} coordinates a request, and waits for replies.",
	ManyCandidates: "{names} coordinate requests at the same time.",
	Idle:           "No node is coordinating a request.",
}
