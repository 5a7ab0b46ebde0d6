package redis

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
	"parley/web/render/text/wording"
)

// Plan returns a row of monitors above a row of the servers that they watch, whatever the stage.
func (*Presenter) Plan(s *view.Scene, st *trace.State) cluster.Plan {
	return plan{monitors: min(monitorCountOf(s.Run), len(st.Nodes)-1)}
}

type plan struct{ monitors int }

// layout implements cluster.Layout.
type layout struct {
	rows.Base
	monitors int           // the first nodes
	seats    []display.Box // by NodeID-1: the line between a node and its card for who runs it, or else its host; may be nil
}

// Arrange places, from top to bottom: the monitors' opinions, the monitors, the servers, their data, and the
// clients. The gap between the two tiers is left to the messages.
func (p plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	// Lengths at scale 1.
	const (
		tierDistance  = 76 // from the monitors to the servers
		tierMargin    = 49 // above the monitors and below the servers, for their cards
		cardHeight    = 28
		clientsHeight = 90
	)
	w, h := d.W, d.H
	monitorCount, serverCount := p.monitors, space.Nodes-p.monitors

	seatHeight := 0.
	if space.HasSeats || space.HostEms > 0 {
		seatHeight = 14
	}
	tiersHeight := tierDistance + 2*tierMargin + 2*seatHeight
	monitorY := tierMargin + seatHeight

	// Text keeps its size in a low picture, so scale is at least 1. Heights use unit, which shrinks until they fit.
	scale := display.Clamp(min(w/480, h/(tiersHeight+clientsHeight+16)), 1, 1.8)
	unit := min(scale, h/(tiersHeight+50))

	// The monitors' two lines of text and the gap below them cannot shrink, so the rest makes up for that.
	const opinionHeight = cardHeight + cluster.ArcGap
	if unit < 1 {
		unit = max((h-opinionHeight)/(tiersHeight+50-opinionHeight), unit/2)
	}
	shrinkage := max(0, 1-unit)

	width := min(w, 560*scale)
	if w >= rows.WideWidth { // the tiers are named in the margin
		width = min(width, w-120*scale)
	}

	spare := max(0, h-(tiersHeight+clientsHeight)*unit)
	gap := min(spare*.6, 50*unit)
	top := max(0, spare-100*unit)/2 + opinionHeight*shrinkage
	tierStep := tierDistance*unit + gap

	cellWidthMin := 42 * scale
	if w >= rows.WideWidth { // its text is large enough to shrink
		cellWidthMin = 33 * scale
	}

	column := width / float64(max(monitorCount, serverCount))
	l := &layout{Base: rows.Base{Drawing: d, Scale: scale}, monitors: monitorCount}
	l.Columns = int(display.Clamp(column/cellWidthMin, 2, 4))
	l.NodeRadius = min(16*unit, column/4)
	l.RadiusX, l.RadiusY = width/2, h/2
	l.Center = display.Pt(w/2, top+monitorY*unit+tierStep/2)

	// By tier: how far the centers of a card and a seat are below that of their node.
	cardOffsets := [...]float64{-34 - seatHeight, 36 + seatHeight}
	seatOffsets := [...]float64{-29, 27}
	for tier, count := range [...]int{monitorCount, serverCount} {
		step := width / float64(count)
		for i := range count {
			p := display.Pt(w/2+width*((float64(i)+.5)/float64(count)-.5), top+monitorY*unit+float64(tier)*tierStep)
			l.Nodes = append(l.Nodes, p)

			center := display.Pt(p.X, p.Y+cardOffsets[tier]*unit)
			l.Cards = append(l.Cards, display.BoxAround(center, display.Pt(step*.92, cardHeight*unit)))

			if seatHeight > 0 {
				seat := display.Pt(p.X, space.Top+p.Y+seatOffsets[tier]*unit)
				l.seats = append(l.seats, display.BoxAround(seat, display.Pt(step*.8, seatHeight*unit)))
			}
		}
	}

	for i := range monitorCount {
		l.Cards[i].Y -= opinionHeight * shrinkage
		l.Cards[i].H += cardHeight * shrinkage
	}

	clientsTop := top + (tiersHeight+14)*unit + gap + min(spare*.4, 16*unit)
	l.placeClients(space.Clients, clientsTop, width, unit)
	l.MoveDown(space.Top)
	return l
}

// placeClients puts the clients into a centered row of the given width, whose top is at y.
func (l *layout) placeClients(count int, y, width, unit float64) {
	// Lengths at scale 1.
	const (
		plateWidth, plateHeight       = 64, 22.
		historyWidth, operationHeight = 110, 22
		historyGap                    = 6
		sideBySideWidth               = plateWidth + historyGap + historyWidth + 8
	)
	const inset = .04 // on either side of a client, in steps

	step := width / float64(max(count, 2))
	room := step * (1 - 2*inset)
	l.ClientHalfSide = plateHeight / 2 * unit

	for i := range count {
		left := (l.W-width)/2 + float64(i)*step
		plate := display.Box{X: left + step*inset, Y: y, W: min(plateWidth*l.Scale, room), H: plateHeight * unit}
		history := display.Box{X: plate.X + plate.W + historyGap*l.Scale, Y: y, W: historyWidth * l.Scale, H: operationHeight * l.Scale}
		if step < sideBySideWidth*l.Scale {
			history.X, history.Y = plate.X, y+plate.H+5
			history.W = room
		}

		// The clients on the right mirror those on the left.
		if 2*i >= count {
			plate.X = 2*left + step - plate.X - plate.W
			history.X = 2*left + step - history.X - history.W
		}

		l.HistoryHeight = l.H - history.Y
		if history.W < cluster.ClientBoxWidthMin || l.HistoryHeight < 1.6*history.H {
			history = display.Box{}
		}

		l.Clients = append(l.Clients, plate.Center())
		l.ClientBoxes = append(l.ClientBoxes, history)
		l.Plates = append(l.Plates, plate)
	}
}

func (*layout) Update() {}

func (*layout) DrawLabels() {}

func (l *layout) Obstacles() []display.Box { return append(l.Base.Obstacles(), l.seats...) }

func (*layout) Describe() []string { return nil }

// ShowsTerms is false: the term is beside the vote.
func (*layout) ShowsTerms() bool { return false }

// Traffic makes the monitoring faint, because dozens of its messages are in flight at once. They are then no crowd.
func (l *layout) Traffic() cluster.Traffic {
	return cluster.Traffic{LabeledMax: cluster.UsualTraffic.LabeledMax + 2*l.monitors*len(l.Nodes), HeartbeatAlpha: .4}
}

// ParkedTexts gives the monitoring no labels where they would bury the other messages.
func (l *layout) ParkedTexts(f *trace.Flight, label *wording.MessageLabel, messageCount int) []string {
	if l.Run.IsHeartbeat(f.ID) && messageCount > len(l.Nodes) {
		return nil
	}
	return l.Base.ParkedTexts(f, label, messageCount)
}

// DrawLink omits ordinary links, whose place the lines of drawMonitoring take.
func (l *layout) DrawLink(style display.Style, a, b consensus.NodeID) {
	if l.HasLinkOverrides(a, b) {
		l.Base.DrawLink(style, a, b)
	}
}

// Route returns the path of messages. Within a tier, it bends around the nodes in between.
func (l *layout) Route(from, to consensus.NodeID) cluster.Lane {
	if from.IsClient() {
		return l.Route(to, from).Reversed()
	}

	p, radius := l.Nodes[from-1], l.NodeRadius+cluster.ArcGap
	if to.IsClient() {
		card := l.Cards[from-1]
		plate := l.Plates[to-consensus.ClientFirst]
		start := display.Pt(p.X, max(card.Y+card.H*1.2, p.Y+radius))
		end := display.Pt(plate.Center().X, plate.Y)
		return cluster.Lane{From: start, Control: display.Lerp(start, end, .5), To: end}
	}

	q := l.Nodes[to-1]
	lane := l.DirectLane(from, to)
	if p.Y == q.Y && max(from, to)-min(from, to) > 1 {
		lane.Control.Y += math.Copysign(4*l.NodeRadius+12, l.Center.Y-p.Y)
	}
	return lane
}

// PlaceWalls returns the borders between neighbors that a partition separates, with doors for the open links within a tier.
func (l *layout) PlaceWalls(st *trace.State) (walls []cluster.Wall) {
	var lines, doors [][2]display.Point
	monitors, last := l.monitors, l.Cards[len(l.Cards)-1]
	for i, p := range l.Nodes {
		for k := i + 1; k < len(l.Nodes); k++ {
			a, b := consensus.NodeID(i+1), consensus.NodeID(k+1)
			q := l.Nodes[k]
			switch x := (p.X + q.X) / 2; {
			case !st.Partitioned(a, b):
				const doorLength = .25 // as a part of the lane
				lane := l.Route(a, b)
				for f := 0.; p.Y == q.Y && f < 1; f += doorLength {
					doors = append(doors, [2]display.Point{lane.PointAt(f), lane.PointAt(f + doorLength)})
				}
			case p.Y != q.Y:
				above := l.RadiusX / float64(monitors)
				below := l.RadiusX / float64(len(l.Nodes)-monitors)
				left := max(p.X-above, q.X-below)
				right := min(p.X+above, q.X+below)
				if right > left+1 {
					lines = append(lines, [2]display.Point{display.Pt(left, l.Center.Y), display.Pt(right, l.Center.Y)})
				}
			case k == i+1 && k < monitors:
				lines = append(lines, [2]display.Point{display.Pt(x, l.Cards[0].Y), display.Pt(x, l.Center.Y)})
			case k == i+1:
				// A border between monitors that lies right above is extended, so that the two are one wall.
				from, to := display.Pt(x, l.Center.Y), display.Pt(x, last.Y+last.H)
				if above := slices.Index(lines, [2]display.Point{display.Pt(x, l.Cards[0].Y), from}); above >= 0 {
					lines[above][1] = to
				} else {
					lines = append(lines, [2]display.Point{from, to})
				}
			}
		}
	}

	// SplitAtDoors opens a wall by leaving out points, so even a straight wall needs points all along it.
	for _, ends := range lines {
		line := make([]display.Point, int(ends[0].DistanceTo(ends[1])/cluster.WallHalfWidth)+2)
		for i := range line {
			line[i] = display.Lerp(ends[0], ends[1], float64(i)/float64(len(line)-1))
		}
		walls = append(walls, cluster.Wall{Pieces: cluster.SplitAtDoors(line, doors)})
	}
	return walls
}

func (l *layout) DrawBackdrop() {
	l.drawMonitoring()
	l.Base.DrawBackdrop()
}

// drawMonitoring names the tiers, and joins each node to its primary. The line is dashed for a monitor, and faint if the
// node cannot hear that primary.
func (l *layout) drawMonitoring() {
	for i, p := range l.Nodes {
		n, size := &l.State.Nodes[i], l.LabelSize()
		if l.W >= rows.WideWidth && (i == 0 || i == l.monitors) {
			name := wording.Capitalize(l.Run.Lang.Say(l.Run.Protocol.TierOf(n.ID).Plural))
			l.Label(display.Style{Fill: l.Dim, FontSize: uint8(size)}, l.Center.X-l.RadiusX-48*l.Scale, p.Y+size*.35, name)
		}

		lane, ok := l.Lane(n.Leader, n.ID)
		if !ok || !n.Up {
			continue
		}
		color, _ := l.NodeColors(n)
		style := display.Style{Stroke: color, Width: 2}
		q := l.Nodes[n.Leader-1]
		if !l.State.Node(n.Leader).Up || !l.Run.Cluster().CanSend(l.State, n.Leader, n.ID) {
			style.Stroke = color.WithAlpha(.25)
		}
		if i < l.monitors {
			style.Width, style.DashOn, style.DashOff = 1.5, 5, 4
		}

		if i < l.monitors || max(n.ID, n.Leader)-min(n.ID, n.Leader) == 1 {
			l.Line(style, p.X, p.Y, q.X, q.Y)
		} else {
			l.Curve(style, q, lane.Control, p)
		}
	}
}

// DrawCard writes a monitor's opinion above it, or draws a server's last writes below it.
func (l *layout) DrawCard(n *trace.Node) {
	if l.SeatStatus(n.ID) != (cluster.SeatStatus{}) {
		l.DrawSeat(n.ID, l.seats[n.ID-1])
	} else if host := l.Run.Setup.HostName(n.ID); host != "" {
		b := l.seats[n.ID-1]
		host = display.ShortenCommand(host, b.W, display.FittedSize(host, b.W, l.LabelSize()))
		l.WriteCentered(host, b, display.Style{Fill: l.Text}, min(l.LabelSize(), b.H))
	}

	card := l.Cards[n.ID-1]
	p := l.Nodes[n.ID-1]
	size := l.LabelSize()
	l.DrawNotes(l.Notes(n.ID), display.Pt(p.X+l.NodeRadius+cluster.OutlineGap, p.Y-4), display.Start, cluster.NoteHeight)

	// The status goes between the tiers, where a node that is down has no traffic of its own.
	if status := exitStatus(l.Run, n); status != "" {
		center := display.Pt(p.X, p.Y+math.Copysign(l.NodeRadius+size, l.Center.Y-p.Y))
		if n.Up && l.Run.Role(n.Role).IsLeader { // above the crown
			center.Y -= size
		}
		l.WriteCentered(status, display.BoxAround(center, display.Pt(card.W, size)), display.Style{Fill: l.Danger, Stroke: l.Paper, Width: 3}, size)
	}

	if int(n.ID) <= l.monitors {
		vote, primary := opinion(l.Moment(), n)
		ink := l.TextOfHue(l.Run.NodeHue(l.Scene.Cursor, n))
		if suspects(n) {
			ink = l.Danger
		}

		if term, _ := wording.TermLabel(l.Run, n.Term); vote != "" && l.W >= rows.WideWidth && !l.Scene.Simplified {
			vote += " · " + term
		}
		style := display.Style{Fill: l.Text, Bold: n.Vote == n.ID}
		if vote == "" && l.W < rows.WideWidth { // there is no margin to name the tier in
			vote = wording.Capitalize(l.Run.Lang.Say(l.Run.Protocol.TierOf(n.ID).Name))
			style = display.Style{Fill: l.Dim}
		}

		card.H /= 2
		l.WriteCentered(vote, card, style, size)
		card.Y += card.H - 1
		l.WriteCentered(primary, card, display.Style{Fill: ink, Bold: true}, size)
		return
	}

	cells, omitted := lastWrites(l.Moment(), n, l.Columns)
	const inset = .03 // on either side of a cell, in steps
	columns := float64(max(len(cells), 1))
	step := min(card.W/columns, 56*l.Scale)
	b := display.Box{X: p.X - step*(columns/2-inset), Y: card.Y, W: step * (1 - 2*inset), H: card.H * .7}

	if len(cells) == 0 {
		l.DrawCell(n, &rows.Cell{State: rows.Empty}, b)
	} else if omitted > 0 {
		top := b.Y
		if l.seats != nil {
			top = l.seats[n.ID-1].Y + 2
		}
		l.Label(display.Style{Fill: l.Dim, FontSize: uint8(size - 1)}, b.X, top-3, "+"+strconv.Itoa(omitted))
	}

	left := b.X
	for i, c := range cells {
		// Neighbors share a note, which is wider than a phone's cell.
		if i == len(cells)-1 || cells[i+1].Note != c.Note {
			style := display.Style{Fill: l.TextOfHue(view.NamedHue("orange")), Stroke: l.Paper, Width: 3, Bold: true}
			if c.State == rows.Lost {
				style.Fill = l.Danger
			}
			width := max(b.X+b.W-left, min(58*l.Scale, card.W))
			x := display.Clamp((left+b.X+b.W-width)/2, card.X, card.X+card.W-width)
			l.WriteCentered(c.Note, display.Box{X: x, Y: b.Y + b.H + 2, W: width, H: size}, style, size-1)
			left = b.X + step
		}

		c.Note = ""
		l.DrawCell(n, &c, b)
		b.X += step
	}
}

// DrawTimers shows, above a primary that has lost its replicas, how long it will keep accepting writes.
func (l *layout) DrawTimers() {
	for i := l.monitors; i < len(l.State.Nodes); i++ {
		n, p := &l.State.Nodes[i], l.Nodes[i]
		if allowance := lagAllowance(l.Moment(), n); allowance.IsSet() && !n.IsShuttingDown() {
			size := display.Pt(min(l.Cards[i].W-8, 100*l.Scale), 22*l.Scale)
			b := display.BoxAround(display.Pt(p.X, p.Y-l.NodeRadius*1.8-size.Y/2), size)
			l.DrawCountdown(allowanceText(l.Moment(), allowance), allowance, b)
		}
	}
}

func (l *layout) DescribeCard(n *trace.Node) (words []string) {
	if !n.Up {
		words = append(words, exitStatus(l.Run, n))
	}
	if int(n.ID) <= l.monitors {
		vote, primary := opinion(l.Moment(), n)
		return append(words, primary, vote)
	}
	if allowance := lagAllowance(l.Moment(), n); allowance.IsSet() {
		words = append(words, allowanceText(l.Moment(), allowance))
	}
	cells, _ := lastWrites(l.Moment(), n, l.Columns)
	return append(words, rows.DescribeCells(cells)...)
}

// Symbols adds the symbols of the monitors' opinions and the servers' writes.
func (l *layout) Symbols() (all []picture.Symbol) {
	for i, card := range l.Cards {
		name := "writes"
		if i < l.monitors {
			name = "opinion"
		}
		all = append(all, cluster.BoxSymbol(name, card))
	}
	isTerm := func(s picture.Symbol) bool { return s.Name == "term" } // a node has the color of its primary instead
	return append(all, slices.DeleteFunc(l.Base.Symbols(), isTerm)...)
}
