package picture

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// NarrowWidth is the width in pixels below which a surface counts as narrow, as on a phone.
const NarrowWidth = 480

// NoTime is the view.Pick.T of a pick that selects no moment.
const NoTime = -1

// LatestSeen returns the latest moment that the visitor has seen. Painters show nothing after it.
func LatestSeen(s *view.Scene) consensus.Time { return max(s.Frontier, s.Cursor.T) }

// A Picture draws a scene. The result depends only on the scene, the size and the picture's own settings.
type Picture interface {
	// Draw appends the picture, w by h CSS pixels, to an open display list.
	Draw(l *display.List, w, h float64, s *view.Scene)
}

// Context holds what all painters need: the display list, the colors and the scene.
type Context struct {
	*display.List
	*display.Theme
	Scene *view.Scene
	Run   *view.Run
}

// Shape returns the shape of the run.
func (d *Context) Shape() shape.Shape { return shape.Of(d.Run) }

// EntryColors returns the color of a log entry or an accepted value (fill), and that of the text on it (ink). It is
// the color of the value or of the term; see view.Run.EntryHue.
func (d *Context) EntryColors(c trace.Cell) (fill, ink display.RGBA) {
	return d.ColorsOfHue(d.Run.EntryHue(c))
}

// TermColors returns the color of a term, and that of the text on it. It is neutral in a run that is colored by value.
func (d *Context) TermColors(term consensus.Term) (fill, ink display.RGBA) {
	return d.ColorsOfHue(d.Run.HueIndex(term))
}

// RowNameX is where the names of rows and lanes begin.
const RowNameX = 10

// DrawRowName writes a node's name at the height y: bold while it leads, and faded while it is down.
func (d *Context) DrawRowName(n *trace.Node, y, fontSize, surfaceWidth float64) {
	style := display.Style{Fill: d.Text, FontSize: uint8(max(9, fontSize)), Bold: n.Up && d.Run.Role(n.Role).IsLeader}
	if !n.Up {
		style.Fill = d.Dim.WithAlpha(.7)
	}
	d.Label(style, RowNameX, y+float64(style.FontSize)/3, RowLabel(d.Run, n.ID, surfaceWidth))
}

// RowLabel returns the name of a node or a client for its row. It keeps the end of a long name, because names
// usually differ there.
func RowLabel(run *view.Run, id consensus.NodeID, surfaceWidth float64) string {
	name, lettersMax := []rune(run.Name(id)), 16
	if surfaceWidth < NarrowWidth {
		lettersMax = 7
	}
	if len(name) > lettersMax {
		return "…" + string(name[len(name)-lettersMax+1:])
	}
	return string(name)
}
