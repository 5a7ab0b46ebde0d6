package logs

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// grid holds the positions of rows and columns.
type grid struct {
	w, h                 float64
	gutter, cellsTop     float64 // width left of the cells, height above them
	headerBottom         float64 // the indexes are above it
	cellWidth, rowHeight float64
	rowCount             int
	exchange             exchange        // shown below the rows, unless it is zero
	showsRoles           bool            // below the names
	lastIndex            consensus.Index // the highest index of any log, or the number of keys
	scrollX, scrollY     float64         // in pixels
}

// Sizes of the logs, in pixels.
const (
	rowHeightMin, rowHeightMax = 11., 60.  // nine nodes fit below the ring on a phone
	cellWidthMin               = 25.       // for a term alone
	keyWidthMin, keyWidthMax   = 90., 260. // for a value and two ballots
	tallRowHeight              = 44.       // from here on, a cell has its term above its command
	logsMarginRight            = 12.
	logsHeaderHeight           = 20.
	quorumRowHeight            = 18. // below the header
	nameWidth                  = 38.
	roleWidthMin, roleWidthMax = 24., 48. // what a role below the name adds to nameWidth
	roleRowHeightMin           = 32.      // from here on, a row has space for the role
)

// Height returns a comfortable height for the logs of a run.
func Height(run *view.Run) float64 {
	return HeightOf(run.NodesAfter(run.Len()), shape.Of(run).Traits().HasChoices)
}

// HeightOf is Height for a number of nodes.
func HeightOf(nodeCount int, hasChoices bool) float64 {
	return CompactHeightOf(nodeCount, hasChoices) + 4*float64(nodeCount) + 2
}

// CompactHeightOf returns the least height at which the logs show all that they show at [HeightOf].
func CompactHeightOf(nodeCount int, hasChoices bool) float64 {
	h := logsHeaderHeight + roleRowHeightMin*float64(nodeCount) + 2
	if hasChoices {
		h += quorumRowHeight
	}
	return h
}

// Width returns a comfortable width for the logs at a moment, in pixels. It has space for all entries with their
// commands, and for what drawFate says about them.
func Width(run *view.Run, at view.Cursor) float64 {
	const fontSize, cellPadding = 14, 16
	const entryWidth, slotWidth = 64., 128. // a slot also holds a promise
	store := shape.Of(run)
	cellWidth := entryWidth
	if store.Traits().IsKeyed {
		cellWidth = keyWidthMax
	} else if store.Traits().HasChoices {
		cellWidth = slotWidth
	}

	hasFate := len(narrate.Violations(run, at, 1)) > 0
	moment := shape.Moment{Run: run, Cursor: at, State: run.State(at.Events)}
	columnCount := consensus.Index(1)
	for i := range moment.State.Nodes {
		n := &moment.State.Nodes[i]
		length := store.Len(moment, n)
		columnCount = max(columnCount, length)
		hasFate = hasFate || run.Overwritten(at, n).HasEntry || moment.IsTooOld(n, n.LastIndex())
		for k := n.SnapshotIndex + 1; k <= length; k++ {
			textWidth := display.TextWidth(store.Cell(moment, n, k).Text, fontSize, display.Sans)
			cellWidth = max(cellWidth, display.BoldWidthFactor*textWidth+cellPadding)
		}
	}

	margins := nameWidth + roleWidthMin + logsMarginRight
	if hasFate {
		margins += fateWidth
		cellWidth = max(cellWidth, fateCellWidthMin)
	}
	return margins + float64(columnCount)*cellWidth
}

// visibleWidth and visibleHeight return the size of the area in which cells are shown.
func (g *grid) visibleWidth() float64  { return g.w - g.gutter }
func (g *grid) visibleHeight() float64 { return g.h - g.cellsTop }

// fullWidth and fullHeight return the size of the whole table. It has some space after the last entry, because a
// leader's next index can point there.
func (g *grid) fullWidth() float64 { return float64(g.lastIndex)*g.cellWidth + logsMarginRight }
func (g *grid) fullHeight() float64 {
	rows, extraHeight := g.extent()
	return rows*g.rowHeight + extraHeight
}

// extent returns the number of rows, including that of an exchange, and the pixels that the table needs besides them.
func (g *grid) extent() (rows, extraHeight float64) {
	if g.exchange.leader == consensus.None {
		return float64(g.rowCount), 2
	}
	return float64(g.rowCount + 1), 2 + exchangeCaptionHeight
}

// x returns the left edge of the cell of an index, and y the top of a row.
func (g *grid) x(i consensus.Index) float64 { return g.gutter + (float64(i)-1)*g.cellWidth - g.scrollX }
func (g *grid) y(row int) float64           { return g.cellsTop + float64(row)*g.rowHeight - g.scrollY }

// visibleIndexes returns the first and the last index on the screen.
func (g *grid) visibleIndexes() (first, last consensus.Index) {
	first = consensus.Index(max(0, math.Floor(g.scrollX/g.cellWidth))) + 1
	last = consensus.Index(max(0, math.Ceil((g.scrollX+g.visibleWidth())/g.cellWidth)))
	return first, last
}

// roleFontSize is the size of the role below a row's name.
const roleFontSize = 10

// computeGrid computes the grid for a surface of w by h pixels.
func (l *Logs) computeGrid(w, h float64, s *view.Scene, st *trace.State) *grid {
	run, store := s.Run, shape.Of(s.Run)
	hasChoices := store.Traits().HasChoices
	g := grid{w: w, h: h, gutter: nameWidth, headerBottom: logsHeaderHeight, cellsTop: logsHeaderHeight, rowCount: len(st.Nodes)}
	if hasChoices {
		g.cellsTop += quorumRowHeight
	}
	if g.visibleHeight() >= float64(g.rowCount+1)*exchangeRowHeightMin+exchangeCaptionHeight {
		g.exchange = pointedExchange(s, st)
	}

	rows, extraHeight := g.extent()
	g.rowHeight = display.Clamp((g.visibleHeight()-extraHeight)/max(1, rows), rowHeightMin, rowHeightMax)
	if spare := g.visibleHeight() - g.fullHeight(); spare > 0 {
		g.headerBottom += spare / 2
		g.cellsTop += spare / 2
	}

	for i := range st.Nodes {
		g.lastIndex = max(g.lastIndex, store.Len(shape.Moment{Run: run, Cursor: s.Cursor, State: st}, &st.Nodes[i]))
	}

	roleWidth := roleWidthMin
	for _, role := range run.Protocol.Roles {
		if g.rowHeight >= roleRowHeightMin && (role.IsLeader || role.CollectsVotes) {
			right := picture.RowNameX + display.TextWidth(run.Lang.Say(role.Name), roleFontSize, display.Sans)
			roleWidth = display.Clamp(math.Ceil(right-g.gutter), roleWidth, roleWidthMax)
		}
	}
	widthBesideEntries := g.visibleWidth() - visibleEntriesMin*squeezedCellWidth - logsMarginRight
	roleWidth = display.Clamp(widthBesideEntries, roleWidthMin, roleWidth) // entries matter more than a long role

	narrowest, widest := g.cellWidthRange(run, st)
	hasSpareWidth := float64(g.lastIndex)*narrowest+logsMarginRight+roleWidth <= g.visibleWidth()
	if hasChoices || hasSpareWidth && g.rowHeight >= roleRowHeightMin || g.rowHeight >= tallRowHeight {
		g.gutter += roleWidth
		g.showsRoles = g.rowHeight >= roleRowHeightMin
	}

	if narrowest == commandCellWidth {
		narrowest = g.commandCellWidthMin()
	}
	besideFate := (g.visibleWidth() - fateWidth) / max(1, float64(g.lastIndex))
	if besideFate >= fateCellWidthMin && widest <= 2.8*g.rowHeight && store.Traits().LeaderOverrules {
		widest = min(widest, besideFate)
	}
	g.cellWidth = math.Floor(display.Clamp((g.visibleWidth()-logsMarginRight)/max(1, float64(g.lastIndex)), narrowest, widest))

	scrollMax := max(0, g.fullWidth()-g.visibleWidth())
	g.scrollX = scrollMax
	if l.IsScrolledBack {
		g.scrollX = display.Clamp(l.ScrollX, 0, scrollMax)
	}
	g.scrollY = display.Clamp(l.ScrollY, 0, max(0, g.fullHeight()-g.visibleHeight()))

	l.grid = g
	return &l.grid
}

// A cell with a term and a short command has commandCellWidth. On a narrow surface it shrinks, down to
// squeezedCellWidth, so that visibleEntriesMin entries fit.
const (
	commandCellWidth, squeezedCellWidth = 58., 48.
	visibleEntriesMin                   = 5
)

// commandCellWidthMin returns the width of the narrowest cell that shows its command.
func (g *grid) commandCellWidthMin() float64 {
	width := math.Floor((g.visibleWidth() - logsMarginRight) / visibleEntriesMin)
	return display.Clamp(width, squeezedCellWidth, commandCellWidth)
}

// cellWidthRange returns how narrow and how wide cells may be. Cells keep their commands, and long logs scroll. The
// exception is a short log of many terms, as in Figure 7 of the Raft paper: it is about the terms, and must be seen whole.
func (g *grid) cellWidthRange(run *view.Run, st *trace.State) (narrowest, widest float64) {
	const shortLogMax, manyTerms = 16, 4
	const promiseWidth = 110
	traits := shape.Of(run).Traits()
	if traits.IsKeyed {
		return keyWidthMin, keyWidthMax
	}

	narrowest = commandCellWidth
	widest = max(80, 2.8*g.rowHeight)
	hasSlotPromises := st.NodesWhere(func(n *trace.Node) bool { return n.PromisedSlot > 0 }).Len() > 0
	if hasSlotPromises {
		narrowest, widest = 96, max(widest, promiseWidth)
	}
	if g.lastIndex > shortLogMax {
		return narrowest + 8, widest
	}

	for i := range st.Nodes {
		n, termCount := &st.Nodes[i], 0
		for k := n.SnapshotIndex + 1; k <= n.LastIndex(); k++ {
			c := n.At(k)
			if !c.HasEntry {
				continue
			}
			if c.Term != n.At(k-1).Term {
				termCount++
			}

			width := display.BoldWidthFactor*display.TextWidth(wording.EntryLabelAt(run, c, k), g.fontSize(), display.Sans) + 24
			if !traits.HidesTerms { // such cells show only the command
				width += display.TextWidth(run.TermText(c.Term), g.termFontSize(), display.Sans)
			}
			widest = max(widest, min(width, 220))
		}
		if termCount >= manyTerms && !hasSlotPromises {
			narrowest = cellWidthMin
		}
	}

	if traits.HasChoices {
		widest = max(widest, promiseWidth)
	}
	return narrowest, widest
}

// fontSize returns the size of commands and names, and termFontSize that of the terms beside commands.
func (g *grid) fontSize() float64 {
	return math.Floor(display.Clamp(7+g.rowHeight/5, g.legibleFontSize(), 17))
}
func (g *grid) termFontSize() float64 { return display.Clamp(g.fontSize()-3, 9, 13) }

// legibleFontSize returns the smallest size that is easy to read, or less if the rows are too low for it.
func (g *grid) legibleFontSize() float64 { return math.Floor(display.Clamp(g.rowHeight-3, 9, 11)) }

// Scroll moves the logs by a distance in pixels and reports whether they moved. At the right end
// they follow new entries again.
func (l *Logs) Scroll(dx, dy float64) bool {
	g := &l.grid
	oldX, oldY := g.scrollX, g.scrollY
	scrollMax := max(0, g.fullWidth()-g.visibleWidth())
	l.ScrollX = display.Clamp(g.scrollX+dx, 0, scrollMax)
	l.IsScrolledBack = l.ScrollX < scrollMax-1
	l.ScrollY = display.Clamp(g.scrollY+dy, 0, max(0, g.fullHeight()-g.visibleHeight()))
	g.scrollX, g.scrollY = l.ScrollX, l.ScrollY
	return g.scrollX != oldX || g.scrollY != oldY
}
