package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// grid holds the positions of rows and columns.
type grid struct {
	w, h                 float64
	gutter, head         float64 // width left of the cells, height above them
	cellWidth, rowHeight float64
	rows                 int
	lastIndex            consensus.Index // the highest index of any log
	left, top            float64         // how far it is scrolled
}

// Sizes of the logs, in pixels.
const (
	rowMin, rowMax   = 10.5, 44. // nine nodes fit below the ring on a small laptop
	cellMin, cellMax = 25., 72.
	headerHeight     = 20.
	tallyHeight      = 18. // the row of quorums, below the head
)

// LogsHeight returns a comfortable height for the logs of a run.
func LogsHeight(run *view.Run) float64 {
	return logsHeight(run.NodesAfter(run.Len()), run.Protocol != nil && run.Protocol.Slots)
}

// logsHeight is LogsHeight for a number of nodes.
func logsHeight(nodes int, slots bool) float64 {
	h := headerHeight + 36*float64(nodes) + 4
	if slots {
		h += tallyHeight
	}
	return h
}

// width and height return the size of the visible cells.
func (g *grid) width() float64  { return g.w - g.gutter }
func (g *grid) height() float64 { return g.h - g.head }

// fullWidth and fullHeight return the size of the whole table. It has one column after the last entry, because a
// leader's next index can point there.
func (g *grid) fullWidth() float64  { return (float64(g.lastIndex)+1)*g.cellWidth + 8 }
func (g *grid) fullHeight() float64 { return float64(g.rows)*g.rowHeight + 2 }

// x returns the left edge of the cell of an index, and y the top of a row.
func (g *grid) x(i consensus.Index) float64 { return g.gutter + (float64(i)-1)*g.cellWidth - g.left }
func (g *grid) y(row int) float64           { return g.head + float64(row)*g.rowHeight - g.top }

// visible returns the first and the last index on the screen.
func (g *grid) visible() (first, last consensus.Index) {
	first = consensus.Index(max(0, math.Floor(g.left/g.cellWidth))) + 1
	last = consensus.Index(max(0, math.Ceil((g.left+g.width())/g.cellWidth)))
	return first, last
}

// arrange computes the grid for a surface of w by h pixels.
func (l *Logs) arrange(w, h float64, run *view.Run, st *trace.State, slots bool) *grid {
	g := grid{w: w, h: h, gutter: 48, head: headerHeight, cellWidth: cellMax, rows: len(st.Nodes)}
	if w < narrowWidth {
		g.gutter = 46
	}
	g.gutter += nameRoom(run, w)
	if slots {
		g.head += tallyHeight
		g.gutter += 36 // for promises
	}
	for i := range st.Nodes {
		g.lastIndex = max(g.lastIndex, st.Nodes[i].Last())
	}
	widest := max(cellMax, widestCell(run, st, g.lastIndex))
	if slots {
		widest += 40 // for promises
	}
	g.cellWidth = clamp((g.width()-8)/(float64(g.lastIndex)+1), cellMin, widest)
	g.rowHeight = clamp((h-g.head-2)/max(1, float64(g.rows)), rowMin, rowMax)
	end := max(0, g.fullWidth()-g.width())
	g.left = end
	if l.Away {
		g.left = clamp(l.Scrolled, 0, end)
	}
	g.top = clamp(l.Down, 0, max(0, g.fullHeight()-g.height()))
	l.grid = g
	return &l.grid
}

// widestCell returns the width that a cell needs for the longest command. It returns 0 if the logs are too long for
// such wide cells.
func widestCell(run *view.Run, st *trace.State, last consensus.Index) (width float64) {
	if last > 8 {
		return 0
	}
	for i := range st.Nodes {
		n := &st.Nodes[i]
		for k := n.Base + 1; k <= n.Last(); k++ {
			if c := n.At(k); c.Set {
				width = max(width, textWidth(entryLabel(run, c), 11, true)+textWidth(run.TermText(c.Term), 9, true)+18)
			}
		}
	}
	return min(width, 2*cellMax)
}

// Scroll moves the logs by a distance in pixels and reports whether they moved. At the right end
// they follow new entries again.
func (l *Logs) Scroll(dx, dy float64) bool {
	g := &l.grid
	left, top := g.left, g.top
	end := max(0, g.fullWidth()-g.width())
	l.Scrolled = clamp(g.left+dx, 0, end)
	l.Away = l.Scrolled < end-1
	l.Down = clamp(g.top+dy, 0, max(0, g.fullHeight()-g.height()))
	g.left, g.top = l.Scrolled, l.Down
	return g.left != left || g.top != top
}
