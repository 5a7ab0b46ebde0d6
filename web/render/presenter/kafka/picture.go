package kafka

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
	"parley/web/render/text/inspect"
)

// Plan returns the rows of controllers and replicas, whatever the stage.
func (*Presenter) Plan(s *view.Scene, st *trace.State) cluster.Plan {
	return plan{controllers: min(s.Run.Quorums(st).Electors.Len(), len(st.Nodes)-1)}
}

type plan struct{ controllers int }

func (p plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	return &layout{Table: rows.NewTieredTable(d, space, p.controllers)}
}

// layout implements cluster.Layout.
type layout struct {
	rows.Table
	replicas *partition
	cells    []rows.Cell // reused by every call of row
}

func (l *layout) Update() {
	l.replicas = partitionAt(l.Moment())
	first, last := l.shownRecords()
	watermark := rows.Marker{
		Column: int(max(l.replicas.Watermark+1, first) - first), Label: l.Run.Lang.Get("symbol.watermark"), IsStale: l.replicas.Leader == nil,
	}
	contents := rows.Contents{Row: l.row, Sets: l.replicas.Sets(), Markers: []rows.Marker{watermark}}
	for i := first; i <= max(last, 1); i++ {
		contents.Headings = append(contents.Headings, l.Shape().Heading(l.Moment(), i))
	}
	l.Show(&contents)
}

// shownRecords returns the range of indexes that the rows show: the end of the longest log, unless that would hide the
// first record above the high watermark.
func (l *layout) shownRecords() (first, last consensus.Index) {
	columns := consensus.Index(l.Columns)
	last = min(l.replicas.End, l.replicas.Watermark+columns)
	return max(last, columns) - columns + 1, last
}

// row returns a replica's records. One is dashed until the replica knows that it is below the high watermark.
func (l *layout) row(n *trace.Node) rows.Row {
	first, last := l.shownRecords()
	if last == 0 {
		return rows.Row{Cells: []rows.Cell{{State: rows.Empty}}}
	}
	l.cells = l.cells[:0]
	for i := first; i <= last; i++ {
		l.cells = append(l.cells, l.replicas.Record(n, i))
	}
	return rows.Row{First: first, Cells: l.cells}
}

func (l *layout) isController(id consensus.NodeID) bool { return int(id) <= l.Heads }

// HasTimerArc is false for a replica, whose timer is a bar; see DrawTimers.
func (l *layout) HasTimerArc(id consensus.NodeID) bool { return l.isController(id) }

// ShowsTerms is false: the epoch is beside the controller.
func (*layout) ShowsTerms() bool { return false }

// Reword shortens every append to its record.
func (l *layout) Reword(x inspect.Exchange) inspect.Exchange {
	reworded := l.Table.Reword(x)
	if rows.IsAppend(x) {
		reworded.Request = x.Brief
	}
	return reworded
}

// DrawCard draws a replica's records, and above them what is unusual about it.
func (l *layout) DrawCard(n *trace.Node) {
	if l.isController(n.ID) {
		l.DrawHost(n.ID)
		l.drawController(n)
		return
	}
	l.Table.DrawCard(n)
	if l.RoleHeight == 0 || n.BootCount == 0 {
		return
	}
	notes := slices.Concat(l.replicas.Status(n), l.Notes(n.ID))
	if _, last := l.shownRecords(); n.LastIndex() > last {
		notes = append(notes, "+"+strconv.Itoa(int(n.LastIndex()-last)))
	}
	l.DrawStatus(n, notes)
}

// drawController writes what a controller has decided.
func (l *layout) drawController(n *trace.Node) {
	card := l.Cards[n.ID-1]
	room := l.W - card.X - 4
	lines := [2]string{l.Run.Lang.Get("replicas.controller"), l.replicas.Metadata(true)}
	if fitted, _ := display.Fit(lines[0], room, l.LabelSize()); fitted != lines[0] {
		lines[0] = l.Run.Lang.Say(l.Run.Protocol.TierOf(n.ID).Name)
	}
	if display.TextWidth(lines[1], l.LabelSize()-1, display.Sans) > room {
		lines[1] = l.replicas.Metadata(false)
	}

	ink := l.Text
	switch {
	case n.BootCount == 0:
		lines[1] = ""
	case !n.Up:
		lines[1] = l.Run.Lang.Get("replicas.controller-down")
		ink = l.Danger
	case l.replicas.Appointed == consensus.None:
		ink = l.Danger
	}

	for i, line := range lines {
		text, size := display.Fit(line, room, l.LabelSize()+float64(i))
		l.Label(display.Style{Fill: [...]display.RGBA{l.Dim, ink}[i], FontSize: uint8(size)}, card.X+2, card.Center().Y-3+float64(i)*(size+2), text)
	}
}

// DrawTimers shows, after the end of each lagging follower's log, how long the leader will keep waiting for it.
func (l *layout) DrawTimers() {
	const inset = 2
	const widthMax, fullTextWidthMin = 116, 84 // at scale 1

	first, last := l.shownRecords()
	for _, id := range l.replicas.Lagging.Members() {
		next := max(l.State.Node(id).LastIndex()+1, first)
		if next > last || l.replicas.Record(l.State.Node(id), next).State != rows.Vacant {
			continue
		}

		card := l.Cards[id-1]
		b := l.CellBox(id, int(next-first))
		b.X += inset
		b.W = max(0, min(card.X+card.W-b.X-inset, widthMax*l.Scale))

		text := l.Run.Lang.Get("replicas.lag")
		if b.W < fullTextWidthMin*l.Scale {
			text = l.Run.Lang.Get("replicas.lag-brief")
		}
		l.DrawCountdown(text, l.replicas.LagTimer, b)
	}
}

// DescribeCard returns the contents of a row as clauses.
func (l *layout) DescribeCard(n *trace.Node) []string {
	if l.isController(n.ID) {
		return []string{l.replicas.Metadata(true)}
	}
	clauses := append(l.replicas.Status(n), l.Table.DescribeCard(n)...)
	if l.replicas.Lagging.Has(n.ID) {
		clauses = append(clauses, l.Run.Lang.Get("replicas.lag-brief"))
	}
	if n == l.replicas.Leader {
		clauses = append(clauses, l.Run.Lang.Get("symbol.watermark")+" "+strconv.Itoa(int(n.Commit)))
	}
	return clauses
}

func (l *layout) Symbols() []picture.Symbol {
	label, _ := l.MarkerBox(0)
	all := []picture.Symbol{cluster.BoxSymbol("watermark", label), cluster.BoxSymbol("controller", l.Cards[0])}
	for k, name := range [...]string{"in-sync", "eligible"} {
		if b := l.SetLabelBox(k); b.W > 0 {
			all = append(all, cluster.BoxSymbol(name, b))
		}
	}

	for k := range l.State.Nodes {
		n := &l.State.Nodes[k]
		for column, c := range l.row(n).Cells {
			if c.IsUnflushed {
				all = append(all, cluster.BoxSymbol("unflushed", l.CellBox(n.ID, column)))
			}
		}
	}
	return append(all, l.Table.Symbols()...)
}
