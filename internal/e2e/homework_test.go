package e2e

import (
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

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
			p.Click("#card-back:enabled") // Move on, without an extra problem
		} else {
			p.Click("#card-on:enabled") // a tap so soon would make a double tap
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
	p.Wait(`document.querySelector("#students tbody").textContent === "李四6 of 7✗✓✓✓✓✓✓".repeat(2)`)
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

// electionSet returns a set of three problems in which every node can win.
func electionSet() homework.Link {
	election := problem.Problem{Kind: problem.Election, Rows: make([]problem.Row, 3)}
	return homework.Link{Set: homework.Set{Problems: []problem.Problem{election, election, election}}}
}

func TestExtendedDoubleClickKeepsFeedback(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	for _, address := range []string{homework.Path + "#" + electionSet().String(), "practice/elections"} {
		p.Go("/" + address)
		for !Eval[bool](p, `document.querySelector("#practice-lesson") !== null`) { // a pair gets its feedback after both answers
			p.Click(`[data-phase=running] #board [data-option="0"]`)
			p.WaitFor("#card-on:enabled")
			before := p.Text("#card")
			at := p.middle("#card-on")
			p.ClickAt(at[0], at[1])
			p.Wait(`document.querySelector("#card").innerText !== ` + quote(before) + ` && document.querySelector("[data-phase=running]")`)
			p.awaitFrames()

			const state = `document.querySelector("#card-progress").textContent + document.querySelector("#card-title").textContent`
			want := Eval[string](p, state)
			p.do("click again", chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(2)))
			p.awaitFrames()
			if got := Eval[string](p, state); got != want {
				t.Fatalf("%s: the second click has replaced %q with %q", address, want, got)
			}
		}
	}
}

// awaitFrames leaves the worker and the page time for a change that should not happen.
func (p *Page) awaitFrames() {
	Eval[bool](p, `(async () => { for (let i = 0; i < 30; i++) await new Promise(requestAnimationFrame); return true })()`)
}

func TestExtendedEmbeddedSetSurvivesReload(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s := Serve(t)
	address := "/embed?lesson=practice#" + electionSet().String()
	answer := func(p *Page) {
		p.Go(address)
		p.Click(`#board [data-option="0"]`)
		p.Click("#card-on:enabled")
		p.WaitFor("#practice-lesson")
	}
	expectProgress := func(p *Page, want string) {
		t.Helper()
		p.WaitText("#card-progress", "of 3")
		if got := p.Text("#card-progress"); !strings.Contains(got, want) {
			t.Fatalf("got %q, want %q", got, want)
		}
	}

	p := New(t, s)
	answer(p)
	p.Reload()
	expectProgress(p, "2 of 3")
	const stored = `[Object.keys(localStorage), Object.keys(sessionStorage)].join("|")`
	if got, want := Eval[string](p, stored), "|parley.homework."+electionSet().ID(); got != want {
		t.Errorf("the set has stored %q, want %q", got, want)
	}
	p.Click("#start-over")
	p.WaitText("#card-progress", "1 of 3")

	Eval[bool](p, `(sessionStorage.clear(), true)`)
	p.Go("/embed?lesson=leader-crash")
	p.Click("[data-phase=running] #card-on:enabled")
	p.Reload()
	if got := Eval[string](p, stored); got != "|" {
		t.Errorf("a lesson has stored %q", got)
	}

	p = New(t, s)
	p.before(forbidStorage)
	answer(p)
	p.Wait(`document.body.innerText.includes("answers couldn’t be saved")`)
	p.Click("#card-back:enabled") // Move on
	p.WaitText("#card-progress", "2 of 3")
}
