package tendermint

import "parley/consensus/spec"

// words are Tendermint's names for concepts that other algorithms have too.
var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "height and round", Description: "Each block has a height, and may need several rounds. 3.1 is round 1 of height 3. Rounds count from 0."},
	{Concept: spec.ConceptOwner, Name: "proposer rotation", Description: "Every node can compute the proposer from the height and the round."},
	{Concept: spec.ConceptLeader, Name: "proposer", Description: "Proposes the block of one round. Nobody trusts it."},
	{Concept: spec.ConceptCandidate, Description: "There are no elections."},
	{Concept: spec.ConceptFollower, Name: "validator", Description: "Votes twice per round, and tallies all votes itself."},
	{Concept: spec.ConceptDetector, Name: "propose timeout", Description: "A silent or Byzantine proposer costs one round."},
	{Concept: spec.ConceptRefusal, Name: "nil", Description: "A vote for no block."},
	{Concept: spec.ConceptPropose, Name: "proposal", Description: "Carries a block, and the round in which a quorum has prevoted for it, if there is one."},
	{Concept: spec.ConceptAccept, Name: "prevote and precommit", Description: "Prevotes show that a quorum has received the same block. Precommits show that a quorum is locked on it."},
	{Concept: spec.ConceptHeartbeat, Name: "status", Description: "Asks for lost proposals and votes. It says nothing about the proposer."},
	{Concept: spec.ConceptAnnounce, Name: "gossip", Description: "Nobody trusts an announcement. A node that is behind receives the block together with its precommits."},
	{Concept: spec.ConceptLog, Name: "chain of blocks", Description: "One block per height. Parley shows their commands in sequence."},
	{Concept: spec.ConceptValue, Name: "block", Description: "Several commands that are decided together. Parley refers to a block by its first command."},
	{Concept: spec.ConceptDecided, Name: "decided", Description: "More than two thirds have precommitted the block in the same round."},
	{Concept: spec.ConceptBound, Name: "lock", Description: "A node that has precommitted a block prevotes for no other, until a quorum does so in a later round."},
	{Concept: spec.ConceptQuorum, Name: "more than two thirds", Description: "3f+1 nodes tolerate f Byzantine nodes. To tolerate f crashes, 2f+1 nodes are enough."},
	{Concept: spec.ConceptPersist, Name: "votes, lock and blocks", Description: "A node that forgot them in a crash would count as Byzantine."},
	{Concept: spec.ConceptRoundTrips, Name: "three message delays per block", Description: "Proposal, prevotes, precommits. Every node sends its votes to every other."},
}

var headlines = spec.Headlines{
	Leader: "{node} is the proposer of round {term}.",
	Idle:   "Round {term} is waiting for its proposer, {node}.",
}
