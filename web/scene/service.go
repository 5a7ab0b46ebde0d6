package scene

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// drawService draws the service outside the cluster, if there is one, with the writes that it stores.
func (d *ring) drawService() {
	exists, fenced := d.run.HasService(d.state)
	if !exists {
		return
	}
	centre, name := d.Service, d.run.ServiceName()
	contents, hasLostWrite := "", false
	for _, w := range d.state.ServedWrites {
		write := consensus.ParseServiceWrite(d.run.Text(w.TextID))
		if contents != "" {
			contents += " · "
		}
		contents += write.Resource + ": " + write.Holder
		hasLostWrite = hasLostWrite || w.IsStale
	}
	ink := d.Dim
	if hasLostWrite {
		ink = d.Danger
	}
	d.Group("data-testid", "service", "data-node", strconv.Itoa(int(consensus.Service)), "data-lost", boolAttribute(hasLostWrite),
		"role", "button", "tabindex", "0", "aria-label", texts.Clauses(name, contents), "style", "cursor:pointer;outline:none")
	d.drawHitArea(centre, fingerRadius)
	if d.isHighlighted(consensus.Service) {
		d.Rect(Style{Stroke: d.Accent, Width: 1.5}, centre.X-serviceHalfSide-4, centre.Y-serviceHalfSide-4, 2*serviceHalfSide+8, 2*serviceHalfSide+8, 5)
	}
	body := Style{Fill: d.Paper, Stroke: ink, Width: 1.75}
	d.Rect(body, centre.X-serviceHalfSide, centre.Y-serviceHalfSide, 2*serviceHalfSide, 2*serviceHalfSide, 5)
	d.Line(body, centre.X-serviceHalfSide, centre.Y-serviceHalfSide*.3, centre.X+serviceHalfSide, centre.Y-serviceHalfSide*.3)
	if fenced { // vertical bars show that the service checks fencing tokens
		for _, x := range [...]float64{-.5, 0, .5} {
			d.Line(body, centre.X+x*serviceHalfSide, centre.Y-serviceHalfSide*.3, centre.X+x*serviceHalfSide, centre.Y+serviceHalfSide)
		}
	}
	labelWidthMax := centre.X - serviceHalfSide - 8 - d.W/2
	if n := len(d.Clients); n > 0 {
		labelWidthMax -= d.Clients[n-1].X - d.W/2 + d.ClientHalfSide + 30
	}
	d.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: 11, Align: End}, centre.X-serviceHalfSide-8, centre.Y-1, shorten(name, labelWidthMax, 11, sansFont))
	d.Label(Style{Fill: ink, Stroke: d.Paper, Width: 3, FontSize: 11, Align: End}, centre.X-serviceHalfSide-8, centre.Y+12, shorten(contents, labelWidthMax, 11, sansFont))
	d.Ungroup()
}

// drawServiceWrite draws the mark of a write at the service. An accepted write is a square, and a refused one is a cross. A
// large red square is a write that was accepted although its client had lost the lock.
func (d *diagram) drawServiceWrite(e *trace.Event, p Point) {
	switch e.Sub {
	case trace.ServedAccepted:
		d.Rect(Style{Fill: d.Text}, p.X-3, p.Y-3, 6, 6, 1)
	case trace.ServedStale:
		d.Rect(Style{Fill: d.Danger}, p.X-5, p.Y-5, 10, 10, 1)
	default:
		d.Cross(Style{Stroke: d.Danger, Width: 2}, p, 4)
	}
}
