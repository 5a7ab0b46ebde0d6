package e2e

import (
	"testing"

	"parley/internal/tier"
)

// TestExtendedCompare runs Raft and Multi-Paxos side by side, each in its own worker, and crashes both leaders. A reload
// restores both runs.
func TestExtendedCompare(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	p.Click("#compare")
	p.WaitText(".looks .pair", "Multi-Paxos")
	p.Wait(`document.querySelectorAll('#ring [data-role="leader"], #ring-beside [data-role="leader"]').length === 2`)
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`#ring [data-role="down"]`)
	p.WaitFor(`#ring-beside [data-role="down"]`)
	p.WaitFor("#ring " + leads)
	p.WaitFor("#ring-beside " + leads)
	p.WaitText("#verdict", "after the last fault") // a client is sending from the start
	p.pause()
	if n := Eval[int](p, `document.querySelectorAll("#app *").length - document.querySelectorAll(".surface *").length`); n > 500 {
		t.Errorf("Vugu manages %d elements, and each slows down every render", n)
	}
	verdict := p.Text("#verdict")
	p.Reload()
	p.WaitText("#verdict", verdict)
	p.WaitFor(`#ring-beside [data-role="down"]`)
}

// TestExtendedSweepsOfAComparison runs a sweep in the dialog of tests, and then shows the one of the variants.
func TestExtendedSweepsOfAComparison(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	p.Click("#compare")
	figureIn := func(selector string) string {
		return `document.querySelector("` + selector + ` parley-sweep")?.shadowRoot.querySelector("iframe")?.contentDocument`
	}
	p.Click("#tools")
	p.Click(`.pop [data-act="test"]`)
	p.Click("#test-seeds")
	p.Wait(figureIn("#tests") + `.querySelector("[data-part=count]")?.textContent === "200 / 200"`)
	p.Wait(`!document.querySelector("#tests progress")`)
	p.Click("#tests-close")
	p.Click("#variants")
	p.Wait(figureIn(".pop") + `.querySelector("svg")?.textContent.includes("Multi-Paxos")`)
}
