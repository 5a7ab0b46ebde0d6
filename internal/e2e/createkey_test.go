package e2e

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// The page asks for the key of a server once, and again only when the server refuses the stored one.
func TestExtendedCreateKey(t *testing.T) {
	tier.Extended.Require(t)
	const key = "芝麻 open"
	t.Setenv("PARLEY_CREATE_KEY", key)
	p := New(t, Serve(t))
	p.Expect("status of 401")
	createRoom := func() {
		p.Go("/")
		p.Wait(ready)
		p.Click("#room")
		p.Click("#room-class")
		p.Type("#room-name", "Anna"+kb.Enter)
	}
	const asksForKey = `document.activeElement.matches("#room-key[type=password]")`

	createRoom()
	p.Wait(asksForKey)
	p.WaitText("#room-key-says", "You need a key")
	p.Type("#room-key", "guess"+kb.Enter)
	p.WaitText("#room-key-wrong", "did not accept")
	p.Type("#room-key", key+kb.Enter)
	p.WaitFor(inRoom)

	createRoom()
	p.WaitFor(inRoom)

	Eval[bool](p, `(localStorage.setItem("parley.create-key", "of last year"), true)`)
	createRoom()
	p.Wait(asksForKey)
	p.WaitText("#room-key-wrong", "did not accept")
}
