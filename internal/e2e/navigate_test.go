package e2e

import (
	"context"
	"time"

	"github.com/chromedp/chromedp"
)

// navigate does a navigation, and returns when its document is loaded. chromedp may return earlier, because it takes any
// change of the history for the end of a navigation, and the playground writes its entry when it is left.
func (p *Page) navigate(what string, navigation chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	holds := func(expression string) bool {
		ctx, cancel := context.WithTimeout(p.Context, 10*time.Second)
		defer cancel()
		isTrue, _ := chromedp.Run(ctx, chromedp.Evaluate[bool](expression)) // the document may go away under the question
		return isTrue
	}

	holds(`(addEventListener("beforeunload", () => (window.isLeaving = true)),
		addEventListener("pageshow", () => delete window.isLeaving), true)`)
	p.do(what, navigation)

	deadline := time.Now().Add(patience)
	for !holds(`!window.isLeaving && document.readyState === "complete"`) {
		if time.Now().After(deadline) {
			p.t.Fatalf("%s: the document does not load", what)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
