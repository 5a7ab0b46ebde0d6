package e2e

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/internal/tier"
)

func TestExtendedHomework(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	testHomework(t, Serve(t))
}

// testHomework assigns a set of problems, solves it on a phone, and grades the result.
func testHomework(t *testing.T, host *Server) {
	p := New(t, host)
	p.Size(390, 664)
	p.fingers()

	p.Go("/homework")
	p.Type(`[name="title"]`, "Week 5")
	Eval[string](p, `String(crypto.getRandomValues = (seed) => seed.fill(1))`) // the same problems on every run
	p.Click("#assign .main")
	p.WaitFor("#assigned:not([hidden]), #assign [role=alert]:not(:empty)")
	page, fragment, _ := strings.Cut(p.value("#set-link"), "#")
	link, err := homework.Parse(fragment)
	if err != nil || page != host.URL+"/"+homework.Path {
		t.Fatalf("the link is %s#%s: %v", page, fragment, err)
	}
	var answers []problem.Answer
	for _, asked := range link.Problems {
		solution, err := practice.Solve(asked)
		if err != nil {
			t.Fatal(err)
		}
		answers = append(answers, solution.Right)
	}
	answers[0] = 1 << (answers[0] & 1) // one option, and not the right answer

	p.visit(page + "#" + fragment)
	for i, answer := range answers {
		if i == 2 {
			p.Reload()
		}
		p.WaitText("#card-progress", strconv.Itoa(i+1)+" of 7")
		p.answerProblem(link.Problems[i], answer)
		p.WaitFor("#practice-lesson")
		if i == 0 {
			p.tap("#card-back:enabled") // Move on, without an extra problem
		} else {
			p.tap("#card-on:enabled")
		}
	}
	p.Type("#student", "李四")
	link.Name, link.Answers = "李四", answers
	result := page + "#" + link.String()
	p.Wait(`document.querySelector("#result-link").value === ` + quote(result))
	p.visit(result)
	p.WaitText("#hand-in", "李四")

	p.Go("/homework")
	Eval[string](p, `document.querySelector("[name=links]").value = `+quote("Here it is: "+result+".\n"+result+"\n"+result[:len(result)-1]))
	p.Click("#grade .main")
	p.WaitText("#report-title", "Week 5")
	p.WaitText("#attention", "Duplicate of line 1")
	p.WaitText("#attention", "damaged")
	p.Wait(`document.querySelector("#students tbody").textContent === "李四6 of 7✗✓✓✓✓✓✓"`)
	p.expectGradeFile("#save", "李四")
	p.Wait(`document.querySelectorAll("#results .board").length === ` + strconv.Itoa(len(answers)))
	p.Click("#results label:nth-child(2)")
	p.WaitFor(`#results :is([data-grade="wrong"], [data-grade="missed"])`)
	p.Wait(`document.documentElement.scrollWidth <= 390`)
}

func TestExtendedFigure7AsHomework(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(390, 664)
	p.Go("/practice")
	p.Click("#practice-own")
	p.WaitFor("#setup-log")
	p.Click(`[data-example="7"]`)
	p.WaitText("#setup-board", "N7")
	p.WaitText("#setup-answers", "N7") // the answers come after the board, and push the buttons down
	p.Click("#setup-homework button")
	p.WaitText("#setup-homework a", "(1)")
	p.Click("#setup-homework a")
	p.WaitText("#own", "N7")
	Eval[string](p, `document.querySelector("[name=count]").value = "0"`)
	p.Click("#assign .main")
	p.WaitFor("#assigned")

	p.visit(p.value("#set-link"))
	for _, winner := range []string{"0", "1", "3", "4"} {
		p.Click(`#board [data-option="` + winner + `"]`)
	}
	p.Click("#card-on:enabled")
	p.Wait(`document.querySelectorAll('#board [data-grade="right"]').length === 4`)
	p.Wait(`(board => board.scrollWidth <= board.clientWidth)(document.querySelector("#board"))`)
}
