package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// A finger plays a Paxos duel in the message flow. Its link shows the same steps, and the keyboard walks them.
func TestExtendedDuelInTheFlow(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(390, 664)
	p.fingers()
	p.keep("engine synod\nnodes 3\nclients 2\n", "1000000000", "1000000000", "no")
	p.Go("/")
	p.Wait(drawn)
	move := func(selector string) {
		t.Helper()
		before := Eval[string](p, `document.querySelector(".now").textContent`)
		p.WaitFor(selector)
		p.touch(input.DispatchTouchEventTypeTouchStart, p.middle(selector))
		p.touch(input.DispatchTouchEventTypeTouchEnd)
		p.Wait(`document.querySelector(".now").textContent != ` + quote(before) + ` && !!document.querySelector(".play.i-play")`)
		p.settle()
	}
	p.Click(`[data-picture="flow"]`)
	move(`[data-act="manual"]`)
	move(`[data-act="duel"]`)
	move(ByTest("flow-drop"))
	p.WaitFor(`#moves [data-timer]`) // a client can retry
	move(`[data-act="deliver-all"]`)
	for moves := 0; !strings.Contains(p.Text("#headline"), "is chosen"); moves++ {
		if moves == 30 {
			t.Fatalf("after %d moves, the headline is %q", moves, p.Text("#headline"))
		}
		move(ByTest("flow-deliver"))
	}

	steps := ByTest("flow-steps")
	step := `document.querySelector(` + quote(steps) + `)?.getAttribute("aria-valuetext")`
	last, headline := Eval[string](p, step), p.Text("#headline")
	Eval[bool](p, `(parley.outside.sites = async (done) => done(await parley.outside.serverURL(), true), true)`) // as if others could reach the server
	p.share()
	p.WaitFor("#share-link")
	link := p.value("#share-link")

	other := New(t, p.Server)
	other.Size(390, 664)
	other.Go(strings.TrimPrefix(link, p.Server.URL))
	other.WaitFor(`[data-picture="flow"][aria-pressed="true"]`)
	other.WaitText("#headline", headline)
	other.Wait(step + ` == ` + quote(last))
	Eval[bool](other, `(document.querySelector(`+quote(steps)+`).focus(), true)`)
	other.Press(kb.ArrowUp + kb.ArrowUp)
	other.Wait(step + ` != ` + quote(last))
	Eval[bool](other, `document.activeElement.dispatchEvent(new MouseEvent("click", {bubbles: true}))`) // as a screen reader does
	other.WaitFor(`#pop[data-kind="step"]`)
}

func TestExtendedKeyboardOpensARound(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(390, 664)
	p.keep("nodes 3\nat 1ms timeout n1\nat 100ms request c1: set x 1\nat 200ms crash n1\nat 900ms manual\n", "1000000000", "1000000000", "no")
	p.Go("/")
	p.Wait(drawn)
	p.Click(`[data-picture="flow"]`)
	round := ByTest("flow-round")
	p.WaitFor(round)
	Eval[bool](p, `(document.querySelector(`+quote(round)+`).focus(), true)`)
	p.Press(kb.Enter)
	p.WaitFor(ByTest("flow-steps") + ":focus")
	p.WaitFor(ByTest("flow-latest"))
	p.Click(ByTest("flow-latest"))
	p.WaitFor(round)
}
