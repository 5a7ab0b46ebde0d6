package ring

import (
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// labelCache holds the places of the quorums' texts, with everything that they depend on.
type labelCache struct {
	labels []quorumLabel

	quorums    []shape.Tally
	lifespans  []lifespan
	partition  []consensus.NodeSet
	linkNotes  []display.Box
	hasService bool
}

// quorumLabels places the texts of quorums. The search is too slow for every frame, so its result is kept.
func (l *layout) quorumLabels() []quorumLabel {
	hasService, _ := l.Run.HasService(l.State)
	linkNotes := l.LinkNoteBoxes()
	c := &l.labelCache
	hasSameObstacles := slices.Equal(l.State.Groups, c.partition) && slices.Equal(linkNotes, c.linkNotes) && hasService == c.hasService
	if hasSameObstacles && slices.Equal(l.quorums, c.quorums) && slices.Equal(l.lifespans, c.lifespans) {
		return c.labels
	}

	obstacles := append(l.labelObstacles(hasService), linkNotes...)
	search := labelSearch{layout: l, taken: slices.Clone(obstacles), gridStep: usualGridStep}
	for _, wall := range l.Walls(l.State) {
		search.walls = append(search.walls, slices.Concat(wall.Pieces...)...)
	}

	labels := make([]quorumLabel, len(l.quorums))
	for _, isTurnOfSubjects := range [...]bool{true, false} {
		for i, q := range l.quorums {
			if q.IsSubject == isTurnOfSubjects && !q.IsFaded {
				labels[i] = search.place(&q, l.labelAnchors(i))
				search.taken = append(search.taken, labels[i].Grown(labelGap))
			}
		}
	}
	search.clearCaptions(labels, obstacles)

	*c = labelCache{labels, l.quorums, l.lifespans, slices.Clone(l.State.Groups), linkNotes, hasService}
	return labels
}

// labelObstacles returns what the text of a quorum must not cover, besides discs, walls and the notes of links.
func (l *layout) labelObstacles(hasService bool) []display.Box {
	taken := slices.Concat(l.Cards, l.exchangeBoxes())
	if hasService {
		taken = append(taken, display.Box{X: 0, Y: 0, W: l.Center.X - l.NodeRadius, H: l.Service.Y + 18})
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
	lineCost      = 25   // for each line of text
	laneCost      = 90   // for standing where messages fly
	crampedCost   = 100  // for covering the outline around a node
	boxlessCost   = 200  // for showing only the words
	linkCost      = 250  // in a small ring, for covering the very messages that are counted
	countOnlyCost = 400  // for leaving out the value too
	valueOnlyCost = 700  // for leaving the count to the boxes
	wordlessCost  = 1000 // for showing only the boxes, which a reader can't interpret
	doubtCost     = 1200 // for leaving in doubt whose it is
	middleWeight  = .3   // for each pixel from the middle of its nodes
)

// Distances in pixels.
const (
	labelGap      = 3
	usualGridStep = 6
	fineGridStep  = 3 // the gaps between messages are narrow
)

// A labelSearch looks for the places of the quorums' texts, one after another.
type labelSearch struct {
	*layout
	taken []display.Box
	walls []display.Point // along their center lines

	gridStep   float64
	lifespan   lifespan // empty unless the label is being moved out of the way at its captions
	keepsBoxes bool     // it had boxes before that
}

// place finds the best form and place for the text of a quorum: near some nodes, and out of the way of messages if
// possible. It returns the zero label if nothing fits.
func (s *labelSearch) place(q *shape.Tally, near consensus.NodeSet) (best quorumLabel) {
	const margin = 2
	gridStep := s.gridStep
	anchors := near.Members()
	middle := s.Center
	for i, id := range anchors {
		middle = display.Lerp(middle, s.Nodes[id-1], 1/float64(i+1))
	}

	bestCost := math.Inf(1)
	for _, form := range s.labelForms(q) {
		label := form.quorumLabel
		switch {
		case s.keepsBoxes && label.boxEms == 0:
			form.cost += lostBoxesCost
		case s.keepsBoxes && len(label.lines) == 0:
			form.cost += lostWordsCost
		}
		for label.Y = margin; label.Y+label.H < s.H; label.Y += gridStep {
			for label.X = margin; label.X+label.W < s.W; label.X += gridStep {
				toNode := s.distanceToNearest(label.Box, anchors)
				cost := toNode + middleWeight*middle.DistanceTo(label.Center()) + form.cost
				if cost >= bestCost { // it falls by at most 1+middleWeight per pixel, so the next positions cannot win either
					label.X += gridStep * math.Floor((cost-bestCost)/((1+middleWeight)*gridStep))
					continue
				}
				if !s.isFree(label.Box) || s.isStray(q, label.Box) {
					continue
				}

				cost += s.penalty(q, label.Box, toNode) + s.captionPenalty(label.Box)
				if cost < bestCost {
					best, bestCost = label, cost
				}
			}
		}
	}
	return best
}

// A labelForm is one way to show a quorum, at the origin, with what counts against it wherever it stands.
type labelForm struct {
	quorumLabel
	cost float64
}

// labelForms returns the ways to show a quorum.
func (s *labelSearch) labelForms(q *shape.Tally) (forms []labelForm) {
	const withBoxes, withoutBoxes = true, false
	add := func(layouts [][]string, hasBoxes bool, cost float64) {
		for _, lines := range layouts {
			cost, boxEms := cost+lineCost*float64(len(lines)), 0.
			if hasBoxes {
				boxEms = s.usualBoxEms()
			}
			forms = append(forms, labelForm{s.measureQuorumLabel(q, lines, boxEms), cost})
			if isMakingWay := s.lifespan != (lifespan{}); hasBoxes && isMakingWay {
				forms = append(forms, labelForm{s.measureQuorumLabel(q, lines, slimBoxEms), cost + slimCost})
			}
		}
	}

	layouts := quorumLayouts(q)
	if q.HasBoxes() {
		add(layouts, withBoxes, 0)
		add(layouts, withoutBoxes, boxlessCost)
		if !q.IsComplete || q.Replies.Len() >= q.Needed { // without words, a count that lags would deny the decision
			add([][]string{nil}, withBoxes, wordlessCost)
		}
	} else {
		add(layouts, withoutBoxes, 0)
	}

	// While a node is counting, the text is a value and then the count. The cards show that value too.
	parts := display.SplitInTwo(q.Text)
	isCounting := !q.IsRemark && (!q.IsComplete || q.IsVoid)
	if isCounting && len(parts) == 2 && strings.ContainsAny(parts[0], ":：") {
		add([][]string{parts[1:], display.SplitInTwo(parts[1])}, s.keepsBoxes, countOnlyCost)
		if q.Needed > 0 && !q.IsComplete {
			add([][]string{parts[:1]}, withBoxes, valueOnlyCost)
		}
	}
	return forms
}

// measureQuorumLabel returns a label at the origin that holds some lines of a quorum's text.
func (l *layout) measureQuorumLabel(q *shape.Tally, lines []string, boxEms float64) quorumLabel {
	size := l.quorumFontSize()
	box := display.Box{H: float64(len(lines)) * quorumLineHeight(q, size)}
	if boxEms > 0 {
		tally := l.tallySize(q, boxEms)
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
	return quorumLabel{box, lines, boxEms}
}

// distanceToNearest returns the distance from a box to the nearest of some nodes, but at most the width of the picture.
func (l *layout) distanceToNearest(b display.Box, nodes []consensus.NodeID) float64 {
	distance := l.W
	for _, id := range nodes {
		distance = min(distance, b.DistanceTo(l.Nodes[id-1]))
	}
	return distance
}

// nearestNode returns the node that is nearest to a box.
func (l *layout) nearestNode(b display.Box) consensus.NodeID {
	nearest := 0
	for i, p := range l.Nodes {
		if b.DistanceTo(p) < b.DistanceTo(l.Nodes[nearest]) {
			nearest = i
		}
	}
	return consensus.NodeID(nearest + 1)
}

// isWithin reports whether any of the points is less than a distance from a box.
func isWithin(distance float64, b display.Box, points []display.Point) bool {
	return slices.ContainsFunc(points, func(p display.Point) bool { return b.DistanceTo(p) < distance })
}

// isFree reports whether a box covers no node with its timer, no wall, and nothing else.
func (s *labelSearch) isFree(b display.Box) bool {
	if slices.ContainsFunc(s.taken, b.Overlaps) || isWithin(s.NodeRadius+cluster.ArcGap+1, b, s.Nodes) {
		return false
	}
	return !isWithin(cluster.WallHalfWidth+2, b, s.walls)
}

// isStray reports whether a tally in a box would seem to belong to an outsider, because that node is nearer than its own.
func (s *labelSearch) isStray(q *shape.Tally, b display.Box) bool {
	return !q.IsRemark && !q.Nodes.Has(s.nearestNode(b))
}

// penalty returns what counts against a free place, besides its distance. toNode is that from the nearest anchor.
func (s *labelSearch) penalty(q *shape.Tally, place display.Box, toNode float64) (cost float64) {
	if q.IsSubject {
		cost += 2 * toNode
	}
	if isWithin(s.HullRadius()+5, place, s.Nodes) {
		cost += crampedCost
	}

	if s.reachesIntoRing(place, s.HullRadius()+2) { // where messages fly and quorums are shaded
		cost += laneCost
		if s.Scene.IsBesideLogs { // in a small ring, words outside are better than boxes inside
			cost += boxlessCost
		}
		if s.Scene.IsBesideLogs && !q.IsComplete && s.coversLinkOf(q.Owner, place) {
			cost += linkCost
		}
		if q.IsRemark && !q.IsSubject { // it can stand anywhere, and would displace the labels of messages
			cost += 3 * laneCost
		}
	}

	// Short lines leave the sides of a box empty, so a reader may judge it by its axis.
	axis := display.Box{X: place.Center().X, Y: place.Y, H: place.H}
	node := s.Nodes[s.nearestNode(place)-1]
	isBetween := func(p display.Point) bool {
		return display.DistanceToSegment(p, place.Center(), node) < cluster.WallHalfWidth
	}
	isBehindWall := !q.IsRemark && slices.ContainsFunc(s.walls, isBetween)
	if isBehindWall || s.isStray(q, axis) {
		cost += doubtCost
	}
	return cost
}

// coversLinkOf reports whether a box covers a message of a node halfway to its receiver. id may be None.
func (l *layout) coversLinkOf(id consensus.NodeID, b display.Box) bool {
	const halfPillHeight = 11
	for i := range l.Nodes {
		if peer := consensus.NodeID(i + 1); id.IsNode() && peer != id {
			if lane, ok := l.Lane(id, peer); ok && b.DistanceTo(lane.PointAt(.5)) < halfPillHeight {
				return true
			}
		}
	}
	return false
}

// reachesIntoRing reports whether a box reaches into the polygon of the nodes, grown by a margin in pixels.
func (l *layout) reachesIntoRing(b display.Box, margin float64) bool {
	corners := [...]display.Point{{X: b.X, Y: b.Y}, {X: b.X + b.W, Y: b.Y}, {X: b.X, Y: b.Y + b.H}, {X: b.X + b.W, Y: b.Y + b.H}}
	for i, p := range l.Nodes {
		inward := l.Nodes[(i+1)%len(l.Nodes)].Sub(p).Unit().TurnRight()
		if !slices.ContainsFunc(corners[:], func(c display.Point) bool { return c.Sub(p).Dot(inward) > -margin }) {
			return false
		}
	}
	return true
}

// quorumLayouts returns the ways to write the text of a quorum: in one, two or three lines.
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
	return all
}
