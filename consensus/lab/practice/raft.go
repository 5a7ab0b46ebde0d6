package practice

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/initial"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// The mistakes in Election and Loss problems.
var (
	longestLog      = phrase.Format("The longer log wins the vote")
	onlyLongestLog  = phrase.Format("Only the longest log can win")
	onlyBestLog     = phrase.Format("Only the most up-to-date log can win")
	majorityCommits = phrase.Format("An entry on a majority is committed")
	needsEveryNode  = phrase.Format("An entry is safe only if every node has it")
)

// selectOptions returns the answer with the options that pass a test.
func selectOptions(p *problem.Problem, test func(problem.Option) bool) (a problem.Answer) {
	for i, o := range p.Options() {
		if test(o) {
			a |= 1 << i
		}
	}
	return a
}

func countRows(rows []problem.Row, test func(problem.Row) bool) (n int) {
	for _, row := range rows {
		if test(row) {
			n++
		}
	}
	return n
}

func copies(rows []problem.Row, index int, term consensus.Term) int {
	return countRows(rows, func(row problem.Row) bool { return termAt(row, index) == term })
}

// onFewerThan selects the entries with fewer than n copies.
func onFewerThan(p *problem.Problem, n int) problem.Answer {
	return selectOptions(p, func(o problem.Option) bool { return copies(p.Rows, int(o.Index), o.Term) < n })
}

// votesByLength counts the votes that a row would get if only the lengths of logs mattered.
func votesByLength(rows []problem.Row, candidate int) int {
	return countRows(rows, func(row problem.Row) bool { return len(row.Entries) <= len(rows[candidate].Entries) })
}

// analyze puts the rows to the solver of the log editor.
func analyze(rows []problem.Row) (a logtable.Analysis, err error) {
	table := make([]logtable.Row, len(rows))
	for i, row := range rows {
		table[i].Cells = []string{logtable.TermColumn: strconv.Itoa(int(row.Term)), logtable.VoteColumn: ""}
		for _, e := range row.Entries {
			table[i].Cells = append(table[i].Cells, strconv.Itoa(int(e.Term)))
		}
	}
	config, err := catalog.Config(scenario.Defaults())
	if err == nil {
		a, err = initial.Check(config, table)
	}
	if err != nil || len(a.Problems) > 0 {
		return a, errUnsolvable
	}
	return a, nil
}

func solveElection(p *problem.Problem) (s problem.Solution, err error) {
	a, err := analyze(p.Rows)
	if err != nil {
		return s, err
	}
	for i, e := range a.Elections {
		if s.Findings = append(s.Findings, a.Complete(e.Finding)); e.Wins {
			s.Right |= 1 << i
		}
	}
	rows, best := p.Rows, slices.MaxFunc(p.Rows, compareLogs)
	s.Mistakes = []problem.Mistake{
		{Name: longestLog, Answer: selectOptions(p, func(o problem.Option) bool { return votesByLength(rows, int(o.Node)-1) > len(rows)/2 })},
		{Name: onlyLongestLog, Answer: selectOptions(p, func(o problem.Option) bool { return votesByLength(rows, int(o.Node)-1) == len(rows) })},
		{Name: onlyBestLog, Answer: selectOptions(p, func(o problem.Option) bool { return compareLogs(rows[o.Node-1], best) == 0 })},
	}
	return s, nil
}

func solveLoss(p *problem.Problem) (s problem.Solution, err error) {
	a, err := analyze(p.Rows)
	if err != nil {
		return s, err
	}
	for i, e := range a.Entries { // in the order of the options
		if s.Findings = append(s.Findings, a.Complete(e.Finding)); e.Finding.Script != "" {
			s.Right |= 1 << i
		} else if !e.IsSafe {
			return problem.Solution{}, errUnsolvable
		}
	}
	s.Mistakes = []problem.Mistake{
		{Name: majorityCommits, Answer: onFewerThan(p, len(p.Rows)/2+1)},
		{Name: needsEveryNode, Answer: onFewerThan(p, len(p.Rows))},
	}
	return s, nil
}
