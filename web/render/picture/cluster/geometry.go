package cluster

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/display"
)

// Geometry holds the positions of the nodes and clients on a surface.
type Geometry struct {
	W, H             float64
	Center           display.Point
	RadiusX, RadiusY float64 // of the area around Center that the nodes are in
	NodeRadius       float64
	Nodes            []display.Point // by NodeID-1
	Cards            []display.Box   // by NodeID-1: the space for each node's role and data; empty boxes if there is none
	Clients          []display.Point // by number-1; a client's name goes below it
	ClientBoxes      []display.Box   // by number-1: the space for each client's request and response; empty boxes if there is none
	ClientHalfSide   float64         // half the width of a client, which may be 1.5 times as high as it is wide
	Service          display.Point   // the service outside the cluster, if there is one
}

// ClientBoxWidthMin is the width of the narrowest useful box for a client's request, in pixels.
const ClientBoxWidthMin = 56.

// serviceHalfSide is half the side of the square that shows the service outside the cluster, in pixels.
const serviceHalfSide = 10.

// TermRadiusMin is the radius of the smallest disc that has space for "term 3" below the name, in pixels.
const TermRadiusMin = 17.

// Distances from the edge of a node's disc, in pixels.
const (
	ArcGap     = 5.  // to its timer arc
	OutlineGap = 9.  // to the end of everything that surrounds it
	HaloGap    = 13. // to the halo of the selected node
	CrownGap   = 22. // to the top of a leader's crown
)

// MoveDown adds a free strip of the given height above a new layout. The service stays in its corner.
func (d *Drawing) MoveDown(height float64) {
	d.H, d.Center.Y = d.H+height, d.Center.Y+height
	for i := range d.Nodes {
		d.Nodes[i].Y += height
		d.Cards[i].Y += height
	}
	for i := range d.Clients {
		d.Clients[i].Y += height
		d.ClientBoxes[i].Y += height
	}
}

// CrownBox returns where the node at p has its crown while it leads.
func (d *Drawing) CrownBox(p display.Point) display.Box {
	w := display.Clamp(d.NodeRadius*.72, 13, 28)
	h := w * .65
	return display.Box{X: p.X - w/2, Y: p.Y - d.NodeRadius - 3 - h, W: w, H: h}
}

// Locate returns the position and the radius of a node, a client or the service. ok is false for one that
// is not in the picture.
func (d *Drawing) Locate(id consensus.NodeID) (p display.Point, r float64, ok bool) {
	switch {
	case id.IsNode() && int(id) <= len(d.Nodes):
		return d.Nodes[id-1], d.NodeRadius, true
	case id.IsClient() && int(id-consensus.ClientFirst) < len(d.Clients):
		return d.Clients[id-consensus.ClientFirst], d.ClientHalfSide, true
	case id == consensus.Service:
		return d.Service, serviceHalfSide, true
	}
	return display.Point{}, 0, false
}

// Lane returns the path of messages from one node or client to another.
func (d *Drawing) Lane(from, to consensus.NodeID) (Lane, bool) {
	_, _, hasFrom := d.Locate(from)
	_, _, hasTo := d.Locate(to)
	if !hasFrom || !hasTo || from == to {
		return Lane{}, false
	}
	involvesService := from == consensus.Service || to == consensus.Service
	isBetweenClients := from.IsClient() && to.IsClient()
	if involvesService || isBetweenClients {
		return d.DirectLane(from, to), true
	}
	return d.Layout.Route(from, to), true
}

// DirectLane returns a nearly straight lane. Both ends must be in the picture.
func (d *Drawing) DirectLane(from, to consensus.NodeID) Lane {
	p, rp, _ := d.Locate(from)
	q, rq, _ := d.Locate(to)
	if from.IsNode() {
		rp += ArcGap
	}
	if to.IsNode() {
		rq += ArcGap
	}
	return newLane(p, q, rp, rq)
}

// flightProgress returns how far a message has traveled at time t: 0 at the sender, 1 at the receiver.
func flightProgress(f *trace.Flight, t consensus.Time) float64 {
	return float64(f.Position(t)) / trace.Whole
}

// RemainingFraction returns how much of a timer's span is left at time t, from 1 down to 0.
func RemainingFraction(timer trace.Timer, t consensus.Time) float64 {
	return float64(timer.FractionLeft(t)) / trace.Whole
}

// HullRadius returns how far an outline around nodes reaches from their centers.
func (d *Drawing) HullRadius() float64 {
	return d.NodeRadius + display.Clamp(d.NodeRadius*.35, 9, OutlineGap)
}
