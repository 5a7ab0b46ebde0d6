package scenetest

import (
	"encoding/xml"
	"math"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/presenter"
)

// Element is an element of a picture.
type Element struct {
	XMLName  xml.Name
	Attrs    []xml.Attr `xml:",any,attr"`
	Children []Element  `xml:",any"`
	Text     string     `xml:",chardata"`
}

// Get returns the value of an attribute.
func (e *Element) Get(name string) string {
	for _, a := range e.Attrs {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// LabelsOf returns the labels of a drawing, keyed by their text.
func LabelsOf(list []display.Shape) map[string]display.Shape {
	labels := map[string]display.Shape{}
	for _, s := range list {
		if s.Op == display.OpLabel {
			labels[s.Text] = s
		}
	}
	return labels
}

// DescribeShapes joins the non-empty descriptions of the shapes that have a position.
func DescribeShapes(list []display.Shape, describe func(display.Shape) string) string {
	var all []string
	for _, s := range list {
		if len(s.Operands) >= 2 && describe(s) != "" {
			all = append(all, describe(s))
		}
	}
	return strings.Join(all, ", ")
}

// When returns text if ok, and "" otherwise.
func When(ok bool, text string) string {
	if ok {
		return text
	}
	return ""
}

// Expect fails the test if got differs from want.
func Expect(t *testing.T, what string, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// PauseOf returns the event that pauses a node or a client for a second.
func PauseOf(id consensus.NodeID) trace.Event {
	e := trace.Event{T: 1, Kind: trace.Pause, Node: id}
	e.A, e.B = trace.Halves(int64(consensus.Second))
	e.C, e.D = e.A, e.B
	return e
}

// SteadyNetwork is the script line for a network without jitter.
const SteadyNetwork = "latency 10ms jitter 0s disk 1ms\n"

// Troubled is a run with everything that painters draw.
const Troubled = `
engine raft
nodes 5
clients 2
seed 11
loss 4% copies 2% reorder 3% disk 1ms pace 40/s
at 700ms crash n1
at 900ms cut n2 > n3
at 1s request c1: set x 3
at 1.2s partition n1 n4 | n2 n3 n5
at 1.6s restart n1
at 1.9s heal all
at 2s crash n2
at 2s crash n3
at 2.4s restart n3
at 2.6s latency 40ms
at 2.9s timeout n5
`

// Simulate runs a script with real engines, and returns the run as the page receives it.
func Simulate(t testing.TB, script string, length consensus.Time) *view.Run {
	t.Helper()
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}

	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}

	run := new(view.Run)
	run.Open(w.Protocol(), w.Machine(), s.Setup, presenter.For)
	run.Script = s.String()
	texts := 0
	for done := false; !done; {
		done = w.RunUntil(length, 4096) || w.LimitReached()
		first, events := w.Drain()
		var fresh []string
		from := texts
		for ; texts < w.TextCount(); texts++ {
			fresh = append(fresh, w.Text(uint32(texts)))
		}
		if err := run.AddEvents(uint32(first), events, uint32(from), fresh); err != nil {
			t.Fatal(err)
		}
	}
	return run
}

// Benchmark measures drawing and encoding a picture.
func Benchmark(b *testing.B, p picture.Picture, s view.Scene) {
	var l display.List
	b.ReportAllocs()
	for b.Loop() {
		l.Begin()
		p.Draw(&l, 1200, 640, &s)
		l.Encode()
	}
	b.ReportMetric(float64(len(l.Encode())), "list-bytes")
}

// SceneOf returns a sample run at its interesting moment.
func SceneOf(t testing.TB, name string) view.Scene {
	t.Helper()
	if Samples[name] == nil {
		t.Fatalf("there is no run %q", name)
	}
	run, at := Samples[name]()
	return SceneAt(run, at)
}

// SceneAt returns the scene of a run at a time, with nothing selected.
func SceneAt(run *view.Run, at consensus.Time) view.Scene {
	span := 120 * consensus.Millisecond
	return view.Scene{
		Run: run, Cursor: run.CursorAt(at), Frontier: at, TimelineSpan: span, TimelineStart: at - span*3/4,
		Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1},
	}
}

// Shapes draws a scene.
func Shapes(t testing.TB, p picture.Picture, w, h float64, s view.Scene) []display.Shape {
	t.Helper()
	var l display.List
	l.Begin()
	p.Draw(&l, w, h, &s)
	return l.Shapes()
}

// Sizes lists surface sizes in pixels, from a desktop down to degenerate cases.
var Sizes = [][2]float64{{1440, 520}, {900, 500}, {640, 360}, {390, 320}, {320, 300}, {320, 568}, {200, 120}, {24, 10}, {1, 1}}

// Check fails the test if a drawing has invalid numbers, unbalanced groups, or labels outside the surface.
func Check(t *testing.T, name string, list []display.Shape, w, h float64) {
	t.Helper()
	depth := 0
	for _, s := range list {
		for _, v := range s.Operands {
			if math.IsNaN(v) || math.IsInf(v, 0) || math.Abs(v) > 1e7 {
				t.Fatalf("%s at %v x %v: a shape with %v: %+v", name, w, h, v, s)
			}
		}

		switch s.Op {
		case display.OpCircle:
			if s.Operands[2] < 0 {
				t.Fatalf("%s at %v x %v: a circle of radius %v", name, w, h, s.Operands[2])
			}
		case display.OpRect:
			if s.Operands[2] < 0 || s.Operands[3] < 0 {
				t.Fatalf("%s at %v x %v: a rectangle of %v by %v", name, w, h, s.Operands[2], s.Operands[3])
			}
		case display.OpClip, display.OpGroup:
			depth++
		case display.OpUnclip, display.OpUngroup:
			depth--
		case display.OpLabel:
			if w < 300 || h < 250 || depth > 0 && !strings.Contains(name, "ring") {
				continue // too small for text, or cut off by a clip
			}
			x := s.Operands[0]
			wide := display.TextWidth(s.Text, float64(s.Style.FontSize), s.Style.Mono)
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

// Printed returns a picture as SVG markup, for comparing drawings.
func Printed(p picture.Picture, s view.Scene) string {
	d := display.NewDrawing(display.PageTheme(s.Dark), func(l *display.List) { p.Draw(l, 800, 500, &s) })
	var out display.SVGPrinter
	out.PrintDrawing(800, 500, d, false)
	return out.String()
}

// slotsProtocol is an invented algorithm whose log consists of slots: a node asks for promises,
// then proposes, or leads.
var slotsProtocol = spec.Protocol{
	Name: "slots", TermWord: "ballot", IndexWord: "slot", TermFormat: spec.TermBallot, Store: spec.StoreSlots,
	Roles: []spec.RoleInfo{
		{Name: "acceptor"}, {Name: "preparing", CollectsVotes: true}, {Name: "proposing", IsLeader: true, CollectsVotes: true}, {Name: "leader", IsLeader: true},
	},
}

// Ballot returns a node's ballot in a round.
func Ballot(round, node int) consensus.Term { return consensus.Term(128*round + node) }

// SlotsScene returns a cluster of five nodes after some events, one per millisecond.
func SlotsScene(t interface{ Fatal(...any) }, events ...trace.Event) view.Scene {
	s := new(view.Run)
	setup := scenario.Defaults()
	setup.Nodes, setup.Clients = 5, 1
	s.Open(&slotsProtocol, &sampleMachine, setup, presenter.For)
	var b []trace.Event
	for i := range 5 {
		e := trace.Event{Kind: trace.Boot, Node: consensus.NodeID(i + 1)}
		b = append(b, e)
	}
	for i, e := range events {
		e.T = consensus.Time(i+1) * consensus.Millisecond
		b = append(b, e)
	}
	if err := s.AddEvents(0, b, 0, nil); err != nil {
		t.Fatal(err)
	}
	end := s.CursorAfter(s.Len()).T
	return view.Scene{Run: s, Cursor: s.CursorAt(end), Frontier: end, TimelineSpan: 100 * consensus.Millisecond, Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1}}
}

// Accepts returns the event in which a node accepts a value.
func Accepts(node consensus.NodeID, slot int, b consensus.Term, seq int) trace.Event {
	return trace.Event{Kind: trace.Entry, Node: node, A: uint32(slot), Term: b, Peer: consensus.Client(1), B: uint32(seq), C: uint32(seq)}
}

// Promises returns the event in which a node promises a ballot for one slot.
func Promises(node consensus.NodeID, slot int, b consensus.Term) trace.Event {
	return trace.Event{Kind: trace.Term, Node: node, A: uint32(slot), Term: b}
}

// Reign returns a run in which a leader is elected, commits, crashes and restarts. It was seen up to 80 ms.
func Reign() view.Scene {
	r := NewSample(3, 0)
	r.Role(10*ms, 1, Candidate, 1)
	r.Role(10*ms, 3, Follower, 1)
	r.Role(20*ms, 1, Leader, 1)
	r.Entry(30*ms, 1, 1, 1, consensus.None, 0)
	r.Commit(30*ms, 1, 1)
	r.Add(trace.Event{T: 40 * ms, Kind: trace.Crash, Node: 1})
	r.Add(trace.Event{T: 50 * ms, Kind: trace.Boot, Node: 1})
	r.Add(trace.Event{T: 60 * ms, Kind: trace.Violation, Node: 1})
	r.Add(trace.Event{T: 80*ms + ms/5, Kind: trace.Crash, Node: 2})
	return SceneAt(r.View(), 80*ms)
}
