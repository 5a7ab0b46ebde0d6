package scene

import (
	"math"
	"slices"
	"syscall/js"

	"parley/web/texts"
	"parley/web/view"
)

// redrawInterval is the longest time between two drawings while a run plays, in ms.
const redrawInterval = 100

// DiagramPainter draws the space-time diagram on a surface of the page.
type DiagramPainter struct {
	*surface
	Diagram
	inputs  diagramInputs
	marks   []Milestone // the milestones that were drawn
	drawnAt float64     // the time of the last drawing, in ms
}

// diagramInputs holds the inputs of a drawing besides its scene and its milestones.
type diagramInputs struct {
	title string
	bare  bool
	forks int // Run.Forks
}

// Paint draws a scene. It keeps the last drawing when the difference would not be seen.
func (d *DiagramPainter) Paint(s view.Scene) {
	now := js.Global().Get("performance").Call("now").Float()
	inputs := diagramInputs{d.Title, d.Bare, s.Run.Forks()}
	unchanged := d.painted && inputs == d.inputs && slices.Equal(d.Marks, d.marks)
	if unchanged && now-d.drawnAt < redrawInterval && looksSame(&d.scene, &s, d.axes.pixel(d.ratio)) {
		return
	}
	d.inputs, d.marks, d.drawnAt = inputs, append(d.marks[:0], d.Marks...), now
	d.surface.Paint(s)
}

// NewDiagram makes a space-time diagram on a surface of the page. It calls Events.Window when a
// visitor moves or zooms it; the page sets Scene.Left and Scene.Span accordingly.
func NewDiagram(element js.Value, events Events) *DiagramPainter {
	d := &DiagramPainter{surface: newSurface(element, "pan-y", events, "canvas"), Diagram: Diagram{Index: new(Index)}}
	d.paint = func() { d.Diagram.Draw(&d.list, d.w, d.h, &d.scene) }
	d.pick = func(p Point, reach float64) view.Pick { return d.Diagram.Pick(p, reach, &d.scene) }
	d.explain = func(p Point) string { // the sentence of the event at p
		if e := d.Diagram.Pick(p, reachMouse, &d.scene).Event; e > 0 {
			return d.scene.Run.Sentence(e - 1)
		}
		return ""
	}
	d.Drag = func(from, to Point) { d.move(d.window().Pan((from.X - to.X) / d.width())) }
	d.Pinch = func(middle Point, factor float64) { d.move(d.window().Zoom(d.fractionAt(middle), factor)) }
	d.listen("wheel", func(e js.Value) {
		dx, dy := wheel(e)
		v := d.window().Zoom(d.fractionAt(d.point(e)), wheelZoom(dy))
		if math.Abs(dx) > math.Abs(dy) || e.Get("shiftKey").Bool() {
			v = d.window().Pan((dx + dy) / d.width())
		}
		if v != d.window() { // otherwise the page scrolls
			e.Call("preventDefault")
			d.move(v)
		}
	})
	zoom := func(factor float64) func() { // around the cursor, or the edge that is nearest to it
		return func() {
			d.move(d.window().Zoom(clamp(float64(d.scene.Cursor.T-d.scene.Left)/float64(max(1, d.scene.Span)), 0, 1), factor))
		}
	}
	pan := func(by float64) func() { return func() { d.move(d.window().Pan(by)) } }
	d.focusable("img", texts.Get("diagram.says"), map[string]func(){
		"+": zoom(1.5), "=": zoom(1.5), "-": zoom(1 / 1.5), "_": zoom(1 / 1.5),
		"ArrowLeft": pan(-.1), "ArrowRight": pan(.1), "PageUp": pan(-.9), "PageDown": pan(.9),
		"Home": func() { d.move(Window{Span: d.window().Span}) },
		"End":  func() { d.move(d.window().Keep(latestSeen(&d.scene))) },
	})
	return d
}

// window returns the time range that is shown.
func (d *DiagramPainter) window() Window { return Window{d.scene.Left, max(d.scene.Span, SpanMin)} }

// width returns the width of the lanes in pixels.
func (d *DiagramPainter) width() float64 { return max(1, d.w-d.axes.gutter) }

// fractionAt returns the horizontal position of a point in the window, from 0 to 1.
func (d *DiagramPainter) fractionAt(p Point) float64 {
	return clamp((p.X-d.axes.gutter)/d.width(), 0, 1)
}

// move shows another time range, and reports it to the page.
func (d *DiagramPainter) move(v Window) {
	d.scene.Left, d.scene.Span = v.Left, v.Span
	if d.events.Window != nil {
		d.events.Window(v.Left, v.Span)
	}
	d.repaint()
}

// wheelZoom converts the movement of a mouse wheel to a zoom factor.
func wheelZoom(delta float64) float64 { return math.Exp(clamp(-delta, -240, 240) * .0025) }
