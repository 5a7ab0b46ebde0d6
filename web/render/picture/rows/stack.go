package rows

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

// stack is the part of a cluster.Layout that puts each node in a row of its own. Its card is called a tray.
type stack struct {
	Base
	RoleHeight float64   // of the line above a tray; 0 if there is no room for it
	step       float64   // the height of a row
	linkWidth  float64   // the space for links, to the left of the nodes
	hostWidth  float64   // the space for hosts, to the right of the nodes; 0 if they stand below them
	labelWidth float64   // the space for the labels of sets, to the right of the trays; 0 if they stand above them
	wallGaps   []float64 // by NodeID-1: how far above a node's center a wall runs
	hasBands   bool      // each row has a line above and below its tray, for the labels of sets; the role is in the lower one
	sets       [2]placedSet
}

// newStack places, from left to right: clients, links, nodes and trays. In a pipeline, the last of several clients
// is the consumer, and stands to the right of the trays. So does the last client beside sets, which leaves each history more room.
func newStack(d *cluster.Drawing, space cluster.Space, isPipeline, hasSets bool) stack {
	w, h, nodeCount, clientCount := d.W, d.H, space.Nodes, space.Clients
	leftCount := clientCount
	sides := float64(min(clientCount, 1))
	if (isPipeline || hasSets) && clientCount > 1 {
		leftCount, sides = clientCount-1, 2
	}

	rowCount := float64(max(nodeCount, 1))
	scale := display.Clamp(min(w/540, h/max(rowCount, float64(leftCount))/72), 1, 1.8)
	step := min((h-2)/rowCount, 92*scale)
	l := stack{Base: Base{Drawing: d, Scale: scale}, step: step}

	const trayShare = .84 // the share of a row's content that its tray and role may fill
	content := step       // the height that a row's node and tray may use
	switch {
	case hasSets && step >= 58:
		step = min(step, (h-8)/rowCount)
		l.step = step
		l.hasBands = true
		content = (step - 32*scale) / trayShare
	case hasSets:
		step = min(step, max(h-32*scale, 1)/rowCount)
		l.step, content = step, step*.9
	case step >= 48:
		l.RoleHeight = 14 * scale
	}
	l.NodeRadius = display.Clamp(min(step*.28, content*.42), 8, 19*scale)

	clientWidth := min(96*scale, w*.245)
	nodeWidth := 2 * (l.NodeRadius + cluster.OutlineGap)
	free := max(w-8-sides*clientWidth-nodeWidth, 40)
	trayWidth := min(free*.84, free-(w-300)*.22, 250*scale)
	if hasSets { // leave room for the outlines
		trayWidth = min(trayWidth-8*scale, 180*scale)
	}
	gaps := min(free-trayWidth, 130*scale)
	l.linkWidth = gaps * (1 - .25*max(sides-1, 0))

	l.Columns = int(display.Clamp(trayWidth/(58*scale), 2, 4))
	if hasSets {
		l.Columns = max(1, int(trayWidth/(80*scale)))
	}

	left := 4 + (free-trayWidth-gaps)/2
	x := left + min(sides, 1)*clientWidth + l.linkWidth + nodeWidth/2
	l.Center = display.Pt(x, h/2)
	l.RadiusX, l.RadiusY = w/2, h/2
	trayHeight := display.Clamp(content*trayShare-l.RoleHeight, 12, 46*scale)
	for i := range nodeCount {
		y := h/2 + (float64(i)-(rowCount-1)/2)*step + l.RoleHeight/2
		l.Nodes = append(l.Nodes, display.Pt(x, y))
		l.wallGaps = append(l.wallGaps, (step+l.RoleHeight)/2)
		l.Cards = append(l.Cards, display.Box{X: x + nodeWidth/2, Y: y - trayHeight/2, W: trayWidth, H: trayHeight})
	}

	const plateHeightMax = 32
	clientStep := min(h/float64(max(leftCount, 1)), 156*scale)
	below := max(42*scale, clientStep-plateHeightMax*scale-2) // at least a request, its response and a problem
	if clientStep < below+16 {
		below = 0
	}
	l.HistoryHeight = below - 4*scale
	l.ClientHalfSide = display.Clamp(clientStep-below-2, 4, plateHeightMax*scale) / 2

	for i := range clientCount {
		p := display.Pt(left+clientWidth/2, (h-below)/2+(float64(i)-float64(leftCount-1)/2)*clientStep)
		if i == leftCount {
			p = display.Pt(w-p.X, (h-below)/2)
		}
		plate := display.BoxAround(p, display.Pt(clientWidth-8, 2*l.ClientHalfSide))
		var exchange display.Box
		if below > 0 {
			exchange = display.Box{X: p.X - clientWidth/2, Y: plate.Y + plate.H + 6*scale, W: clientWidth, H: 22 * scale}
		}
		l.Clients = append(l.Clients, p)
		l.ClientBoxes = append(l.ClientBoxes, exchange)
		l.Plates = append(l.Plates, plate)
	}
	return l
}

// Route returns the path of messages between two nodes, which bends around the rows between them, or between a
// node and a client.
func (l *stack) Route(from, to consensus.NodeID) cluster.Lane {
	if from.IsClient() {
		return l.Route(to, from).Reversed()
	}

	p, radius := l.Nodes[from-1], l.NodeRadius+cluster.ArcGap
	if to.IsClient() {
		plate := l.Plates[to-consensus.ClientFirst]
		start := display.Pt(p.X-radius, p.Y)
		end := display.Pt(plate.X+plate.W, plate.Center().Y)
		if tray := l.Cards[from-1]; plate.X > p.X {
			start.X, end.X = tray.X+tray.W+l.labelWidth, plate.X
		}
		return cluster.Lane{From: start, Control: display.Lerp(start, end, .5), To: end}
	}

	q := l.Nodes[to-1]
	down := math.Copysign(1, q.Y-p.Y)
	reach := max(.15, 1-.8*l.step/math.Abs(q.Y-p.Y))
	bulge := (min(l.linkWidth, l.step)+10)*reach + 4 + 3*down
	p = display.Polar(p, radius, math.Pi-down*(1-reach))
	q = display.Polar(q, radius, math.Pi+down*(1-reach))
	return cluster.Lane{From: p, Control: display.Pt(p.X-2*bulge, (p.Y+q.Y)/2), To: q}
}

// PlaceWalls returns a wall between all adjacent rows that a partition separates. It stops short of the links if one of
// them is open.
func (l *stack) PlaceWalls(st *trace.State) (walls []cluster.Wall) {
	for i := 1; i < len(l.Nodes); i++ {
		if !st.Partitioned(consensus.NodeID(i), consensus.NodeID(i+1)) {
			continue
		}
		x := l.Center.X - l.NodeRadius - cluster.OutlineGap - min(l.linkWidth, l.step)*.7
		for above := range i {
			for below := i; below < len(l.Nodes); below++ {
				if !st.Partitioned(consensus.NodeID(above+1), consensus.NodeID(below+1)) {
					x = l.Center.X - l.NodeRadius
				}
			}
		}
		y := l.Nodes[i].Y - l.wallGaps[i]
		var line []display.Point
		for ; x <= l.Cards[i].X+l.Cards[i].W; x += cluster.WallHalfWidth {
			line = append(line, display.Pt(x, y))
		}
		walls = append(walls, cluster.Wall{Pieces: [][]display.Point{line}})
	}
	return walls
}

// Obstacles adds the labels of the sets, the hosts, and the lines above the trays.
func (l *stack) Obstacles() []display.Box {
	obstacles := append(l.Base.Obstacles(), l.sets[0].labelBox, l.sets[1].labelBox)
	for _, tray := range l.Cards {
		obstacles = append(obstacles, display.Box{X: tray.X, Y: tray.Y - l.RoleHeight, W: tray.W, H: l.RoleHeight})
	}
	return append(obstacles, l.hostBoxes()...)
}

// ShowsTerms is true unless timestamps order the data.
func (l *stack) ShowsTerms() bool {
	return !l.Run.Table(l.Scene.Cursor.Events, l.Columns).HasTimestamps
}
