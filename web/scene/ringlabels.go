package scene

import (
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// activityText returns the text below the name of a node that is up: its role or its current activity.
func (d *ring) activityText(n *trace.Node, role consensus.RoleInfo) string {
	awaitsAcceptances, _ := d.pendingAcceptances(n)
	switch standing := d.run.MembershipSymbol(d.state, n); {
	case n.Pause.Running():
		return texts.Get("scene.paused")
	case role.CollectsVotes || awaitsAcceptances:
		return d.run.RoleName(n.Role) + " " + d.tallyText(n, role)
	case standing != "" && !role.IsLeader:
		label, _ := d.run.Symbol(standing)
		return label
	case !role.IsLeader && n.Vote != consensus.None && n.Leader == consensus.None:
		return texts.Get("scene.voted") + " " + d.run.Name(n.Vote)
	}
	return d.run.RoleName(n.Role)
}

// describeNode describes a node in words, for screen readers. It begins with the visible labels in their order, so that
// users of voice control can say what they see.
func (d *ring) describeNode(n *trace.Node, role consensus.RoleInfo) string {
	mark := d.nodeMark(n.ID)
	description := texts.Clauses(d.run.Name(n.ID), mark.PersonName, mark.AwayLabel, mark.GoneLabel)
	if !n.Up {
		switch {
		case d.scene.Cursor.Events > 0:
			return texts.Clauses(description, texts.Get("scene."+d.downSymbolName(n)))
		case mark.GoneLabel == "":
			return texts.Clauses(description, texts.Get("scene.idle"))
		}
		return description
	}
	name, activity := d.run.RoleName(n.Role), d.activityText(n, role)
	switch {
	case strings.HasPrefix(activity, name):
		description = texts.Clauses(description, activity)
	case d.scene.Simplified:
		description = texts.Clauses(description, name, activity)
	default:
		description = texts.Clauses(description, activity, name)
	}
	description = texts.Clauses(description, d.run.TermWord()+" "+d.run.TermText(n.Term))
	if text, chosen := d.acceptedValue(n); text != "" && chosen {
		description = texts.Clauses(description, texts.Get("scene.chosen")+" "+text)
	} else if text != "" {
		description = texts.Clauses(description, texts.Get("scene.accepted")+" "+text)
	}
	if half := d.jointHalfName(n.ID); half != "" {
		description = texts.Clauses(description, texts.Get("scene."+half))
	}
	if n.Writing {
		description = texts.Clauses(description, texts.Get("scene.writes"))
	}
	return texts.Clauses(description, d.uneven.Labels[view.Link{n.ID}]...)
}

// fitName shortens the name of a person to a width: first to its first word, then with an ellipsis.
func fitName(name string, width float64, size uint8) string {
	if textWidth(name, float64(size), monoFont) > width {
		if end := strings.IndexAny(name, " -"); end > 0 {
			name = name[:end]
		}
	}
	return shorten(name, width, float64(size), monoFont)
}

// appendPersonName adds the name of the person who runs a node to the node's name, as far as it fits into a width. When
// space is short, it does so only for the node of this tab.
func (d *ring) appendPersonName(name string, m *Mark, width float64, size uint8) string {
	person := fitName(m.PersonName, min(width, 140)-textWidth(name+" · ", float64(size), sansFont), size)
	if person == "" || d.labels != labelsBeside && !m.IsLocal {
		return name
	}
	return name + " · " + person
}

// tallyText returns how many of the required answers a node has: "2/3". In a joint configuration, it
// counts the old and the new voters.
func (d *ring) tallyText(n *trace.Node, role consensus.RoleInfo) string {
	q := d.run.QuorumsOf(d.state, n.Members)
	if q.IsJoint() {
		tallyAmong := func(voters consensus.NodeSet) string {
			return strconv.Itoa(n.Tally.Intersect(voters).Len()) + "/" + strconv.Itoa(voters.Len()/2+1)
		}
		return tallyAmong(q.Outgoing) + " " + tallyAmong(q.Acceptors)
	}
	have, need := n.Tally.Len(), q.ElectionSize
	if role.IsLeader {
		need = q.DecisionSize
		if _, acceptors := d.pendingAcceptances(n); !role.CollectsVotes {
			have = acceptors.Len()
		}
	}
	return strconv.Itoa(have) + "/" + strconv.Itoa(need)
}

// outwardDirection returns the direction from the centre of the ring to a node.
func (d *ring) outwardDirection(p Point) Point {
	u := p.sub(d.Centre)
	if u.length() < 1 {
		return Point{0, 1}
	}
	return Point{u.X / d.RadiusX, u.Y / d.RadiusY}.unit()
}

// crowdedNodesMin is the number of nodes from which a small ring is crowded. Then the names of the top and bottom nodes do
// not fit beside them.
const crowdedNodesMin = 8

// drawNodeLabels writes the labels of a node outside the ring: its name, the person who runs it, its role and its
// special settings.
func (d *ring) drawNodeLabels(id consensus.NodeID, p Point, mark *Mark, name, activity string, ink RGBA) {
	outward, notes := d.outwardDirection(p), d.uneven.Labels[view.Link{id}]
	nameStyle := Style{Fill: ink, Stroke: d.Paper, Width: 4, FontSize: 14, Bold: true, Align: Middle}
	detailStyle := Style{Fill: d.Dim, Stroke: d.Paper, Width: 4, FontSize: 12, Align: Middle}
	isTop := outward.Y <= -.9
	if d.labels == labelsNameBelow && !isTop { // the name of the top node is written beside it
		nameStyle.FontSize = 11
		d.Label(nameStyle, p.X+6*outward.X, p.Y+d.NodeRadius+pickGap+4, name)
		return
	}
	if d.labels == labelsStacked {
		nameStyle.FontSize, detailStyle.FontSize = 13, 11
		name = d.appendPersonName(name, mark, 100, nameStyle.FontSize)
		halfWidth := max(textWidth(activity, 11, sansFont), textWidth(name, 13, sansFont), 20) / 2
		x := clamp(p.X+16*outward.X, halfWidth+2, d.W-halfWidth-2)
		y := p.Y + d.NodeRadius + pickGap + 11
		if outward.Y < .1 {
			y = p.Y - d.NodeRadius - crownGap - 15
		}
		d.Label(nameStyle, x, y, name)
		d.Label(detailStyle, x, y+13, activity)
		d.drawNotes(notes, Point{x + 14, y}, Start, -noteHeight) // beside the name, because there is no space above or below
		return
	}
	isTopOrBottom := math.Abs(outward.X) < .1
	if d.labels == labelsNameOnly && len(d.Nodes) >= crowdedNodesMin && isTopOrBottom { // its neighbours leave no space beside it
		at := Point{p.X - 8, p.Y + d.NodeRadius + pickGap + 8}
		if outward.Y < 0 {
			at = Point{p.X + 12, p.Y - d.NodeRadius - 14} // beside the crown
		}
		nameStyle.FontSize, nameStyle.Align = 12, Start
		name = d.appendPersonName(name, mark, d.W-at.X-4, nameStyle.FontSize)
		d.Label(nameStyle, at.X, at.Y, name)
		d.drawNotes(notes, Point{at.X + textWidth(name, 12, sansFont) + 8, at.Y}, Start, noteHeight)
		return
	}
	gap := pickGap - 2.
	if d.labels == labelsBeside {
		gap = labelGap
	}
	at, align := d.labelAnchor(p, outward, gap)
	nameStyle.Align, detailStyle.Align = align, align
	widthMax := d.W - at.X - 4 // up to the edge of the surface
	if align == End {
		widthMax = at.X - 4
	}
	switch d.labels {
	case labelsNameOnly, labelsNameBelow:
		nameStyle.FontSize = 12
		d.Label(nameStyle, at.X, at.Y+4, d.appendPersonName(name, mark, widthMax, nameStyle.FontSize))
		at.Y -= 10 // there is no second line
	case labelsWithPeople:
		detailStyle.Fill = ink
		d.Label(nameStyle, at.X, at.Y-2, name)
		d.Label(detailStyle, at.X, at.Y+12, fitName(mark.PersonName, widthMax, detailStyle.FontSize))
	default:
		d.Label(nameStyle, at.X, at.Y-2, d.appendPersonName(name, mark, widthMax, nameStyle.FontSize))
		d.Label(detailStyle, at.X, at.Y+13, activity)
	}
	d.drawNotes(notes, Point{at.X, at.Y + 14 + noteHeight}, align, noteHeight)
}

// labelAnchor returns where a node's name begins or ends: to the left or right of the node, so that the
// ring can take all the height. The name of the top node is on its right.
func (d *ring) labelAnchor(p, outward Point, gap float64) (Point, Align) {
	at := Point{p.X + d.NodeRadius + gap, p.Y + outward.Y*d.NodeRadius*.6}
	if outward.X < -.1 {
		at.X = p.X - d.NodeRadius - gap
		return at, End
	}
	return at, Start
}
