package ring

import (
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// drawQuorumShades shades the nodes of each quorum. The outline is dashed until the quorum is complete.
func (l *layout) drawQuorumShades() {
	for i := range l.quorums {
		q := &l.quorums[i]
		if q.IsRemark || q.Nodes.Len() == 0 {
			continue
		}
		fill, _ := l.ColorsOfHue(q.Hue)
		style := display.Style{Fill: fill.WithAlpha(.07), Stroke: fill.WithAlpha(.55), Width: 1.25, DashOn: 5, DashOff: 4}
		if q.IsFaded {
			style = display.Style{Fill: fill.WithAlpha(.035)}
		} else if q.IsComplete {
			style = display.Style{Fill: fill.WithAlpha(.14), Stroke: fill.WithAlpha(.35), Width: 1}
		}
		// Each outline is a little tighter than the one before, so that none hides another.
		l.Poly(style, display.Closed, l.hull(q.Nodes, l.HullRadius()-2*float64(i))...)
	}
}

// hull returns a rounded outline at a distance r around some nodes. They are on the ring, so they are the corners of a
// convex polygon already. A side bends inwards where it would otherwise touch a node that it passes.
func (l *layout) hull(nodes consensus.NodeSet, r float64) (outline []display.Point) {
	const arcStep, sideSteps = .25, 14 // radians between two points of a corner; points on a side that is bent
	members := nodes.Members()
	corner := func(i int) display.Point { return l.Nodes[members[i%len(members)]-1] }
	for i := range members {
		before, a, b := corner(i+len(members)-1), corner(i), corner(i+1)
		from, along := a.Sub(before).Unit(), b.Sub(a).Unit()
		start := math.Atan2(-from.X, from.Y)
		turn := math.Mod(math.Atan2(-along.X, along.Y)-start+4*math.Pi, 2*math.Pi)
		if len(members) == 1 {
			turn = 2 * math.Pi
		}
		for k, steps := 0., math.Ceil(turn/arcStep+.01); k <= steps; k++ {
			outline = append(outline, display.Polar(a, r, start+turn*k/steps))
		}
		outward := along.TurnRight().Times(-1)
		depth := 0.
		bend := func(f float64) float64 { return (1 - math.Cos(2*math.Pi*f)) / 2 }
		for k, p := range l.Nodes {
			f := p.Sub(a).Dot(along) / b.DistanceTo(a)
			height := p.Sub(a).Dot(outward)
			facesSide := height > 0 && f > 0 && f < 1
			if facesSide && !nodes.Has(consensus.NodeID(k+1)) {
				depth = max(depth, min((r+l.HullRadius()-height)/bend(f), 1.7*r))
			}
		}
		for k := 1.; depth > 0 && k < sideSteps; k++ {
			outline = append(outline, display.Lerp(a, b, k/sideSteps).Add(outward.Times(r-depth*bend(k/sideSteps))))
		}
	}
	return outline
}

// quorumLabel is the text of a quorum in its place. It is empty if there is no free place.
type quorumLabel struct {
	display.Box
	lines    []string
	hasBoxes bool // the tally's boxes are below the lines
}

// quorumFontSize returns the size of the texts of quorums.
func (l *layout) quorumFontSize() float64 { return display.Clamp(math.Round(l.NodeRadius*.42), 12, 18) }

// drawQuorumLabels writes the texts of the quorums.
func (l *layout) drawQuorumLabels() {
	size := l.quorumFontSize()
	for i, label := range l.quorumLabels() {
		q := &l.quorums[i]
		if q.IsFaded {
			continue
		}
		style := display.Style{Fill: l.TextOfHue(q.Hue), Stroke: l.Paper.WithAlpha(.7), Width: 3, FontSize: uint8(size), Bold: true, Align: display.Middle}
		if q.IsRemark {
			style.Fill, style.Bold = l.Text, false
		}
		l.Group("data-testid", "quorum", "role", "img", "aria-label", l.describeQuorum(q), "style", "pointer-events:none")
		for k, line := range label.lines {
			p := display.Pt(label.X+label.W/2, label.Y+size+float64(k)*quorumLineHeight(q, size))
			if s := k - len(label.lines) + len(q.Statements); s >= 0 && isEvidence(q) {
				l.DrawQuote(&q.Statements[s], display.Pt(p.X, p.Y-size*.34))
			} else {
				l.Label(style, p.X, p.Y, line)
			}
		}
		if label.hasBoxes {
			l.drawTallyBoxes(q, label.Box)
		}
		l.Ungroup()
	}
}

// thresholdGap is the space for the line that marks the threshold of a tally, in pixels.
const thresholdGap = 6

// tallyPadding is the space above and below the boxes of a tally together, in pixels.
const tallyPadding = 8

// tallySize returns the size of the row of boxes of a tally. The boxes of a large cluster, or on a phone, are narrower.
func (l *layout) tallySize(q *shape.Tally) display.Point {
	size := l.quorumFontSize()
	ems := 1.75
	if l.W < picture.NarrowWidth {
		ems = 1.2
	}
	return display.Pt(size*min(ems*float64(q.Voters), 10)+thresholdGap, size*1.2+tallyPadding)
}

// drawTallyBoxes draws a box for each voter at the bottom of a label, fills one for each reply, and marks the threshold.
func (l *layout) drawTallyBoxes(q *shape.Tally, label display.Box) {
	row := l.tallySize(q)
	replies := q.Replies.Members()
	x := label.Center().X - row.X/2
	y := label.Y + label.H - row.Y + 5
	step := (row.X - thresholdGap) / float64(q.Voters)
	height := row.Y - tallyPadding
	size := max(9, math.Round(l.quorumFontSize()*.68))
	fill, ink := l.ColorsOfHue(q.Hue)
	for k := range q.Voters {
		if k < len(replies) && q.IsVoid {
			l.Rect(display.Style{Fill: fill.WithAlpha(.14), Stroke: fill, Width: 1}, x+1.5, y+.5, max(step-3, 1), height-1, 3)
			l.Cross(display.Style{Stroke: l.Danger, Width: 1.5}, display.Pt(x+step/2, y+height/2), min(step, height)/4)
		} else if k < len(replies) {
			l.Rect(display.Style{Fill: fill}, x+1, y, step-2, height, 3)
			if name := replies[k].String(); display.TextWidth(name, size, display.Sans) <= step-4 {
				l.Label(display.Style{Fill: ink, FontSize: uint8(size), Bold: true, Align: display.Middle}, x+step/2, y+height/2+size*.36, name)
			}
		} else {
			l.Rect(display.Style{Fill: l.SurfaceColor(), Stroke: l.Dim.WithAlpha(.6), Width: 1}, x+1.5, y+.5, max(step-3, 1), height-1, 3)
		}
		x += step
		if k+1 == q.Needed {
			l.Line(display.Style{Stroke: l.Text, Width: 2}, x+thresholdGap/2, y-3, x+thresholdGap/2, y+height+3)
			x += thresholdGap
		}
	}
}

func isEvidence(q *shape.Tally) bool { return q.Statements[0].Text != "" }

// quorumLineHeight returns the distance between the lines of a quorum's text. Those of evidence are pills.
func quorumLineHeight(q *shape.Tally, fontSize float64) float64 {
	if isEvidence(q) {
		return math.Round(fontSize * 1.75)
	}
	return fontSize + 3
}

// describeQuorum returns the text of a quorum for screen readers, which cannot see its nodes.
func (l *layout) describeQuorum(q *shape.Tally) string {
	if q.IsRemark {
		return l.Run.Lang.Clauses(q.Text, q.Statements[0].Text, q.Statements[1].Text)
	}
	counted := ""
	if q.Needed > 0 && q.Replies != q.Nodes {
		counted = l.Run.Lang.Get("scene.quorum.heard", "names", l.Run.Names(q.Replies))
	}
	return l.Run.Lang.Clauses(q.Text, l.Run.Names(q.Nodes), counted)
}

// quorumLabels places the texts of quorums. The search is too slow for every frame, so its result is kept.
func (l *layout) quorumLabels() []quorumLabel {
	quorums := l.quorums
	hasService, _ := l.Run.HasService(l.State)
	if slices.Equal(quorums, l.labeledQuorums) && slices.Equal(l.State.Groups, l.labeledPartition) && hasService == l.labeledService {
		return l.placedQuorumLabels
	}
	taken := l.labelObstacles(hasService)
	labels := make([]quorumLabel, len(quorums))
	for _, isTurnOfSubjects := range [...]bool{true, false} {
		for i, q := range quorums {
			if q.IsSubject != isTurnOfSubjects || q.IsFaded {
				continue
			}
			near := l.labelAnchors(i)
			labels[i] = l.placeQuorumLabel(&q, near, taken)
			if labels[i].W == 0 && q.Needed > 0 { // the text may fit without the boxes
				q.Needed = 0
				labels[i] = l.placeQuorumLabel(&q, near, taken)
			}
			taken = append(taken, labels[i].Grown(3))
		}
	}
	l.labeledQuorums = quorums
	l.labeledPartition = slices.Clone(l.State.Groups)
	l.labeledService = hasService
	l.placedQuorumLabels = labels
	return labels
}

// labelObstacles returns what the text of a quorum must not cover, besides the discs of the nodes.
func (l *layout) labelObstacles(hasService bool) []display.Box {
	taken := slices.Concat(l.Cards, l.exchangeBoxes())
	if hasService {
		taken = append(taken, display.Box{X: 0, Y: 0, W: l.Center.X - l.NodeRadius, H: l.Service.Y + 18})
	}
	for _, wall := range l.Walls(l.State) {
		for i, line := 0, slices.Concat(wall.Pieces...); i < len(line); i += 3 {
			taken = append(taken, display.BoxAround(line[i], display.Pt(2*cluster.WallHalfWidth, 2*cluster.WallHalfWidth)))
		}
	}
	for i, p := range l.Nodes {
		taken = append(taken, l.CrownBox(p))
		if l.HasLease(&l.State.Nodes[i]) {
			taken = append(taken, l.LeaseBox(p))
		}
	}
	for _, p := range l.Clients {
		taken = append(taken, display.Box{X: p.X - clientNameWidth/2, Y: p.Y - 2*l.ClientHalfSide, W: clientNameWidth, H: 4*l.ClientHalfSide + 14})
	}
	return taken
}

// labelAnchors returns the nodes near which the text of quorum i belongs. It stays with the owner while the quorum grows.
// Otherwise it goes to the nodes that are in no other quorum.
func (l *layout) labelAnchors(i int) consensus.NodeSet {
	q := &l.quorums[i]
	if q.Nodes.Has(q.Owner) {
		return consensus.SetOf(q.Owner)
	}
	if q.IsRemark {
		return q.Nodes
	}
	near := q.Nodes
	for k := range l.quorums {
		isRival := k != i && !l.quorums[k].IsRemark
		if own := near.Minus(l.quorums[k].Nodes); isRival && own.Len() > 0 {
			near = own
		}
	}
	return near
}

// What counts against a place for a quorum's text, in pixels of distance from its nodes.
const (
	lineCost     = 25               // for each line of text
	laneCost     = 90               // for standing where messages fly
	wordlessCost = 2*lineCost + 145 // for showing only the boxes
	middleWeight = .3               // for each pixel from the middle of its nodes
)

// placeQuorumLabel finds the free place for a quorum's text that is closest to some nodes, and out of the way of messages if possible.
func (l *layout) placeQuorumLabel(q *shape.Tally, near consensus.NodeSet, taken []display.Box) (best quorumLabel) {
	const gridStep, margin = 6, 2
	members := near.Members()
	middle := l.Center
	for i, id := range members {
		middle = display.Lerp(middle, l.Nodes[id-1], 1/float64(i+1))
	}
	bestCost := math.Inf(1)
	for _, lines := range quorumLayouts(q) {
		textCost := lineCost * float64(len(lines))
		if len(lines) == 0 {
			textCost = wordlessCost
		}
		box := l.measureQuorumLabel(q, lines)
		for box.Y = margin; box.Y+box.H < l.H; box.Y += gridStep {
			for box.X = margin; box.X+box.W < l.W; box.X += gridStep {
				toNode := l.distanceToNearest(box, members)
				cost := toNode + middleWeight*middle.DistanceTo(box.Center()) + textCost
				if cost >= bestCost { // it falls by at most 1+middleWeight per pixel, so the next positions cannot win either
					box.X += gridStep * math.Floor((cost-bestCost)/((1+middleWeight)*gridStep))
					continue
				}
				if slices.ContainsFunc(taken, box.Overlaps) || l.touchesNode(box) {
					continue
				}
				cost = l.withPenalties(cost, q, box, toNode)
				if cost < bestCost {
					best, bestCost = quorumLabel{box, lines, q.Needed > 0}, cost
				}
			}
		}
	}
	return best
}

// measureQuorumLabel returns a box at the origin that holds some lines of a quorum's text, and its tally.
func (l *layout) measureQuorumLabel(q *shape.Tally, lines []string) display.Box {
	size := l.quorumFontSize()
	box := display.Box{H: float64(len(lines)) * quorumLineHeight(q, size)}
	if q.Needed > 0 {
		tally := l.tallySize(q)
		box.W = tally.X
		box.H += tally.Y
	}
	widthFactor := 1.14 // for bold letters
	if q.IsRemark && !isEvidence(q) {
		widthFactor = 1
	}
	for _, line := range lines {
		box.W = max(box.W, display.TextWidth(line, size, display.Sans)*widthFactor+6)
	}
	return box
}

// distanceToNearest returns the distance from a box to the nearest of some nodes, but at most the width of the picture.
func (l *layout) distanceToNearest(b display.Box, nodes []consensus.NodeID) float64 {
	distance := l.W
	for _, id := range nodes {
		distance = min(distance, b.DistanceTo(l.Nodes[id-1]))
	}
	return distance
}

// touchesNode reports whether a box is too close to the outline around any node.
func (l *layout) touchesNode(b display.Box) bool {
	clearance := l.HullRadius() + 5
	return slices.ContainsFunc(l.Nodes, func(p display.Point) bool { return b.DistanceTo(p) < clearance })
}

// withPenalties raises the cost of a place if it parts a subject from its nearest node, or is in the way of messages.
func (l *layout) withPenalties(cost float64, q *shape.Tally, place display.Box, toNode float64) float64 {
	if q.IsSubject {
		cost += 2 * toNode
	}
	if l.isAmongLanes(place) {
		cost += laneCost
		if q.IsRemark && !q.IsSubject { // it can stand anywhere, and would displace the labels of messages
			cost += 3 * laneCost
		}
	}
	return cost
}

// isAmongLanes reports whether a box reaches into the polygon of the nodes, where messages fly and quorums are shaded.
func (l *layout) isAmongLanes(b display.Box) bool {
	corners := [...]display.Point{{X: b.X, Y: b.Y}, {X: b.X + b.W, Y: b.Y}, {X: b.X, Y: b.Y + b.H}, {X: b.X + b.W, Y: b.Y + b.H}}
	for i, p := range l.Nodes {
		inward := l.Nodes[(i+1)%len(l.Nodes)].Sub(p).Unit().TurnRight()
		if !slices.ContainsFunc(corners[:], func(c display.Point) bool { return c.Sub(p).Dot(inward) > -l.HullRadius()-2 }) {
			return false
		}
	}
	return true
}

// quorumLayouts returns the ways to write the text of a quorum: in one, two or three lines, or not at all above its boxes.
func quorumLayouts(q *shape.Tally) [][]string {
	two := display.SplitInTwo(q.Text)
	if a, b := q.Statements[0].Text, q.Statements[1].Text; isEvidence(q) {
		return [][]string{{q.Text, a, b}, append(two, a, b)}
	}
	all := [][]string{{q.Text}, two}
	if len(two) == 2 && !q.IsRemark {
		all = append(all, append(two[:1:1], display.SplitInTwo(two[1])...))
	} else if len(two) == 2 {
		all = append(all, append(display.SplitInTwo(strings.TrimSuffix(two[0], "：")), two[1]))
	}
	if q.Needed > 0 {
		all = append(all, nil)
	}
	return all
}
