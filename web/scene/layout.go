package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Layout holds the positions of the nodes and clients of a ring on its surface.
type Layout struct {
	W, H    float64
	Centre  Point
	RX, RY  float64 // radii of the ring
	R       float64 // radius of a node's disc
	Nodes   []Point // by NodeID-1
	Clients []Point // by number-1
	C       float64 // half the side of a client's square
	Service Point   // the service outside the cluster, if there is one
	labels  labelling

	stops    map[view.Link]float64 // a cache: where each lane meets a wall
	stopsFor []consensus.NodeSet   // the partition for which stops is valid
}

// FirstPictures are the sizes of the pictures of the ring that are shown before the page's program runs: for a large
// screen, a small laptop and a phone. The style sheet chooses one by its name and scales it to the real size.
var FirstPictures = [...]struct {
	Name string
	W, H float64
}{{"wide", 1104, 520}, {"low", 1066, 340}, {"narrow", 390, 240}}

// serviceHalf is half the side of the service outside the cluster.
const serviceHalf = 10.

// labelling says how the names of the nodes are written. It depends on the space.
type labelling uint8

const (
	aside   labelling = iota // name and role, to the left or right
	stacked                  // name and role, above or below
	brief                    // only the name, to the left or right
	tight                    // only the name, below: two rings are side by side on a phone
	people                   // the name and who runs the node, to the left or right
)

// Distances from the edge of a node's disc, in pixels.
const (
	arcGap   = 6.  // to its timer arc
	ringGap  = 11. // to the ring of a leader or candidate
	pickGap  = 17. // to the mark of the selected node
	labelGap = 22. // to its name
	crownGap = 28. // to the top of a leader's crown
)

// arrange places nodes and clients on a surface of w by h pixels. N1 is at the top and the others follow clockwise.
// The clients form a row at the bottom. far is Ring.Far: it always leaves space for the names of people.
func arrange(w, h float64, nodes, clients int, far bool) Layout {
	l := Layout{W: w, H: h, labels: chooseLabelling(w, h, nodes, far), R: clamp(min(w, h)*.08, 13, 40)}
	if nodes > 5 {
		l.R = clamp(min(w, h)*.08*math.Sqrt(5/float64(nodes)), 9, 40)
	}
	inCorner := h < 200 && w >= 340 && clients <= 2 // the ring needs the height, so the clients are beside it
	clientRow := 0.
	if clients > 0 && !inCorner {
		clientRow = 30
	}
	l.placeNodes(nodes, h-clientRow)
	l.Service = Point{w - 28, h - max(clientRow/2+8, 16)}
	gap := min(64, (w-32)/max(float64(clients), 1))
	l.C = clamp(gap/2-2, 2, 7)
	for i := range clients {
		at := Point{w/2 + (float64(i)-float64(clients-1)/2)*gap, h - clientRow/2 - 4}
		if inCorner {
			at = Point{20, h - 14 - 24*float64(clients-1-i)}
		}
		l.Clients = append(l.Clients, at)
	}
	return l
}

// chooseLabelling returns the most detailed labelling that fits on a surface.
func chooseLabelling(w, h float64, nodes int, far bool) labelling {
	switch {
	case far:
		return people
	case w >= 560 && (h >= 420 || h >= 240 && nodes <= 5):
		return aside
	case nodes <= 5 && w >= 280 && (h >= 340 || h >= 260 && w < 360): // a low and wide surface has no height for the roles
		return stacked
	case w < 240:
		return tight
	}
	return brief
}

// margins returns the space that discs and labels need outside the ring.
func (l *Layout) margins(nodes int) (sides, top, bottom float64) {
	sides, top, bottom = l.R+pickGap+26, l.R+crownGap+2, l.R+pickGap+2
	if nodes%2 == 0 && nodes > 2 { // a name is below the lowest node
		bottom += 14
	}
	switch l.labels {
	case aside:
		sides = l.R + labelGap + 92
	case people:
		sides = l.R + pickGap + 84
	case tight:
		return l.R + ringGap + 4, l.R + crownGap - 4, l.R + pickGap + 2
	case stacked:
		return max(l.R+pickGap, 42) + 4, l.R + crownGap + 30, l.R + pickGap + 28
	}
	return sides, top, bottom
}

// placeNodes fits the ring into the given height, and places the nodes on it. It shrinks their discs if they are too close.
func (l *Layout) placeNodes(nodes int, height float64) {
	sides, top, bottom := l.margins(nodes)
	depth := 1. // the distance from the centre to the lowest nodes, as a share of the radius
	if nodes >= 3 && nodes%2 == 1 {
		depth = math.Cos(math.Pi / float64(nodes))
	}
	room := height - top - bottom
	l.RX, l.RY = max(l.W/2-sides, 12), max(room/(1+depth), 12)
	l.RX, l.RY = min(l.RX, l.RY*1.5), min(l.RY, l.RX*1.2) // the ring stays nearly round
	l.Centre = Point{l.W / 2, top + room/2 + l.RY*(1-depth)/2}
	for i := range nodes {
		l.Nodes = append(l.Nodes, l.spot(l.angle(i, nodes), 1))
	}
	if nodes == 1 {
		l.Nodes[0] = l.Centre
	}
	if nodes >= 3 { // leave space between neighbours, for a wall or for messages
		radius, turn := min(l.RX, l.RY), math.Pi/float64(nodes)
		l.R = min(l.R, radius*math.Sin(turn)*.55, max(12, radius*(1-math.Cos(2*turn))-12))
	}
}

// angle returns the angle of node i of n. Two nodes are placed side by side.
func (l *Layout) angle(i, n int) float64 {
	a := -math.Pi/2 + 2*math.Pi*float64(i)/float64(n)
	if n == 2 {
		a -= math.Pi / 2
	}
	return a
}

// spot returns the point at an angle, at a multiple of the ring's radius.
func (l *Layout) spot(a, radius float64) Point {
	return Point{l.Centre.X + l.RX*radius*math.Cos(a), l.Centre.Y + l.RY*radius*math.Sin(a)}
}

// Of returns the position and the radius of a node or client; false for one that is not on the
// ring.
func (l *Layout) Of(id consensus.NodeID) (p Point, r float64, ok bool) {
	switch {
	case id.IsNode() && int(id) <= len(l.Nodes):
		return l.Nodes[id-1], l.R, true
	case id.IsClient() && int(id-consensus.ClientFirst) < len(l.Clients):
		return l.Clients[id-consensus.ClientFirst], l.C, true
	case id == consensus.Service:
		return l.Service, serviceHalf, true
	}
	return Point{}, 0, false
}

// Lane returns the path of messages from one node or client to another.
func (l *Layout) Lane(from, to consensus.NodeID) (Lane, bool) {
	p, rp, hasFrom := l.Of(from)
	q, rq, hasTo := l.Of(to)
	if !hasFrom || !hasTo || from == to {
		return Lane{}, false
	}
	if from.IsNode() {
		rp += arcGap
	}
	if to.IsNode() {
		rq += arcGap
	}
	return lane(p, q, rp, rq), true
}

// progress returns how far a message has travelled at time t: 0 at the sender, 1 at the receiver.
func progress(f *trace.Flight, t consensus.Time) float64 { return float64(f.Place(t)) / trace.Whole }

// remaining returns how much of a timer's span is left at time t, from 1 down to 0.
func remaining(timer trace.Timer, t consensus.Time) float64 {
	return float64(timer.Left(t)) / trace.Whole
}
