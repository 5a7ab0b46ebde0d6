package e2e

import (
	"testing"

	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// The second click of a real double click lands on the next person's button. Then a student answers, and the teacher
// finds the results after the room has ended.
func TestExtendedClassResultsOutlastTheRoom(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s := Serve(t)
	anna, room := makeRoom(t, s)
	anna.Click("#room-lock")
	anna.WaitText("#room-lock-says", "Newcomers knock")
	var guests []*Page
	for _, name := range []string{"Ben", "Cleo"} {
		guest := New(t, s)
		guest.Go(room)
		guest.Type("#room-name", name)
		guest.Click(`#rooming [data-act="watch"]`)
		anna.WaitText("#knocks", name)
		guests = append(guests, guest)
	}

	at := Eval[[]float64](anna, `(r => [r.x + r.width / 2, r.y + r.height / 2])(document.querySelector('[data-act="admit"]').getBoundingClientRect())`)
	anna.do("click", chromedp.MouseClickXY(at[0], at[1]))
	anna.Wait(`document.querySelectorAll("#knocks li").length === 1`)
	anna.do("click", chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(2)))

	anna.Click(`#rooming [data-act="release"]`)
	anna.WaitFor(`#rooming [data-seat="N1"] [data-act="take"]`)
	anna.pick("#room-asking", "2")
	anna.startRoom()
	guests[0].Click(`[data-key="N1"]`)
	anna.WaitFor(leads) // the run goes on once the room has closed the question
	anna.Click("#room")
	anna.WaitText("#knocks", "Cleo")
	anna.Click(`#knocks [data-act="refuse"]`)
	anna.Wait(`!document.querySelector("#knocks li")`)
	anna.Click(`#rooming [data-act="end"]`)
	anna.Click(`#rooming [data-act="end"].danger`)
	anna.WaitText("#classes", "Who will win")

	anna.Go("/#do=classes")
	anna.Wait(`Math.abs(new Date(document.querySelector("#classes b")?.textContent.replace(" ", "T")) - Date.now()) < 600_000`)
	anna.Click(`[data-act="class-results"]`)
	anna.WaitText("#results", "Ben")
}
