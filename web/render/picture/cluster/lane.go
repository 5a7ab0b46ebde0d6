package cluster

import (
	"math"

	"parley/web/render/picture/display"
)

// Lane is the path of messages in one direction: a quadratic curve with one control point.
// It runs on the right-hand side, seen in the direction of travel.
type Lane struct{ From, Control, To display.Point }

// sinExit and cosExit are the sine and cosine of the angle at which a lane leaves a disc. The angle is measured
// in radians from the straight line between the two discs.
var sinExit, cosExit = math.Sincos(.34)

// newLane returns the path from a disc at p to a disc at q. It begins
// and ends on their edges, to the right of the straight line, so that the lanes of the two
// directions never touch.
func newLane(p, q display.Point, radiusP, radiusQ float64) Lane {
	forward := q.Sub(p).Unit()
	right := forward.TurnRight()
	l := Lane{
		From: p.Add(forward.Times(radiusP * cosExit)).Add(right.Times(radiusP * sinExit)),
		To:   q.Sub(forward.Times(radiusQ * cosExit)).Add(right.Times(radiusQ * sinExit)),
	}
	endOffset := (radiusP + radiusQ) / 2 * sinExit
	bulge := max(endOffset, display.Clamp(p.DistanceTo(q)*.04, 7, 15)) // pixels between the straight line and the middle of the lane
	l.Control = display.Lerp(l.From, l.To, .5).Add(right.Times(2 * (bulge - endOffset)))
	return l
}

// PointAt returns the point at a position from 0 to 1.
func (l Lane) PointAt(f float64) display.Point {
	g := 1 - f
	return display.Pt(
		g*g*l.From.X+2*g*f*l.Control.X+f*f*l.To.X,
		g*g*l.From.Y+2*g*f*l.Control.Y+f*f*l.To.Y,
	)
}

// DirectionAt returns the direction of travel at a position.
func (l Lane) DirectionAt(f float64) display.Point {
	return display.Lerp(l.Control.Sub(l.From), l.To.Sub(l.Control), f).Unit()
}

// between returns the piece of a lane between two positions.
func (l Lane) between(from, to float64) Lane {
	control := display.Lerp(display.Lerp(l.From, l.Control, from), display.Lerp(l.Control, l.To, from), to)
	return Lane{l.PointAt(from), control, l.PointAt(to)}
}

// Reversed returns the same path in the other direction.
func (l Lane) Reversed() Lane { return Lane{l.To, l.Control, l.From} }
