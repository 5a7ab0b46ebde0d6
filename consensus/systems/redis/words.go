package redis

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "Every server", Text: "start: keep the stored role; load the append-only file or the snapshot", Rules: []string{"redis.restart"}},
	{Block: "Every server", Text: "stop: pause writes, wait for my replicas, save, exit", Rules: []string{"redis.shutdown"}},
	{Block: "Every server", Text: "read: answer from my own data", Rules: []string{"redis.read"}},
	{Block: "Every server", Text: "REPLICAOF: obey it, whoever sent it", Rules: []string{"redis.replicaof"}},
	{Block: "Every server", Text: "link reset or silent: close it; a replica sends PSYNC again", Rules: []string{"redis.link", "redis.ignore"}},
	{Block: "Primary", Text: "write, too few replicas heard from: NOREPLICAS", Rules: []string{"redis.min-replicas"}},
	{Block: "Primary", Text: "write: apply it, respond, send it to the replicas", Rules: []string{"redis.write"}},
	{Block: "Primary", Text: "WAIT: block until enough replicas have the write, or time is up", Rules: []string{"redis.wait"}},
	{Block: "Primary", Text: "a replica needs all my data: wait for others, then send it to all of them", Rules: []string{"redis.sync-delay"}},
	{Block: "Primary", Text: "deadline passed on my clock: write a command to expire it", Rules: []string{"redis.time-through-log"}},
	{Block: "Every replica", Text: "write: READONLY", Rules: []string{"redis.readonly"}},
	{Block: "Every replica", Text: "PSYNC, my history is part of the primary's: get the rest", Rules: []string{"redis.partial-resync"}},
	{Block: "Every replica", Text: "otherwise: replace all my data with the primary's", Rules: []string{"redis.full-resync"}},
	{Block: "Every replica", Text: "apply the stream; report my offset now and then", Rules: []string{"redis.replicate"}},
	{Block: "Sentinel", Text: "my clock has jumped: TILT; only watch and vote for a while", Rules: []string{"redis.tilt"}},
	{Block: "Sentinel", Text: "no PONG in time: SDOWN; ask the other Sentinels", Rules: []string{"redis.sdown"}},
	{Block: "Sentinel", Text: "a quorum suspects the primary: ODOWN", Rules: []string{"redis.odown"}},
	{Block: "Sentinel", Text: "ODOWN, no recent vote: epoch ← epoch + 1; win a quorum and a majority", Rules: []string{"redis.majority"}},
	{Block: "Sentinel", Text: "vote request: grant the first of each epoch", Rules: []string{"redis.vote"}},
	{Block: "Sentinel", Text: "Hello with a higher config epoch: adopt its primary", Rules: []string{"redis.hello"}},
	{Block: "Sentinel", Text: "a server has not followed my primary for a while: REPLICAOF", Rules: []string{"redis.reconfigure"}},
	{Block: "Failover leader", Text: "choose a replica by priority, offset and run ID: REPLICAOF NO ONE", Rules: []string{"redis.select"}},
	{Block: "Failover leader", Text: "confirmed: config epoch ← epoch; send Hello; repoint the other replicas", Rules: []string{"redis.promote"}},
}

const neverCommitted = "Nothing is ever committed: a full resync can erase any write."

var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "epoch", Description: "Numbers the Sentinels' elections. Servers know nothing of it."},
	{Concept: spec.ConceptOwner, Name: "vote", Description: aboutVote},
	{Concept: spec.ConceptLeader, Name: "primary", Description: aboutPrimary},
	{Concept: spec.ConceptCandidate, Name: "candidate", Description: aboutAsk},
	{Concept: spec.ConceptFollower, Name: "replica", Description: aboutReplica},
	{Concept: spec.ConceptDetector, Name: "SDOWN", Description: aboutSDown},
	{Concept: spec.ConceptDuel, Name: "split vote", Description: "Nobody wins, and the Sentinels try again after twice the failover-timeout."},
	{Concept: spec.ConceptAsk, Name: "vote request", Description: aboutAsk},
	{Concept: spec.ConceptGrant, Name: "vote", Description: aboutVote},
	{Concept: spec.ConceptRefusal, Name: "vote", Description: "The reply names another candidate, or none."},
	{Concept: spec.ConceptPropose, Name: "replication stream", Description: aboutStream},
	{Concept: spec.ConceptAccept, Name: "REPLCONF ACK", Description: aboutAck},
	{Concept: spec.ConceptHeartbeat, Name: "PING", Description: aboutPing},
	{Concept: spec.ConceptAnnounce, Description: neverCommitted},
	{Concept: spec.ConceptLog, Name: "replication stream", Description: "The writes of one history, named by a replication ID."},
	{Concept: spec.ConceptIndex, Name: "offset", Description: "Counts writes here, and bytes in Redis."},
	{Concept: spec.ConceptValue, Name: "command", Description: "A client's write."},
	{Concept: spec.ConceptDecided, Description: neverCommitted},
	{Concept: spec.ConceptDecidedUpTo, Description: neverCommitted},
	{Concept: spec.ConceptBound, Description: "Nothing requires a new primary to have the acknowledged writes."},
	{Concept: spec.ConceptRepair, Name: "FULLRESYNC", Description: aboutFull},
	{Concept: spec.ConceptNoOp, Description: neverCommitted},
	{Concept: spec.ConceptExecute, Name: "apply", Description: "Each server applies a write as soon as it has it."},
	{Concept: spec.ConceptQuorum, Name: "quorum", Description: aboutWinning},
	{Concept: spec.ConceptPersist, Name: "configuration", Description: "Roles, epochs and votes are stored at once. Data is stored in occasional snapshots, or with appendonly."},
	{Concept: spec.ConceptRoundTrips, Name: "no round trip", Description: "The primary responds at once. WAIT adds one round trip."},
}

var headlines = spec.Headlines{
	Beginning:      "The servers and Sentinels are starting.",
	Leader:         "{node} is the primary.",
	OneCandidate:   "{names} asks the other Sentinels for the right to run a failover.",
	ManyCandidates: "{names} compete to run the failover.",
	Idle:           "No primary: the replicas are waiting for a Sentinel to promote one.",
}
