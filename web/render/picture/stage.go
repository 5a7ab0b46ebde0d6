package picture

import (
	"math"
	"strconv"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// A Stage is a picture that can take the place of the ring. It draws what moves on layer 0, and each node or client as a
// group with the attribute data-node on layer 1.
type Stage interface {
	Picture
	// Pick returns what is within reach of a point in the last drawing.
	Pick(p display.Point, reach float64) view.Pick
}

// A Scroller is a stage that shows part of a larger drawing.
type Scroller interface {
	Stage
	// Scroll moves the view by a distance in CSS pixels. A positive dy leads to later steps.
	Scroll(dx, dy float64) (moved bool)
	// Walk moves the keyboard's place by a number of steps, backward if it is negative.
	Walk(steps int)
	// Follow undoes Scroll and Walk.
	Follow()
	// Tap operates the picture's own control at p, if there is one.
	Tap(p display.Point) (handled bool)
}

// A Target is the place of a node, a client or the service in a drawing.
type Target struct {
	ID consensus.NodeID
	display.Box
}

// Targets provides Stage.Pick to a picture that embeds it and fills it while drawing.
type Targets []Target

// Pick returns the nearest target within reach of p.
func (targets Targets) Pick(p display.Point, reach float64) view.Pick {
	pick := view.Pick{T: NoTime}
	for _, t := range targets {
		if distance := t.DistanceTo(p); distance <= reach {
			pick.Node, reach = t.ID, distance
		}
	}
	return pick
}

// BeginTarget begins the group that makes a node, a client or the service a button, with any further attributes.
func (d *Context) BeginTarget(id consensus.NodeID, status string, attributes ...string) {
	testID := "service"
	if id.IsNode() {
		testID = "node-" + strconv.Itoa(int(id))
	} else if id.IsClient() {
		testID = "client-" + strconv.Itoa(int(id-consensus.ClientFirst)+1)
	}
	d.Group(append(attributes, "data-testid", testID, "data-node", strconv.Itoa(int(id)), "role", "button", "tabindex", "0",
		"aria-label", d.Run.Lang.Clauses(d.Run.Name(id), status), "style", "cursor:pointer")...)
}

// IsMarked reports whether a target is selected, or whether the visitor, a lesson or a caption points at it.
func (d *Context) IsMarked(id consensus.NodeID) bool {
	s := d.Scene
	return s.Selected.Node == id || s.Hover.Node == id || id.IsNode() && (s.Pointer.Nodes.Has(id) || s.Emphasis.Nodes.Has(id))
}

// SpotlightColor returns the color around what a caption points at. It is a highlighter's yellow, which no term or value has.
func (d *Context) SpotlightColor() display.RGBA {
	opacity := .6
	if d.Scene.Dark {
		opacity = .55
	}
	return display.Opaque(0xffd83d).WithAlpha(opacity * d.Scene.Emphasis.Strength)
}

// DrawCrown draws the symbol of a leader in a box.
func (d *Context) DrawCrown(b display.Box, fill display.RGBA) {
	at := func(x, y float64) display.Point { return display.Pt(b.X+x*b.W, b.Y+y*b.H) }
	d.Poly(display.Style{Fill: fill}, display.Closed, at(.08, 1), at(0, .2), at(.3, .55), at(.5, 0), at(.7, .55), at(1, .2), at(.92, 1))
}

// DrawPadlock draws a padlock with its center at p.
func (d *Context) DrawPadlock(p display.Point, size float64, ink display.RGBA) {
	d.Arc(display.Style{Stroke: ink, Width: 1.3}, display.Pt(p.X, p.Y-size*.1), size*.26, math.Pi, 2*math.Pi)
	d.Rect(display.Style{Fill: ink}, p.X-size*.38, p.Y-size*.1, size*.76, size*.55, 1)
}
