// Package sketch has the cards, labels and buttons of the stages that show how a run got to where it is, such as
// packages spans and chain. Such a stage replaces the ring, so it lets the visitor pick nodes and clients.
package sketch

import (
	"maps"
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// The layers are the ring's: what moves is on a canvas, and what can be picked is an element above it.
const canvasLayer, targetLayer = 0, 1

// A Drawing is one frame of a stage.
type Drawing struct {
	picture.Context
	State    *trace.State
	W, H, Em float64       // Em is the font size, on which all other sizes depend
	taken    []display.Box // by labels
	targets  picture.Targets
	buttons  map[consensus.NodeID]func() // draw the targets
}

// New begins a drawing of w by h pixels, and returns the moment that it shows.
func New(l *display.List, w, h float64, s *view.Scene) (*Drawing, shape.Moment) {
	d := &Drawing{
		Context: picture.Context{List: l, Theme: display.PageTheme(s.Dark), Scene: s, Run: s.Run},
		State:   s.Run.State(s.Cursor.Events), W: w, H: h, Em: math.Floor(display.Clamp(min(w/44, h/19), 11, 18)),
		buttons: map[consensus.NodeID]func(){},
	}
	d.Layer(canvasLayer)
	return d, shape.Moment{Run: s.Run, Cursor: s.Cursor, State: d.State}
}

// Write centers a text on p. It shrinks the text to fit a width, and then shortens it.
func (d *Drawing) Write(text string, p display.Point, width, size float64, style display.Style) {
	if style.Bold {
		width /= 1.08
	}
	size = display.FittedSize(text, width, math.Round(size))
	style.FontSize, style.Align = uint8(size), display.Middle
	if text = display.Shorten(text, width, size, display.Sans); text != "" {
		d.Label(style, p.X, p.Y+size*.35, text)
	}
}

// Claim reserves a box for a label. It reports false if another label is in the way.
func (d *Drawing) Claim(b display.Box) bool {
	if slices.ContainsFunc(d.taken, b.Overlaps) {
		return false
	}
	d.taken = append(d.taken, b)
	return true
}

// Card draws a rounded box with a title, and below that an optional detail.
func (d *Drawing) Card(b display.Box, frame display.Style, ink display.RGBA, title, detail string) {
	d.Rect(frame, b.X, b.Y, b.W, b.H, min(d.Em/2, b.W/2))
	p := b.Center()
	if detail != "" && b.H >= 2.3*d.Em {
		d.Write(detail, p.Add(display.Pt(0, .62*d.Em)), b.W-2, .88*d.Em, display.Style{Fill: ink})
		p.Y -= .55 * d.Em
	}
	d.Write(title, p, b.W-2, d.Em, display.Style{Fill: ink, Bold: true})
}

// Outline returns the style of a hollow shape.
func (d *Drawing) Outline(color display.RGBA, isDashed bool) display.Style {
	s := display.Style{Fill: display.PanelTheme(d.Scene.Dark).Paper, Stroke: color, Width: float32(d.Em / 8)}
	if isDashed {
		s.DashOn, s.DashOff = 5, 4
	}
	return s
}

// AddTarget adds a node, a client or the service as a button that covers b.
func (d *Drawing) AddTarget(id consensus.NodeID, b display.Box, status string, draw func()) {
	radius := d.Em / 2
	if id.IsNode() {
		radius = b.H / 2
	}
	d.targets = append(d.targets, picture.Target{ID: id, Box: b})
	if halo := b.Grown(3); d.IsMarked(id) {
		d.Rect(display.Style{Stroke: d.Accent, Width: 2}, halo.X, halo.Y, halo.W, halo.H, radius+3)
	}
	d.buttons[id] = func() {
		d.BeginTarget(id, status)
		draw()
		d.Ungroup()
	}
}

// DrawClients puts the clients of a playable scene in a row at the bottom, and takes that row off d.H.
func (d *Drawing) DrawClients() {
	count := float64(len(d.State.Clients))
	if !d.Scene.IsPlayable || count == 0 {
		return
	}
	d.H = max(1, d.H-3*d.Em)
	step := min(10*d.Em, d.W/count)
	for i, client := range d.State.Clients {
		id, status := consensus.Client(i+1), ""
		if client.HasRequest {
			status = wording.CommandText(d.Run, d.Run.Command(id, client.Seq))
		}
		b := display.BoxAround(display.Pt(d.W/2+(float64(i)-(count-1)/2)*step, d.H+1.5*d.Em), display.Pt(.92*step, 2.5*d.Em))
		d.AddTarget(id, b, status, func() { d.Card(b, d.Outline(d.Faint, false), d.Text, d.Run.Name(id), status) })
	}
}

// Finish draws the targets and returns them. They come last, because a list can enter each layer only once.
func (d *Drawing) Finish() picture.Targets {
	d.Layer(targetLayer)
	for _, id := range slices.Sorted(maps.Keys(d.buttons)) { // a fixed order keeps the focus on a node that moves
		d.buttons[id]()
	}
	return d.targets
}

// DrawNode draws a node as a disc of radius r.
func (d *Drawing) DrawNode(n *trace.Node, p display.Point, r float64, hue int, isFilled bool) {
	fill, filledInk := d.ColorsOfHue(hue)
	disc := d.Outline(fill, false)
	ink := d.Text
	status := wording.NodeRole(d.Run, d.Run.State(d.Scene.Cursor.Events), n)
	if !n.Up {
		disc = d.Outline(d.Dim, true)
		ink = d.Dim
		status = d.Run.Lang.Get("scene.down")
	} else if isFilled {
		disc.Fill, ink = fill, filledInk
	}

	d.AddTarget(n.ID, display.BoxAround(p, display.Pt(2*r, 2*r)), status, func() {
		d.Circle(disc, p, r)
		d.Write(d.Run.Name(n.ID), p, 2*r, d.Em, display.Style{Fill: ink, Bold: true})
	})
}
