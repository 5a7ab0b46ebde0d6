package ring

import (
	"math"
	"slices"

	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// Plan arranges the nodes on a ring.
type Plan struct{}

// layout implements cluster.Layout.
type layout struct {
	*cluster.Drawing
	card            cardSize
	clientRowHeight float64 // 0 if the clients stand beside the ring
	quorums         []shape.Tally
	labelCache      labelCache
}

// FirstPictures are the sizes of the pictures of the ring that are shown before the page's program runs: for a large
// screen, a small laptop and a phone. The style sheet chooses one by its name and scales it to the real size.
var FirstPictures = [...]struct {
	Name string
	W, H float64
}{{"wide", 993, 601}, {"low", 942, 427}, {"narrow", 390, 361}}

// cardSize is the size of a card: the label with a node's role, and its data below that.
type cardSize struct {
	fontSize, width float64
	lines           int // of data; at most cardLinesMax
	hasRole         bool
}

// cardLinesMax is the most lines of data and chips that a card has.
const cardLinesMax = 2

// cardSizes are the sizes that a layout tries, in this order. The last one always fits.
var cardSizes = [...]cardSize{
	{18, 164, 2, true}, {15, 132, 2, true}, {13, 108, 2, true}, {11, 78, 2, true},
	{11, 66, 1, true}, {10, 52, 1, true}, {10, 58, 1, false}, {10, 44, 1, false}, {},
}

// roleHeight returns the height of a card's label.
func (c cardSize) roleHeight() float64 {
	if !c.hasRole {
		return 0
	}
	return c.fontSize + 4
}

// lineHeight returns the height of a box with one line of data.
func (c cardSize) lineHeight() float64 { return math.Round(c.fontSize * 1.65) }

// lineSpacing returns the distance between two lines of data in one box.
func (c cardSize) lineSpacing() float64 { return c.fontSize + 4 }

func (c cardSize) cornerRadius() float64 { return c.fontSize * .4 }

// height leaves space for each line to have a box of its own.
func (c cardSize) height() float64 { return c.roleHeight() + float64(c.lines)*(c.lineHeight()+boxGap) }

// Space for clients, in pixels.
const (
	clientBoxWidth, clientBoxHeight = 132., 24.
	clientColumnWidth               = clientBoxWidth + 12
	clientColumnStep                = 88. // the height of a client with its box and its name
	clientRowHeight                 = 44.
	clientNameWidth                 = 40.
	clientColumnMargin              = 20. // above and below the column
)

// Arrange places nodes and clients. N1 is at the top and the others follow clockwise.
// The clients stand to the left of the ring if there is width, and below it otherwise.
func (Plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	if d.W >= picture.NarrowWidth { // the service's corner is free anyway
		d.H, space.Top = d.H+space.Top, 0
	}
	l := &layout{Drawing: d}
	w, h := d.W, d.H
	nodeCount, clientCount := space.Nodes, space.Clients
	radius := preferredNodeRadius(w, h, nodeCount)

	isWide := w >= 640 && w >= 1.5*h
	fitsColumn := float64(clientCount)*clientColumnStep <= h-2*clientColumnMargin
	isBeside := isWide && fitsColumn && nodeCount > 2
	left := 0.
	switch {
	case clientCount == 0:
	case isBeside:
		left = clientColumnWidth
	case w/float64(clientCount) < 36 || h < 180: // too little space for names
		l.clientRowHeight = 30
	case nodeCount <= 2 && h >= 400 && w/float64(clientCount) >= 300: // in proportion to the large nodes
		l.clientRowHeight = 1.5 * clientRowHeight
	default:
		l.clientRowHeight = clientRowHeight
	}

	// In a narrow figure, a second line of data would take the place of the walls and the tallies.
	linesMax := cardLinesMax
	if space.IsBesideLogs && w < picture.NarrowWidth && nodeCount > 2 {
		linesMax = 1
	}
	allowsLargestCard := h >= 640 || nodeCount <= 2
	for _, l.card = range cardSizes {
		isInProportion := l.card.fontSize <= max(11, radius*.46) && (l.card.fontSize < cardSizes[0].fontSize || allowsLargestCard)
		if isInProportion && l.card.lines <= linesMax && l.fitRing(nodeCount, radius, left) {
			break
		}
	}

	if isBeside {
		l.placeClientColumn(clientCount)
	} else {
		l.placeClientRow(clientCount)
	}
	l.MoveDown(space.Top)
	return l
}

// preferredNodeRadius returns the radius of the discs on a surface of w by h pixels. placeNodes may shrink them.
func preferredNodeRadius(w, h float64, nodeCount int) float64 {
	const (
		radiusMin, radiusMax = 11, 46
		pairRadiusMax        = 54  // one or two nodes need no ring
		trioRadiusWanted     = 34  // three nodes leave room for small discs to grow toward this
		termHeightMin        = 190 // of a surface on which the discs are kept large enough to show their terms
	)
	if nodeCount <= 2 {
		return display.Clamp(min(w, h)*.12, radiusMin, pairRadiusMax)
	}
	radius := min(w, h) * .085
	if nodeCount > 5 { // the discs shrink, so that their total area stays the same
		radius *= math.Sqrt(5 / float64(nodeCount))
	} else if nodeCount == 3 {
		radius = max(radius, min(radius*1.4, trioRadiusWanted))
	}
	if nodeCount <= 5 && h >= termHeightMin {
		radius = max(radius, cluster.TermRadiusMin+1)
	}
	return display.Clamp(radius, radiusMin, radiusMax)
}

// fitRing makes the ring as large as the cards allow, to the right of x = left. It reports whether the cards fit.
func (l *layout) fitRing(nodeCount int, nodeRadius, left float64) bool {
	const aspectMin, aspectMax = .85, 1.5 // the ring stays nearly round
	reach, depth := 1., 1.                // how far the nodes are to the side of the center and below it, as shares of the radii
	if nodeCount >= 3 {
		step := 2 * math.Pi / float64(nodeCount)
		reach = math.Sin(step * math.Round(float64(nodeCount)/4))
		depth = -math.Cos(step * float64(nodeCount/2))
	}

	side := nodeRadius + cluster.HaloGap + 1
	if l.W >= picture.NarrowWidth && nodeCount > 2 { // on a phone, the outer cards go above or below their nodes
		side += l.card.width + 2
	}
	top := nodeRadius + cluster.CrownGap
	bottom := l.H - l.clientRowHeight - nodeRadius - cluster.HaloGap - 2
	if nodeCount <= 2 {
		bottom -= l.card.height()
	}

	// Each attempt gives the cards more space: first at the sides, then above and below too.
	const widthSteps, heightSteps = 4, 3
	const ringRadiusMin = 12
	for attempt := range widthSteps * heightSteps {
		inset := float64(attempt/widthSteps) * l.card.height() / 3
		rx := max((l.W-left)/2-side, ringRadiusMin) / reach * (1 - .08*float64(attempt%widthSteps))
		ry := max((bottom-top-2*inset)/(1+depth), ringRadiusMin)
		l.RadiusX = min(rx, ry*aspectMax)
		l.RadiusY = min(ry, rx/aspectMin)
		if nodeCount <= 2 {
			l.RadiusX = min(rx, l.W/4, 170)
		}

		l.Center = display.Pt(max(l.W/2, left+side+l.RadiusX*reach), (top+bottom)/2+l.RadiusY*(1-depth)/2)
		l.placeNodes(nodeCount, nodeRadius)
		if (l.NodeRadius >= nodeRadius*.8 || !l.card.hasRole) && l.placeCards(left) {
			return true
		}
	}
	return false
}

// placeNodes places the nodes on the ring. It shrinks their discs if they are too close.
func (l *layout) placeNodes(nodeCount int, nodeRadius float64) {
	l.Nodes = l.Nodes[:0]
	l.NodeRadius = nodeRadius
	for i := range nodeCount {
		l.Nodes = append(l.Nodes, l.pointOnRing(l.nodeAngle(i, nodeCount), 1))
	}
	if nodeCount == 1 {
		l.Nodes[0] = l.Center
	}
	if nodeCount >= 3 { // leave space between neighbors, for messages or the line of a partition
		radius := min(l.RadiusX, l.RadiusY)
		halfStepAngle := math.Pi / float64(nodeCount)
		l.NodeRadius = min(nodeRadius, radius*math.Sin(halfStepAngle)*.6, max(12, radius*(1-math.Cos(2*halfStepAngle))-12))
	}
}

// placeCards gives each node a card outside the ring, at its side if possible. It reports whether all found a place.
func (l *layout) placeCards(left float64) bool {
	l.Cards = make([]display.Box, len(l.Nodes))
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
		found := slices.ContainsFunc(degrees, func(angle float64) bool {
			sin, cos := math.Sincos(angle * math.Pi / 180)
			return l.placeCard(i, display.Pt(cos*mirror.X, sin*mirror.Y), left)
		})
		if !found {
			return false
		}
	}
	return true
}

// placeCard moves the card of node i out of its disc in a direction, and reports whether that place is free.
func (l *layout) placeCard(i int, direction display.Point, left float64) bool {
	p := l.Nodes[i]
	w, h := l.card.width, l.card.height()
	gap := l.NodeRadius + display.Clamp(l.NodeRadius*.35, cluster.ArcGap+2, cluster.HaloGap)
	for distance := gap; distance < gap+w+h; distance++ {
		at := p.Add(direction.Times(distance))
		card := display.Box{X: display.Clamp(at.X-w/2, left+2, l.W-w-2), Y: display.Clamp(at.Y-h/2, 1, l.H-l.clientRowHeight-h-1), W: w, H: h}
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
		return true
	}
	return false
}

// placeClientColumn places the clients to the left of all cards, each below its box.
func (l *layout) placeClientColumn(clientCount int) {
	x := l.Center.X - l.RadiusX - l.NodeRadius
	for _, card := range l.Cards {
		if card.W > 0 {
			x = min(x, card.X)
		}
	}
	x = max(x-clientColumnWidth/2-20, clientColumnWidth/2)
	step := min((l.H-2*clientColumnMargin)/float64(max(clientCount, 2)), 2.5*clientColumnStep)
	l.ClientHalfSide = 11
	for i := range clientCount {
		y := l.H/2 + 26 + (float64(i)-float64(max(clientCount, 2)-1)/2)*step
		l.Clients = append(l.Clients, display.Pt(x, y))
		l.ClientBoxes = append(l.ClientBoxes, display.Box{X: x - clientBoxWidth/2, Y: y - 24 - clientBoxHeight, W: clientBoxWidth, H: clientBoxHeight})
	}
}

// placeClientRow places the clients in a row at the bottom. Their boxes are on the side that faces the middle.
func (l *layout) placeClientRow(clientCount int) {
	scale := max(1, l.clientRowHeight/clientRowHeight)
	clientWidth := clientNameWidth * scale
	boxWidth := clientBoxWidth * scale
	boxHeight := clientBoxHeight * scale
	step := min(clientWidth+boxWidth+16, (l.W-12)/max(float64(clientCount), 1))
	l.ClientHalfSide = display.Clamp(step/2-2, 2, l.clientRowHeight/5)

	l.ClientBoxes = make([]display.Box, clientCount)
	for i := range clientCount {
		p := display.Pt(l.W/2+(float64(i)-float64(clientCount-1)/2)*step, l.H-l.clientRowHeight*.66)
		if width := min(step-clientWidth-2, boxWidth); width >= cluster.ClientBoxWidthMin {
			inward := math.Copysign(1, l.W/2-p.X+1)
			p.X -= inward * (step - clientWidth) / 2
			l.ClientBoxes[i] = display.Box{X: p.X + inward*(clientWidth+width)/2 - width/2, Y: p.Y - boxHeight/2, W: width, H: boxHeight}
		}
		l.Clients = append(l.Clients, p)
	}
}

// nodeAngle returns the angle of node i of n. Two nodes are placed side by side.
func (l *layout) nodeAngle(i, n int) float64 {
	a := -math.Pi/2 + 2*math.Pi*float64(i)/float64(n)
	if n == 2 {
		a -= math.Pi / 2
	}
	return a
}

// pointOnRing returns the point at an angle, at a multiple of the ring's radius.
func (l *layout) pointOnRing(angle, scale float64) display.Point {
	return display.Pt(l.Center.X+l.RadiusX*scale*math.Cos(angle), l.Center.Y+l.RadiusY*scale*math.Sin(angle))
}
