package cluster_test

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/logs"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/scrubber"
	"parley/web/render/picture/surface"
	"parley/web/render/picture/timeline"
	"parley/web/texts"
)

// attribute returns an attribute of a group, "" when it has none of that name.
func attribute(s display.Shape, name string) string {
	for i := 0; i+1 < len(s.Attributes); i += 2 {
		if s.Attributes[i] == name {
			return s.Attributes[i+1]
		}
	}
	return ""
}

func nodesOf(list []display.Shape) (groups []display.Shape) {
	for _, s := range list {
		if s.Op == display.OpGroup && strings.HasPrefix(attribute(s, "data-testid"), "node-") {
			groups = append(groups, s)
		}
	}
	return groups
}

func TestEachNodeIsNamedForTestsAndScreenReaders(t *testing.T) {
	s := scenetest.SceneOf(t, "faults")
	nodes := nodesOf(scenetest.Shapes(t, &cluster.Picture{}, 900, 500, s))
	want := [][4]string{
		{"node-1", "leader", "3", "N1, leader, term 3"},
		{"node-2", "follower", "3", "N2, follower, term 3, C1.1: stored"},
		{"node-3", "follower", "0", "N3, follower, term 0, C1.1: stored, writing to disk"},
		{"node-4", "down", "3", "N4, down, C1.1: stored"},
		{"node-5", "follower", "3", "N5, follower, term 3, C1.1: stored"},
	}
	if len(nodes) != len(want) {
		t.Fatalf("%d nodes, want %d", len(nodes), len(want))
	}
	for i, n := range nodes {
		got := [4]string{attribute(n, "data-testid"), attribute(n, "data-role"), attribute(n, "data-term"), attribute(n, "aria-label")}
		if got != want[i] {
			t.Errorf("node %d says %q, want %q", i+1, got, want[i])
		}
		if attribute(n, "role") != "button" || attribute(n, "tabindex") != "0" {
			t.Errorf("node %d cannot be focused or is no button: %q", i+1, n.Attributes)
		}
	}
}

func TestScreenReadersHearChineseCommas(t *testing.T) {
	s := scenetest.SceneOf(t, "faults")
	s.Run.SetLanguage(texts.For("zh"))
	nodes := nodesOf(scenetest.Shapes(t, &cluster.Picture{}, 900, 500, s))
	if got := attribute(nodes[2], "aria-label"); got != "N3，跟随者，任期 0，C1.1：已存储，正在写磁盘" {
		t.Errorf("N3 says %q", got)
	}
}

func TestEachClientIsNamedToo(t *testing.T) {
	s := scenetest.SceneOf(t, "long")
	for _, shape := range scenetest.Shapes(t, &cluster.Picture{}, 900, 500, s) {
		if attribute(shape, "data-testid") == "client-1" {
			if got, want := attribute(shape, "aria-label"), "client C1, set k4 116"; got != want {
				t.Errorf("the client says %q, want %q", got, want)
			}
			return
		}
	}
	t.Error("there is no client")
}

func TestAnElectionShowsWhoVotedForWhom(t *testing.T) {
	list := scenetest.Shapes(t, &cluster.Picture{}, 900, 500, scenetest.SceneOf(t, "election"))
	labels := scenetest.LabelsOf(list)
	for _, want := range []string{"candidate", "voted N2", "term 1"} {
		if _, ok := labels[want]; !ok {
			t.Errorf("no label says %q", want)
		}
	}
	scenetest.Expect(t, "for screen readers", attribute(nodesOf(list)[1], "aria-label"), "N2, candidate, term 1")
}

// The arc of a timer shows the remaining share of its span. The elements do not change as time
// passes: otherwise the browser would compute their layout for every repaint.
func TestTimerArcShrinks(t *testing.T) {
	s := scenetest.SceneOf(t, "election")
	last := 10.
	var before []display.Shape
	for range 20 {
		s.Cursor.T += 5 * consensus.Millisecond
		var sweep float64
		ring := cluster.Picture{}
		list := scenetest.Shapes(t, &ring, 900, 500, s)
		p := ring.Last().Nodes[0]
		elements := slices.IndexFunc(list, func(shape display.Shape) bool {
			return shape.Op == display.OpLayer && shape.Operands[0] == cluster.NodeLayer
		})
		for _, shape := range list[:elements] {
			if shape.Op == display.OpArc && math.Hypot(shape.Operands[0]-p.X, shape.Operands[1]-p.Y) < 1e-3 {
				sweep = shape.Operands[4] - shape.Operands[3]
			}
		}
		if sweep >= last || sweep <= 0 {
			t.Fatalf("the arc of N1 sweeps %v after %v", sweep, last)
		}
		if before != nil && !reflect.DeepEqual(list[elements:], before) {
			t.Fatalf("elements changed though nothing happened:\n%v\n%v", before, list[elements:])
		}
		last, before = sweep, list[elements:]
	}
}

func TestRequestsAreFilledAndRepliesHollow(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	at := 100 * consensus.Millisecond
	r.Send(at, 1, 2, scenetest.AppendEntries, 0, 1, 10*consensus.Millisecond, 0)
	r.Send(at, 2, 3, scenetest.AppendEntriesReply, consensus.FlagReply|consensus.FlagYes, 1, 10*consensus.Millisecond, 0)
	r.Send(at, 3, 1, scenetest.AppendEntries, consensus.FlagPayload, 1, 10*consensus.Millisecond, 0)
	s := scenetest.SceneAt(r.View(), at+5*consensus.Millisecond)
	hue := display.PageTheme(false)
	fill, _ := hue.ColorsOfHue(1)
	var filled, hollow []float64
	for _, shape := range scenetest.Shapes(t, &cluster.Picture{}, 900, 500, s) {
		if shape.Op == display.OpGroup {
			break
		}
		if shape.Op == display.OpRect {
			switch {
			case shape.Style.Fill == fill:
				filled = append(filled, shape.Operands[2])
			case shape.Style.Fill == hue.Paper && shape.Style.Stroke == fill:
				hollow = append(hollow, shape.Operands[2])
			}
		}
	}
	if len(filled) != 2 || len(hollow) != 1 {
		t.Errorf("requests of width %v (want two), replies %v (want one)", filled, hollow)
	}
}

func TestLostMessageIsStruckThroughAndFades(t *testing.T) {
	r := scenetest.NewSample(3, 0)
	ms := consensus.Millisecond
	r.Send(100*ms, 1, 2, scenetest.AppendEntries, 0, 1, 10*ms, 2)
	run := r.View()
	strokes := func(at consensus.Time) (n int, alpha float64) {
		for _, shape := range scenetest.Shapes(t, &cluster.Picture{}, 900, 500, scenetest.SceneAt(run, at)) {
			if shape.Op == display.OpGroup {
				break
			}
			if shape.Op == display.OpLine && shape.Style.Stroke == display.PageTheme(false).Dim {
				n, alpha = n+1, shape.Alpha
			}
		}
		return n, alpha
	}
	if n, _ := strokes(104 * ms); n != 0 {
		t.Error("a message shows its fate before it dies")
	}
	n, first := strokes(105 * ms)
	if n != 1 {
		t.Fatalf("%d strokes when it dies, want 1", n)
	}
	if _, later := strokes(111 * ms); later >= first || later == 0 {
		t.Errorf("the stroke is as visible 6 ms later: %v, %v", first, later)
	}
	if n, _ := strokes(120 * ms); n != 0 {
		t.Error("the stroke never goes")
	}
}

func TestSampledPickOnTheRing(t *testing.T) {
	for _, name := range []string{"faults", "election9", "crowd", "work"} {
		for _, size := range tier.Sample(scenetest.Sizes[3:4], scenetest.Sizes[:6]) {
			s := scenetest.SceneOf(t, name)
			var r cluster.Picture
			l := r.Prepare(nil, size[0], size[1], &s)
			for i, p := range l.Nodes {
				if got := r.Pick(p, surface.ReachTouch, size[0], size[1], &s); got.Node != consensus.NodeID(i+1) && name != "crowd" {
					t.Errorf("%s %v: the middle of node %d picks %+v", name, size, i+1, got)
				}
			}
			d, drawnAt := r.Prepare(nil, size[0], size[1], &s), map[uint32]display.Box{}
			for _, m := range d.Messages() {
				drawnAt[m.ID] = m.Box
			}
			for id, b := range drawnAt { // where several messages overlap, any of them may be selected
				got := r.Pick(b.Center(), surface.ReachMouse, size[0], size[1], &s)
				if other, ok := drawnAt[got.Message]; !ok || other.DistanceTo(b.Center()) > 0 {
					t.Errorf("%s %v: message %d picks %+v", name, size, id, got)
				}
			}
			for i, p := range l.Clients {
				if got := r.Pick(p, surface.ReachMouse, size[0], size[1], &s); got.Node != consensus.Client(i+1) {
					t.Errorf("%s %v: client %d picks %+v", name, size, i+1, got)
				}
			}
			if got := r.Pick(display.Pt(1, 1), surface.ReachMouse, size[0], size[1], &s); got != (view.Pick{T: -1}) {
				t.Errorf("%s %v: the empty corner picks %+v", name, size, got)
			}
		}
	}
}

// A finger needs a target of 44 pixels: 22 around the center.
func TestFingersHitNodesAndMessages(t *testing.T) {
	s := scenetest.SceneOf(t, "election9")
	var r cluster.Picture
	l := r.Prepare(nil, 320, 300, &s)
	for i, p := range l.Nodes {
		u := p.Sub(l.Center).Unit()
		if got := r.Pick(p.Add(u.Times(21)), surface.ReachTouch, 320, 300, &s); got.Node != consensus.NodeID(i+1) {
			t.Errorf("21 pixels outside of node %d picks %+v", i+1, got)
		}
	}
	run := scenetest.NewSample(3, 0)
	run.Send(100, 1, 2, scenetest.AppendEntries, 0, 1, 1000, 0)
	s = scenetest.SceneAt(run.View(), 600)
	l = r.Prepare(nil, 900, 500, &s)
	lane, _ := l.Lane(1, 2)
	p := lane.PointAt(.5).Add(lane.DirectionAt(.5).TurnRight().Times(22))
	if got := r.Pick(p, surface.ReachTouch, 900, 500, &s); got.Message != 1 {
		t.Errorf("22 pixels beside a message picks %+v", got)
	}
}

func TestSideOfALinkSaysItsDirection(t *testing.T) {
	s := scenetest.SceneOf(t, "partition")
	var r cluster.Picture
	l := r.Prepare(nil, 900, 500, &s)
	for _, link := range [][2]consensus.NodeID{{1, 2}, {2, 1}, {3, 4}, {4, 3}} {
		lane, _ := l.Lane(link[0], link[1])
		if got := r.Pick(lane.PointAt(.62), 6, 900, 500, &s); got.NetworkLink != link && got.Message == 0 {
			t.Errorf("the lane of %v picks %+v", link, got)
		}
	}
}

// TestPickLines clicks the line between two nodes along its whole length, also where it crosses another one.
func TestPickLines(t *testing.T) {
	s := scenetest.SceneOf(t, "election9")
	var r cluster.Picture
	l := r.Prepare(nil, 700, 500, &s)
	for i, a := range l.Nodes {
		for j, b := range l.Nodes[:i] {
			for part := .2; part <= .8; part += .05 {
				p := display.Pt(a.X+(b.X-a.X)*part, a.Y+(b.Y-a.Y)*part)
				got := r.Pick(p, surface.ReachMouse, 700, 500, &s)
				want := [2]consensus.NodeID{consensus.NodeID(j + 1), consensus.NodeID(i + 1)}
				if back := [2]consensus.NodeID{want[1], want[0]}; got.Message == 0 && got.Node == 0 && got.NetworkLink != want && got.NetworkLink != back && !crossing(l, p, i, j) {
					t.Errorf("at %v of the line between N%d and N%d, %v is picked", part, j+1, i+1, got.NetworkLink)
				}
			}
		}
	}
}

// crossing reports whether another line goes through a point.
func crossing(l *cluster.Drawing, p display.Point, i, j int) bool {
	for a := range l.Nodes {
		for b := range a {
			if (a != i || b != j) && display.DistanceToSegment(p, l.Nodes[a], l.Nodes[b]) < 1 {
				return true
			}
		}
	}
	return false
}

// TestNamesOfPeopleStayOnTheSurface tries the sizes of the ring on projectors, laptops and phones.
func TestNamesOfPeopleStayOnTheSurface(t *testing.T) {
	s := scenetest.SceneOf(t, "faults")
	for who, far := range map[string]string{"Dmitri": "Dmitri", "Alexandria Ocasio-Whitfield": "Alexandria", "欧阳娜娜": "欧阳娜娜", strings.Repeat("x", 40): "xxxxxxxxx"} {
		marks := slices.Repeat([]cluster.SeatStatus{{PersonName: who, IsLocal: true}}, 5)
		for _, size := range [][2]float64{{422, 360}, {450, 225}, {422, 480}, {390, 220}, {390, 400}, {600, 420}} {
			for _, r := range []*cluster.Picture{{Seats: marks}, {Seats: marks, ForProjector: true}} {
				named := 0
				for _, shape := range scenetest.Shapes(t, r, size[0], size[1], s) {
					if shape.Op != display.OpLabel {
						continue
					}
					width := display.TextWidth(shape.Text, float64(shape.Style.FontSize), false)
					if left := shape.Operands[0] - width*float64(shape.Style.Align)/2; left < 0 || left+width > size[0] {
						t.Errorf("on %v, %q reaches from %.0f to %.0f", size, shape.Text, left, left+width)
					}
					if strings.HasPrefix(shape.Text, far) {
						named++
					}
				}
				if r.ForProjector && named != len(marks) {
					t.Errorf("on a projector of %v, %d nodes are named %q", size, named, far)
				}
			}
		}
	}
}

func TestNamesakesHaveDifferentLabels(t *testing.T) {
	var seats []cluster.SeatStatus
	for _, name := range []string{"Sam", "Sam (5)", "Alexandria Whitfield", "Ada Lovelace-Byron", "Alexandria Wu-Montgomery"} {
		seats = append(seats, cluster.SeatStatus{PersonName: name, IsLocal: true})
	}
	for _, picture := range []*cluster.Picture{{Seats: seats}, {Seats: seats, ForProjector: true}} {
		labels := ""
		for _, shape := range scenetest.Shapes(t, picture, 422, 360, scenetest.SceneOf(t, "faults")) {
			labels += "|" + shape.Text
		}
		for _, want := range []string{"|Sam (5)", "|Ale. Wh", "|Ale. Wu", "|Ada"} {
			if !strings.Contains(labels, want) {
				t.Errorf("no label begins with %q: %s", want[1:], strings.Trim(labels, "|"))
			}
		}
	}
}

// At half the width of a small window the ring still shows the name and the role of every node,
// on discs that are almost as large as a fingertip.
func TestRingAtHalfWidth(t *testing.T) {
	for _, run := range []string{"election", "election3", "faults"} {
		s := scenetest.SceneOf(t, run)
		for _, size := range [][2]float64{{280, 260}, {280, 400}, {320, 320}} {
			r := cluster.Picture{}
			list := scenetest.Shapes(t, &r, size[0], size[1], s)
			scenetest.Check(t, run+"/ring", list, size[0], size[1])
			labels := scenetest.LabelsOf(list)
			for _, n := range s.Run.State(s.Cursor.Events).Nodes {
				if _, ok := labels[n.ID.String()]; !ok {
					t.Errorf("%s at %v: %v has no name", run, size, n.ID)
				}
				p, radius, _ := r.Prepare(nil, size[0], size[1], &s).Locate(n.ID)
				if radius < 13 || p.X < radius || p.X > size[0]-radius {
					t.Errorf("%s at %v: %v stands at %v with a radius of %v", run, size, n.ID, p, radius)
				}
			}
			_, follows := labels["follower"]
			if _, voted := labels["voted N2"]; !follows && !voted {
				t.Errorf("%s at %v: no role is written", run, size)
			}
		}
	}
}

// pillsAt returns the messages that have a label at a moment, and the layout.
func pillsAt(s *view.Scene, w, h float64) (map[uint32]display.Box, *cluster.Drawing) {
	d, pills := new(cluster.Picture).Prepare(nil, w, h, s), map[uint32]display.Box{}
	for _, m := range d.Messages() {
		if m.IsPill {
			pills[m.ID] = m.Box
		}
	}
	return pills, d
}

// Runs of real nodes can be drawn at every moment: no number is NaN, and the elements of the
// nodes agree with the state.
func TestRealRunsCanBeDrawnAtEveryMoment(t *testing.T) {
	run := scenetest.Simulate(t, scenetest.Troubled, 3500*consensus.Millisecond)
	ring := &cluster.Picture{}
	painters := []interface {
		Draw(*display.List, float64, float64, *view.Scene)
	}{ring, &logs.Logs{}, &timeline.Timeline{EventIndex: new(timeline.EventIndex)}, &scrubber.Scrubber{}}
	lists := make([]display.List, len(painters))
	roles := map[string]bool{}
	for at := consensus.Time(0); at <= 3500*consensus.Millisecond; at += 7 * consensus.Millisecond {
		s := view.Scene{
			Run: run, Cursor: run.CursorAt(at), Frontier: at, TimelineStart: at - 100*consensus.Millisecond, TimelineSpan: 130 * consensus.Millisecond,
			Selected: view.Pick{Message: uint32(at / consensus.Millisecond), T: -1}, Hover: view.Pick{Node: 2, T: -1},
		}
		for i, p := range painters {
			lists[i].Begin()
			p.Draw(&lists[i], 900, 420, &s)
			shapes := lists[i].Shapes()
			if len(shapes) == 0 {
				t.Fatalf("at %v painter %d draws nothing", at, i)
			}
			for _, shape := range shapes {
				for _, v := range shape.Operands {
					if math.IsNaN(v) || math.IsInf(v, 0) {
						t.Fatalf("at %v painter %d draws %+v", at, i, shape)
					}
				}
				for k := 0; k+1 < len(shape.Attributes); k += 2 {
					if shape.Attributes[k] == "data-role" {
						roles[shape.Attributes[k+1]] = true
					}
				}
			}
		}
		st := run.State(s.Cursor.Events)
		for i := range st.Messages {
			f := &st.Messages[i]
			lane, ok := ring.Last().Lane(f.From, f.To)
			if !ok {
				t.Fatalf("at %v message %d from %v to %v has no lane", at, f.ID, f.From, f.To)
			}
			if p := cluster.FlightProgress(f, at); p < 0 || p > 1 || math.IsNaN(lane.From.X) {
				t.Fatalf("at %v message %d is at %v of its way", at, f.ID, p)
			}
		}
	}
	for _, role := range []string{"follower", "candidate", "leader", "down"} {
		if !roles[role] {
			t.Errorf("no node was ever drawn as %s", role)
		}
	}
}

// A message never moves backwards, neither between events nor between moments.
func TestPlaceOfAMessageNeverGoesBack(t *testing.T) {
	run := scenetest.Simulate(t, scenetest.Troubled, 1500*consensus.Millisecond)
	last := map[uint32]float64{}
	flights := 0
	for at := 200 * consensus.Millisecond; at < 1500*consensus.Millisecond; at += 500 * consensus.Microsecond {
		st := run.State(run.CountEventsUntil(at))
		for i := range st.Messages {
			f := &st.Messages[i]
			p := cluster.FlightProgress(f, at)
			if before, known := last[f.ID]; known && p < before {
				t.Fatalf("message %d goes back from %v to %v", f.ID, before, p)
			} else if !known {
				flights++
			}
			last[f.ID] = p
		}
	}
	if flights < 100 {
		t.Errorf("only %d messages were in flight", flights)
	}
}

// What a repaint may cost: a ring of 9 nodes with 500 messages, a timeline of 5,000 events.
func BenchmarkRing(b *testing.B) {
	run, at := scenetest.SampleBusy(9, 500)
	scenetest.Benchmark(b, &cluster.Picture{}, view.Scene{Run: run, Cursor: run.CursorAt(at), Frontier: at})
	b.ReportMetric(float64(len(run.State(run.CountEventsUntil(at)).Messages)), "messages")
}

func TestAWaitingClientShowsItsTimer(t *testing.T) {
	const ms = consensus.Millisecond
	run := scenetest.Simulate(t, "engine caspaxos\nat 1ms crash n1\nat 100ms request c1 via n1: set x 1\n", 400*ms)
	for at, want := range map[consensus.Time]float64{50 * ms: 0, 150 * ms: .9, 350 * ms: .5} {
		turns := 0.
		for _, s := range scenetest.Shapes(t, &cluster.Picture{}, 900, 500, scenetest.SceneAt(run, at)) {
			if s.Op == display.OpArc {
				turns += (s.Operands[4] - s.Operands[3]) / (2 * math.Pi)
			}
		}
		if math.Abs(turns-want) > .01 {
			t.Errorf("at %v the timer is %.2f of a circle, want %.2f", at, turns, want)
		}
	}
}
