package e2e

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// touch puts one finger at each point, or moves it there. Without points, it lifts all fingers.
func (p *Page) touch(how input.DispatchTouchEventType, points ...[2]float64) {
	p.t.Helper()
	params := input.DispatchTouchEventParams{Type: how, TouchPoints: []*input.TouchPoint{}}
	for i := range points {
		id := float64(i)
		params.TouchPoints = append(params.TouchPoints, &input.TouchPoint{X: points[i][0], Y: points[i][1], ID: &id})
	}
	p.do("touch", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.DispatchTouchEvent, params)
		return err
	}))
}

// fingers turns on touch input for the page.
func (p *Page) fingers() {
	p.t.Helper()
	p.do("touch from now on", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, emulation.SetTouchEmulationEnabled, emulation.SetTouchEmulationEnabledParams{Enabled: true, MaxTouchPoints: 2})
		return err
	}))
}

// middle returns where the middle of an element is.
func (p *Page) middle(selector string) [2]float64 {
	p.t.Helper()
	return Eval[[2]float64](p, `(b => [b.left + b.width / 2, b.top + b.height / 2])(document.querySelector(`+quote(selector)+`).getBoundingClientRect())`)
}

// A long press on a node opens its menu, which stays when the finger is lifted. A tap selects, and a drag does not.
func TestExtendedTouch(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(390, 844)
	p.fingers()
	p.Go("/")
	p.Wait(ready)
	p.WaitFor(ByTest("node-3"))
	p.pause()
	disc := ByTest("node-3") + " circle"

	Eval[bool](p, `(addEventListener("touchend", e => window.mayClick = e.cancelable && !e.defaultPrevented), true)`)
	p.touch(input.DispatchTouchEventTypeTouchStart, p.middle(disc))
	p.WaitFor(`#pop[data-kind="node"]`) // while the finger rests
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.settle()
	p.Wait(`window.mayClick !== undefined`)
	if Eval[bool](p, `window.mayClick`) {
		t.Error("lifting the finger can click the button of the menu that is below it")
	}
	p.WaitFor(`#pop[data-kind="node"]`)
	if title := p.Text("#pop"); !strings.Contains(title, "N3") {
		t.Errorf("the small panel is about %q", title)
	}

	// A touch elsewhere closes it; a finger that moves over another node opens nothing.
	p.Press("\x1b")
	p.Wait(`document.querySelector("#pop") === null`)
	at := p.middle(ByTest("node-2") + " circle")
	p.touch(input.DispatchTouchEventTypeTouchStart, at)
	p.touch(input.DispatchTouchEventTypeTouchMove, [2]float64{at[0] - 40, at[1]})
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.settle()
	if Eval[bool](p, `document.querySelector("#pop") !== null`) {
		t.Error("a finger that moved chose something")
	}
	p.touch(input.DispatchTouchEventTypeTouchStart, at)
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.WaitFor(`#pop[data-kind="node"]`)
	if title := p.Text("#pop"); !strings.Contains(title, "N2") {
		t.Errorf("after a short touch of N2 the small panel is about %q", title)
	}
}

// A finger pulls the sheet up and down, and delivers the messages of a Paxos duel.
func TestExtendedDuelOnPhone(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(390, 664)
	p.fingers()
	p.keep("engine synod\nnodes 3\nclients 2\n", "1000000", "1000000", "no")
	p.Go("/")
	p.Wait(drawn)
	move := func(selector string) {
		t.Helper()
		before := Eval[string](p, `document.querySelector(".now").textContent`)
		p.expectInView("the duel", selector)
		p.touch(input.DispatchTouchEventTypeTouchStart, p.middle(selector))
		p.touch(input.DispatchTouchEventTypeTouchEnd)
		p.Wait(`document.querySelector(".now").textContent != ` + quote(before) + ` && !!document.querySelector(".play.i-play")`)
	}
	move(`[data-act="manual"]`)
	move(`[data-act="duel"]`)
	p.Click(`[data-picture]:not([data-picture="flow"])`) // the flow has its own buttons for messages
	move(`#moves li:first-of-type [data-move="deliver"]`)
	p.WaitText("#moves ol", "promise")

	swipe := func(selector string, dy float64) {
		t.Helper()
		at := p.middle(selector)
		p.touch(input.DispatchTouchEventTypeTouchStart, at)
		p.touch(input.DispatchTouchEventTypeTouchMove, [2]float64{at[0], at[1] + dy})
		p.touch(input.DispatchTouchEventTypeTouchEnd)
	}
	swipe("#moves h2", -60)
	p.WaitFor("[data-sheet-up] #logs .scene")
	swipe(".tabs", 60)
	p.WaitFor("#moves")
}

// The wheel scrolls the page when the logs or the timeline cannot scroll or zoom any further.
func TestExtendedWheelIsLeftToThePage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Wait(ready)
	p.WaitFor(ByTest("node-1"))
	p.pause()
	wheel := func(host string, dy int) (taken bool) {
		return Eval[bool](p, `!document.querySelector("#`+host+` .scene").dispatchEvent(new WheelEvent("wheel", {deltaY: `+strconv.Itoa(dy)+`, bubbles: true, cancelable: true}))`)
	}
	p.WaitFor("#logs .scene")
	p.Click("#fold-timeline")
	p.WaitFor("#timeline .scene")
	if wheel("logs", 100) {
		t.Error("logs that fit take the wheel")
	}
	if !wheel("timeline", 100) {
		t.Error("the timeline does not zoom")
	}
	for range 400 {
		if !wheel("timeline", 240) {
			return
		}
	}
	t.Error("the timeline takes the wheel though it cannot zoom out any more")
}

// TestExtendedLowScreen: on a phone that is held sideways, the whole cluster is in sight, and stays there while the feed moves.
func TestExtendedLowScreen(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(664, 360)
	p.fingers()
	p.Go("/")
	p.Wait(drawn)
	for range 12 {
		p.Press(kb.ArrowRight)
	}
	p.Wait(`document.querySelector("#latest p") !== null`)
	const inSight = `(() => {
		const ring = document.querySelector("#ring").getBoundingClientRect();
		return ring.top >= 0 && ring.bottom <= document.querySelector(".time").getBoundingClientRect().top + 1;
	})()`
	if !Eval[bool](p, inSight) {
		t.Error("a part of the cluster is out of sight")
	}
}
