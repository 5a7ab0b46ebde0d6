package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// noteLiars adds a note to each node that lies, or that is proven to have lied.
func (d *ring) noteLiars() {
	guilty := d.run.Guilty(d.scene.Cursor)
	for i := range d.state.Nodes {
		n := &d.state.Nodes[i]
		key := view.Link{n.ID}
		switch {
		case guilty.Has(n.ID):
			d.uneven.Notes[key] = append(d.uneven.Notes[key], texts.Get("scene.guilty"))
		case n.Lies != nil:
			d.uneven.Notes[key] = append(d.uneven.Notes[key], texts.Get("scene.lies"))
		}
	}
}

// maskPlace returns where the sign of a liar is.
func (d *ring) maskPlace(p Point) Point { return polar(p, d.R+arcGap, -3*math.Pi/4) }

// drawMask draws the sign of a liar: a mask for the eyes.
func (d *ring) drawMask(p Point) {
	at, w := d.maskPlace(p), clamp(d.R*.48, 9, 15)
	corner := func(x, y float64) Point { return Point{at.X + x*w, at.Y + y*w} }
	outline := []Point{
		corner(-1.15, -.55), corner(0, -.3), corner(1.15, -.55), corner(.95, .25),
		corner(.45, .5), corner(0, .2), corner(-.45, .5), corner(-.95, .25),
	}
	d.Poly(Style{Fill: d.Danger, Stroke: d.Paper, Width: 3, Round: true}, true, outline...)
	d.Poly(Style{Fill: d.Danger}, true, outline...)
	d.Circle(Style{Fill: d.Paper}, corner(-.5, 0), w*.2)
	d.Circle(Style{Fill: d.Paper}, corner(.5, 0), w*.2)
}

// drawLie draws a message that is a lie: a diamond in the colour of danger, with an exclamation mark.
func (d *ring) drawLie(p Point, r float64) {
	r *= 1.45
	d.diamond(Style{Fill: d.Danger, Stroke: d.Paper, Width: 1.5}, p, r)
	mark := Style{Stroke: d.Paper, Width: float32(r * .2)}
	d.Line(mark, p.X, p.Y-r*.5, p.X, p.Y+r*.12)
	d.Line(mark, p.X, p.Y+r*.28, p.X, p.Y+r*.48)
}

// isLocked reports whether a node is locked on the block that its chip shows.
func (d *ring) isLocked(n *trace.Node) bool {
	return d.run.Protocol.IsByzantine() && n.Vote != consensus.None && d.slot > n.Commit
}

// drawPadlock draws the sign of a lock, with its centre at p.
func (d *ring) drawPadlock(p Point, size float64, ink RGBA) {
	d.Arc(Style{Stroke: ink, Width: 1.3}, Point{p.X, p.Y - size*.1}, size*.26, math.Pi, 2*math.Pi)
	d.Rect(Style{Fill: ink}, p.X-size*.38, p.Y-size*.1, size*.76, size*.55, 1)
}
