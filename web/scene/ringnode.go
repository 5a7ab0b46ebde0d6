package scene

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// roleAttribute returns the role for tests and style sheets.
func roleAttribute(n *trace.Node, role consensus.RoleInfo) string {
	if !n.Up {
		return "down"
	}
	return role.Name
}

// nodeMark returns the Mark of a node, or the zero Mark outside live rooms.
func (d *ring) nodeMark(id consensus.NodeID) (m Mark) {
	if i := int(id) - 1; i >= 0 && i < len(d.marks) {
		m = d.marks[i]
	}
	return m
}

// boolAttribute returns the value of a boolean data attribute: "yes" or "".
func boolAttribute(on bool) string {
	if on {
		return "yes"
	}
	return ""
}

// drawHalo marks the node that is selected, focused or under the pointer.
func (d *ring) drawHalo(id consensus.NodeID, p Point) {
	switch {
	case d.scene.Selected.Node == id && d.scene.Selected.Message == 0:
		d.Circle(Style{Stroke: d.Accent, Width: 2, Fill: d.Accent.withAlpha(.08)}, p, d.NodeRadius+pickGap)
	case d.focusedNode == id:
		d.Circle(Style{Stroke: d.Accent, Width: 2, DashOn: 2, DashOff: 3}, p, d.NodeRadius+pickGap)
	case d.scene.Hover.Node == id && d.scene.Hover.Message == 0:
		d.Circle(Style{Stroke: d.Accent.withAlpha(.5), Width: 1.5}, p, d.NodeRadius+pickGap)
	}
}

// drawCrown draws the symbol of a leader, at twelve o'clock.
func (d *ring) drawCrown(p Point, fill RGBA) {
	w := clamp(d.NodeRadius*.4, 7, 12)
	h, x, y := w, p.X, p.Y-d.NodeRadius-ringGap
	points := []Point{
		{x - w, y}, {x - w*1.15, y - h*1.05}, {x - w*.5, y - h*.5}, // the left side
		{x, y - h*1.4},                                             // the tip
		{x + w*.5, y - h*.5}, {x + w*1.15, y - h*1.05}, {x + w, y}, // the right side
	}
	d.Poly(Style{Fill: fill, Stroke: d.Paper, Width: 2.5, RoundEnds: true}, closedPoly, points...)
	d.Poly(Style{Fill: fill}, closedPoly, points...)
}

// drawTally draws a ring around a node that waits for answers, and marks the nodes that have answered. The ring is dashed
// while the node asks for votes or promises, and solid while it asks for acceptances.
func (d *ring) drawTally(p Point, fill, ink RGBA, solid bool, answeredBy consensus.NodeSet) {
	s := Style{Stroke: fill, Width: 1.75, DashOn: 3, DashOff: 4}
	if solid {
		s.DashOn = 0
	}
	d.Circle(s, p, d.NodeRadius+ringGap)
	d.drawVotes(answeredBy, p, ink)
}

// discText returns the text inside a node's disc, which is its term, and the size of the text.
func (d *ring) discText(n *trace.Node) (text string, size float64) {
	term := n.Term
	text, size = d.run.Protocol.TermText(term), clamp(math.Round(d.NodeRadius*.78), 11, 28)
	if d.scene.Simplified {
		return d.run.Name(n.ID), clamp(math.Round(d.NodeRadius*.7), 11, 24)
	}
	if term == 0 && d.run.LacksRoles() {
		return "", size
	}
	if len(text) > 3 && d.NodeRadius < 15 {
		text = d.run.Protocol.ShortTermText(term)
	}
	if len(text) > 2 {
		size = clamp(size*2/float64(len(text))+2, 8, size)
	}
	return text, size
}

// voteDotsOffset is the distance of the vote dots from the centre of a node, as a share of its radius.
const voteDotsOffset = .76

// drawVotes draws a dot for each node inside the disc, in the direction of that node. The dot is full
// if the node has granted its vote.
func (d *ring) drawVotes(granted consensus.NodeSet, p Point, ink RGBA) {
	radius := clamp(d.NodeRadius*.095, 1.4, 3)
	full := Style{Fill: ink}
	missing := Style{Stroke: ink.withAlpha(.45), Width: 1}
	for i := range d.Nodes {
		at := polar(p, d.NodeRadius*voteDotsOffset, d.nodeAngle(i, len(d.Nodes)))
		if granted.Has(consensus.NodeID(i + 1)) {
			d.Circle(full, at, radius)
		} else {
			d.Circle(missing, at, radius-.5)
		}
	}
}

// drawDisk draws the symbol of a node that waits for its disk.
func (d *ring) drawDisk(p Point) {
	at := polar(p, d.NodeRadius+arcGap, math.Pi/4)
	w, h := clamp(d.NodeRadius*.24, 4, 7), clamp(d.NodeRadius*.2, 3.5, 6)
	body := Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}
	d.Rect(body, at.X-w, at.Y-h, 2*w, 2*h, h*.7)
	d.Line(Style{Stroke: d.Text, Width: 1.5}, at.X-w, at.Y-h*.2, at.X+w, at.Y-h*.2)
}

// drawHaloAndTimer draws what surrounds a node: the halo of the selected node, and the arc of its timer.
// Both are on the canvas because the arc changes all the time; the elements change only when
// something happens.
func (d *ring) drawHaloAndTimer(n *trace.Node, p Point) {
	d.drawHalo(n.ID, p)
	if !n.Up {
		return
	}
	d.Circle(Style{Stroke: d.Faint, Width: 3}, p, d.NodeRadius+arcGap)
	timer, hasTimer := d.run.ArcTimer(n)
	switch {
	case d.withoutArcs: // a moving picture prints the arcs separately
	case n.Pause.Running():
		d.drawPauseArc(n.Pause, p, d.outerArcRadius())
	case d.hasLease(n):
		d.drawLease(timer, p)
	case hasTimer && n.Members.Kind(n.ID) == consensus.Voter: // only voters start elections
		if left := remainingFraction(timer, d.now); left > visibleArcMin {
			mark := d.nodeMark(n.ID)
			fill, _ := d.nodeColours(n, &mark)
			d.drawCountdown(Style{Stroke: fill, Width: 3, RoundEnds: true}, p, d.NodeRadius+arcGap, left)
		}
	}
}

// outerArcRadius returns the radius of the arc that shows a pause or a lease.
func (d *ring) outerArcRadius() float64 { return d.NodeRadius + ringGap + 4 }

// nodeColours returns the colour of a node and of the text on it. The node is pale while it is paused, or while
// its tab is disconnected.
func (d *ring) nodeColours(n *trace.Node, m *Mark) (fill, ink RGBA) {
	fill, ink = d.termColours(n.Term)
	if m.AwayLabel != "" || n.Pause.Running() {
		return fill.withAlpha(.35), d.Text
	}
	return fill, ink
}

// drawNode draws one node with its labels.
func (d *ring) drawNode(n *trace.Node, p Point) {
	if n.BootCount == 0 && !d.state.Founders.Has(n.ID) { // the machine is added later
		return
	}
	role, mark := d.run.Role(n.Role), d.nodeMark(n.ID)
	attributes := []string{
		"data-testid", "node-" + strconv.Itoa(int(n.ID)), "data-node", strconv.Itoa(int(n.ID)),
		"data-role", roleAttribute(n, role), "data-term", d.run.TermText(n.Term),
		"role", "button", "tabindex", "0", "aria-label", d.describeNode(n, role), "style", "cursor:pointer;outline:none",
		"data-own", boolAttribute(mark.IsLocal), "data-away", mark.AwayLabel,
	}
	if d.marks == nil { // only a live room has data-own and data-away
		const liveRoomStrings = 4 // two names and two values
		attributes = attributes[:len(attributes)-liveRoomStrings]
	}
	d.Group(attributes...)
	d.drawHitArea(p, max(d.NodeRadius+arcGap, fingerRadius))
	if !n.Up {
		d.drawDownNode(n, p, &mark)
		d.Ungroup()
		return
	}
	ink := d.drawUpNode(n, p, &mark)
	d.Ungroup()

	// The numbers are hidden from assistive technology, so that voice control finds the node by its name alone.
	d.Group("aria-hidden", "true", "style", "pointer-events:none")
	d.drawDiscText(n, p, ink)
	d.drawBadges(n, p)
	d.Ungroup()
}

// drawDownNode draws a node that has not started yet, has crashed, or was removed.
func (d *ring) drawDownNode(n *trace.Node, p Point, mark *Mark) {
	if !d.state.Removed.Has(n.ID) {
		d.Circle(Style{Fill: d.Paper, Stroke: d.Dim, Width: 1.5, DashOn: 4, DashOff: 4}, p, d.NodeRadius)
	}
	if d.scene.Cursor.Events == 0 { // the run has not begun
		d.drawNodeLabels(n.ID, p, mark, d.run.Name(n.ID), cmp.Or(mark.GoneLabel, texts.Get("scene.idle")), d.Text)
		return
	}
	d.Cross(Style{Stroke: d.Dim, Width: 2.5, RoundEnds: true}, p, d.NodeRadius*.32)
	d.drawNodeLabels(n.ID, p, mark, d.run.Name(n.ID), cmp.Or(mark.GoneLabel, texts.Get("scene."+d.downSymbolName(n))), d.Dim)
	d.drawJointHalfLabel(n.ID, p)
}

// drawUpNode draws a node that is up, with the symbols of its role. It returns the colour for text on the node.
func (d *ring) drawUpNode(n *trace.Node, p Point, mark *Mark) RGBA {
	role := d.run.Role(n.Role)
	fill, ink := d.nodeColours(n, mark)
	ink = d.drawBody(n, p, fill, ink)
	switch {
	case mark.AwayLabel != "": // the role of a disconnected node is not shown
	case role.CollectsVotes:
		d.drawTally(p, fill, ink, role.IsLeader, n.Tally)
	case role.IsLeader:
		// A leader is larger than the other nodes, so that it is easy to see from far away.
		d.Circle(Style{Fill: fill}, p, d.NodeRadius+arcGap+1.5)
		d.Circle(Style{Stroke: fill, Width: 2.5}, p, d.NodeRadius+ringGap)
		d.drawCrown(p, fill)
		if awaitsAcceptances, acceptors := d.pendingAcceptances(n); awaitsAcceptances {
			d.drawVotes(acceptors, p, ink)
		}
	}
	name, activity := d.run.Name(n.ID), d.activityText(n, role)
	if d.scene.Simplified { // the disc shows the name, so the label shows the role
		name = d.run.RoleName(n.Role)
		activity = strings.TrimPrefix(activity, name)
	}
	d.drawNodeLabels(n.ID, p, mark, name, cmp.Or(mark.AwayLabel, activity), d.Text)
	return ink
}

// drawDiscText writes the term inside a node's disc.
func (d *ring) drawDiscText(n *trace.Node, p Point, ink RGBA) {
	text, size := d.discText(n)
	baseline := p.Y + size*.36
	if n.PromisedSlot > 0 && d.NodeRadius >= 18 { // the ballot is for one slot only, so the slot is named below it
		baseline -= size * .3
		slot, slotSize := d.run.IndexWord()+" "+strconv.FormatUint(uint64(n.PromisedSlot), 10), clamp(d.NodeRadius*.3, 8, 11)
		d.Label(Style{Fill: ink, FontSize: uint8(slotSize), Align: Middle}, p.X, baseline+slotSize+1, slot)
	}
	d.Label(Style{Fill: ink, FontSize: uint8(size), Bold: true, Mono: true, Align: Middle}, p.X, baseline, text)
}

// drawBadges draws the small symbols on the edge of a node that is up.
func (d *ring) drawBadges(n *trace.Node, p Point) {
	if !d.withoutArcs { // the chip lies on the arc
		d.drawChip(n, p)
	}
	d.drawJointHalfLabel(n.ID, p)
	if n.Pause.Running() {
		badge := polar(p, d.NodeRadius+arcGap, -math.Pi/4)
		d.Circle(Style{Fill: d.Paper, Stroke: d.Danger, Width: 1.5}, badge, 9)
		d.drawPauseBars(badge, 8)
	}
	if n.Writing {
		d.drawDisk(p)
	}
	if n.Lies != nil {
		d.drawMask(p)
	}
}
