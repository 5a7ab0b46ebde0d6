package e2e

import (
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// leads matches the node that leads.
const leads = `[data-testid^="node-"][data-role="leader"]`

// now is the moment that is shown, in whole milliseconds.
func (p *Page) now() int {
	p.t.Helper()
	p.WaitFor(ByTest("scrubber"))
	return Eval[int](p, `Number(document.querySelector('[data-testid="scrubber"]').getAttribute("aria-valuenow"))`)
}

// cluster is each node's role and term at the moment that is shown.
func (p *Page) cluster() string {
	p.t.Helper()
	p.Wait(drawn)
	return Eval[string](p, `[...document.querySelectorAll('[data-testid^="node-"]')].map(
		n => n.dataset.testid + " " + n.dataset.role + " " + n.dataset.term).join("; ")`)
}

// attribute returns an attribute of an element, as a number.
func (p *Page) attribute(selector, name string) int {
	p.t.Helper()
	p.Wait(`document.querySelector(` + quote(selector) + `) !== null`)
	n, err := strconv.Atoi(Eval[string](p, `document.querySelector(`+quote(selector)+`).getAttribute(`+quote(name)+`)`))
	if err != nil {
		p.t.Fatalf("%s of %s: %v", name, selector, err)
	}
	return n
}

// Values of the speed list. At the default, 1/100, a test would spend most of its time watching.
const (
	hundredthSpeed = 4
	thirtiethSpeed = 6
	tenthSpeed     = 8
	thirdSpeed     = 10
)

// elect speeds the run up, and waits until a node leads.
func (p *Page) elect() {
	p.t.Helper()
	p.Wait(drawn)
	p.setSpeed(thirdSpeed)
	p.WaitFor(leads)
}

// setSpeed chooses a speed.
func (p *Page) setSpeed(value int) {
	p.t.Helper()
	Eval[bool](p, chooseSpeed(value))
}

// chooseSpeed returns an expression that chooses a speed.
func chooseSpeed(value int) string {
	return `(s => { s.value = ` + strconv.Itoa(value) + `; return s.dispatchEvent(new Event("input", {bubbles: true})) })(document.querySelector("#speed"))`
}

// pause pauses the run, if it plays, and returns the moment where it stands.
func (p *Page) pause() int {
	p.t.Helper()
	p.Wait(`document.querySelector("#play") !== null`)
	if Eval[bool](p, `document.querySelector("#play").className.includes("i-pause")`) {
		p.Click("#play")
	}
	p.Wait(`document.querySelector("#play").matches(".i-play, .i-replay")`)
	return p.now()
}

// TestExtendedVisit follows a first visit: an election, a typed write and a read, a jump into the past, a fork
// from there, and a reload.
func TestExtendedVisit(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	first := p.attribute(leads, "data-node")

	// A value is written and read.
	p.Click("#tab-state")
	p.Click("#page-clients")
	p.Click(`[data-testid="client-1"]`)
	p.Type("#typed", "set x <b>3</b>")
	p.Click("#send")
	const answered = `#operations li:first-child[data-state=done]`
	p.WaitText(answered, "<b>3</b>")
	p.Click(`[data-testid="client-1"]`)
	p.Click(`[data-command="get x"]`)
	p.Click("#send")
	p.WaitText(answered+" .result", "<b>3</b>")
	if Eval[bool](p, `document.querySelector("#operations b") !== null`) {
		t.Error("a value became markup")
	}

	// The scrubber leads into the past, by mouse and by keyboard. It shows at most as much room again after the end.
	end := p.pause()
	box := Eval[[]float64](p, `(r => [r.x + r.width / 4, r.y + r.height / 2])(document.querySelector('[data-testid="scrubber"]').getBoundingClientRect())`)
	p.ClickAt(box[0], box[1])
	p.Wait(`document.querySelector('[data-testid="scrubber"]').getAttribute("aria-valuenow") < ` + strconv.Itoa(end))
	p.Press(kb.Home)
	p.Wait(`document.querySelector('[data-testid="scrubber"]').getAttribute("aria-valuenow") === "0"`)
	p.Wait(`document.querySelector('[data-role="leader"]') === null`)

	// A screen reader hears each step.
	p.Click("#step-on")
	p.WaitText("#spoken", "N")

	// Acting in the past forks the run.
	other := strconv.Itoa(first%5 + 1)
	p.Press(other)
	p.Press("c")
	p.WaitFor(ByTest("node-"+other) + `[data-role="down"]`)
	p.WaitFor(`#notices [data-kind="fork"]`)

	// A reload finds the same state.
	here, state := p.now(), p.cluster()
	p.Reload()
	p.WaitFor(ByTest("node-"+other) + `[data-role="down"]`)
	if at, again := p.now(), p.cluster(); at != here || again != state {
		t.Errorf("after a reload: %d ms and %s; before it: %d ms and %s", at, again, here, state)
	}
}

// On a laptop and on a phone, the whole headline about two leaders is visible, and the ring has most of the height.
func TestExtendedTwoLeaders(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	server := Serve(t)
	for _, size := range []struct{ w, h, ring int }{{1366, 650, 320}, {390, 664, 332}} {
		p := New(t, server)
		p.Size(size.w, size.h)
		p.Go("/")
		p.elect()
		Eval[bool](p, `(document.querySelector("[data-act=minority]").click(), true)`)
		p.WaitText("#headline", "Two leaders: ")
		if text := p.Text("#headline"); !strings.Contains(text, "is cut off") || !strings.HasSuffix(text, "can commit.") {
			t.Errorf("the headline is %q", text)
		}
		if !Eval[bool](p, `(e => e.scrollWidth <= e.clientWidth && e.scrollHeight <= e.clientHeight)(document.querySelector("#headline"))`) {
			t.Errorf("at %d x %d the headline is cut off", size.w, size.h)
		}
		if high := Eval[int](p, `document.querySelector("#ring").clientHeight`); high < size.ring {
			t.Errorf("at %d x %d the ring has %d pixels, want %d", size.w, size.h, high, size.ring)
		}
		p.Leave()
	}
}
