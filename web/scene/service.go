package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// drawService draws the service outside the cluster, if there is one, with what it holds.
func (d *ring) drawService() {
	exists, fenced := d.run.HasService(d.state)
	if !exists {
		return
	}
	p, name := d.Service, d.run.ServiceName()
	holds, lost := "", false
	for _, w := range d.state.Served {
		write := consensus.ParseServiceWrite(d.run.Text(w.Text))
		if holds != "" {
			holds += " · "
		}
		holds, lost = holds+write.What+": "+write.Who, lost || w.Lost
	}
	ink := d.Dim
	if lost {
		ink = d.Danger
	}
	d.Group("data-testid", "service", "data-node", strconv.Itoa(int(consensus.Service)), "data-lost", flagWord(lost),
		"role", "button", "tabindex", "0", "aria-label", texts.Clauses(name, holds), "style", "cursor:pointer;outline:none")
	d.drawHitArea(p, fingerRadius)
	if d.isHighlighted(consensus.Service) {
		d.Rect(Style{Stroke: d.Accent, Width: 1.5}, p.X-serviceHalf-4, p.Y-serviceHalf-4, 2*serviceHalf+8, 2*serviceHalf+8, 5)
	}
	body := Style{Fill: d.Paper, Stroke: ink, Width: 1.75}
	d.Rect(body, p.X-serviceHalf, p.Y-serviceHalf, 2*serviceHalf, 2*serviceHalf, 5)
	d.Line(body, p.X-serviceHalf, p.Y-serviceHalf*.3, p.X+serviceHalf, p.Y-serviceHalf*.3)
	if fenced {
		for _, x := range [...]float64{-.5, 0, .5} {
			d.Line(body, p.X+x*serviceHalf, p.Y-serviceHalf*.3, p.X+x*serviceHalf, p.Y+serviceHalf)
		}
	}
	room := p.X - serviceHalf - 8 - d.W/2
	if n := len(d.Clients); n > 0 {
		room -= d.Clients[n-1].X - d.W/2 + d.C + 30
	}
	d.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 3, Size: 11, Align: End}, p.X-serviceHalf-8, p.Y-1, shorten(name, room, 11, false))
	d.Label(Style{Fill: ink, Stroke: d.Paper, Width: 3, Size: 11, Align: End}, p.X-serviceHalf-8, p.Y+12, shorten(holds, room, 11, false))
	d.Ungroup()
}

// drawServed draws the mark of a write at the service. An accepted write is a square, and a refused one is a cross. A
// large red square is a write that was accepted although its client had lost the lock.
func (d *diagram) drawServed(e *trace.Event, p Point) {
	switch e.Sub {
	case trace.ServedWell:
		d.Rect(Style{Fill: d.Text}, p.X-3, p.Y-3, 6, 6, 1)
	case trace.ServedLost:
		d.Rect(Style{Fill: d.Danger}, p.X-5, p.Y-5, 10, 10, 1)
	default:
		d.Cross(Style{Stroke: d.Danger, Width: 2}, p, 4)
	}
}
