// Package slide writes a figure as an SVG, a PNG or an animated GIF, for programs that accept no iframes. The caller
// supplies the rasterizer: the page uses a canvas, so it needs no fonts of its own.
//
// slide.go draws one moment, gif.go paces and encodes an animation, and palette.go reduces colors.
package slide

import (
	"bytes"
	"cmp"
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
	From, Until   consensus.Time    // what a GIF plays, and what the timeline covers
	RunEnd        consensus.Time    // see scene.Figure.FitLogs
	Dark          bool
	Width, Height int // in pixels
	Rasterize     Rasterizer
}

// pngScale makes a PNG sharp on a projector.
const pngScale = 2

// PNG returns a still of the slide's run at twice the slide's size.
func (s *Slide) PNG(still view.Scene) ([]byte, error) {
	return encodePNG(s.render(s.withRange(still), scene.StillCaption(s.Run, still.Cursor, s.Markers), pngScale))
}

// SVG returns a still of the slide's run. It needs no rasterizer.
func (s *Slide) SVG(still view.Scene) []byte {
	caption := scene.StillCaption(s.Run, still.Cursor, s.Markers)
	drawing, scale := s.draw(s.withRange(still), caption, s.Width, s.Height)

	doc := display.Document{Title: cmp.Or(s.Run.Lang.Say(s.Title), s.Run.Protocol.Title), Description: caption, Scheme: display.Light}
	if s.Dark {
		doc.Scheme = display.Dark
	}
	w, h := float64(s.Width)/scale, float64(s.Height)/scale
	return display.RenderSVG(w, h, doc, func(out *display.SVGPrinter, _ bool) { out.PrintDrawing(w, h, drawing, doc.Transparent) })
}

// withRange returns a still whose timeline covers the slide's time range.
func (s *Slide) withRange(still view.Scene) view.Scene {
	if still.Cursor.T > s.From { // otherwise the timeline would be empty, because it draws only the past
		s.coverRange(&still)
	}
	return still
}

// FlowPNG returns a still of the message flow alone, without a title or a caption; see scene.FlowForPrint.
func FlowPNG(still view.Scene, width, heightMax float64, rasterize Rasterizer) ([]byte, error) {
	still, w, h := scene.FlowForPrint(still, width, heightMax)
	return PartPNG("flow", still, w, h, rasterize)
}

// PartPNG returns one of scene.Pictures alone, at twice a size of w by h pixels.
func PartPNG(part string, still view.Scene, w, h float64, rasterize Rasterizer) ([]byte, error) {
	return encodePNG(rasterize(scene.Draw(part, still, w, h), int(pngScale*w), int(pngScale*h), pngScale))
}

func encodePNG(picture image.Image) ([]byte, error) {
	var b bytes.Buffer
	err := png.Encode(&b, picture)
	return b.Bytes(), err
}

// renderFrame returns a frame of an animation.
func (s *Slide) renderFrame(at view.Cursor, caption string, isPause bool) *image.RGBA {
	moment := scene.Still(s.Run, at)
	moment.Motionless, moment.IsStill = isPause, false
	s.coverRange(&moment) // a scrolling timeline would change most pixels in every frame
	return s.render(moment, caption, 1)
}

// coverRange makes a scene's timeline cover the slide's time range, and the cursor.
func (s *Slide) coverRange(moment *view.Scene) {
	moment.TimelineStart = min(s.From, moment.Cursor.T)
	moment.TimelineSpan = max(max(s.Until, moment.Cursor.T)-moment.TimelineStart, consensus.Millisecond)
}

func (s *Slide) render(moment view.Scene, caption string, zoom int) *image.RGBA {
	w, h := zoom*s.Width, zoom*s.Height
	drawing, scale := s.draw(moment, caption, w, h)
	return s.Rasterize(drawing, w, h, scale)
}

func (s *Slide) draw(moment view.Scene, caption string, w, h int) (drawing display.Drawing, scale float64) {
	moment.Dark = s.Dark
	_, moment.Stage = scenario.SplitViews(s.View)

	figure := scene.FigureOf(s.Run, s.Markers, s.View, false /* canAct */)
	figure.FitLogs(s.Run, s.Markers, s.RunEnd)
	return scene.DrawSlide(moment, figure, s.Run.Lang.Say(s.Title), caption, s.Markers, float64(w), float64(h))
}
