package e2e

import (
	"testing"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// hiddenOnPhone lists the answers that are covered or cut off, and the parts of the lesson's picture that take no space.
const hiddenOnPhone = `[
	...[...document.querySelectorAll("#card .answers button")].filter(e => {
		const {left, right, top, bottom} = e.getBoundingClientRect();
		return ![left + 8, right - 8].every(x => [top + 2, bottom - 2].every(y => e.contains(document.elementFromPoint(x, y))));
	}).map(e => e.innerText),
	...[["[data-board]", "#board"], ["[data-logs]", ".logbox"], [":has(.stagebar[data-fixed])", ".stagebar"]]
		.filter(([state, part]) => app.matches(state) && !(document.querySelector(part)?.offsetHeight > 20)).map(([, part]) => part),
]`

// newPhoneHall returns a class whose students have small phones. The English one runs a node.
func newPhoneHall(t *testing.T) *hall {
	h := &hall{class: newClass(t, "nodes 3\n", serve)}
	h.student = bot.Join(bot.Config{URL: h.server.URL, Room: h.room, Name: "Student A"})
	t.Cleanup(h.student.Leave)
	h.phones = []*Page{
		join(t, h.server, "/r/"+h.room, "Student B", "join"),
		join(t, h.server, "/r/"+h.room+"?lang=zh", "Student C", "watch"),
	}
	for _, p := range h.phones {
		p.Size(360, 640)
	}
	h.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	return h
}

// lookAtPhones checks the phones at an open question, and lets them answer it.
func (h *hall) lookAtPhones(what string) {
	for i, p := range h.phones {
		p.WaitFor(`#card .answers:not(:has([data-state="right"], [aria-pressed="true"])) button`)
		p.settle()
		if hidden := Eval[[]string](p, hiddenOnPhone); len(hidden) > 0 {
			h.t.Errorf("%s: phone %d hides %.60q", what, i, hidden)
		}
	}
	for _, p := range h.phones {
		p.Click("#card .answers button")
	}
}

// These lessons have a board, small and large logs, options, and the longest answers.
func TestExtendedPhonesShowThePictureAndEveryAnswer(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	h := newPhoneHall(t)
	for _, name := range []string{"consistent", "highest-ballot", "majority", "repair", "kafka", "generals"} {
		h.teach(name)
	}
}

func TestExtendedAQuestionClosesTheMenuOfTheSite(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	h := newPhoneHall(t)
	p := h.phones[0]
	p.Click("#site-menu-toggle summary")
	p.WaitFor("#site-menu")
	h.teach("majority")
	if Eval[bool](p, `document.querySelector("#site-menu-toggle").open`) {
		t.Error("the menu is still open")
	}
}
