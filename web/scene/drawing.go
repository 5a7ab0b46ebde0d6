package scene

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// narrowWidth is the width in pixels below which a surface counts as narrow, as on a phone.
const narrowWidth = 480

// latestSeen returns the latest moment that the visitor has seen. Painters show nothing after it.
func latestSeen(s *view.Scene) consensus.Time { return max(s.Frontier, s.Cursor.T) }

// drawing holds what all painters need: the display list, the colours and the scene.
type drawing struct {
	*List
	*Theme
	scene *view.Scene
	run   *view.Run
}

// termColours returns the colour of a term, and that of the text on it.
func (d *drawing) termColours(n consensus.Term) (fill, ink RGBA) { return d.hue(d.run.TermSlot(n)) }

// drawRowName writes a node's name at the beginning of its row or lane, beside a disc in the colour of its term.
// room is the height of the row, and width is that of the surface.
func (d *drawing) drawRowName(n *trace.Node, p Point, room, width float64) {
	fill, _ := d.termColours(n.Term)
	style := Style{Fill: d.Text, Size: 12, Bold: n.Up && d.run.Role(n.Role).Leads}
	if n.Up {
		d.Circle(Style{Fill: fill}, p, 4)
	} else {
		style.Fill = d.Dim
		d.Circle(Style{Stroke: d.Dim, Width: 1, DashOn: 2, DashOff: 2}, p, 4)
	}
	if style.Bold {
		d.Circle(Style{Stroke: fill, Width: 1.25}, p, 6.5)
	}
	if room < 14 {
		style.Size = 10
	}
	d.Label(style, p.X+10, p.Y+float64(style.Size)/3, rowLabel(d.run, n.ID, width))
}

// rowLabel returns the name of a node or a client for its row on a surface of a width. It keeps the end of a long name,
// because the names of a cluster usually differ there.
func rowLabel(run *view.Run, id consensus.NodeID, width float64) string {
	name, limit := []rune(run.Name(id)), 16
	if width < narrowWidth {
		limit = 7
	}
	if len(name) > limit {
		return "…" + string(name[len(name)-limit+1:])
	}
	return string(name)
}

// nameRoom returns how many more pixels the names of a real system need in a row than "N1" does.
func nameRoom(run *view.Run, width float64) (room float64) {
	need := func(id consensus.NodeID) float64 { return 1.25*textWidth(rowLabel(run, id, width), 12, false) - 22 }
	for i := range run.Source.Nodes {
		room = max(room, need(consensus.NodeID(i+1)))
	}
	for i := range run.Source.Clients {
		room = max(room, need(consensus.Client(i+1)))
	}
	return room
}
