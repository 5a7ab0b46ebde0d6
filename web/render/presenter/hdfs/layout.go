package hdfs

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
)

// Plan returns ZooKeeper above the NameNodes, and those above a row for each JournalNode, whatever the stage.
func (*Presenter) Plan(*view.Scene, *trace.State) cluster.Plan { return plan{} }

type plan struct{}

// layout implements cluster.Layout.
type layout struct {
	rows.Base
	log        editLog
	table      display.Box // the JournalNodes' cells, and the labels of the segments
	left       float64     // of the JournalNodes' promises
	lineHeight float64
}

// Arrange leaves a channel between the JournalNodes and their cells, through which both NameNodes reach every row.
func (plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	// Lengths at scale 1.
	const (
		headHeight    = 166 // of all that is above the first row
		zooKeeperY    = 22  // within the head
		nameNodeY     = 90
		headingHeight = 16 // of the segments' labels, which end the head
		rowHeight     = 35
	)
	const (
		fullRowsMax = 5   // more rows share the height of this many
		rowsShare   = .3  // of the spare height; the head gets the rest
		tableLeft   = .32 // as a part of the width
	)

	// Text keeps its size in a low picture, so scale is at least 1. Heights use unit, which shrinks until they fit.
	journals := float64(max(space.Nodes-int(firstJournal)+1, 1))
	rowsHeight := min(journals, fullRowsMax) * rowHeight
	needed := headHeight + rowsHeight + 6
	scale := display.Clamp(min(d.W/600, d.H/needed), 1, 1.8)
	unit := min(scale, d.H/needed)

	width := min(d.W*.985, 680*scale)
	spare := min(d.H-needed*unit, 80*unit)
	left, top := (d.W-width)/2, (d.H-needed*unit-spare)/2
	step := (rowsHeight*unit + spare*rowsShare) / journals
	rowsTop := top + headHeight*unit + spare*(1-rowsShare)

	l := &layout{Base: rows.Base{Drawing: d, Scale: scale}, lineHeight: 14 * unit}
	l.table = display.Box{
		X: left + width*tableLeft,
		Y: rowsTop - headingHeight*unit,
		W: width * (1 - tableLeft),
		H: journals*step + (headingHeight+3)*unit,
	}
	l.Columns = int(display.Clamp(l.table.W/(64*scale), 5, 7))
	l.NodeRadius = min(15*unit, max(step*.4, 8*unit))
	l.RadiusX, l.RadiusY = width/2, d.H/2
	l.Center = display.Pt(d.W/2, top+nameNodeY*unit+spare*.3)

	journalX := left + width*.235
	reach := l.NodeRadius + cluster.OutlineGap
	l.left = max(left, journalX-reach-76*scale)

	// A JournalNode's card is its row of the table. The other cards hold captions, of two or three lines.
	for i := range space.Nodes {
		var p, cardCenter, cardSize display.Point
		switch id := consensus.NodeID(i + 1); {
		case id == zooKeeper:
			p = display.Pt(d.W/2, top+zooKeeperY*unit)
			cardSize = display.Pt(min(width*.18, 90*scale), 2*l.lineHeight)
			cardCenter = display.Pt(p.X+reach+cardSize.X/2, p.Y)
		case id < firstJournal:
			p = display.Pt(d.W/2+sideOf(id)*min(width*.125, 62*scale), l.Center.Y)
			cardSize = display.Pt(min(width*.3, 104*scale), 3*l.lineHeight)
			cardCenter = display.Pt(p.X+sideOf(id)*(reach+cardSize.X/2), p.Y)
		default:
			p = display.Pt(journalX, rowsTop+(float64(id-firstJournal)+.5)*step)
			cardSize = display.Pt(l.table.W, step*.8)
			cardCenter = display.Pt(l.table.Center().X, p.Y)
		}
		l.Nodes = append(l.Nodes, p)
		l.Cards = append(l.Cards, display.BoxAround(cardCenter, cardSize))
	}

	// The clients stay above the NameNodes' cards, unless the picture is wide enough to pass them.
	corners := display.Box{X: left, Y: top + 2*unit, W: width, H: l.Center.Y - top - 22*unit}
	if width >= 580*scale {
		corners.H = l.table.Y - corners.Y - 4*unit
	}
	l.placeClients(space.Clients, corners)

	l.MoveDown(space.Top)
	l.table.Y += space.Top
	return l
}

// sideOf returns -1 for the NameNode on the left, and 1 for the other.
func sideOf(nameNode consensus.NodeID) float64 {
	if nameNode == nameNodes[0] {
		return -1
	}
	return 1
}

// placeClients puts the clients at the left and right edges of an area in turn.
func (l *layout) placeClients(count int, area display.Box) {
	const plateHeight, operationHeight = 22, 22 // at scale 1
	const historyGap, historyHeightMin = 7, 34

	rowCount := max((count+1)/2, 1)
	step := area.H / float64(rowCount)
	width := min(100*l.Scale, area.W*.25)
	height := min(plateHeight*l.Scale, step*.9)
	l.ClientHalfSide = height / 2

	// A client's operations get what its plate leaves of the row. In a crowded column, they are left out.
	gap := historyGap * l.Scale
	l.HistoryHeight = step - height - gap
	hasHistory := l.HistoryHeight >= historyHeightMin*l.Scale

	for i := range count {
		x, y := area.X+float64(i%2)*(area.W-width), area.Y+float64(i/2)*step
		plate := display.Box{X: x + width*.1, Y: y, W: width * .8, H: height}
		var history display.Box
		if hasHistory {
			history = display.Box{X: x, Y: y + height + gap, W: width, H: operationHeight * l.Scale}
		}

		l.Clients = append(l.Clients, plate.Center())
		l.ClientBoxes = append(l.ClientBoxes, history)
		l.Plates = append(l.Plates, plate)
	}
}

// cellsBox returns the place of some adjacent cells of a JournalNode.
func (l *layout) cellsBox(id consensus.NodeID, column, count int) display.Box {
	const inset = .08 // on either side, in columns
	step := l.table.W / float64(l.Columns)
	b := l.Cards[id-1]
	b.X += (float64(column) + inset) * step
	b.W = (float64(count) - 2*inset) * step
	return b
}

// captionBox returns the place of the lines beside a node.
func (l *layout) captionBox(id consensus.NodeID) display.Box {
	b := l.Cards[id-1]
	if id >= firstJournal {
		b.X = l.left
		b.W = max(0, l.Nodes[id-1].X-l.NodeRadius-4*l.Scale-l.left)
	}
	return b
}

// Route returns the path of messages. All those of a JournalNode pass through the channel.
func (l *layout) Route(from, to consensus.NodeID) cluster.Lane {
	switch {
	case max(from, to) < firstJournal:
		return l.DirectLane(from, to)
	case from > to:
		return l.Route(to, from).Reversed()
	}

	const nodeGap = 2 // between a node and the end of a lane
	p := l.Nodes[from-1]
	edge := func(center, toward display.Point) display.Point {
		return center.Add(toward.Sub(center).Unit().Times(l.NodeRadius + nodeGap))
	}

	if to.IsClient() {
		plate := l.Plates[to-consensus.ClientFirst]
		end := display.Pt(plate.Center().X+math.Copysign(plate.W/2, l.Center.X-plate.X), plate.Center().Y)
		control := display.Pt(p.X+(end.X-p.X)/4, p.Y-3*l.lineHeight) // between ZooKeeper and the captions
		return cluster.Lane{From: edge(p, control), Control: control, To: end}
	}

	q := l.Nodes[to-1].Add(display.Pt(l.NodeRadius+nodeGap, 0))
	control := display.Pt(l.table.X, (p.Y+q.Y)/2)
	if from < firstJournal {
		control = display.Pt(q.X+(l.table.X-q.X)*.3, l.table.Y-1.5*l.lineHeight)
	}
	return cluster.Lane{From: edge(p, control), Control: control, To: q}
}

// DrawLink omits the links that are rarely used. In a partition it stresses the others, which then show who is on which side.
func (l *layout) DrawLink(style display.Style, a, b consensus.NodeID) {
	if len(l.State.Groups) > 0 {
		style.Stroke, style.Width = l.Dim, 1.5
	}
	if isNameNode(a) != isNameNode(b) || l.HasLinkOverrides(a, b) {
		l.Base.DrawLink(style, a, b)
	}
}

// PlaceWalls separates the neighbors that the partition does, and bars the way of a NameNode that reaches no JournalNode.
func (l *layout) PlaceWalls(st *trace.State) (walls []cluster.Wall) {
	add := func(from, to display.Point) {
		line := make([]display.Point, int(from.DistanceTo(to)/cluster.WallHalfWidth)+2)
		for i := range line {
			line[i] = display.Lerp(from, to, float64(i)/float64(len(line)-1))
		}
		walls = append(walls, cluster.Wall{Pieces: [][]display.Point{line}})
	}
	bar := func(from, to consensus.NodeID, position float64) {
		if lane, ok := l.Lane(from, to); ok && st.Partitioned(from, to) {
			center := lane.PointAt(position)
			half := lane.DirectionAt(position).TurnRight().Times(l.NodeRadius)
			add(center.Sub(half), center.Add(half))
		}
	}

	journals := journalsOf(st).Members()
	bar(nameNodes[0], nameNodes[1], .5)
	for _, from := range nameNodes {
		bar(from, zooKeeper, .5)
		if !slices.ContainsFunc(journals, func(to consensus.NodeID) bool { return !st.Partitioned(from, to) }) {
			bar(from, firstJournal, .12)
		}
	}

	for _, id := range journals {
		if id > firstJournal && st.Partitioned(id-1, id) {
			between := display.Lerp(l.Nodes[id-2], l.Nodes[id-1], .5)
			add(display.Pt(l.left, between.Y), display.Pt(between.X+l.NodeRadius, between.Y))
		}
	}
	return walls
}
