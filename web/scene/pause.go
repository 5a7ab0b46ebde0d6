package scene

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// drawPause draws how much of the pause of a client or node is left.
func (d *ring) drawPause(pause trace.Timer, p Point, radius float64) {
	if left := remaining(pause, d.t); left > countdownMin {
		d.drawCountdown(Style{Stroke: d.Danger, Width: 2, Round: true}, p, radius, left)
	}
}

// drawPauseBars draws the sign of a pause.
func (d *ring) drawPauseBars(p Point, size float64) {
	for _, x := range [...]float64{p.X - size*.3, p.X + size*.3} {
		d.Line(Style{Stroke: d.Danger, Width: 2}, x, p.Y-size*.45, x, p.Y+size*.45)
	}
}

// pausePeriod is a pause of a client or a node.
type pausePeriod struct {
	id       consensus.NodeID
	from, to consensus.Time
}

// drawPauses draws the pauses of clients and nodes on their lanes, each with its length.
func (d *diagram) drawPauses() {
	for _, pause := range d.Index.pauses {
		y, ok := d.y(pause.id)
		to := min(pause.to, d.right())
		from := max(pause.from, d.Left)
		if !ok || to <= from {
			continue
		}
		a, b := d.x(from), d.x(to)
		d.Line(Style{Stroke: d.Paper, Width: 7}, a, y, b, y)
		d.Line(Style{Stroke: d.Danger, Width: 1.5, DashOn: 1, DashOff: 5, Round: true}, a, y, b, y)
		if pause.from >= d.Left {
			bar := Style{Stroke: d.Danger, Width: 2}
			d.Line(bar, a-1.5, y-4, a-1.5, y+4)
			d.Line(bar, a+2.5, y-4, a+2.5, y+4)
		}
		text := texts.Get("scene.paused") + " " + view.FormatSpan(pause.to-pause.from)
		if textWidth(text, 10, false) < b-a-12 {
			d.Label(Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, Size: 10}, a+8, y-5, text)
		}
	}
}
