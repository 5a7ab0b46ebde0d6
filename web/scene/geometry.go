package scene

import "math"

// Point is a position on a surface, in CSS pixels from its upper left corner.
type Point struct{ X, Y float64 }

func (p Point) add(q Point) Point          { return Point{p.X + q.X, p.Y + q.Y} }
func (p Point) sub(q Point) Point          { return Point{p.X - q.X, p.Y - q.Y} }
func (p Point) times(f float64) Point      { return Point{p.X * f, p.Y * f} }
func (p Point) length() float64            { return math.Sqrt(p.X*p.X + p.Y*p.Y) }
func (p Point) distanceTo(q Point) float64 { return p.sub(q).length() }
func (p Point) turnRight() Point           { return Point{-p.Y, p.X} }

// mix interpolates between p (f = 0) and q (f = 1).
func mix(p, q Point, f float64) Point { return Point{p.X + (q.X-p.X)*f, p.Y + (q.Y-p.Y)*f} }

// polar returns the point at a distance r from p, in the direction of an angle.
func polar(p Point, r, angle float64) Point {
	return Point{p.X + r*math.Cos(angle), p.Y + r*math.Sin(angle)}
}

func clamp(v, low, high float64) float64 { return max(low, min(high, v)) }

// smooth is the smoothstep function: it rises from 0 to 1 while v goes through a range.
func smooth(v, from, to float64) float64 {
	v = clamp((v-from)/(to-from), 0, 1)
	return v * v * (3 - 2*v)
}

// unit returns the direction of p as a vector of length 1. For the zero vector it returns the
// direction of the x axis.
func (p Point) unit() Point {
	if d := p.length(); d > 1e-9 {
		return p.times(1 / d)
	}
	return Point{1, 0}
}

// distanceToSegment returns the distance from p to the line segment from a to b.
func distanceToSegment(p, a, b Point) float64 {
	d := b.sub(a)
	if n := d.X*d.X + d.Y*d.Y; n > 0 {
		f := ((p.X-a.X)*d.X + (p.Y-a.Y)*d.Y) / n
		a = mix(a, b, clamp(f, 0, 1))
	}
	return p.distanceTo(a)
}

// Lane is the path of messages in one direction: a quadratic curve from A to B with the control
// point C. It runs on the right-hand side, seen in the direction of travel.
type Lane struct{ A, C, B Point }

// sinExit and cosExit are the sine and cosine of the angle at which a lane leaves a disc. The angle is measured
// from the straight line between the two discs.
var sinExit, cosExit = math.Sincos(.34)

// lane returns the path from a disc at p with radius rp to a disc at q with radius rq. It begins
// and ends on their edges, to the right of the straight line, so that the lanes of the two
// directions never touch.
func lane(p, q Point, rp, rq float64) Lane {
	d := q.sub(p).unit()
	n := d.turnRight()
	l := Lane{
		A: p.add(d.times(rp * cosExit)).add(n.times(rp * sinExit)),
		B: q.sub(d.times(rq * cosExit)).add(n.times(rq * sinExit)),
	}
	rim := (rp + rq) / 2 * sinExit
	bulge := max(rim, clamp(p.distanceTo(q)*.04, 7, 15))
	l.C = mix(l.A, l.B, .5).add(n.times(2 * (bulge - rim)))
	return l
}

// at returns the point at a position from 0 to 1.
func (l Lane) at(f float64) Point {
	g := 1 - f
	return Point{
		g*g*l.A.X + 2*g*f*l.C.X + f*f*l.B.X,
		g*g*l.A.Y + 2*g*f*l.C.Y + f*f*l.B.Y,
	}
}

// directionAt returns the direction of travel at a position.
func (l Lane) directionAt(f float64) Point {
	return mix(l.C.sub(l.A), l.B.sub(l.C), f).unit()
}

// part returns the piece of a lane between two positions.
func (l Lane) part(from, to float64) Lane {
	bend := mix(mix(l.A, l.C, from), mix(l.C, l.B, from), to)
	return Lane{l.at(from), bend, l.at(to)}
}
