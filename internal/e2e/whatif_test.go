package e2e

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

const (
	whatIfButton = `[data-do="what-if"]`
	whatIfDone   = `#replays .question`
)

// TestExtendedWhatWouldHavePreventedThis finds and plays the cure for a lost record: by keyboard, and then on a phone.
func TestExtendedWhatWouldHavePreventedThis(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const minimum = `document.getElementById("stage-min.insync.replicas")?.value`
	p := Open(t, "/#s=kafka-minimum-one&t=1500ms&show=playground")
	p.Wait(ready)
	p.WaitFor(whatIfButton)
	p.Press("i")
	p.WaitFor(whatIfDone)
	p.Press(kb.Tab + kb.Tab + kb.Tab) // past Close and the original run
	p.Wait(`document.activeElement.dataset.replay === "prevents"`)
	p.Press(kb.Enter)
	p.Wait(minimum + ` === "2"`)
	p.Click(`.notice [data-do="fork"]`)
	p.Wait(minimum + ` === "1"`)

	p.Size(390, 664)
	p.Click(whatIfButton)
	p.WaitFor(whatIfDone)
	p.Wait(`document.querySelector("#replays").scrollWidth <= innerWidth`)
	p.Click(`[data-replay="prevents"]`)
	p.Wait(minimum + ` === "2" && !document.querySelector("#replays")`)
}

// BenchmarkWhatIf measures the time from the click to the first table, and to the confirmed one.
// It includes loading and starting the worker.
func BenchmarkWhatIf(b *testing.B) {
	for _, c := range []struct{ scenario, end string }{
		{"kafka-minimum-one", "1500ms"}, {"redis-empty-restart", "1s"}, {"quorum-stale-read", "210ms"}, {"raft-figure-8-broken", "4s"},
	} {
		b.Run(c.scenario, func(b *testing.B) {
			for b.Loop() {
				p := Open(b, "/#s="+c.scenario+"&t="+c.end+"&show=playground")
				p.Wait(ready)
				p.WaitFor(whatIfButton)
				start := Eval[float64](p, `(document.querySelector(`+quote(whatIfButton)+`).click(), performance.now())`)
				// Confirmation begins once every change has its row.
				p.WaitFor(`#replays ul[aria-busy="false"] li`)
				b.ReportMetric(Eval[float64](p, `performance.now()`)-start, "ms-to-table")
				p.WaitFor(whatIfDone)
				b.ReportMetric(Eval[float64](p, `performance.now()`)-start, "ms-to-confirm")
				b.ReportMetric(Eval[float64](p, `document.querySelectorAll("[data-replay]").length`), "rows")
				b.ReportMetric(0, "ns/op")
				p.Leave()
			}
		})
	}
}
