package rows

import (
	"strings"

	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// A Cell is an entry that a node has, had, or should have.
type Cell struct {
	Entry       trace.Cell // determines the color
	State       CellState
	Text        string
	Title       string // its name, above the text; a low cell has only this
	Note        string // below the text, in a cell without a title
	IsUnflushed bool   // it is only in memory, and has a folded corner
}

// CellState determines the frame of a cell.
type CellState uint8

// The states of a cell.
const (
	Vacant      CellState = iota // not drawn
	Empty                        // stands for a log without entries
	Stored                       // dashed
	Proposed                     // dashed and tinted
	Decided                      // solid
	Conflicting                  // stored in place of a decided entry: tinted, in a solid red frame
	Removed                      // struck through
	Missing                      // in red
	Lost                         // struck through, in red
)

// DrawCell draws a cell of a node in a box.
func (l *Base) DrawCell(n *trace.Node, c *Cell, b display.Box) {
	if c.State == Vacant {
		return
	}
	frame, ink := l.cellStyle(n, c)
	l.Rect(frame, b.X, b.Y, b.W, b.H, 5*l.Scale)
	if x, side := b.X+b.W, 9*l.Scale; c.IsUnflushed {
		orange, _ := l.ColorsOfHue(view.NamedHue("orange"))
		l.Poly(display.Style{Fill: orange, Stroke: l.Paper, Width: 1}, display.Closed, display.Pt(x-side, b.Y-1), display.Pt(x+1, b.Y-1), display.Pt(x+1, b.Y+side))
	}
	switch {
	case c.State == Empty:
		l.WriteCentered(l.Run.Lang.Get("scene.empty"), b, display.Style{Fill: ink}, 11*l.Scale)
	case c.Title != "":
		l.writeTitleAndText(c, b, ink)
	default:
		l.writeTextAndNote(c, b, ink)
	}
}

func (l *Base) cellStyle(n *trace.Node, c *Cell) (frame display.Style, ink display.RGBA) {
	fill, ink := l.EntryColors(c.Entry)
	if !n.Up {
		fill, ink = l.Dim, l.Paper
	}
	switch c.State {
	case Empty:
		return display.Style{Stroke: l.Dim.WithAlpha(.35), Width: 1}, l.Dim
	case Stored:
		return display.Style{Fill: l.SurfaceColor(), Stroke: fill, Width: 1.5, DashOn: 4, DashOff: 3}, l.Text
	case Proposed:
		return display.Style{Fill: fill.WithAlpha(.1), Stroke: fill, Width: 1.5, DashOn: 4, DashOff: 3}, l.Text
	case Conflicting:
		return display.Style{Fill: fill.WithAlpha(.25), Stroke: l.Danger, Width: 2}, l.Text
	case Removed:
		return display.Style{Fill: l.Paper, Stroke: l.Dim, Width: 1.5, DashOn: 2, DashOff: 3}, l.Dim
	case Missing, Lost:
		return display.Style{Fill: l.Paper, Stroke: l.Danger, Width: 1.5, DashOn: 2, DashOff: 3}, l.Danger
	}
	return display.Style{Fill: fill}, ink
}

func (l *Base) writeTitleAndText(c *Cell, b display.Box, ink display.RGBA) {
	line, size := b, min(12*l.Scale, b.H*.8)
	if b.H >= 24 {
		line.Y = b.Y + b.H/2
		line.H = b.H * .44
		size = min(size, b.H*.38)
		l.WriteCentered(c.Text, line, display.Style{Fill: ink}, size)
		line.Y -= line.H
	}
	l.WriteCentered(c.Title, line, display.Style{Fill: ink, Bold: true}, size)
}

func (l *Base) writeTextAndNote(c *Cell, b display.Box, ink display.RGBA) {
	size := min(13*l.Scale, b.H*.8)
	if c.Note != "" && b.H >= 22 {
		const sizeMin, overhang = 9, 6 // a note shrinks before it is cut
		note := display.Shorten(c.Note, b.W+overhang, sizeMin, display.Sans)
		style := display.Style{Fill: ink, FontSize: uint8(max(sizeMin, min(3+6*l.Scale, b.H*.3))), Align: display.Middle}.Within(note, b.W-1)
		l.Label(style, b.Center().X, b.Y+b.H*.73+float64(style.FontSize)*.35, note)
		b.H, size = b.H*.64, min(size, b.H*.45)
	}
	l.WriteCentered(c.Text, b, display.Style{Fill: ink, Bold: true}, size)
	if half := min(b.W*.45, display.TextWidth(c.Text, size, display.Sans)*.6); c.State == Removed || c.State == Lost {
		l.Line(display.Style{Stroke: ink, Width: 1}, b.Center().X-half, b.Center().Y+1, b.Center().X+half, b.Center().Y+1)
	}
}

// DescribeCells returns a clause for each cell that has an entry.
func DescribeCells(cells []Cell) (clauses []string) {
	for i := range cells {
		if c := &cells[i]; c.State != Vacant && c.State != Empty {
			clauses = append(clauses, strings.TrimSpace(c.Title+" "+c.Text+" "+c.Note))
		}
	}
	return clauses
}
