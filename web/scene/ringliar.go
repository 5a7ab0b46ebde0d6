package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// addLiarNotes adds a note to each node that lies, or that is proven to have lied.
func (d *ring) addLiarNotes() {
	guilty := d.run.ProvenLiars(d.scene.Cursor)
	for i := range d.state.Nodes {
		n := &d.state.Nodes[i]
		key := view.Link{n.ID}
		switch {
		case guilty.Has(n.ID):
			d.uneven.Labels[key] = append(d.uneven.Labels[key], texts.Get("scene.guilty"))
		case n.Lies != nil:
			d.uneven.Labels[key] = append(d.uneven.Labels[key], texts.Get("scene.lies"))
		}
	}
}

// maskCentre returns the centre of the mask on the node at p.
func (d *ring) maskCentre(p Point) Point { return polar(p, d.NodeRadius+arcGap, -3*math.Pi/4) }

// drawMask draws an eye mask, the symbol of a node that lies.
func (d *ring) drawMask(p Point) {
	centre, w := d.maskCentre(p), clamp(d.NodeRadius*.48, 9, 15)
	maskPoint := func(x, y float64) Point { return Point{centre.X + x*w, centre.Y + y*w} }
	outline := []Point{
		maskPoint(-1.15, -.55), maskPoint(0, -.3), maskPoint(1.15, -.55), maskPoint(.95, .25),
		maskPoint(.45, .5), maskPoint(0, .2), maskPoint(-.45, .5), maskPoint(-.95, .25),
	}
	d.Poly(Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, RoundEnds: true}, closedPoly, outline...)
	d.Poly(Style{Fill: d.Danger}, closedPoly, outline...)
	d.Circle(Style{Fill: d.Paper}, maskPoint(-.5, 0), w*.2)
	d.Circle(Style{Fill: d.Paper}, maskPoint(.5, 0), w*.2)
}

// drawLie draws a message that is a lie: a diamond in the colour of danger, with an exclamation mark.
func (d *ring) drawLie(p Point, r float64) {
	r *= 1.45
	d.drawDiamond(Style{Fill: d.Danger, Stroke: d.Paper, Width: 1.5}, p, r)
	mark := Style{Stroke: d.Paper, Width: float32(r * .2)}
	d.Line(mark, p.X, p.Y-r*.5, p.X, p.Y+r*.12)
	d.Line(mark, p.X, p.Y+r*.28, p.X, p.Y+r*.48)
}

// isLocked reports whether a node is locked on the block that it has accepted in the shown slot.
func (d *ring) isLocked(n *trace.Node) bool {
	return d.run.Protocol.IsByzantine() && n.Vote != consensus.None && d.shownSlot > n.Commit
}

// drawPadlock draws a padlock with its centre at p.
func (d *ring) drawPadlock(p Point, size float64, ink RGBA) {
	d.Arc(Style{Stroke: ink, Width: 1.3}, Point{p.X, p.Y - size*.1}, size*.26, math.Pi, 2*math.Pi)
	d.Rect(Style{Fill: ink}, p.X-size*.38, p.Y-size*.1, size*.76, size*.55, 1)
}
