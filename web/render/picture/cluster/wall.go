package cluster

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// Wall is the center line of one wall, in pieces between its doors.
type Wall struct{ Pieces [][]display.Point }

// Sizes of walls and doors, in pixels.
const (
	WallHalfWidth = 4.
	doorHalfWidth = 13.
)

// Walls returns the walls of the partition.
func (d *Drawing) Walls(st *trace.State) []Wall {
	if len(st.Groups) == 0 || len(d.Nodes) < 2 {
		return nil
	}
	return d.Layout.PlaceWalls(st)
}

// SplitAtDoors splits a line into pieces by leaving out the points that are near a door.
func SplitAtDoors(line []display.Point, doors [][2]display.Point) (pieces [][]display.Point) {
	var piece []display.Point
	finishPiece := func() {
		if len(piece) > 1 {
			pieces = append(pieces, piece)
		}
		piece = nil
	}
	for i := range line {
		if slices.ContainsFunc(doors, func(d [2]display.Point) bool { return display.DistanceToSegment(line[i], d[0], d[1]) < doorHalfWidth }) {
			finishPiece()
			continue
		}
		piece = append(piece, line[i])
	}
	finishPiece()
	return pieces
}

// laneFraction returns where on its lane a message is drawn, from 0 to 1, after it has traveled a fraction of its way.
// In the simulation a partition stops a message halfway, but the wall can cross the lane anywhere. So the first half of
// the way is mapped to the part of the lane before the wall.
func (d *Drawing) laneFraction(st *trace.State, f *trace.Flight, traveled float64) float64 {
	if !f.From.IsNode() || !f.To.IsNode() || !st.Partitioned(f.From, f.To) {
		return traveled
	}
	stop := d.wallStop(st, f.From, f.To)
	if traveled <= .5 {
		return 2 * traveled * stop
	}
	return 1 - 2*(1-traveled)*(1-stop)
}

// wallStop returns the fraction of the lane between two nodes at which a wall stops a message. It caches its results
// until the partition changes.
func (d *Drawing) wallStop(st *trace.State, from, to consensus.NodeID) float64 {
	if !slices.Equal(d.wallStopsPartition, st.Groups) {
		d.wallStops = map[view.NetworkLink]float64{}
		d.wallStopsPartition = slices.Clone(st.Groups)
	}
	stop, isCached := d.wallStops[view.NetworkLink{from, to}]
	if !isCached {
		lane, _ := d.Lane(from, to)
		stop = wallContactFraction(lane, d.Walls(st))
		d.wallStops[view.NetworkLink{from, to}] = stop
	}
	return stop
}

// wallContactFraction returns the fraction of a lane at which a message first touches a wall.
// If it touches none, it stops halfway, as in the simulation.
func wallContactFraction(lane Lane, walls []Wall) float64 {
	const steps, touchDistance = 128, WallHalfWidth + 4
	for i := range steps {
		fraction := float64(i) / steps
		at := lane.PointAt(fraction)
		for _, w := range walls {
			for _, piece := range w.Pieces {
				if slices.ContainsFunc(piece, func(p display.Point) bool { return p.DistanceTo(at) < touchDistance }) {
					return fraction
				}
			}
		}
	}
	return .5
}

// drawWalls draws the partition: two outlines with hatching between them, like a wall in a floor
// plan.
func (d *Drawing) drawWalls() {
	edge := display.Style{Stroke: d.Danger, Width: 1.5, RoundEnds: true}
	fill := display.Style{Fill: d.Danger.WithAlpha(.13)}
	hatch := display.Style{Stroke: d.Danger.WithAlpha(.55), Width: 1}
	for _, w := range d.Walls(d.State) {
		for _, line := range w.Pieces {
			left, right := parallelLines(line, WallHalfWidth)
			slices.Reverse(right)
			area := append(left, right...)
			d.Poly(fill, display.Closed, area...)
			d.drawHatching(hatch, line)
			d.Poly(edge, display.Closed, area...)
		}
	}
}

// parallelLines returns the lines at a distance to the left and right of a line.
func parallelLines(line []display.Point, distance float64) (left, right []display.Point) {
	for i, p := range line {
		offset := line[min(i+1, len(line)-1)].Sub(line[max(i-1, 0)]).Unit().TurnRight().Times(distance)
		left = append(left, p.Sub(offset))
		right = append(right, p.Add(offset))
	}
	return left, right
}

// drawHatching draws the hatching of a wall at regular distances.
func (d *Drawing) drawHatching(s display.Style, line []display.Point) {
	const spacing = 8.
	nextStrokeAt := spacing / 2
	for i := 1; i < len(line); i++ {
		a, b := line[i-1], line[i]
		length := a.DistanceTo(b)
		along := b.Sub(a).Unit()
		across := along.TurnRight().Times(WallHalfWidth)
		for ; nextStrokeAt < length; nextStrokeAt += spacing {
			p := a.Add(along.Times(nextStrokeAt))
			slant := along.Times(WallHalfWidth * .9)
			d.Line(s, p.X-across.X-slant.X, p.Y-across.Y-slant.Y, p.X+across.X+slant.X, p.Y+across.Y+slant.Y)
		}
		nextStrokeAt -= length
	}
}
