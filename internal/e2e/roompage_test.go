package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// makeRoom makes a live room from the playground and returns its owner's page, and the
// room's address on the site.
func makeRoom(t *testing.T, s *Server) (*Page, string) {
	t.Helper()
	p := New(t, s)
	p.Go("/")
	p.Wait(ready)
	return p, p.createRoom(s)
}

// inRoom matches the state of a room once the room's run is on the screen too. The run arrives after the room's buttons,
// and the page ignores a click between its arrival and the next render (see page.Situation).
const inRoom = `.page[data-phase="running"] #room-state`

// createRoom creates a room in which the page runs N1, and returns the room's address on the site.
func (p *Page) createRoom(s *Server) string {
	p.t.Helper()
	p.Click("#room")
	p.Click("#room-class")
	p.Click(`#rooming [data-act="create"]`)
	p.WaitText("#room-name-wrong", "Enter a name")
	p.Click("#room-runs") // the page's own tab is a node too
	p.Type("#room-name", "Anna"+kb.Enter)
	p.WaitFor(inRoom)
	p.WaitText(`#seats [data-seat="N1"]`, "You")
	p.pick("#room-asking", "0") // a new room asks questions, and waits for answers
	link := p.value("#room-link")
	if at := p.address(); s.URL+at != link || !strings.HasPrefix(at, "/r/") && !strings.HasPrefix(at, "/?room=") {
		p.t.Errorf("the address bar has %s, the invitation %s", at, link)
	}
	return strings.TrimPrefix(link, s.URL)
}

// startRoom starts the room that the page owns, and speeds it up.
func (p *Page) startRoom() {
	p.t.Helper()
	p.WaitFor(inRoom)
	p.Click(`#rooming [data-act="start"]`)
	p.WaitFor(`.roombar [data-act="pause"]`)
	p.setSpeed(tenthSpeed)
}

// join opens the address of a room in another profile and joins under a name; how is
// "join" for a node, "join N2" for that one, "watch" for none.
func join(t *testing.T, s *Server, room, name, how string) *Page {
	t.Helper()
	p := New(t, s)
	p.Go(room)
	p.Type("#room-name", name)
	Eval[bool](p, `document.querySelector("#room-name").dispatchEvent(new Event("keydown", {bubbles: true}))`) // as Chrome's autofill does
	how, node, _ := strings.Cut(how, " ")
	if node != "" {
		p.WaitFor("#room-seat")
		p.pick("#room-seat", node)
	}
	p.Click(`#rooming [data-act="` + how + `"]`)
	p.WaitFor(inRoom)
	return p
}

// pick chooses one of a list.
func (p *Page) pick(list, value string) {
	p.t.Helper()
	p.WaitFor(list)
	Eval[bool](p, `(s => { s.value = `+quote(value)+`; return s.dispatchEvent(new Event("change", {bubbles: true})) })(document.querySelector(`+quote(list)+`))`)
}

// TestExtendedRoomAcrossTabs creates a room in one tab, and joins it from another by its link. Each tab runs a node. What one
// member does, the other sees, and a member who leaves keeps the run.
func TestExtendedRoomAcrossTabs(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s := Serve(t)
	anna, room := makeRoom(t, s)
	anna.WaitText("#room-unreachable", "only from this computer")

	const odd = `<img src=x onerror="document.title='hit'"><b>Ben</b>`
	ben := join(t, s, room, odd, "join N2")
	ben.WaitText("#room-mine", "You are N2")
	ben.Click("#room")
	anna.WaitText(`#seats [data-seat="N2"]`, odd)
	for _, p := range []*Page{anna, ben} {
		p.WaitText("#members", odd)
		if Eval[bool](p, `document.querySelector("#app img, #app .who b") !== null || document.title === "hit"`) {
			t.Error("a name became markup")
		}
	}
	if Eval[bool](ben, `document.querySelector("#rooming [data-act=start]") !== null`) {
		t.Error("a member who is not the owner can start the room")
	}

	anna.pick("#room-rights", "0")
	anna.startRoom()
	ben.WaitFor(leads)
	ben.WaitFor(ByTest("node-2") + `[data-own="yes"]`)
	ben.Wait(`document.querySelector('[data-act="crash-leader"]').disabled`)

	// Now everybody may act.
	anna.Click("#room")
	anna.pick("#room-rights", "3")
	if Eval[bool](ben, `document.querySelector("#rooming") !== null`) {
		ben.Click("#room-close")
	}
	ben.Click(`[data-act="crash-leader"]`)
	anna.WaitText("#room-news", " crashed N")
	anna.WaitFor(`[data-role="down"]`)
	anna.WaitFor(leads)

	ben.Click("#room")
	ben.Click(`#rooming [data-act="leave"]`)
	ben.Click(`#rooming [data-act="leave"].danger`)
	ben.WaitFor(tick)
	if at := ben.address(); !strings.HasPrefix(at, "/#1") {
		t.Errorf("after leaving, the address is %s", at)
	}
	anna.WaitText("#members", "not connected")
}
