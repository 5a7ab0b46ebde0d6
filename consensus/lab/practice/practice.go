// Package practice sets and solves practice problems. Their states come from real runs, and the engines and checkers
// grade them from what the picture shows. "Possible" needs a run, "impossible" needs an argument, and anything else is
// not asked.
package practice

import (
	"errors"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// A goal is what a generated problem should teach.
type goal func(p *problem.Problem, s *problem.Solution) bool

// kinds has the generator and the solver of each kind of problem.
var kinds = map[problem.Kind]struct {
	draw  func(r *consensus.Rand) problem.Problem // a candidate, which solve may refuse
	solve func(p *problem.Problem) (problem.Solution, error)
	goals []goal // a seed picks one, so repeating a goal makes it more frequent
}{
	problem.Election: {drawElection, solveElection, []goal{someButNotAll}},
	problem.Loss:     {drawLoss, solveLoss, []goal{someButNotAll}},
	problem.Append:   {drawAppend, solveAppend, appendGoals},
	problem.Proposal: {drawProposal, solveProposal, proposalGoals},
	problem.Chosen:   {drawChosen, solveChosen, chosenGoals},
	problem.Read:     {drawRead, solveRead, readGoals},
}

var errUnsolvable = errors.New("this problem has no definite answer; ask for a new link")

// Generate returns c.Size() problems that Solve accepts. The same seed gives the same problems within one version of
// Parley. It panics for an invalid case.
func Generate(c problem.Case, seed uint64) (problems []problem.Problem) {
	for range c.Size() {
		problems = append(problems, generate(c.Kind, seed))
		seed = consensus.Mix(seed + 1)
	}
	return problems
}

func generate(kind problem.Kind, seed uint64) (p problem.Problem) {
	const drawsMax = 1000 // after these, any solvable problem will do
	k, r := kinds[kind], consensus.Rand(consensus.Mix(seed))
	meetsGoal := k.goals[r.Below(int64(len(k.goals)))]
	for range drawsMax {
		candidate := k.draw(&r)
		if s, err := k.solve(&candidate); err == nil {
			if p = candidate; meetsGoal(&p, &s) {
				break
			}
		}
	}
	return p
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

// exposes returns the goal that a mistake gives a wrong answer.
func exposes(mistake string) goal {
	return func(_ *problem.Problem, s *problem.Solution) bool {
		for _, m := range s.Mistakes {
			if m.Name == mistake {
				return m.Answer != s.Right
			}
		}
		return false
	}
}
