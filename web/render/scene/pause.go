package scene

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// drawPauseArc draws an arc that shows the remaining time of a pause.
func (rg *ringDrawing) drawPauseArc(pause trace.Timer, p Point, radius float64) {
	if remaining := remainingFraction(pause, rg.now); remaining > visibleArcMin {
		rg.drawCountdown(Style{Stroke: rg.Danger, Width: 2, RoundEnds: true}, p, radius, remaining)
	}
}

// drawPauseBars draws the pause symbol: two vertical bars.
func (rg *ringDrawing) drawPauseBars(p Point, size float64) {
	for _, x := range [...]float64{p.X - size*.3, p.X + size*.3} {
		rg.Line(Style{Stroke: rg.Danger, Width: 2}, x, p.Y-size*.45, x, p.Y+size*.45)
	}
}

// pausePeriod is a pause of a client or a node.
type pausePeriod struct {
	node     consensus.NodeID
	from, to consensus.Time
}

// drawPauses draws the pauses of clients and nodes on their lanes, each with its length.
func (d *diagramDrawing) drawPauses() {
	for _, pause := range d.EventIndex.pauses {
		y, ok := d.y(pause.node)
		to := min(pause.to, d.rightEdgeTime())
		from := max(pause.from, d.Start)
		if !ok || to <= from {
			continue
		}
		fromX, toX := d.x(from), d.x(to)
		d.Line(Style{Stroke: d.Paper, Width: 7}, fromX, y, toX, y)
		d.Line(Style{Stroke: d.Danger, Width: 1.5, DashOn: 1, DashOff: 5, RoundEnds: true}, fromX, y, toX, y)
		if pause.from >= d.Start {
			bar := Style{Stroke: d.Danger, Width: 2}
			d.Line(bar, fromX-1.5, y-4, fromX-1.5, y+4)
			d.Line(bar, fromX+2.5, y-4, fromX+2.5, y+4)
		}
		text := d.run.Lang.Get("scene.paused") + " " + view.FormatDuration(pause.to-pause.from)
		if textWidth(text, 10, sansFont) < toX-fromX-12 {
			d.Label(Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, FontSize: 10}, fromX+8, y-5, text)
		}
	}
}
