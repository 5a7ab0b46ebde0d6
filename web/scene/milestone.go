package scene

import (
	"math"

	"parley/consensus"
)

// Milestone is a moment that is compared between two runs. It is drawn as a line across all
// lanes.
type Milestone struct {
	T      consensus.Time
	Text   string // a word or two beside the line; "" for none
	Theirs bool   // it happened in the other run: the line is dashed and has no text
}

// drawMilestones draws the milestones that the visitor has seen.
func (d *diagram) drawMilestones() {
	other := Style{Stroke: d.Dim.withAlpha(.7), Width: 1, DashOn: 2, DashOff: 4}
	own := Style{Stroke: d.Text.withAlpha(.8), Width: 1.25}
	label := Style{Fill: d.Text, Stroke: d.Paper, Width: 3, Size: 11}
	free := d.gutter // where the next text may begin
	if d.Title != "" {
		free = max(free, 12+textWidth(shorten(d.Title, d.w/3, 11, false), 11, false))
	}
	for _, m := range d.Marks {
		x := math.Round(d.x(m.T)) + .5
		if m.T > d.end || x < d.gutter || x > d.w {
			continue
		}
		if m.Theirs {
			d.Line(other, x, 0, x, d.h-d.floor)
			continue
		}
		d.Line(own, x, 2, x, d.h-d.floor)
		width := textWidth(m.Text, 11, false)
		at := x + 4
		if at+width > d.w { // no space on the right
			at = x - 4 - width
		}
		if m.Text != "" && at >= free {
			d.Label(label, at, 12, m.Text)
			free = at + width + 6
		}
	}
}
