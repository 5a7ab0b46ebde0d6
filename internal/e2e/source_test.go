package e2e

import (
	"testing"

	"parley/internal/tier"
)

func TestExtendedFromAnEventToItsGo(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(1440, 900)
	p.Go("/")
	p.elect()
	p.pause()
	if Eval[bool](p, `performance.getEntriesByType("resource").some((r) => r.name.includes("/listing-"))`) {
		t.Error("the source was fetched before it was needed")
	}
	p.Click("#tab-events")
	// Only the current event offers its Go, and the pause may have come after an event that follows no rule.
	p.WaitText("#feed", "becomes the leader")
	event := Eval[string](p, `[...document.querySelectorAll("#feed .line")].find(e => e.textContent.includes("becomes the leader")).dataset.event`)
	line := `#feed [data-event="` + event + `"]`
	p.Click(line)
	p.Click(line + " + .to-go")
	p.Wait(`/rule[A-Z]/.test(document.querySelector(".go mark")?.textContent)`)
	callee := p.Text(".go mark a")
	p.Click(".go mark a")
	p.Wait(`document.querySelector(".go pre").textContent.includes(` + quote(") "+callee+"(") + `)`)
	p.Click("parley-source > button")
	p.WaitText(".go mark a", callee)
}
