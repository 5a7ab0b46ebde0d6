package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/chromedp/chromedp"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
	lessons "parley/web/lesson"
)

// smallPhones are the smallest screens on which every question can be answered.
var smallPhones = [][2]int{shortPhone, {640, 320}, {320, 568}}

// becomePhone sets the size of the window, and turns on touch, which Size turns off.
func (p *Page) becomePhone(size [2]int) {
	p.t.Helper()
	p.do("become a phone", chromedp.EmulateViewport(int64(size[0]), int64(size[1]), chromedp.EmulateTouch))
}

// hiddenAnswers lists the answers that are covered or cut off.
const hiddenAnswers = `[...document.querySelectorAll("#card .answers button")].filter(e => {
	const {left, right, top, bottom} = e.getBoundingClientRect();
	return ![left + 8, right - 8].every(x => [top + 2, bottom - 2].every(y => e.contains(document.elementFromPoint(x, y))));
}).map(e => e.innerText)`

// illegibleViews is a function that lists what can't be read in the pictures of a step.
const illegibleViews = `async (nodeCount, needsLogs) => {
	for (let i = 0; i < 2; i++) await new Promise(requestAnimationFrame);
	const faults = [], box = e => e.getBoundingClientRect();
	const [ring, board, logs, options] = ["#ring", "#board", "#logs", ".stagebar[data-fixed]"].map(s => document.querySelector(s));
	const isShown = e => e?.checkVisibility({visibilityProperty: true}) && box(e).height > 20;
	const isWhole = e => [box(e).top + 2, box(e).bottom - 2].every(y => e.contains(document.elementFromPoint(box(e).left + 30, y)));

	if (![ring, board, logs].some(isShown)) faults.push("no picture");
	if (options && !board && !isShown(options)) faults.push("no options");
	for (const option of options?.querySelectorAll("span") ?? []) {
		if (option.scrollWidth > option.clientWidth) faults.push("cut off: " + option.innerText);
	}
	if (needsLogs && !isShown(logs)) faults.push("no logs");
	const indexesHeight = 20, rowHeight = 17, nameHeight = 10;
	if (isShown(logs) && !(isWhole(logs) && box(logs).height >= indexesHeight + nodeCount * rowHeight)) {
		faults.push("logs from " + Math.round(box(logs).top) + " to " + Math.round(box(logs).bottom));
	}

	// A disc holds its name without shrinking it, and overlaps no other disc.
	const discs = !isShown(ring) ? [] : [...ring.querySelectorAll("[data-node]")].flatMap(node => {
		const disc = node.querySelectorAll("circle")[1], name = ring.querySelector("[data-testid=labels-" + node.dataset.node + "] text");
		return disc && name ? [{name, r: box(disc).width / 2, x: (box(disc).left + box(disc).right) / 2, y: (box(disc).top + box(disc).bottom) / 2}] : [];
	});
	for (const a of discs) {
		const {width, height} = box(a.name);
		const overlaps = discs.some(b => b !== a && Math.hypot(a.x - b.x, a.y - b.y) < a.r + b.r);
		if (height < nameHeight || 2 * a.r < width || overlaps) faults.push(a.name.textContent + " in " + Math.round(box(ring).height) + "px");
	}
	return faults;
}`

// expectLegibleViews checks the pictures of a question on each of the small phones, in their order.
func (p *Page) expectLegibleViews(where string, step lessons.Step, files lessons.Files) {
	p.t.Helper()
	nodeCount := 5
	if m := regexp.MustCompile(`(?m)^nodes (\d+)`).FindStringSubmatch(files[step.Run+".txt"]); m != nil {
		nodeCount, _ = strconv.Atoi(m[1])
	}
	shows := func(panel string) bool { return slices.Contains(step.VisiblePanels, panel) }
	needsLogs := shows(lessons.LargeLogs) || shows("logs") && step.Pointer.Entry != 0

	for _, size := range smallPhones {
		p.Size(size[0], size[1])
		if faults := Eval[[]string](p, fmt.Sprintf("(%s)(%d, %t)", illegibleViews, nodeCount, needsLogs)); len(faults) > 0 {
			p.t.Errorf("%s at %v: %q", where, size, faults)
		}
	}
}

// newPhoneHall returns a class with a student who runs a node on a phone, in a language.
func newPhoneHall(t *testing.T, language string) *hall {
	h := &hall{class: newClass(t, "nodes 3\n", serve), checksSideways: true}
	h.student = bot.Join(bot.Config{URL: h.server.URL, Room: h.room, Name: "Student A"})
	t.Cleanup(h.student.Leave)
	h.phones = []*Page{join(t, h.server, "/r/"+h.room+"?lang="+language, "Student B", "join")}
	h.phones[0].Size(360, 640)
	h.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	return h
}

// lookAtPhones checks the phones at an open question, and lets them answer it.
func (h *hall) lookAtPhones(what string, step lessons.Step, files lessons.Files) {
	for _, p := range h.phones {
		p.WaitFor(`#card .answers:not(:has([data-state="right"], [aria-pressed="true"])) button`)
		p.expectLegibleViews(what, step, files)
		if hidden := Eval[[]string](p, hiddenAnswers); len(hidden) > 0 { // on the last and narrowest of smallPhones
			h.t.Errorf("%s: the phone hides %.60q", what, hidden)
		}
		if h.checksSideways {
			p.becomePhone([2]int{640, 320})
			p.expectWhole(what, "#card .answers button")
			p.expectCues(what)
		}
		p.Click("#card .answers button")
	}
}

// These lessons have small and large logs, options, and the longest answers.
// TestExtendedProjectorShowsEveryQuestion has an English phone that only watches.
func TestExtendedPhonesShowThePictureAndEveryAnswer(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	h := newPhoneHall(t, "zh")
	for _, name := range []string{"majority", "repair", "generals"} {
		h.teach(name)
	}
}

// In English, this lesson has three answers below a long text.
func TestExtendedASidewaysPhoneShowsEveryAnswer(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	newPhoneHall(t, "en").teach("repair")
}

func TestExtendedAQuestionClosesTheMenuOfTheSite(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	h := newPhoneHall(t, "en")
	p := h.phones[0]
	p.Click("#site-menu-toggle summary")
	p.WaitFor("#site-menu")
	h.teach("majority")
	if Eval[bool](p, `document.querySelector("#site-menu-toggle").open`) {
		t.Error("the menu is still open")
	}
}
