package gfs

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
	"parley/web/render/text/inspect"
)

// Plan returns the rows of the master and the chunkservers, whatever the stage.
func (*Presenter) Plan(*view.Scene, *trace.State) cluster.Plan { return plan{} }

type plan struct{}

func (plan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	const columns, columnWidthMin = 4, 44 // records are short, so a phone has room for more cells than usual
	l := &layout{Table: rows.NewTieredTable(d, space, min(1, space.Nodes-1))}
	if l.Cards[l.Heads].W >= columns*columnWidthMin {
		l.SetColumns(columns)
	}
	return l
}

// layout implements cluster.Layout.
type layout struct {
	rows.Table
	chunk *chunk
	first consensus.Index // of the first column; the rows show the end of the longest replica
	cells []rows.Cell     // reused by every call of row
}

func (l *layout) Update() {
	columns := consensus.Index(l.Columns)
	l.chunk = chunkAt(l.Moment())
	l.first = max(l.chunk.end, columns) - columns + 1
	contents := rows.Contents{Row: l.row, Sets: l.chunk.sets()}
	for i := l.first; i <= max(l.chunk.end, 1); i++ {
		contents.Headings = append(contents.Headings, l.Shape().Heading(l.Moment(), i))
	}
	l.Show(&contents)
}

// row returns a replica's records. One is dashed unless its append has succeeded.
func (l *layout) row(n *trace.Node) rows.Row {
	if l.chunk.end == 0 {
		return rows.Row{Cells: []rows.Cell{{State: rows.Empty}}}
	}
	l.cells = l.cells[:0]
	for i := l.first; i <= l.chunk.end; i++ {
		l.cells = append(l.cells, l.chunk.record(n, i))
	}
	return rows.Row{First: l.first, Cells: l.cells}
}

// HasTimerArc is false: the lease is a bar; see DrawTimers.
func (*layout) HasTimerArc(consensus.NodeID) bool { return false }

// ShowsTerms is false: versions are beside the master and above the rows.
func (*layout) ShowsTerms() bool { return false }

// Reword shortens an answered append to its record, and names the replica that served a read.
func (l *layout) Reword(x inspect.Exchange) inspect.Exchange {
	switch {
	case x.Responder != consensus.None && l.Run.Machine.IsRead(x.Request):
		x.Request += " " + l.Run.Name(x.Responder)
	case rows.IsAppend(x) && !x.IsWaiting:
		x.Request = x.Brief
	}
	return x
}

// DrawCard draws a replica's records, and above them what is unusual about it.
func (l *layout) DrawCard(n *trace.Node) {
	if n.ID == masterID {
		l.DrawHost(n.ID)
		l.drawMaster()
		return
	}
	l.Table.DrawCard(n)
	if l.RoleHeight > 0 {
		l.DrawStatus(n, slices.Concat(l.chunk.status(n), l.Notes(n.ID)))
	}
}

// drawMaster writes the master's version, and below it who holds the lease.
func (l *layout) drawMaster() {
	card, master := l.Cards[0], l.chunk.master
	title := l.Run.Lang.Say(l.Run.Protocol.TierOf(masterID).Name)
	if master.Term > 0 {
		title += " · " + versionText(l.Run, master)
	}

	inks := [...]display.RGBA{l.Dim, l.Text}
	if !master.Up && master.BootCount > 0 {
		inks[1] = l.Danger
	}

	for i, line := range [...]string{title, l.chunk.lease()} {
		text, size := display.Fit(line, l.W-card.X-4, l.LabelSize()+float64(i))
		l.Label(display.Style{Fill: inks[i], FontSize: uint8(size)}, card.X+2, card.Center().Y-3+float64(i)*(size+2), text)
	}
}

// DrawTimers shows how long the lease lasts, and how long the primary will wait for a secondary that is late.
func (l *layout) DrawTimers() {
	const patience = 2 // network latencies
	c, card := l.chunk, l.Cards[0]
	size := l.LabelSize() + 1
	indent := display.TextWidth(c.lease(), size, display.Sans) + size*.8
	if lease := c.master.Timers[leaseTimer]; lease.IsSet() && card.W > indent {
		color, _ := l.ColorsOfHue(l.Run.HueIndex(c.master.Term))
		l.DrawTimerBar(lease, color, display.Box{X: card.X + indent, Y: card.Center().Y + size*.3, W: min(card.W-indent, 90*l.Scale), H: size * .6})
	}

	if c.open < l.first {
		return
	}
	timeout := c.primary.Timers[replyTimer]
	latency := consensus.Duration(l.Run.Parameter(l.State, scenario.Latency, consensus.None, consensus.None))
	for _, id := range c.lacking.Members() {
		if n := l.State.Node(id); n != nil && n.LastIndex() < c.open && timeout.Span-timeout.Left(l.Now) > patience*latency {
			l.DrawCountdown(l.Run.Lang.Get("chunk.no-ack"), timeout, l.CellBox(id, int(c.open-l.first)))
		}
	}
}

// DescribeCard returns the contents of a row as clauses.
func (l *layout) DescribeCard(n *trace.Node) []string {
	if n.ID == masterID {
		return []string{l.chunk.lease()}
	}
	return append(l.chunk.status(n), l.Table.DescribeCard(n)...)
}

func (l *layout) Symbols() []picture.Symbol {
	all := []picture.Symbol{cluster.BoxSymbol("chunk-lease", l.Cards[0])}
	for k, name := range [...]string{"current-replica", "stale-replica"} {
		if b := l.SetLabelBox(k); b.W > 0 {
			all = append(all, cluster.BoxSymbol(name, b))
		}
	}

	for k := range l.State.Nodes {
		n := &l.State.Nodes[k]
		for column, c := range l.row(n).Cells {
			switch b := l.CellBox(n.ID, column); {
			case isGap(n.At(l.first + consensus.Index(column))):
				all = append(all, cluster.BoxSymbol("gap", b))
			case c.State == rows.Stored:
				all = append(all, cluster.BoxSymbol("open", b))
			case c.State == rows.Decided:
				all = append(all, cluster.BoxSymbol("committed", b))
			}
		}
	}
	return append(all, l.Table.Symbols()...)
}
