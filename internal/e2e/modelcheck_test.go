package e2e

import (
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// TestExtendedEveryOrder lets Parley try every order of events without a rule, and watches how a guarantee breaks, with the
// keyboard alone. The button keeps the focus.
func TestExtendedEveryOrder(t *testing.T) {
	t.Parallel()
	p := Open(t, "/")
	p.Wait(ready)
	p.Click("#tab-rules")
	p.Click(`li[data-rule="raft.vote-once"] .switch`)
	p.WaitText("#rules-off", "Rule off: ")
	Eval[bool](p, `(document.querySelector("#every").focus(), true)`)
	p.Press(kb.Enter)
	p.Wait(`document.querySelector("#every-says").textContent.includes("after 6 events")`)
	p.Press(kb.Enter)
	p.WaitText("#card-title", "This rule is off")
}
