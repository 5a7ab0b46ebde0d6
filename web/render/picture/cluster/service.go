package cluster

import (
	"strconv"

	"parley/consensus"
	"parley/web/render/picture/display"
)

// drawService draws the service outside the cluster, if there is one, with the writes that it stores.
func (d *Drawing) drawService() {
	exists, fenced := d.Run.HasService(d.State)
	if !exists {
		return
	}
	name := d.Run.ServiceName()
	contents, hasStaleWrite := d.serviceContents()
	ink := d.Dim
	if hasStaleWrite {
		ink = d.Danger
	}
	d.Group("data-testid", "service", "data-node", strconv.Itoa(int(consensus.Service)), "data-lost", boolAttribute(hasStaleWrite),
		"role", "button", "tabindex", "0", "aria-label", d.Run.Lang.Clauses(name, contents), "style", "cursor:pointer;outline:none")
	d.drawHitArea(d.Service, fingerRadius)
	d.drawServiceBox(ink, fenced)
	d.drawServiceLabels(name, contents, ink)
	d.Ungroup()
}

// serviceContents lists the writes that the service stores, and reports whether one of them is stale: it was
// accepted although its client had lost the lock.
func (d *Drawing) serviceContents() (contents string, hasStaleWrite bool) {
	for _, w := range d.State.ServedWrites {
		write := consensus.ParseServiceWrite(d.Run.Text(w.TextID))
		if contents != "" {
			contents += " · "
		}
		contents += write.Resource + ": " + write.Holder
		hasStaleWrite = hasStaleWrite || w.IsStale
	}
	return contents, hasStaleWrite
}

func (d *Drawing) drawServiceBox(ink display.RGBA, fenced bool) {
	center := d.Service
	if d.IsHighlighted(consensus.Service) {
		const gap = 4
		const side = 2 * (serviceHalfSide + gap)
		d.Rect(display.Style{Stroke: d.Accent, Width: 1.5}, center.X-serviceHalfSide-gap, center.Y-serviceHalfSide-gap, side, side, 5)
	}
	body := display.Style{Fill: d.Paper, Stroke: ink, Width: 1.75}
	d.Rect(body, center.X-serviceHalfSide, center.Y-serviceHalfSide, 2*serviceHalfSide, 2*serviceHalfSide, 5)
	lidY := center.Y - serviceHalfSide*.3
	d.Line(body, center.X-serviceHalfSide, lidY, center.X+serviceHalfSide, lidY)
	if fenced { // vertical bars show that the service checks fencing tokens
		for _, x := range [...]float64{-.5, 0, .5} {
			barX := center.X + x*serviceHalfSide
			d.Line(body, barX, lidY, barX, center.Y+serviceHalfSide)
		}
	}
}

// drawServiceLabels writes two lines between the service and the top node.
func (d *Drawing) drawServiceLabels(name, contents string, contentsInk display.RGBA) {
	const fontSize = 11
	left := d.Service.X + serviceHalfSide + 8
	labelWidthMax := d.Center.X - d.NodeRadius - OutlineGap - left
	style := display.Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: fontSize}
	d.Label(style, left, d.Service.Y-2, display.Shorten(name, labelWidthMax, fontSize, display.Sans))
	style.Fill, style.Bold = contentsInk, true
	d.Label(style, left, d.Service.Y+fontSize, display.Shorten(contents, labelWidthMax, fontSize, display.Sans))
}
