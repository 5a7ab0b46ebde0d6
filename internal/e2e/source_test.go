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
	p.Click("#feed .to-go")
	p.Wait(`/rule[A-Z]/.test(document.querySelector(".go mark")?.textContent)`)
	callee := p.Text(".go mark a")
	p.Click(".go mark a")
	p.Wait(`document.querySelector(".go pre").textContent.includes(` + quote(") "+callee+"(") + `)`)
	p.Click("parley-source > button")
	p.WaitText(".go mark a", callee)
}
