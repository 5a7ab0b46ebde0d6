package e2e

import (
	"fmt"
	"io/fs"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/content"
	"parley/internal/tier"
	"parley/live/frame"
	lessons "parley/web/lesson"
)

// controlsWithoutCue lists the controls that are cut off or covered, unless the box that scrolls to them shows an arrow.
const controlsWithoutCue = `(async () => {
	for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame);
	const edges = e => e.getBoundingClientRect();
	const isInView = e => {
		const {left, right, top, bottom} = edges(e), x = (left + right) / 2, y = (top + bottom) / 2;
		const points = [[x, top + 6], [x, bottom - 6], [left + 6, y], [right - 6, y]];
		return points.every(at => (e.closest("label, .board-cell, .board-disk") ?? e).contains(document.elementFromPoint(...at)));
	};
	const shows = (arrow, e, part) => e?.checkVisibility() && getComputedStyle(e, part).content.includes(arrow);
	const hasCue = e => {
		for (let box = e.parentElement; box !== document.body; box = box.parentElement) {
			if (getComputedStyle(box).overflowY !== "auto") continue;
			if (box.clientHeight < edges(e).height) return false; // no scrolling would show it
			if (edges(e).bottom > edges(box).bottom && shows("▾", box, "::after")) return true;
			if (edges(e).right > edges(box).right && shows("▸", box, "::after")) return true;
		}
		const time = document.querySelector(".time");
		return edges(e).bottom > edges(time).top && shows("▾", time, "::before");
	};
	return [...document.querySelectorAll("#app .body :is(button, select, input):enabled")]
		.filter(e => e.checkVisibility({visibilityProperty: true}) && !isInView(e) && !hasCue(e))
		.map(e => e.innerText || e.ariaLabel || e.outerHTML);
})()`

// expectCues checks the page at its current size.
func (p *Page) expectCues(where string) {
	p.t.Helper()
	if hidden := Eval[[]string](p, controlsWithoutCue); len(hidden) > 0 {
		p.t.Errorf("%s at %s: hidden without a cue: %.40q", where, Eval[string](p, `innerWidth + " × " + innerHeight`), hidden)
	}
}

// expectCuesOnPhones checks the page on each small phone. On the upright ones, what a selector matches needs no scrolling.
func (p *Page) expectCuesOnPhones(where, inView string) {
	p.t.Helper()
	for _, size := range smallPhones {
		p.becomePhone(size)
		p.expectCues(where)
		if isUpright := size[0] < size[1]; isUpright && inView != "" {
			p.expectWhole(where, inView)
		}
	}
}

// expectWhole checks that neither the top nor the bottom of the matching elements is hidden. They may be round.
func (p *Page) expectWhole(where, selector string) {
	p.t.Helper()
	hidden := Eval[[]string](p, `[...document.querySelectorAll(`+quote(selector)+`)].filter(e => {
		const {left, right, top, bottom} = e.getBoundingClientRect();
		return e.checkVisibility() && [top + 2, bottom - 2].some(y => !e.contains(document.elementFromPoint((left + right) / 2, y)));
	}).map(e => e.innerText + " at " + innerWidth + " × " + innerHeight)`)
	if len(hidden) > 0 {
		p.t.Errorf("%s: not in view: %q", where, hidden)
	}
}

// boardAnswers are the buttons below the picture of a problem or a task.
const boardAnswers = "#board .board-content > .board-chips > *"

func TestExtendedPhonesHideNoControlOfATask(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	folders, err := fs.ReadDir(content.Files, "lessons")
	if err != nil {
		t.Fatal(err)
	}
	server := Serve(t)
	p := New(t, server)
	p.Go("/")
	p.Wait(drawn)

	count := 0
	for _, folder := range folders {
		name := folder.Name()
		plan, _ := lessons.ParseBundle(name, server.download(t, "/learn/"+name+".en.txt"))
		for i, step := range plan.Steps {
			if step.Kind != lessons.Do {
				continue
			}
			path := fmt.Sprintf("/learn/%s/%d", name, i+1)
			p.moveTo(path)
			p.Wait(fmt.Sprintf(`document.querySelector("#headline").textContent === %s &&
				document.querySelector("[data-mode=task][data-phase=running] .steps > :nth-child(%d)[data-state=now]")`,
				quote(plan.Text.Title), i+1))
			p.expectCuesOnPhones(path, boardAnswers)
			count++
		}
	}
	if count == 0 {
		t.Error("the lessons have no tasks")
	}
}

// Homework has the layout of practice, and lets the test choose the problems: those of every case of every kind.
func TestExtendedPhonesHideNoControlOfAProblem(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Go("/practice/elections")
	p.WaitFor("[data-phase=running] #board")
	p.expectCuesOnPhones("practice", boardAnswers)

	for _, kind := range problem.Kinds {
		var problems []problem.Problem
		for _, c := range kind.Cases() {
			problems = append(problems, practice.Generate(c, consensus.Mix(1))[0], practice.Generate(c, consensus.Mix(2))[0])
		}
		hasFiveRows := func(asked problem.Problem) bool { return len(asked.Rows) == 5 }
		if kind == problem.Proposal && !slices.ContainsFunc(problems, hasFiveRows) {
			t.Error("no proposal has five acceptors, which need the most height")
		}

		for i, asked := range problems {
			title := fmt.Sprintf("Kind %d, problem %d", kind, i+1)
			link := homework.Link{Set: homework.Set{Title: title, Problems: []problem.Problem{asked}}}
			p.moveTo("/" + homework.Path + "#" + link.String())
			p.Wait(`document.querySelector("#headline").textContent === ` + quote(title))
			p.WaitFor("[data-phase=running] #board [data-option]")
			p.expectCuesOnPhones(title, boardAnswers)
		}
	}
}

// The cue promises more, so it goes away at the end of its box.
func TestExtendedTheCueEndsWithItsBox(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(640, 320)
	election := problem.Problem{Kind: problem.Election, Rows: make([]problem.Row, 7)}
	p.Go("/" + homework.Path + "#" + homework.Link{Set: homework.Set{Problems: []problem.Problem{election, election}}}.String())

	const hasCue = `getComputedStyle(document.querySelector("#board"), "::after").content.includes("▾")`
	p.WaitFor("[data-phase=running] #board")
	p.Size(640, 260)
	p.Wait(hasCue)
	Eval[int](p, `document.querySelector("#board").scrollTop = 1000`)
	p.Wait("!" + hasCue)

	// Nothing would point to rows above the edge.
	p.Click(`#board [data-option="6"]`)
	p.Click("#card-on:enabled")
	p.WaitFor("#practice-lesson")
	p.Click("#card-back:enabled") // Move on
	p.WaitText("#card-progress", "2 of 2")
	p.Wait(`document.querySelector("#board").scrollTop === 0 && ` + hasCue)
}

func TestExtendedARoomWithoutQuestionsFitsAPhone(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	c := newClass(t, "nodes 5\nclients 2\n", serve)
	p := join(t, c.server, "/r/"+c.room, "Ada", "join")
	c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksNever)})
	c.do(frame.Conduct{Verb: frame.Play})
	p.WaitFor("#ring [data-node]")
	p.WaitFor(`[data-act="crash-mine"]`)

	for _, size := range smallPhones {
		p.becomePhone(size)
		p.expectCues("the room")
		p.expectWhole("the room", "#ring, .buttons > button")
		if faults := Eval[[]string](p, "("+illegibleViews+")(5, false)"); len(faults) > 0 {
			t.Errorf("the room at %v: %q", size, faults)
		}
	}
}
