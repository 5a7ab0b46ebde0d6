package tools_test

import (
	"strings"
	"testing"

	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/page/pagetest"
	"parley/web/app/tools"
)

func TestFigure7JoinsHomework(t *testing.T) {
	p := pagetest.PausedAt(t, "engine kafka\n", 0)
	e := p.LogEditor
	p.Acted(func() { p.RunCommand("own-problem") })
	p.Acted(func() { e.ShowExample(tools.LogExamples[0]) })
	for _, kind := range e.Questions() {
		p.Acted(func() { e.ToggleHomework(kind) })
		pagetest.Expect(t, "the refusal", e.Refusal, "")
	}
	pagetest.Expect(t, "problems", e.HomeworkCount(), 2)
	p.Acted(func() { e.ToggleHomework(problem.Loss) })
	pagetest.Expect(t, "the winners", storedAnswer(t, p), 0b11011)
}

// storedAnswer returns the right answer to the only problem that was added to homework.
func storedAnswer(t *testing.T, p *pagetest.Visitor) problem.Answer {
	t.Helper()
	stored, err := problem.Parse(p.Workspace.Storage.Load("homework.own"))
	if err != nil {
		t.Fatal(err, p.LogEditor.Refusal)
	}
	solution, err := practice.Solve(stored)
	if err != nil {
		t.Fatal(err)
	}
	return solution.Right
}

func TestOnlyGradableProblemsJoinHomework(t *testing.T) {
	for _, c := range []struct {
		engine, rows string // each row is "term:entries"
		kind         problem.Kind
		want         problem.Answer // 0 if it is refused
	}{
		{"raft", ":1 2/:1/:", problem.Loss, 0b10},
		{"raft", ":/:/:", problem.Loss, 0},
		{"raft", ":1 3/:2 3/:", problem.Election, 0},
		{"raft", ":" + strings.Repeat("1 ", problem.EntriesMax+1), problem.Election, 0},
		{"synod", ":2 red/:2 red/:", problem.Chosen, 0b01},
		{"synod", ":2 red | 2 blue/:2 red/:", problem.Chosen, 0},
		{"synod", ":2.1 red/3.2:1.2 blue/3.2:", problem.Proposal, 0b001},
		{"synod", ":2.1 red/3.2:1.2 blue/:", problem.Proposal, 0},
	} {
		t.Run(c.engine+c.rows, func(t *testing.T) {
			p := pagetest.PausedAt(t, "engine "+c.engine+"\nnodes 3\n", 0)
			e := p.LogEditor
			p.Acted(e.Show)
			p.Acted(func() {
				for i, row := range strings.Split(c.rows, "/") {
					term, entries, _ := strings.Cut(row, ":")
					e.Select(i)
					e.Edit(logtable.TermColumn, term)
					e.Edit(logtable.FirstEntryColumn, entries)
				}
				e.ToggleHomework(c.kind)
			})
			if c.want != 0 {
				pagetest.Expect(t, "the answer", storedAnswer(t, p), c.want)
				return
			}
			pagetest.Contains(t, "the refusal", e.Refusal, "can’t be graded")
			pagetest.Expect(t, "problems", e.HomeworkCount(), 0)
		})
	}
}
