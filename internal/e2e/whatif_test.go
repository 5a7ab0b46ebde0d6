package e2e

import (
	"testing"
)

// TestWhatIf replays the faults of Figure 8 without the rule that they are about, starts over, and asks
// with 100 seeds how long clients wait after a crash.
func TestWhatIf(t *testing.T) {
	t.Parallel()
	p := Open(t, "/#s=raft-figure-8")
	p.Wait(ready)
	p.Click("#tab-rules")
	const rule = `li[data-rule="raft.commit-only-current-term"] `
	if title := p.Text(rule + ".name"); title != "Count copies of the current term only" {
		t.Errorf("the rule is called %q", title)
	}
	p.Click(rule + ".switch")
	p.Click(rule + `[data-do="replay"]`)
	p.WaitText("#notices", "the same faults break “Leader Completeness”")
	p.setSpeed(9)
	p.WaitFor(`#notices [data-kind="violation"]`) // and there it stops
	p.WaitFor("#play.i-play")
	if on := Eval[bool](p, `document.querySelector("#panel li").hasAttribute("data-off")`); !on {
		t.Error("a rule that is on stands on top")
	}

	p.Click(`[data-act="new"]`)
	p.Click("#new-run")
	p.WaitText("#notices", "This is a new run with the seed ")
	p.Wait(ready)
	p.Wait(`document.querySelector("#notices").textContent.includes(document.querySelector("#run-seed").textContent.toLowerCase())`)
	p.Wait(`document.querySelector("#rules-off").hidden`)
	p.Wait(`document.querySelector("#notices").children.length === 0`) // after a few seconds

	p.Click("#compare")
	p.WaitFor("#run-seeds")
	p.Click("#run-seeds")
	p.Wait(`document.querySelector("#trials progress")?.value > 3`)
	p.Click("#stop-seeds")
	p.WaitText("#run-seeds", "Go on after")
	p.Click("#open-seed")
	p.WaitText("#run-seed", "Seed 1")
	p.setSpeed(10)
	p.Wait(`document.querySelectorAll(".bars rect").length > 2`) // why clients wait, in both runs
}
