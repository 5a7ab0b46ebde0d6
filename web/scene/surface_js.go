package scene

import (
	"bytes"
	"syscall/js"

	"parley/consensus"
	"parley/web/callback"
	"parley/web/view"
)

// Events are called when a visitor does something on a surface. Each may be nil.
type Events struct {
	Pick   func(p view.Pick)               // something was selected: click, tap, Enter
	Hover  func(p view.Pick)               // the pointer is over something; an empty Pick: no longer
	Menu   func(p view.Pick, x, y float64) // right click or long press, at clientX and clientY
	Window func(left, span consensus.Time) // the diagram was moved or zoomed
	Seek   func(t consensus.Time)          // the timeline was dragged to a time
}

// surface is the element of the page on which a painter draws. It contains layers, each a canvas or an SVG element,
// and no other code may change them. A surface holds the display list and listens to pointers. Each painter embeds
// one.
type surface struct {
	Gestures
	element  js.Value // the element of the page that contains the surface
	js       js.Value // the surface's object in JavaScript
	root     js.Value // the element that holds the layers and receives the events
	draw     js.Value // the function in JavaScript that draws a list
	list     List
	last     []byte  // the list that was drawn last
	capacity int     // the size in bytes of the buffer in JavaScript that receives the list
	w, h     float64 // in CSS pixels
	ratio    float64 // screen pixels in a CSS pixel
	scene    view.Scene
	painted  bool   // scene is set
	paint    func() // draws the scene to the list
	pick     func(p Point, reach float64) view.Pick
	explain  func(p Point) string // says what the symbol at a point means; may be nil
	tooltip  string               // what the tooltip says
	tip      js.Value             // the element of the tooltip
	events   Events
	hovered  view.Pick
	hold     js.Value // the timer of a long press
	onHold   js.Func  // the function of that timer
}

// newSurface puts layers ("canvas" or "svg") into an element. touch is the CSS touch-action:
// which movements of fingers the browser handles itself.
func newSurface(element js.Value, touch string, events Events, layers ...any) *surface {
	s := &surface{element: element, events: events, hovered: view.Pick{T: -1}}
	s.js = js.Global().Get("parleyPainter").Call("surface", element, js.ValueOf(layers))
	s.root, s.draw = s.js.Get("root"), s.js.Get("draw")
	s.root.Get("style").Set("touchAction", touch)
	s.capacity = s.js.Get("bytes").Length()
	s.Gestures.Tap = func(p Point, reach float64) {
		if s.events.Pick != nil && s.painted {
			s.events.Pick(s.pick(p, reach))
		}
	}
	s.Gestures.Hover = s.hover
	s.listenPointers()
	js.Global().Get("ResizeObserver").New(callback.Func(func([]js.Value) { s.Resize() })).Call("observe", element)
	s.Resize()
	return s
}

// listen listens to an event of the root. The listener may prevent what the browser does.
func (s *surface) listen(event string, f func(js.Value)) {
	s.root.Call("addEventListener", event, callback.Func(func(args []js.Value) { f(args[0]) }), map[string]any{"passive": false})
}

// focusable lets the keyboard and screen readers reach the surface. keys says what each key does.
func (s *surface) focusable(role, label string, keys map[string]func()) {
	s.root.Call("setAttribute", "tabindex", "0")
	s.root.Call("setAttribute", "role", role)
	s.root.Call("setAttribute", "aria-label", label)
	s.listen("keydown", func(e js.Value) {
		if do := keys[e.Get("key").String()]; do != nil {
			e.Call("preventDefault")
			e.Call("stopPropagation")
			do()
		}
	})
}

// point returns the position of an event in the coordinates of the list. A style sheet may show the
// surface larger.
func (s *surface) point(e js.Value) Point {
	box := s.root.Call("getBoundingClientRect")
	zoom := box.Get("width").Float() / max(s.root.Get("clientWidth").Float(), 1)
	return Point{(e.Get("clientX").Float() - box.Get("left").Float()) / zoom, (e.Get("clientY").Float() - box.Get("top").Float()) / zoom}
}

// listenPointers passes the events of mice, pens and fingers to the gestures, the tooltip and the menu.
func (s *surface) listenPointers() {
	touch := func(e js.Value) bool { return e.Get("pointerType").String() == "touch" }
	id := func(e js.Value) int { return e.Get("pointerId").Int() }
	s.listen("pointerdown", func(e js.Value) {
		if e.Get("button").Int() != 0 {
			return
		}
		s.Begin(id(e), s.point(e))
		s.tooltip = "" // a press removes the tooltip
		if touch(e) && (s.events.Menu != nil || s.explain != nil) {
			s.awaitHold(e.Get("clientX").Float(), e.Get("clientY").Float())
		}
	})
	s.listen("pointermove", func(e js.Value) {
		if s.count > 0 && s.moved && !s.root.Call("hasPointerCapture", e.Get("pointerId")).Bool() {
			s.root.Call("setPointerCapture", e.Get("pointerId"))
		}
		s.Move(id(e), s.point(e), touch(e))
		if s.count == 0 && !touch(e) {
			s.showTooltip(s.point(e), 16, false)
		}
	})
	end := func(completed bool) func(js.Value) {
		return func(e js.Value) {
			s.endHold()
			s.End(id(e), s.point(e), touch(e), completed)
		}
	}
	s.listen("pointerup", end(true))
	s.listen("pointercancel", end(false))
	s.listen("pointerleave", func(e js.Value) {
		if !s.root.Call("hasPointerCapture", e.Get("pointerId")).Bool() {
			s.endHold()
			s.End(id(e), Point{}, false, false)
		}
		s.setHovered(view.Pick{T: -1})
		if !touch(e) { // a tooltip that was opened by touch stays until the next touch
			s.hideTooltip()
		}
	})
	s.listen("contextmenu", func(e js.Value) {
		if s.events.Menu == nil || !s.painted {
			return
		}
		e.Call("preventDefault")
		if s.hold.Truthy() { // a finger is down: awaitHold calls Menu
			return
		}
		s.events.Menu(s.pick(s.point(e), reachMouse), e.Get("clientX").Float(), e.Get("clientY").Float())
	})
}

// Tooltip returns what the symbol at a point means; "" when there is none.
func (s *surface) Tooltip(p Point) string {
	if s.explain == nil || !s.painted || s.scene.Run == nil {
		return ""
	}
	return s.explain(p)
}

// showTooltip shows what the symbol at a point means. The tooltip keeps a distance of reach from the point. If now is set,
// it appears at once. Otherwise it appears after the pointer has rested for a moment.
func (s *surface) showTooltip(p Point, reach float64, now bool) {
	text := s.Tooltip(p)
	if text == s.tooltip {
		return
	}
	s.hideTooltip()
	s.tooltip = text
	if text == "" {
		return
	}
	box := s.root.Call("getBoundingClientRect")
	s.tip = js.Global().Get("parleyPainter").Call("tip", text, box.Get("left").Float()+p.X, box.Get("top").Float()+p.Y, reach, now)
}

// hideTooltip removes the tooltip.
func (s *surface) hideTooltip() {
	if s.tip.Truthy() {
		s.tip.Call("remove")
		s.tip = js.Undefined()
	}
	s.tooltip = ""
}

// awaitHold waits for a long press of half a second. Then it calls Menu, or shows a tooltip if there is no menu for
// that place.
func (s *surface) awaitHold(x, y float64) {
	s.endHold()
	s.onHold = callback.Func(func([]js.Value) {
		s.endHold()
		if p, held := s.Held(); held && s.painted {
			s.Forget()
			if pick := s.pick(p, reachTouch); s.events.Menu != nil && pick.Kind() != view.PickNothing {
				s.events.Menu(pick, x, y)
			} else {
				s.showTooltip(p, reachTouch, true)
			}
		}
	})
	s.hold = js.Global().Call("setTimeout", s.onHold, 500)
}

// endHold stops waiting for a long press.
func (s *surface) endHold() {
	if s.hold.Truthy() {
		js.Global().Call("clearTimeout", s.hold)
		s.onHold.Release()
		s.hold = js.Undefined()
	}
}

// hover reports what is under a pointer that is not pressed.
func (s *surface) hover(p Point, reach float64) {
	if s.events.Hover != nil && s.painted {
		s.setHovered(s.pick(p, reach))
	}
}

// setHovered calls Events.Hover if the pointer is over something else than before.
func (s *surface) setHovered(p view.Pick) {
	if s.events.Hover != nil && p != s.hovered {
		s.hovered = p
		s.events.Hover(p)
	}
}

// Resize adapts to the size of the element. A surface calls it when that changes.
func (s *surface) Resize() {
	w, h := s.element.Get("clientWidth").Float(), s.element.Get("clientHeight").Float()
	ratio := js.Global().Get("devicePixelRatio").Float()
	if zoom := s.element.Get("currentCSSZoom"); zoom.Truthy() { // a scene for a lecture hall is enlarged
		ratio *= zoom.Float()
	}
	ratio = clamp(ratio, 1, 3)
	if w == s.w && h == s.h && ratio == s.ratio {
		return
	}
	s.w, s.h, s.ratio = w, h, ratio
	s.js.Call("resize", w, h, ratio)
	s.last = s.last[:0]
	s.repaint()
}

// Paint draws a scene. It skips the drawing when the list is the same as the last one.
func (s *surface) Paint(scene view.Scene) {
	s.scene, s.painted = scene, true
	s.repaint()
}

// repaint draws the last scene once more, after the painter itself changed.
func (s *surface) repaint() {
	if !s.painted || s.w < 1 || s.h < 1 || s.scene.Run == nil {
		return
	}
	s.list.Begin()
	s.paint()
	b := s.list.Encode()
	if bytes.Equal(b, s.last) {
		return
	}
	s.last = append(s.last[:0], b...)
	if len(b) > s.capacity {
		s.capacity = 2 * len(b) &^ 3 // a whole number of words
		s.js.Call("grow", s.capacity)
	}
	js.CopyBytesToJS(s.js.Get("bytes"), b)
	s.draw.Invoke(len(b))
}

// wheel returns the movement of a mouse wheel in pixels.
func wheel(e js.Value) (dx, dy float64) {
	dx, dy = e.Get("deltaX").Float(), e.Get("deltaY").Float()
	if e.Get("deltaMode").Int() == 1 { // lines
		dx, dy = dx*16, dy*16
	}
	return dx, dy
}
