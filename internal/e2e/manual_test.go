package e2e

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// A visitor deposes the leader by hand, with the mouse and the keyboard, and the run survives a reload.
func TestExtendedManualDelivery(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(1366, 650)
	p.keep("nodes 5\nat 10ms timeout n3\n", "100000000", "100000000", "no") // the default run's write could arrive between two moves
	p.Go("/")
	p.Wait(drawn)
	move := func(do func()) {
		t.Helper()
		before := p.Text(".now")
		do()
		p.Wait(`document.querySelector(".now").textContent != ` + quote(before) + ` && !!document.querySelector(".play.i-play")`)
	}
	move(func() { p.Click(`[data-act="manual"]`) })
	for Eval[bool](p, `!!document.querySelector("#moves li")`) {
		move(func() { p.Press("a") })
	}
	move(func() { p.Click(`[data-timer="N1-1"]`) })
	p.WaitText("#moves h2", "4 messages waiting")
	p.Click("#tab-settings")
	p.WaitFor(`[data-tab="settings"]`)
	p.expectInView("below the settings", `[data-timer="N1-1"]`)
	p.Type(`#moves li:first-of-type [data-move="deliver"]`, kb.ArrowDown)
	p.WaitFor(`#moves li:nth-of-type(2)[data-selected] :focus`)
	p.Press(kb.ArrowUp + kb.ArrowRight)
	p.WaitFor(`#moves li:first-of-type[data-selected] [data-move="drop"]:focus`)
	move(func() { p.Press(kb.Enter) })
	p.Click("#tab-logs")
	p.WaitFor(`[data-tab="logs"]`)
	move(func() { p.Click(`#moves li:last-of-type [data-move="deliver"]`) })
	p.WaitText("#caption", "votes for N1")
	p.Reload()
	p.WaitText("#moves h2", "3 messages waiting")
	p.Press("w")
	p.Wait(`!document.querySelector("#moves")`)
	p.WaitText("#headline", "N1 leads")
}
