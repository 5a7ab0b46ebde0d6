package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// quorums holds the acceptors and the sizes of the quorums of both phases. A proposer needs
// promises from a phase 1 quorum before it proposes. A value is chosen once a phase 2 quorum
// has accepted it with the same ballot.
//
// Every phase 1 quorum must overlap every phase 2 quorum. Then a proposer learns in phase 1
// of every value that may have been chosen (Flexible Paxos, section 3). Two quorums of the
// same phase need not overlap. Quorums of fixed sizes overlap if the sizes add up to more
// than the number of acceptors (section 4).
type quorums struct {
	acceptors      consensus.NodeSet
	phase1, phase2 int
}

// majorities returns the quorums of the original Paxos: more than half of the acceptors in
// both phases.
func majorities(acceptors consensus.NodeSet) quorums {
	majority := acceptors.Len()/2 + 1
	return quorums{acceptors, majority, majority}
}

// quorumsOfSizes returns quorums of the given sizes. A size of 0 becomes the smallest size that
// overlaps the other; if both are 0 they become majorities.
func quorumsOfSizes(acceptors consensus.NodeSet, phase1, phase2 int) quorums {
	phase1, phase2 = spec.QuorumSizes(acceptors.Len(), phase1, phase2)
	return quorums{acceptors, phase1, phase2}
}

// arePossible reports whether there are enough acceptors for both quorums.
func (q quorums) arePossible() bool {
	n := q.acceptors.Len()
	return q.phase1 >= 1 && q.phase1 <= n && q.phase2 >= 1 && q.phase2 <= n
}

// overlap reports whether every phase 1 quorum overlaps every phase 2 quorum.
func (q quorums) overlap() bool { return q.phase1+q.phase2 > q.acceptors.Len() }

// orMajorities returns q if its quorums are possible and overlap, and otherwise majorities of its acceptors.
func (q quorums) orMajorities() quorums {
	if q.arePossible() && q.overlap() {
		return q
	}
	return majorities(q.acceptors)
}

// countAcceptors returns how many of the nodes are acceptors.
func (q quorums) countAcceptors(nodes consensus.NodeSet) int {
	return nodes.Intersect(q.acceptors).Len()
}
