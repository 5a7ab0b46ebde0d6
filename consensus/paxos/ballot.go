package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// A ballot number (a proposal number in "Paxos Made Simple") is a consensus.Term:
//
//	ballot = round*128 + node
//
// where node is the NodeID of its proposer, 1 to consensus.NodesMax, and round is a counter.
// So two proposers never use the same ballot, and a ballot identifies its proposer. Ballots are
// ordered by round and then by node. Ballot 0 means none. In each slot there is at most one
// proposal with a ballot; the safety of Paxos depends on that (Paxos Made Simple, sections
// 2.2 and 2.5).

// ballotsPerRound is the 128 of the formula above.
const ballotsPerRound = spec.BallotsPerRound

// RoundMax is the last round. After it a proposer starts no new ballot.
const RoundMax = 1 << 24

// BallotMax is larger than every ballot.
const BallotMax consensus.Term = (RoundMax + 1) * ballotsPerRound

// Ballot returns a proposer's ballot in a round from 1 to RoundMax.
func Ballot(round uint32, proposer consensus.NodeID) consensus.Term {
	return consensus.Term(round*ballotsPerRound + uint32(proposer))
}

// Round returns the round of a ballot, 0 for ballot 0.
func Round(b consensus.Term) uint32 { return uint32(b) / ballotsPerRound }

// ProposerOf returns the proposer of a ballot. It is None for ballot 0, and for a ballot that was
// created while the rule of unique ballots was off.
func ProposerOf(b consensus.Term) consensus.NodeID {
	return consensus.NodeID(uint32(b) % ballotsPerRound)
}

// isBallotOf reports whether b is a ballot that the given proposer may use.
func isBallotOf(b consensus.Term, proposer consensus.NodeID) bool {
	return Round(b) >= 1 && b < BallotMax && (ProposerOf(b) == proposer || ProposerOf(b) == consensus.None)
}

// uniqueBallot is the argument of nextBallot for a ballot that contains its proposer.
const uniqueBallot = true

// nextBallot returns a ballot above b that only this proposer uses, or 0 after the last
// round. If the rule of unique ballots is off, the ballot does not contain the proposer,
// and others may use the same one.
func nextBallot(b consensus.Term, proposer consensus.NodeID, unique bool) consensus.Term {
	round := Round(b) + 1
	if round > RoundMax {
		return 0
	}
	if !unique {
		return Ballot(round, consensus.None)
	}
	return Ballot(round, proposer)
}

// waitWithoutBackOff is how long a proposer waits before its next ballot if the rule to back off is off. It is not 0,
// because the World's time must advance.
const waitWithoutBackOff = consensus.Millisecond
