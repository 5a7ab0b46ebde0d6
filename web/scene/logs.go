package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Logs draws the nodes' logs: one row for each node and one cell for each entry. A cell is solid
// when the node knows that the entry is committed, and dashed otherwise. Narrow cells have only
// the term; the command of the entry under the pointer is shown beside it.
//
// When the log consists of slots (Protocol.Slots), a row above shows how many nodes have accepted
// a value in each slot. A node's promise is shown beside its name. A promise for one slot
// is shown in that slot.
type Logs struct {
	Title string // in the corner; "" for none

	Away     bool    // the visitor has scrolled away from the right end, so the logs do not follow new entries
	Scrolled float64 // the distance in pixels from the left end; it counts only if Away is set
	Down     float64 // distance scrolled from the top, when the rows do not fit

	grid    grid
	choices Slots
}

// logsLayout is one drawing of Logs.
type logsLayout struct {
	drawing
	*grid
	state      *trace.State
	hasSlots   bool
	choices    *Slots
	violations []view.Breach // the latest violations of invariants
}

// prepare returns a drawing of a scene, ready to add shapes to list.
func (l *Logs) prepare(list *List, w, h float64, s *view.Scene) *logsLayout {
	st := s.Run.State(s.Cursor.Events)
	slots := s.Run.Protocol.Slots
	d := &logsLayout{
		drawing: drawing{list, panelTheme(s.Dark), s, s.Run}, grid: l.arrange(w, h, s.Run, st, slots),
		state: st, hasSlots: slots, choices: &l.choices, violations: s.Run.Violations(s.Cursor, 8),
	}
	if slots {
		l.choices.Follow(s.Run)
	}
	return d
}

// Draw adds the logs to a list that was begun.
func (l *Logs) Draw(list *List, w, h float64, s *view.Scene) {
	d := l.prepare(list, w, h, s)
	st := d.state
	list.Layer(0)
	d.drawHeader(l.Title)
	if d.hasSlots {
		d.drawQuorums(d.choices)
	}
	list.Clip(0, d.head, w, h-d.head)
	_, id := s.Run.Leader(st) // the marks in the other rows show the leader's view of them
	leader := st.Node(id)
	for i := range st.Nodes {
		if y := d.y(i); y+d.rowHeight > d.head && y < h {
			d.drawName(&st.Nodes[i], y)
		}
	}
	list.Clip(d.gutter-2, d.head-8, w-d.gutter+2, h-d.head+8)
	for i := range st.Nodes {
		if y := d.y(i); y+d.rowHeight > d.head && y < h {
			d.drawEntries(&st.Nodes[i], y)
			if leader != nil && leader.ID != st.Nodes[i].ID && !s.Plain {
				d.drawProgressMarks(leader, &st.Nodes[i], y)
			}
		}
	}
	list.Unclip()
	d.drawHoveredCommand()
	list.Unclip()
	d.drawScrollbar()
}

// drawHeader draws the title and the indexes above the columns.
func (d *logsLayout) drawHeader(title string) {
	first, last := d.visible()
	ink := Style{Fill: d.Dim, Size: 10, Mono: true, Align: Middle}
	if title != "" {
		room := d.gutter - 10
		if d.left == 0 { // up to the number of the first entry
			room += max(d.cellWidth/2-8, 0)
		}
		d.Label(Style{Fill: d.Dim, Size: 11, Bold: true}, 6, headerHeight-6, shorten(title, room, 11, false))
	}
	d.Clip(d.gutter-2, 0, d.w-d.gutter+2, d.head)
	each := consensus.Index(1)
	widest := textWidth(indexLabel(d.run, d.lastIndex+1), 10, true)
	if widest > d.cellWidth-3 {
		each = 5 // there is no room for all numbers
	}
	for i := first; d.lastIndex > 0 && i <= min(last, d.lastIndex+1); i++ {
		covered := d.left >= d.cellWidth && d.x(i)+d.cellWidth/2 <= d.gutter+max(76, 2*widest) // by the label of the hidden entries
		if i%each == 0 && !covered {
			d.Label(ink, d.x(i)+d.cellWidth/2-1, headerHeight-6, indexLabel(d.run, i))
		}
	}
	if hidden := consensus.Index(d.left / d.cellWidth); hidden > 0 { // say that the beginning is further left
		text := "\u2190 1\u2013" + indexLabel(d.run, hidden)
		width := textWidth(text, 10, true) + 10
		d.Rect(Style{Fill: d.Paper, Stroke: d.Dim, Width: 1}, d.gutter, 2, width, headerHeight-5, 4)
		d.Label(Style{Fill: d.Text, Size: 10, Mono: true}, d.gutter+5, headerHeight-6, text)
	}
	d.Unclip()
	d.Line(Style{Stroke: d.Faint, Width: 1}, 0, d.head-.5, d.w, d.head-.5)
}

// drawName writes the name of a row, and what its node has promised.
func (d *logsLayout) drawName(n *trace.Node, y float64) {
	d.drawRowName(n, Point{min(d.gutter*.26, 13), y + d.rowHeight/2}, d.rowHeight, d.w)
	if d.hasSlots && n.Term > 0 && n.TermFor == 0 {
		d.drawPromise(d.gutter-6, y+d.rowHeight/2, n.Term, n.Up)
	}
}

// rowAlpha returns the opacity of a node's row. It is faded while the node is down.
func rowAlpha(n *trace.Node) float64 {
	if !n.Up {
		return .5
	}
	return 1
}

// drawEntries draws the visible cells of a row.
func (d *logsLayout) drawEntries(n *trace.Node, y float64) {
	first, last := d.visible()
	gap := d.margin()
	height := d.rowHeight - 2*gap
	top := y + gap
	d.Alpha(rowAlpha(n))
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter, y+d.rowHeight-.5, d.w, y+d.rowHeight-.5)
	if n.Base >= first {
		d.drawSnapshot(n.Base, top, height)
	}
	for i := max(first, n.Base+1); i <= min(last, n.Last()); i++ {
		switch c := n.At(i); {
		case c.Set:
			d.drawEntry(n, i, c, top, height)
		case d.hasSlots:
			d.drawGap(i, c, top, height)
		}
	}
	if n.Up && n.Commit > 0 { // the commit line
		x := d.x(n.Commit+1) - 1
		if x > d.gutter-2 && x < d.w {
			d.Line(Style{Stroke: d.Text, Width: 2}, x-.5, top-3, x-.5, top+height+3)
		}
	}
	d.Alpha(1)
}

// drawSnapshot draws one block in place of the entries up to an index. The remaining entries follow it.
func (d *logsLayout) drawSnapshot(base consensus.Index, top, height float64) {
	left, right := max(d.x(1)+1, d.gutter-8), d.x(base+1)-3
	d.Rect(Style{Fill: d.Faint, Stroke: d.Dim, Width: 1}, left, top, right-left, height, 3)
	if height >= 9 {
		text := texts.Get("scene.snapshot", "index", indexLabel(d.run, base))
		d.Label(Style{Fill: d.Text, Size: 11, Align: End}, right-6, top+height/2+4, shorten(text, right-max(left, d.gutter)-8, 11, false))
	}
}

// margin returns the space above and below the cells of a row.
func (d *logsLayout) margin() float64 {
	switch {
	case d.rowHeight < 24:
		return 1.5
	case d.rowHeight < 32:
		return 4
	}
	return 7
}

// drawProgressMarks draws the leader's match index for another node below that node's row, and its next index above the
// row. The marks have the colour of the leader's term.
func (d *logsLayout) drawProgressMarks(leader, peer *trace.Node, y float64) {
	if int(peer.ID) > len(leader.Peers) {
		return
	}
	p := leader.Peers[peer.ID-1]
	fill, _ := d.termColours(leader.Term)
	size := 4.
	if d.rowHeight < 32 {
		size = 3
	}
	if p.Next > 0 && !d.hasSlots { // slots have no next index for each node
		x := d.x(p.Next) + d.cellWidth/2 - 1
		d.Poly(Style{Stroke: fill, Fill: d.Paper, Width: 1.25}, true,
			Point{x - size, y + 1.5}, Point{x + size, y + 1.5}, Point{x, y + 1.5 + size*1.3})
	}
	if p.Match > 0 {
		x, b := d.x(p.Match)+d.cellWidth/2-1, y+d.rowHeight-1.5
		d.Poly(Style{Fill: fill}, true, Point{x - size, b}, Point{x + size, b}, Point{x, b - size*1.3})
	}
}

// drawScrollbar shows which part of the logs is visible.
func (d *logsLayout) drawScrollbar() {
	total, visible := d.fullWidth(), d.width()
	if total <= visible+1 || visible <= 0 {
		return
	}
	length := max(24, visible*visible/total)
	x := d.gutter + (visible-length)*d.left/(total-visible)
	d.Rect(Style{Fill: d.Dim.withAlpha(.5)}, x, d.h-4, length, 3, 1.5)
}

// Pick returns what is at a point: an entry, or a node.
func (l *Logs) Pick(p Point, s *view.Scene) view.Pick {
	g, pick := &l.grid, view.Pick{T: -1}
	st := s.Run.State(s.Cursor.Events)
	row := int(math.Floor((p.Y - g.head + g.top) / max(1, g.rowHeight)))
	if p.Y < g.head || row < 0 || row >= len(st.Nodes) {
		return pick
	}
	pick.Node = consensus.NodeID(row + 1)
	if p.X >= g.gutter {
		i := consensus.Index(max(0, math.Floor((p.X-g.gutter+g.left)/g.cellWidth))) + 1
		if st.Nodes[row].At(i).Set {
			pick.Entry = i
		}
	}
	return pick
}
