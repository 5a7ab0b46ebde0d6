package e2e

import (
	"context"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// doubleClick clicks twice at the same point, and waits for a condition in between. It returns how many of the clicks
// have reached the page's components.
func (p *Page) doubleClick(selector, between string) int {
	p.t.Helper()
	p.WaitFor(selector)
	p.settle()
	Eval[int](p, `(document.body.onclick = () => { window.clicks++ }, window.clicks = 0)`)
	at := p.middle(selector)
	p.ClickAt(at[0], at[1])
	p.Wait(between)
	p.do("click again", chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(2)))
	return Eval[int](p, `window.clicks`)
}

func TestExtendedDoubleClicksInARoom(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p, _ := makeRoom(t, Serve(t))
	want := func(clicks int, selector, selectorAfterFirst string) {
		t.Helper()
		if got := p.doubleClick(selector, `document.querySelector(`+quote(selectorAfterFirst)+`)`); got != clicks {
			t.Fatalf("a double click on %s counts %d times, want %d", selector, got, clicks)
		}
	}

	want(1, `#rooming [data-act="end"]`, `#rooming [data-act="end"].danger`)

	p.startRoom()
	want(1, `.roombar [data-act="pause"]`, `.roombar [data-act="play"]`)
	want(2, `.roombar [data-act="step"]`, `.roombar [data-act="step"]`)

	p.Click("#room")
	p.Wait(`document.querySelector('#room-next [value="lesson:two-copies"]')`)
	p.pick("#room-next", "lesson:two-copies")
	p.Click(`#rooming [data-act="start"]`)
	want(1, `.roombar [data-act="read-on"]`, `.roombar [data-act]`)
}

// leadLesson returns a teacher's page whose class reads the first step of a lesson.
func leadLesson(t *testing.T, name string) *Page {
	t.Helper()
	p, _ := makeRoom(t, Serve(t))
	p.Wait(`document.querySelector('#room-next [value="lesson:` + name + `"]')`)
	p.pick("#room-next", "lesson:"+name)
	p.Wait(`document.querySelector("#room-next").selectedOptions[0].value !== "lesson:` + name + `"`)
	p.Click(`#rooming [data-act="start"]`)
	p.WaitFor(`.roombar [data-act="read-on"]`)
	return p
}

func TestExtendedASecondPressOfContinueDoesNotPauseAClass(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const readOn = `.roombar [data-act="read-on"]`
	p := leadLesson(t, "leader-crash")
	p.setSpeed(0)

	// The page's clock stands still, so that a slow machine presses as soon as a person does.
	Eval[bool](p, `(Object.defineProperty(Event.prototype, "timeStamp", {get: () => window.clock}), window.clock = 0,
		document.body.onclick = () => { window.clicks++ }, true)`)
	pressTwice := func(how string, press func()) {
		t.Helper()
		Eval[int](p, `window.clicks = 0`)
		press()
		p.WaitFor(`.roombar [data-act="step"]`)
		Eval[int](p, `window.clock += 1500`)
		press()
		if clicks := Eval[int](p, `window.clicks`); clicks != 1 {
			t.Fatalf("two presses %s count %d times", how, clicks)
		}
	}

	p.settle()
	at := p.middle(readOn)
	pressTwice("with the mouse", func() { p.ClickAt(at[0], at[1]) })
	p.Click(`.roombar [data-act="pause"]`)
	p.Click(`.roombar [data-act="play"]`)

	p.setSpeed(tenthSpeed)
	p.WaitFor(readOn)
	p.setSpeed(0)
	Eval[bool](p, `(document.querySelector(`+quote(readOn)+`).focus(), true)`)
	pressTwice("of Enter", func() { p.Press(kb.Enter) })
}

func TestExtendedADoubleClickLeavesALessonsQuestionOpen(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const isOpen = `document.querySelector("#card-on").dataset.asks === "true"`
	p := Open(t, "/learn/majority/1")
	p.begin()
	p.Wait(ready)
	if clicks := p.doubleClick("#card-on", isOpen); clicks != 1 {
		t.Errorf("the double click counts %d times", clicks)
	}

	// The first click waits for the program.
	s, _, release := without(t, "app.", p.Server)
	p = New(t, s)
	p.before(`Object.defineProperty(Event.prototype, "timeStamp", {get: () => 0})`)
	p.Go("/learn/majority/1")
	p.Click("#card-on")
	release()
	p.Wait(isOpen)
	p.Click("#card-on")
	p.settle()
	if !Eval[bool](p, isOpen) {
		t.Error("the second click has shown the answer")
	}
}

func TestExtendedKeysDoNotReplaceTheRunOfAClass(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := leadLesson(t, "leader-crash")
	p.Click("#room")
	p.WaitFor("#room-next")
	Eval[int](p, `(document.body.onchange = () => { window.changes++ }, window.changes = 0)`)
	for _, list := range []string{"#room-next", "#algorithm"} {
		Eval[bool](p, `(document.querySelector("`+list+`").focus(), true)`)
		p.Press(kb.ArrowDown + kb.End)
		p.do("press a letter", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error { // Press would type it regardless
			_, err := cdp.Call(ctx, tab, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Key: "k", Text: "k"})
			return err
		}))
		if changes := Eval[int](p, `window.changes`); changes > 0 {
			t.Fatalf("keys have chosen %d times in %s", changes, list)
		}
		if list == "#room-next" {
			p.Click("#room-close")
		}
	}
}
