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

// downWord returns the name of the symbol for a node that is down.
func (d *ring) downWord(n *trace.Node) string {
	if d.state.Removed.Has(n.ID) {
		return "gone"
	}
	return "down"
}

// drawBody draws the shape of a node that is up, and returns the colour for text on it. A voter is a full disc, a learner
// a hollow one, a witness a diamond. A node outside the configuration is grey.
func (d *ring) drawBody(n *trace.Node, p Point, fill, ink RGBA) RGBA {
	switch kind := d.members.Kind(n.ID); {
	case kind == consensus.Voter || d.run.Role(n.Role).Leads:
		d.Circle(Style{Fill: fill}, p, d.R)
	case kind == consensus.Witness:
		d.diamond(Style{Fill: fill}, p, d.R*1.1)
	case kind == consensus.Learner:
		d.Circle(Style{Fill: d.Paper, Stroke: fill, Width: 3}, p, d.R-1.5)
		return d.Text
	default:
		d.Circle(Style{Fill: d.Faint}, p, d.R)
		return d.Dim
	}
	return ink
}

// halfWord says in which half of a joint configuration a node votes: "old", "new", "both", or "".
func (d *ring) halfWord(id consensus.NodeID) string {
	switch old, next := d.members.Outgoing.Has(id), d.members.Voters.Has(id); {
	case old && next:
		return "both"
	case old:
		return "old"
	case next && d.members.Joint():
		return "new"
	}
	return ""
}

// drawHalfLabel labels a node with the half of a joint configuration in which it votes.
func (d *ring) drawHalfLabel(id consensus.NodeID, p Point) {
	word := d.halfWord(id)
	if word == "" {
		return
	}
	text, size := texts.Get("scene."+word), clamp(math.Round(d.R*.4), 10, 12)
	width, y := textWidth(text, size, false)+8, p.Y+d.R+4
	border, ink := Style{Fill: d.Paper, Stroke: d.Text, Width: 1}, d.Text
	if word == "new" {
		border.Fill, ink = d.Text, d.Paper
	} else if word == "old" {
		border.DashOn, border.DashOff = 2, 2
	}
	d.Rect(border, p.X-width/2, y-size/2-1.5, width, size+3, size/2)
	d.Label(Style{Fill: ink, Size: uint8(size), Align: Middle}, p.X, y+size*.33, text)
}

// drawJointQuorums draws the two quorums of a joint configuration in a corner, one row each. A voter's dot is filled if it
// has the leader's last entry. Without a leader, the dot is filled if it has voted for the candidate with the most votes.
func (d *ring) drawJointQuorums() {
	if !d.members.Joint() {
		return
	}
	var have consensus.NodeSet
	for i := range d.state.Nodes {
		if n := &d.state.Nodes[i]; n.Up && d.run.Role(n.Role).Seeks && n.Tally.Len() > have.Len() {
			have = n.Tally
		}
	}
	if _, id := d.run.Leader(d.state); id != consensus.None {
		leader := d.state.Node(id)
		have = view.Holders(d.state, leader.At(leader.Last()), leader.Last())
	}
	step, corner := d.jointBox()
	size := uint8(step * .72)
	for row, half := range [...]struct {
		key    string
		voters consensus.NodeSet
	}{{"scene.old", d.members.Outgoing}, {"scene.new", d.members.Voters}} {
		at := Point{corner.X, corner.Y + float64(row)*(step+2)}
		label := Style{Fill: d.Text, Stroke: d.Paper, Width: 3, Size: size + 1, Align: End}
		if 2*have.Intersect(half.voters).Len() <= half.voters.Len() {
			label.Fill = d.Danger
		}
		d.Label(label, at.X-step*.7, at.Y+step*.27, texts.Get(half.key)+" ≥"+strconv.Itoa(half.voters.Len()/2+1))
		for _, id := range half.voters.Members() {
			pip, ink := Style{Fill: d.Paper, Stroke: d.Dim, Width: 1}, d.Dim
			if have.Has(id) {
				pip.Fill, ink = d.Dim, d.Paper
			}
			d.Circle(pip, at, step/2-1)
			d.Label(Style{Fill: ink, Size: size, Mono: true, Align: Middle}, at.X, at.Y+step*.25, strconv.Itoa(int(id)))
			at.X += step
		}
	}
}

// jointBox returns the distance between the voters in the rows of drawJointQuorums, and the centre of the first.
func (d *ring) jointBox() (step float64, first Point) {
	step = clamp(d.W/40, 13, 18)
	return step, Point{d.W - step*float64(max(d.members.Voters.Len(), d.members.Outgoing.Len())), step}
}

// hasLease reports whether a node leads and has a timer with an arc. For an elected leader, that is a lease.
func (d *ring) hasLease(n *trace.Node) bool {
	_, runs := d.run.ArcTimer(n)
	role := d.run.Role(n.Role)
	return runs && role.Leads && !role.Seeks && !d.run.Protocol.Leaderless && d.run.Protocol.OptionFor(consensus.BoundsDrift) >= 0
}

// drawLease draws what is left of a leader's lease: as an arc, and as a time on the inner side of the node.
func (d *ring) drawLease(timer trace.Timer, p Point) {
	d.drawCountdown(Style{Stroke: d.Text, Width: 2.5, Round: true}, p, d.R+ringGap+4, remaining(timer, d.t))
	text := texts.Get("scene.lease", "left", view.FormatMillis(timer.Due-d.t))
	u := d.outward(p)
	at := p.sub(u.times(d.R + pickGap + 10))
	d.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 4, Size: 12, Align: Middle}, at.X-u.X*textWidth(text, 12, false)/2, at.Y+4, text)
}
