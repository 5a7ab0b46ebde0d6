package practice

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
)

func roundOf(ballot consensus.Term) int { return int(ballot / spec.BallotsPerRound) }

func newBallot(round int, proposer consensus.NodeID) consensus.Term {
	return consensus.Term(round*spec.BallotsPerRound + int(proposer))
}

// inRoundOf returns the ballot that the proposer of e has in the round of another proposal.
func inRoundOf(e, other problem.Entry) consensus.Term {
	return newBallot(roundOf(other.Term), synod.Protocol.Proposer(e.Term))
}

func drawBallot(r *consensus.Rand, round int) consensus.Term {
	return newBallot(round, consensus.NodeID(between(r, 1, clusterSize)))
}

// drawValues returns four different values.
func drawValues(r *consensus.Rand) []string { return shuffle(r, slices.Clone(colors[:4])) }

// drawProposals returns a proposal for each value, in different rounds and in no particular order.
func drawProposals(r *consensus.Rand, values ...string) (proposals []problem.Entry) {
	rounds := shuffle(r, []int{1, 2, 3, 4, 5})
	for i, value := range values {
		proposals = append(proposals, problem.Entry{Term: drawBallot(r, rounds[i]), Value: value})
	}
	return proposals
}

// A tally has the proposal that each acceptor holds, or the zero Entry. Its order is not that of the nodes. In a Proposal
// problem, the first three have replied.
type tally [clusterSize]problem.Entry

// arrange turns tallies into problems that differ in nothing else, not even in their promises. It returns nil unless it
// finds a run that leads to each, and each has a definite answer.
func arrange(r *consensus.Rand, kind problem.Kind, tallies ...tally) (problems []problem.Problem) {
	ids := shuffle(r, consensus.FirstNodes(clusterSize).Members())
	promises := make([]consensus.Term, clusterSize)
	for _, t := range tallies {
		a := make(acceptors, clusterSize)
		for i, e := range t {
			if e.Term > 0 {
				a[ids[i]-1].Entries = []problem.Entry{e}
			}
		}

		for _, e := range t {
			if e.Term > 0 && !a.justify(e, ids, promises) {
				return nil
			}
		}
		problems = append(problems, problem.Problem{Kind: kind, Rows: a})
	}

	for i := range problems {
		// The ballots of one problem have only finished phase 1 in the other.
		p, solve := &problems[i], solveChosen
		for row := range p.Rows {
			p.Rows[row].Term = promises[row]
		}
		if kind == problem.Proposal {
			p.Promised = consensus.SetOf(ids[:clusterSize/2+1]...)
			solve = solveProposal
			p.Ballot = newBallot(roundOf(slices.Max(promises))+1, p.Promised.Members()[0])
			for _, id := range p.Promised.Members() {
				p.Rows[id-1].Term = p.Ballot
			}
		}

		if _, err := solve(p); err != nil {
			return nil
		}
	}
	return problems
}

// justify looks for a majority whose promises allow a proposal, in a run where ballots take turns in ascending order and
// no acceptor accepts twice. It tries the nodes in the given order, and raises the promises of those that take part.
func (a acceptors) justify(e problem.Entry, ids []consensus.NodeID, promises []consensus.Term) bool {
	var adopted consensus.Term // the highest earlier ballot with this value
	for _, id := range ids {
		if held := a.accepted(id); held.Term < e.Term && held.Value == e.Value {
			adopted = max(adopted, held.Term)
		}
	}
	proposer := synod.Protocol.Proposer(e.Term)
	var quorum consensus.NodeSet
	for _, id := range slices.Concat([]consensus.NodeID{proposer}, a.voters(adopted).Members(), ids) {
		if held := a.accepted(id); quorum.Len() < a.majority() && (held.Term <= adopted || held.Term >= e.Term) {
			quorum.Add(id)
		}
	}
	for _, id := range append(quorum.Members(), a.voters(e.Term).Members()...) {
		promises[id-1] = max(promises[id-1], e.Term)
	}
	return quorum.Len() == a.majority() && quorum.Has(proposer)
}

// drawMajority draws values with one ballot each, so that counting decides.
func drawMajority(r *consensus.Rand) []problem.Problem {
	e := drawProposals(r, drawValues(r)...)
	none := problem.Entry{}
	return arrange(r, problem.Chosen, tally{e[0], e[0], e[1], pick(r, e[0], e[0], e[1], none), pick(r, e[0], e[1], e[2], none)})
}

// drawOneBallot draws a pair in which a majority holds the same value from one proposer, in one round or in two.
func drawOneBallot(r *consensus.Rand) []problem.Problem {
	v := drawValues(r)
	e := drawProposals(r, v[0], v[0], v[1], pick(r, v[:3]...))
	e[1].Term = inRoundOf(e[0], e[1])
	e[3] = pick(r, e[2], e[3], problem.Entry{})
	return splitMajority(r, e)
}

// drawSharedRound is like drawOneBallot, but the ballots of the majority differ only in their proposers. A fourth
// acceptor holds the value from a later ballot, which some of the majority have promised. Neither undoes a choice.
func drawSharedRound(r *consensus.Rand) []problem.Problem {
	v := drawValues(r)
	e := drawProposals(r, v[0], v[0], v[1], v[0])
	e[1].Term = drawBallot(r, roundOf(e[0].Term))
	e[2].Term = drawBallot(r, roundOf(e[0].Term))
	if e[3].Term < e[0].Term {
		return nil
	}
	return splitMajority(r, e)
}

// splitMajority returns a pair in which e[0] is chosen, and in which some of its acceptors hold e[1] instead, which has
// the same value. The rival e[2] must come between them, or the picture would not show that nothing is chosen.
// The fifth acceptor holds e[3].
func splitMajority(r *consensus.Rand, e []problem.Entry) []problem.Problem {
	if e[1].Term >= e[2].Term || e[2].Term >= e[0].Term {
		return nil
	}
	chosen := tally{e[0], e[0], e[0], e[2], e[3]}
	split := chosen
	split[0], split[1] = e[1], pick(r, e[0], e[0], e[1])
	return arrange(r, problem.Chosen, chosen, split)
}

// drawFreeOrBound draws promises that report one proposal, or none.
func drawFreeOrBound(r *consensus.Rand) []problem.Problem {
	e := drawProposals(r, drawValues(r)...)
	none := problem.Entry{}
	reported := pick(r, e[0], e[0], none)
	return arrange(r, problem.Proposal, tally{reported, pick(r, reported, none), none, e[1], pick(r, e[0], e[1], e[2], none)})
}

// drawHighestBallot draws a pair in which two promises report one value, and the third another. Two proposals swap their
// rounds. The highest ballot of all is on an acceptor that hasn't replied.
func drawHighestBallot(r *consensus.Rand) []problem.Problem {
	v := drawValues(r)
	e := drawProposals(r, v[0], v[1], v[0], pick(r, v[:2]...), pick(r, v[:3]...))
	a := tally{e[0], e[1], pick(r, e[0], e[2]), e[3], pick(r, e[0], e[1], e[3], e[4], e[4], problem.Entry{})}
	if e[3].Term < max(a[0].Term, a[1].Term, a[2].Term) {
		return nil
	}
	return reorder(r, a, inRoundOf(e[0], e[1]), inRoundOf(e[1], e[0]))
}

// drawSameRound draws a pair in which the two highest reported ballots share a round, and swap their proposers.
func drawSameRound(r *consensus.Rand) []problem.Problem {
	v := drawValues(r)
	e := drawProposals(r, v[0], v[1], pick(r, v...), pick(r, v...))
	e[1].Term = drawBallot(r, roundOf(e[0].Term))

	none := problem.Entry{}
	a := tally{e[0], e[1], pick(r, e[0], e[2], e[2], e[2], none), pick(r, e[1], e[3], none), pick(r, e[0], e[2], none)}
	return reorder(r, a, e[1].Term, e[0].Term)
}

// reorder pairs a tally with one whose first two proposals have other ballots. It returns nil unless the first proposal
// is the highest reported before, and the second one after.
func reorder(r *consensus.Rand, a tally, first, second consensus.Term) []problem.Problem {
	b := a
	for i, e := range a {
		switch e {
		case a[0]:
			b[i].Term = first
		case a[1]:
			b[i].Term = second
		}
	}
	if a[0].Term <= a[1].Term || a[0].Term < a[2].Term || second <= max(first, b[2].Term) {
		return nil
	}
	return arrange(r, problem.Proposal, a, b)
}
