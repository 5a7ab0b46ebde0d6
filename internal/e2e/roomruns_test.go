package e2e

import (
	"context"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/frame"
	"parley/server/relay/bot"
)

// TestALesson has a teacher go through two runs in one room: Raft, and then Synod. Two phones fall asleep on the way,
// and the teacher loads the page again. Everybody is taken along, and the first run can be opened afterwards, as it
// was.
func TestALesson(t *testing.T) {
	t.Parallel()
	s := Serve(t)
	anna, room := makeRoom(t, s)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	phones := make([]*bot.Bot, 4)
	until := func(i int, is func(*bot.View) bool) {
		t.Helper()
		if _, err := phones[i].WaitUntil(ctx, is); err != nil {
			t.Fatal(err)
		}
	}
	for i := range phones {
		phones[i] = bot.Join(bot.Config{URL: s.URL, Room: strings.TrimPrefix(room, "/r/"), Name: "Phone " + strconv.Itoa(i+2)})
		t.Cleanup(phones[i].Leave)
		until(i, func(v *bot.View) bool { return len(v.Room.Seats) > 0 })
		if why, err := phones[i].Do(ctx, frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 2)}); why != "" || err != nil {
			t.Fatal(why, err)
		}
	}
	anna.Click(`#rooming [data-act="start"]`)
	anna.WaitFor(leads)

	wake := []func(){phones[2].Sleep(), phones[3].Sleep()}
	for _, node := range []string{"N4", "N5"} {
		anna.WaitFor(`#seats [data-seat="` + node + `"][data-state="away"]`)
	}
	anna.Reload()
	anna.WaitFor(leads)
	for _, w := range wake {
		w()
	}
	anna.WaitFor(`#seats [data-seat="N5"][data-state="here"]`)

	anna.pick("#algorithm", "synod")
	anna.WaitText("#headline", "Synod on 5 nodes, which have not started")
	for i := range phones {
		until(i, func(v *bot.View) bool { return v.Room.RunNumber == 2 && v.Opened.Protocol.Name == "synod" })
		if v := phones[i].View(); v.Room.Seats[i+1].Member != v.Joined.Member {
			t.Errorf("phone %d does not run N%d any more: %+v", i, i+2, v.Room.Seats)
		}
	}
	anna.Click(`.roombar [data-act="start"]`)
	until(0, func(v *bot.View) bool { return v.Head.Time > 0 })

	anna.Click("#room")
	Eval[bool](anna, `(window.open = (address) => window.opened = {address, opener: 1}, true)`)
	anna.Click(`#rooming [data-run="1"]`)
	anna.Wait(`window.opened`)
	before := New(t, s)
	before.Go(Eval[string](anna, `window.opened.address`))
	before.Wait(ready)
	before.WaitFor(`#origin[data-state="same"]`)
	before.WaitFor(leads)
}
