package e2e

import (
	"testing"

	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// doubleClick clicks twice at the same point, and waits for a condition in between. It returns how many of the clicks
// have reached the page's components.
func (p *Page) doubleClick(selector, between string) int {
	p.t.Helper()
	p.WaitFor(selector)
	p.settle()
	Eval[int](p, `(document.body.onclick = () => { window.clicks++ }, window.clicks = 0)`)
	at := p.middle(selector)
	p.ClickAt(at[0], at[1])
	p.Wait(between)
	p.do("click again", chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(2)))
	return Eval[int](p, `window.clicks`)
}

func TestExtendedDoubleClicksInARoom(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p, _ := makeRoom(t, Serve(t))
	want := func(clicks int, selector, selectorAfterFirst string) {
		t.Helper()
		if got := p.doubleClick(selector, `document.querySelector(`+quote(selectorAfterFirst)+`)`); got != clicks {
			t.Fatalf("a double click on %s counts %d times, want %d", selector, got, clicks)
		}
	}

	want(1, `#rooming [data-act="end"]`, `#rooming [data-act="end"].danger`)

	p.startRoom()
	want(1, `.roombar [data-act="pause"]`, `.roombar [data-act="play"]`)
	want(2, `.roombar [data-act="step"]`, `.roombar [data-act="step"]`)

	p.Click("#room")
	p.Wait(`document.querySelector('#room-next [value="lesson:two-copies"]')`)
	p.pick("#room-next", "lesson:two-copies")
	p.Click(`#rooming [data-act="start"]`)
	want(1, `.roombar [data-act="read-on"]`, `.roombar [data-act]`)
}
