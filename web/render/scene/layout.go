package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// Layout holds the positions of the nodes and clients of a ring on its surface.
type Layout struct {
	W, H             float64
	Centre           Point
	RadiusX, RadiusY float64 // radii of the ring
	NodeRadius       float64
	Nodes            []Point // by NodeID-1
	Clients          []Point // by number-1
	ClientHalfSide   float64
	Service          Point // the service outside the cluster, if there is one
	labelling        labelling

	wallStops          map[view.NetworkLink]float64 // a cache: where each lane meets a wall, the line of a partition
	wallStopsPartition []consensus.NodeSet          // the partition for which wallStops is valid
}

// FirstPictures are the sizes of the pictures of the ring that are shown before the page's program runs: for a large
// screen, a small laptop and a phone. The style sheet chooses one by its name and scales it to the real size.
var FirstPictures = [...]struct {
	Name string
	W, H float64
}{{"wide", 1104, 520}, {"low", 1066, 340}, {"narrow", 390, 240}}

// serviceHalfSide is half the side of the square that shows the service outside the cluster, in pixels.
const serviceHalfSide = 10.

// labelling is the way in which the names of the nodes are written. It depends on the space.
type labelling uint8

const (
	labelsBeside     labelling = iota // name and role, to the left or right
	labelsStacked                     // name and role, above or below
	labelsNameOnly                    // only the name, to the left or right
	labelsNameBelow                   // only the name, below: two rings are side by side on a phone
	labelsWithPeople                  // the name and the person who runs the node, to the left or right
)

// Distances from the edge of a node's disc, in pixels.
const (
	arcGap     = 6.  // to its timer arc
	outlineGap = 11. // to the circle around a leader or candidate
	haloGap    = 17. // to the halo of the selected node
	labelGap   = 22. // to its name
	crownGap   = 28. // to the top of a leader's crown
)

// newLayout places nodes and clients on a surface of w by h pixels. N1 is at the top and the others follow clockwise.
// The clients form a row at the bottom. showPeople leaves space for the names of the people who run the nodes.
func newLayout(w, h float64, nodeCount, clientCount int, showPeople bool) Layout {
	l := Layout{W: w, H: h, labelling: chooseLabelling(w, h, nodeCount, showPeople), NodeRadius: clamp(min(w, h)*.08, 13, 40)}
	if nodeCount > 5 { // the discs shrink, so that their total area stays the same
		l.NodeRadius = clamp(min(w, h)*.08*math.Sqrt(5/float64(nodeCount)), 9, 40)
	}
	clientsInCorner := h < 200 && w >= 340 && clientCount <= 2 // the ring needs the height, so the clients are beside it
	clientRowHeight := 0.
	if clientCount > 0 && !clientsInCorner {
		clientRowHeight = 30
	}
	l.placeNodes(nodeCount, h-clientRowHeight)
	l.Service = Point{w - 28, h - max(clientRowHeight/2+8, 16)}
	l.placeClients(clientCount, clientRowHeight, clientsInCorner)
	return l
}

// chooseLabelling returns the most detailed labelling that fits on a surface.
func chooseLabelling(w, h float64, nodeCount int, showPeople bool) labelling {
	hasFewNodes := nodeCount <= 5
	isTallEnoughBeside := h >= 420 || h >= 240 && hasFewNodes
	isTallEnoughStacked := h >= 340 || h >= 260 && w < 360 // a low and wide surface has no height for the roles
	switch {
	case showPeople:
		return labelsWithPeople
	case w >= 560 && isTallEnoughBeside:
		return labelsBeside
	case hasFewNodes && w >= 280 && isTallEnoughStacked:
		return labelsStacked
	case w < 240:
		return labelsNameBelow
	}
	return labelsNameOnly
}

// margins returns the space that discs and labels need outside the ring.
func (l *Layout) margins(nodeCount int) (sides, top, bottom float64) {
	sides, top, bottom = l.NodeRadius+haloGap+26, l.NodeRadius+crownGap+2, l.NodeRadius+haloGap+2
	if nodeCount%2 == 0 && nodeCount > 2 { // a name is below the lowest node
		bottom += 14
	}
	switch l.labelling {
	case labelsBeside:
		sides = l.NodeRadius + labelGap + 92
	case labelsWithPeople:
		sides = l.NodeRadius + haloGap + 84
	case labelsNameBelow:
		return l.NodeRadius + outlineGap + 4, l.NodeRadius + crownGap - 4, l.NodeRadius + haloGap + 2
	case labelsStacked:
		return max(l.NodeRadius+haloGap, 42) + 4, l.NodeRadius + crownGap + 30, l.NodeRadius + haloGap + 28
	}
	return sides, top, bottom
}

// placeNodes fits the ring into the given height, and places the nodes on it. It shrinks their discs if they are too close.
func (l *Layout) placeNodes(nodeCount int, height float64) {
	sides, top, bottom := l.margins(nodeCount)
	depth := 1. // the distance from the centre to the lowest nodes, as a share of the radius
	if nodeCount >= 3 && nodeCount%2 == 1 {
		depth = math.Cos(math.Pi / float64(nodeCount))
	}
	freeHeight := height - top - bottom
	l.RadiusX, l.RadiusY = max(l.W/2-sides, 12), max(freeHeight/(1+depth), 12)
	l.RadiusX, l.RadiusY = min(l.RadiusX, l.RadiusY*1.38), min(l.RadiusY, l.RadiusX*1.2) // the ring stays nearly round
	l.Centre = Point{l.W / 2, top + freeHeight/2 + l.RadiusY*(1-depth)/2}
	for i := range nodeCount {
		l.Nodes = append(l.Nodes, l.pointOnRing(l.nodeAngle(i, nodeCount), 1))
	}
	if nodeCount == 1 {
		l.Nodes[0] = l.Centre
	}
	if nodeCount >= 3 { // leave space between neighbours, for messages or the line of a partition
		radius, halfStepAngle := min(l.RadiusX, l.RadiusY), math.Pi/float64(nodeCount)
		l.NodeRadius = min(l.NodeRadius, radius*math.Sin(halfStepAngle)*.55, max(12, radius*(1-math.Cos(2*halfStepAngle))-12))
	}
}

// placeClients places the clients in a row at the bottom, or above one another in the lower left corner.
func (l *Layout) placeClients(clientCount int, rowHeight float64, inCorner bool) {
	gap := min(64, (l.W-32)/max(float64(clientCount), 1))
	l.ClientHalfSide = clamp(gap/2-2, 2, 7)
	for i := range clientCount {
		position := Point{l.W/2 + (float64(i)-float64(clientCount-1)/2)*gap, l.H - rowHeight/2 - 4}
		if inCorner {
			position = Point{20, l.H - 14 - 24*float64(clientCount-1-i)}
		}
		l.Clients = append(l.Clients, position)
	}
}

// nodeAngle returns the angle of node i of n. Two nodes are placed side by side.
func (l *Layout) nodeAngle(i, n int) float64 {
	a := -math.Pi/2 + 2*math.Pi*float64(i)/float64(n)
	if n == 2 {
		a -= math.Pi / 2
	}
	return a
}

// pointOnRing returns the point at an angle, at a multiple of the ring's radius.
func (l *Layout) pointOnRing(angle, scale float64) Point {
	return Point{l.Centre.X + l.RadiusX*scale*math.Cos(angle), l.Centre.Y + l.RadiusY*scale*math.Sin(angle)}
}

// Locate returns the position and the radius of a node, a client or the service. ok is false for one that
// is not on the ring.
func (l *Layout) Locate(id consensus.NodeID) (p Point, r float64, ok bool) {
	switch {
	case id.IsNode() && int(id) <= len(l.Nodes):
		return l.Nodes[id-1], l.NodeRadius, true
	case id.IsClient() && int(id-consensus.ClientFirst) < len(l.Clients):
		return l.Clients[id-consensus.ClientFirst], l.ClientHalfSide, true
	case id == consensus.Service:
		return l.Service, serviceHalfSide, true
	}
	return Point{}, 0, false
}

// Lane returns the path of messages from one node or client to another.
func (l *Layout) Lane(from, to consensus.NodeID) (Lane, bool) {
	p, rp, hasFrom := l.Locate(from)
	q, rq, hasTo := l.Locate(to)
	if !hasFrom || !hasTo || from == to {
		return Lane{}, false
	}
	if from.IsNode() {
		rp += arcGap
	}
	if to.IsNode() {
		rq += arcGap
	}
	return newLane(p, q, rp, rq), true
}

// flightProgress returns how far a message has travelled at time t: 0 at the sender, 1 at the receiver.
func flightProgress(f *trace.Flight, t consensus.Time) float64 {
	return float64(f.Position(t)) / trace.Whole
}

// remainingFraction returns how much of a timer's span is left at time t, from 1 down to 0.
func remainingFraction(timer trace.Timer, t consensus.Time) float64 {
	return float64(timer.FractionLeft(t)) / trace.Whole
}
