package cluster

import (
	"slices"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// drawLinks draws the links between all nodes, and highlights those that are selected or under the pointer.
func (d *Drawing) drawLinks() {
	hasManyCuts := d.hasManyCuts()

	// Where the faults alone don't show who can talk, the open links do.
	isDark := hasManyCuts || d.hasDoors()

	for i := range d.Nodes {
		for j := i + 1; j < len(d.Nodes); j++ {
			a, b := consensus.NodeID(i+1), consensus.NodeID(j+1)
			d.DrawReceding(d.Scene.Emphasis.PassesOver(a, b), func() {
				if hasManyCuts && d.State.Cuts[a].Has(b) && d.State.Cuts[b].Has(a) {
					d.Layout.DrawLink(display.Style{Stroke: d.Danger.WithAlpha(.55), Width: 1, DashOn: 2, DashOff: 5}, a, b)
				} else {
					d.drawLink(a, b, isDark)
				}
			})
		}
	}

	for _, pick := range [...]view.Pick{d.Scene.Hover, d.Scene.Selected} {
		if lane, ok := d.Lane(pick.NetworkLink[0], pick.NetworkLink[1]); ok {
			highlight := display.Style{Stroke: d.Accent.WithAlpha(.7), Width: 2, RoundEnds: true}
			d.Layout.HighlightLane(highlight, lane)
		}
	}
}

// hasManyCuts reports whether more than a third of the links are cut. The bars of so many would hide the others.
func (d *Drawing) hasManyCuts() bool {
	cutCount := 0
	for i := range d.Nodes {
		cutCount += d.State.Cuts[i+1].Len()
	}
	laneCount := len(d.Nodes) * (len(d.Nodes) - 1)
	return 3*cutCount > laneCount
}

// hasDoors reports whether an open link passes through a wall. Two sides then look like three or more.
func (d *Drawing) hasDoors() bool {
	return slices.ContainsFunc(d.Walls(d.State), func(w Wall) bool { return len(w.Pieces) > 1 })
}

// drawLink draws one line between two nodes if both directions are open and look the same. Otherwise it draws the
// lane of each direction. Links of non-members are drawn only if they are cut, dark, or have settings of their own.
func (d *Drawing) drawLink(a, b consensus.NodeID, isDark bool) {
	hasSettings := d.HasLinkOverrides(a, b)
	isCut := d.State.Cuts[a].Has(b) || d.State.Cuts[b].Has(a)
	if isCut || hasSettings != d.HasLinkOverrides(b, a) {
		d.drawLinkLane(a, b, isDark)
		d.drawLinkLane(b, a, isDark)
		return
	}
	joinsMembers := d.isMember(a) && d.isMember(b)
	if !d.State.Partitioned(a, b) && (hasSettings || joinsMembers || isDark) {
		d.Layout.DrawLink(d.linkStyle(a, b, isDark), a, b)
	}
}

// drawLinkLane draws one direction of a link.
func (d *Drawing) drawLinkLane(from, to consensus.NodeID, isDark bool) {
	lane, _ := d.Lane(from, to)
	switch {
	case d.State.Cuts[from].Has(to):
		d.drawCutLane(lane)
	case !d.State.Partitioned(from, to):
		d.Curve(d.linkStyle(from, to, isDark), lane.From, lane.Control, lane.To)
	}
}

// HasLinkOverrides reports whether the settings of a link differ from those of the whole network.
func (d *Drawing) HasLinkOverrides(from, to consensus.NodeID) bool {
	return d.overrides.DifferingParameters[view.NetworkLink{from, to}] != 0
}

// linkStyle returns the style of an open link: dark or faint, or dashed if it has settings of its own.
func (d *Drawing) linkStyle(from, to consensus.NodeID, isDark bool) display.Style {
	if d.HasLinkOverrides(from, to) {
		return display.Style{Stroke: d.Dim.WithAlpha(.7), Width: 1.25, DashOn: 7, DashOff: 4}
	}
	if isDark {
		return display.Style{Stroke: d.Dim.WithAlpha(.8), Width: 2}
	}
	return display.Style{Stroke: d.Faint, Width: 1}
}

// linkNotePosition is where on its lane a link has its notes.
const linkNotePosition = .35

// eachLinkWithNotes visits the links that have special settings, in order. at is where their notes begin.
func (d *Drawing) eachLinkWithNotes(visit func(notes []string, at display.Point)) {
	for i := range d.Nodes {
		for j := range d.Nodes {
			from, to := consensus.NodeID(i+1), consensus.NodeID(j+1)
			if notes := d.overrides.Labels[view.NetworkLink{from, to}]; len(notes) > 0 {
				lane, _ := d.Lane(from, to)
				visit(notes, lane.PointAt(linkNotePosition))
			}
		}
	}
}

// drawLinkNotes writes the special settings of each link on its first half.
func (d *Drawing) drawLinkNotes() {
	d.eachLinkWithNotes(func(notes []string, at display.Point) { d.DrawNotes(notes, at, display.Middle, NoteHeight) })
}

// LinkNoteBoxes returns what the notes of the links cover.
func (d *Drawing) LinkNoteBoxes() (boxes []display.Box) {
	d.eachLinkWithNotes(func(notes []string, at display.Point) {
		for i, note := range notes {
			center := at.Add(display.Pt(0, float64(i)*NoteHeight-4))
			size := display.Pt(display.TextWidth(note, noteFontSize, display.Sans), NoteHeight)
			boxes = append(boxes, display.BoxAround(center, size))
		}
	})
	return boxes
}

const (
	cutHalfGap = .045 // from the middle of a cut lane to its bars, as a share of the lane
	cutHalfBar = 6    // in pixels
)

// drawCutLane draws a lane that is cut: dotted, with a gap between two bars in the middle.
func (d *Drawing) drawCutLane(l Lane) {
	dotted := display.Style{Stroke: d.Danger, Width: 1.25, DashOn: 2, DashOff: 5, RoundEnds: true}
	bar := display.Style{Stroke: d.Danger, Width: 2, RoundEnds: true}

	first := l.between(0, .5-cutHalfGap)
	second := l.between(.5+cutHalfGap, 1)
	d.Curve(dotted, first.From, first.Control, first.To)
	d.Curve(dotted, second.From, second.Control, second.To)

	halfBar := l.DirectionAt(.5).TurnRight().Times(cutHalfBar)
	for _, f := range [...]float64{.5 - cutHalfGap, .5 + cutHalfGap} {
		p := l.PointAt(f)
		d.Line(bar, p.X-halfBar.X, p.Y-halfBar.Y, p.X+halfBar.X, p.Y+halfBar.Y)
	}
}

// drawSelectedPaths draws the path of the message that is selected or under the pointer.
func (d *Drawing) drawSelectedPaths() {
	d.drawMessagePath(d.Scene.Hover.Message, d.Accent.WithAlpha(.45))
	d.drawMessagePath(d.Scene.Selected.Message, d.Accent)
}

// drawMessagePath draws the lane of a message that is in flight or was lost. It draws nothing for any other id.
func (d *Drawing) drawMessagePath(id uint32, color display.RGBA) {
	f := d.State.Flight(id)
	if f == nil {
		lost := d.State.LostFlight(id)
		if lost == nil {
			return
		}
		f = &lost.Flight
	}
	if l, ok := d.Lane(f.From, f.To); ok {
		d.Curve(display.Style{Stroke: color, Width: 1.5, DashOn: 1, DashOff: 5, RoundEnds: true}, l.From, l.Control, l.To)
		d.Arrowhead(color, l.To, l.DirectionAt(1))
	}
}
