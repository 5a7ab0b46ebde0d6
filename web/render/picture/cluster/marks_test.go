package cluster_test

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/surface"
)

const ms = consensus.Millisecond

// nodeAt returns the name of the node that is nearest to the first point of a shape.
func nodeAt(r *cluster.Picture, s display.Shape) string {
	p, nearest := display.Pt(s.Operands[0], s.Operands[1]), 0
	for i, q := range r.Last().Nodes {
		if p.DistanceTo(q) < p.DistanceTo(r.Last().Nodes[nearest]) {
			nearest = i
		}
	}
	return consensus.NodeID(nearest + 1).String()
}

func TestHalos(t *testing.T) {
	s := scenetest.SceneAt(scenetest.NewSample(3, 0).View(), ms)
	for _, c := range []struct {
		selected, hover view.Pick
		focus           consensus.NodeID
		want            string
	}{
		{},
		{selected: view.Pick{Node: 1}, focus: 2, hover: view.Pick{Node: 3}, want: "N1 filled, N2 dashed, N3"},
		{selected: view.Pick{Node: 2}, focus: 2, hover: view.Pick{Node: 2}, want: "N2 filled"},
		{selected: view.Pick{Node: 1, Message: 9}, hover: view.Pick{Node: 3, Message: 9}},
	} {
		r := cluster.Picture{Focus: c.focus}
		s.Selected, s.Hover = c.selected, c.hover
		scenetest.Expect(t, fmt.Sprintf("%+v", c), scenetest.DescribeShapes(scenetest.Shapes(t, &r, 900, 500, s), func(s display.Shape) string {
			halo := s.Op == display.OpCircle && s.Operands[2] == r.Last().NodeRadius+cluster.HaloGap
			return scenetest.When(halo, nodeAt(&r, s)+scenetest.When(s.Style.Fill != 0, " filled")+scenetest.When(s.Style.DashOn > 0, " dashed"))
		}), c.want)
	}
}

func TestCutIsOnTheLaneOfItsDirection(t *testing.T) {
	sample := scenetest.NewSample(3, 0)
	sample.Add(trace.Event{T: 1, Kind: trace.Cut, Node: 3, Peer: 1})
	var r cluster.Picture
	got := scenetest.DescribeShapes(scenetest.Shapes(t, &r, 900, 500, scenetest.SceneAt(sample.View(), ms)), func(s display.Shape) string {
		return scenetest.When(s.Op == display.OpCurve, "from "+nodeAt(&r, s)+scenetest.When(s.Style.Stroke == display.PageTheme(false).Danger, " cut"))
	})
	scenetest.Expect(t, "lanes", got, "from N1, from N3 cut, from N1 cut") // the second half of the cut lane is nearer to N1
}

func TestSignsOnMessages(t *testing.T) {
	const reply = consensus.FlagReply
	for flags, want := range map[consensus.MessageFlags]string{
		0: "", reply | consensus.FlagYes: "|, -", reply | consensus.FlagNo: "-",
	} {
		r := scenetest.NewSample(3, 0)
		for range cluster.UsualTraffic.LabeledMax { // so that the last message has no label
			r.Send(0, 1, 3, scenetest.AppendEntries, 0, 1, 10*ms, 0)
		}
		r.Send(0, 1, 2, scenetest.AppendEntries, flags, 1, 10*ms, 0)
		ink, _ := display.PageTheme(false).ColorsOfHue(1)
		got := scenetest.DescribeShapes(scenetest.Shapes(t, &cluster.Picture{}, 900, 500, scenetest.SceneAt(r.View(), 5*ms)), func(s display.Shape) string {
			if s.Op != display.OpLine || s.Style.Stroke == display.PageTheme(false).Faint {
				return ""
			}
			if flags&reply != 0 && s.Style.Stroke != ink {
				t.Errorf("the sign on a hollow message has the color %v, want that of its term", s.Style.Stroke)
			}
			return scenetest.When(s.Operands[1] == s.Operands[3], "-") + scenetest.When(s.Operands[0] == s.Operands[2], "|")
		})
		scenetest.Expect(t, fmt.Sprintf("strokes for flags %b", flags), got, want)
	}
}

func TestNodesOfPeople(t *testing.T) {
	sample := scenetest.NewSample(3, 0)
	sample.Add(trace.Event{T: 1, Kind: trace.Crash, Node: 3})
	r := cluster.Picture{Seats: []cluster.SeatStatus{{PersonName: "Ada", IsLocal: true}, {PersonName: "Bo", AwayLabel: "hidden"}, {PersonName: "Cy", GoneLabel: "left"}}}
	list := scenetest.Shapes(t, &r, 900, 500, scenetest.SceneAt(sample.View(), ms))
	scenetest.Expect(t, "labels", scenetest.DescribeShapes(list, func(s display.Shape) string { return scenetest.When(s.Text != "term 0", s.Text) }),
		"N1, Ada · follower, N2, Bo · follower, hidden, N3, down, Cy · left")
	for i, want := range []string{"yes/", "/hidden", "/"} {
		node := nodesOf(list)[i]
		scenetest.Expect(t, "own/away", attribute(node, "data-own")+"/"+attribute(node, "data-away"), want)
	}
}

func TestALeaderLooksTheSameWhileItsTabSleeps(t *testing.T) {
	sample := scenetest.NewSample(3, 0)
	sample.Role(1, 1, scenetest.Leader, 1)
	draw := func(seat cluster.SeatStatus) string {
		list := scenetest.Shapes(t, &cluster.Picture{Seats: []cluster.SeatStatus{seat}}, 900, 500, scenetest.SceneAt(sample.View(), ms))
		return scenetest.DescribeShapes(list, func(s display.Shape) string {
			return scenetest.When(s.Text != "asleep", fmt.Sprint(s.Op, s.Style, s.Text))
		})
	}
	scenetest.Expect(t, "the shapes", draw(cluster.SeatStatus{AwayLabel: "asleep"}), draw(cluster.SeatStatus{}))
}

func TestARoomDrawsSpareClientsOnceTheyAreUsed(t *testing.T) {
	st, inRoom := scenetest.NewSample(3, 8).View().State(0).Clone(), cluster.Picture{Seats: make([]cluster.SeatStatus, 3)}
	before := inRoom.ShownClientCount(st)
	st.Clients[4].Seq = 1
	scenetest.Expect(t, "the clients before, after, and outside a room",
		fmt.Sprint(before, inRoom.ShownClientCount(st), new(cluster.Picture).ShownClientCount(st)), "2 5 8")
}

func TestEachNodeHasOnlyTheSignsOfItsState(t *testing.T) {
	sample := scenetest.NewSample(5, 0)
	sample.Role(1, 1, scenetest.Leader, 1)
	sample.Role(1, 2, scenetest.Candidate, 1)
	sample.Role(1, 3, scenetest.Leader, 2)
	sample.Add(trace.Event{T: 1, Kind: trace.Crash, Node: 3})
	sample.Add(scenetest.PauseOf(4))
	var r cluster.Picture
	list, theme := scenetest.Shapes(t, &r, 900, 500, scenetest.SceneAt(sample.View(), ms)), display.PageTheme(false)
	circle := func(s display.Shape, radius float64) bool { return s.Op == display.OpCircle && s.Operands[2] == radius }
	for _, c := range []struct {
		sign, want string
		is         func(display.Shape) bool
	}{
		{"crown", "N1", func(s display.Shape) bool { return s.Op == display.OpPoly && s.Closed && s.Style.Stroke == 0 }},
		{"filled disc", "N1", func(s display.Shape) bool { return circle(s, r.Last().NodeRadius+1) }},
		{"tinted disc", "N2", func(s display.Shape) bool { return circle(s, r.Last().NodeRadius) && s.Style.Stroke == 0 }},
		{"empty disc", "N3", func(s display.Shape) bool { return circle(s, r.Last().NodeRadius) && s.Style.Stroke == theme.Dim }},
		{"pause bars", "N4, N4", func(s display.Shape) bool { return s.Op == display.OpLine && s.Style.Stroke == theme.Danger }},
		{"rest of the pause", "N4", func(s display.Shape) bool { return s.Op == display.OpArc && s.Style.Stroke == theme.Danger }},
	} {
		scenetest.Expect(t, c.sign, scenetest.DescribeShapes(list, func(s display.Shape) string { return scenetest.When(c.is(s), nodeAt(&r, s)) }), c.want)
	}
}

func TestLinesJoinOnlyNodesThatReachEachOther(t *testing.T) {
	sample := scenetest.NewSample(3, 0)
	sample.Add(trace.Event{T: 10, Kind: trace.Cut, Node: 2, Peer: 1})
	sample.Add(trace.Event{T: 20, Kind: trace.Heal, Node: 2, Peer: 1})
	sample.Groups(20, consensus.SetOf(1, 2), consensus.SetOf(3))
	run := sample.View()
	for at, want := range map[consensus.Time]string{5: "N1-N2, N1-N3, N2-N3", 15: "N1-N3, N2-N3", 25: "N1-N2"} {
		var r cluster.Picture
		scenetest.Expect(t, fmt.Sprint("lines at ", at), scenetest.DescribeShapes(scenetest.Shapes(t, &r, 900, 500, scenetest.SceneAt(run, at)), func(s display.Shape) string {
			if s.Op != display.OpLine || s.Style.Stroke != display.PageTheme(false).Faint {
				return ""
			}
			return nodeAt(&r, s) + "-" + nodeAt(&r, display.Shape{Operands: s.Operands[2:]})
		}), want)
	}
}

func TestAClientIsFramedWhileItIsChosen(t *testing.T) {
	run, client := scenetest.NewSample(3, 1).View(), view.Pick{Node: consensus.Client(1)}
	for _, c := range []struct {
		selected, hover view.Pick
		focus           consensus.NodeID
		want            string
	}{{}, {selected: client, want: "framed"}, {hover: client, want: "framed"}, {focus: client.Node, want: "framed"}} {
		s := scenetest.SceneAt(run, 5)
		s.Selected, s.Hover = c.selected, c.hover
		scenetest.Expect(t, fmt.Sprintf("%+v", c), scenetest.DescribeShapes(scenetest.Shapes(t, &cluster.Picture{Focus: c.focus}, 900, 500, s), func(s display.Shape) string {
			return scenetest.When(s.Op == display.OpRect && s.Style.Stroke == display.PageTheme(false).Accent, "framed")
		}), c.want)
	}
}

func TestALostMessageCanBeSelectedOnlyWhileItIsDrawn(t *testing.T) {
	sample := scenetest.NewSample(3, 0)
	lostAt := sample.Send(0, 1, 2, scenetest.AppendEntries, 0, 1, 10*ms, trace.CauseLoss)
	run := sample.View()
	st := run.State(run.Len())
	var r cluster.Picture
	layout := newLayout(900, 500, 3, 0)
	lane, _ := layout.Lane(1, 2)
	place, shown := lane.PointAt(float64(st.LostMessages[0].LostPosition)/trace.Whole), cluster.LossDuration(&st.LostMessages[0])
	for after, want := range map[consensus.Time]uint32{shown - 1: 1, shown: 0} {
		s := scenetest.SceneAt(run, lostAt+after)
		if got := r.Pick(place, surface.ReachMouse, 900, 500, &s); got.Message != want {
			t.Errorf("%v after the loss, a click selects %+v", after, got)
		}
	}
}
