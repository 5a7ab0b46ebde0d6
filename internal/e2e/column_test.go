package e2e

import (
	"fmt"
	"testing"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// columnRun has an election at once. It has no clients, so that a request raises a notice and changes nothing else.
const columnRun = "nodes 5\nclients 0\nat 1ms timeout n2\n"

// obstructions lists the enabled controls that stay clipped or covered however the visitor scrolls, and the parts that
// are too low to work with.
const obstructions = `(() => {
	const shown = selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility({visibilityProperty: true}));
	const name = e => e ? e.localName + "#" + e.id + "." + e.classList + " " + e.textContent.trim().slice(0, 30) : "the window's edge";
	const found = [];
	for (const [selector, least] of [["#moves .lists", 60], ["#panel", 120], [".why:not([data-brief])", 120], [".why[data-brief]", 60], [".card:has(.answers button) .text", 90]]) {
		found.push(...shown(selector).filter(e => e.offsetHeight < least).map(e => selector + " has " + e.offsetHeight + " px"));
	}
	for (const control of shown(":is(button, select, input):enabled, #app a[href]:not(.skip)")) {
		if (getComputedStyle(control).pointerEvents === "none") continue;
		const ancestors = [];
		for (let e = control.parentElement; e; e = e.parentElement) ancestors.push([e, e.scrollLeft, e.scrollTop]);
		control.scrollIntoView({block: "center", inline: "center", behavior: "instant"});
		for (const [e, x, y] of ancestors) {
			if (!/auto|scroll/.test(getComputedStyle(e).overflow)) e.scrollTo(x, y); // only a script can scroll it
		}
		const {left, top, width, height} = control.getClientRects()[0];
		const hits = [0.25, 0.75].map(part => document.elementFromPoint(left + part * width, top + part * height));
		// A line of the events has a button of its own on it.
		const cover = hits.find(e => !control.contains(e) && !e?.matches(".line + .to-go"));
		if (cover !== undefined) found.push(name(control) + " is behind " + name(cover));
		for (const [e, x, y] of ancestors) e.scrollTo(x, y);
	}
	return found;
})()`

// checkColumn looks for obstructions at three sizes and with each panel, without and with a notice.
func (p *Page) checkColumn(state string) {
	p.t.Helper()
	p.activate(`#fold-timeline[aria-expanded="false"]`)
	for _, hasNotice := range []bool{false, true} {
		if hasNotice {
			p.Press("r")
			p.WaitText("#notices", "no clients")
			p.Wait(`document.querySelector('.notice[data-kind="wrong"]').dispatchEvent(new Event("mouseenter"))`) // it does not fade
		}
		for _, size := range [][2]int{{390, 664}, {1366, 650}, {1440, 900}} {
			p.Size(size[0], size[1])
			p.settle()
			p.checkPanels(fmt.Sprintf("%s, notice %t, at %v", state, hasNotice, size))
		}
	}
	p.activate(`.notice[data-kind="wrong"] .i-close`)
	p.Wait(`!document.querySelector('.notice[data-kind="wrong"]')`)
}

// activate clicks a control without moving the pointer, and reports whether the page shows that control.
func (p *Page) activate(selector string) bool {
	isShown := Eval[bool](p, `(e => !!e?.checkVisibility() && (e.click(), true))(document.querySelector(`+quote(selector)+`))`)
	if isShown {
		p.settle()
	}
	return isShown
}

// checkPanels looks for obstructions with each panel that the page offers. It begins and ends at the logs.
func (p *Page) checkPanels(state string) {
	p.t.Helper()
	check := func(panel string) {
		for _, problem := range Eval[[]string](p, obstructions) {
			p.t.Errorf("%s, %s: %s", state, panel, problem)
		}
	}
	p.activate("[data-sheet-up] #tab-logs") // lowers a phone's sheet
	check("at first")
	p.activate("#sheet-up")
	for _, panel := range []string{"#tab-events", "#tab-state", "#tab-rules", "#page-go", "#tab-settings", "#tab-logs"} {
		if !p.activate(panel) {
			continue
		}
		if panel == "#page-go" {
			p.WaitFor(".go pre")
		}
		check(panel)
	}
}

// TestExtendedNothingInTheWay combines a class, its question, manual delivery, a notice and the panels.
func TestExtendedNothingInTheWay(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	t.Run("alone", func(t *testing.T) {
		p := New(t, Serve(t))
		p.keep(columnRun, "2000000", "2000000", "no")
		p.Go("/")
		p.Wait(drawn)
		p.checkColumn("automatic")
		p.Press("w")
		p.WaitFor("#moves li")
		p.checkColumn("manual")
	})
	t.Run("class", func(t *testing.T) {
		c := newClass(t, columnRun, serve)
		teacher := join(t, c.server, "/r/"+c.room+"#owner="+c.key, "Anna", "watch")
		student := join(t, c.server, "/r/"+c.room, "Ben", "join N1")
		check := func(state, selector string) {
			for who, p := range map[string]*Page{"teacher": teacher, "student": student} {
				p.WaitFor(selector)
				p.activate("#room-close")
				p.checkColumn(who + ", " + state)
			}
		}
		c.do(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayControlNode)})
		c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
		c.do(frame.Conduct{Verb: frame.Play})
		c.until("the room waits for answers", func(v *bot.View) bool { return v.Questions.MillisLeft > 0 })
		c.do(frame.Conduct{Verb: frame.Pause})
		check("question", "#card .answers button")

		teacher.Press("w")
		check("manual after a question", "#app:not(:has(.answers button)) #moves li")
	})
}

func TestExtendedEditAndFastForwardCoverNothing(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(1366, 650)
	p.Go("/")
	p.elect()
	p.pause()
	p.WaitFor("[data-story] #logs-edit")

	// The real label comes and goes with the pace of the run.
	p.Wait(`(document.querySelector(".scrub").insertAdjacentHTML("beforeend", '<p class="skipping">Label</p>'), true)`)
	top := func(selector string) float64 {
		return Eval[float64](p, `document.querySelector(`+quote(selector)+`).getBoundingClientRect().top`)
	}
	if above := top(".time") - top(".skipping"); above > 0 {
		t.Errorf("the fast-forward label reaches %v pixels into the notices", above)
	}

	const buttonHeight, headerMargin = 24, 4 // the logs draw nothing in that margin
	if overlap := top("#logs-edit") + buttonHeight - top("#logs") - headerMargin; overlap > 0 {
		t.Errorf("Edit covers %v pixels of the header of the logs", overlap)
	}
}
