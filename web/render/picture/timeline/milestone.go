package timeline

import (
	"math"

	"parley/consensus"
	"parley/web/render/picture/display"
)

// Milestone is a moment that is compared between two runs. It is drawn as a line across all
// lanes.
type Milestone struct {
	T          consensus.Time
	Text       string // a word or two beside the line; "" for none
	InOtherRun bool   // if set, the line is dashed and has no text
}

// drawMilestones draws the milestones up to the latest moment that the visitor has seen.
func (d *drawing) drawMilestones() {
	otherStyle := display.Style{Stroke: d.Dim.WithAlpha(.7), Width: 1, DashOn: 2, DashOff: 4}
	ownStyle := display.Style{Stroke: d.Text.WithAlpha(.8), Width: 1.25}
	label := display.Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: 11}
	nextTextX := d.gutter
	if d.Title != "" {
		nextTextX = max(nextTextX, 12+display.TextWidth(display.Shorten(d.Title, d.w/3, 11, display.Sans), 11, display.Sans))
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
		width := display.TextWidth(m.Text, 11, display.Sans)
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
