package logs

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

// Logs draws the nodes' logs: one row for each node and one cell for each entry. A cell is solid
// when the node knows that the entry is committed, and dashed otherwise. Narrow cells have only
// the term; the command of the entry under the pointer is shown beside it.
//
// The run's shape.Shape supplies the columns and cells. If columns are chosen independently, a row above them shows how
// many nodes have accepted a value in each.
type Logs struct {
	Title string // in the corner; "" for none

	IsScrolledBack bool    // the visitor has scrolled away from the right end, so the logs do not follow new entries
	ScrollX        float64 // the distance in pixels from the left end; it counts only if IsScrolledBack is set
	ScrollY        float64 // distance scrolled from the top, when the rows do not fit

	grid grid
}

// drawing is one drawing of Logs.
type drawing struct {
	picture.Context
	*grid
	state      *trace.State
	traits     shape.Traits
	violations []narrate.Violation // the latest violations of invariants
	isTextbook bool                // the run begins with logs of bare terms, so a no-op shows only its term
}

// prepare returns a drawing of a scene, ready to add shapes to list.
func (l *Logs) prepare(list *display.List, w, h float64, s *view.Scene) *drawing {
	const violationsMax = 8
	st := s.Run.State(s.Cursor.Events)
	var hasEntries, hasCommands bool
	s.Run.Setup.VisitStoredCommands(func(_ consensus.NodeID, _ uint32, command string) {
		hasEntries, hasCommands = true, hasCommands || command != ""
	})
	return &drawing{
		Context: picture.Context{List: list, Theme: display.PanelTheme(s.Dark), Scene: s, Run: s.Run}, grid: l.computeGrid(w, h, s, st),
		state: st, traits: shape.Of(s.Run).Traits(), violations: narrate.Violations(s.Run, s.Cursor, violationsMax),
		isTextbook: hasEntries && !hasCommands,
	}
}

func (d *drawing) moment() shape.Moment {
	return shape.Moment{Run: d.Run, Cursor: d.Scene.Cursor, State: d.state}
}

// Draw appends the logs to an open display list.
func (l *Logs) Draw(list *display.List, w, h float64, s *view.Scene) {
	d := l.prepare(list, w, h, s)
	list.Layer(0)
	d.drawHeader(l.Title)
	if d.traits.HasChoices {
		d.drawQuorums()
	}
	list.Clip(0, d.cellsTop, w, h-d.cellsTop)
	d.drawPointer()
	d.drawRowNames()
	list.Clip(d.gutter-2, d.cellsTop-8, w-d.gutter+2, h-d.cellsTop+8)
	d.drawRows()
	d.drawExchange()
	list.Unclip()
	d.drawHoveredCommand()
	list.Unclip()
	d.drawScrollbar()
}

func (d *drawing) isRowVisible(top float64) bool {
	return top+d.rowHeight > d.cellsTop && top < d.h
}

// drawPointer frames the rows or entries that a lesson points at. Neighbors share a frame.
func (d *drawing) drawPointer() {
	pointer := d.Scene.Pointer
	left, width := 2., min(d.x(d.lastIndex+1), d.w-1)-2
	if pointer.Entry != 0 {
		left, width = d.x(pointer.Entry)-1, d.cellWidth
	}
	for first := 0; first < d.rowCount && (pointer.Entry == 0 || left >= d.gutter-1); first++ {
		end := first
		for pointer.Nodes.Has(consensus.NodeID(end + 1)) {
			end++
		}
		if end > first {
			d.Rect(display.Style{Stroke: d.Text, Width: 2}, left, d.y(first)+1, width, float64(end-first)*d.rowHeight-2, d.cellRadius()+2)
		}
		first = end
	}
}

func (d *drawing) drawRowNames() {
	for i := range d.state.Nodes {
		if y := d.y(i); d.isRowVisible(y) {
			if d.Scene.Emphasis.Nodes.Has(consensus.NodeID(i + 1)) {
				d.Rect(display.Style{Stroke: d.SpotlightColor(), Width: 3}, 2, y+1, d.gutter-5, d.rowHeight-2, d.cellRadius()+2)
			}
			d.drawName(&d.state.Nodes[i], y)
		}
	}
}

// inspectedLeader returns the leader if it is selected, and otherwise nil. Its next and match indexes are marked.
func (d *drawing) inspectedLeader() *trace.Node {
	if _, id := d.Run.Leader(d.state); id == d.Scene.Selected.Node && !d.Scene.Simplified {
		return d.state.Node(id)
	}
	return nil
}

// drawRows draws the entries of the visible rows.
func (d *drawing) drawRows() {
	leader := d.inspectedLeader()
	for i := range d.state.Nodes {
		node, y := &d.state.Nodes[i], d.y(i)
		if !d.isRowVisible(y) {
			continue
		}
		if !d.Run.Protocol.HasDuty(node.ID, spec.Stores) {
			text := d.Run.Lang.Get("scene.stores-nothing", "tier", d.Run.Lang.Say(d.Run.Protocol.TierOf(node.ID).Name))
			d.Label(display.Style{Fill: d.Dim, FontSize: 11}, d.gutter+2, y+d.rowHeight/2+4, text)
			continue
		}
		d.drawEntries(node, y)
		if leader != nil && leader.ID != node.ID {
			d.drawProgressMarks(leader, node, y)
		}
	}
}

// drawHeader draws the title and the indexes above the columns.
func (d *drawing) drawHeader(title string) {
	if title != "" {
		titleWidth := d.gutter - 10
		if d.scrollX == 0 { // up to the number of the first entry
			titleWidth += max(d.cellWidth/2-8, 0)
		}
		d.Label(display.Style{Fill: d.Dim, FontSize: 11, Bold: true}, 6, d.headerBottom-6, display.Shorten(title, titleWidth, 11, display.Sans))
	} else {
		d.drawHiddenRange()
	}
	d.Clip(d.gutter-2, 0, d.w-d.gutter+2, d.cellsTop)
	d.drawIndexLabels()
	d.Unclip()
}

func (d *drawing) drawIndexLabels() {
	first, last := d.visibleIndexes()
	style := display.Style{Fill: d.Dim, FontSize: uint8(max(11, d.termFontSize())), Align: display.Middle}
	if d.traits.IsKeyed {
		for i := first; i <= min(last, d.lastIndex); i++ {
			key := d.Shape().Heading(d.moment(), i)
			d.Label(style, d.x(i)+d.cellWidth/2-1, d.headerBottom-5, display.Shorten(key, d.cellWidth-8, float64(style.FontSize), display.Sans))
		}
		return
	}
	labelEvery := consensus.Index(1)
	labelWidth := display.TextWidth(d.Shape().Heading(d.moment(), d.lastIndex), float64(style.FontSize), display.Sans)
	if labelWidth > d.cellWidth-3 {
		labelEvery = 5 // there is no space for all numbers
	}
	for i := first; i <= min(last, d.lastIndex); i++ {
		// The number of a cell that is partly scrolled out stays above the rest of it. Clipped, 12 would read as 2.
		x := d.x(i) + d.cellWidth/2 - 1
		if d.x(i) < d.gutter {
			x = max(x, d.gutter+labelWidth/2)
		}
		isAboveCell := d.x(i) >= d.gutter || x+labelWidth/2 < d.x(i+1)
		if i%labelEvery == 0 && isAboveCell {
			d.Label(style, x, d.headerBottom-5, d.Shape().Heading(d.moment(), i))
		}
	}
}

// drawHiddenRange writes which entries are scrolled out of view on the left, if any. It stands above the names, because
// above a cell it would read as that cell's number.
func (d *drawing) drawHiddenRange() {
	const fontSize, left, gap = 10, 2, 4
	hidden := consensus.Index(d.scrollX / d.cellWidth)
	if hidden == 0 || d.traits.IsKeyed {
		return
	}

	text := d.hiddenRange(hidden)
	if left+display.TextWidth(text, fontSize, display.Sans)+gap > d.gutter {
		text = "\u2190"
	}
	d.Label(display.Style{Fill: d.Dim, FontSize: fontSize}, left, d.headerBottom-5, text)
}

// hiddenRange returns the label of the columns up to last, which are scrolled out of view on the left.
func (d *drawing) hiddenRange(last consensus.Index) string {
	text := "\u2190 " + d.Shape().Heading(d.moment(), 1)
	if last > 1 {
		text += "\u2013" + d.Shape().Heading(d.moment(), last)
	}
	return text
}

// drawName writes the name of a row. If there is space, it adds the role, unless that is the ordinary one: the logs may be
// all that a reader sees of the cluster.
func (d *drawing) drawName(n *trace.Node, top float64) {
	y := top + d.rowHeight/2
	if caption := d.roleCaption(n); d.showsRoles && caption != "" {
		y -= 6
		fitted, size := display.Fit(caption, d.gutter-picture.RowNameX, roleFontSize)
		d.Label(display.Style{Fill: d.Dim, FontSize: uint8(size)}, picture.RowNameX, y+18, fitted)
	}
	d.DrawRowName(n, y, min(d.fontSize(), 14), d.w)
}

// roleCaption returns the role of a node, or "" for the ordinary one.
func (d *drawing) roleCaption(n *trace.Node) string {
	switch role := d.Run.Role(n.Role); {
	case !n.Up:
		return d.Run.Lang.Get("scene.down")
	case role.IsLeader || role.CollectsVotes:
		return d.Run.Lang.Say(role.Name)
	case n.Vote != consensus.None && n.Vote != n.ID && n.Leader == consensus.None && !d.traits.HidesTerms:
		return d.Run.Lang.Get("scene.voted") + " " + d.Run.Name(n.Vote)
	}
	return ""
}

// rowAlpha returns the opacity of a node's row. It is faded while the node is down.
func rowAlpha(n *trace.Node) float64 {
	if !n.Up {
		return .45
	}
	return 1
}

// drawEntries draws the visible cells of a row.
func (d *drawing) drawEntries(n *trace.Node, y float64) {
	first, last := d.visibleIndexes()
	margin := d.cellMargin()
	height := d.rowHeight - 2*margin
	top := y + margin
	d.Alpha(rowAlpha(n))
	defer d.Alpha(1)

	// A log that has scrolled out of view, or all but a sliver of it, would look empty.
	length := d.Shape().Len(d.moment(), n)
	if length > 0 && d.x(length)+d.cellWidth/2 < d.gutter {
		d.drawHiddenLog(length, top, height)
		return
	}

	if d.lastIndex == 0 { // otherwise empty logs would be a list of names
		d.drawEmptySlot(1, trace.Cell{}, top, height)
	}
	if n.SnapshotIndex >= first {
		d.drawSnapshot(n.SnapshotIndex, top, height)
	}
	for i := max(first, n.SnapshotIndex+1); i <= min(last, length); i++ {
		switch c := d.Shape().Cell(d.moment(), n, i); {
		case c.HasEntry:
			d.drawEntry(n, i, c, top, height)
		case c.IsVacant:
			d.drawEmptySlot(i, c.Cell, top, height)
		}
	}
}

// drawHiddenLog draws a tab at the left edge of a row, in place of a log of some length that is out of view.
func (d *drawing) drawHiddenLog(length consensus.Index, top, height float64) {
	const padding = 5
	text, size := d.hiddenRange(length), d.legibleFontSize()
	width := display.TextWidth(text, size, display.Sans) + 2*padding

	radius := d.cellRadius() // the left corners are clipped
	d.Rect(display.Style{Fill: d.Faint}, d.gutter-2-radius, top, width+radius, height, radius)
	d.Label(display.Style{Fill: d.Text, FontSize: uint8(size)}, d.gutter-2+padding, top+height/2+size*.35, text)
}

// drawSnapshot draws one block in place of the entries up to an index. The remaining entries follow it. The snapshot
// itself may reach further, because a node can keep entries that it covers.
func (d *drawing) drawSnapshot(compacted consensus.Index, top, height float64) {
	left := max(d.x(1)+1, d.gutter-8)
	right := d.x(compacted+1) - 3
	d.Rect(display.Style{Fill: d.Faint}, left, top, right-left, height, d.cellRadius())

	if height >= 9 {
		const fontSize = 11
		text := d.Run.Lang.Get("scene.snapshot", "index", d.Shape().Heading(d.moment(), compacted))
		room := right - max(left, d.gutter) - 8
		if display.TextWidth(text, fontSize, display.Sans) > room {
			text = d.Run.Lang.Get("scene.snapshot-brief")
		}
		text, size := display.Fit(text, room, fontSize)
		d.Label(display.Style{Fill: d.Text, FontSize: uint8(size), Align: display.End}, right-6, top+height/2+4, text)
	}
}

// cellMargin returns the space above and below the cells of a row.
func (d *drawing) cellMargin() float64 { return display.Clamp(d.rowHeight/12, 1, 4) }

func (d *drawing) cellRadius() float64 { return display.Clamp(d.rowHeight/6, 3, 7) }

// nextMarkX is where the mark of a next index is in its cell, which may be beyond the end of the logs.
const nextMarkX = logsMarginRight / 2

// drawProgressMarks draws the leader's match index for another node below that node's row, and its next index above the
// row.
func (d *drawing) drawProgressMarks(leader, peer *trace.Node, y float64) {
	if int(peer.ID) > len(leader.Peers) {
		return
	}

	peerProgress := leader.Peers[peer.ID-1]
	size := 4.
	if peer.ID == d.exchange.follower {
		size = 7
	} else if d.rowHeight < 32 {
		size = 3
	}

	if peerProgress.Next > 0 && d.traits.HasNextIndex {
		x := d.x(peerProgress.Next) + nextMarkX
		d.Poly(display.Style{Stroke: d.Text, Fill: d.Paper, Width: 1.25}, display.Closed,
			display.Pt(x-size, y+1.5), display.Pt(x+size, y+1.5), display.Pt(x, y+1.5+size*1.3))
	}
	if peerProgress.Match > 0 {
		x := d.x(peerProgress.Match) + d.cellWidth/2 - 1
		bottom := y + d.rowHeight - 1.5
		d.Poly(display.Style{Fill: d.Text}, display.Closed, display.Pt(x-size, bottom), display.Pt(x+size, bottom), display.Pt(x, bottom-size*1.3))
	}
}

// drawScrollbar shows which part of the logs is visible.
func (d *drawing) drawScrollbar() {
	total, visible := d.fullWidth(), d.visibleWidth()
	if total <= visible+1 || visible <= 0 {
		return
	}
	length := max(24, visible*visible/total)
	x := d.gutter + (visible-length)*d.scrollX/(total-visible)
	d.Rect(display.Style{Fill: d.Dim.WithAlpha(.5)}, x, d.h-4, length, 3, 1.5)
}

// Pick returns what is at a point: an entry, or a node.
func (l *Logs) Pick(p display.Point, s *view.Scene) view.Pick {
	g := &l.grid
	pick := view.Pick{T: picture.NoTime}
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
