package e2e

import (
	"testing"

	"parley/internal/tier"
)

func TestExtendedLanguageButtonKeepsTheVisitorsWork(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const restart = `[data-act="restart-all"]`
	crashAndSwitch := func(p *Page) {
		p.WaitFor(leads)
		p.Wait(ready)
		p.Click(`[data-act="crash-leader"]`)
		p.WaitFor(restart)
		p.Click(`button[data-language="zh"]`)
		p.Wait(`document.documentElement?.lang.startsWith("zh") && ` + ready)
		p.WaitFor(restart)
	}

	p := Open(t, "/")
	crashAndSwitch(p)
	p.Click(`[data-act="undo"]`)
	p.Wait(`!document.querySelector(` + quote(restart) + `)?.checkVisibility({visibilityProperty: true})`)
	p.Leave()

	p = New(t, p.Server)
	p.Go("/")
	Eval[bool](p, `(sessionStorage.clear(), Storage.prototype.setItem = () => { throw new DOMException("", "QuotaExceededError"); }, true)`)
	p.Wait(ready)
	Eval[bool](p, `(sessionStorage.clear(), true)`)
	crashAndSwitch(p)
}
