// Package slide writes a figure as a PNG or an animated GIF, for programs that accept neither iframes nor SVG. The caller
// supplies the rasterizer: the page uses a canvas, so it needs no fonts of its own.
//
// slide.go draws one moment, gif.go paces and encodes an animation, and palette.go reduces colors.
package slide

import (
	"bytes"
	"image"
	"image/png"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

// The default size of a slide, in pixels.
const Width, Height = 960, 540

// Rasterizer renders a drawing, enlarged by scale, into a new opaque image of w by h pixels.
type Rasterizer func(d display.Drawing, w, h int, scale float64) *image.RGBA

// Slide is a figure with its title and captions, but without controls.
type Slide struct {
	Run           *view.Run
	Title         string
	Markers       []scenario.Marker // in the order of time
	View          string            // as in scene.Figure
	From, Until   consensus.Time    // what a GIF plays, and what the diagram covers
	Dark          bool
	Width, Height int // in pixels
	Rasterize     Rasterizer
}

// PNG returns one moment at twice the slide's size, which is sharp on a projector.
func (s *Slide) PNG(at view.Cursor) ([]byte, error) {
	still := *s
	if at.T <= s.From { // the diagram draws only the past, so it would be empty
		around := scene.Still(s.Run, at)
		still.From, still.Until = around.DiagramStart, around.DiagramStart+around.DiagramSpan
	}
	var b bytes.Buffer
	err := png.Encode(&b, still.render(at, scene.StillCaption(s.Run, at, s.Markers), 2*s.Width, 2*s.Height, true))
	return b.Bytes(), err
}

func (s *Slide) render(at view.Cursor, caption string, w, h int, isStill bool) *image.RGBA {
	nothing, from := view.Pick{T: -1}, min(s.From, at.T)
	_, stage := scenario.SplitViews(s.View)
	moment := view.Scene{
		Run: s.Run, Cursor: at, Frontier: at.T, Selected: nothing, Hover: nothing, Dark: s.Dark, Stage: stage,
		Motionless: isStill, IsStill: isStill,
		// A scrolling diagram would change most pixels in every frame.
		DiagramStart: from, DiagramSpan: max(max(s.Until, at.T)-from, consensus.Millisecond),
	}
	drawing, scale := scene.DrawSlide(moment, s.View, s.Run.Lang.Say(s.Title), caption, s.Markers, float64(w), float64(h))
	return s.Rasterize(drawing, w, h, scale)
}
