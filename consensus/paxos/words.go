package paxos

import "parley/consensus/spec"

// word returns a Word. It keeps the rows of the tables short.
func word(concept, name, description string) spec.Word {
	return spec.Word{Concept: concept, Name: name, Description: description}
}

// multiWords are Multi-Paxos's names for concepts that other algorithms have too.
var multiWords = []spec.Word{
	word(spec.ConceptTerm, "ballot", "A round number and a node ID. Acceptors reject ballots lower than the one they promised."),
	word(spec.ConceptOwner, "unique ballots", "A ballot contains its proposer's ID, so no other node can use it. This needs no vote."),
	word(spec.ConceptLeader, "leader (distinguished proposer)", "The node whose ballot a phase-1 quorum has promised. It proposes in all slots."),
	word(spec.ConceptCandidate, "proposer in phase 1 (scout)", "A node that asks for promises for all slots."),
	word(spec.ConceptFollower, "acceptor and learner (replica)", "Promises, accepts and executes chosen values."),
	word(spec.ConceptDetector, "failure detector", "Heartbeats and a randomized timeout. A false suspicion costs time, never safety."),
	word(spec.ConceptDuel, "dueling proposers", "Two proposers preempt each other with ever higher ballots. It ends when one lets the other lead."),
	word(spec.ConceptAsk, "prepare (1a)", "Asks for a promise. Any node may ask, because the promises tell it which values it is missing."),
	word(spec.ConceptGrant, "promise (1b)", "Carries every proposal that the acceptor has accepted in later slots. The new leader uses them to catch up."),
	word(spec.ConceptRefusal, "nack", "Reports the higher ballot that the acceptor has promised."),
	word(spec.ConceptPropose, "accept (2a)", "Carries one value for one slot. Slots do not wait for one another."),
	word(spec.ConceptAccept, "accepted (2b)", "Acknowledges only one slot. An acceptor may have gaps."),
	word(spec.ConceptHeartbeat, "heartbeat", "Also says how far the log is chosen."),
	word(spec.ConceptAnnounce, "chosen up to", "Sent with the next accept or heartbeat, or immediately with the \"announce\" option."),
	word(spec.ConceptLog, "slots", "Each slot is decided independently. Together, the slots form the log."),
	word(spec.ConceptIndex, "slot", "The sequence number of a decision."),
	word(spec.ConceptValue, "value", "A client's command or a no-op, with the ballot of its proposal. A new leader proposes it again with its own ballot."),
	word(spec.ConceptDecided, "chosen", "A quorum has accepted it with the same ballot, even if no node knows that yet."),
	word(spec.ConceptDecidedUpTo, "chosen prefix", "All slots up to this one are chosen. Later ones may be chosen too."),
	word(spec.ConceptBound, "adopt the value with the highest ballot", "Any node may lead. Phase 1 tells it which values it must propose (P2c)."),
	word(spec.ConceptRepair, "learning", "A node asks for the values that it is missing. It never deletes an accepted value, but may accept another one with a higher ballot."),
	word(spec.ConceptNoOp, "no-op", "Fills an open slot before a slot in which a value may be chosen."),
	word(spec.ConceptExecute, "execute (perform)", "In slot order, up to the first open slot."),
	word(spec.ConceptQuorum, "phase-1 and phase-2 quorums", "Every phase-1 quorum overlaps every phase-2 quorum. Their sizes may differ."),
	word(spec.ConceptPersist, "promise and accepted values", "Written to disk before the acceptor replies."),
	word(spec.ConceptRoundTrips, "one round trip per slot", "Phase 2 only. Phase 1 happens once for all slots."),
	word(spec.ConceptStickiness, "leader lease (master lease)", "Acceptors refuse other proposers as long as they are hearing from a leader. See Settings, Leadership."),
	word(spec.ConceptSnapshot, "snapshot (compaction)", "The state replaces the slots that produced it. A node that asks for those slots receives the snapshot in chunks. See Settings, Snapshots."),
	word(spec.ConceptReadIndex, "confirmed read", "A read without a slot: the leader only has a quorum confirm that it is still the leader. Choose the read mode under Data."),
	word(spec.ConceptLease, "lease read", "While the leader lease lasts, the leader serves reads locally. It relies on clocks. Local reads skip every check, and can be stale."),
	missingFeaturesWord,
}

// synodWords are Synod's names for concepts that other algorithms have too.
var synodWords = []spec.Word{
	word(spec.ConceptTerm, "ballot", "A proposal number: a round number and a proposer. Each slot has its own ballots."),
	word(spec.ConceptOwner, "unique ballots", "A ballot contains its proposer's ID, so no other node can use it."),
	word(spec.ConceptLeader, "proposer in phase 2", "The node that has promises from a phase-1 quorum for one slot. It leads only in that slot."),
	word(spec.ConceptCandidate, "proposer in phase 1", "A node that asks for promises for one slot."),
	word(spec.ConceptFollower, "acceptor, learner", "An acceptor promises and accepts. A learner executes chosen values. A node may be both."),
	word(spec.ConceptDetector, "", "Single-decree Paxos has no leader, so there is no leader failure to detect."),
	word(spec.ConceptDuel, "dueling proposers", "Two proposers preempt each other with ever higher ballots. Randomized backoff ends it."),
	word(spec.ConceptAsk, "prepare (1a)", "Asks for a promise in one slot."),
	word(spec.ConceptGrant, "promise (1b)", "Carries the proposal that the acceptor has accepted in that slot."),
	word(spec.ConceptRefusal, "nack", "Reports the higher ballot that the acceptor has promised."),
	word(spec.ConceptPropose, "accept (2a)", "Carries one value for one slot."),
	word(spec.ConceptAccept, "accepted (2b)", "Sent to the proposer, or to all learners too."),
	word(spec.ConceptHeartbeat, "", "Single-decree Paxos has no leader."),
	word(spec.ConceptAnnounce, "learn (decision)", "The proposer that detects a decision announces it to other nodes."),
	word(spec.ConceptLog, "slots", "Each slot is decided independently. Together, the slots form the log."),
	word(spec.ConceptIndex, "slot (instance)", "The sequence number of a decision."),
	word(spec.ConceptValue, "value", "A client's command or a no-op, with the ballot of its proposal."),
	word(spec.ConceptDecided, "chosen", "A quorum has accepted it with the same ballot, even if no node knows that yet."),
	word(spec.ConceptDecidedUpTo, "chosen prefix", "All slots up to this one are chosen. Later ones may be chosen too."),
	word(spec.ConceptBound, "adopt the value with the highest ballot", "The promises tell a proposer which value it must propose (P2c)."),
	word(spec.ConceptRepair, "learning and recovery", "A node asks the others. If no node knows, it finds out by running a ballot of its own."),
	word(spec.ConceptNoOp, "no-op", "Fills an open slot that is blocking a later command."),
	word(spec.ConceptExecute, "execute", "In slot order, up to the first open slot."),
	word(spec.ConceptQuorum, "phase-1 and phase-2 quorums", "Every phase-1 quorum overlaps every phase-2 quorum. Their sizes may differ."),
	word(spec.ConceptPersist, "promise and accepted value of each slot", "Written to disk before the acceptor replies."),
	word(spec.ConceptRoundTrips, "two round trips per slot", "Phase 1 and phase 2 for each slot."),
	missingFeaturesWord,
}

var multiHeadlines = spec.Headlines{
	Beginning:      "No leader yet: the first node to time out asks for promises.",
	Leader:         "{node} leads with ballot {term}.",
	OneCandidate:   "No leader: {names} asks for promises for ballot {term}, in all slots.",
	ManyCandidates: "No leader: {names} ask for promises; the highest ballot is {term}.",
	Idle:           "No leader: the next node to time out asks for promises.",
	DecidedSuffix:  "All slots up to {decided} are chosen.",
}

var synodHeadlines = spec.Headlines{
	Beginning:      "Nothing has been proposed yet: any node can propose a client's request.",
	Leader:         "{node} has a quorum of promises and proposes with ballot {term}.",
	OneCandidate:   "{names} asks for promises for ballot {term}.",
	ManyCandidates: "Dueling proposers: {names} propose at once; the highest ballot is {term}.",
	Idle:           "No node is proposing a value.",
	DecidedSuffix:  "All slots up to {decided} are chosen.",
}

// missingFeaturesWord lists the parts of Paxos that Parley does not have.
var missingFeaturesWord = spec.Word{
	Concept: spec.ConceptMissing, Name: "not in Parley",
	Description: "Parley implements membership changes only for Raft. It has no Fast Paxos or EPaxos.",
}
