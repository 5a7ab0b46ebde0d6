package e2e

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// answersWithin is how long a page may need to answer a visitor.
const answersWithin = 20 * time.Second

// shortVisit and longVisit are numbers of actions.
const (
	shortVisit = 40
	longVisit  = 400
)

// places are where visitors begin, and homes the addresses of all but a room.
var (
	places = []string{"front", "lesson", "compare", "figure", "room", "pages"}
	homes  = map[string][]string{
		"front":   {"/", "/", "/#s=raft-figure-8", "/#s=multipaxos-gap", "/s/primary-backup-two-primaries"},
		"lesson":  {"/learn/leader-election", "/learn/leader-crash/2", "/learn/paxos-duel", "/learn/two-holders", "/learn/all-candidates", "/learn"},
		"compare": {"/"},
		"figure":  {"/example.html"},
		"pages":   {"/learn/glossary", "/why", "/why/two-leaders", "/why/zh/cloudflare", "/experiments", "/experiments/my-timeout", "/papers"},
	}
)

// TestExtendedVisitors lets visitors do anything at all: they click, type, drag, go back, reload and so on, by a
// seed, among what can be seen. It fails when a page crashes, writes an error to its console, or no longer
// answers.
//
// There are three short visits with a fixed seed. In the soak tier there are long visits for two minutes times
// PARLEY_SCALE, whose seeds count up from RAPID_SEED:
//
//	PARLEY_TESTS=soak PARLEY_SCALE=30 RAPID_SEED=7 go test -v -run TestExtendedVisitors -timeout 2h ./internal/e2e
//
// With -v it prints each action. PARLEY_VISIT repeats a visit that failed, by its place, device, seed and number
// of actions:
//
//	PARLEY_TESTS=extended PARLEY_VISIT="front laptop 17 400" go test -v -run TestExtendedVisitors ./internal/e2e
func TestExtendedVisitors(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	if asked := os.Getenv("PARLEY_VISIT"); asked != "" {
		var v visit
		if _, err := fmt.Sscan(asked, &v.place, &v.device, &v.seed, &v.actions); err != nil {
			t.Fatalf("PARLEY_VISIT=%q: %v", asked, err)
		}
		v.run(t)
		return
	}
	if tier.Soak.Enabled() {
		firstSeed, err := strconv.ParseUint(cmp.Or(os.Getenv("RAPID_SEED"), "1"), 10, 64)
		if err != nil {
			t.Fatalf("RAPID_SEED: %v", err)
		}
		length := tier.Scaled(t, 10*time.Second, 2*time.Minute)
		begin := time.Now()
		var visits atomic.Int64
		for lane := range 2 {
			t.Run(fmt.Sprint(lane), func(t *testing.T) {
				t.Parallel()
				for time.Since(begin) < length {
					i := int(visits.Add(1)) - 1
					v := visit{places[i%len(places)], []string{"laptop", "phone"}[i/len(places)%2], firstSeed + uint64(i), longVisit}
					t.Run(v.String(), v.run)
				}
			})
		}
		return
	}
	for i, place := range []string{"front", "lesson", "room"} {
		v := visit{place, []string{"laptop", "phone"}[i%2], 1, shortVisit}
		t.Run(v.String(), func(t *testing.T) {
			t.Parallel()
			v.run(t)
		})
	}
}

// visit is what one visitor does.
type visit struct {
	place, device string // device is "laptop" or "phone"
	seed          uint64
	actions       int
}

func (v visit) String() string {
	return fmt.Sprint(v.place, " ", v.device, " ", v.seed, " ", v.actions)
}

func (v visit) run(t *testing.T) {
	w := &visitor{t: t, phone: v.device == "phone", dice: rand.New(rand.NewPCG(v.seed, 0))}
	w.open(v.place)
	for n := range v.actions {
		err := w.act()
		if err == nil && (n%100 == 99 || n == v.actions-1) {
			err = w.answers()
		}
		if err != nil {
			t.Errorf("after %d actions: %v\nThe last actions were:\n%s\nRepeat them with PARLEY_VISIT=%q", n+1, err,
				strings.Join(w.did[max(0, len(w.did)-30):], "\n"), v)
			return
		}
	}
}

// visitor does things on one page, or on several in turns.
type visitor struct {
	t       *testing.T
	phone   bool
	dice    *rand.Rand
	windows []window
	page    window // that is used now
	home    string
	did     []string
}

type window struct {
	*Page
	phone bool
}

// stay runs in each document: a visitor does not leave the site, and opens no other tab.
const stay = `window.open = () => null;
addEventListener("click", (event) => {
	const link = event.composedPath().find((e) => e.tagName === "A" && e.href);
	if (link && (link.target === "_blank" || link.origin !== location.origin || link.hasAttribute("download"))) {
		event.preventDefault();
	}
}, true);`

// enter prepares a page for this visitor.
func (w *visitor) enter(p *Page, phone bool) *Page {
	w.t.Helper()
	p.do("stay on the site", chromedp.Steps(
		command(page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: stay}),
		command(page.SetInterceptFileChooserDialog, page.SetInterceptFileChooserDialogParams{Enabled: true})))
	p.Expect("/join?code=") // a wrong code gets a page with the status 404, which Chromium logs as an error
	if phone {
		p.Size(390, 664)
		p.fingers()
	} else {
		p.Size(1366, 650)
	}
	w.windows = append(w.windows, window{p, phone})
	return p
}

// open opens the pages of a place.
func (w *visitor) open(place string) {
	w.t.Helper()
	s := Serve(w.t)
	if place == "room" {
		anna, room := makeRoom(w.t, s)
		ben := w.enter(NewInFullBrowser(w.t, s), w.phone)
		ben.Go(room)
		ben.Type("#room-name", "Ben")
		ben.Click(`#rooming [data-act="join"]`)
		ben.WaitFor(inRoom)
		anna.Click(`#rooming [data-act="start"]`)
		w.enter(anna, false)
		w.home = room
		return
	}
	p := w.enter(NewInFullBrowser(w.t, s), w.phone) // visitors hide their tab
	if len(homes[place]) == 0 {
		w.t.Fatalf("there is no place %q", place)
	}
	w.home = oneOf(w.dice, homes[place])
	p.Go(w.home)
	switch place {
	case "compare":
		p.Wait(ready)
		p.Wait(`document.querySelector("#compare") !== null`)
		Eval[chromedp.Void](p, `document.querySelector("#compare").click()`) // a phone has it in a menu
	case "figure":
		p.Wait(startButton("election"))
		Eval[chromedp.Void](p, startButton("election")+`.click()`)
	}
}

// seen is what visitor.js finds: something at a point of the window.
type seen struct {
	At     string  // the page's address
	Failed string  // how the page's program has failed
	Name   string  // "" for a point where nothing is
	Kind   string  // "field" to type in, or else the element's
	X, Y   float64 // CSS pixels
}

//go:embed visitor.js
var look string

// look returns something that can be seen, or what is wrong with the page.
func (w *visitor) look() (seen, error) {
	ctx, cancel := context.WithTimeout(w.page.Context, answersWithin)
	defer cancel()
	script := fmt.Sprintf("(%s)(%d, %d)", strings.TrimSuffix(look, ";\n"), w.dice.Int32(), w.dice.IntN(3))
	for {
		at, err := chromedp.Run(ctx, chromedp.Evaluate[seen](script, chromedp.EvalAwaitPromise))
		var exception *chromedp.ExceptionError
		switch {
		case errors.As(err, &exception):
			return at, err
		case ctx.Err() != nil:
			return at, errors.New("the page does not answer")
		case err != nil: // the document went away under the question
			continue
		case at.Failed != "":
			return at, errors.New("the page has failed: " + at.Failed)
		}
		if len(w.page.unexpectedFaults()) > 0 {
			return at, errors.New("there is an error on the console")
		}
		return at, nil
	}
}

// gesture is something that a visitor can do.
type gesture struct {
	what string
	do   chromedp.Action[chromedp.Void]
}

// act does one thing, and returns what is wrong with the page.
func (w *visitor) act() error {
	w.page = w.windows[w.dice.IntN(len(w.windows))]
	var at seen
	var all []gesture
	count := 1
	if w.dice.IntN(15) == 0 { // several things at once
		count = 2 + w.dice.IntN(5)
	}
	for range count {
		var err error
		if at, err = w.look(); err != nil {
			return err
		}
		all = append(all, w.choose(at, count > 1))
	}
	var names []string
	for _, g := range all {
		names = append(names, g.what)
	}
	what := strings.Join(names, " | ")
	if len(w.windows) > 1 {
		what = fmt.Sprintf("tab %d: %s", 1+slices.Index(w.windows, w.page), what)
	}
	w.did = append(w.did, what)
	if testing.Verbose() {
		w.t.Log(what)
	}

	// The browser may not answer when the page goes away meanwhile. Whether the page answers, look finds out.
	ctx, cancel := context.WithTimeout(w.page.Context, 5*time.Second)
	defer cancel()
	var busy sync.WaitGroup
	for _, g := range all {
		busy.Go(func() { _ = chromedp.Do(ctx, g.do) })
	}
	busy.Wait()
	return nil
}

// keys are all that mean something on the page, as the browser names them.
var keys = strings.Fields(`Escape Escape Tab Tab Tab Enter Enter Space ArrowLeft ArrowRight ArrowUp ArrowDown Home End PageUp PageDown
	Delete Backspace + - ? 1 2 3 4 5 9 c t r x p h m d z n s`)

var special = map[string]string{
	"Escape": kb.Escape, "Tab": kb.Tab, "Enter": kb.Enter, "Space": " ", "Home": kb.Home, "End": kb.End, "PageUp": kb.PageUp, "PageDown": kb.PageDown,
	"ArrowLeft": kb.ArrowLeft, "ArrowRight": kb.ArrowRight, "ArrowUp": kb.ArrowUp, "ArrowDown": kb.ArrowDown, "Delete": kb.Delete, "Backspace": kb.Backspace,
}

// press presses one of the keys.
func press(key string, options ...chromedp.KeyOption) chromedp.Action[chromedp.Void] {
	return chromedp.KeyEvent(cmp.Or(special[key], key), options...)
}

// writings are what visitors put into fields.
var writings = []string{
	"x", "7", "0", "-1", "1e99", "0.5", "5s", "at 1s crash n1", "request c1: set x 1", "engine raft\nnodes 5\n", "名字 🦊", "e\u0301\u202e\u0000", `<b>"'\`,
	strings.Repeat("long ", 300),
}

// oneOf returns one of a list.
func oneOf[T any](dice *rand.Rand, list []T) T { return list[dice.IntN(len(list))] }

// choose picks the next gesture, which may use an element that was seen. Only gestures of fingers and keys are quick.
func (w *visitor) choose(at seen, quick bool) gesture {
	if !strings.HasPrefix(at.At, w.page.Server.URL) {
		return gesture{"come back from " + at.At, chromedp.Navigate(w.page.Server.URL + w.home)}
	}
	n := w.dice.IntN(100)
	if quick {
		n = w.dice.IntN(80)
	}
	switch {
	case n < 50:
		g := gesture{"click " + at.Name, w.click(at, 1)}
		if at.Kind == "select" {
			n := 1 + w.dice.IntN(4)
			return gesture{fmt.Sprintf("%s and choose %d further down", g.what, n), chromedp.Steps(g.do, chromedp.KeyEvent(strings.Repeat(kb.ArrowDown, n)+kb.Enter))}
		}
		if at.Kind == "field" && w.dice.IntN(4) > 0 {
			text := oneOf(w.dice, writings)
			last := oneOf(w.dice, []string{"Escape", "Enter", "Tab"})
			return gesture{fmt.Sprintf("%s and type %.30q %s", g.what, text, last), chromedp.Steps(g.do, command(input.InsertText, input.InsertTextParams{Text: text}), press(last))}
		}
		return g
	case n < 53:
		return gesture{"double click " + at.Name, chromedp.Steps(w.click(at, 1), w.click(at, 2))}
	case n < 56:
		if w.page.phone {
			return gesture{"hold " + at.Name, chromedp.Steps(finger(start, at.X, at.Y), held, finger(end))}
		}
		return gesture{"right click " + at.Name, chromedp.MouseClickXY(at.X, at.Y, chromedp.ButtonRight)}
	case n < 80:
		key := oneOf(w.dice, keys)
		if w.dice.IntN(10) == 0 {
			return gesture{"press Shift " + key, press(key, chromedp.KeyModifiers(chromedp.ModifierShift))}
		}
		return gesture{"press " + key, press(key)}
	case n < 88:
		x, y := at.X+float64(w.dice.IntN(400)-200), at.Y+float64(w.dice.IntN(200)-100)
		if w.dice.IntN(2) == 0 {
			y = at.Y
		}
		return gesture{fmt.Sprintf("drag %s by %.0f, %.0f", at.Name, x-at.X, y-at.Y), w.drag(at, x, y)}
	case n < 92:
		dx, dy := 0.0, float64(w.dice.IntN(1000)-500)
		if w.dice.IntN(4) == 0 {
			dx, dy = dy, dx
		}
		return gesture{fmt.Sprintf("turn the wheel at %s by %.0f, %.0f", at.Name, dx, dy), chromedp.MouseEvent(chromedp.MouseWheel, at.X, at.Y, func(p *input.DispatchMouseEventParams) {
			p.DeltaX, p.DeltaY = dx, dy
		})}
	case n < 94:
		return gesture{"point at " + at.Name, chromedp.MouseEvent(chromedp.MouseMoved, at.X, at.Y)}
	}
	return w.browse()
}

// browse does something with the browser.
func (w *visitor) browse() gesture {
	script := func(text string) chromedp.Action[chromedp.Void] { // which may end the document
		return chromedp.Evaluate[chromedp.Void]("void setTimeout(() => " + text + ")")
	}
	switch w.dice.IntN(9) {
	case 0:
		return gesture{"go back", script("history.back()")}
	case 1:
		return gesture{"go forward", script("history.forward()")}
	case 2:
		return gesture{"reload", script("location.reload()")}
	case 3:
		return gesture{"open the first page", chromedp.Navigate(w.page.Server.URL + w.home)}
	case 4, 5:
		size := oneOf(w.dice, [][2]int64{{1366, 650}, {1366, 650}, {683, 325}, {1920, 1080}, {1024, 700}, {700, 900}, {320, 480}})
		if w.page.phone {
			size = oneOf(w.dice, [][2]int64{{390, 664}, {390, 664}, {664, 390}, {390, 350}, {320, 480}, {820, 1180}})
		}
		return gesture{fmt.Sprintf("resize to %d × %d", size[0], size[1]), w.page.size(size[0], size[1], oneOf(w.dice, []float64{1, 1, 2, 1.25}))}
	case 6, 7:
		theme := oneOf(w.dice, []string{"light", "dark"})
		return gesture{"prefer a theme that is " + theme, command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}},
		})}
	}
	return gesture{"look at another tab", w.page.hide}
}

// hide opens another tab in front of the page for a moment.
func (p window) hide(ctx context.Context, _ *chromedp.Target) (chromedp.Void, error) {
	focus := func(on bool) error {
		return chromedp.Do(ctx, command(emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: on}))
	}
	if err := focus(false); err != nil {
		return chromedp.Void{}, err
	}
	front, closeFront := chromedp.NewContext(p.Context, chromedp.WithNewWindow(false))
	err := chromedp.Do(front, held)
	closeFront()
	return chromedp.Void{}, errors.Join(err, focus(true))
}

// size sets the size of the window in CSS pixels, and the device pixel ratio.
func (p window) size(width, height int64, scale float64) chromedp.Action[chromedp.Void] {
	options := []chromedp.EmulateViewportOption{chromedp.EmulateScale(scale)}
	if p.phone {
		options = append(options, chromedp.EmulateTouch)
	}
	return chromedp.EmulateViewport(width, height, options...)
}

// click presses what was seen, with a finger or the mouse. count is 2 for the second part of a double click.
func (w *visitor) click(at seen, count int) chromedp.Action[chromedp.Void] {
	if w.page.phone {
		return chromedp.TapXY(at.X, at.Y)
	}
	return chromedp.Steps(chromedp.MouseEvent(chromedp.MouseMoved, at.X, at.Y), chromedp.MouseClickXY(at.X, at.Y, chromedp.ClickCount(count)))
}

// drag moves a finger or the mouse, pressed, from what was seen to a point.
func (w *visitor) drag(at seen, x, y float64) chromedp.Action[chromedp.Void] {
	halfX, halfY := (at.X+x)/2, (at.Y+y)/2
	if w.page.phone {
		return chromedp.Steps(finger(start, at.X, at.Y), finger(move, halfX, halfY), finger(move, x, y), finger(end))
	}
	left := chromedp.ButtonLeft
	return chromedp.Steps(chromedp.MouseEvent(chromedp.MouseMoved, at.X, at.Y), chromedp.MouseEvent(chromedp.MousePressed, at.X, at.Y, left, chromedp.ClickCount(1)),
		chromedp.MouseEvent(chromedp.MouseMoved, halfX, halfY, left), chromedp.MouseEvent(chromedp.MouseMoved, x, y, left),
		chromedp.MouseEvent(chromedp.MouseReleased, x, y, left, chromedp.ClickCount(1)))
}

// What fingers do.
const (
	start = input.DispatchTouchEventTypeTouchStart
	move  = input.DispatchTouchEventTypeTouchMove
	end   = input.DispatchTouchEventTypeTouchEnd
)

// held keeps a finger still long enough for a long press.
var held = chromedp.Evaluate[chromedp.Void](`new Promise(done => setTimeout(done, 600))`, chromedp.EvalAwaitPromise)

// finger puts a finger on the screen or moves it there; without a point, it takes the finger away.
func finger(how input.DispatchTouchEventType, point ...float64) chromedp.Action[chromedp.Void] {
	params := input.DispatchTouchEventParams{Type: how, TouchPoints: []*input.TouchPoint{}}
	if len(point) == 2 {
		params.TouchPoints = append(params.TouchPoints, &input.TouchPoint{X: point[0], Y: point[1]})
	}
	return command(input.DispatchTouchEvent, params)
}

// command is an action that consists of one command to the browser.
func command[P, R any](c cdp.Command[P, R], params P) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
		_, err := cdp.Call(ctx, target, c, params)
		return err
	})
}

// allDrawn is true when the program of each scene in the window, also in figures, has drawn it in its size.
const allDrawn = `(function drawn(root) {
	return [...root.querySelectorAll("*")].every((e) => (!e.shadowRoot || drawn(e.shadowRoot)) &&
		(e.tagName !== "IFRAME" || !e.contentDocument || drawn(e.contentDocument)) &&
		(!e.matches(".scene > svg") || e.getAttribute("viewBox") === "0 0 " + e.clientWidth + " " + e.clientHeight));
})(document)`

// answers gives each window another size, which the program of its page has to react to.
func (w *visitor) answers() error {
	for _, w.page = range w.windows {
		if err := w.answer(); err != nil {
			return err
		}
	}
	return nil
}

func (w *visitor) answer() error {
	if _, err := w.look(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(w.page.Context, answersWithin)
	defer cancel()
	size := map[bool][2]int64{false: {1280, 640}, true: {360, 640}}[w.page.phone]
	if err := chromedp.Do(ctx, w.page.size(size[0], size[1], 1)); err != nil {
		return fmt.Errorf("resize the page: %w", err)
	}
	for ctx.Err() == nil {
		if done, err := chromedp.Run(ctx, chromedp.Evaluate[bool](`new Promise(done => requestAnimationFrame(() => done(`+allDrawn+`)))`, chromedp.EvalAwaitPromise)); err == nil && done {
			return nil
		}
	}
	return errors.New("the page's program does not answer")
}
