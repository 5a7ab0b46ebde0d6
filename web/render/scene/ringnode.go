package scene

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// roleAttribute returns the role for tests and style sheets.
func roleAttribute(n *trace.Node, role consensus.RoleInfo) string {
	if !n.Up {
		return "down"
	}
	return role.Name
}

// seatStatus returns what a live room shows about the tab of a node. Outside live rooms it returns the zero value.
func (rg *ringDrawing) seatStatus(id consensus.NodeID) (seat SeatStatus) {
	if i := int(id) - 1; i >= 0 && i < len(rg.seats) {
		seat = rg.seats[i]
	}
	return seat
}

// boolAttribute returns the value of a boolean data attribute: "yes" or "".
func boolAttribute(on bool) string {
	if on {
		return "yes"
	}
	return ""
}

// drawHalo marks the node that is selected, focused or under the pointer.
func (rg *ringDrawing) drawHalo(id consensus.NodeID, p Point) {
	switch {
	case rg.scene.Selected.Node == id && rg.scene.Selected.Message == 0:
		rg.Circle(Style{Stroke: rg.Accent, Width: 2, Fill: rg.Accent.withAlpha(.08)}, p, rg.NodeRadius+haloGap)
	case rg.focusedNode == id:
		rg.Circle(Style{Stroke: rg.Accent, Width: 2, DashOn: 2, DashOff: 3}, p, rg.NodeRadius+haloGap)
	case rg.scene.Hover.Node == id && rg.scene.Hover.Message == 0:
		rg.Circle(Style{Stroke: rg.Accent.withAlpha(.5), Width: 1.5}, p, rg.NodeRadius+haloGap)
	}
}

// drawCrown draws the symbol of a leader, at twelve o'clock.
func (rg *ringDrawing) drawCrown(p Point, fill RGBA) {
	w := clamp(rg.NodeRadius*.4, 7, 12)
	h := w
	x, y := p.X, p.Y-rg.NodeRadius-outlineGap
	points := []Point{
		{x - w, y}, {x - w*1.15, y - h*1.05}, {x - w*.5, y - h*.5}, // the left side
		{x, y - h*1.4},                                             // the tip
		{x + w*.5, y - h*.5}, {x + w*1.15, y - h*1.05}, {x + w, y}, // the right side
	}
	rg.Poly(Style{Fill: fill, Stroke: rg.Paper, Width: 2.5, RoundEnds: true}, closedPoly, points...)
	rg.Poly(Style{Fill: fill}, closedPoly, points...)
}

// drawTally draws a circle around a node that waits for answers, and marks the nodes that have answered. The circle is
// dashed while the node asks for votes or promises, and solid while it asks for acceptances.
func (rg *ringDrawing) drawTally(p Point, fill, ink RGBA, solid bool, answeredBy consensus.NodeSet) {
	s := Style{Stroke: fill, Width: 1.75, DashOn: 3, DashOff: 4}
	if solid {
		s.DashOn = 0
	}
	rg.Circle(s, p, rg.NodeRadius+outlineGap)
	rg.drawVotes(answeredBy, p, ink)
}

// discText returns the text inside a node's disc and its size. The text is the term, or the name in a simplified scene.
func (rg *ringDrawing) discText(n *trace.Node) (text string, size float64) {
	if rg.scene.Simplified {
		return rg.run.Name(n.ID), clamp(math.Round(rg.NodeRadius*.7), 11, 24)
	}
	size = clamp(math.Round(rg.NodeRadius*.78), 11, 28)
	if n.Term == 0 && rg.run.LacksRoles() {
		return "", size
	}
	term := rg.run.ShownTerm(rg.scene.Cursor, n)
	text = rg.run.Protocol.TermText(term)
	if len(text) > 3 && rg.NodeRadius < 15 {
		text = rg.run.Protocol.ShortTermText(term)
	}
	if len(text) > 2 {
		size = clamp(size*2/float64(len(text))+2, 8, size)
	}
	return text, size
}

// voteDotsOffset is the distance of the vote dots from the centre of a node, as a share of its radius.
const voteDotsOffset = .76

// drawVotes draws dots inside the disc at p: one in the direction of each node of the cluster. A dot is filled
// if its node has granted its vote.
func (rg *ringDrawing) drawVotes(granted consensus.NodeSet, p Point, ink RGBA) {
	radius := clamp(rg.NodeRadius*.095, 1.4, 3)
	full := Style{Fill: ink}
	missing := Style{Stroke: ink.withAlpha(.45), Width: 1}
	for i := range rg.Nodes {
		at := polar(p, rg.NodeRadius*voteDotsOffset, rg.nodeAngle(i, len(rg.Nodes)))
		if granted.Has(consensus.NodeID(i + 1)) {
			rg.Circle(full, at, radius)
		} else {
			rg.Circle(missing, at, radius-.5)
		}
	}
}

// drawDisk draws the symbol of a node that waits for its disk.
func (rg *ringDrawing) drawDisk(p Point) {
	at := polar(p, rg.NodeRadius+arcGap, math.Pi/4)
	w, h := clamp(rg.NodeRadius*.24, 4, 7), clamp(rg.NodeRadius*.2, 3.5, 6)
	body := Style{Fill: rg.Paper, Stroke: rg.Text, Width: 1.5}
	rg.Rect(body, at.X-w, at.Y-h, 2*w, 2*h, h*.7)
	rg.Line(Style{Stroke: rg.Text, Width: 1.5}, at.X-w, at.Y-h*.2, at.X+w, at.Y-h*.2)
}

// drawHaloAndTimer draws what surrounds a node: the halo of the selected node, and the arc of its timer.
// Both are on the canvas because the arc changes in every frame. The node itself is an SVG element,
// which is updated only when its state changes.
func (rg *ringDrawing) drawHaloAndTimer(n *trace.Node, p Point) {
	rg.drawHalo(n.ID, p)
	if !n.Up {
		return
	}
	rg.Circle(Style{Stroke: rg.Faint, Width: 3}, p, rg.NodeRadius+arcGap)
	timer, hasTimer := rg.run.ArcTimer(n)
	switch {
	case rg.isAnimated: // a moving picture prints the arcs separately
	case n.Pause.IsSet():
		rg.drawPauseArc(n.Pause, p, rg.outerArcRadius())
	case rg.hasLease(n):
		rg.drawLease(timer, p)
	case hasTimer && n.Members.Kind(n.ID) == consensus.Voter: // only voters start elections
		if remaining := remainingFraction(timer, rg.now); remaining > visibleArcMin {
			seat := rg.seatStatus(n.ID)
			fill, _ := rg.nodeColours(n, &seat)
			rg.drawCountdown(Style{Stroke: fill, Width: 3, RoundEnds: true}, p, rg.NodeRadius+arcGap, remaining)
		}
	}
}

// outerArcRadius returns the radius of the arc that shows a pause or a lease.
func (rg *ringDrawing) outerArcRadius() float64 { return rg.NodeRadius + outlineGap + 4 }

// nodeColours returns the colour of a node and of the text on it. The node is pale while it is paused, or while
// its tab is disconnected.
func (rg *ringDrawing) nodeColours(n *trace.Node, seat *SeatStatus) (fill, ink RGBA) {
	fill, ink = rg.termColours(rg.run.ShownTerm(rg.scene.Cursor, n))
	if seat.AwayLabel != "" || n.Pause.IsSet() {
		return fill.withAlpha(.35), rg.Text
	}
	return fill, ink
}

// drawNode draws one node with its labels.
func (rg *ringDrawing) drawNode(n *trace.Node, p Point) {
	if n.BootCount == 0 && !rg.state.InitialNodes.Has(n.ID) { // the node is added later
		return
	}
	seat := rg.seatStatus(n.ID)
	rg.beginNodeGroup(n, &seat)
	rg.drawHitArea(p, max(rg.NodeRadius+arcGap, fingerRadius))
	if !n.Up {
		rg.drawDownNode(n, p, &seat)
		rg.Ungroup()
		return
	}
	ink := rg.drawUpNode(n, p, &seat)
	rg.Ungroup()

	// The text in the disc and the badges are hidden from assistive technology, so that voice control finds the
	// node by its name alone.
	rg.Group("aria-hidden", "true", "style", "pointer-events:none")
	rg.drawDiscText(n, p, ink)
	rg.drawBadges(n, p)
	rg.Ungroup()
}

// beginNodeGroup begins the element of a node, with its attributes for screen readers, style sheets and tests.
func (rg *ringDrawing) beginNodeGroup(n *trace.Node, seat *SeatStatus) {
	role := rg.run.Role(n.Role)
	attributes := []string{
		"data-testid", "node-" + strconv.Itoa(int(n.ID)), "data-node", strconv.Itoa(int(n.ID)),
		"data-role", roleAttribute(n, role), "data-term", rg.run.TermText(rg.run.ShownTerm(rg.scene.Cursor, n)),
		"role", "button", "tabindex", "0", "aria-label", rg.describeNode(n, role), "style", "cursor:pointer;outline:none",
	}
	if rg.seats != nil { // in a live room
		attributes = append(attributes, "data-own", boolAttribute(seat.IsLocal), "data-away", seat.AwayLabel)
	}
	rg.Group(attributes...)
}

// drawDownNode draws a node that has not started yet, has crashed, or was removed.
func (rg *ringDrawing) drawDownNode(n *trace.Node, p Point, seat *SeatStatus) {
	if !rg.state.Removed.Has(n.ID) {
		rg.Circle(Style{Fill: rg.Paper, Stroke: rg.Dim, Width: 1.5, DashOn: 4, DashOff: 4}, p, rg.NodeRadius)
	}
	if rg.scene.Cursor.Events == 0 { // the run has not begun
		rg.drawNodeLabels(n.ID, p, seat, rg.run.Name(n.ID), cmp.Or(seat.GoneLabel, rg.run.Lang.Get("scene.idle")), rg.Text)
		return
	}
	rg.Cross(Style{Stroke: rg.Dim, Width: 2.5, RoundEnds: true}, p, rg.NodeRadius*.32)
	rg.drawNodeLabels(n.ID, p, seat, rg.run.Name(n.ID), cmp.Or(seat.GoneLabel, rg.run.Lang.Get("scene."+rg.downSymbolName(n))), rg.Dim)
	rg.drawJointHalfLabel(n.ID, p)
}

// drawUpNode draws a node that is up, with the symbols of its role. It returns the colour for text on the node.
func (rg *ringDrawing) drawUpNode(n *trace.Node, p Point, seat *SeatStatus) RGBA {
	role := rg.run.Role(n.Role)
	fill, ink := rg.nodeColours(n, seat)
	ink = rg.drawBody(n, p, fill, ink)
	switch {
	case seat.AwayLabel != "": // the role of a disconnected node is not shown
	case role.CollectsVotes:
		rg.drawTally(p, fill, ink, role.IsLeader, n.Tally)
	case role.IsLeader:
		// A leader is larger than the other nodes, so that it is easy to see from far away.
		rg.Circle(Style{Fill: fill}, p, rg.NodeRadius+arcGap+1.5)
		rg.Circle(Style{Stroke: fill, Width: 2.5}, p, rg.NodeRadius+outlineGap)
		rg.drawCrown(p, fill)
		if awaitsAcceptances, acceptors := rg.pendingAcceptances(n); awaitsAcceptances {
			rg.drawVotes(acceptors, p, ink)
		}
	}
	name, activity := rg.run.Name(n.ID), rg.activityText(n, role)
	if rg.scene.Simplified { // the disc shows the name, so the label shows the role
		name = rg.run.RoleName(n.Role)
		activity = strings.TrimPrefix(activity, name)
	}
	rg.drawNodeLabels(n.ID, p, seat, name, cmp.Or(seat.AwayLabel, activity), rg.Text)
	return ink
}

// drawDiscText writes the result of discText inside a node's disc.
func (rg *ringDrawing) drawDiscText(n *trace.Node, p Point, ink RGBA) {
	text, size := rg.discText(n)
	baseline := p.Y + size*.36
	if n.PromisedSlot > 0 && rg.NodeRadius >= 18 { // the ballot is for one slot only, so the slot is named below it
		baseline -= size * .3
		slot := rg.run.IndexWord() + " " + strconv.FormatUint(uint64(n.PromisedSlot), 10)
		slotSize := clamp(rg.NodeRadius*.3, 8, 11)
		rg.Label(Style{Fill: ink, FontSize: uint8(slotSize), Align: Middle}, p.X, baseline+slotSize+1, slot)
	}
	rg.Label(Style{Fill: ink, FontSize: uint8(size), Bold: true, Mono: true, Align: Middle}, p.X, baseline, text)
}

// drawBadges draws the small symbols on the edge of a node that is up.
func (rg *ringDrawing) drawBadges(n *trace.Node, p Point) {
	if !rg.isAnimated { // a moving picture prints the accepted value separately, above the timer arc
		rg.drawChip(n, p)
	}
	rg.drawJointHalfLabel(n.ID, p)
	if n.Pause.IsSet() {
		badge := polar(p, rg.NodeRadius+arcGap, -math.Pi/4)
		rg.Circle(Style{Fill: rg.Paper, Stroke: rg.Danger, Width: 1.5}, badge, 9)
		rg.drawPauseBars(badge, 8)
	}
	if n.Writing {
		rg.drawDisk(p)
	}
	if n.Lies != nil {
		rg.drawMask(p)
	}
}
