package e2e

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"parley/consensus"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// TestExtendedKeyboardLessons goes through two lessons that change runs, and from there to what follows.
func TestExtendedKeyboardLessons(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, _, release := without(t, "app.", Serve(t))
	p := New(t, s)
	p.reduceMotion() // each step comes at once

	p.Go("/learn/repair")
	p.tabTo("#card-on") // of the page that the program will replace
	release()
	p.finishLessonByKeys(map[int]string{2: "index 10, term 6", 5: "N1, leader.", 10: "prevLogIndex"})

	p.Go("/learn/paxos-one-value")
	p.tabTo("#card-on")
	p.finishLessonByKeys(nil)
}

// finishLessonByKeys answers each question and skips each task. logsByStep has words of the logs, by the number of a step.
func (p *Page) finishLessonByKeys(logsByStep map[int]string) {
	p.still("Step 1 ")
	steps := Eval[int](p, `document.querySelector("#card .steps").children.length`)
	for step := 1; step <= steps; step++ {
		p.Wait(fmt.Sprintf(`location.pathname.endsWith("/%d")`, step))
		p.still(fmt.Sprintf("Step %d ", step))
		if words, ok := logsByStep[step]; ok {
			p.wantReadable(".logbox", words)
		}
		if question := p.Text(".asked h3"); question != "" {
			p.wantReadable("#spoken", question)
			p.Press(kb.Tab)
			p.wantFocus(".answers button:first-child")
			p.pressButton(".answers button:last-child")
			p.WaitFor(`.answers [data-state="right"]`)
		}
		p.wantFocus("#card-on")
		p.Press(kb.Enter)
	}
	p.still("What you learned")
	p.wantReadable("#spoken", p.Text(".told"))
	p.wantFocus("#card .main")
}

// TestExtendedKeyboardPractice solves a problem of each kind as homework, hands it in, and opens a skill.
func TestExtendedKeyboardPractice(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	var link homework.Link
	for _, kind := range problem.Kinds {
		link.Problems = append(link.Problems, practice.Generate(kind.Cases()[1], 1)[0])
	}
	p := Open(t, "/"+homework.Path+"#"+link.String())
	p.tabTo("#board button")
	for i, asked := range link.Problems {
		solution, err := practice.Solve(asked)
		if err != nil {
			t.Fatal(err)
		}
		p.WaitText("#card-progress", fmt.Sprintf("%d of %d", i+1, len(link.Problems)))
		p.wantFocus("#board button")
		p.wantReadable("#spoken", p.Text("#card-title"), p.Text(".told p"))
		p.wantFacts(asked)
		for option := range asked.Options() {
			if button := fmt.Sprintf(`#board [data-option="%d"][tabindex="0"]`, option); solution.Right.Has(option) {
				p.pressButton(button)
				p.WaitFor(button + `[aria-pressed="true"]`)
				p.wantFocus(button)
			}
		}
		p.pressButton("#card-on")
		p.WaitFor(`#card-title[data-grade="right"]`)
		p.wantReadable("#spoken", p.Text("#card-title"), p.Text(".told p"))
		p.wantFocus("#card-on")
		p.Press(kb.Enter)
		link.Answers = append(link.Answers, solution.Right)
	}

	p.WaitFor("#hand-in")
	p.wantFocus("#student")
	link.Name = "Ada"
	p.Press(link.Name)
	p.Wait(`document.querySelector("#result-link").value.endsWith(` + quote(link.String()) + `)`)
	p.pressButton("#copy-result")
	p.WaitFor("#hand-in [role=status]:not(:empty)")

	p.Go("/practice")
	p.pressButton("[data-ready] .skills button")
	p.WaitFor("#board")
	p.wantFocus("#board button")
}

// wantFacts checks that the board has all that a problem gives, in words.
func (p *Page) wantFacts(asked problem.Problem) {
	p.t.Helper()
	termText := func(term consensus.Term) string {
		if asked.Kind.IsPaxos() {
			return string(spec.AppendTerm(nil, term, spec.TermBallot))
		}
		return strconv.Itoa(int(term))
	}
	hasTerms := asked.Kind != problem.Election && asked.Kind != problem.Takeover
	for i, row := range asked.Rows {
		facts := []string{consensus.NodeID(i + 1).String()}
		if hasTerms && row.Term > 0 {
			facts = append(facts, termText(row.Term))
		}
		for _, e := range row.Entries {
			if e.Term > 0 {
				facts = append(facts, termText(e.Term), e.Value)
			}
		}
		if asked.Promised.Has(consensus.NodeID(i + 1)) {
			facts = append(facts, "replied")
		}
		p.wantReadable(fmt.Sprintf(".board-row:nth-child(%d)", i+1), facts...)
	}
	if r := asked.Request; asked.Kind == problem.Append {
		p.wantReadable(".board-row:last-child", fmt.Sprintf("prevLogIndex %d, prevLogTerm %d", r.PrevIndex, r.PrevTerm), "term "+termText(r.Term))
	}
	for i, op := range asked.Ops {
		if i == asked.Asked {
			op.Value = "question mark"
		}
		p.wantReadable("#board", fmt.Sprintf("%s, from time %d to %d", op.Value, op.Start, op.End))
	}
}

// wantReadable checks that a screen reader finds the texts in an element, in order. The label of a group does not count.
func (p *Page) wantReadable(selector string, texts ...string) {
	p.t.Helper()
	all := Eval[string](p, `(function read(e) {
		if (e.nodeType === Node.TEXT_NODE) return e.data;
		if (e.ariaHidden === "true" || getComputedStyle(e).display === "none") return "";
		return e.matches("button, [role=img]") && e.ariaLabel || [...e.childNodes].map(read).join(" ");
	})(document.querySelector(`+quote(selector)+`))`)
	rest := all
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			p.t.Errorf("%s reads %q, which lacks %q", selector, all, text)
			return
		}
	}
}

func (p *Page) hasFocus(selector string) bool {
	return Eval[bool](p, `document.activeElement.matches(`+quote(selector)+`)`)
}

func (p *Page) wantFocus(selector string) {
	p.t.Helper()
	if !p.hasFocus(selector) {
		p.t.Fatalf("the focus is on %s, want %s", Eval[string](p, `document.activeElement.cloneNode().outerHTML`), selector)
	}
}

// tabTo presses Tab or Shift+Tab until an element has the focus.
func (p *Page) tabTo(selector string) {
	p.t.Helper()
	const pressesMax = 60
	p.WaitFor(selector)
	var options []chromedp.KeyOption
	if Eval[bool](p, `!!(document.activeElement.compareDocumentPosition(document.querySelector(`+quote(selector)+`)) & Node.DOCUMENT_POSITION_PRECEDING)`) {
		options = append(options, chromedp.KeyModifiers(chromedp.ModifierShift))
	}
	for i := 0; i < pressesMax && !p.hasFocus(selector); i++ {
		p.do("press Tab", chromedp.KeyEvent(kb.Tab, options...))
	}
	p.wantFocus(selector)
}

func (p *Page) pressButton(selector string) {
	p.t.Helper()
	p.tabTo(selector)
	p.Press(kb.Enter)
}
