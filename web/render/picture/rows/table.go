package rows

import (
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// A Table paints rows of cells, with sets around the rows and markers between the columns. To become a cluster.Layout,
// a system embeds it, and calls Show in its Update method.
type Table struct {
	stack
	Heads     int         // the first nodes, which manage the others, and have a text instead of cells
	seatWidth float64     // the space for names between the nodes and their trays; 0 outside live rooms
	firstCell display.Box // relative to its tray
	contents  Contents
}

// Contents is what a Table shows at one moment.
type Contents struct {
	Row      func(n *trace.Node) Row // may reuse the cells of its last result
	Headings []string                // by column
	Sets     [2]shape.Set            // disjoint; the second has a dashed outline
	Markers  []Marker
}

// A Row is the visible part of a node's log.
type Row struct {
	First consensus.Index // of the first cell
	Cells []Cell          // by column
}

// A Marker is a line through all rows, with a label below them.
type Marker struct {
	Column  int // the line is to its left
	Label   string
	IsStale bool // the line is dashed
}

// NewTable places rows of equal rank. It leaves no space for headings, sets or markers.
func NewTable(d *cluster.Drawing, space cluster.Space) Table {
	l := Table{stack: newStack(d, space, false /* isPipeline */, false /* hasSets */)}
	l.makeRoomForHosts(space, l.step)
	tray := l.Cards[0]
	l.firstCell = display.Box{X: 2, Y: 1, W: tray.W/float64(l.Columns) - 4*l.Scale, H: min(tray.H-2, 36*l.Scale)}
	l.MoveDown(space.Top)
	return l
}

// NewTieredTable places a low row for each head above the other rows, of which there must be at least one. It leaves a
// line above the cells for headings, and one below for markers. A narrow surface has all clients on the left.
func NewTieredTable(d *cluster.Drawing, space cluster.Space, headCount int) Table {
	const headShare = .88     // the height of a head's row, as a share of another row's
	const reservedLines = 2.3 // for the headings and the markers
	w, h := d.W, d.H
	heads := float64(headCount)
	others := float64(space.Nodes - headCount)
	l := Table{stack: newStack(d, space, w >= WideWidth /* isPipeline */, false /* hasSets */), Heads: headCount}

	columnsMin := 3.
	if space.HasSeats {
		l.seatWidth = min(60*l.Scale, l.Cards[0].W/3)
		columnsMin = 2
	}

	line := min(l.LabelSize()+3, h/12)
	height, rowCount := h-reservedLines*line, others+headShare*heads
	l.step = min(height/rowCount, 68*l.Scale)
	l.NodeRadius = display.Clamp(l.step*.29, 8, l.NodeRadius)

	// A head's arc and its two lines of text are higher than a low row.
	above := display.Clamp(l.NodeRadius+cluster.ArcGap+3-l.step*headShare/2, 0, height/4)
	below := display.Clamp(l.LabelSize()+4-l.step*headShare/2, 0, height/4)
	height -= below
	l.step = min(l.step, (height-above)/rowCount)

	// Low rows have no line above their cells, so the labels of sets stand beside them.
	l.RoleHeight = line
	if l.step < 36 {
		l.RoleHeight = 0
		l.labelWidth = min(68*l.Scale, (l.Cards[0].W-l.seatWidth)/4)
	}
	l.Columns = int(display.Clamp((l.Cards[0].W-l.seatWidth-l.labelWidth)/(56*l.Scale), columnsMin, 4))

	y := max(above, (height-l.step*rowCount)/2)
	for i := range l.Nodes {
		card := &l.Cards[i]
		card.X += l.seatWidth
		card.W = max(card.W-l.seatWidth-l.labelWidth-4*l.Scale, 24)

		if i == headCount {
			y += below + line
		}
		if i < headCount {
			card.H = min(l.step*.7, 2.3*line)
			card.Y = y + (l.step*.86-card.H)/2
			y += l.step * headShare
		} else {
			card.H = (l.step - l.RoleHeight) * .74
			card.Y = y + l.RoleHeight + card.H*.05
			y += l.step
		}

		l.Nodes[i].Y = card.Center().Y
		id := consensus.NodeID(i + 1)
		l.wallGaps[i] = l.Nodes[i].Y - l.outline(id, id).Y + cluster.WallHalfWidth
	}

	// The clients make room for the names of the tiers.
	if w >= WideWidth && space.Clients > 0 && space.Clients <= 2 {
		shift := min(l.Nodes[headCount].Y-l.Clients[0].Y, h-l.ClientBoxes[0].Y-l.HistoryHeight)
		for i := range l.Clients {
			l.Clients[i].Y += shift
			l.ClientBoxes[i].Y += shift
			l.Plates[i].Y += shift
		}
	}

	if headCount > 1 {
		l.makeRoomForHosts(space, l.step*headShare)
	} else {
		l.makeRoomForHosts(space, l.step)
	}

	tray := l.Cards[headCount]
	gap := min(6*l.Scale, tray.W/8)
	l.firstCell = display.Box{X: gap / 2, W: tray.W/float64(l.Columns) - gap, H: tray.H}
	l.MoveDown(space.Top)
	return l
}

// Show sets the contents.
func (l *Table) Show(c *Contents) {
	l.contents, l.sets = *c, [2]placedSet{}
	for k, set := range c.Sets {
		if members := set.Nodes.Members(); len(members) > 0 {
			row := l.outline(members[0], members[0])
			width := l.setLabelWidth(set, row)
			label := display.Box{X: row.X + row.W - 4*l.Scale - width, Y: row.Y + 2, W: width, H: l.LabelSize() + 2}
			if tray := l.Cards[members[0]-1]; l.labelWidth > 0 {
				label.X, label.W = tray.X+tray.W+2, l.labelWidth
				label.Y = tray.Center().Y - label.H/2
			}
			l.sets[k] = placedSet{Set: set, labelBox: label, isLabelRight: true}
		}
	}
}

// outline returns the box around adjacent rows. That of the first row of cells includes the headings.
func (l *Table) outline(first, last consensus.NodeID) display.Box {
	tray := l.Cards[first-1]
	left := l.Center.X - l.NodeRadius - cluster.OutlineGap
	b := display.Box{
		X: left, Y: tray.Y - l.RoleHeight - tray.H*.05,
		W: tray.X + tray.W + l.labelWidth - left + 4*l.Scale, H: (float64(last-first) + .95) * l.step,
	}
	if line := l.LabelSize() + 3; int(first) == l.Heads+1 {
		b.Y, b.H = b.Y-line, b.H+line
	}
	return b
}

// SetColumns divides the rows into count cells, and keeps the gaps between them.
func (l *Table) SetColumns(count int) {
	width := l.Cards[l.Heads].W
	l.firstCell.W += width/float64(count) - width/float64(l.Columns)
	l.Columns = count
}

// CellBox returns the place of a cell.
func (l *Table) CellBox(id consensus.NodeID, column int) display.Box {
	tray, b := l.Cards[id-1], l.firstCell
	b.X += tray.X + float64(column)*(tray.W/float64(l.Columns))
	b.Y += tray.Y
	return b
}

// MarkerBox returns the label of marker k, which is centered below its line if there is room.
func (l *Table) MarkerBox(k int) (b display.Box, lineX float64) {
	m := l.contents.Markers[k]
	bottom := consensus.NodeID(len(l.Nodes))
	size := l.LabelSize()
	row := l.outline(bottom, bottom)
	lineX = l.CellBox(bottom, m.Column).X - 3*l.Scale
	width := display.TextWidth(m.Label, size, display.Sans) * 1.3
	return display.Box{X: min(lineX-width/2, l.W-width), Y: row.Y + row.H + 5, W: width, H: size}, lineX
}

// DrawBackdrop draws the sets, the headings, the markers and the names of the tiers behind the network.
func (l *Table) DrawBackdrop() {
	l.drawSets(func(_ int, first, last consensus.NodeID) display.Box { return l.outline(first, last) })
	style := display.Style{Fill: l.Dim, FontSize: uint8(l.LabelSize()), Align: display.Middle}
	for column, heading := range l.contents.Headings {
		l.Label(style, l.CellBox(consensus.NodeID(l.Heads+1), column).Center().X, l.headingY(), heading)
	}
	for k := range l.contents.Markers {
		l.drawMarker(k)
	}
	if l.Heads > 0 && l.W >= WideWidth && len(l.Clients) <= 2 { // more clients fill their column
		l.drawTierNames()
	}
	l.Base.DrawBackdrop()
}

// DrawLabels writes the labels of the sets, and who runs each node.
func (l *Table) DrawLabels() {
	l.stack.DrawLabels()
	if l.seatWidth == 0 {
		return
	}
	l.Group("aria-hidden", "true", "style", "pointer-events:none") // the nodes' descriptions have the names
	for i, p := range l.Nodes {
		center := display.Pt(l.Cards[i].X-l.seatWidth/2-2, p.Y)
		l.DrawSeat(consensus.NodeID(i+1), display.BoxAround(center, display.Pt(l.seatWidth, min(l.step, 2*l.LabelSize()+4))))
	}
	l.Ungroup()
}

// headingY returns the baseline of the headings.
func (l *Table) headingY() float64 { return l.Cards[l.Heads].Y - 4 }

func (l *Table) drawMarker(k int) {
	m, size := l.contents.Markers[k], l.LabelSize()
	label, x := l.MarkerBox(k)
	line := display.Style{Stroke: l.Text, Width: float32(2 * l.Scale)}
	if m.IsStale {
		line.Stroke, line.DashOn, line.DashOff = l.Dim, 4, 3
	}
	from := l.headingY() - size + 2
	gaps := [...]display.Box{l.SetLabelBox(0), l.SetLabelBox(1)} // the line passes behind these labels
	if gaps[0].Y > gaps[1].Y {
		slices.Reverse(gaps[:])
	}
	for _, b := range gaps {
		if b.W > 0 && b.X-2 < x && x < b.X+b.W+2 {
			if b.Y > from {
				l.Line(line, x, from, x, b.Y)
			}
			from = max(from, b.Y+b.H)
		}
	}
	l.Line(line, x, from, x, label.Y-2)
	l.WriteCentered(m.Label, label, display.Style{Fill: line.Stroke, Bold: true}, size)
}

func (l *Table) drawTierNames() {
	top, size := consensus.NodeID(l.Heads+1), l.LabelSize()
	dim := display.Style{Fill: l.Dim, FontSize: uint8(size)}
	x := l.Center.X - l.NodeRadius - l.linkWidth - 100*l.Scale
	write := func(y float64, name string) {
		if len(l.Clients) == 0 || y+4 < l.Plates[0].Y {
			l.Label(dim, max(x, 4), y, wording.Capitalize(l.Run.Lang.Say(name)))
		}
	}
	write(l.Nodes[0].Y+size*.35, l.Run.Protocol.Tiers[0].Name)
	write(l.headingY()-l.RoleHeight, l.Run.Protocol.TierOf(top).Plural)
}

// DrawCard draws the cells of a node, and frames the one that a lesson points at.
func (l *Table) DrawCard(n *trace.Node) {
	l.DrawHost(n.ID)
	row := l.contents.Row(n)
	for column := range row.Cells {
		c, b := &row.Cells[column], l.CellBox(n.ID, column)
		l.DrawCell(n, c, b)
		if c.State != Empty {
			l.DrawPointer(n.ID, row.First+consensus.Index(column), b)
		}
	}
}

// DrawPointer frames the cell of a node's entry if a lesson points at it.
func (l *Base) DrawPointer(id consensus.NodeID, i consensus.Index, cell display.Box) {
	p := l.Scene.Pointer
	if p.Nodes.Has(id) && p.Entry == i {
		b := cell.Grown(2)
		l.Rect(display.Style{Stroke: l.Text, Width: 2}, b.X, b.Y, b.W, b.H, 6*l.Scale)
	}
}

// DescribeCard returns a clause for each cell of a node.
func (l *Table) DescribeCard(n *trace.Node) []string { return DescribeCells(l.contents.Row(n).Cells) }

// DrawStatus writes notes above a row, clear of the markers and the labels of sets. RoleHeight must not be 0.
func (l *Table) DrawStatus(n *trace.Node, notes []string) {
	tray, size := l.Cards[n.ID-1], l.LabelSize()
	left := tray.X + 3*l.Scale
	right := tray.X + tray.W
	y := l.outline(n.ID, n.ID).Y + size
	for k := range l.sets {
		if label := l.SetLabelBox(k); label.W > 0 && math.Abs(label.Y+size-y) < size {
			right = label.X - 4
		}
	}

	text := strings.Join(notes, " · ")
	for k := range l.contents.Markers {
		if _, x := l.MarkerBox(k); int(n.ID) > l.Heads+1 && right-x > x-left && left+display.TextWidth(text, size, display.Sans) > x {
			left = x + 4
		}
	}

	if text != "" && right-left > 2*size {
		text, size = display.Fit(text, right-left, size)
		l.Label(display.Style{Fill: l.Dim, FontSize: uint8(size)}, left, y, text)
	}
}
