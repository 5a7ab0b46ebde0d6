package cluster

import (
	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// Sights says where the messages and the cuts of a moment are.
type Sights struct {
	Signs   []display.Box // the marks of the messages, and the middles of the cuts
	Margins []display.Box // what is better left free too: the space for short pills, and the dotted lines of the cuts
}

// Sights returns where the messages and the cuts are. It leaves out messages that wait for manual delivery, because
// those look for a free place themselves.
func (d *Drawing) Sights() (s Sights) {
	const pillEms, dotSteps = 5, 12
	pillSize := display.Pt(pillEms*d.pillFontSize(), 2*d.pillFontSize())
	for _, m := range d.unplannedFlights() {
		if m.isParked {
			continue
		}
		at := m.lane.PointAt(m.position(d.Now))
		s.Signs = append(s.Signs, display.BoxAround(at, d.markSize(&m)).Grown(1))
		if !m.isHeartbeat {
			s.Margins = append(s.Margins, display.BoxAround(at, pillSize))
		}
	}

	for _, from := range consensus.FirstNodes(len(d.Nodes)).Members() {
		for _, to := range d.State.Cuts[from].Members() {
			lane, ok := d.Lane(from, to)
			if !ok {
				continue
			}
			for _, f := range [...]float64{.5 - cutHalfGap, .5 + cutHalfGap} {
				s.Signs = append(s.Signs, display.BoxAround(lane.PointAt(f), display.Pt(2*cutHalfBar, 2*cutHalfBar)))
			}
			for step := 1.; step < dotSteps; step++ {
				s.Margins = append(s.Margins, display.BoxAround(lane.PointAt(step/dotSteps), display.Pt(4, 4)))
			}
		}
	}
	return s
}

// Peek calls look with the drawing of another moment, unless that has nodes without a position. The run has one state
// for all moments, so call it only from Layout.Update, when nothing points into that state yet.
func (d *Drawing) Peek(at view.Cursor, look func(then *Drawing)) {
	if d.Run.NodesAfter(at.Events) > len(d.Nodes) {
		return
	}

	scene := *d.Scene
	scene.Cursor = at
	then := &Drawing{Context: d.Context, Geometry: d.Geometry, Layout: d.Layout, Now: at.T}
	then.Scene = &scene
	then.State = withNodes(d.Run.State(at.Events), len(d.Nodes))
	look(then)

	d.Run.State(d.Scene.Cursor.Events) // restores d.State
}
