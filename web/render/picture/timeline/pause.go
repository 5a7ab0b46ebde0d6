package timeline

import (
	"parley/consensus"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// pausePeriod is a pause of a client or a node.
type pausePeriod struct {
	node     consensus.NodeID
	from, to consensus.Time
}

// drawPauses draws the pauses of clients and nodes on their lanes, each with its length.
func (d *drawing) drawPauses() {
	for _, pause := range d.EventIndex.pauses {
		y, ok := d.y(pause.node)
		to := min(pause.to, d.rightEdgeTime())
		from := max(pause.from, d.Start)
		if !ok || to <= from {
			continue
		}
		fromX, toX := d.x(from), d.x(to)
		d.Line(display.Style{Stroke: d.Paper, Width: 7}, fromX, y, toX, y)
		d.Line(display.Style{Stroke: d.Danger, Width: 1.5, DashOn: 1, DashOff: 5, RoundEnds: true}, fromX, y, toX, y)
		if pause.from >= d.Start {
			bar := display.Style{Stroke: d.Danger, Width: 2}
			d.Line(bar, fromX-1.5, y-4, fromX-1.5, y+4)
			d.Line(bar, fromX+2.5, y-4, fromX+2.5, y+4)
		}
		text := d.Run.Lang.Get("scene.paused") + " " + wording.FormatDuration(pause.to-pause.from)
		if display.TextWidth(text, 10, display.Sans) < toX-fromX-12 {
			d.Label(display.Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, FontSize: 10}, fromX+8, y-5, text)
		}
	}
}
