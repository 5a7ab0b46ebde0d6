package caspaxos

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "Acceptor, on disk", Text: "for each key: promised, and accepted = (ballot, value)", Rules: []string{"caspaxos.restart", "caspaxos.separate-ballots"}},

	{Block: "Acceptor", Text: "prepare or accept with b < promised: send conflict(promised)", Rules: []string{"caspaxos.keep-promise"}},
	{Block: "Acceptor", Text: "prepare(key, b): promised ← b, send promise(b, accepted)", Rules: []string{"caspaxos.promise"}},
	{Block: "Acceptor", Text: "accept(key, b, v): promised ← b, accepted ← (b, v), send accepted(b)", Rules: []string{"caspaxos.accept"}},

	{Block: "Proposer", Text: "command from a client: wait for my earlier requests for its key", Rules: []string{"caspaxos.request"}},
	{Block: "Proposer", Text: "b ← a new ballot, send prepare(key, b) to all", Rules: []string{"caspaxos.prepare", "caspaxos.retransmit"}},
	{Block: "Proposer", Text: "a majority promised: v ← the reported value with the highest ballot", Rules: []string{"caspaxos.change"}},
	{Block: "Proposer", Text: "apply the command to v, send accept(key, b, v) to all", Indent: 1, Rules: []string{"caspaxos.change", "caspaxos.retransmit"}},
	{Block: "Proposer", Text: "even if it is a read or a failed compare", Indent: 2, Rules: []string{"caspaxos.read-writes-back", "caspaxos.failed-compare-writes-back"}},
	{Block: "Proposer", Text: "a majority accepted: respond", Rules: []string{"caspaxos.chosen"}},
	{Block: "Proposer", Text: "any other reply: ignore it", Rules: []string{"caspaxos.ignore"}},

	{Block: "Proposer, preempted", Text: "conflict: abandon b", Rules: []string{"caspaxos.conflict"}},
	{Block: "Proposer, preempted", Text: "I have sent a changed value: respond “outcome unknown”", Indent: 1, Rules: []string{"caspaxos.no-blind-retry"}},
	{Block: "Proposer, preempted", Text: "otherwise: wait a random time, longer each time, and start over", Indent: 1, Rules: []string{"caspaxos.back-off"}},
	{Block: "Proposer, preempted", Text: "the request has waited too long: reject it", Indent: 2, Rules: []string{"caspaxos.contention-timeout"}},
}

// conceptWords are CASPaxos's names for the concepts of consensus. An empty Name means that it does without the concept.
var conceptWords = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "ballot", Description: "A round number and a node ID. Every request needs a new one."},
	{Concept: spec.ConceptOwner, Name: "unique ballots", Description: "A ballot contains its proposer's ID, so no other node can use it. This needs no vote."},
	{Concept: spec.ConceptLeader, Description: "There is none. Any node proposes the requests that it receives."},
	{Concept: spec.ConceptCandidate, Name: "proposer in phase 1", Description: "A node that asks for promises for one key."},
	{Concept: spec.ConceptFollower, Name: "acceptor", Description: "Stores one register for each key. It never learns whether its value is chosen."},
	{Concept: spec.ConceptDetector, Description: "There is no leader to watch, so a crash causes no election."},
	{Concept: spec.ConceptDuel, Name: "contention", Description: "Proposers for the same key preempt each other. Randomized backoff ends it."},
	{Concept: spec.ConceptAsk, Name: "prepare (1a)", Description: "Asks for a promise and for the key's current value."},
	{Concept: spec.ConceptGrant, Name: "promise (1b)", Description: "Carries the value that the acceptor accepted last, with its ballot."},
	{Concept: spec.ConceptRefusal, Name: "conflict", Description: "Reports the higher ballot that the acceptor has promised."},
	{Concept: spec.ConceptPropose, Name: "accept (2a)", Description: "Carries the key's new value, not the command."},
	{Concept: spec.ConceptAccept, Name: "accepted (2b)", Description: "The acceptor has overwritten its register."},
	{Concept: spec.ConceptHeartbeat, Description: "An idle cluster sends nothing."},
	{Concept: spec.ConceptAnnounce, Description: "Only the client is told. The next proposer finds the value in phase 1."},
	{Concept: spec.ConceptLog, Description: "There is none, and so there are no snapshots. Acceptors store only the latest value."},
	{Concept: spec.ConceptIndex, Name: "key", Description: "Each key has its own register. There is no order between different keys."},
	{Concept: spec.ConceptValue, Name: "value", Description: "The state of one key after a command."},
	{Concept: spec.ConceptDecided, Name: "chosen", Description: "A majority has accepted it in one ballot. Every later chosen value is derived from it."},
	{Concept: spec.ConceptBound, Name: "build on the highest ballot", Description: "The proposer applies its command to the reported value with the highest ballot."},
	{Concept: spec.ConceptRepair, Name: "overwriting", Description: "The next request for a key, even a read, brings a stale acceptor up to date."},
	{Concept: spec.ConceptExecute, Name: "change function", Description: "Only the proposer executes the command, between the two phases."},
	{Concept: spec.ConceptQuorum, Name: "majority", Description: "In both phases."},
	{Concept: spec.ConceptPersist, Name: "promise and value of each key", Description: "Written to disk before the acceptor replies."},
	{Concept: spec.ConceptRoundTrips, Name: "two round trips per request", Description: "Phase 1 and phase 2, for reads as well."},
	{Concept: spec.ConceptMissing, Name: "not in Parley", Description: "The paper's one-round-trip optimization, membership changes and deletion of registers. Cassandra's lightweight transactions are a relative: they add a commit round, and finish a rival's proposal before making their own."},
}

var headlines = spec.Headlines{
	Beginning:      "Nothing has been proposed yet: any node can propose a client's request.",
	Leader:         "{node} has a quorum of promises and proposes with ballot {term}.",
	OneCandidate:   "{names} asks for promises for ballot {term}.",
	ManyCandidates: "{names} propose at once; the highest ballot is {term}.",
	Idle:           "No node is proposing a value.",
}
