package scene

import (
	"encoding/xml"
	"errors"
	"io"
	"math"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/view"
)

// elements parses XML and returns how often each element occurs.
func elements(t *testing.T, s string) map[string]int {
	t.Helper()
	count := map[string]int{}
	d := xml.NewDecoder(strings.NewReader(s))
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return count
		}
		if err != nil {
			t.Fatalf("not well-formed: %v\n%s", err, s)
		}
		if e, ok := token.(xml.StartElement); ok {
			count[e.Name.Local]++
		}
	}
}

// painter is what the four painters have in common.
type painter interface {
	Draw(l *List, w, h float64, s *view.Scene)
}

func painters() map[string]painter {
	return map[string]painter{
		"ring": &Ring{}, "logs": &Logs{},
		"diagram": &Diagram{EventIndex: new(EventIndex)}, "timeline": &Timeline{},
	}
}

// sceneOf returns a sample run at its interesting moment.
func sceneOf(t testing.TB, name string) view.Scene {
	t.Helper()
	if samples[name] == nil {
		t.Fatalf("there is no run %q", name)
	}
	run, at := samples[name]()
	return sceneAt(run, at)
}

func sceneAt(run *view.Run, at consensus.Time) view.Scene {
	span := 120 * consensus.Millisecond
	return view.Scene{
		Run: run, Cursor: run.CursorAt(at), Frontier: at, DiagramSpan: span, DiagramStart: at - span*3/4,
		Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1},
	}
}

// shapes draws a scene.
func shapes(t testing.TB, p painter, w, h float64, s view.Scene) []Shape {
	t.Helper()
	var l List
	l.Begin()
	p.Draw(&l, w, h, &s)
	return l.Shapes()
}

var sizes = [][2]float64{{1440, 520}, {900, 500}, {640, 360}, {390, 320}, {320, 300}, {320, 568}, {200, 120}, {24, 10}, {1, 1}}

// For every run, size and theme, the list is well-formed, contains no NaN, and no label leaves
// the surface.
func TestEveryPainterAtEverySize(t *testing.T) {
	for name := range samples {
		s := sceneOf(t, name)
		for kind, p := range painters() {
			for _, size := range sizes {
				for _, dark := range []bool{false, true} {
					s.Dark = dark
					check(t, name+"/"+kind, shapes(t, p, size[0], size[1], s), size[0], size[1])
				}
			}
		}
	}
}

func check(t *testing.T, name string, list []Shape, w, h float64) {
	t.Helper()
	depth := 0
	for _, s := range list {
		for _, v := range s.Operands {
			if math.IsNaN(v) || math.IsInf(v, 0) || math.Abs(v) > 1e7 {
				t.Fatalf("%s at %v x %v: a shape with %v: %+v", name, w, h, v, s)
			}
		}
		switch s.Op {
		case OpCircle:
			if s.Operands[2] < 0 {
				t.Fatalf("%s at %v x %v: a circle of radius %v", name, w, h, s.Operands[2])
			}
		case OpRect:
			if s.Operands[2] < 0 || s.Operands[3] < 0 {
				t.Fatalf("%s at %v x %v: a rectangle of %v by %v", name, w, h, s.Operands[2], s.Operands[3])
			}
		case OpClip, OpGroup:
			depth++
		case OpUnclip, OpUngroup:
			depth--
		case OpLabel:
			if w < 300 || h < 250 || depth > 0 && !strings.Contains(name, "ring") {
				continue // too small for text, or cut off by a clip
			}
			x, wide := s.Operands[0], textWidth(s.Text, float64(s.Style.FontSize), s.Style.Mono)
			x -= [...]float64{0, wide / 2, wide}[s.Style.Align]
			if x < -2 || x+wide > w+2 || s.Operands[1] < 6 || s.Operands[1] > h {
				t.Errorf("%s at %v x %v: label %q at %.0f,%.0f, %.0f wide, leaves the surface", name, w, h, s.Text, x, s.Operands[1], wide)
			}
		}
	}
	if depth != 0 {
		t.Errorf("%s: %d clips or groups are left open", name, depth)
	}
}

// A drawing is a function of its scene: painting it again, after others, changes nothing.
func TestDrawingsArePureFunctionsOfTheScene(t *testing.T) {
	for kind, p := range painters() {
		s, other := sceneOf(t, "faults"), sceneOf(t, "work")
		first := printed(p, s)
		printed(p, other)
		s.Run.State(0)
		if again := printed(p, s); again != first {
			t.Errorf("%s: the same scene is drawn differently the second time", kind)
		}
		later := s
		later.Cursor = s.Run.CursorAt(s.Cursor.T + 2*consensus.Millisecond)
		later.Frontier = later.Cursor.T
		if printed(p, later) == first && kind != "logs" {
			t.Errorf("%s: two milliseconds later nothing has moved", kind)
		}
	}
}

func printed(p painter, s view.Scene) string {
	var l List
	l.Begin()
	p.Draw(&l, 800, 500, &s)
	return string(listSVG(&l, 800, 500, "test"))
}

func TestNothingBeyondTheFrontierIsShown(t *testing.T) {
	run, at := samples["work"]()
	whole := sceneAt(run, at)
	whole.DiagramStart = 0
	whole.DiagramSpan = run.CursorAfter(run.Len()).T

	known := whole
	known.Run = beginning(t, run, run.CountEventsUntil(at))
	for _, kind := range []string{"diagram", "timeline"} {
		if printed(painters()[kind], whole) != printed(painters()[kind], known) {
			t.Errorf("%s: what happens after the frontier changes what is drawn before it", kind)
		}
	}
}

// beginning returns a run of the first n events.
func beginning(t testing.TB, of *view.Run, n int) *view.Run {
	t.Helper()
	s := new(view.Run)
	s.Open(of.Protocol, of.Machine, of.Setup)
	if err := s.AddEvents(0, of.Trace().Events(0, n), 0, textsOf(of)); err != nil {
		t.Fatal(err)
	}
	return s
}

func textsOf(s *view.Run) (list []string) {
	for i := uint32(0); s.Text(i) != ""; i++ {
		list = append(list, s.Text(i))
	}
	return list
}
