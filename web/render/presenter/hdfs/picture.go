package hdfs

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
)

func (l *layout) Update() { l.log = editLogAt(l.Moment(), consensus.Index(l.Columns)) }

// ShowsTerms is false: the epochs are beside the nodes.
func (*layout) ShowsTerms() bool { return false }

// DrawBackdrop draws the segments and the lock.
func (l *layout) DrawBackdrop() {
	for _, segment := range l.log.segments() {
		l.DrawColumnSet(segment, l.table)
	}

	name := l.Run.Lang.Say(l.Run.Protocol.TierOf(firstJournal).Plural)
	l.Label(display.Style{Fill: l.Dim, FontSize: uint8(l.LabelSize())}, l.left, l.table.Y+l.LabelSize(), name)
	l.Base.DrawBackdrop()

	if holder := l.State.Node(zooKeeper).Leader; isNameNode(holder) && l.State.Node(holder) != nil {
		p := l.Nodes[holder-1]
		p.X -= sideOf(holder) * (l.NodeRadius + 14*l.Scale)
		l.DrawPadlock(p, 16*l.Scale, l.Text)
	}
}

// DrawLabels keeps the reason for a NameNode's exit on the links by which it came.
func (l *layout) DrawLabels() {
	l.Group("aria-hidden", "true", "style", "pointer-events:none") // the node's description has the reason
	for _, id := range nameNodes {
		if b := l.reasonBox(id); b.W > 0 {
			style := display.Style{Stroke: l.Danger, Width: 1.5}
			for _, journal := range exitOf(l.Moment(), id).refusers.Members() {
				if lane, ok := l.Lane(journal, id); ok {
					l.HighlightLane(style, lane)
					l.Arrowhead(l.Danger, lane.To, lane.DirectionAt(1))
				}
			}
			style.Fill = l.SurfaceColor()
			l.Rect(style, b.X, b.Y, b.W, b.H, b.H/2)
			l.WriteCentered(exitReason(l.Moment(), id), b, display.Style{Fill: l.Danger, Bold: true}, l.LabelSize())
		}
	}
	l.Ungroup()
}

// reasonBox returns the place of the reason for a NameNode's exit. It is empty if there is none.
func (l *layout) reasonBox(id consensus.NodeID) display.Box {
	reason := exitReason(l.Moment(), id)
	if reason == "" {
		return display.Box{}
	}
	width := display.TextWidth(reason, l.LabelSize(), display.Sans)*1.2 + l.lineHeight
	offset := max(width/2+2, l.Center.DistanceTo(l.Nodes[id-1]))
	center := display.Pt(l.Center.X+sideOf(id)*offset, (l.Center.Y+1.5*l.lineHeight+l.table.Y)/2)
	return display.BoxAround(center, display.Pt(width, 1.45*l.lineHeight))
}

// A line is a part of the caption beside a node.
type line struct {
	text   string
	ink    display.RGBA
	isBold bool
}

// DrawCard writes a node's caption, and draws a JournalNode's edits.
func (l *layout) DrawCard(n *trace.Node) {
	b, seat := l.captionBox(n.ID), l.SeatStatus(n.ID)
	text, isAlarming := status(l.Moment(), n)
	state := line{text, l.TextOfHue(l.Run.NodeHue(l.Scene.Cursor, n)), true}
	if isAlarming {
		state.ink = l.Danger
	}

	lines := []line{{text: l.Run.Lang.Say(l.Run.Protocol.TierOf(n.ID).Name), ink: l.Dim}, state}
	switch notes, host := l.Notes(n.ID), l.Run.Setup.HostName(n.ID); {
	case len(notes) > 0:
		lines[0] = line{text: strings.TrimPrefix(host+" · "+strings.Join(notes, ", "), " · "), ink: l.Danger}
	case seat != cluster.SeatStatus{}:
		lines[0].text = ""
		l.DrawSeat(n.ID, display.Box{X: b.X, Y: min(b.Y, b.Center().Y-l.lineHeight), W: b.W, H: l.lineHeight})
	case host != "":
		if both := host + " · " + lines[0].text; n.ID < firstJournal && display.TextWidth(both, l.LabelSize(), display.Sans) <= b.W {
			host = both
		}
		lines[0] = line{text: display.ShortenCommand(host, b.W, display.FittedSize(host, b.W, l.LabelSize())), ink: l.Text}
	case n.ID >= firstJournal:
		lines = lines[1:]
	}

	if isNameNode(n.ID) {
		lines = append(lines, line{text: namespace(l.Moment(), n), ink: l.Text})
	}

	l.writeCaption(lines, b, b.X < l.Nodes[n.ID-1].X)
	if n.ID >= firstJournal {
		l.drawEdits(n)
	}
}

// writeCaption writes lines in a box, aligned toward their node.
func (l *layout) writeCaption(lines []line, b display.Box, isLeftOfNode bool) {
	x, align := b.X, display.Start
	if isLeftOfNode {
		x, align = b.X+b.W, display.End
	}

	for i, line := range lines {
		size := display.FittedSize(line.text, b.W/display.BoldWidthFactor, min(l.LabelSize()+1, max(l.lineHeight, 9)))
		if text := display.Shorten(line.text, b.W, size, display.Sans); text != "" {
			y := b.Center().Y + (float64(i)-float64(len(lines)-1)/2)*l.lineHeight + size*.35
			l.Label(display.Style{Fill: line.ink, FontSize: uint8(size), Bold: line.isBold, Align: align}, x, y, text)
		}
	}
}

func (l *layout) drawEdits(n *trace.Node) {
	cells := l.log.cells(n)
	for column := range cells {
		b := l.cellsBox(n.ID, column, 1)
		c := &cells[column]
		if verb, path, ok := strings.Cut(c.Text, " "); ok && display.TextWidth(c.Text, l.LabelSize(), display.Sans)*display.BoldWidthFactor > b.W {
			// The path is what tells edits apart.
			c.Text = path
			c.Note = cmp.Or(c.Note, verb)
		}

		l.DrawCell(n, c, b)
		l.DrawPointer(n.ID, l.log.first+consensus.Index(column), b)
	}

	switch {
	case l.log.skipped.Has(n.ID):
		b := l.cellsBox(n.ID, len(cells), skipNoteColumns)
		lines := display.SplitInTwo(l.Run.Lang.Get("journals.skipped"))
		b.H /= float64(len(lines))
		for _, text := range lines {
			l.WriteCentered(text, b, display.Style{Fill: l.TextOfHue(view.NamedHue("orange")), Bold: true}, min(l.LabelSize(), b.H))
			b.Y += b.H
		}
	case n.LastIndex() == 0:
		l.DrawCell(n, &rows.Cell{State: rows.Empty}, l.cellsBox(n.ID, 0, 1))
	}
}

func (l *layout) DescribeCard(n *trace.Node) []string {
	text, _ := status(l.Moment(), n)
	switch {
	case n.ID == zooKeeper:
		return []string{text}
	case isNameNode(n.ID): // its role and epoch are described already
		return []string{cmp.Or(exitReason(l.Moment(), n.ID), namespace(l.Moment(), n))}
	}

	clauses := append([]string{text}, rows.DescribeCells(l.log.cells(n))...)
	if l.log.skipped.Has(n.ID) {
		clauses = append(clauses, l.Run.Lang.Get("journals.skipped"))
	}
	return clauses
}

// Describe names the segments.
func (l *layout) Describe() (labels []string) {
	for _, segment := range l.log.segments() {
		labels = append(labels, segment.Label)
	}
	return labels
}

// Obstacles adds the texts that are not on cards.
func (l *layout) Obstacles() []display.Box {
	headings := display.Box{X: l.left, Y: l.table.Y, W: l.table.X + l.table.W - l.left, H: l.lineHeight}
	obstacles := append(l.Base.Obstacles(), headings, l.reasonBox(nameNodes[0]), l.reasonBox(nameNodes[1]))
	for _, id := range l.log.journals {
		obstacles = append(obstacles, l.captionBox(id))
	}
	return obstacles
}

func (l *layout) Symbols() []picture.Symbol {
	all := []picture.Symbol{cluster.BoxSymbol("failover-lock", l.captionBox(zooKeeper)), cluster.BoxSymbol("segment", l.table)}
	for _, id := range l.log.journals {
		all = append(all, cluster.BoxSymbol("promised-epoch", l.captionBox(id)))
	}
	return append(all, l.Base.Symbols()...)
}
