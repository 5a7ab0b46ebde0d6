package scene

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// axes converts times and lanes to positions on the surface.
type axes struct {
	Window
	w, h     float64
	nameRoom float64 // the part of the gutter that only long names need
	gutter   float64 // width of the names, left of the lanes
	head     float64 // space above the lanes, for the title and the texts of milestones
	floor    float64 // height of the time axis
	nodes    int
	clients  int     // lanes for clients; 0 when there is not enough space
	service  int     // 1 if the service outside the cluster has a lane, below those of the clients
	gap      float64 // distance between two lanes
}

// headRoom is the height of a line of text above the lanes. bareFloor is the space below the lanes
// of a diagram without a time axis.
const (
	headRoom  = 16.
	bareFloor = 4.
)

// clientLanesMax is the largest number of clients that get lanes.
const clientLanesMax = 4

// newAxes returns the axes of the diagram for a surface of w by h pixels. st is the state at the cursor.
func (g *Diagram) newAxes(w, h float64, s *view.Scene, st *trace.State) axes {
	a := axes{
		Window: Window{s.Left, max(s.Span, SpanMin)}, w: w, h: h, nameRoom: nameRoom(s.Run, w), floor: 20,
		nodes: len(st.Nodes), clients: len(st.Clients),
	}
	a.gutter = 48 + a.nameRoom
	if w < narrowWidth {
		a.gutter = 42 + a.nameRoom
	}
	if g.Bare {
		a.floor = bareFloor
	}
	if g.Title != "" || len(g.Marks) > 0 {
		a.head = headRoom
	}
	laneMin := 18.
	if exists, _ := s.Run.HasService(st); exists {
		a.service, laneMin = 1, 15 // narrower lanes are accepted, so that the writes to the service stay visible
	}
	if a.clients > clientLanesMax || (h-a.floor-a.head)/float64(a.nodes+a.clients+a.service) < laneMin {
		a.clients, a.service = 0, 0
	}
	a.gap = (h - a.floor - a.top()) / max(1, float64(a.nodes+a.clients+a.service))
	return a
}

// top is the height above the first lane.
func (a *axes) top() float64 { return clamp(a.h*.03, 0, 8) + a.head }

// x returns the position of a moment.
func (a *axes) x(t consensus.Time) float64 {
	return a.gutter + float64(t-a.Left)/float64(a.Span)*(a.w-a.gutter)
}

// t returns the moment at a position.
func (a *axes) t(x float64) consensus.Time {
	return a.Left + consensus.Time((x-a.gutter)/max(1, a.w-a.gutter)*float64(a.Span))
}

// y returns the position of the lane of a node or client; false when it has none.
func (a *axes) y(id consensus.NodeID) (float64, bool) {
	lane := int(id) - 1
	if id.IsClient() {
		lane = a.nodes + int(id-consensus.ClientFirst)
	}
	if id == consensus.Service && a.service > 0 {
		return a.top() + (float64(a.nodes+a.clients)+.5)*a.gap, true
	}
	if id == consensus.None || lane >= a.nodes+a.clients || id.IsNode() && lane >= a.nodes {
		return 0, false
	}
	return a.top() + (float64(lane)+.5)*a.gap, true
}
