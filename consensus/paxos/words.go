package paxos

import "parley/consensus"

// word returns a Word. It keeps the rows of the tables short.
func word(concept, name, description string) consensus.Word {
	return consensus.Word{Concept: concept, Name: name, Description: description}
}

// multiWords are Multi-Paxos's names for concepts that other algorithms have too.
var multiWords = []consensus.Word{
	word(consensus.ConceptTerm, "ballot", "A round number and a node ID. Acceptors reject ballots lower than the one they promised."),
	word(consensus.ConceptOwner, "unique ballots", "A ballot contains its proposer's ID, so no other node can use it. This needs no vote."),
	word(consensus.ConceptLeader, "leader (distinguished proposer)", "The node whose ballot a phase-1 quorum has promised. It proposes in all slots."),
	word(consensus.ConceptCandidate, "proposer in phase 1 (scout)", "A node that asks for promises for all slots."),
	word(consensus.ConceptFollower, "acceptor and learner (replica)", "Promises, accepts and executes chosen values."),
	word(consensus.ConceptDetector, "failure detector", "Heartbeats and a randomized timeout. A false suspicion costs time, never safety."),
	word(consensus.ConceptDuel, "dueling proposers", "Two proposers preempt each other with ever higher ballots. It ends when one lets the other lead."),
	word(consensus.ConceptAsk, "prepare (1a)", "Asks for a promise. Any node may ask, because the promises tell it which values it is missing."),
	word(consensus.ConceptGrant, "promise (1b)", "Carries every proposal that the acceptor has accepted in later slots. The new leader uses them to catch up."),
	word(consensus.ConceptRefusal, "nack", "Reports the higher ballot that the acceptor has promised."),
	word(consensus.ConceptPropose, "accept (2a)", "Carries one value for one slot. Slots do not wait for one another."),
	word(consensus.ConceptAccept, "accepted (2b)", "Acknowledges only one slot. An acceptor may have gaps."),
	word(consensus.ConceptHeartbeat, "heartbeat", "Also says how far the log is chosen."),
	word(consensus.ConceptAnnounce, "chosen up to", "Sent with the next accept or heartbeat, or immediately with the \"announce\" option."),
	word(consensus.ConceptLog, "slots", "Each slot is decided independently. Together, the slots form the log."),
	word(consensus.ConceptIndex, "slot", "The sequence number of a decision."),
	word(consensus.ConceptValue, "value", "A client's command or a no-op, with the ballot of its proposal. A new leader proposes it again with its own ballot."),
	word(consensus.ConceptDecided, "chosen", "A quorum has accepted it with the same ballot, even if no node knows that yet."),
	word(consensus.ConceptDecidedUpTo, "chosen prefix", "All slots up to this one are chosen. Later ones may be chosen too."),
	word(consensus.ConceptBound, "adopt the value with the highest ballot", "Any node may lead. Phase 1 tells it which values it must propose (P2c)."),
	word(consensus.ConceptRepair, "learning", "A node asks for the values that it is missing. It never deletes an accepted value, but may accept another one with a higher ballot."),
	word(consensus.ConceptNoOp, "no-op", "Fills an open slot before a slot in which a value may be chosen."),
	word(consensus.ConceptExecute, "execute (perform)", "In slot order, up to the first open slot."),
	word(consensus.ConceptQuorum, "phase-1 and phase-2 quorums", "Every phase-1 quorum overlaps every phase-2 quorum. Their sizes may differ."),
	word(consensus.ConceptPersist, "promise and accepted values", "Written to disk before the acceptor replies."),
	word(consensus.ConceptRoundTrips, "one round trip per slot", "Phase 2 only. Phase 1 happens once for all slots."),
	word(consensus.ConceptStickiness, "leader lease (master lease)", "Acceptors refuse other proposers as long as they are hearing from a leader. See Settings, Leadership."),
	word(consensus.ConceptSnapshot, "snapshot (compaction)", "The state replaces the slots that produced it. A node that asks for those slots receives the snapshot in chunks. See Settings, Snapshots."),
	word(consensus.ConceptReadIndex, "confirmed read", "A read without a slot: the leader only has a quorum confirm that it is still the leader. Choose the read mode under Data."),
	word(consensus.ConceptLease, "lease read", "While the leader lease lasts, the leader serves reads locally. It relies on clocks. Local reads skip every check, and can be stale."),
	missingFeaturesWord,
}

// synodWords are Synod's names for concepts that other algorithms have too.
var synodWords = []consensus.Word{
	word(consensus.ConceptTerm, "ballot", "A proposal number: a round number and a proposer. Each slot has its own ballots."),
	word(consensus.ConceptOwner, "unique ballots", "A ballot contains its proposer's ID, so no other node can use it."),
	word(consensus.ConceptLeader, "proposer in phase 2", "The node that has promises from a phase-1 quorum for one slot. It leads only in that slot."),
	word(consensus.ConceptCandidate, "proposer in phase 1", "A node that asks for promises for one slot."),
	word(consensus.ConceptFollower, "acceptor, learner", "An acceptor promises and accepts. A learner executes chosen values. A node may be both."),
	word(consensus.ConceptDetector, "", "Single-decree Paxos has no leader, so there is no leader failure to detect."),
	word(consensus.ConceptDuel, "dueling proposers", "Two proposers preempt each other with ever higher ballots. Randomized backoff ends it."),
	word(consensus.ConceptAsk, "prepare (1a)", "Asks for a promise in one slot."),
	word(consensus.ConceptGrant, "promise (1b)", "Carries the proposal that the acceptor has accepted in that slot."),
	word(consensus.ConceptRefusal, "nack", "Reports the higher ballot that the acceptor has promised."),
	word(consensus.ConceptPropose, "accept (2a)", "Carries one value for one slot."),
	word(consensus.ConceptAccept, "accepted (2b)", "Sent to the proposer, or to all learners too."),
	word(consensus.ConceptHeartbeat, "", "Single-decree Paxos has no leader."),
	word(consensus.ConceptAnnounce, "learn (decision)", "The proposer that detects a decision announces it to other nodes."),
	word(consensus.ConceptLog, "slots", "Each slot is decided independently. Together, the slots form the log."),
	word(consensus.ConceptIndex, "slot (instance)", "The sequence number of a decision."),
	word(consensus.ConceptValue, "value", "A client's command or a no-op, with the ballot of its proposal."),
	word(consensus.ConceptDecided, "chosen", "A quorum has accepted it with the same ballot, even if no node knows that yet."),
	word(consensus.ConceptDecidedUpTo, "chosen prefix", "All slots up to this one are chosen. Later ones may be chosen too."),
	word(consensus.ConceptBound, "adopt the value with the highest ballot", "The promises tell a proposer which value it must propose (P2c)."),
	word(consensus.ConceptRepair, "learning and recovery", "A node asks the others. If no node knows, it finds out by running a ballot of its own."),
	word(consensus.ConceptNoOp, "no-op", "Fills an open slot that is blocking a later command."),
	word(consensus.ConceptExecute, "execute", "In slot order, up to the first open slot."),
	word(consensus.ConceptQuorum, "phase-1 and phase-2 quorums", "Every phase-1 quorum overlaps every phase-2 quorum. Their sizes may differ."),
	word(consensus.ConceptPersist, "promise and accepted value of each slot", "Written to disk before the acceptor replies."),
	word(consensus.ConceptRoundTrips, "two round trips per slot", "Phase 1 and phase 2 for each slot."),
	missingFeaturesWord,
}

var multiHeadlines = consensus.Headlines{
	Beginning:      "No leader yet: the first node to time out asks for promises.",
	Leader:         "{node} leads with ballot {term}.",
	OneCandidate:   "No leader: {names} asks for promises for ballot {term}, in all slots.",
	ManyCandidates: "No leader: {names} ask for promises; the highest ballot is {term}.",
	Idle:           "No leader: the next node to time out asks for promises.",
	DecidedSuffix:  "All slots up to {decided} are chosen.",
}

var synodHeadlines = consensus.Headlines{
	Beginning:      "Nothing has been proposed yet: any node can propose a client's request.",
	Leader:         "{node} has a quorum of promises and proposes with ballot {term}.",
	OneCandidate:   "{names} asks for promises for ballot {term}.",
	ManyCandidates: "Dueling proposers: {names} propose at once; the highest ballot is {term}.",
	Idle:           "No node is proposing a value.",
	DecidedSuffix:  "All slots up to {decided} are chosen.",
}

// missingFeaturesWord lists the parts of Paxos that Parley does not have.
var missingFeaturesWord = consensus.Word{
	Concept: consensus.ConceptMissing, Name: "not in Parley",
	Description: "Parley implements membership changes only for Raft. It has no Fast Paxos or EPaxos.",
}
