package cluster

import (
	"math"

	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// addByzantineNodeNotes adds a red label to each node that lies, or that was caught lying.
func (d *Drawing) addByzantineNodeNotes() {
	caught := d.Run.CaughtByzantineNodes(d.Scene.Cursor)
	for i := range d.State.Nodes {
		n := &d.State.Nodes[i]
		switch {
		case caught.Has(n.ID):
			d.overrides.AddLabel(view.NetworkLink{n.ID}, d.Run.Lang.Get("scene.guilty"))
		case n.Lies != nil:
			d.overrides.AddLabel(view.NetworkLink{n.ID}, d.Run.Lang.Get("scene.lies"))
		}
	}
}

// maskCenter returns the center of the mask on the node at p.
func (d *Drawing) maskCenter(p display.Point) display.Point {
	return display.Polar(p, d.NodeRadius+ArcGap, -3*math.Pi/4)
}

// drawMask draws an eye mask, the symbol of a node that lies.
func (d *Drawing) drawMask(p display.Point) {
	center := d.maskCenter(p)
	w := display.Clamp(d.NodeRadius*.48, 9, 15)
	maskPoint := func(x, y float64) display.Point { return display.Pt(center.X+x*w, center.Y+y*w) }
	outline := []display.Point{
		maskPoint(-1.15, -.55), maskPoint(0, -.3), maskPoint(1.15, -.55), maskPoint(.95, .25),
		maskPoint(.45, .5), maskPoint(0, .2), maskPoint(-.45, .5), maskPoint(-.95, .25),
	}
	d.Poly(display.Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, RoundEnds: true}, display.Closed, outline...)
	d.Poly(display.Style{Fill: d.Danger}, display.Closed, outline...)
	d.Circle(display.Style{Fill: d.Paper}, maskPoint(-.5, 0), w*.2)
	d.Circle(display.Style{Fill: d.Paper}, maskPoint(.5, 0), w*.2)
}

// drawLie draws a message that is a lie: a diamond in the color of danger, with an exclamation mark.
func (d *Drawing) drawLie(p display.Point, r float64) {
	r *= 1.45
	d.Diamond(display.Style{Fill: d.Danger, Stroke: d.Paper, Width: 1.5}, p, r)
	mark := display.Style{Stroke: d.Paper, Width: float32(r * .2)}
	d.Line(mark, p.X, p.Y-r*.5, p.X, p.Y+r*.12)
	d.Line(mark, p.X, p.Y+r*.28, p.X, p.Y+r*.48)
}
