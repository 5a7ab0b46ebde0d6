package ring

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

// A partition is drawn as walls. Neighbors on the ring that are in the same group form a
// segment. The middle of the ring belongs to the largest group, and a curved wall separates every
// segment of another group from the middle. When a group has several segments, their walls have
// gaps, called doors, on the straight lines between the segments. The doors show which links are open.

// segment is a sequence of neighbors on the ring that are in the same group.
type segment struct {
	group                int
	firstNode, nodeCount int // a segment may wrap around from the last node to the first
}

// groupsByNode returns the group of each node, as an index into st.Groups. Nodes that are in no group of the
// partition form one more group, with the index -1.
func groupsByNode(st *trace.State, nodeCount int) []int {
	groupOf := make([]int, nodeCount)
	for i := range groupOf {
		groupOf[i] = slices.IndexFunc(st.Groups, func(g consensus.NodeSet) bool { return g.Has(consensus.NodeID(i + 1)) })
	}
	return groupOf
}

// findSegments returns the segments of a ring, clockwise; nil when all nodes are in one group.
func findSegments(groupOf []int) []segment {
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
	var segments []segment
	for k := range n {
		i := (start + k) % n
		if k > 0 && groupOf[i] == segments[len(segments)-1].group {
			segments[len(segments)-1].nodeCount++
			continue
		}
		segments = append(segments, segment{groupOf[i], i, 1})
	}
	return segments
}

// middleGroup returns the group to which the middle of the ring belongs: the largest one. In a tie, the first on the ring
// wins.
func middleGroup(groupOf []int, ringSegments []segment) int {
	largest, largestSize := ringSegments[0].group, 0
	for _, seg := range ringSegments {
		count := 0
		for _, g := range groupOf {
			if g == seg.group {
				count++
			}
		}
		if count > largestSize {
			largest, largestSize = seg.group, count
		}
	}
	return largest
}

func (l *layout) PlaceWalls(st *trace.State) []cluster.Wall {
	groupOf := groupsByNode(st, len(l.Nodes))
	ringSegments := findSegments(groupOf)
	if ringSegments == nil {
		return nil
	}
	middle := middleGroup(groupOf, ringSegments)
	doors := l.doorLines(groupOf, ringSegments)
	var walls []cluster.Wall
	for _, seg := range ringSegments {
		if seg.group != middle {
			line := l.trimAtCards(l.wallAround(seg))
			walls = append(walls, cluster.Wall{Pieces: cluster.SplitAtDoors(line, doors)})
		}
	}
	return walls
}

// wallAround returns the center line of the wall around a segment.
func (l *layout) wallAround(seg segment) []display.Point {
	n := float64(len(l.Nodes))
	anglePerNode := 2 * math.Pi / n
	startAngle := l.nodeAngle(seg.firstNode, len(l.Nodes)) - anglePerNode/2
	endAngle := startAngle + anglePerNode*float64(seg.nodeCount)

	outerRadius := 1 + (l.NodeRadius+cluster.HaloGap)/min(l.RadiusX, l.RadiusY)
	a := l.pointOnRing(startAngle, outerRadius)
	b := l.pointOnRing(endAngle, outerRadius)
	apex := l.pointOnRing((startAngle+endAngle)/2, l.wallDepth((endAngle-startAngle)/2, anglePerNode))
	control := apex.Times(2).Sub(display.Lerp(a, b, .5)) // control point of a parabola through the apex
	curve := cluster.Lane{From: a, Control: control, To: b}

	const pixelsPerStep, stepsMin = 4, 24
	steps := int(a.DistanceTo(b)/pixelsPerStep) + stepsMin
	yMax := l.wallBottom()
	line := make([]display.Point, 0, steps+1)
	for i := range steps + 1 {
		if p := curve.PointAt(float64(i) / float64(steps)); p.Y < yMax {
			line = append(line, p)
		}
	}
	return line
}

// trimAtCards ends a wall at the first card on either side of its middle. It still crosses every link.
func (l *layout) trimAtCards(line []display.Point) []display.Point {
	isFree := func(p display.Point) bool {
		touches := func(card display.Box) bool { return card.W > 0 && card.DistanceTo(p) < 2*cluster.WallHalfWidth }
		return l.isAmongLinks(p) || !slices.ContainsFunc(l.Cards, touches)
	}

	from, to := len(line)/2, len(line)/2
	for from > 0 && isFree(line[from-1]) {
		from--
	}
	for to < len(line) && isFree(line[to]) {
		to++
	}
	return line[from:to]
}

// isAmongLinks reports whether a point is within the polygon of the nodes, or on the lanes just outside it.
func (l *layout) isAmongLinks(p display.Point) bool {
	return l.reachesIntoRing(display.Box{X: p.X, Y: p.Y}, l.NodeRadius*.6)
}

// wallDepth returns the distance from the center to a wall, as a share of the radius: half-way between the outermost
// nodes of the segment and their neighbors, but not over their discs. halfAngle is half the angle of the segment.
func (l *layout) wallDepth(halfAngle, anglePerNode float64) float64 {
	if len(l.Nodes) == 2 { // a straight wall between them
		return 0
	}
	radius := min(l.RadiusX, l.RadiusY)
	ownDepth := math.Cos(halfAngle - anglePerNode/2)
	neighborDepth := math.Cos(halfAngle + anglePerNode/2)
	clearance := 1.1*l.NodeRadius + 20 // in pixels, from the center of a node
	depth := min((ownDepth+neighborDepth)/2, ownDepth-clearance/radius)
	return max(depth, neighborDepth+(cluster.WallHalfWidth+1)/radius)
}

// wallBottom returns the y at which walls end. They end above the clients, because clients reach all nodes.
func (l *layout) wallBottom() float64 {
	if l.clientRowHeight > 0 {
		return l.H - l.clientRowHeight - cluster.WallHalfWidth
	}
	return l.H - 4*cluster.WallHalfWidth // leaves space for a text below the ring
}

// doorLines returns the straight lines between nodes of one group that are in different segments.
func (l *layout) doorLines(groupOf []int, ringSegments []segment) [][2]display.Point {
	segmentOf := make([]int, len(groupOf))
	for k, seg := range ringSegments {
		for i := range seg.nodeCount {
			segmentOf[(seg.firstNode+i)%len(groupOf)] = k
		}
	}
	var lines [][2]display.Point
	for i := range groupOf {
		for j := i + 1; j < len(groupOf); j++ {
			if groupOf[i] == groupOf[j] && segmentOf[i] != segmentOf[j] {
				lines = append(lines, [2]display.Point{l.Nodes[i], l.Nodes[j]})
			}
		}
	}
	return lines
}
