package e2e

import (
	"fmt"
	"io/fs"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/content"
	"parley/internal/tier"
	lessons "parley/web/lesson"
)

// smallScreens are a phone with its browser's bars, and a small laptop.
var smallScreens = [][2]int{{390, 664}, {1366, 650}}

// expectInView checks that the elements of a selector are in the window, and neither clipped nor covered.
func (p *Page) expectInView(where, selector string) {
	p.t.Helper()
	p.WaitFor(selector)
	hidden := Eval[[]string](p, `[...document.querySelectorAll(`+quote(selector)+`)].filter(e => {
		const {left, top, right, bottom} = e.getBoundingClientRect();
		return [[left + 6, top + 2], [right - 6, bottom - 2]].some(at => !e.contains(document.elementFromPoint(...at)));
	}).map(e => e.textContent + " at " + innerWidth + " × " + innerHeight)`)
	for _, text := range hidden {
		p.t.Errorf("%s: not in view: %s", where, text)
	}
}

const (
	openAnswer    = "#card .answers button:enabled"
	questionParts = "#card :is(h3, .state tr, .answers button, #card-on)"
	pictureSizes  = `[...document.querySelectorAll(".body .surface")].map(e => e.clientWidth + "×" + e.clientHeight).join(" ")`
)

// expectTextReadable checks that on a short phone, the title and the text before a question can be read without scrolling.
func (p *Page) expectTextReadable(where string) {
	p.t.Helper()
	p.Size(375, 553)
	p.expectInView(where, "#card :is(#card-title, .told p, #card-on)")
}

// moveTo goes to a path as Back and Forward do, which saves loading the page again.
func (p *Page) moveTo(path string) {
	p.t.Helper()
	Eval[bool](p, `history.replaceState(null, "", `+quote(path)+`), dispatchEvent(new PopStateEvent("popstate"))`)
}

// checkQuestions visits every question of the named lessons on the small screens.
func (p *Page) checkQuestions(language string, names ...string) {
	count := 0
	for _, name := range names {
		plan, files := lessons.ParseBundle(name, Eval[string](p, `fetch("/learn/`+name+"."+language+`.txt").then(r => r.text())`))
		for i, step := range plan.Steps {
			if step.Kind != lessons.Predict && step.Kind != lessons.Decide {
				continue
			}
			path := fmt.Sprintf("/learn/%s/%d", name, i+1)
			p.moveTo(path)
			p.Wait(fmt.Sprintf(`document.querySelector("#headline").textContent === %s && document.querySelector(%s) &&
				document.querySelector("#card .steps > :nth-child(%d)[data-state=now]")`, quote(plan.Text.Title), quote(openAnswer), i+1))
			for _, size := range smallScreens {
				p.Size(size[0], size[1])
				p.expectInView(path, questionParts)
				p.expectInView(path, "#card-title") // the question leaves room for the text
				sizes := Eval[[]string](p, `[true, false].map(hidden => (document.querySelector(".asked").hidden = hidden, `+pictureSizes+`))`)
				if sizes[0] != sizes[1] {
					p.t.Errorf("%s: the question changes the pictures from %s to %s", path, sizes[0], sizes[1])
				}
			}
			p.expectTextReadable(path)
			if language == "en" { // a question's text does not change the size of the pictures
				p.expectLegibleViews(path, step, files)
			}
			count++
		}
	}
	p.t.Logf("%d questions", count)
	if count == 0 {
		p.t.Error("the lessons have no questions")
	}
}

// TestExtendedAnswersInView checks that nobody has to scroll to see a question and its answers in any lesson.
func TestExtendedAnswersInView(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	folders, err := fs.ReadDir(content.Files, "lessons")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, folder := range folders {
		names = append(names, folder.Name())
	}
	for _, language := range []string{"en", "zh"} {
		t.Run(language, func(t *testing.T) {
			p := New(t, Serve(t))
			p.preferLanguage(language)
			p.Go("/")
			p.checkQuestions(language, names...)
		})
	}
}

// TestExtendedKeepsContext checks that a menu leaves its node in view, that the focus survives a button that disappears, and
// that Back and Forward move between algorithms.
func TestExtendedKeepsContext(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.keep("nodes 5\nat 10ms timeout n1\nat 90ms crash n3\n", "100000000", "100000000", "no")
	p.Go("/")
	for _, size := range smallScreens {
		p.Size(size[0], size[1])
		for id := 1; id <= 5; id++ {
			node := ByTest(fmt.Sprint("node-", id))
			p.WaitFor(node)
			p.settle()
			at := p.middle(node + " circle")
			p.ClickAt(at[0], at[1])
			p.WaitFor("#pop")
			if Eval[bool](p, `(([a, b]) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)(
				["#pop", `+quote(ByTest(fmt.Sprint("labels-", id)))+`].map(s => document.querySelector(s).getBoundingClientRect()))`) {
				t.Errorf("at %v, the menu of N%d covers its name or its data", size, id)
			}
			p.Press(kb.Escape)
			p.Wait(`!document.querySelector("#pop")`)
		}
	}

	p.Type(`[data-act="restart-all"]`, kb.Enter)
	p.Wait(`document.activeElement.matches("[data-act=request]")`)

	p.pick("#algorithm", "multipaxos")
	for _, step := range [][2]string{{"multipaxos", "back"}, {"raft", "forward"}, {"multipaxos", "back"}} {
		p.Wait(`document.querySelector("#app").dataset.phase === "running" &&
			document.querySelector("#algorithm").value === ` + quote(step[0]))
		Eval[bool](p, `history.`+step[1]+`(), true`)
	}
}

// The buttons below the cluster stay in place, whatever they have done to it.
func TestExtendedButtonsHoldStill(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const boxes = `[...document.querySelectorAll(".buttons > button")].map(e => JSON.stringify(e.getBoundingClientRect())).join()`
	server := Serve(t)
	for _, size := range smallScreens {
		p := New(t, server)
		p.Size(size[0], size[1])
		p.keep("nodes 5\nat 10ms timeout n1\n", "100000000", "100000000", "no")
		p.Go("/")
		p.Wait(drawn)
		before := Eval[string](p, boxes)
		for _, step := range [][2]string{{"crash-leader", "restart-all"}, {"minority", "heal"}, {"heal", "minority"}} {
			p.Click(`[data-act="` + step[0] + `"]`)
			p.Wait(`!!document.querySelector('[data-act="` + step[1] + `"]:not([hidden])')`)
			if after := Eval[string](p, boxes); after != before {
				t.Errorf("at %v, %s moves the buttons from\n%s to\n%s", size, step[0], before, after)
			}
		}
	}
}

// A warning and the origin are both readable beside the longest name of an algorithm.
func TestExtendedTwoBadgesFitOnALaptop(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	record := exec.Command(binary(t), "run", "-script", "-", "-format", "link")
	record.Stdin = strings.NewReader("engine quorum\npreset cassandra\nnodes 3\nfor 10ms\n")
	link, err := record.Output()
	if err != nil {
		t.Fatal(err)
	}
	p := New(t, Serve(t))
	p.Size(1366, 650)
	p.Go("/" + strings.TrimSpace(string(link)))
	p.Wait(ready)
	p.Click(`[data-act="minority"]`)
	p.WaitText("#origin", "Changed")
	p.WaitText("#rules-off", "Not guaranteed")
	p.Wait(`[...document.querySelectorAll(".badges button")].every(e => e.scrollWidth <= e.clientWidth && e.scrollHeight <= e.clientHeight)`)
}
