package ring

import (
	"math"
	"slices"

	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

// lowHeight is the height below which a picture has too little space between the rows of its nodes, in pixels.
const lowHeight = 220

// sizeOfCard returns the size of the card of node i.
func (l *layout) sizeOfCard(i int) cardSize {
	size := l.card
	size.lines = l.cardLines[i]
	return size
}

// placeCards gives each node a card outside the ring, at its side if possible. It reports whether all found a place.
func (l *layout) placeCards(left float64) bool {
	l.Cards, l.cardLines = make([]display.Box, len(l.Nodes)), make([]int, len(l.Nodes))
	if l.card.lines == 0 {
		return true
	}
	for i, p := range l.Nodes {
		// The directions begin at the side of the node, and turn away from the ring's equator before they turn towards it.
		mirror := display.Pt(math.Copysign(1, p.X-l.Center.X+1), math.Copysign(1, p.Y-l.Center.Y-1))
		degrees := []float64{0, 10, 20, 35, 50, 70, 90, -15, -35, -55, -75, -90}
		if len(l.Nodes) <= 2 {
			degrees = []float64{-90}
		}
		fitsAt := func(angle float64) bool {
			sin, cos := math.Sincos(angle * math.Pi / 180)
			return l.placeCard(i, display.Pt(cos*mirror.X, sin*mirror.Y), left)
		}

		l.cardLines[i] = l.card.lines
		found := slices.ContainsFunc(degrees, fitsAt)
		if isCrowded := len(l.Nodes) > 5 || i == 0 && l.H < lowHeight; !found && isCrowded && l.card.lines > 1 { // a line would hang beside a neighbor
			l.cardLines[i] = 1
			found = slices.ContainsFunc(degrees, fitsAt)
		}
		if !found {
			return false
		}
	}
	return true
}

// placeCard moves the card of node i out of its disc in a direction, and reports whether that place is free.
func (l *layout) placeCard(i int, direction display.Point, left float64) bool {
	p := l.Nodes[i]
	w, h := l.card.width, l.sizeOfCard(i).height()
	gap := l.NodeRadius + display.Clamp(l.NodeRadius*.35, cluster.ArcGap+2, cluster.HaloGap)
	for distance := gap; distance < gap+w+h; distance++ {
		at := p.Add(direction.Times(distance))
		card := display.Box{X: display.Clamp(at.X-w/2, left+2, l.W-w-2), W: w, H: h}
		card.Y = display.Clamp(at.Y-h/2, 1, l.floorBelow(card)-h-1)
		if card.DistanceTo(p) < gap || card.Overlaps(l.CrownBox(p)) {
			continue
		}
		l.Cards[i] = card
		if c := card.Center().Sub(l.Center); len(l.Nodes) > 2 && (display.Pt(c.X/l.RadiusX, c.Y/l.RadiusY)).Length() < 1 {
			return false // the inside of the ring is for messages
		}
		for k, q := range l.Nodes {
			if k == i {
				continue
			}
			touchesNode := card.DistanceTo(q) < gap+2 || card.Overlaps(l.CrownBox(q))
			touchesPlacedCard := k < i && card.Grown(2).Overlaps(l.Cards[k])
			if touchesNode || touchesPlacedCard {
				return false
			}
		}
		return !l.isAmbiguous(i, card)
	}
	return false
}

// floorBelow returns how far down a card may reach. In a low picture, it may stand beside the row of clients.
func (l *layout) floorBelow(card display.Box) float64 {
	rowHalfWidth := float64(len(l.Clients)) * clientStepMax / 2
	isBesideRow := math.Abs(card.Center().X-l.W/2)-card.W/2 > rowHalfWidth-clientGap/2
	if l.H < lowHeight && isBesideRow {
		return l.H
	}
	return l.H - l.clientRowHeight
}

// isAmbiguous reports whether a line in the card of node i could seem to be another node's. It looks at the space of the
// card and not at its words, so that no card moves while a run plays.
func (l *layout) isAmbiguous(i int, card display.Box) bool {
	lines := []float64{card.Y + l.card.roleHeight() + l.card.lineHeight()/2, card.Y + card.H - boxGap - l.card.lineHeight()/2}
	if l.card.hasRole && !l.mayOmitRoles {
		lines = append(lines, card.Y+(l.card.roleHeight()-l.card.hostHeight())/2)
	}

	shortWord := display.Clamp(l.Nodes[i].X, card.X+card.W/4, card.X+card.W*3/4) // it moves toward its node
	return slices.ContainsFunc(lines, func(y float64) bool {
		return l.seemsToBelongElsewhere(i, display.Pt(card.Center().X, y)) || l.seemsToBelongElsewhere(i, display.Pt(shortWord, y))
	})
}

// seemsToBelongElsewhere reports whether the middle of a label of node i is not clearly nearer to that node than to all others.
func (l *layout) seemsToBelongElsewhere(i int, middle display.Point) bool {
	const clearly = 1.08
	own := l.Nodes[i]
	return slices.ContainsFunc(l.Nodes, func(other display.Point) bool {
		return other != own && middle.DistanceTo(other) < clearly*middle.DistanceTo(own)
	})
}
