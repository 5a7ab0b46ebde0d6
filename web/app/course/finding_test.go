package course_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
	"parley/internal/tier"
	"parley/web/app/components/board"
	"parley/web/app/page/pagetest"
	"parley/web/render/text/feedback"
)

func describeBoard(b *board.Board) string {
	var rows []string
	for _, row := range b.Rows {
		rows = append(rows, b.Describe(row))
	}
	return strings.Join(rows, "; ")
}

func countCells(b *board.Board, test func(index int, cell board.Cell) bool) (n int) {
	for _, row := range b.Rows {
		for i, cell := range row.Cells {
			if row.State != "request" && test(i+1, cell) {
				n++
			}
		}
	}
	return n
}

func TestSampledMovesProveEveryFinding(t *testing.T) {
	for _, kind := range problem.Kinds {
		for _, c := range kind.Cases() {
			t.Run(c.Name(), func(t *testing.T) {
				for seed := range tier.Sample[uint64](1, 3) {
					for _, asked := range practice.Generate(c, seed) {
						p, _ := openSet(t, pagetest.Storage{}, asked)
						pagetest.Expect(t, "there is something to select", p.Course.Practice().Current.Solution.Right != 0, true)
						stepThroughFindings(p)
					}
				}
			})
		}
	}
}

func stepThroughFindings(p *pagetest.Visitor) {
	t, pr, question := p.T, p.Course.Practice(), describeBoard(p.Screen().Board)
	answerProblem(p, true)
	asked, title := &pr.Current.Problem, p.Screen().Card.Title
	t.Log(question, title)
	for i, o := range asked.Options() {
		isRight := pr.Current.Solution.Right.Has(i)
		p.Acted(func() { pr.Tap(i) })
		p.Play(second)
		pagetest.Expect(t, "the picture at rest", describeBoard(p.Screen().Board), question)
		pagetest.Expect(t, "the title", p.Screen().Card.Title, title)
		if asked.Kind == problem.Election {
			pagetest.Expect(t, "the title names "+o.Node.String(), strings.Contains(title, o.Node.String()), isRight)
			pagetest.Contains(t, "the votes", p.Screen().Board.NoteHeading, o.Node.String())
		}
		if asked.Kind == problem.Loss {
			solid := countCells(p.Screen().Board, func(_ int, c board.Cell) bool { return c.State == "safe" && c.Target.Option == i })
			pagetest.Expect(t, "the entry is solid", solid > 0, !isRight)
		}
		if !pr.HasRun() && len(pr.Finding.Order) == 0 && asked.Kind != problem.Append {
			pagetest.Expect(t, "the stepper of an argument", p.Screen().Card.Stepper, nil)
			continue
		}
		if len(pr.Moves) < 2 || len(pr.Moves) > feedback.MovesMax {
			t.Fatalf("%d moves for option %d:\n%s", len(pr.Moves), i, pr.Finding.Script)
		}
		for range pr.Moves {
			p.Screen().Card.Stepper.Step(1)
			c := p.Screen()
			t.Log(c.Card.Stepper.Caption)
			pagetest.Expect(t, "an empty list in the caption", strings.Contains(c.Card.Stepper.Caption, "nobody"), false)
			pagetest.Expect(t, "grades in a move", countCells(c.Board, func(_ int, cell board.Cell) bool { return cell.Target != nil }), 0)
		}
		checkLastMove(p, o, isRight)
		p.TogglePlay()
		pagetest.Expect(t, "the picture after the last move", describeBoard(p.Screen().Board), question)
	}
}

// checkLastMove checks that the picture shows what the solution claims about an option.
func checkLastMove(p *pagetest.Visitor, o problem.Option, isRight bool) {
	t, pr, b := p.T, p.Course.Practice(), p.Screen().Board
	copies := countCells(b, func(i int, c board.Cell) bool { return i == int(o.Index) && c.Term == strconv.Itoa(int(o.Term)) })
	switch pr.Current.Problem.Kind {
	case problem.Election:
		pagetest.Expect(t, "it leads", b.Rows[o.Node-1].State == "leader", isRight)
		pagetest.Expect(t, "the caption says so", strings.Contains(pr.Move().Caption, "becomes the leader"), isRight)
	case problem.Loss:
		pagetest.Expect(t, "copies", copies, 0)
	case problem.Append:
		pagetest.Expect(t, "N1 holds it", copies == 1, isRight)
	case problem.Read:
		returns := func(m feedback.Move) bool { return strings.HasSuffix(m.Caption, "still "+o.Value+".") }
		pagetest.Expect(t, "the read returns "+o.Value, slices.ContainsFunc(pr.Moves, returns), true)
	default:
		if o.Value != "" {
			chosen := countCells(b, func(i int, c board.Cell) bool {
				return i == max(1, int(o.Index)) && c.State == "chosen" && c.Value == o.Value
			})
			pagetest.Expect(t, o.Value+" is chosen", chosen > 0, isRight)
		}
	}
}
