package scene

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// A partition is drawn as walls. Neighbours on the ring that are in the same group form a
// segment. The largest group keeps the middle of the ring, and a curved wall separates every
// segment of another group from the middle. When a group has several segments, their walls have
// doors on the straight lines between the segments. So people see which links are open.

// segment is a sequence of neighbours on the ring that are in the same group.
type segment struct {
	group       int
	first, size int // the index of its first node, and its number of nodes; it may wrap round
}

// Wall is the middle line of one wall, in pieces between its doors.
type Wall struct{ Pieces [][]Point }

// wallHalf is half the thickness of a wall, doorHalf half the width of a door.
const (
	wallHalf = 4.
	doorHalf = 13.
)

// groups returns the group of each node. Nodes that are in no group of the partition form one
// more group.
func groups(st *trace.State, n int) []int {
	groupOf := make([]int, n)
	for i := range groupOf {
		groupOf[i] = slices.IndexFunc(st.Groups, func(g consensus.NodeSet) bool { return g.Has(consensus.NodeID(i + 1)) })
	}
	return groupOf
}

// segments returns the segments of a ring, clockwise; nil when all nodes are in one group.
func segments(groupOf []int) []segment {
	n := len(groupOf)
	start := -1
	for i := range n {
		if groupOf[i] != groupOf[(i+n-1)%n] {
			start = i
			break
		}
	}
	if start < 0 {
		return nil
	}
	var all []segment
	for k := range n {
		i := (start + k) % n
		if k > 0 && groupOf[i] == all[len(all)-1].group {
			all[len(all)-1].size++
			continue
		}
		all = append(all, segment{groupOf[i], i, 1})
	}
	return all
}

// middleGroup returns the group that keeps the middle of the ring: the largest one. In a tie, the first on the ring
// wins.
func middleGroup(groupOf []int, all []segment) int {
	best, most := all[0].group, 0
	for _, seg := range all {
		count := 0
		for _, g := range groupOf {
			if g == seg.group {
				count++
			}
		}
		if count > most {
			best, most = seg.group, count
		}
	}
	return best
}

// Walls returns the walls of the partition.
func (l *Layout) Walls(st *trace.State) []Wall {
	if len(st.Groups) == 0 || len(l.Nodes) < 2 {
		return nil
	}
	groupOf := groups(st, len(l.Nodes))
	all := segments(groupOf)
	if all == nil {
		return nil
	}
	middle := middleGroup(groupOf, all)
	doors := l.doors(groupOf, all)
	var walls []Wall
	for _, seg := range all {
		if seg.group != middle {
			walls = append(walls, Wall{cutDoors(l.wallAround(seg), doors)})
		}
	}
	return walls
}

// wallAround returns the middle line of the wall around a segment.
func (l *Layout) wallAround(seg segment) []Point {
	n := float64(len(l.Nodes))
	step := 2 * math.Pi / n
	from := l.angle(seg.first, len(l.Nodes)) - step/2
	to := from + step*float64(seg.size)
	reach := 1 + (l.R+pickGap)/min(l.RX, l.RY)
	a, b := l.spot(from, reach), l.spot(to, reach)
	// depth is the distance from the centre to the wall, as a share of the radius: half-way
	// between the outermost nodes of the segment and their neighbours, but not over their discs.
	radius := min(l.RX, l.RY)
	half := (to - from) / 2
	own, neighbours := math.Cos(half-step/2), math.Cos(half+step/2)
	depth := min((own+neighbours)/2, own-(1.1*l.R+20)/radius)
	depth = max(depth, neighbours+(wallHalf+1)/radius)
	top := l.spot((from+to)/2, depth)
	bend := top.times(2).sub(mix(a, b, .5)) // control point of a parabola through top
	curve := Lane{a, bend, b}
	steps := int(a.distanceTo(b)/4) + 24
	floor := l.H - 4*wallHalf // a text may be right below the ring
	if len(l.Clients) > 0 {
		floor = l.Clients[0].Y - l.C - 2*wallHalf // walls end above the clients, because clients reach all nodes
	}
	line := make([]Point, 0, steps+1)
	for i := range steps + 1 {
		if p := curve.at(float64(i) / float64(steps)); p.Y < floor {
			line = append(line, p)
		}
	}
	return line
}

// doors returns the straight lines between nodes of one group that are in different segments.
func (l *Layout) doors(groupOf []int, all []segment) [][2]Point {
	segmentOf := make([]int, len(groupOf))
	for k, seg := range all {
		for i := range seg.size {
			segmentOf[(seg.first+i)%len(groupOf)] = k
		}
	}
	var lines [][2]Point
	for i := range groupOf {
		for j := i + 1; j < len(groupOf); j++ {
			if groupOf[i] == groupOf[j] && segmentOf[i] != segmentOf[j] {
				lines = append(lines, [2]Point{l.Nodes[i], l.Nodes[j]})
			}
		}
	}
	return lines
}

// cutDoors cuts a line into pieces, leaving out what is near a door.
func cutDoors(line []Point, doors [][2]Point) (pieces [][]Point) {
	var piece []Point
	end := func() {
		if len(piece) > 1 {
			pieces = append(pieces, piece)
		}
		piece = nil
	}
	for i := range line {
		if slices.ContainsFunc(doors, func(d [2]Point) bool { return distanceToSegment(line[i], d[0], d[1]) < doorHalf }) {
			end()
			continue
		}
		piece = append(piece, line[i])
	}
	end()
	return pieces
}

// place returns where on its lane a message is drawn after it has travelled a fraction of its way. In the simulation
// a partition stops a message halfway, but the wall can cross the lane anywhere. So the first half of the way is
// mapped to the part of the lane before the wall.
func (l *Layout) place(st *trace.State, f *trace.Flight, travelled float64) float64 {
	if !f.From.IsNode() || !f.To.IsNode() || !st.Partitioned(f.From, f.To) {
		return travelled
	}
	if !slices.Equal(l.stopsFor, st.Groups) {
		l.stops, l.stopsFor = map[view.Link]float64{}, slices.Clone(st.Groups)
	}
	stop, known := l.stops[view.Link{f.From, f.To}]
	if !known {
		lane, _ := l.Lane(f.From, f.To)
		stop = beforeWall(lane, l.Walls(st))
		l.stops[view.Link{f.From, f.To}] = stop
	}
	if travelled <= .5 {
		return 2 * travelled * stop
	}
	return 1 - 2*(1-travelled)*(1-stop)
}

// beforeWall returns the place on a lane at which a message first touches a wall, or the middle if it touches none.
func beforeWall(lane Lane, walls []Wall) float64 {
	const steps, touch = 128, wallHalf + 4
	for i := range steps {
		place := float64(i) / steps
		at := lane.at(place)
		for _, w := range walls {
			for _, piece := range w.Pieces {
				if slices.ContainsFunc(piece, func(p Point) bool { return p.distanceTo(at) < touch }) {
					return place
				}
			}
		}
	}
	return .5
}

// drawWalls draws the partition: two outlines with hatching between them, like a wall in a floor
// plan.
func (d *ring) drawWalls() {
	edge := Style{Stroke: d.Danger, Width: 1.5, Round: true}
	fill := Style{Fill: d.Danger.withAlpha(.13)}
	hatch := Style{Stroke: d.Danger.withAlpha(.55), Width: 1}
	for _, w := range d.Walls(d.state) {
		for _, line := range w.Pieces {
			left, right := outline(line, wallHalf)
			slices.Reverse(right)
			area := append(left, right...)
			d.Poly(fill, true, area...)
			d.drawHatching(hatch, line)
			d.Poly(edge, true, area...)
		}
	}
}

// outline returns the lines at a distance to the left and right of a line.
func outline(line []Point, by float64) (left, right []Point) {
	for i, p := range line {
		n := line[min(i+1, len(line)-1)].sub(line[max(i-1, 0)]).unit().turnRight().times(by)
		left, right = append(left, p.sub(n)), append(right, p.add(n))
	}
	return left, right
}

// drawHatching draws the hatching of a wall at regular distances.
func (d *ring) drawHatching(s Style, line []Point) {
	const every = 8.
	next := every / 2
	for i := 1; i < len(line); i++ {
		a, b := line[i-1], line[i]
		length := a.distanceTo(b)
		along := b.sub(a).unit()
		n := along.turnRight().times(wallHalf)
		for ; next < length; next += every {
			p := a.add(along.times(next))
			q := along.times(wallHalf * .9)
			d.Line(s, p.X-n.X-q.X, p.Y-n.Y-q.Y, p.X+n.X+q.X, p.Y+n.Y+q.Y)
		}
		next -= length
	}
}
