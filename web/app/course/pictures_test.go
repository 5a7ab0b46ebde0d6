package course_test

import (
	"flag"
	"fmt"
	"html"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/machine/builtin"
	"parley/consensus/sim/scenario"
	"parley/content"
	"parley/internal/tier"
	"parley/server/site/sitegen"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/texts"
)

var (
	picturesFolder = flag.String("pictures", "", "write the picture of each lesson step into this `folder`, as SVG (needs PARLEY_TESTS=extended)")
	picturesDark   = flag.Bool("dark", false, "use the dark theme for -pictures")
)

// stagePart is a surface of the page, with its place on the stage in pixels.
type stagePart struct {
	name       string
	x, y, w, h float64
}

// lessonStage returns the surfaces of a step as lesson.css lays them out, at 390 × 664 or at 1366 × 650.
func lessonStage(fold workspace.Folds, kind lesson.Kind, isPhone bool) []stagePart {
	w, ring, strip := 956., 546., 182.
	switch {
	case fold.Ring && isPhone && kind == lesson.Do:
		return []stagePart{{"ring", 0, 0, 390, 179}, {"logs", 0, 179, 390, 113}}
	case fold.Ring && isPhone:
		return []stagePart{{"logs", 0, 0, 390, 226}}
	case fold.Ring:
		return []stagePart{{"ring", 0, 0, 382, 546}, {"logs", 382, 13, 573, 533}}
	case !fold.Logs && !isPhone:
		return []stagePart{{"ring", 0, 0, 592, 546}, {"logs", 592, 13, 363, 533}}
	case isPhone && (!fold.Logs || !fold.Timeline || !fold.Panels):
		w, ring, strip = 390, 184, 113
	case isPhone:
		w, ring = 390, 278
	case !fold.Logs || !fold.Timeline || !fold.Panels:
		ring -= strip
	}
	if kind == lesson.Do && !isPhone {
		ring -= 56 // the buttons
	}
	parts := []stagePart{{"ring", 0, 0, w, ring}}
	if !fold.Logs {
		parts = append(parts, stagePart{"logs", 0, ring, w, strip})
	} else if !fold.Timeline {
		parts = append(parts, stagePart{"timeline", 0, ring, w, strip})
	}
	return parts
}

// figureStage returns the surfaces of a question's figure as embed.css lays them out. panels are those beside the ring.
func figureStage(run *view.Run, panels []string, isPhone bool) []stagePart {
	f := scene.FigureOf(run, nil, strings.Join(append([]string{"ring"}, panels...), ","), false /* canAct */)
	width := 640
	if isPhone {
		width = 358
	}
	w, h := f.RingSize(width)

	switch {
	case len(panels) == 0:
		return []stagePart{{"ring", 0, 0, w, h}}
	case isPhone:
		return []stagePart{{"ring", 0, 0, w, h}, {panels[0], 0, h, w, logs.Height(run)}}
	}
	return []stagePart{{"ring", 0, 0, w, h}, {panels[0], w, 0, 640 - w, 272}}
}

// labelBox is the area that the letters of a label cover.
type labelBox struct {
	text                     string
	left, top, right, bottom float64
}

// boxOf measures a label. The painters' own estimate is generous, and would report labels that only come close.
func boxOf(s display.Shape) labelBox {
	size, width := float64(s.Style.FontSize), 0.
	for _, c := range s.Text {
		switch {
		case c >= 0x2e80:
			width += size
		case s.Style.Mono:
			width += .6 * size
		case strings.ContainsRune("fijlrtI .,:'·\u202f", c):
			width += .3 * size
		case c >= 'A' && c <= 'Z' || c == 'm' || c == 'w':
			width += .72 * size
		default:
			width += .56 * size
		}
	}
	if s.Style.Bold && len(s.Text) == len([]rune(s.Text)) { // bold Chinese is no wider
		width *= 1.08
	}
	left, baseline := s.Operands[0]-width*float64(s.Style.Align)/2, s.Operands[1]
	return labelBox{s.Text, left, baseline - .75*size, left + width, baseline + .12*size}
}

func (a labelBox) within(b labelBox) labelBox {
	return labelBox{a.text, max(a.left, b.left), max(a.top, b.top), min(a.right, b.right), min(a.bottom, b.bottom)}
}

// isEmpty allows a pixel, because the width of a label depends on the reader's fonts.
func (a labelBox) isEmpty() bool { return a.right-a.left <= 1 || a.bottom-a.top <= 1 }

// labelFaults lists the labels that overlap each other, are cut short, or leave a surface of w by h pixels, and the
// tallies that are left out.
func labelFaults(shapes []display.Shape, w, h float64) (faults []string) {
	var boxes, clips []labelBox
	for i, s := range shapes {
		switch o := s.Operands; {
		case slices.Contains(s.Attributes, "quorum") && shapes[i+1].Op == display.OpUngroup:
			faults = append(faults, fmt.Sprintf("%q has no place", s.Attributes[slices.Index(s.Attributes, "aria-label")+1]))
		case s.Op == display.OpClip:
			clips = append(clips, labelBox{"", o[0], o[1], o[0] + o[2], o[1] + o[3]})
		case s.Op == display.OpUnclip:
			clips = clips[:len(clips)-1]
		case s.Op == display.OpLabel && s.Alpha > 0:
			box := boxOf(s)
			for _, clip := range clips { // what scrolls is cut off on purpose
				box = box.within(clip)
			}
			if box.isEmpty() {
				continue
			}
			if box.left < -1 || box.top < -1 || box.right > w+1 || box.bottom > h+1 {
				faults = append(faults, fmt.Sprintf("%q leaves the surface", box.text))
			}
			// A detached ellipsis means "waiting" or "more". One in the middle abbreviates a command, which can have any length.
			if stem, ok := strings.CutSuffix(s.Text, "…"); ok && len(stem) > 1 && !strings.HasSuffix(stem, " ") {
				faults = append(faults, fmt.Sprintf("%q is cut short", box.text))
			}
			for _, other := range boxes {
				if !box.within(other).isEmpty() {
					faults = append(faults, fmt.Sprintf("%q overlaps %q", box.text, other.text))
				}
			}
			boxes = append(boxes, box)
		}
	}
	return faults
}

func TestLabelFaultsAreFound(t *testing.T) {
	var l display.List
	l.Begin()
	style := display.Style{FontSize: 12, Align: display.Middle}
	l.Label(style, 50, 20, "leader")
	l.Label(style, 70, 26, "x = 2")
	l.Label(style, 50, 40, "term 1")
	l.Label(style, 95, 60, "领导者")
	l.Label(style, 30, 60, "candi…")
	l.Label(style, 30, 80, "get x …")
	l.Clip(0, 0, 100, 100)
	l.Label(style, 95, 80, "scrolled")
	l.Unclip()
	pagetest.Expect(t, "faults", strings.Join(labelFaults(l.Shapes(), 100, 100), "; "), `"x = 2" overlaps "leader"; "领导者" leaves the surface; "candi…" is cut short`)
}

// oneLesson is a site that has the same lesson at every address.
type oneLesson struct {
	pagetest.Platform
	bundle string
}

func (o *oneLesson) FetchLesson(_ string, done func(files, why string)) { done(o.bundle, "") }

// TestExtendedLabelsOfAllSteps draws each step of each lesson and question, before and after its answer. With -pictures FOLDER
// it also writes these pictures, each with the text of its step.
func TestExtendedLabelsOfAllSteps(t *testing.T) {
	tier.Extended.Require(t)
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	all := maps.Clone(published.Lessons)
	for _, q := range published.Questions {
		all["why-"+q.Name] = q.Parts
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		t.Run(name, func(t *testing.T) {
			files := maps.Clone(all[name])
			delete(files, "zh.txt")
			p := pagetest.NewVisitor(t, pagetest.Storage{})
			p.SetPlatform(&oneLesson{bundle: lesson.Bundle(files)})
			p.StartWith("learn/" + name)
			p.Player.ReducedMotion = true // an answer is shown at once
			l := p.Load().Course.Lesson()
			for i := range l.Plan.Steps {
				p.Acted(func() { l.GoTo(i) })
				p.Until("the step", func() bool { return l.Place() != nil })
				checkStage(p, fmt.Sprintf("%s-%02d", name, i+1))
				if l.AwaitsAnswer() {
					p.Acted(l.Advance)
					checkStage(p, fmt.Sprintf("%s-%02d-answered", name, i+1))
				}
			}
		})
	}
}

// playgroundStage has the surfaces of the playground as page.css lays them out, by screen.
var playgroundStage = map[string][]stagePart{
	"phone":  {{"ring", 0, 0, 390, 365}, {"logs", 0, 365, 390, 138}},
	"laptop": {{"ring", 0, 0, 941, 395}, {"logs", 0, 395, 399, 138}},

	// The controls on the stage can take a row.
	"phone-controls":  {{"ring", 0, 32, 390, 333}},
	"phone-options":   {{"ring", 0, 70, 390, 295}},
	"laptop-controls": {{"ring", 0, 36, 941, 359}},
}

// TestExtendedLabelsOfAllAlgorithms opens each algorithm and each state machine as the playground does, and draws all of its
// stages at several moments of a run with requests and faults, which ends in manual delivery.
func TestExtendedLabelsOfAllAlgorithms(t *testing.T) {
	tier.Extended.Require(t)
	const faults = "at 0s pace 10/s\nat 1s crash n1\nat 2s restart n1\nat 2.5s crash n3\nat 3s restart n3\nat 3s cut n1 > n2\n" +
		"at 3.5s manual\nat 3.6s timeout n2\nat 3.6s timeout n3\nat 3.7s deliver-all\n"
	check := func(name string, choose func(*workspace.NewRuns, string)) {
		t.Run(name, func(t *testing.T) {
			p := pagetest.Load(t, pagetest.Storage{})
			p.Acted(func() { choose(&p.NewRuns, name) })
			s := p.Scene(p.Side())
			if s.Run.Protocol.Name != name && s.Run.Machine.Name != name {
				t.Fatalf("the playground runs %s on %s", s.Run.Machine.Name, s.Run.Protocol.Name)
			}
			s.Run, s.Motionless = scenetest.Simulate(t, s.Run.Setup.Text()+faults, 4*consensus.Second), true
			const moments = 8
			for i := range moments {
				s.Cursor = s.Run.CursorAfter(s.Run.Len() * (i + 1) * (i + 1) / (moments * moments)) // several in the first election
				for _, s.Stage = range append(p.Stages(p.Side()), "node2") {
					for screen, stage := range playgroundStage {
						checkLabels(t, fmt.Sprintf("%s-%d-%s", name, i, s.Stage), "", screen, stage, s)
					}
				}
			}
		})
	}
	for _, a := range catalog.Algorithms() {
		check(a.Protocol.Name, (*workspace.NewRuns).ChooseAlgorithm)
	}
	for _, m := range builtin.Types {
		check(m().Info.Name, (*workspace.NewRuns).ChooseMachine)
	}
}

// checkStage checks the labels of the open step on a phone and on a laptop, in both languages.
func checkStage(p *pagetest.Visitor, name string) {
	p.T.Helper()
	l, s := p.Course.Lesson(), p.Scene(p.Side())
	text := l.Plan.Steps[l.StepIndex].Text
	caption := l.Fill(text.Title + " | " + strings.Join(text.Paragraphs, " ") + " " + text.Question)
	for _, screen := range []string{"phone", "laptop"} {
		stage := lessonStage(p.Fold, l.Plan.Steps[l.StepIndex].Kind, screen == "phone")
		if strings.HasPrefix(name, "why-") {
			steps := l.Plan.Steps
			panels := steps[slices.IndexFunc(steps, func(o lesson.Step) bool { return o.Run == steps[l.StepIndex].Run })].VisiblePanels
			if panels == nil {
				panels = steps[0].VisiblePanels
			}
			stage = figureStage(s.Run, panels, screen == "phone")
			s.IsBesideLogs = slices.Contains(panels, "logs")
		}
		checkLabels(p.T, name, caption, screen, stage, s)
	}
	if s.Stage == scenario.StageFlow {
		const wholeRun = 4000 // pixels
		if shown := scene.Describe("flow", &s, 956, wholeRun); strings.Contains(shown, "on the link from") {
			p.T.Errorf("%s: the flow shows how the lesson is staged: %s", name, shown)
		}
	}
	if s.Stage == scenario.StageFlow && (s.Pointer != view.Pointer{} || s.Quorums[0].Nodes.Len() > 0) {
		with := len(scene.Draw("ring", s, 390, 278).Shapes)
		s.Pointer, s.Quorums = view.Pointer{}, [2]view.NamedQuorum{}
		if with == len(scene.Draw("ring", s, 390, 278).Shapes) {
			p.T.Errorf("%s: the flow does not show what the step points at", name)
		}
	}
}

// checkLabels checks the labels of a scene in both languages. Only a lesson step has a caption.
func checkLabels(t testing.TB, name, caption, screen string, stage []stagePart, s view.Scene) {
	t.Helper()
	s.Dark = *picturesDark
	defer s.Run.SetLanguage(s.Run.Lang)
	for _, lang := range []string{"en", "zh"} {
		s.Run.SetLanguage(texts.For(lang))
		for _, part := range stage {
			faults := labelFaults(scene.Draw(part.name, s, part.w, part.h).Shapes, part.w, part.h)
			if caption == "" && s.Run.Machine.Name != "kv" { // its random load has commands and errors that fit in no box
				faults = slices.DeleteFunc(faults, func(f string) bool { return strings.HasSuffix(f, "is cut short") })
			}
			if len(faults) > 0 {
				t.Errorf("%s, %s, %s, %s: %s", name, screen, lang, part.name, strings.Join(faults, "; "))
			}
		}
		if *picturesFolder != "" {
			writeStage(t, filepath.Join(*picturesFolder, screen+"-"+lang, name+".svg"), caption, stage, s)
		}
	}
}

// writeStage writes the surfaces of a scene as one picture, above a caption.
func writeStage(t testing.TB, file, caption string, stage []stagePart, s view.Scene) {
	var body strings.Builder
	var w, h float64
	picture := display.Document{Scheme: display.Light}
	if s.Dark {
		picture.Scheme = display.Dark
	}
	for _, part := range stage {
		svg := string(scene.SVG(part.name, s, part.w, part.h, picture))
		fmt.Fprintf(&body, `<svg x="%g" y="%g" width="%g" height="%g">%s</svg>`, part.x, part.y, part.w, part.h, svg[strings.Index(svg, "<svg"):])
		w, h = max(w, part.x+part.w), max(h, part.y+part.h)
	}
	lines := []string{filepath.Base(file), ""}
	for word := range strings.FieldsSeq(caption) {
		if float64(len(lines[len(lines)-1])+len(word)) > w/7 {
			lines = append(lines, "")
		}
		lines[len(lines)-1] += word + " "
	}
	for _, line := range lines {
		h += 16
		fmt.Fprintf(&body, `<text x="6" y="%g" font-family="sans-serif" font-size="12">%s</text>`, h, html.EscapeString(line))
	}
	const frame = `<svg xmlns="http://www.w3.org/2000/svg" width="%g" height="%g"><rect width="100%%" height="100%%" fill="#fffbe8"/>%s</svg>`
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, fmt.Appendf(nil, frame, w, h+8, body.String()), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestAStepPointsAtItsSubject(t *testing.T) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	p.SetPlatform(&oneLesson{bundle: lesson.Bundle(published.Lessons["three-of-five"])})
	p.StartWith("learn/three-of-five")
	l := p.Load().Course.Lesson()
	for id, want := range map[string]view.Pointer{
		"three": {Nodes: consensus.SetOf(1, 2, 3), Entry: 2},
		"vote":  {Nodes: consensus.SetOf(2)}, // the node that the reader plays
		"early": {},
	} {
		p.Acted(func() { l.GoTo(slices.IndexFunc(l.Plan.Steps, func(s lesson.Step) bool { return s.ID == id })) })
		p.Until("the step", func() bool { return l.Place() != nil && !l.IsMoving() })
		s := p.Scene(p.Side())
		if s.Pointer != want {
			t.Errorf("step %s points at %v, want %v", id, s.Pointer, want)
		}
		with := len(scene.Draw("logs", s, 390, 199).Shapes)
		s.Pointer = view.Pointer{}
		if frames := with - len(scene.Draw("logs", s, 390, 199).Shapes); frames != min(want.Nodes.Len(), 1) {
			t.Errorf("step %s has %d frames", id, frames)
		}
	}
}

func TestAPhoneShowsWhatWentWrong(t *testing.T) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range published.Questions {
		published.Lessons["why-"+q.Name] = q.Parts
	}
	for _, c := range []struct {
		lesson, step string
		isAnswered   bool
		want         []string
	}{
		{"generals", "two", false, []string{"red", "x=blue"}},
		{"generals", "four", false, []string{"red"}},
		{"generals", "proof", false, []string{"N1 signed both:", "propose red", "propose x=blue", "fewer than a third"}},
		{"three-of-five", "early", true, []string{"not on leader"}},
		{"three-of-five", "three", true, []string{"can’t commit"}},
		{"three-of-five", "why", false, []string{"overwrote"}},
		{"repair", "check", false, []string{"N1 → N2: prevLogIndex 10, prevLogTerm 6"}},
		{"repair", "next", false, []string{"nextIndex 4, ▲ matchIndex 0"}},
		{"repair", "late", false, []string{"prevLogIndex 1, prevLogTerm 1"}},
		{"leader-election", "enough", true, []string{"I’m the leader"}},
		{"majority", "rule", false, []string{"2"}}, // the term of N4, although the logs leave the ring little space
		{"gfs", "readers", false, []string{"gap", "failed", "offset 2", "N3: x y x", "N4: y x"}},
		{"gfs", "stale", true, []string{"gap", "z", "stale", "version 1", "current: version 2", "N2: x y x"}},
		{"kafka", "found", false, []string{"book (no. 2)"}},
		{"database", "lost", false, []string{"Bob 100", "not 150"}},
		{"redis", "empty", false, []string{"Alice", "lost"}},
		{"kafka", "gone", false, []string{"Shop", "book", "lost"}},
		{"kafka", "copies", false, []string{"book", "in sync", "high watermark"}},
		{"hdfs", "two", false, []string{"active · epoch 1", "active · epoch 2", "promised 2", "finalized", "in progress"}},
		{"hdfs", "unfenced", false, []string{"was /b"}},
		{"hdfs", "write", true, []string{"no: promised epoch 2", "exited"}},
		{"why-namenode-exit", "hasty", true, []string{"no majority", "the next roll", "down"}},
		{"why-kafka", "gone", false, []string{"lost"}},
		{"why-paxos-proposer-disk", "reused", false, []string{"wants blue"}}, // the request for red was lost in the crash
	} {
		shapes := drawStep(t, c.lesson, lesson.Bundle(published.Lessons[c.lesson]), c.step, c.isAnswered, true)
		for _, text := range c.want {
			if !slices.ContainsFunc(shapes, func(s display.Shape) bool { return strings.HasSuffix(" "+s.Text, " "+text) }) {
				t.Errorf("%s, step %s: the picture does not say %q", c.lesson, c.step, text)
			}
		}
	}
}

// drawStep returns the main picture of a lesson's step, at rest.
func drawStep(t *testing.T, name, bundle, step string, isAnswered, isPhone bool) []display.Shape {
	t.Helper()
	p := pagetest.NewVisitor(t, pagetest.Storage{})
	p.SetPlatform(&oneLesson{bundle: bundle})
	p.StartWith("learn/" + name)
	p.Player.ReducedMotion = true
	l := p.Load().Course.Lesson()
	i := slices.IndexFunc(l.Plan.Steps, func(s lesson.Step) bool { return s.ID == step })
	p.Acted(func() { l.GoTo(i) })
	p.Until("the step", func() bool { return l.Place() != nil && !l.IsMoving() })
	if isAnswered {
		p.Acted(l.Advance)
	}
	part := lessonStage(p.Fold, l.Plan.Steps[i].Kind, isPhone)[0]
	return scene.Draw(part.name, p.Scene(p.Side()), part.w, part.h).Shapes
}

func TestPicturesAgreeWithTheirCards(t *testing.T) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		lesson, step string
		isAnswered   bool
		shows, hides string // parts of labels
	}{
		{"quorums", "fast", false, "2 needed", "promises"},
		{"generals", "two", true, "Byzantine", "caught"},
		{"generals", "proof", false, "caught lying", "a third or more"},
		{"kafka", "next", true, "commits need 2", "missing"},
		{"hdfs", "unfenced", false, "but not on N3", "missing"},
		{"redis", "three", false, "only here", "missing"},
		{"repair", "leads", false, "4 votes", "is on"},
		{"repair", "check", false, "4 votes", "is on"},
		{"repair", "extra", false, "4 votes", "is on"},
		{"redis", "left", false, "only here", "missing"},
		{"redis", "left", true, "but lost", "+1"},
		{"redis", "safe", false, "not on N6", "missing"},
	} {
		shapes := drawStep(t, c.lesson, lesson.Bundle(published.Lessons[c.lesson]), c.step, c.isAnswered, false)
		labels := strings.Join(slices.Sorted(maps.Keys(scenetest.LabelsOf(shapes))), "|")
		if !strings.Contains(labels, c.shows) || strings.Contains(labels, c.hides) {
			t.Errorf("%s, step %s: got %q, want %q without %q", c.lesson, c.step, labels, c.shows, c.hides)
		}
	}
}

func TestTheLogsKeepTheRequestThatArrivedLast(t *testing.T) {
	p, _ := pagetest.Learn(t, "learn/repair/10", pagetest.Storage{})
	p.Player.ReducedMotion = true
	l := p.Course.Lesson()
	p.Until("the step", func() bool { return l.Place() != nil && !l.IsMoving() })
	p.Acted(l.Advance)
	labels := map[string]int{}
	for _, s := range scene.Draw("logs", p.Scene(p.Side()), 390, 230).Shapes {
		labels[s.Text]++
	}
	pagetest.Expect(t, "x=1 in five logs and the request", labels["x=1"], 6)
	pagetest.Expect(t, "x=2 only in the logs", labels["x=2"], 5)
}

func TestTheTwoSilencesOfALessonLookTheSame(t *testing.T) {
	var pictures []string
	for _, step := range []string{"2", "3", "4"} { // the crash, the cluster, the partition
		p, _ := pagetest.Learn(t, "learn/node-knows/"+step, pagetest.Storage{})
		p.Until("the step", func() bool { return p.Course.Lesson().Place() != nil && !p.Course.Lesson().IsMoving() })
		pictures = append(pictures, fmt.Sprint(scene.Draw("ring", p.Scene(p.Side()), 900, 500).Shapes))
	}
	pagetest.Expect(t, "the silences look the same", pictures[0] == pictures[2], true)
	pagetest.Expect(t, "the truth looks the same", pictures[0] == pictures[1], false)
}

func TestATallyDoesNotAnswerTheQuestion(t *testing.T) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ lesson, step, asked, answered string }{
		{"leader-election", "5", "1 vote, N3", "N3 is elected"},
		{"quorums", "3", "1 promise, N5", "N5 is elected"},
		{"three-of-five", "3", "x=2 is on 3 of 5 nodes", "x=2: 3 acks, but old term"},
	} {
		p := pagetest.NewVisitor(t, pagetest.Storage{})
		p.SetPlatform(&oneLesson{bundle: lesson.Bundle(published.Lessons[c.lesson])})
		p.StartWith("learn/" + c.lesson + "/" + c.step)
		p.Player.ReducedMotion = true
		l := p.Load().Course.Lesson()
		p.Until("the question", l.AwaitsAnswer)
		s := p.Scene(p.Side())
		pagetest.Contains(t, c.lesson+", asked", strings.Join(cluster.Describe(&s), "; "), c.asked)
		p.Acted(l.Advance)
		s = p.Scene(p.Side())
		pagetest.Contains(t, c.lesson+", answered", strings.Join(cluster.Describe(&s), "; "), c.answered)
	}
}

func TestTheFirstPaxosLessonShowsWhatItSays(t *testing.T) {
	p, _ := pagetest.Learn(t, "learn/paxos-one-value/7", pagetest.Storage{})
	s := p.Scene(p.Side())
	if shown := scene.Describe("flow", &s, 956, 4000); strings.Contains(shown, "Latency") {
		t.Errorf("the flow shows how the lesson is staged: %s", shown)
	}
	pagetest.Contains(t, "a phone", scene.Describe("flow", &s, 390, 278), "blue: continues below, N2, N3, N4 and N5")

	s.HidesOverrides = false
	pagetest.Contains(t, "outside the lesson", scene.Describe("flow", &s, 956, 4000), "Latency")
}

func TestKafkaSaysWhenEligibilityEnds(t *testing.T) {
	all, err := pagetest.AllLessons()
	if err != nil {
		t.Fatal(err)
	}

	script := lesson.TruncateScript(all["kafka"]["run.txt"], 1465*ms) + "at 1465ms restart n2\n"
	run := scenetest.Simulate(t, script, 1700*ms)
	for at, want := range map[consensus.Time]bool{1464 * ms: true, 1500 * ms: false} {
		shapes := scene.Draw("ring", scenetest.SceneAt(run, at), 956, 546).Shapes
		isEligible := slices.ContainsFunc(shapes, func(s display.Shape) bool { return strings.Contains(s.Text, "eligible") })
		pagetest.Expect(t, "N2 is eligible at "+scenario.FormatSpan(at), isEligible, want)
	}

	for lang, want := range map[string]string{"en": "until it learns that N2 lost power", "zh": "得知它断过电就会取消"} {
		plan, _ := lesson.Parse("kafka", all["kafka"], lang)
		for _, answer := range plan.Steps[4].Text.Answers {
			pagetest.Contains(t, answer.Key, answer.Why, want)
		}
	}
}
