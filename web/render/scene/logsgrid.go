package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// grid holds the positions of rows and columns.
type grid struct {
	w, h                 float64
	gutter, cellsTop     float64 // width left of the cells, height above them
	cellWidth, rowHeight float64
	rowCount             int
	lastIndex            consensus.Index // the highest index of any log
	scrollX, scrollY     float64         // in pixels
}

// Sizes of the logs, in pixels.
const (
	rowHeightMin, rowHeightMax = 10.5, 44. // nine nodes fit below the ring on a small laptop
	cellWidthMin, cellWidthMax = 25., 72.
	logsHeaderHeight           = 20.
	quorumRowHeight            = 18. // below the header
)

// LogsHeight returns a comfortable height for the logs of a run.
func LogsHeight(run *view.Run) float64 {
	return logsHeight(run.NodesAfter(run.Len()), run.Protocol != nil && run.Protocol.HasSlots)
}

// logsHeight is LogsHeight for a number of nodes.
func logsHeight(nodeCount int, hasSlots bool) float64 {
	h := logsHeaderHeight + 36*float64(nodeCount) + 4
	if hasSlots {
		h += quorumRowHeight
	}
	return h
}

// visibleWidth and visibleHeight return the size of the area in which cells are shown.
func (g *grid) visibleWidth() float64  { return g.w - g.gutter }
func (g *grid) visibleHeight() float64 { return g.h - g.cellsTop }

// fullWidth and fullHeight return the size of the whole table. It has one column after the last entry, because a
// leader's next index can point there.
func (g *grid) fullWidth() float64  { return (float64(g.lastIndex)+1)*g.cellWidth + 8 }
func (g *grid) fullHeight() float64 { return float64(g.rowCount)*g.rowHeight + 2 }

// x returns the left edge of the cell of an index, and y the top of a row.
func (g *grid) x(i consensus.Index) float64 { return g.gutter + (float64(i)-1)*g.cellWidth - g.scrollX }
func (g *grid) y(row int) float64           { return g.cellsTop + float64(row)*g.rowHeight - g.scrollY }

// visibleIndexes returns the first and the last index on the screen.
func (g *grid) visibleIndexes() (first, last consensus.Index) {
	first = consensus.Index(max(0, math.Floor(g.scrollX/g.cellWidth))) + 1
	last = consensus.Index(max(0, math.Ceil((g.scrollX+g.visibleWidth())/g.cellWidth)))
	return first, last
}

// computeGrid computes the grid for a surface of w by h pixels.
func (l *Logs) computeGrid(w, h float64, run *view.Run, st *trace.State, hasSlots bool) *grid {
	g := grid{w: w, h: h, gutter: 48, cellsTop: logsHeaderHeight, cellWidth: cellWidthMax, rowCount: len(st.Nodes)}
	if w < narrowWidth {
		g.gutter = 46
	}
	g.gutter += extraNameWidth(run, w)
	if hasSlots {
		g.cellsTop += quorumRowHeight
		g.gutter += 36 // for promises
	}
	for i := range st.Nodes {
		g.lastIndex = max(g.lastIndex, st.Nodes[i].LastIndex())
	}
	widest := max(cellWidthMax, widestCellWidth(run, st, g.lastIndex))
	if hasSlots {
		widest += 40 // for promises
	}
	g.cellWidth = clamp((g.visibleWidth()-8)/(float64(g.lastIndex)+1), cellWidthMin, widest)
	g.rowHeight = clamp((h-g.cellsTop-2)/max(1, float64(g.rowCount)), rowHeightMin, rowHeightMax)
	scrollMax := max(0, g.fullWidth()-g.visibleWidth())
	g.scrollX = scrollMax
	if l.IsScrolledBack {
		g.scrollX = clamp(l.ScrollX, 0, scrollMax)
	}
	g.scrollY = clamp(l.ScrollY, 0, max(0, g.fullHeight()-g.visibleHeight()))
	l.grid = g
	return &l.grid
}

// widestCellWidth returns the width that a cell needs for the longest command. It returns 0 if the logs are too long for
// such wide cells.
func widestCellWidth(run *view.Run, st *trace.State, lastIndex consensus.Index) (width float64) {
	const wideCellsMax = 8
	if lastIndex > wideCellsMax {
		return 0
	}
	for i := range st.Nodes {
		n := &st.Nodes[i]
		for k := n.SnapshotIndex + 1; k <= n.LastIndex(); k++ {
			if c := n.At(k); c.HasEntry {
				width = max(width, textWidth(entryLabel(run, c), 11, monoFont)+textWidth(run.TermText(c.Term), 9, monoFont)+18)
			}
		}
	}
	return min(width, 2*cellWidthMax)
}

// Scroll moves the logs by a distance in pixels and reports whether they moved. At the right end
// they follow new entries again.
func (l *Logs) Scroll(dx, dy float64) bool {
	g := &l.grid
	oldX, oldY := g.scrollX, g.scrollY
	scrollMax := max(0, g.fullWidth()-g.visibleWidth())
	l.ScrollX = clamp(g.scrollX+dx, 0, scrollMax)
	l.IsScrolledBack = l.ScrollX < scrollMax-1
	l.ScrollY = clamp(g.scrollY+dy, 0, max(0, g.fullHeight()-g.visibleHeight()))
	g.scrollX, g.scrollY = l.ScrollX, l.ScrollY
	return g.scrollX != oldX || g.scrollY != oldY
}
