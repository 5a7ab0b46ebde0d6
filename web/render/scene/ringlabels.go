package scene

import (
	"math"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// activityText returns the text below the name of a node that is up: its role or its current activity.
func (rg *ringDrawing) activityText(n *trace.Node, role consensus.RoleInfo) string {
	awaitsAcceptances, _ := rg.pendingAcceptances(n)
	switch membership := rg.run.MembershipSymbol(rg.state, n); {
	case n.Pause.IsSet():
		return rg.run.Lang.Get("scene.paused")
	case role.CollectsVotes || awaitsAcceptances:
		return rg.run.RoleName(n.Role) + " " + rg.tallyText(n, role)
	case membership != "" && !role.IsLeader:
		label, _ := rg.run.Symbol(membership)
		return label
	case !role.IsLeader && n.Vote != consensus.None && n.Leader == consensus.None:
		return rg.run.Lang.Get("scene.voted") + " " + rg.run.Name(n.Vote)
	}
	return rg.run.RoleName(n.Role)
}

// describeNode describes a node in words, for screen readers. It begins with the visible labels in their order, so that
// users of voice control can say what they see.
func (rg *ringDrawing) describeNode(n *trace.Node, role consensus.RoleInfo) string {
	seat := rg.seatStatus(n.ID)
	description := rg.run.Lang.Clauses(rg.run.Name(n.ID), seat.PersonName, seat.AwayLabel, seat.GoneLabel)
	if !n.Up {
		switch {
		case rg.scene.Cursor.Events > 0:
			return rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene."+rg.downSymbolName(n)))
		case seat.GoneLabel == "":
			return rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene.idle"))
		}
		return description
	}
	roleName, activity := rg.run.RoleName(n.Role), rg.activityText(n, role)
	switch {
	case strings.HasPrefix(activity, roleName):
		description = rg.run.Lang.Clauses(description, activity)
	case rg.scene.Simplified:
		description = rg.run.Lang.Clauses(description, roleName, activity)
	default:
		description = rg.run.Lang.Clauses(description, activity, roleName)
	}
	description = rg.run.Lang.Clauses(description, rg.run.TermWord()+" "+rg.run.TermText(n.Term))
	if text, chosen := rg.acceptedValue(n); text != "" && chosen {
		description = rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene.chosen")+" "+text)
	} else if text != "" {
		description = rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene.accepted")+" "+text)
	}
	if half := rg.jointHalfName(n.ID); half != "" {
		description = rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene."+half))
	}
	if n.Writing {
		description = rg.run.Lang.Clauses(description, rg.run.Lang.Get("scene.writes"))
	}
	return rg.run.Lang.Clauses(description, rg.overrides.Labels[view.NetworkLink{n.ID}]...)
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

// appendPersonName adds the name of the person who runs a node to the node's name, as far as it fits into a width.
// Only labelsBeside has space for all people; other labellings name only the person at this tab.
func (rg *ringDrawing) appendPersonName(name string, seat *SeatStatus, width float64, size uint8) string {
	person := fitName(seat.PersonName, min(width, 140)-textWidth(name+" · ", float64(size), sansFont), size)
	showsPerson := rg.labelling == labelsBeside || seat.IsLocal
	if person == "" || !showsPerson {
		return name
	}
	return name + " · " + person
}

// tallyText returns how many of the required votes or acceptances a node has, such as "2/3". In a joint
// configuration, it counts the old and the new voters separately.
func (rg *ringDrawing) tallyText(n *trace.Node, role consensus.RoleInfo) string {
	q := rg.run.QuorumsOf(rg.state, n.Members)
	if q.IsJoint() {
		tallyAmong := func(voters consensus.NodeSet) string {
			return strconv.Itoa(n.Tally.Intersect(voters).Len()) + "/" + strconv.Itoa(voters.Len()/2+1)
		}
		return tallyAmong(q.Outgoing) + " " + tallyAmong(q.Acceptors)
	}
	have, need := n.Tally.Len(), q.ElectionSize
	if role.IsLeader {
		need = q.DecisionSize
		if _, acceptors := rg.pendingAcceptances(n); !role.CollectsVotes {
			have = acceptors.Len()
		}
	}
	return strconv.Itoa(have) + "/" + strconv.Itoa(need)
}

// outwardDirection returns the direction from the centre of the ring to a node.
func (rg *ringDrawing) outwardDirection(p Point) Point {
	u := p.sub(rg.Centre)
	if u.length() < 1 {
		return Point{0, 1}
	}
	return Point{u.X / rg.RadiusX, u.Y / rg.RadiusY}.unit()
}

// crowdedNodesMin is the number of nodes from which a small ring is crowded. Then the names of the top and bottom nodes do
// not fit beside them.
const crowdedNodesMin = 8

// drawNodeLabels writes the labels of a node outside the ring: its name, the person who runs it, its role and its
// special settings.
func (rg *ringDrawing) drawNodeLabels(id consensus.NodeID, p Point, seat *SeatStatus, name, activity string, ink RGBA) {
	outward := rg.outwardDirection(p)
	labels := nodeLabels{
		name: name, activity: activity, seat: *seat, notes: rg.overrides.Labels[view.NetworkLink{id}],
		nameStyle:   Style{Fill: ink, Stroke: rg.Paper, Width: 4, FontSize: 14, Bold: true, Align: Middle},
		detailStyle: Style{Fill: rg.Dim, Stroke: rg.Paper, Width: 4, FontSize: 12, Align: Middle},
	}
	isTop := outward.Y <= -.9
	isTopOrBottom := math.Abs(outward.X) < .1
	switch {
	case rg.labelling == labelsNameBelow && !isTop: // the name of the top node is written beside it
		labels.nameStyle.FontSize = 11
		rg.Label(labels.nameStyle, p.X+6*outward.X, p.Y+rg.NodeRadius+haloGap+4, name)
	case rg.labelling == labelsStacked:
		rg.drawStackedLabels(labels, p, outward)
	case rg.labelling == labelsNameOnly && len(rg.Nodes) >= crowdedNodesMin && isTopOrBottom:
		rg.drawCrowdedLabels(labels, p, outward)
	default:
		rg.drawSideLabels(labels, p, outward)
	}
}

// nodeLabels holds the texts around one node, and their styles.
type nodeLabels struct {
	name, activity         string
	seat                   SeatStatus
	notes                  []string
	nameStyle, detailStyle Style
}

// drawStackedLabels writes the name and the activity above or below the node at p.
func (rg *ringDrawing) drawStackedLabels(l nodeLabels, p, outward Point) {
	l.nameStyle.FontSize, l.detailStyle.FontSize = 13, 11
	name := rg.appendPersonName(l.name, &l.seat, 100, l.nameStyle.FontSize)
	halfWidth := max(textWidth(l.activity, 11, sansFont), textWidth(name, 13, sansFont), 20) / 2
	x := clamp(p.X+16*outward.X, halfWidth+2, rg.W-halfWidth-2)
	y := p.Y + rg.NodeRadius + haloGap + 11
	if outward.Y < .1 {
		y = p.Y - rg.NodeRadius - crownGap - 15
	}
	rg.Label(l.nameStyle, x, y, name)
	rg.Label(l.detailStyle, x, y+13, l.activity)
	rg.drawNotes(l.notes, Point{x + 14, y}, Start, -noteHeight) // beside the name, because there is no space above or below
}

// drawCrowdedLabels writes the name above or below the node at p, because its neighbours leave no space beside it.
func (rg *ringDrawing) drawCrowdedLabels(l nodeLabels, p, outward Point) {
	at := Point{p.X - 8, p.Y + rg.NodeRadius + haloGap + 8}
	if outward.Y < 0 {
		at = Point{p.X + 12, p.Y - rg.NodeRadius - 14} // beside the crown
	}
	l.nameStyle.FontSize, l.nameStyle.Align = 12, Start
	name := rg.appendPersonName(l.name, &l.seat, rg.W-at.X-4, l.nameStyle.FontSize)
	rg.Label(l.nameStyle, at.X, at.Y, name)
	rg.drawNotes(l.notes, Point{at.X + textWidth(name, 12, sansFont) + 8, at.Y}, Start, noteHeight)
}

// drawSideLabels writes the labels to the left or right of the node at p. A single label that would leave the surface
// there is written below the node.
func (rg *ringDrawing) drawSideLabels(l nodeLabels, p, outward Point) {
	gap := haloGap - 2.
	if rg.labelling == labelsBeside {
		gap = labelGap
	}
	at, align := rg.labelAnchor(p, outward, gap)
	l.nameStyle.Align, l.detailStyle.Align = align, align
	widthMax := rg.W - at.X - 4 // up to the edge of the surface
	if align == End {
		widthMax = at.X - 4
	}
	switch rg.labelling {
	case labelsNameOnly, labelsNameBelow:
		l.nameStyle.FontSize = 12
		if width := textWidth(l.name, 12, sansFont) * boldWidthFactor; width > widthMax+4 { // l.name may be a long role
			at = Point{clamp(p.X, width/2+2, rg.W-width/2-2), p.Y + rg.NodeRadius + haloGap + 4}
			l.nameStyle.Align, align = Middle, Middle
		}
		rg.Label(l.nameStyle, at.X, at.Y+4, rg.appendPersonName(l.name, &l.seat, widthMax, l.nameStyle.FontSize))
		at.Y -= 10 // there is no second line
	case labelsWithPeople:
		l.detailStyle.Fill = l.nameStyle.Fill
		rg.Label(l.nameStyle, at.X, at.Y-2, l.name)
		rg.Label(l.detailStyle, at.X, at.Y+12, fitName(l.seat.PersonName, widthMax, l.detailStyle.FontSize))
	default:
		rg.Label(l.nameStyle, at.X, at.Y-2, rg.appendPersonName(l.name, &l.seat, widthMax, l.nameStyle.FontSize))
		rg.Label(l.detailStyle, at.X, at.Y+13, l.activity)
	}
	rg.drawNotes(l.notes, Point{at.X, at.Y + 14 + noteHeight}, align, noteHeight)
}

// labelAnchor returns where a node's name begins or ends: to the left or right of the node, so that the
// ring can take all the height. The name of the top node is on its right.
func (rg *ringDrawing) labelAnchor(p, outward Point, gap float64) (Point, Align) {
	at := Point{p.X + rg.NodeRadius + gap, p.Y + outward.Y*rg.NodeRadius*.6}
	if outward.X < -.1 {
		at.X = p.X - rg.NodeRadius - gap
		return at, End
	}
	return at, Start
}
