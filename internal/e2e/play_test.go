package e2e

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// answers lets bots answer the questions that are for them: yes for their nodes, and N2 wins.
func answers(c *class, bots []*bot.Bot) {
	for _, b := range bots {
		v := b.View()
		for _, q := range v.Questions.List {
			choice := frame.Yes
			if q.Kind == frame.QuestionWhoLeads {
				choice = 2
			}
			if _, err := b.Do(c.t.Context(), frame.Choose{QuestionNumber: q.Number, Choice: choice}); err != nil {
				c.t.Fatal(err)
			}
		}
	}
}

// TestExtendedClassPlays plays a lesson in which everybody is needed: phones answer for their nodes, the others predict and
// write, a phone and the teacher's page are loaded again meanwhile, and the wall shows who was right. The recording of
// it gives the same run, with the wrong answer as a lie.
func TestExtendedClassPlays(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	c := newClass(t, "title A class\nnodes 5\nclients 4\nseed 11\n", serve)
	room := "/r/" + c.room
	teacher, wall := New(t, c.server), New(t, c.server)
	teacher.Go(room + "#owner=" + c.key)
	teacher.Type("#room-name", "Prof. Meyer")
	teacher.Click(`#rooming [data-act="watch"]`)
	Eval[bool](teacher, `(window.open = (address) => window.opened = {address, opener: 1}, true)`)
	teacher.WaitFor(inRoom)
	teacher.WaitFor(`#rooming [data-act="start"]`) // the buttons move when the state of the room arrives
	teacher.Click(`#rooming [data-act="wall"]`)
	teacher.Wait(`window.opened`)
	wall.visit(Eval[string](teacher, `window.opened.address`))
	wall.WaitText("#card", "Next: A class")
	// In the teacher's own browser, the wall would have found the owner key.
	members := c.until("the wall joins", func(v *bot.View) bool { return len(v.Room.Members) == 3 }).Room.Members
	c.do(frame.Conduct{Verb: frame.MakeOwner, Member: members[2].Number})
	teacher.Click("#room")
	ada, fay := join(t, c.server, room, "Ada", "join N1"), join(t, c.server, room, "Fay", "watch")
	for _, p := range []*Page{ada, fay} {
		p.Size(390, 664)
	}
	bots := make([]*bot.Bot, 3) // the phones of N3 and N4, and one more that predicts
	for i := range bots {
		bots[i] = bot.Join(bot.Config{URL: c.server.URL, Room: c.room, Name: "Bot"})
		t.Cleanup(bots[i].Leave)
		if _, err := bots[i].WaitUntil(t.Context(), func(v *bot.View) bool { return len(v.Room.Seats) > 0 }); err != nil {
			t.Fatal(err)
		}
		if i < 2 {
			if why, err := bots[i].Do(t.Context(), frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 3)}); why != "" || err != nil {
				t.Fatal(why, err)
			}
		}
	}
	teacher.pick("#room-asking", "3") // wrong answers stand
	c.until("the room asks", func(v *bot.View) bool { return v.Questions.Mode == frame.AsksAndAppliesAnswers })
	teacher.Click(`#rooming [data-act="start"]`)
	c.do(frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)})

	ada.WaitText("#card", "N2 asks for your vote in term 1")
	ada.WaitFor(`[data-viewpoint="N1"] #ring [data-node="1"][aria-label*="On your disk"]`)
	fay.WaitText("#card", "Who will win the election in term 1?")
	wall.WaitText("#card", "Who will win the election in term 1?")
	teacher.WaitText("#card", "Who will win the election in term 1?")
	teacher.WaitText("#card", "Yet to answer: N1 Ada")
	for _, p := range []*Page{ada, fay} {
		if h := Eval[float64](p, `document.querySelector(".ringbox").getBoundingClientRect().height`); h < 220 {
			t.Errorf("the cluster, or the node, has only %v px", h)
		}
		if small := Eval[string](p, `[...document.querySelectorAll("#card button")].filter(b => b.offsetHeight > 0 && b.offsetHeight < 44).map(b => b.textContent).join()`); small != "" {
			t.Errorf("too small for a finger: %s", small)
		}
	}
	teacher.WaitFor(`.roombar [data-act="go-on"]`)
	for _, p := range []*Page{teacher, wall} {
		p.Size(1366, 650)
		p.Wait(`((text, parts) => parts.length === 7 && parts.every(e => {
			const r = e.getBoundingClientRect();
			return r.top >= text.top && r.bottom <= text.bottom;
		}))(document.querySelector("#card-text").getBoundingClientRect(), [...document.querySelectorAll("#card h3, #card .answers button")])`)
	}
	ada.Click(`#card [data-key="no"]`)
	fay.Click(`#card [data-key="N2"]`)
	answers(c, bots)
	wall.WaitText("#card", "2 of 2 were right")
	wall.WaitText(`#card [data-state="right"]`, "N2")
	wall.WaitText("#card .state", "N1 Ada")
	v := c.until("Ada's node has lied", func(v *bot.View) bool { return len(v.Actions) > 0 })
	if v.Actions[0].Why != frame.RuleOverridden || !strings.Contains(v.Actions[0].Line, " lie ") {
		t.Errorf("done was %+v", v.Actions)
	}

	c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksWithoutWaiting)})
	teacher.Reload()
	fay.Reload()
	teacher.WaitFor(`.roombar [data-act="pause"]`) // still the owner
	fay.Click(`.page[data-phase="running"] #card-on`)
	fay.WaitText("#card .hints", "fay=1: acknowledged")
	c.rest()
}

func TestExtendedAStudentIsOfferedNoSettings(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	c := newClass(t, "nodes 3\n", serve)
	c.do(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayControlNode)})
	student := join(t, c.server, "/r/"+c.room, "Student", "join N1")
	c.do(frame.Conduct{Verb: frame.Play})
	student.Click("#tab-settings")
	const usable = `document.querySelectorAll(".dials :is(input, select, [data-preset]):enabled:not(#hurry)").length`
	student.WaitFor("#dial-latency")
	student.Wait(usable + ` === 0`)

	c.do(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayAct)})
	student.Wait(usable + ` > 0`)
}
