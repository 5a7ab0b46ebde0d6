package scene

import (
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// isMember reports whether a node is a member of the configuration in force, and its machine exists.
func (d *ring) isMember(id consensus.NodeID) bool {
	return d.members.Kind(id) != consensus.NonMember && !d.state.Removed.Has(id)
}

// downSymbolName returns the name of the symbol for a node that is down.
func (d *ring) downSymbolName(n *trace.Node) string {
	if d.state.Removed.Has(n.ID) {
		return "gone"
	}
	return "down"
}

// drawBody draws the shape of a node that is up, and returns the colour for text on it. A voter is a full disc, a learner
// a hollow one, a witness a diamond. A node outside the configuration is grey.
func (d *ring) drawBody(n *trace.Node, p Point, fill, ink RGBA) RGBA {
	switch kind := d.members.Kind(n.ID); {
	case kind == consensus.Voter || d.run.Role(n.Role).IsLeader:
		d.Circle(Style{Fill: fill}, p, d.NodeRadius)
	case kind == consensus.Witness:
		d.drawDiamond(Style{Fill: fill}, p, d.NodeRadius*1.1)
	case kind == consensus.Learner:
		d.Circle(Style{Fill: d.Paper, Stroke: fill, Width: 3}, p, d.NodeRadius-1.5)
		return d.Text
	default:
		d.Circle(Style{Fill: d.Faint}, p, d.NodeRadius)
		return d.Dim
	}
	return ink
}

// jointHalfName returns the half of a joint configuration in which a node votes: "old", "new", "both", or "".
func (d *ring) jointHalfName(id consensus.NodeID) string {
	switch inOld, inNew := d.members.Outgoing.Has(id), d.members.Voters.Has(id); {
	case inOld && inNew:
		return "both"
	case inOld:
		return "old"
	case inNew && d.members.IsJoint():
		return "new"
	}
	return ""
}

// drawJointHalfLabel labels a node with the half of a joint configuration in which it votes.
func (d *ring) drawJointHalfLabel(id consensus.NodeID, p Point) {
	word := d.jointHalfName(id)
	if word == "" {
		return
	}
	text, size := texts.Get("scene."+word), clamp(math.Round(d.NodeRadius*.4), 10, 12)
	width, y := textWidth(text, size, sansFont)+8, p.Y+d.NodeRadius+4
	border, ink := Style{Fill: d.Paper, Stroke: d.Text, Width: 1}, d.Text
	switch word {
	case "new":
		border.Fill, ink = d.Text, d.Paper
	case "old":
		border.DashOn, border.DashOff = 2, 2
	}
	d.Rect(border, p.X-width/2, y-size/2-1.5, width, size+3, size/2)
	d.Label(Style{Fill: ink, FontSize: uint8(size), Align: Middle}, p.X, y+size*.33, text)
}

// drawJointQuorums draws the two quorums of a joint configuration in a corner, one row each. A voter's dot is filled if the
// voter has the leader's last entry or, without a leader, if it has voted for the candidate with the most votes.
func (d *ring) drawJointQuorums() {
	if !d.members.IsJoint() {
		return
	}
	var supporters consensus.NodeSet
	for i := range d.state.Nodes {
		if n := &d.state.Nodes[i]; n.Up && d.run.Role(n.Role).CollectsVotes && n.Tally.Len() > supporters.Len() {
			supporters = n.Tally
		}
	}
	if _, id := d.run.Leader(d.state); id != consensus.None {
		leader := d.state.Node(id)
		supporters = view.NodesWithEntry(d.state, leader.At(leader.LastIndex()), leader.LastIndex())
	}
	step, corner := d.jointRowsLayout()
	fontSize := uint8(step * .72)
	for row, half := range [...]struct {
		key    string
		voters consensus.NodeSet
	}{{"scene.old", d.members.Outgoing}, {"scene.new", d.members.Voters}} {
		at := Point{corner.X, corner.Y + float64(row)*(step+2)}
		label := Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: fontSize + 1, Align: End}
		if 2*supporters.Intersect(half.voters).Len() <= half.voters.Len() {
			label.Fill = d.Danger
		}
		d.Label(label, at.X-step*.7, at.Y+step*.27, texts.Get(half.key)+" ≥"+strconv.Itoa(half.voters.Len()/2+1))
		for _, id := range half.voters.Members() {
			dot, ink := Style{Fill: d.Paper, Stroke: d.Dim, Width: 1}, d.Dim
			if supporters.Has(id) {
				dot.Fill, ink = d.Dim, d.Paper
			}
			d.Circle(dot, at, step/2-1)
			d.Label(Style{Fill: ink, FontSize: fontSize, Mono: true, Align: Middle}, at.X, at.Y+step*.25, strconv.Itoa(int(id)))
			at.X += step
		}
	}
}

// jointRowsLayout returns the distance between the voters in the rows of drawJointQuorums, and the centre of the first dot.
func (d *ring) jointRowsLayout() (step float64, firstDot Point) {
	step = clamp(d.W/40, 13, 18)
	return step, Point{d.W - step*float64(max(d.members.Voters.Len(), d.members.Outgoing.Len())), step}
}

// hasLease reports whether a node is an elected leader with a running timer, in a protocol that supports leases.
func (d *ring) hasLease(n *trace.Node) bool {
	_, hasTimer := d.run.ArcTimer(n)
	role := d.run.Role(n.Role)
	isElectedLeader := role.IsLeader && !role.CollectsVotes && !d.run.Protocol.Leaderless
	return hasTimer && isElectedLeader && d.run.Protocol.OptionFor(consensus.BoundsDrift) >= 0
}

// drawLease draws the remaining time of a leader's lease: as an arc, and as a time on the inner side of the node.
func (d *ring) drawLease(timer trace.Timer, p Point) {
	d.drawCountdown(Style{Stroke: d.Text, Width: 2.5, RoundEnds: true}, p, d.outerArcRadius(), remainingFraction(timer, d.now))
	text := texts.Get("scene.lease", "left", view.FormatMillis(timer.Due-d.now))
	outward := d.outwardDirection(p)
	at := p.sub(outward.times(d.NodeRadius + pickGap + 10))
	d.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 4, FontSize: 12, Align: Middle}, at.X-outward.X*textWidth(text, 12, sansFont)/2, at.Y+4, text)
}
