package surface

import (
	"bytes"
	"strconv"
	"strings"
	"syscall/js"

	"parley/consensus"
	"parley/web/internal/callback"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// Events holds the callbacks for a visitor's actions on a surface. Menu may be nil. A scrubber needs only Seek.
type Events struct {
	Pick   func(p view.Pick)               // something was selected: click, tap, Enter
	Hover  func(p view.Pick)               // the pointer is over something; the Pick is empty when it leaves
	Menu   func(p view.Pick, x, y float64) // right click or long press, at clientX and clientY
	Window func(left, span consensus.Time) // the timeline was moved or zoomed
	Seek   func(t consensus.Time)          // the scrubber was dragged to a time
}

// Surface is the element of the page on which a painter draws. It contains layers, each a canvas or an SVG element,
// and no other code may change them. A surface holds the display list and listens to pointers. Each painter embeds
// one.
type Surface struct {
	Gestures
	lastScene
	element        js.Value // the element of the page that contains the surface
	JsSurface      js.Value // the object in JavaScript that owns the layers
	Root           js.Value // the element that holds the layers and receives the events
	jsDrawList     js.Value // its function that draws an encoded list
	List           display.List
	lastEncoded    []byte  // the encoding of the list that was drawn last
	bufferBytes    int     // the size of the buffer in JavaScript that receives the list
	W, H           float64 // in CSS pixels
	PixelRatio     float64 // screen pixels in a CSS pixel
	DrawScene      func()  // draws the scene to the list
	PickAt         func(p display.Point, reach float64) view.Pick
	ExplainAt      func(p display.Point) string // returns the meaning of the symbol at a point; may be nil
	tooltipText    string
	clickedTooltip string // the tooltip of what was clicked; it stays hidden until the pointer moves to something else
	tooltipElement js.Value
	Events         Events
	hoveredPick    view.Pick
	longPressTimer js.Value
	onLongPress    js.Func
	wasLongPress   bool // the last press lasted until onLongPress
}

// Attach puts layers ("canvas" or "svg") into an element. touchAction is the CSS property that
// selects the touch gestures that the browser handles itself.
func Attach(element js.Value, touchAction string, events Events, layers ...any) *Surface {
	s := &Surface{element: element, Events: events, hoveredPick: view.Pick{T: picture.NoTime}}
	s.JsSurface = js.Global().Get("parleyPainter").Call("surface", element, js.ValueOf(layers))
	s.Root = s.JsSurface.Get("root")
	s.jsDrawList = s.JsSurface.Get("draw")
	s.Root.Get("style").Set("touchAction", touchAction)
	s.bufferBytes = s.JsSurface.Get("bytes").Length()

	s.Gestures.Tap = func(p display.Point, reach float64) {
		if s.isDrawn() {
			s.Events.Pick(s.PickAt(p, reach))
		}
	}
	s.Gestures.Hover = s.updateHover
	s.listenPointers()

	js.Global().Get("ResizeObserver").New(callback.Func(func([]js.Value) { s.Resize() })).Call("observe", element)
	s.Resize()
	return s
}

// Listen adds an event listener to the root. The listener may prevent the browser's default action.
func (s *Surface) Listen(event string, f func(js.Value)) {
	s.Root.Call("addEventListener", event, callback.Func(func(args []js.Value) { f(args[0]) }), map[string]any{"passive": false})
}

// MakeFocusable lets the keyboard and screen readers reach the surface. keyActions maps the names of keys to their handlers.
func (s *Surface) MakeFocusable(role, label string, keyActions map[string]func()) {
	s.Root.Call("setAttribute", "tabindex", "0")
	s.Root.Call("setAttribute", "role", role)
	s.Root.Call("setAttribute", "aria-label", label)
	s.Listen("keydown", func(e js.Value) {
		if action := keyActions[e.Get("key").String()]; action != nil {
			e.Call("preventDefault")
			e.Call("stopPropagation")
			action()
		}
	})
}

// EventPoint returns the position of an event in the coordinates of the list.
func (s *Surface) EventPoint(e js.Value) display.Point {
	corner, zoom := s.placeInWindow()
	return display.Pt((e.Get("clientX").Float()-corner.X)/zoom, (e.Get("clientY").Float()-corner.Y)/zoom)
}

// TargetPoint returns the point in the attribute data-at="x y" of the element that received an event.
func TargetPoint(e js.Value) (p display.Point, ok bool) {
	el := e.Get("target").Call("closest", "[data-at]")
	if !el.Truthy() {
		return p, false
	}
	xText, yText, _ := strings.Cut(el.Call("getAttribute", "data-at").String(), " ")
	x, errX := strconv.ParseFloat(xText, 64)
	y, errY := strconv.ParseFloat(yText, 64)
	return display.Pt(x, y), errX == nil && errY == nil
}

// WindowPoint returns where a point of the list is in the window.
func (s *Surface) WindowPoint(p display.Point) display.Point {
	corner, zoom := s.placeInWindow()
	return corner.Add(p.Times(zoom))
}

// placeInWindow returns the top left corner of the surface in the window, and by how much a style sheet enlarges it.
func (s *Surface) placeInWindow() (corner display.Point, zoom float64) {
	box := s.Root.Call("getBoundingClientRect")
	return display.Pt(box.Get("left").Float(), box.Get("top").Float()), box.Get("width").Float() / max(s.Root.Get("clientWidth").Float(), 1)
}

// listenPointers passes the events of mice, pens and fingers to the gestures, the tooltip and the menu.
func (s *Surface) listenPointers() {
	s.Listen("pointerdown", s.handlePointerDown)
	s.Listen("pointermove", s.handlePointerMove)
	endPress := func(completed bool) func(js.Value) {
		return func(e js.Value) {
			s.cancelLongPress()
			s.End(pointerID(e), s.EventPoint(e), isTouch(e), completed)
		}
	}
	s.Listen("pointerup", endPress(pressReleased))
	s.Listen("pointercancel", endPress(pressCanceled))
	s.Listen("pointerleave", s.handlePointerLeave)
	s.Listen("contextmenu", s.handleContextMenu)
	s.Listen("touchend", s.handleTouchEnd)
}

// handleTouchEnd prevents the click that a browser may send after a long press. It would press a button of the menu that
// has opened below the finger.
func (s *Surface) handleTouchEnd(e js.Value) {
	if s.wasLongPress && e.Get("cancelable").Bool() {
		e.Call("preventDefault")
	}
}

// Values for the parameter completed of Gestures.End.
const pressReleased, pressCanceled = true, false

func isTouch(e js.Value) bool  { return e.Get("pointerType").String() == "touch" }
func pointerID(e js.Value) int { return e.Get("pointerId").Int() }

func (s *Surface) handlePointerDown(e js.Value) {
	const primaryButton = 0
	if e.Get("button").Int() != primaryButton {
		return
	}
	s.Begin(pointerID(e), s.EventPoint(e))
	s.tooltipText = "" // a press removes the tooltip
	s.clickedTooltip = s.Tooltip(s.EventPoint(e))
	if isTouch(e) && (s.Events.Menu != nil || s.ExplainAt != nil) {
		s.awaitLongPress(e.Get("clientX").Float(), e.Get("clientY").Float())
	}
}

func (s *Surface) handlePointerMove(e js.Value) {
	isDragging := s.pressedCount > 0 && s.tapCanceled
	if isDragging && !s.Root.Call("hasPointerCapture", e.Get("pointerId")).Bool() {
		callback.Try(func() { s.Root.Call("setPointerCapture", e.Get("pointerId")) }) // the pointer may be gone already
	}
	s.Move(pointerID(e), s.EventPoint(e), isTouch(e))
	if s.pressedCount == 0 && !isTouch(e) && (s.clickedTooltip == "" || s.Tooltip(s.EventPoint(e)) != s.clickedTooltip) {
		s.clickedTooltip = ""
		s.ShowTooltip(s.EventPoint(e), tooltipGap, tooltipAfterRest)
	}
}

func (s *Surface) handlePointerLeave(e js.Value) {
	if !s.Root.Call("hasPointerCapture", e.Get("pointerId")).Bool() {
		s.cancelLongPress()
		const byTouch = false // has no effect on a canceled press
		s.End(pointerID(e), display.Point{}, byTouch, pressCanceled)
	}
	s.setHovered(view.Pick{T: picture.NoTime})
	if !isTouch(e) { // a tooltip that was opened by touch stays until the next touch
		s.HideTooltip()
	}
}

func (s *Surface) handleContextMenu(e js.Value) {
	if s.Events.Menu == nil || !s.isDrawn() {
		return
	}
	e.Call("preventDefault")
	if s.longPressTimer.Truthy() { // a finger is down: awaitLongPress calls Menu
		return
	}
	s.Events.Menu(s.PickAt(s.EventPoint(e), ReachMouse), e.Get("clientX").Float(), e.Get("clientY").Float())
}

// Tooltip returns what the symbol at a point means; "" when there is none.
func (s *Surface) Tooltip(p display.Point) string {
	if s.ExplainAt == nil || !s.isDrawn() {
		return ""
	}
	return s.ExplainAt(p)
}

// A tooltip appears at once, or after the pointer has rested for a moment.
const TooltipAtOnce, tooltipAfterRest = true, false

// tooltipGap is the distance between a mouse pointer and its tooltip, in pixels.
const tooltipGap = 16

// ShowTooltip shows what the symbol at a point means. The tooltip is gap pixels away from the point.
func (s *Surface) ShowTooltip(p display.Point, gap float64, atOnce bool) {
	text := s.Tooltip(p)
	if text == s.tooltipText {
		return
	}
	s.HideTooltip()
	s.tooltipText = text
	if text == "" {
		return
	}
	at := s.WindowPoint(p)
	s.tooltipElement = js.Global().Get("parleyPainter").Call("tip", text, at.X, at.Y, gap, atOnce)
}

// HideTooltip removes the tooltip, if one is showing.
func (s *Surface) HideTooltip() {
	if s.tooltipElement.Truthy() {
		s.tooltipElement.Call("remove")
		s.tooltipElement = js.Undefined()
	}
	s.tooltipText = ""
}

// awaitLongPress waits for a long press. Then it calls Menu, or shows a tooltip if that place has no menu.
func (s *Surface) awaitLongPress(x, y float64) {
	s.cancelLongPress()
	s.wasLongPress = false
	s.onLongPress = callback.Func(func([]js.Value) {
		s.cancelLongPress()
		s.wasLongPress = true
		if p, held := s.HeldPoint(); held && s.isDrawn() {
			s.CancelTap()
			if pick := s.PickAt(p, ReachTouch); s.Events.Menu != nil && pick.Kind() != view.PickNothing {
				s.Events.Menu(pick, x, y)
			} else {
				s.ShowTooltip(p, ReachTouch, TooltipAtOnce)
			}
		}
	})
	const longPressMillis = 500
	s.longPressTimer = js.Global().Call("setTimeout", s.onLongPress, longPressMillis)
}

func (s *Surface) cancelLongPress() {
	if s.longPressTimer.Truthy() {
		js.Global().Call("clearTimeout", s.longPressTimer)
		s.onLongPress.Release()
		s.longPressTimer = js.Undefined()
	}
}

// updateHover passes to Events.Hover what is under a pointer that is not pressed.
func (s *Surface) updateHover(p display.Point, reach float64) {
	if s.Events.Hover != nil && s.isDrawn() {
		s.setHovered(s.PickAt(p, reach))
	}
}

// setHovered calls Events.Hover if the pointer is over a different thing than before.
func (s *Surface) setHovered(p view.Pick) {
	if s.Events.Hover != nil && p != s.hoveredPick {
		s.hoveredPick = p
		s.Events.Hover(p)
	}
}

// Resize adapts to the size of the element. The surface calls it itself when the size changes.
func (s *Surface) Resize() {
	w := s.element.Get("clientWidth").Float()
	h := s.element.Get("clientHeight").Float()
	ratio := js.Global().Get("devicePixelRatio").Float()
	if zoom := s.element.Get("currentCSSZoom"); zoom.Truthy() { // a scene for a lecture hall is enlarged
		ratio *= zoom.Float()
	}
	ratio = display.Clamp(ratio, 1, 3)
	if w == s.W && h == s.H && ratio == s.PixelRatio {
		return
	}

	s.W, s.H, s.PixelRatio = w, h, ratio
	s.JsSurface.Call("resize", w, h, ratio)
	s.lastEncoded = s.lastEncoded[:0]
	s.Repaint()
}

// Paint draws a scene. It skips the drawing when the list is the same as the last one.
func (s *Surface) Paint(scene view.Scene) {
	s.setScene(scene)
	s.Repaint()
}

// isDrawn reports whether the surface shows its scene, and that scene is current. Only then may a painter use the scene,
// or what it remembers of its last drawing.
func (s *Surface) isDrawn() bool { return s.IsCurrent() && s.W >= 1 && s.H >= 1 }

// Repaint draws the last scene once more, after the painter itself changed.
func (s *Surface) Repaint() {
	if !s.isDrawn() {
		return
	}
	s.List.Begin()
	s.DrawScene()
	encoded := s.List.Encode()
	if bytes.Equal(encoded, s.lastEncoded) {
		return
	}
	s.lastEncoded = append(s.lastEncoded[:0], encoded...)
	if len(encoded) > s.bufferBytes {
		s.bufferBytes = 2 * len(encoded) &^ 3 // a whole number of words
		s.JsSurface.Call("grow", s.bufferBytes)
	}
	js.CopyBytesToJS(s.JsSurface.Get("bytes"), encoded)
	s.jsDrawList.Invoke(len(encoded))
}

// WheelDelta returns the movement of a mouse wheel in pixels.
func WheelDelta(e js.Value) (dx, dy float64) {
	dx, dy = e.Get("deltaX").Float(), e.Get("deltaY").Float()
	const deltaInLines, pixelsPerLine = 1, 16
	if e.Get("deltaMode").Int() == deltaInLines {
		dx, dy = dx*pixelsPerLine, dy*pixelsPerLine
	}
	return dx, dy
}
