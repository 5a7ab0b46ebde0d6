package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// Logs draws the nodes' logs: one row for each node and one cell for each entry. A cell is solid
// when the node knows that the entry is committed, and dashed otherwise. Narrow cells have only
// the term; the command of the entry under the pointer is shown beside it.
//
// When the log consists of slots (Protocol.HasSlots), a row above shows how many nodes have accepted
// a value in each slot. A node's promise is shown beside its name. A promise for one slot
// is shown in that slot.
type Logs struct {
	Title string // in the corner; "" for none

	IsScrolledBack bool    // the visitor has scrolled away from the right end, so the logs do not follow new entries
	ScrollX        float64 // the distance in pixels from the left end; it counts only if IsScrolledBack is set
	ScrollY        float64 // distance scrolled from the top, when the rows do not fit

	grid        grid
	acceptances AcceptanceIndex
}

// logsDrawing is one drawing of Logs.
type logsDrawing struct {
	drawing
	*grid
	state       *trace.State
	hasSlots    bool
	acceptances *AcceptanceIndex
	violations  []view.Violation // the latest violations of invariants
}

// prepare returns a drawing of a scene, ready to add shapes to list.
func (l *Logs) prepare(list *List, w, h float64, s *view.Scene) *logsDrawing {
	const violationsMax = 8
	st := s.Run.State(s.Cursor.Events)
	hasSlots := s.Run.Protocol.HasSlots
	d := &logsDrawing{
		drawing: drawing{list, panelTheme(s.Dark), s, s.Run}, grid: l.computeGrid(w, h, s.Run, st, hasSlots),
		state: st, hasSlots: hasSlots, acceptances: &l.acceptances, violations: s.Run.Violations(s.Cursor, violationsMax),
	}
	if hasSlots {
		l.acceptances.CatchUp(s.Run)
	}
	return d
}

// Draw adds the logs to a list that was begun.
func (l *Logs) Draw(list *List, w, h float64, s *view.Scene) {
	d := l.prepare(list, w, h, s)
	list.Layer(0)
	d.drawHeader(l.Title)
	if d.hasSlots {
		d.drawQuorums(d.acceptances)
	}
	list.Clip(0, d.cellsTop, w, h-d.cellsTop)
	d.drawRowNames()
	list.Clip(d.gutter-2, d.cellsTop-8, w-d.gutter+2, h-d.cellsTop+8)
	d.drawRows()
	list.Unclip()
	d.drawHoveredCommand()
	list.Unclip()
	d.drawScrollbar()
}

func (d *logsDrawing) isRowVisible(top float64) bool {
	return top+d.rowHeight > d.cellsTop && top < d.h
}

func (d *logsDrawing) drawRowNames() {
	for i := range d.state.Nodes {
		if y := d.y(i); d.isRowVisible(y) {
			d.drawName(&d.state.Nodes[i], y)
		}
	}
}

// drawRows draws the entries of the visible rows, with marks for the leader's next and match indexes.
func (d *logsDrawing) drawRows() {
	_, leaderID := d.run.Leader(d.state)
	leader := d.state.Node(leaderID)
	for i := range d.state.Nodes {
		node, y := &d.state.Nodes[i], d.y(i)
		if !d.isRowVisible(y) {
			continue
		}
		d.drawEntries(node, y)
		if leader != nil && leader.ID != node.ID && !d.scene.Simplified {
			d.drawProgressMarks(leader, node, y)
		}
	}
}

// drawHeader draws the title and the indexes above the columns.
func (d *logsDrawing) drawHeader(title string) {
	if title != "" {
		titleWidth := d.gutter - 10
		if d.scrollX == 0 { // up to the number of the first entry
			titleWidth += max(d.cellWidth/2-8, 0)
		}
		d.Label(Style{Fill: d.Dim, FontSize: 11, Bold: true}, 6, logsHeaderHeight-6, shorten(title, titleWidth, 11, sansFont))
	}
	d.Clip(d.gutter-2, 0, d.w-d.gutter+2, d.cellsTop)
	d.drawIndexLabels()
	d.drawHiddenRange()
	d.Unclip()
	d.Line(Style{Stroke: d.Faint, Width: 1}, 0, d.cellsTop-.5, d.w, d.cellsTop-.5)
}

func (d *logsDrawing) drawIndexLabels() {
	first, last := d.visibleIndexes()
	style := Style{Fill: d.Dim, FontSize: 10, Mono: true, Align: Middle}
	labelEvery := consensus.Index(1)
	labelWidth := textWidth(indexLabel(d.run, d.lastIndex+1), 10, monoFont)
	if labelWidth > d.cellWidth-3 {
		labelEvery = 5 // there is no space for all numbers
	}
	for i := first; d.lastIndex > 0 && i <= min(last, d.lastIndex+1); i++ {
		// The label of the hidden entries covers the first indexes.
		covered := d.scrollX >= d.cellWidth && d.x(i)+d.cellWidth/2 <= d.gutter+max(76, 2*labelWidth)
		if i%labelEvery == 0 && !covered {
			d.Label(style, d.x(i)+d.cellWidth/2-1, logsHeaderHeight-6, indexLabel(d.run, i))
		}
	}
}

// drawHiddenRange writes which entries are scrolled out of view on the left, if any.
func (d *logsDrawing) drawHiddenRange() {
	if hidden := consensus.Index(d.scrollX / d.cellWidth); hidden > 0 {
		text := "\u2190 1\u2013" + indexLabel(d.run, hidden)
		width := textWidth(text, 10, monoFont) + 10
		d.Rect(Style{Fill: d.Paper, Stroke: d.Dim, Width: 1}, d.gutter, 2, width, logsHeaderHeight-5, 4)
		d.Label(Style{Fill: d.Text, FontSize: 10, Mono: true}, d.gutter+5, logsHeaderHeight-6, text)
	}
}

// drawName writes the name of a row, and what its node has promised.
func (d *logsDrawing) drawName(n *trace.Node, y float64) {
	d.drawRowName(n, Point{min(d.gutter*.26, 13), y + d.rowHeight/2}, d.rowHeight, d.w)
	if d.hasPromiseForAllSlots(n) {
		d.drawPromise(d.gutter-6, y+d.rowHeight/2, n.Term, d.promiseColour(n, n.Term))
	}
}

func (d *logsDrawing) hasPromiseForAllSlots(n *trace.Node) bool {
	return d.hasSlots && n.Term > 0 && n.PromisedSlot == 0
}

// rowAlpha returns the opacity of a node's row. It is faded while the node is down.
func rowAlpha(n *trace.Node) float64 {
	if !n.Up {
		return .5
	}
	return 1
}

// drawEntries draws the visible cells of a row.
func (d *logsDrawing) drawEntries(n *trace.Node, y float64) {
	first, last := d.visibleIndexes()
	margin := d.cellMargin()
	height := d.rowHeight - 2*margin
	top := y + margin
	d.Alpha(rowAlpha(n))
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter, y+d.rowHeight-.5, d.w, y+d.rowHeight-.5)
	if n.SnapshotIndex >= first {
		d.drawSnapshot(n.SnapshotIndex, top, height)
	}
	for i := max(first, n.SnapshotIndex+1); i <= min(last, n.LastIndex()); i++ {
		switch c := n.At(i); {
		case c.HasEntry:
			d.drawEntry(n, i, c, top, height)
		case d.hasSlots:
			d.drawEmptySlot(i, c, top, height)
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
func (d *logsDrawing) drawSnapshot(snapshotIndex consensus.Index, top, height float64) {
	left, right := max(d.x(1)+1, d.gutter-8), d.x(snapshotIndex+1)-3
	d.Rect(Style{Fill: d.Faint, Stroke: d.Dim, Width: 1}, left, top, right-left, height, 3)
	if height >= 9 {
		text := d.run.Lang.Get("scene.snapshot", "index", indexLabel(d.run, snapshotIndex))
		text = shorten(text, right-max(left, d.gutter)-8, 11, sansFont)
		d.Label(Style{Fill: d.Text, FontSize: 11, Align: End}, right-6, top+height/2+4, text)
	}
}

// cellMargin returns the space above and below the cells of a row.
func (d *logsDrawing) cellMargin() float64 {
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
func (d *logsDrawing) drawProgressMarks(leader, peer *trace.Node, y float64) {
	if int(peer.ID) > len(leader.Peers) {
		return
	}
	peerProgress := leader.Peers[peer.ID-1]
	fill, _ := d.termColours(leader.Term)
	size := 4.
	if d.rowHeight < 32 {
		size = 3
	}
	if peerProgress.Next > 0 && !d.hasSlots { // slots have no next index for each node
		x := d.x(peerProgress.Next) + d.cellWidth/2 - 1
		d.Poly(Style{Stroke: fill, Fill: d.Paper, Width: 1.25}, closedPoly,
			Point{x - size, y + 1.5}, Point{x + size, y + 1.5}, Point{x, y + 1.5 + size*1.3})
	}
	if peerProgress.Match > 0 {
		x, bottom := d.x(peerProgress.Match)+d.cellWidth/2-1, y+d.rowHeight-1.5
		d.Poly(Style{Fill: fill}, closedPoly, Point{x - size, bottom}, Point{x + size, bottom}, Point{x, bottom - size*1.3})
	}
}

// drawScrollbar shows which part of the logs is visible.
func (d *logsDrawing) drawScrollbar() {
	total, visible := d.fullWidth(), d.visibleWidth()
	if total <= visible+1 || visible <= 0 {
		return
	}
	length := max(24, visible*visible/total)
	x := d.gutter + (visible-length)*d.scrollX/(total-visible)
	d.Rect(Style{Fill: d.Dim.withAlpha(.5)}, x, d.h-4, length, 3, 1.5)
}

// Pick returns what is at a point: an entry, or a node.
func (l *Logs) Pick(p Point, s *view.Scene) view.Pick {
	g := &l.grid
	pick := view.Pick{T: noTime}
	st := s.Run.State(s.Cursor.Events)
	row := int(math.Floor((p.Y - g.cellsTop + g.scrollY) / max(1, g.rowHeight)))
	if p.Y < g.cellsTop || row < 0 || row >= len(st.Nodes) {
		return pick
	}
	pick.Node = consensus.NodeID(row + 1)
	if p.X >= g.gutter {
		i := consensus.Index(max(0, math.Floor((p.X-g.gutter+g.scrollX)/g.cellWidth))) + 1
		if st.Nodes[row].At(i).HasEntry {
			pick.Entry = i
		}
	}
	return pick
}
