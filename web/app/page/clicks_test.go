package page_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/vugu/vugu"

	"parley/cmd/parley/wasmhost"
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/plugin"
	"parley/internal/tier"
	"parley/web/app/classroom"
	"parley/web/app/figure"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// unfinishedText matches the key of a missing text, and a placeholder without a value.
var unfinishedText = regexp.MustCompile(`‹[a-z]+\.|\{[a-z0-9]+\}`)

// signOfABug matches what the page says when it disagrees with its worker, or has sent a wrong line of a script.
var signOfABug = regexp.MustCompile(`ignored a message|another run than the room|is missing$|name a message by`)

// Impatient visitors use every control of the real templates: in the playground, in lessons, in figures, and
// together in rooms. They do not wait for answers or for the next render, and their workers and connections fail. No page
// may panic, show an unfinished text, or wait without an end.
//
// PARLEY_SEEDS=100-200 chooses other visitors.
func TestImpatientVisitors(t *testing.T) {
	first, end, steps := 0, len(beginnings), 100
	if tier.Soak.Enabled() {
		end, steps = tier.Scaled(t, end, 400), 300
	}
	_, _ = fmt.Sscanf(os.Getenv("PARLEY_SEEDS"), "%d-%d", &first, &end)
	for seed := first; seed < end; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			v := &crowd{useCounts: map[string]int{}, internet: &internet{t: t, random: consensus.Rand(consensus.Mix(uint64(seed)))}}
			defer func() {
				if p := recover(); p != nil {
					t.Errorf("%v\n%s\nafter: %s", p, debug.Stack(), strings.Join(v.log, "\n"))
				}
			}()
			v.findFiles()
			beginnings[seed%len(beginnings)](v)
			for range steps {
				v.step()
			}
			v.checkNothingHangs()
		})
	}
}

// crowd holds the windows of one test.
type crowd struct {
	*internet
	windows   []*window
	log       []string
	useCounts map[string]int // by control.kind
}

func (v *crowd) note(w *window, what ...any) {
	v.log = append(v.log, fmt.Sprint(slices.Index(v.windows, w), " in phase ", w.page.Player.Phase(), ": ", what))
}

// findFiles lets the workers find the files of plugins that their pages have sent.
func (v *crowd) findFiles() {
	before := catalog.FindFile
	v.t.Cleanup(func() { catalog.FindFile = before })
	catalog.FindFile = func(digest uint64) (plugin.Runtime, []byte) {
		for _, w := range v.windows {
			if file, ok := w.Given[digest]; ok {
				return wasmhost.Runtime{}, file.Content
			}
		}
		return nil, nil
	}
}

func (v *crowd) open(address string) *window {
	w := v.newWindow(address)
	v.windows = append(v.windows, w)
	w.load()
	v.note(w, "opens", address)
	return w
}

// beginnings open the windows of a test.
var beginnings = []func(v *crowd){
	func(v *crowd) { v.open("") },
	func(v *crowd) { v.open(v.anyScenario()) },
	func(v *crowd) { v.open("learn/" + v.anyLessonStep()) },
	func(v *crowd) { v.open("practice/raft") },
	(*crowd).openFigure,
	(*crowd).openFramedLesson,
	func(v *crowd) { v.openClass("") },
	func(v *crowd) { v.openClass(classroom.NextLessonPrefix + v.anyLesson()) },
}

func (v *crowd) anyScenario() string { return "s=" + anyOf(v.internet, library.All()).Name }

func (v *crowd) anyLesson() string {
	all, _ := pagetest.AllLessons()
	return anyOf(v.internet, slices.Sorted(maps.Keys(all)))
}

// anyLessonStep returns the name of a lesson with a step, which may be beyond its end.
func (v *crowd) anyLessonStep() string { return v.anyLesson() + "/" + strconv.Itoa(1+v.below(10)) }

func (v *crowd) openFigure() {
	w := v.newWindow("")
	v.windows = append(v.windows, w)
	w.newPage()
	look := snippet.Look{
		View: v.anyWord("ring ring,logs,timeline,feed,inspector,pseudocode"), Mode: v.anyWord("watch play play"),
		T: anyOf(v.internet, []string{"", "", "e20", "m1", "300ms"}), Loop: anyOf(v.internet, []string{"", "1"}),
	}
	address := v.anyScenario()
	w.figure = figure.Enter(w.page.Workspace, address, look, func(figure.Message) {})
	v.note(w, "opens a figure", address, look)
}

func (v *crowd) openFramedLesson() {
	w := v.newWindow("")
	v.windows = append(v.windows, w)
	w.newPage()
	w.page.SetPlatform(w)
	name := v.anyLessonStep()
	w.figure = w.page.Course.EnterFramedLesson(name, "", func(figure.Message) {})
	v.note(w, "opens a lesson in an article", name)
}

// openClass brings an owner, two guests, and a projector or a second owner into a room. Unless next is "", the owner
// loads that run and starts it.
func (v *crowd) openClass(next string) {
	r, err := v.createRoom("nodes 3\nclients 1\n")
	if err != nil {
		v.t.Fatal(err)
	}
	for _, suffix := range []string{"#owner=" + r.key, "", "", v.anyWord("#wall #owner=" + r.key)} {
		w := v.open("r/" + r.id + suffix)
		v.settle(2)
		w.page.Classroom.Dialog.Name.Edit("Name " + strconv.Itoa(len(v.windows)))
		w.page.Classroom.Dialog.JoinRoom(suffix == "")
		v.settle(2)
	}
	if teacher := v.windows[0]; next != "" {
		v.note(teacher, "loads", next)
		teacher.page.Classroom.LoadNextRun(next)
		v.settle(5)
		teacher.page.Classroom.Room().SetPlaying(true)
	}
}

func (v *crowd) anyWord(words string) string { return anyOf(v.internet, strings.Fields(words)) }

// settle lets some animation frames of 0.1 s pass, and delivers what is sent meanwhile.
func (v *crowd) settle(frames int) {
	for range frames {
		v.deliver(60)
		v.advance(second / 10)
		for _, w := range v.windows {
			w.page.Tick(second / 10)
		}
	}
	v.deliver(60)
}

// step lets one visitor do something. Then some or all messages arrive, and the page usually renders.
func (v *crowd) step() {
	w := v.windows[max(0, v.below(len(v.windows)+1)-1)] // the first one does most
	if v.below(5) > 0 {
		w.render()
	}
	switch v.below(4) {
	case 0:
		v.deliver(v.below(4)) // the controls are older than the page now
	case 1:
		w.page.Tick(second / 60)
	}
	switch n := v.below(100); {
	case n < 62:
		v.useControl(w)
	case n < 78:
		v.pressKey(w)
	case n < 92:
		v.point(w)
	case n < 97:
		v.note(w, "waits")
		v.settle(v.below(60))
	case w.figure != nil:
		v.commandFigure(w)
	default:
		v.useBrowser(w)
	}
	if v.below(3) > 0 {
		v.settle(v.below(3))
	} else {
		v.deliver(v.below(5))
	}
}

// useControl prefers handlers that were seldom used, so that those of a dialog are not lost among a hundred others.
func (v *crowd) useControl(w *window) {
	if len(w.controls) == 0 || w.situation != w.page.Situation() {
		return
	}
	c := anyOf(v.internet, w.controls)
	for range v.below(8) {
		if other := anyOf(v.internet, w.controls); v.useCounts[other.kind()] < v.useCounts[c.kind()] {
			c = other
		}
	}
	v.useCounts[c.kind()]++
	if c.element.Data == "select" && len(optionValues(c.element)) == 0 {
		return
	}
	value := v.valueFor(c.element)
	v.note(w, c.EventType, c.element.Data, cmp.Or(attribute(c.element, "id"), attribute(c.element, "aria-label")), attribute(c.element, "data-act"), attribute(c.element, "title"), content(c.element), value)
	target := map[string]any{"value": value, "checked": v.below(2) == 0, "clientWidth": 300.0}
	c.Func(vugu.NewDOMEvent(nil, map[string]any{"target": target, "offsetX": float64(v.below(300)), "offsetY": float64(v.below(100))}))
}

var typedTexts = []string{"", " ", "0", "1", "3", "7", "-1", "99999999999999999999", "20ms", "x", "set x 1", "Anna", "é\"<b>", strings.Repeat("long ", 80)}

// valueFor returns a value that a visitor can give to a field.
func (v *crowd) valueFor(field *vugu.VGNode) string {
	if attribute(field, "type") == "range" {
		low, _ := strconv.Atoi(attribute(field, "min"))
		high, _ := strconv.Atoi(attribute(field, "max"))
		return strconv.Itoa(low + v.below(max(high-low, 0)+1))
	}
	if values := optionValues(field); len(values) > 0 {
		return anyOf(v.internet, values)
	}
	if field.Data == "input" || field.Data == "textarea" {
		return anyOf(v.internet, typedTexts)
	}
	return ""
}

func optionValues(n *vugu.VGNode) (values []string) {
	for child := n.FirstChild; child != nil; child = child.NextSibling {
		if child.Data == "option" && !hasAttribute(child, "disabled") {
			values = append(values, attribute(child, "value"))
		}
		values = append(values, optionValues(child)...)
	}
	return values
}

func (v *crowd) pressKey(w *window) {
	name := v.anyWord("Space ArrowRight ArrowLeft End Home PageDown PageUp + - 1 2 3 5 9 c t r x p h m d z y n s Escape Escape ? Enter Tab")
	v.note(w, "presses", name)
	w.page.PressKey(page.Key{Name: strings.Replace(name, "Space", " ", 1), Shift: v.below(4) == 0})
}

// point hovers over a surface, and may click.
func (v *crowd) point(w *window) {
	side := v.below(4) / 3
	s := &w.surfaces[side]
	if !s.isDrawn() {
		return
	}
	const reach = 40
	at := display.Point{X: float64(v.below(surfaceWidth)), Y: float64(v.below(surfaceHeight))}
	var pick view.Pick
	switch v.below(6) {
	case 0:
		if side == 0 {
			v.note(w, "seeks")
			w.page.Playback.JumpTo(w.scrubber.MomentAt(at.X, &s.scene))
		}
		return
	case 1:
		pick = s.logs.Pick(at, &s.scene)
		s.logs.TooltipAt(at, surfaceWidth, surfaceHeight, &s.scene)
	case 2:
		pick = s.timeline.Pick(at, reach, &s.scene)
	default:
		at.X = surfaceWidth/2 + (at.X-surfaceWidth/2)/2
		pick = s.ring.Pick(at, reach, surfaceWidth, surfaceHeight, &s.scene)
		s.ring.TooltipAt(at, surfaceWidth, surfaceHeight, &s.scene)
	}
	v.note(w, "points", side, pick)
	w.page.Selection.HoverOnSide(side, pick)
	if v.below(4) > 0 {
		w.page.Selection.ChooseOnSide(side, pick, at.X, at.Y)
	}
}

func (v *crowd) commandFigure(w *window) {
	name, value, _ := strings.Cut(anyOf(v.internet, []string{"play", "pause", "seek 1s", "seek e30", "seek m2", "step -5", "act crash n1", "link"}), " ")
	v.note(w, "commands", name, value)
	w.figure.Command(name, value)
}

// useBrowser does something outside of the page.
func (v *crowd) useBrowser(w *window) {
	what := v.anyWord("back back forward reload scenario lesson script file engine resize lose-worker lose-socket")
	v.note(w, what)
	switch what {
	case "back":
		w.navigate(-1)
	case "forward":
		w.navigate(1)
	case "reload":
		w.page.Store.SaveRun()
		w.load()
	case "scenario", "lesson":
		address := map[string]string{"scenario": v.anyScenario(), "lesson": "learn/" + v.anyLessonStep()}[what]
		w.history.Type(w.page, address)
	case "script":
		w.page.OpenText(anyOf(v.internet, []string{"nodes 1\n", "engine synod\n", "engine tendermint\nnodes 4\n", "wrong"}))
	case "file":
		w.page.OpenFile(anyOf(v.internet, []string{"nodes 3\n", "some notes\n", `{"kind":"begin"}`}))
	case "engine":
		w.page.EngineDialog.OpenFile("mine.wasm", pagetest.Build('a'))
	case "resize":
		w.page.Narrow = !w.page.Narrow
	case "lose-worker":
		if i := v.below(len(w.workers)); w.workers[i].Worker != nil {
			w.workers[i].Stop()
			w.page.LoseWorker(i, "stopped")
		}
	case "lose-socket":
		w.workers[0].breakSocket()
	}
}

// checkNothingHangs checks that each page shows a run after a while, or else says why not.
func (v *crowd) checkNothingHangs() {
	for _, w := range v.windows {
		isLoading := func() bool {
			p := w.page
			waitsForVisitor := p.EngineDialog.Open || p.Classroom.Room() != nil && p.Classroom.Dialog.Open
			return (p.Player.Phase() == player.Waiting || p.Player.Phase() == player.Opening) && !waitsForVisitor
		}
		for frames := 0; isLoading(); frames++ {
			if frames == 600 {
				panic(fmt.Sprintf("window %d is still loading after a minute: phase %d, mode %T", slices.Index(v.windows, w), w.page.Player.Phase(), w.page.Mode))
			}
			v.settle(1)
		}
		w.render()
	}
}

// The run of a room cannot go on without the room. So it must not stay when the address leads to a lesson that is missing.
func TestAMissingLessonLeavesNoRunOfARoom(t *testing.T) {
	v := &crowd{internet: &internet{t: t}}
	v.openClass(classroom.NextSameRun)
	v.settle(10)
	p := v.windows[1].page
	p.RestoreHistoryEntry("learn/missing", nil)
	v.settle(10)
	p.Course.Lesson().OpenPlayground()
	p.ToggleCompare()
	v.checkNothingHangs()
}
