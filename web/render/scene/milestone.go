package scene

import (
	"math"

	"parley/consensus"
)

// Milestone is a moment that is compared between two runs. It is drawn as a line across all
// lanes.
type Milestone struct {
	T          consensus.Time
	Text       string // a word or two beside the line; "" for none
	InOtherRun bool   // if set, the line is dashed and has no text
}

// drawMilestones draws the milestones up to the latest moment that the visitor has seen.
func (d *diagramDrawing) drawMilestones() {
	otherStyle := Style{Stroke: d.Dim.withAlpha(.7), Width: 1, DashOn: 2, DashOff: 4}
	ownStyle := Style{Stroke: d.Text.withAlpha(.8), Width: 1.25}
	label := Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: 11}
	nextTextX := d.gutter
	if d.Title != "" {
		nextTextX = max(nextTextX, 12+textWidth(shorten(d.Title, d.w/3, 11, sansFont), 11, sansFont))
	}
	for _, m := range d.Milestones {
		x := math.Round(d.x(m.T)) + .5
		if m.T > d.latestSeen || x < d.gutter || x > d.w {
			continue
		}
		if m.InOtherRun {
			d.Line(otherStyle, x, 0, x, d.h-d.timeAxisHeight)
			continue
		}
		d.Line(ownStyle, x, 2, x, d.h-d.timeAxisHeight)
		width := textWidth(m.Text, 11, sansFont)
		textX := x + 4
		if textX+width > d.w { // no space on the right
			textX = x - 4 - width
		}
		if m.Text != "" && textX >= nextTextX {
			d.Label(label, textX, 12, m.Text)
			nextTextX = textX + width + 6
		}
	}
}
