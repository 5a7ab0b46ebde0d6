package scene

import (
	"parley/consensus"
	"parley/web/view"
)

// drawLinks draws the links between all nodes, and highlights those that are selected or under the pointer.
func (d *ring) drawLinks() {
	for i := range d.Nodes {
		for j := i + 1; j < len(d.Nodes); j++ {
			d.drawLink(consensus.NodeID(i+1), consensus.NodeID(j+1))
		}
	}
	for _, pick := range [...]view.Pick{d.scene.Hover, d.scene.Selected} {
		if lane, ok := d.Lane(pick.Link[0], pick.Link[1]); ok {
			d.Line(Style{Stroke: d.Accent.withAlpha(.7), Width: 2, Round: true}, lane.A.X, lane.A.Y, lane.B.X, lane.B.Y)
		}
	}
}

// drawLink draws one line between two nodes if both directions are open and look the same. Otherwise it draws the
// lane of each direction. Links of non-members are drawn only if they are cut or have settings of their own.
func (d *ring) drawLink(a, b consensus.NodeID) {
	uneven := d.isUneven(a, b)
	if d.state.Cuts[a].Has(b) || d.state.Cuts[b].Has(a) || uneven != d.isUneven(b, a) {
		d.drawLinkLane(a, b)
		d.drawLinkLane(b, a)
		return
	}
	if !d.state.Partitioned(a, b) && (uneven || d.isMember(a) && d.isMember(b)) {
		p, q := d.Nodes[a-1], d.Nodes[b-1]
		d.Line(d.linkStyle(a, b), p.X, p.Y, q.X, q.Y)
	}
}

// drawLinkLane draws one direction of a link.
func (d *ring) drawLinkLane(from, to consensus.NodeID) {
	lane, _ := d.Lane(from, to)
	switch {
	case d.state.Cuts[from].Has(to):
		d.drawCutLane(lane)
	case !d.state.Partitioned(from, to):
		d.Curve(d.linkStyle(from, to), lane.A, lane.C, lane.B)
	}
}

// isUneven reports whether a link has settings of its own.
func (d *ring) isUneven(from, to consensus.NodeID) bool {
	return d.uneven.Links[view.Link{from, to}] != 0
}

// linkStyle returns the style of an open link: thin, or dashed if it has settings of its own.
func (d *ring) linkStyle(from, to consensus.NodeID) Style {
	if d.isUneven(from, to) {
		return Style{Stroke: d.Dim.withAlpha(.7), Width: 1.25, DashOn: 7, DashOff: 4}
	}
	return Style{Stroke: d.Faint, Width: 1}
}

// drawLinkNotes writes the special settings of each link on its first half.
func (d *ring) drawLinkNotes() {
	for i := range d.Nodes {
		for j := range d.Nodes {
			from, to := consensus.NodeID(i+1), consensus.NodeID(j+1)
			if notes := d.uneven.Notes[view.Link{from, to}]; len(notes) > 0 {
				lane, _ := d.Lane(from, to)
				d.drawNotes(notes, lane.at(.35), Middle, noteHeight)
			}
		}
	}
}

// drawCutLane draws a lane that is cut: dotted, with a gap between two bars in the middle.
func (d *ring) drawCutLane(l Lane) {
	const gap = .045 // half the gap, as a share of the lane
	dotted := Style{Stroke: d.Danger, Width: 1.25, DashOn: 2, DashOff: 5, Round: true}
	bar := Style{Stroke: d.Danger, Width: 2, Round: true}
	first, second := l.part(0, .5-gap), l.part(.5+gap, 1)
	d.Curve(dotted, first.A, first.C, first.B)
	d.Curve(dotted, second.A, second.C, second.B)
	n := l.directionAt(.5).turnRight().times(6)
	for _, f := range [...]float64{.5 - gap, .5 + gap} {
		p := l.at(f)
		d.Line(bar, p.X-n.X, p.Y-n.Y, p.X+n.X, p.Y+n.Y)
	}
}

// drawSelectedPaths draws the path of the message that is selected or under the pointer.
func (d *ring) drawSelectedPaths() {
	for i, pick := range [...]view.Pick{d.scene.Hover, d.scene.Selected} {
		f := d.state.Flight(pick.Message)
		if f == nil {
			if lost := d.state.LostFlight(pick.Message); lost != nil {
				f = &lost.Flight
			}
		}
		if f == nil {
			continue
		}
		if l, ok := d.Lane(f.From, f.To); ok {
			colour := [...]RGBA{d.Accent.withAlpha(.45), d.Accent}[i]
			d.Curve(Style{Stroke: colour, Width: 1.5, DashOn: 1, DashOff: 5, Round: true}, l.A, l.C, l.B)
			d.Arrowhead(colour, l.B, l.directionAt(1))
		}
	}
}
