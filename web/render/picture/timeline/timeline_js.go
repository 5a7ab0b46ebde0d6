package timeline

import (
	"math"
	"slices"
	"syscall/js"

	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/surface"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// redrawIntervalMs is the longest time between two drawings while a run plays.
const redrawIntervalMs = 100

// Painter draws the timeline on a surface of the page.
type Painter struct {
	*surface.Surface
	Timeline
	drawnInputs     timelineInputs
	drawnMilestones []Milestone
	drawnAtMs       float64
}

// timelineInputs holds the inputs of a drawing besides its scene and its milestones.
type timelineInputs struct {
	title        string
	hideTimeAxis bool
}

// Paint draws a scene. It keeps the last drawing when the difference would not be seen.
func (d *Painter) Paint(s view.Scene) {
	now := js.Global().Get("performance").Call("now").Float()
	inputs := timelineInputs{d.Title, d.HideTimeAxis}
	unchanged := d.IsCurrent() && inputs == d.drawnInputs && slices.Equal(d.Milestones, d.drawnMilestones)
	if unchanged && now-d.drawnAtMs < redrawIntervalMs && looksSame(&d.Scene, &s, d.axes.timePerPixel(d.PixelRatio)) {
		return
	}
	d.drawnInputs = inputs
	d.drawnMilestones = append(d.drawnMilestones[:0], d.Milestones...)
	d.drawnAtMs = now
	d.Surface.Paint(s)
}

// NewPainter creates a timeline on a surface of the page. It calls Events.Window when a
// visitor moves or zooms it; the page sets Scene.TimelineStart and Scene.TimelineSpan accordingly.
func NewPainter(element js.Value, events surface.Events) *Painter {
	d := &Painter{Surface: surface.Attach(element, "pan-y", events, "canvas"), Timeline: Timeline{EventIndex: new(EventIndex)}}
	d.DrawScene = func() { d.Timeline.Draw(&d.List, d.W, d.H, &d.Scene) }
	d.PickAt = func(p display.Point, reach float64) view.Pick { return d.Timeline.Pick(p, reach, &d.Scene) }
	d.ExplainAt = func(p display.Point) string { // the sentence of the event at p
		if e := d.Timeline.Pick(p, surface.ReachMouse, &d.Scene).Event; e > 0 {
			return narrate.Sentence(d.Scene.Run, e-1)
		}
		return ""
	}
	d.Drag = func(from, to display.Point) { d.setWindow(d.window().Pan((from.X - to.X) / d.lanesWidth())) }
	d.Pinch = func(middle display.Point, factor float64) { d.setWindow(d.window().Zoom(d.fractionAt(middle), factor)) }
	d.Listen("wheel", d.handleWheel)
	d.MakeFocusable("img", texts.Get("timeline.says"), d.keyActions())
	return d
}

// handleWheel zooms around the pointer. A sideways movement, or one with the shift key, moves the window instead.
func (d *Painter) handleWheel(e js.Value) {
	dx, dy := surface.WheelDelta(e)
	window := d.window().Zoom(d.fractionAt(d.EventPoint(e)), wheelZoomFactor(dy))
	if math.Abs(dx) > math.Abs(dy) || e.Get("shiftKey").Bool() {
		window = d.window().Pan((dx + dy) / d.lanesWidth())
	}
	if window != d.window() { // otherwise the page scrolls
		e.Call("preventDefault")
		d.setWindow(window)
	}
}

// keyActions returns the handlers of the keys that zoom and move the window.
func (d *Painter) keyActions() map[string]func() {
	const zoomStep, arrowStep, pageStep = 1.5, .1, .9 // a factor, and two fractions of the window
	zoom := func(factor float64) func() { return func() { d.zoomAroundCursor(factor) } }
	pan := func(fraction float64) func() { return func() { d.setWindow(d.window().Pan(fraction)) } }
	return map[string]func(){
		"+": zoom(zoomStep), "=": zoom(zoomStep), "-": zoom(1 / zoomStep), "_": zoom(1 / zoomStep),
		"ArrowLeft": pan(-arrowStep), "ArrowRight": pan(arrowStep), "PageUp": pan(-pageStep), "PageDown": pan(pageStep),
		"Home": func() { d.setWindow(Window{Span: d.window().Span}) },
		"End":  func() { d.setWindow(d.window().ScrollTo(d.axes.scale.Compress(picture.LatestSeen(&d.Scene)))) },
	}
}

// zoomAroundCursor zooms around the cursor. If the cursor is outside the window, it zooms around the nearer edge.
func (d *Painter) zoomAroundCursor(factor float64) {
	anchor := float64(d.axes.scale.Compress(d.Scene.Cursor.T)-d.window().Start) / float64(d.window().Span)
	d.setWindow(d.window().Zoom(display.Clamp(anchor, 0, 1), factor))
}

// window returns the time range that is shown, in compressed time, which is proportional to pixels.
func (d *Painter) window() Window {
	return Window{d.Scene.TimelineStart, max(d.Scene.TimelineSpan, SpanMin)}.Map(d.axes.scale.Compress)
}

// lanesWidth returns the width of the lanes in pixels.
func (d *Painter) lanesWidth() float64 { return max(1, d.W-d.axes.gutter) }

// fractionAt returns the horizontal position of a point in the window, from 0 to 1.
func (d *Painter) fractionAt(p display.Point) float64 {
	return display.Clamp((p.X-d.axes.gutter)/d.lanesWidth(), 0, 1)
}

// setWindow shows another range of compressed time, and reports it to the page.
func (d *Painter) setWindow(window Window) {
	window = window.Map(d.axes.scale.Expand)
	d.Scene.TimelineStart, d.Scene.TimelineSpan = window.Start, window.Span
	d.Events.Window(window.Start, window.Span)
	d.Repaint()
}

// wheelZoomFactor converts the movement of a mouse wheel to a zoom factor.
func wheelZoomFactor(delta float64) float64 {
	const pixelsMax, zoomPerPixel = 240, .0025
	return math.Exp(display.Clamp(-delta, -pixelsMax, pixelsMax) * zoomPerPixel)
}
