package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// TestExtendedRoomDoor removes a member, which locks the room. The owner then refuses and admits their knocks, and changes the code.
func TestExtendedRoomDoor(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s := Serve(t)
	anna := New(t, s)
	anna.Go("/")
	anna.Wait(ready)
	// The page shows a code only if other devices can reach the server.
	Eval[bool](anna, `(parley.outside.sites = async (done) => done(await parley.outside.serverURL(), true), true)`)
	room := anna.createRoom(s)
	ben := join(t, s, room, "Ben", "watch")
	anna.Click(`#members [data-act="remove"]`)
	anna.Click(`#members [data-act="remove"].danger`)
	anna.WaitText("#room-lock-says", "Ben was removed. The room is now locked")
	ben.WaitText("#room-says", "removed you")

	ben.Reload()
	ben.Click(`#rooming [data-act="watch"]`)
	ben.WaitText("#room-says", "Waiting for the owner")
	anna.WaitText("#knocks", "Ben")
	anna.Click(`#knocks [data-act="refuse"]`)
	ben.WaitText("#room-says", "did not let you in")

	anna.Wait(`!document.querySelector('#knocks [data-act="refuse"]')`) // until then, the dialog's content may still move
	anna.startRoom()
	ben.Click(`#rooming [data-act="knock-again"]`)
	anna.Click(`.roombar [data-act="knocks"]`)
	anna.Click(`#knocks [data-act="admit"]`)
	ben.WaitFor(leads)
	ben.Reload() // a member needs no second admission
	ben.WaitFor(leads)

	anna.Click("#room-lock")
	anna.WaitText("#room-lock-says", "Anyone with the code")
	old := anna.Text("#room-code")
	anna.Click("#room-new-code")
	anna.Wait(`document.querySelector("#room-code").textContent != ` + quote(old))
	ben.Expect("404")
	ben.Go("/join")
	ben.Type(`input[name="code"]`, old+kb.Enter)
	ben.WaitText("body", "No room has this code")
	ben.Go("/join?code=" + strings.ReplaceAll(anna.Text("#room-code"), " ", ""))
	ben.WaitFor(leads)
}
