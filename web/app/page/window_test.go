package page_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/vugu/vugu"

	"parley/live/frame"
	"parley/web/app/classroom"
	"parley/web/app/components"
	"parley/web/app/components/panels"
	"parley/web/app/jobs"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scrubber"
	"parley/web/render/picture/timeline"
)

// window does for a page what package browser does: it renders the real templates, paints the scene, and keeps a
// history. Whatever takes time in a browser waits in a pipe of the internet.
type window struct {
	pagetest.Platform
	internet   *internet
	page       *page.Page
	figure     embedded // nil unless the page is in an article
	storage    pagetest.Storage
	workers    []*webWorker
	invariants *pipe // the answers of the browser and the server

	history *pagetest.History

	checkedTexts map[string]bool
	buildEnv     *vugu.BuildEnv
	screen       components.Screen
	controls     []control      // of the last render
	situation    page.Situation // of the last render
	surfaces     [2]surfaces
	scrubber     scrubber.Scrubber
}

// embedded is a figure, or a lesson in an article.
type embedded interface {
	Report()
	Command(name, value string)
}

// control is a handler of an element that is not disabled.
type control struct {
	element *vugu.VGNode
	vugu.DOMEventHandlerSpec
}

// kind is the same for the rows of a list, and differs between other controls.
func (c control) kind() string {
	return fmt.Sprint(reflect.ValueOf(c.Func).Pointer(), attribute(c.element, "data-act"))
}

// surfaces are the painters of a side, with the scene that they have drawn last.
type surfaces struct {
	ring      cluster.Picture
	logs      logs.Logs
	timeline  timeline.Timeline
	scene     view.Scene
	forkCount int
}

const surfaceWidth, surfaceHeight = 600, 300

// newWindow returns a window whose page has not started.
func (n *internet) newWindow(address string) *window {
	w := &window{internet: n, storage: pagetest.Storage{}, invariants: n.newPipe(), history: pagetest.NewHistory(address)}
	w.checkedTexts = map[string]bool{}
	w.EngineFiles = pagetest.EngineFiles{Given: map[uint64]pagetest.NamedFile{}, Kept: map[uint64]pagetest.NamedFile{}}
	for i := range 3 { // two sides, and one for searches
		w.workers = append(w.workers, n.newWorker(func(f frame.Frame, request uint32) { w.page.Receive(i, f, request) }))
	}
	w.workers[jobs.FirstWorker].commandsLeft = 6 // searches take long
	return w
}

// newPage replaces the page and its workers.
func (w *window) newPage() {
	var ports []player.Port
	for _, worker := range w.workers {
		worker.Stop()
		worker.lastRequest = 0
		ports = append(ports, worker)
	}
	*w.invariants = nil
	w.page, w.controls, w.surfaces = page.New(ports, w.storage), nil, [2]surfaces{}
	w.page.Narrow = w.internet.below(3) == 0
	w.buildEnv, _ = vugu.NewBuildEnv()
	w.workers[0].Restart()
}

// load loads the page at the current address.
func (w *window) load() {
	w.newPage()
	w.page.SetPlatform(w)
	w.history.Load(w.page)
}

// navigate is Back for -1, and Forward for 1.
func (w *window) navigate(by int) { w.history.Go(w.page, by) }

func (w *window) ShowAddress(address string) { w.history.Show(address) }
func (w *window) AddEntry(address string)    { w.history.Add(w.page, address) }

func (w *window) Reload() { w.invariants.add(w.load) }

func (w *window) Copy(_ string, done func(ok bool)) {
	w.invariants.add(func() { done(w.internet.below(5) > 0) })
}
func (w *window) CopyQRCode(text string, done func(bool)) { w.Copy(text, done) }
func (w *window) Shorten(_ string, done func(id, why string)) {
	w.invariants.add(func() { done("abcdefghijk", "") })
}
func (w *window) FetchSites(done func([]string, bool)) {
	w.invariants.add(func() { w.Platform.FetchSites(done) })
}
func (w *window) FetchLesson(name string, done func(files, why string)) {
	w.invariants.add(func() { w.Platform.FetchLesson(name, done) })
}
func (w *window) ExportFile(_ [][]byte, _ share.ExportRequest, done func(why string)) {
	w.invariants.add(func() { done("") })
}
func (w *window) FindEngine(digest uint64, done func(name string)) {
	w.invariants.add(func() { w.Platform.FindEngine(digest, done) })
}
func (w *window) FetchExampleEngine(done func(name string, file []byte)) {
	w.invariants.add(func() { w.Platform.FetchExampleEngine(done) })
}

func (w *window) CreateRoom(script, _ string, done func(classroom.CreatedRoom)) {
	w.invariants.add(func() {
		if r, err := w.internet.createRoom(script); err != nil {
			done(classroom.CreatedRoom{Problem: err.Error()})
		} else {
			done(classroom.CreatedRoom{ID: r.id, OwnerKey: r.key})
		}
	})
}

func (w *window) HostRoom(script string, done func(classroom.CreatedRoom)) {
	w.CreateRoom(script, "", done)
}

// render builds the templates, collects their controls, checks their texts, and paints.
func (w *window) render() {
	w.screen, w.controls = components.Show(w.page), nil
	w.situation = w.page.Situation()
	results := w.buildEnv.RunBuild(&w.screen)
	ids := map[string]bool{}
	var visit func(n *vugu.VGNode)
	visit = func(n *vugu.VGNode) {
		if n.Component != nil {
			for _, out := range results.ResultFor(n.Component).Out {
				visit(out)
			}
			return
		}
		w.checkElement(n, ids)
		if hasAttribute(n, "disabled") || hasAttribute(n, "hidden") || w.isHiddenByStyle(n) {
			return
		}
		for _, handler := range n.DOMEventHandlerSpecList {
			w.controls = append(w.controls, control{n, handler})
		}
		for child := n.FirstChild; child != nil; child = child.NextSibling {
			visit(child)
		}
	}
	visit(&vugu.VGNode{Component: &w.screen})
	if w.figure != nil {
		w.figure.Report()
	} else if w.page.HasNoAddress() {
		w.ShowAddress("")
	}
	if !w.page.Player.IsPlaying() {
		w.page.Store.SaveRun()
	}
	w.paint()
}

// isHiddenByStyle repeats the rules of lesson.css, embed.css and page.css that hide controls. It looks at the ID, the
// classes and data-act.
func (w *window) isHiddenByStyle(n *vugu.VGNode) bool {
	hidden := ""
	if w.screen.Mode != "" {
		hidden += "algorithm system compare rules-off origin room roombar drawer time why tabs looks hunt replay "
		hidden += "new scenarios branches inspect "
	}
	if w.screen.Mode == "lesson" {
		hidden += "acts pop invite "
	}
	if w.page.Course.Practice() != nil {
		hidden += "tools surface stagebar "
	}
	if w.page.Figure() != nil {
		hidden += "top drawer tabs invite titled more "
	}
	if !w.page.Player.IsComparing() {
		hidden += "looks "
	}
	names := strings.Fields(attribute(n, "id") + " " + attribute(n, "class") + " " + attribute(n, "data-act"))
	return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(" "+hidden, " "+name+" ") })
}

// checkElement panics if an ID is used twice, or if a text is one that no visitor should see.
func (w *window) checkElement(n *vugu.VGNode, ids map[string]bool) {
	if id := attribute(n, "id"); id != "" {
		if ids[id] {
			panic("two elements have the ID " + id)
		}
		ids[id] = true
	}
	for _, text := range []string{content(n), attribute(n, "title"), attribute(n, "aria-label")} {
		if w.checkedTexts[text] {
			continue
		}
		w.checkedTexts[text] = true
		if unfinishedText.MatchString(text) {
			panic("an unfinished text: " + text)
		}
		if signOfABug.MatchString(text) {
			panic("the page says: " + text)
		}
	}
}

func (w *window) paint() {
	p := w.page
	lacksRun := slices.ContainsFunc(p.Player.Sides, func(s *player.Side) bool { return !s.HasRun() })
	if phase := p.Player.Phase(); lacksRun || phase == player.Opening || phase == player.Waiting {
		return
	}
	var list display.List
	list.Begin()
	milestones := panels.Milestones(p.Workspace)
	for i, side := range p.Player.Sides {
		s := &w.surfaces[i]
		s.scene, s.forkCount = p.Scene(side), side.Run.Forks()
		if s.timeline.EventIndex == nil {
			s.timeline.EventIndex = new(timeline.EventIndex)
		}
		s.ring.Seats, s.timeline.Milestones = components.SeatStatuses(p), milestones[i]
		s.ring.Draw(&list, surfaceWidth, surfaceHeight, &s.scene)
		s.logs.Draw(&list, surfaceWidth, surfaceHeight, &s.scene)
		s.timeline.Draw(&list, surfaceWidth, surfaceHeight, &s.scene)
	}
	w.scrubber.OtherRuns = nil
	for _, side := range p.Player.Sides[1:] {
		w.scrubber.OtherRuns = append(w.scrubber.OtherRuns, &side.Run)
	}
	w.scrubber.Markers = p.Player.Markers
	w.scrubber.Draw(&list, surfaceWidth, 40, &w.surfaces[0].scene)
}

// isDrawn reports whether the pointer can find something on the surfaces.
func (s *surfaces) isDrawn() bool { return s.scene.Run != nil && s.scene.Run.Forks() == s.forkCount }

func hasAttribute(n *vugu.VGNode, name string) bool {
	return slices.ContainsFunc(n.Attr, func(a vugu.VGAttribute) bool { return a.Key == name })
}

func attribute(n *vugu.VGNode, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// content returns the text that a template has put into an element with vg-content.
func content(n *vugu.VGNode) string {
	if n.InnerHTML == nil {
		return ""
	}
	return *n.InnerHTML
}
