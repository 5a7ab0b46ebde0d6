package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/components/board"
	"parley/web/app/page/pagetest"
)

func problemRows(text string) (rows []problem.Row) {
	for log := range strings.FieldsSeq(text) {
		row := problem.Row{Term: 3}
		for _, digit := range log {
			row.Entries = append(row.Entries, problem.Entry{Term: consensus.Term(digit - '0')})
		}
		rows = append(rows, row)
	}
	return rows
}

func TestEachOptionHasOneTabStopAndItsGrade(t *testing.T) {
	var acceptors []problem.Row
	for _, value := range []string{"red", "blue", "green"} {
		acceptors = append(acceptors, problem.Row{Term: 258, Entries: []problem.Entry{{Term: 129, Value: value}}})
	}
	for _, p := range []problem.Problem{
		{Kind: problem.Election, Rows: problemRows("1 12 13 1")},
		{Kind: problem.Loss, Rows: problemRows("122 12 13")},
		{Kind: problem.Append, Rows: problemRows("122"), Request: problem.Request{Term: 3, PrevIndex: 1, PrevTerm: 1, Entries: problemRows("23")[0].Entries}},
		{Kind: problem.Proposal, Rows: acceptors},
		{Kind: problem.Chosen, Rows: acceptors},
	} {
		b := board.New(board.Question{Problem: &p, Selected: 0b0011, Solution: &problem.Solution{Right: 0b0101}})
		cells, grades := b.Chips, make([]string, len(p.Options()))
		for _, row := range b.Rows {
			cells = append(append(cells, row.Cells...), board.Cell{Target: row.Target})
		}
		for _, cell := range cells {
			if target := cell.Target; target != nil && !target.IsCopy && target.Label != "" {
				grades[target.Option] += "(" + target.Grade + ")"
			}
		}
		pagetest.Expect(t, "grades of "+p.String(), strings.Join(grades, ""), "(right)(wrong)(missed)()")
	}
}
