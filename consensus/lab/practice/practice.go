// Package practice sets and solves practice problems. Their states are reachable, and the engines and checkers grade
// them from what the picture shows. "Possible" needs a run, "impossible" needs an argument, and anything else is not
// asked.
//
// The two problems of a pair differ in the fact that decides, so a student who ignores that fact gets one of them wrong.
// This must hold for every pair, not just for most: a missed case comes back until it is shown.
package practice

import (
	"errors"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// clusterSize is the number of nodes in generated problems.
const clusterSize = 5

// draws has a generator for each case of a kind. Each returns solvable problems, or nil if its random choices don't fit.
type draws [problem.Levels]func(r *consensus.Rand) []problem.Problem

// kinds has the solver and the generators of each kind of problem.
var kinds = map[problem.Kind]struct {
	solve func(p *problem.Problem) (problem.Solution, error)
	draws draws
}{
	problem.Election: {solveElection, draws{drawLastTerm, drawLogLength, drawAnyMajority}},
	problem.Loss:     {solveLoss, draws{drawMinority, drawOldEntry, drawTwoElections}},
	problem.Append:   {solveAppend, draws{drawMatchingPrefix, drawConflict, drawDelayedRequest}},
	problem.Proposal: {solveProposal, draws{drawFreeOrBound, drawHighestBallot, drawSameRound}},
	problem.Chosen:   {solveChosen, draws{drawMajority, drawOneBallot, drawSharedRound}},
	problem.Read:     {solveRead, draws{drawNoOverlap, drawOverlappingWrite, drawOtherRead}},
	problem.Takeover: {solveTakeover, draws{drawAdoptOrFree, drawGap, drawBallotPerSlot}},
}

var errUnsolvable = errors.New("this problem has no definite answer; ask for a new link")

// Generate returns one problem for the easiest case of a kind, and otherwise a contrasting pair in random order. Solve
// accepts them. The same seed gives the same problems within one version of Parley. It panics for an invalid case.
func Generate(c problem.Case, seed uint64) (problems []problem.Problem) {
	r := consensus.Rand(consensus.Mix(seed))
	for problems == nil {
		problems = kinds[c.Kind].draws[c.Level](&r)
	}
	return shuffle(&r, problems)
}

// Solve answers a problem from Generate or [problem.Parse]. It fails if the picture does not determine the answer.
// The solution lists each mistake that applies to the problem, even one that happens to give the right answer.
func Solve(p problem.Problem) (problem.Solution, error) {
	k, ok := kinds[p.Kind]
	if !ok {
		return problem.Solution{}, errUnsolvable
	}
	return k.solve(&p)
}

// between returns a number from least to most, inclusive.
func between(r *consensus.Rand, least, most int) int {
	return least + int(r.Below(int64(most-least+1)))
}

func pick[T any](r *consensus.Rand, choices ...T) T { return choices[between(r, 0, len(choices)-1)] }

// shuffle reorders a slice in place, and returns it.
func shuffle[T any](r *consensus.Rand, s []T) []T {
	for i := range s {
		j := between(r, 0, i)
		s[i], s[j] = s[j], s[i]
	}
	return s
}
