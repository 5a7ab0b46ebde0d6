package timeline

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/surface"
)

const ms = consensus.Millisecond

// drawnTimeline is a timeline of 100 ms, with ten pixels for a millisecond.
type drawnTimeline struct {
	Timeline
	scene view.Scene
	list  []display.Shape
}

// drawTimeline draws a run that was seen up to a moment. adjust may change the scene first.
func drawTimeline(t *testing.T, run *view.Run, seen consensus.Time, adjust func(*view.Scene)) *drawnTimeline {
	d := &drawnTimeline{Timeline: Timeline{EventIndex: new(EventIndex)}, scene: scenetest.SceneAt(run, seen)}
	d.scene.TimelineStart, d.scene.TimelineSpan = 0, 100*ms
	if adjust != nil {
		adjust(&d.scene)
	}
	d.list = scenetest.Shapes(t, d, 1040, 300, d.scene)
	return d
}

// place names the nearest lane and the millisecond of a point: "N2@40". The time axis counts as one more lane.
func (d *drawnTimeline) place(x, y float64) string {
	a := &d.axes
	lane := int((y - a.topMargin()) / a.laneHeight)
	name := fmt.Sprint("N", lane+1)
	if lane >= a.nodeLaneCount {
		name = fmt.Sprint("C", lane-a.nodeLaneCount+1)
	}
	return fmt.Sprintf("%s@%.0f", name, float64(a.timeAt(x))/float64(ms))
}

// point is the opposite of place.
func (d *drawnTimeline) point(id consensus.NodeID, at consensus.Time) display.Point {
	y, _ := d.axes.y(id)
	return display.Pt(d.axes.x(at), y)
}

// where lists the places of the matching shapes right of the names. A line has two places, and a label has its text.
func (d *drawnTimeline) where(op display.Op, matches func(display.Style) bool) string {
	return scenetest.DescribeShapes(d.list, func(s display.Shape) string {
		if s.Op != op || !matches(s.Style) || s.Operands[0] < d.axes.gutter-4 {
			return ""
		}
		switch op {
		case display.OpLine:
			return d.place(s.Operands[0], s.Operands[1]) + "-" + d.place(s.Operands[2], s.Operands[3])
		case display.OpRect:
			return d.place(s.Operands[0]+s.Operands[2]/2, s.Operands[1]+s.Operands[3]/2)
		}
		return strings.TrimSpace(d.place(s.Operands[0], s.Operands[1]) + " " + s.Text)
	})
}

// windowFrom moves the left end of the window.
func windowFrom(left consensus.Time) func(*view.Scene) {
	return func(s *view.Scene) { s.TimelineStart = left }
}

func TestALaneMarksEachChangeOnceAndOnlyInsideTheWindow(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	r.Role(10*ms, 2, scenetest.Candidate, 1)
	r.Role(20*ms, 2, scenetest.Leader, 1)
	r.Role(30*ms, 2, scenetest.Leader, 1)
	r.Add(trace.Event{T: 40 * ms, Kind: trace.Crash, Node: 2})
	r.Add(trace.Event{T: 50 * ms, Kind: trace.Boot, Node: 2})
	r.Role(60*ms, 2, scenetest.Follower, 2)
	r.Role(90*ms, 2, scenetest.Leader, 4) // not seen yet
	run, theme := r.View(), display.PanelTheme(false)
	for left, want := range map[consensus.Time][4]string{
		0:       {"N2@20 term 1", "N2@20", "N2@40-N2@40, N2@40-N2@40", "N2@50"},
		20 * ms: {"N2@20 term 1", "N2@20", "N2@40-N2@40, N2@40-N2@40", "N2@50"},
		40 * ms: {"", "", "N2@40-N2@40, N2@40-N2@40", "N2@50"},
		45 * ms: {"", "", "", "N2@50"},
		55 * ms: {"", "", "", ""},
		65 * ms: {},
	} {
		d := drawTimeline(t, run, 80*ms, windowFrom(left))
		got := [4]string{
			d.where(display.OpLabel, func(s display.Style) bool { return s.Bold }),
			d.where(display.OpCircle, func(s display.Style) bool { return s.Stroke == 0 }),
			d.where(display.OpLine, func(s display.Style) bool { return s.Stroke == theme.Danger }),
			d.where(display.OpCircle, func(s display.Style) bool { return s.Fill == theme.Paper }),
		}
		if got != want {
			t.Errorf("from %v on, the new terms, elections, crashes and restarts are %q, want %q", left, got, want)
		}
	}
}

// eventful returns a run with one event of each kind that has a mark of its own.
func eventful() *view.Run {
	r := scenetest.NewSample(3, 2)
	r.Invoke(10*ms, 1, "set x 1")
	r.Answer(20*ms, 1, 1)
	r.Invoke(30*ms, 2, "set x 2")
	r.Add(trace.Event{T: 40 * ms, Kind: trace.GiveUp, Node: consensus.Client(1), B: 2})
	r.Add(trace.Event{T: 15 * ms, Kind: trace.TimerFire, Node: 1})
	r.Add(trace.Event{T: 25 * ms, Kind: trace.TimerFire, Node: 1, Sub: 1}) // a heartbeat has no mark
	r.Add(trace.Event{T: 35 * ms, Kind: trace.TimerFire, Node: 1, Sub: 2}) // nor has an unknown timer
	for i, at := range []consensus.Time{45 * ms, 45*ms + 1, 55 * ms} {
		r.Entry(at, 2, i+1, 1, consensus.None, 0)
		r.Commit(at, 2, i+1)
	}
	r.Entry(45*ms, 3, 1, 1, consensus.None, 0)
	r.Commit(45*ms, 3, 1)
	r.Add(trace.Event{T: 60 * ms, Kind: trace.Wipe, Node: 3})
	r.Add(trace.Event{T: 70 * ms, Kind: trace.Violation, Node: 1})
	return r.View()
}

func TestEventsAreMarkedOnTheLaneOfTheirOwner(t *testing.T) {
	d, theme := drawTimeline(t, eventful(), 80*ms, nil), display.PanelTheme(false)
	scenetest.Expect(t, "requests", d.where(display.OpRect, func(s display.Style) bool { return s.Fill == theme.Text }), "C1@10, C1@30")
	scenetest.Expect(t, "answers", d.where(display.OpRect, func(s display.Style) bool { return s.Stroke == theme.Text }), "C1@20")
	scenetest.Expect(t, "waiting", d.where(display.OpLine, func(s display.Style) bool { return s.Width == 6 && s.Stroke == theme.Faint }),
		"C1@30-C1@40, C1@10-C1@20")
	scenetest.Expect(t, "timeouts", d.where(display.OpCircle, func(s display.Style) bool { return s.Stroke == theme.Text }), "N1@15")
	scenetest.Expect(t, "commits", d.where(display.OpPoly, func(s display.Style) bool { return s.Stroke == theme.Paper }), "N2@45, N3@45, N2@45, N2@55")
	scenetest.Expect(t, "giving up, the wipe and the violation", d.where(display.OpLine, func(s display.Style) bool { return s.Stroke == theme.Danger }),
		"C1@40-C1@40, C1@40-C1@40, N3@59-N3@61, N3@59-N3@61, N1@70-C3@70")
	scenetest.Expect(t, "names", scenetest.DescribeShapes(d.list, func(s display.Shape) string { return scenetest.When(s.Operands[0] < d.axes.gutter, s.Text) }),
		"N1, N2, N3, C1, C2")
}

func TestAClickOnAMarkSelectsItsEventAndCirclesIt(t *testing.T) {
	run, theme := eventful(), display.PanelTheme(false)
	d := drawTimeline(t, run, 80*ms, nil)
	for _, want := range []trace.Event{
		{T: 20 * ms, Kind: trace.Response, Node: consensus.Client(1)},
		{T: 15 * ms, Kind: trace.TimerFire, Node: 1},
		{T: 45 * ms, Kind: trace.Commit, Node: 3},
	} {
		p := d.point(want.Node, want.T)
		pick := d.Pick(display.Pt(p.X+3, p.Y), surface.ReachMouse, &d.scene)
		if pick.Event == 0 || run.Event(pick.Event-1).Kind != want.Kind || pick.T != want.T || pick.Node != want.Node {
			t.Fatalf("beside %+v one picks %+v", want, pick)
		}
		selected := drawTimeline(t, run, 80*ms, func(s *view.Scene) { s.Selected = pick })
		scenetest.Expect(t, "circle", selected.where(display.OpCircle, func(s display.Style) bool { return s.Stroke == theme.Accent }), d.place(p.X, p.Y))
	}
	if pick := d.Pick(d.point(1, 25*ms), surface.ReachMouse, &d.scene); pick != (view.Pick{T: 25 * ms}) {
		t.Errorf("where nothing is marked one picks %+v, want only the moment", pick)
	}
}

func TestAMarkIsEasierToHitThanTheMessageBesideIt(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	r.Add(trace.Event{T: 20 * ms, Kind: trace.TimerFire, Node: 2})
	r.Send(20*ms, 2, 3, scenetest.RequestVote, 0, 1, 1, 0) // straight down
	r.Send(70*ms, 1, 3, scenetest.RequestVote, 0, 1, 20*ms, 0)
	d := drawTimeline(t, r.View(), 80*ms, nil)
	mark := d.point(2, 20*ms)
	for below, message := range map[float64]uint32{-12: 0, 6: 0, 12: 1, 40: 1} {
		if pick := d.Pick(display.Pt(mark.X, mark.Y+below), surface.ReachTouch, &d.scene); pick.Message != message || pick.T != 20*ms || pick.Event == 0 {
			t.Errorf("%v pixels below the mark one picks %+v, want message %d", below, pick, message)
		}
	}
	if pick := d.Pick(d.lines[1].to, surface.ReachMouse, &d.scene); pick.Message != 2 || pick.T != 70*ms {
		t.Errorf("the tip of a message in flight picks %+v, want its sending", pick)
	}
}

func TestMessagesShowTheirKindAndWhatIsSelected(t *testing.T) {
	r := scenetest.NewSample(3, 1)
	r.Send(10*ms, 1, 2, scenetest.RequestVote, 0, 1, 10*ms, 0)
	r.Send(10*ms, 1, 2, scenetest.RequestVote, 0, 1, 10*ms, 0)
	r.Send(20*ms, 2, 1, scenetest.RequestVoteReply, consensus.FlagReply, 1, 10*ms, 0)
	r.Send(30*ms, 2, 3, scenetest.AppendEntries, consensus.FlagPayload, 1, 10*ms, 0)
	r.Send(40*ms, consensus.Client(1), 3, consensus.KindRequest, 0, 1, 10*ms, 0)
	r.Send(50*ms, 3, consensus.Client(1), consensus.KindReply, 0, 1, 10*ms, 0)
	d := drawTimeline(t, r.View(), 60*ms, func(s *view.Scene) { s.Selected.Message, s.Hover.Message = 3, 4 })
	theme := display.PanelTheme(false)
	term, _ := theme.ColorsOfHue(d.scene.Run.HueIndex(1))
	in := func(c display.RGBA) func(display.Style) bool {
		return func(s display.Style) bool { return s.Stroke == c }
	}
	scenetest.Expect(t, "requests", d.where(display.OpLine, in(term.WithAlpha(.85))), "N1@10-N2@20, N1@10-N2@20")
	scenetest.Expect(t, "replies", d.where(display.OpLine, in(term.WithAlpha(.6))), "N2@20-N1@30")
	scenetest.Expect(t, "with entries", d.where(display.OpLine, in(term)), "N2@30-N3@40")
	scenetest.Expect(t, "of clients", d.where(display.OpLine, in(theme.Dim.WithAlpha(.8))), "C1@40-N3@50, N3@50-C1@60")
	scenetest.Expect(t, "their arrowheads", d.where(display.OpPoly, func(s display.Style) bool { return s.Fill == theme.Dim.WithAlpha(.8) }), "N3@50, C1@60")
	scenetest.Expect(t, "under the pointer", d.where(display.OpLine, in(theme.Accent.WithAlpha(.5))), "N2@30-N3@40")
	scenetest.Expect(t, "selected", d.where(display.OpLine, func(s display.Style) bool { return s.Stroke == theme.Accent && s.Width > 2 }), "N2@20-N1@30")
}

func TestExchangesAreNamedOnceBelowTheLanes(t *testing.T) {
	r := scenetest.NewSample(3, 1)
	r.Role(12*ms, 1, scenetest.Candidate, 1)
	r.Role(22*ms, 2, scenetest.Candidate, 1)
	r.Invoke(30*ms, 1, "set x 2")
	r.Entry(32*ms, 1, 1, 1, consensus.Client(1), 1)
	r.Entry(45*ms, 2, 1, 1, consensus.Client(1), 1)
	r.Entry(59*ms, 1, 2, 1, consensus.None, 0) // the crash needs its space
	r.Add(trace.Event{T: 60 * ms, Kind: trace.Crash, Node: 1})
	r.Add(trace.Event{T: 70 * ms, Kind: trace.Boot, Node: 1})
	r.Add(trace.Event{T: 90 * ms, Kind: trace.Crash, Node: 2}) // not seen yet
	d := drawTimeline(t, r.View(), 80*ms, nil)
	scenetest.Expect(t, "names", d.where(display.OpLabel, func(s display.Style) bool { return s.Fill == display.PanelTheme(false).Text }),
		"C2@60 crash, C2@70 restart, C2@12 election, C2@32 x=2")
}

func TestTheLineOfAnOverdueMessageReachesThePresent(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	r.Send(10*ms, 1, 2, scenetest.AppendEntries, 0, 1, 10*ms, 0)
	r.Events[len(r.Events)-1].T = 50 * ms // it waits at a busy node
	run := r.View()
	for seen, want := range map[consensus.Time]string{40 * ms: "N2@40", 80 * ms: "N2@50"} {
		d := drawTimeline(t, run, seen, nil)
		scenetest.Expect(t, fmt.Sprint("its end at ", seen), d.place(d.lines[0].to.X, d.lines[0].to.Y), want)
	}
}

func TestClientsHaveLanesOnlyIfAllOfThemFit(t *testing.T) {
	for _, c := range []struct {
		clients int
		height  float64
		lanes   bool
	}{{clientLanesMax, 300, true}, {clientLanesMax + 1, 300, false}, {2, 108, true}, {2, 107, false}} {
		r := scenetest.NewSample(3, c.clients)
		r.Send(10*ms, consensus.Client(1), 1, consensus.KindRequest, 0, 0, ms, 0)
		r.Send(20*ms, 1, consensus.Client(1), consensus.KindReply, 0, 0, ms, 0)
		g := Timeline{EventIndex: new(EventIndex)}
		list := scenetest.Shapes(t, &g, 800, c.height, scenetest.SceneAt(r.View(), 30*ms))
		named := slices.ContainsFunc(list, func(s display.Shape) bool { return s.Text == "C1" })
		if named != c.lanes || (len(g.lines) == 2) != c.lanes || len(g.lines) == 1 {
			t.Errorf("%+v: the client is named: %t; %d of its messages are drawn", c, named, len(g.lines))
		}
	}
}

func TestTheAxisAndTheCursorTellTheTime(t *testing.T) {
	run, theme := scenetest.NewSample(3, 0).View(), display.PanelTheme(false)
	cursor := func(s display.Style) bool { return s.Stroke == theme.Accent }
	veil := func(s display.Style) bool { return s.Fill == theme.Paper.WithAlpha(.62) }
	for _, c := range []struct {
		at           consensus.Time
		cursor, veil string // the veil is given by its middle
	}{{20 * ms, "", "N2@85"}, {55 * ms, "N1@55-C1@55", "N2@95"}, {140 * ms, "", ""}} {
		d := drawTimeline(t, run, 200*ms, func(s *view.Scene) { s.TimelineStart, s.Cursor = 35*ms, run.CursorAt(c.at) })
		scenetest.Expect(t, "cursor", d.where(display.OpLine, cursor), c.cursor)
		scenetest.Expect(t, "veil over the future", d.where(display.OpRect, veil), c.veil)
	}
	d := drawTimeline(t, run, 80*ms, windowFrom(30*ms))
	scenetest.Expect(t, "veil at the frontier", d.where(display.OpRect, veil), "")
	times := func(s display.Style) bool { return s.Align == display.Middle }
	scenetest.Expect(t, "times", d.where(display.OpLabel, times),
		"C1@40 40\u202fms, C1@60 60\u202fms, C1@80 80\u202fms, C1@100 100\u202fms, C1@120 120\u202fms")
	d.HideTimeAxis = true
	d.list = scenetest.Shapes(t, d, 1040, 300, d.scene)
	scenetest.Expect(t, "times of a bare timeline", d.where(display.OpLabel, times), "")
}

func TestAPauseEndsWhenItsOwnerWakesOrCrashes(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	for id := range consensus.NodeID(3) {
		r.Add(scenetest.PauseOf(id + 1))
	}
	r.Add(trace.Event{T: 20 * ms, Kind: trace.Wake, Node: 1})
	r.Add(trace.Event{T: 30 * ms, Kind: trace.Crash, Node: 2})
	r.Add(trace.Event{T: 50 * ms, Kind: trace.Crash, Node: 1})
	d := drawTimeline(t, r.View(), 80*ms, nil)
	scenetest.Expect(t, "pauses", d.where(display.OpLine, func(s display.Style) bool { return s.DashOff == 5 }), "N1@0-N1@20, N2@0-N2@30, N3@0-N3@80")
	d = drawTimeline(t, d.scene.Run, 80*ms, windowFrom(25*ms))
	scenetest.Expect(t, "pauses in a later window", d.where(display.OpLine, func(s display.Style) bool { return s.DashOff == 5 }), "N2@25-N2@30, N3@25-N3@80")
}

func TestATimelineOfAnotherRunKeepsNothingOfTheFirst(t *testing.T) {
	for _, first := range []string{"work", "faults"} {
		used, s := &Timeline{EventIndex: new(EventIndex)}, scenetest.SceneOf(t, "partition")
		scenetest.Printed(used, scenetest.SceneOf(t, first))
		got, want := strings.Split(scenetest.Printed(used, s), "\n"), strings.Split(scenetest.Printed(&Timeline{EventIndex: new(EventIndex)}, s), "\n")
		slices.Sort(got) // the order of the styles may differ
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("after the run %q, the timeline differs from a new one", first)
		}
	}
}

func TestTheCopyOfAMessageHasALineOfItsOwn(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	r.Send(10*ms, 1, 2, scenetest.AppendEntries, 0, 1, 10*ms, 0)
	copied := trace.Event{T: 15 * ms, Kind: trace.Duplicate, Node: 1, Peer: 2, ID: 2, A: 1, Sub: uint8(scenetest.AppendEntries)}
	copied.B, copied.C = trace.Halves(int64(95 * ms))
	r.Add(copied)
	d := drawTimeline(t, r.View(), 75*ms, nil)
	scenetest.Expect(t, "in flight", d.where(display.OpLine, func(s display.Style) bool { return s.Width == 1.25 && s.Stroke&0xff < 0xff }), "N1@10-N2@20, N1@15-N2@75")
}

func TestAViolationIsMarkedEvenAmongTooManyMessages(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	for i := range consensus.Time(5000) {
		r.Send(i*ms/100, 1, 2, scenetest.AppendEntries, 0, 1, ms, 0)
	}
	r.Add(trace.Event{T: 30 * ms, Kind: trace.Violation, Node: 1})
	d := drawTimeline(t, r.View(), 80*ms, nil)
	scenetest.Expect(t, "violation", d.where(display.OpLine, func(s display.Style) bool { return s.Stroke == display.PanelTheme(false).Danger }), "N1@30-C1@30")
}

func TestEachNameOfTheTimelinePicksItsNode(t *testing.T) {
	d := drawTimeline(t, eventful(), 80*ms, nil)
	for id, want := range map[consensus.NodeID]consensus.NodeID{1: 1, 2: 2, 3: 3, consensus.Client(1): consensus.None} {
		if got := d.Pick(display.Pt(10, d.point(id, 0).Y), surface.ReachTouch, &d.scene); got != (view.Pick{T: -1, Node: want}) {
			t.Errorf("the name of %v picks %+v", id, got)
		}
	}
}

// Two timelines with the same window, one above the other. Only the lower one has a time axis.
// Each milestone is a line through both, and its text is in the timeline of the run in which it
// happened.
func TestMilestonesStandInBothTimelines(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	at := s.TimelineStart + s.TimelineSpan/2
	late := s.Frontier + 1
	ours := Timeline{EventIndex: new(EventIndex), Title: "Raft", HideTimeAxis: true, Milestones: []Milestone{{T: at, Text: "leader"}, {T: late, Text: "later"}}}
	theirs := Timeline{EventIndex: new(EventIndex), Title: "Multi-Paxos", Milestones: []Milestone{{T: at, Text: "leader", InOtherRun: true}}}
	upper, lower := scenetest.Shapes(t, &ours, 900, 200, s), scenetest.Shapes(t, &theirs, 900, 200, s)
	up, low := scenetest.LabelsOf(upper), scenetest.LabelsOf(lower)
	for text := range up {
		if strings.HasSuffix(text, "ms") {
			t.Errorf("a bare timeline has the time %s", text)
		}
	}
	if !slices.ContainsFunc(lower, func(s display.Shape) bool { return strings.HasSuffix(s.Text, "ms") }) {
		t.Error("the lower timeline has no axis")
	}
	if up["Raft"].Text == "" || low["Multi-Paxos"].Text == "" {
		t.Error("a timeline does not say what it shows")
	}
	if up["leader"].Text == "" || low["leader"].Text != "" {
		t.Error("the text of a milestone stands in its own timeline only")
	}
	if up["later"].Text != "" {
		t.Error("a milestone that was not seen yet is shown")
	}
	line := func(list []display.Shape) (x float64) {
		for _, shape := range list {
			if shape.Op == display.OpLine && shape.Operands[0] == shape.Operands[2] && shape.Operands[3] > 150 && (shape.Style.Width == 1.25 || shape.Style.DashOff == 4) {
				x = shape.Operands[0]
			}
		}
		return x
	}
	if x := line(upper); x == 0 || x != line(lower) {
		t.Errorf("the milestone stands at %v above and %v below", x, line(lower))
	}
	scenetest.Check(t, "bare/timeline", upper, 900, 200)
	scenetest.Check(t, "timeline", lower, 900, 200)
}

func TestMovingTheWindow(t *testing.T) {
	v := Window{Start: 1000, Span: 800}
	for what, c := range map[string]struct {
		got  Window
		left consensus.Time
	}{
		"pan forwards":         {v.Pan(.25), 1200},
		"pan before the start": {v.Pan(-9), -100},
		"pan after the end":    {v.Pan(1e15), SpanMax - 200},
		"at the left edge":     {v.ScrollTo(1000), 1000},
		"at three quarters":    {v.ScrollTo(1600), 1000},
		"playing on":           {v.ScrollTo(1700), 1100},
		"a jump back":          {v.ScrollTo(900), 500},
		"a jump forwards":      {v.ScrollTo(5000), 4600},
	} {
		if want := (Window{c.left, v.Span}); c.got != want {
			t.Errorf("%s: got %+v, want %+v", what, c.got, want)
		}
	}
}

func TestLinesAndMarksOfTheTimeline(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	r.Send(10*ms, 1, 2, scenetest.AppendEntries, 0, 1, 10*ms, 0)
	r.Send(30*ms, 3, 1, scenetest.AppendEntries, 0, 1, 20*ms, trace.CauseLoss)
	r.Send(70*ms, 1, 3, scenetest.AppendEntries, 0, 1, 20*ms, 0)
	r.Role(5*ms, 2, scenetest.Candidate, 1)
	r.Role(25*ms, 2, scenetest.Leader, 1)
	r.Entry(45*ms, 2, 1, 1, consensus.None, 0)
	r.Commit(50*ms, 2, 1)
	r.Add(trace.Event{T: 60 * ms, Kind: trace.Crash, Node: 2})
	s := scenetest.SceneAt(r.View(), 80*ms)
	s.TimelineStart, s.TimelineSpan = 0, 100*ms
	g := Timeline{EventIndex: new(EventIndex)}
	list := scenetest.Shapes(t, &g, 1040, 300, s) // ten pixels for a millisecond
	place := func(p display.Point) string {
		return fmt.Sprintf("%.0fms N%.2g", (p.X-g.axes.gutter)/10, (p.Y-g.axes.topMargin())/g.axes.laneHeight+.5)
	}
	var lines []string
	for _, l := range g.lines {
		lines = append(lines, place(l.from)+" to "+place(l.to))
	}
	scenetest.Expect(t, "delivered, lost and in flight", strings.Join(lines, ", "), "10ms N1 to 20ms N2, 30ms N3 to 40ms N2.5, 70ms N1 to 80ms N2")

	marks := func(is func(display.Shape) bool) string {
		return scenetest.DescribeShapes(list, func(s display.Shape) string {
			if len(s.Operands) < 4 || s.Op != display.OpLine || !is(s) {
				return ""
			}
			return place(display.Lerp(display.Pt(s.Operands[0], s.Operands[1]), display.Pt(s.Operands[2], s.Operands[3]), .5))
		})
	}
	theme := display.PanelTheme(false)
	scenetest.Expect(t, "middle of the lost line", marks(func(s display.Shape) bool { return s.Style.DashOn == 2 }), "35ms N2.8")
	scenetest.Expect(t, "middle of the candidacy", marks(func(s display.Shape) bool { return s.Style.DashOn == 3 }), "15ms N2")
	scenetest.Expect(t, "middle of the leadership", marks(func(s display.Shape) bool { return s.Style.Width == 5 }), "42ms N2")
	scenetest.Expect(t, "the cross of the crash, and none for the loss", marks(func(s display.Shape) bool { return s.Style.Stroke == theme.Danger }),
		"60ms N2, 60ms N2")

	line := g.lines[0]
	for part, want := range map[float64]consensus.Time{.3: 10 * ms, .7: 20 * ms} {
		if got := g.Pick(display.Lerp(line.from, line.to, part), surface.ReachMouse, &s); got.Message != 1 || got.T != want {
			t.Errorf("at %v of its line, message 1 picks %+v, want the nearer end at %v", part, got, want)
		}
	}
}

func BenchmarkTimeline(b *testing.B) {
	run := scenetest.Simulate(b, "engine raft\nnodes 9\nclients 2\npace 100/s", 4*consensus.Second)
	end := run.CursorAfter(run.Len()).T
	left := run.Event(max(0, run.Len()-5000)).T
	scenetest.Benchmark(b, &Timeline{EventIndex: new(EventIndex)},
		view.Scene{Run: run, Cursor: run.CursorAt(end), Frontier: end, TimelineStart: left, TimelineSpan: end - left})
	b.ReportMetric(float64(run.Len()-run.CountEventsUntil(left)), "events")
}

func TestTimelineIsBounded(t *testing.T) {
	run, at := scenetest.SampleLong(5, 60_000)
	s := scenetest.SceneAt(run, at)
	g := Timeline{EventIndex: new(EventIndex)}
	for _, span := range []consensus.Time{SpanMin, consensus.Millisecond, 100 * consensus.Millisecond, 10 * consensus.Second, at, SpanMax} {
		s.TimelineSpan, s.TimelineStart = span, max(0, at-span)
		n := len(scenetest.Shapes(t, &g, 1200, 240, s))
		if n > 3*drawnLinesMax+drawnEventsMax/8 {
			t.Errorf("%d shapes in a window of %v", n, span)
		}
		if len(g.lines) > drawnLinesMax+1 {
			t.Errorf("%d messages in a window of %v, at most %d may be drawn", len(g.lines), span, drawnLinesMax)
		}
	}
}

// Every message that is in flight within a window is drawn, also one that is in flight all the
// time.
func TestTimelineShowsEveryMessageOfItsWindow(t *testing.T) {
	run, at := scenetest.SampleLong(5, 3000)
	s := scenetest.SceneAt(run, at)
	g := Timeline{EventIndex: new(EventIndex)}
	for _, span := range []consensus.Time{consensus.Millisecond, 30 * consensus.Millisecond, 500 * consensus.Millisecond} {
		for left := consensus.Time(0); left < at; left += at / 13 {
			s.TimelineStart, s.TimelineSpan = left, span
			scenetest.Shapes(t, &g, 1200, 400, s)
			var got, want []uint32
			for _, l := range g.lines {
				got = append(got, l.id)
			}
			for id := uint32(1); ; id++ {
				i, j := run.MessageEvents(id)
				if i < 0 {
					break
				}
				ends := at
				if j >= 0 {
					ends = run.Event(j).T
				}
				if run.Event(i).T <= min(left+span, at) && ends >= left {
					want = append(want, id)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("window of %v from %v: messages %v, want %v", span, left, got, want)
			}
		}
	}
}

func TestPickOnTheTimeline(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	g := Timeline{EventIndex: new(EventIndex)}
	scenetest.Shapes(t, &g, 1200, 400, s)
	if len(g.lines) < 10 {
		t.Fatalf("only %d messages in sight", len(g.lines))
	}
	for _, l := range g.lines {
		p := display.Lerp(l.from, l.to, .4)
		if p.X < g.axes.gutter+1 {
			continue
		}
		got := g.Pick(p, surface.ReachMouse, &s)
		if got.Message == l.id {
			continue
		}
		// Lines cross, so the selected message may be another one that passes through the same
		// point.
		k := slices.IndexFunc(g.lines, func(o messageLine) bool { return o.id == got.Message })
		if got.Event == 0 && k < 0 || k >= 0 && display.DistanceToSegment(p, g.lines[k].from, g.lines[k].to) > 1 {
			t.Errorf("the middle of message %d picks %+v", l.id, got)
		}
	}
	for _, o := range g.eventMarks {
		if o.position.X < g.axes.gutter {
			continue
		}
		got := g.Pick(o.position, surface.ReachMouse, &s)
		if e := s.Run.Event(o.eventNumber); got.Event == 0 || got.T != e.T {
			t.Errorf("event %d at %v picks %+v", o.eventNumber, e.T, got)
		}
	}
	if got := g.Pick(display.Pt(3, 10), surface.ReachMouse, &s); got.Node != 1 {
		t.Errorf("the first lane's name picks %+v", got)
	}
	empty := g.Pick(display.Pt(g.axes.x(s.Cursor.T)+40, 390), surface.ReachMouse, &s)
	if empty.Event != 0 || empty.T != s.Cursor.T {
		t.Errorf("beyond the frontier one picks %+v, want the frontier", empty)
	}
}

func TestSelectedMessageOfTheFutureIsNotShown(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	future := uint32(0)
	for id := uint32(1); ; id++ {
		sent, _ := s.Run.MessageEvents(id)
		if sent < 0 {
			break
		}
		if s.Run.Event(sent).T > s.Frontier {
			future = id
		}
	}
	if future == 0 {
		t.Fatal("the run has no message after the frontier")
	}
	g := &Timeline{EventIndex: new(EventIndex)}
	without := scenetest.Printed(g, s)
	s.Selected.Message = future
	if scenetest.Printed(g, s) != without {
		t.Errorf("message %d, which is sent after the frontier, is drawn", future)
	}
}

func TestIndexAfterAFork(t *testing.T) {
	run, _ := scenetest.Samples["work"]()
	var x, fresh EventIndex
	x.CatchUp(run)
	half := run.Len() / 2
	if err := run.AddEvents(uint32(half), run.Trace().Events(half, half+3), 0, nil); err != nil {
		t.Fatal(err)
	}
	if run.Len() != half+3 {
		t.Fatalf("the run has %d events after the fork, want %d", run.Len(), half+3)
	}
	x.CatchUp(run)
	fresh.CatchUp(run)
	if x.lastSendNumber != fresh.lastSendNumber || x.eventsRead != fresh.eventsRead || len(x.nodeChanges[1]) != len(fresh.nodeChanges[1]) {
		t.Errorf("after a fork %d sends of %d events, want %d of %d", x.lastSendNumber, x.eventsRead, fresh.lastSendNumber, fresh.eventsRead)
	}
}

func TestLaneTellsTermsRolesAndCrashes(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	var x EventIndex
	x.CatchUp(s.Run)
	for n := 0; n <= s.Run.Len(); n += 7 {
		at := s.Run.CursorAfter(n).T
		st := s.Run.State(s.Run.CountEventsUntil(at))
		for i := range st.Nodes {
			k := x.changeIndexAt(st.Nodes[i].ID, at)
			if k < 0 {
				t.Fatalf("nothing is known of node %d at %v", i+1, at)
			}
			c, want := x.nodeChanges[i][k], &st.Nodes[i]
			if c.isUp != want.Up || c.role != want.Role || c.term != want.Term {
				t.Fatalf("node %d at %v: %+v, want up %v, role %d, term %d", i+1, at, c, want.Up, want.Role, want.Term)
			}
		}
	}
}

func TestZoomKeepsTheMomentUnderThePointer(t *testing.T) {
	v := Window{Start: 500 * consensus.Millisecond, Span: 100 * consensus.Millisecond}
	for _, at := range []float64{0, .3, 1} {
		for _, factor := range []float64{.5, 1.25, 4} {
			z := v.Zoom(at, factor)
			before, after := float64(v.Start)+at*float64(v.Span), float64(z.Start)+at*float64(z.Span)
			if math.Abs(before-after) > float64(consensus.Microsecond) {
				t.Errorf("zoom by %v at %v moves the moment from %v to %v", factor, at, before, after)
			}
		}
	}
	for range 200 {
		v = v.Zoom(.5, 1.5)
	}
	if v.Span != SpanMin {
		t.Errorf("one can zoom in to %v, want %v", v.Span, SpanMin)
	}
	for range 200 {
		v = v.Zoom(.5, .5).Pan(1)
	}
	if v.Span != SpanMax || v.Start > SpanMax {
		t.Errorf("one can zoom out to %v at %v", v.Span, v.Start)
	}
}

func TestKeepHoldsTheCursorInSight(t *testing.T) {
	v := Window{Start: 0, Span: 1000}
	for at := consensus.Time(0); at < 5000; at += 10 {
		v = v.ScrollTo(at)
		if at < v.Start || at > v.Start+v.Span*3/4+1 {
			t.Fatalf("the cursor at %v is out of the window %+v", at, v)
		}
	}
	still := v
	if v = v.ScrollTo(v.Start + 10); v != still {
		t.Error("the window moves though the cursor is in it")
	}
}

func TestAFoldHidesOnlyRoutineMessages(t *testing.T) {
	const end = 3000 * ms
	run := scenetest.Simulate(t, "at 0s timeout n1\nat 1s crash n1\nat 2s request c1 via n1: set x 1\n", end)
	scale := view.NewStoryScale(end, run)
	d := drawTimeline(t, run, end, func(s *view.Scene) { s.TimelineSpan, s.TimelineScale = end, &scale })
	isDrawn, hidden := map[uint32]bool{}, 0
	for _, line := range d.lines {
		isDrawn[line.id] = true
	}
	for i := range run.Len() {
		if e := run.Event(i); e.Kind == trace.Send && !isDrawn[e.ID] {
			if hidden++; !run.IsRoutine(e.ID) && !run.IsHeartbeat(e.ID) && (e.Peer != 1 || e.IsClientMessage()) {
				t.Errorf("message %d, sent at %v, is hidden", e.ID, e.T)
			}
		}
	}
	if hidden < len(d.lines) {
		t.Errorf("%d messages are hidden, and %d are drawn", hidden, len(d.lines))
	}
	if p := d.point(2, 500*ms); d.place(p.X, p.Y) != "N2@500" {
		t.Errorf("a click at 500 ms leads to %s", d.place(p.X, p.Y))
	}
}
