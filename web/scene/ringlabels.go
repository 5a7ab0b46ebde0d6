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

// activity says what a node that is up does. The text is written below the node's name.
func (d *ring) activity(n *trace.Node, role consensus.RoleInfo) string {
	open, _ := d.openAcceptances(n)
	switch standing := d.run.Standing(d.state, n); {
	case n.Pause.Running():
		return texts.Get("scene.paused")
	case role.Seeks || open:
		return d.run.RoleName(n.Role) + " " + d.tallyText(n, role)
	case standing != "" && !role.Leads:
		label, _ := d.run.Symbol(standing)
		return label
	case !role.Leads && n.Vote != consensus.None && n.Leader == consensus.None:
		return texts.Get("scene.voted") + " " + d.run.Name(n.Vote)
	}
	return d.run.RoleName(n.Role)
}

// describe describes a node in words, for screen readers. It begins with the visible labels in their order, so that
// users of voice control can say what they see.
func (d *ring) describe(n *trace.Node, role consensus.RoleInfo) string {
	mark := d.mark(n.ID)
	s := texts.Clauses(d.run.Name(n.ID), mark.Who, mark.Away, mark.Gone)
	if !n.Up {
		switch {
		case d.scene.Cursor.Events > 0:
			return texts.Clauses(s, texts.Get("scene."+d.downWord(n)))
		case mark.Gone == "":
			return texts.Clauses(s, texts.Get("scene.idle"))
		}
		return s
	}
	name, activity := d.run.RoleName(n.Role), d.activity(n, role)
	switch {
	case strings.HasPrefix(activity, name):
		s = texts.Clauses(s, activity)
	case d.scene.Plain:
		s = texts.Clauses(s, name, activity)
	default:
		s = texts.Clauses(s, activity, name)
	}
	s = texts.Clauses(s, d.run.TermWord()+" "+d.run.TermText(n.Term))
	if text, chosen := d.accepted(n); text != "" && chosen {
		s = texts.Clauses(s, texts.Get("scene.chosen")+" "+text)
	} else if text != "" {
		s = texts.Clauses(s, texts.Get("scene.accepted")+" "+text)
	}
	if half := d.halfWord(n.ID); half != "" {
		s = texts.Clauses(s, texts.Get("scene."+half))
	}
	if n.Writing {
		s = texts.Clauses(s, texts.Get("scene.writes"))
	}
	return texts.Clauses(s, d.uneven.Notes[view.Link{n.ID}]...)
}

// fitName shortens the name of a person to a width: first to its first word, then with an ellipsis.
func fitName(who string, width float64, size uint8) string {
	if textWidth(who, float64(size), true) > width {
		if end := strings.IndexAny(who, " -"); end > 0 {
			who = who[:end]
		}
	}
	return shorten(who, width, float64(size), true)
}

// withPerson adds the name of the person who runs a node to the node's name, as far as it fits into a width. When
// space is short, it does so only for the visitor's own node.
func (d *ring) withPerson(name string, m *Mark, width float64, size uint8) string {
	who := fitName(m.Who, min(width, 140)-textWidth(name+" · ", float64(size), false), size)
	if who == "" || d.labels != aside && !m.Own {
		return name
	}
	return name + " · " + who
}

// tallyText returns how many of the required answers a node has: "2/3". In a joint configuration, it
// counts the old and the new voters.
func (d *ring) tallyText(n *trace.Node, role consensus.RoleInfo) string {
	q := d.run.QuorumsOf(d.state, n.Members)
	if q.Joint() {
		half := func(voters consensus.NodeSet) string {
			return strconv.Itoa(n.Tally.Intersect(voters).Len()) + "/" + strconv.Itoa(voters.Len()/2+1)
		}
		return half(q.Outgoing) + " " + half(q.Among)
	}
	have, need := n.Tally.Len(), q.Lead
	if role.Leads {
		need = q.Decide
		if _, by := d.openAcceptances(n); !role.Seeks {
			have = by.Len()
		}
	}
	return strconv.Itoa(have) + "/" + strconv.Itoa(need)
}

// outward returns the direction from the centre of the ring to a node.
func (d *ring) outward(p Point) Point {
	u := p.sub(d.Centre)
	if u.length() < 1 {
		return Point{0, 1}
	}
	return Point{u.X / d.RX, u.Y / d.RY}.unit()
}

// crowdedNodes is the number of nodes from which a small ring is crowded. Then the names of the top and bottom nodes do
// not fit beside them.
const crowdedNodes = 8

// drawName writes the labels of a node outside the ring: its name, who runs it, its role and its special settings.
func (d *ring) drawName(id consensus.NodeID, p Point, m *Mark, name, activity string, ink RGBA) {
	u, notes := d.outward(p), d.uneven.Notes[view.Link{id}]
	first := Style{Fill: ink, Stroke: d.Paper, Width: 4, Size: 14, Bold: true, Align: Middle}
	below := Style{Fill: d.Dim, Stroke: d.Paper, Width: 4, Size: 12, Align: Middle}
	if d.labels == tight && u.Y > -.9 { // the name of the top node is written beside it
		first.Size = 11
		d.Label(first, p.X+6*u.X, p.Y+d.R+pickGap+4, name)
		return
	}
	if d.labels == stacked {
		first.Size, below.Size = 13, 11
		name = d.withPerson(name, m, 100, first.Size)
		half := max(textWidth(activity, 11, false), textWidth(name, 13, false), 20) / 2
		x := clamp(p.X+16*u.X, half+2, d.W-half-2)
		y := p.Y + d.R + pickGap + 11
		if u.Y < .1 {
			y = p.Y - d.R - crownGap - 15
		}
		d.Label(first, x, y, name)
		d.Label(below, x, y+13, activity)
		d.drawNotes(notes, Point{x + 14, y}, Start, -noteHeight) // beside the name, because there is no room above or below
		return
	}
	if d.labels == brief && len(d.Nodes) >= crowdedNodes && math.Abs(u.X) < .1 { // its neighbours leave no room beside it
		at := Point{p.X - 8, p.Y + d.R + pickGap + 8}
		if u.Y < 0 {
			at = Point{p.X + 12, p.Y - d.R - 14} // beside the crown
		}
		first.Size, first.Align = 12, Start
		name = d.withPerson(name, m, d.W-at.X-4, first.Size)
		d.Label(first, at.X, at.Y, name)
		d.drawNotes(notes, Point{at.X + textWidth(name, 12, false) + 8, at.Y}, Start, noteHeight)
		return
	}
	gap := pickGap - 2.
	if d.labels == aside {
		gap = labelGap
	}
	at, align := d.labelAnchor(p, u, gap)
	first.Align, below.Align = align, align
	room := d.W - at.X - 4 // up to the edge of the surface
	if align == End {
		room = at.X - 4
	}
	switch d.labels {
	case brief, tight:
		first.Size = 12
		d.Label(first, at.X, at.Y+4, d.withPerson(name, m, room, first.Size))
		at.Y -= 10 // there is no second line
	case people:
		below.Fill = ink
		d.Label(first, at.X, at.Y-2, name)
		d.Label(below, at.X, at.Y+12, fitName(m.Who, room, below.Size))
	default:
		d.Label(first, at.X, at.Y-2, d.withPerson(name, m, room, first.Size))
		d.Label(below, at.X, at.Y+13, activity)
	}
	d.drawNotes(notes, Point{at.X, at.Y + 14 + noteHeight}, align, noteHeight)
}

// labelAnchor returns where a node's name begins or ends: to the left or right of the node, so that the
// ring can take all the height. The name of the top node is on its right. u is the outward direction.
func (d *ring) labelAnchor(p, u Point, gap float64) (Point, Align) {
	at := Point{p.X + d.R + gap, p.Y + u.Y*d.R*.6}
	if u.X < -.1 {
		at.X = p.X - d.R - gap
		return at, End
	}
	return at, Start
}
