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
			d.Line(Style{Stroke: d.Accent.withAlpha(.7), Width: 2, RoundEnds: true}, lane.From.X, lane.From.Y, lane.To.X, lane.To.Y)
		}
	}
}

// drawLink draws one line between two nodes if both directions are open and look the same. Otherwise it draws the
// lane of each direction. Links of non-members are drawn only if they are cut or have settings of their own.
func (d *ring) drawLink(a, b consensus.NodeID) {
	hasSettings := d.hasOwnSettings(a, b)
	isCut := d.state.Cuts[a].Has(b) || d.state.Cuts[b].Has(a)
	if isCut || hasSettings != d.hasOwnSettings(b, a) {
		d.drawLinkLane(a, b)
		d.drawLinkLane(b, a)
		return
	}
	joinsMembers := d.isMember(a) && d.isMember(b)
	if !d.state.Partitioned(a, b) && (hasSettings || joinsMembers) {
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
		d.Curve(d.linkStyle(from, to), lane.From, lane.Control, lane.To)
	}
}

// hasOwnSettings reports whether the settings of a link differ from those of the whole network.
func (d *ring) hasOwnSettings(from, to consensus.NodeID) bool {
	return d.uneven.DialsByLink[view.Link{from, to}] != 0
}

// linkStyle returns the style of an open link: thin, or dashed if it has settings of its own.
func (d *ring) linkStyle(from, to consensus.NodeID) Style {
	if d.hasOwnSettings(from, to) {
		return Style{Stroke: d.Dim.withAlpha(.7), Width: 1.25, DashOn: 7, DashOff: 4}
	}
	return Style{Stroke: d.Faint, Width: 1}
}

// drawLinkNotes writes the special settings of each link on its first half.
func (d *ring) drawLinkNotes() {
	for i := range d.Nodes {
		for j := range d.Nodes {
			from, to := consensus.NodeID(i+1), consensus.NodeID(j+1)
			if notes := d.uneven.Labels[view.Link{from, to}]; len(notes) > 0 {
				lane, _ := d.Lane(from, to)
				d.drawNotes(notes, lane.pointAt(.35), Middle, noteHeight)
			}
		}
	}
}

// drawCutLane draws a lane that is cut: dotted, with a gap between two bars in the middle.
func (d *ring) drawCutLane(l Lane) {
	const halfGap = .045 // as a share of the lane
	dotted := Style{Stroke: d.Danger, Width: 1.25, DashOn: 2, DashOff: 5, RoundEnds: true}
	bar := Style{Stroke: d.Danger, Width: 2, RoundEnds: true}
	first, second := l.between(0, .5-halfGap), l.between(.5+halfGap, 1)
	d.Curve(dotted, first.From, first.Control, first.To)
	d.Curve(dotted, second.From, second.Control, second.To)
	halfBar := l.directionAt(.5).turnRight().times(6)
	for _, f := range [...]float64{.5 - halfGap, .5 + halfGap} {
		p := l.pointAt(f)
		d.Line(bar, p.X-halfBar.X, p.Y-halfBar.Y, p.X+halfBar.X, p.Y+halfBar.Y)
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
			d.Curve(Style{Stroke: colour, Width: 1.5, DashOn: 1, DashOff: 5, RoundEnds: true}, l.From, l.Control, l.To)
			d.Arrowhead(colour, l.To, l.directionAt(1))
		}
	}
}
