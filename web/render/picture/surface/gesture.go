package surface

import "parley/web/render/picture/display"

// Gestures recognizes what a mouse, a pen or fingers do.
type Gestures struct {
	Tap   func(p display.Point, reach float64)       // pressed and released in one place
	Drag  func(from, to display.Point)               // moved while pressed
	Pinch func(middle display.Point, factor float64) // two fingers moved apart (above 1) or together
	Hover func(p display.Point, reach float64)       // moved without being pressed

	pointers     [2]pressedPointer
	pressedCount int
	tapCanceled  bool // for example by a movement or by a second finger
}

// pressedPointer is a finger, a pen or a mouse that is pressed.
type pressedPointer struct {
	id        int
	position  display.Point
	pressedAt display.Point
}

// Distances in pixels.
const (
	ReachTouch       = 24. // a finger selects what is this close
	ReachMouse       = 10. // a mouse selects what is this close
	tapDistanceMax   = 5.  // a press that moves less than this is a tap
	pinchDistanceMin = 8.  // fingers that are closer together give no reliable zoom factor
)

// pointerReach returns how close a finger or a mouse must be to something to select it.
func pointerReach(touch bool) float64 {
	if touch {
		return ReachTouch
	}
	return ReachMouse
}

// findPointer returns the pressed pointer with an id, or nil.
func (g *Gestures) findPointer(id int) *pressedPointer {
	for i := range g.pointers[:g.pressedCount] {
		if g.pointers[i].id == id {
			return &g.pointers[i]
		}
	}
	return nil
}

// Begin handles the press of a pointer.
func (g *Gestures) Begin(id int, p display.Point) {
	if g.pressedCount == len(g.pointers) || g.findPointer(id) != nil {
		return
	}
	g.pointers[g.pressedCount] = pressedPointer{id, p, p}
	g.pressedCount++
	g.tapCanceled = g.pressedCount > 1
}

// Move handles the movement of a pointer, pressed or not.
func (g *Gestures) Move(id int, p display.Point, touch bool) {
	pointer := g.findPointer(id)
	if pointer == nil {
		if g.Hover != nil && g.pressedCount == 0 {
			g.Hover(p, pointerReach(touch))
		}
		return
	}
	from := pointer.position
	if !g.tapCanceled && p.DistanceTo(pointer.pressedAt) < tapDistanceMax {
		return
	}
	pointer.position = p
	g.tapCanceled = true
	if g.pressedCount == 2 {
		g.moveOneOfTwo(pointer, from, p)
	} else if g.Drag != nil {
		g.Drag(from, p)
	}
}

// moveOneOfTwo handles the movement of one of two fingers. It pinches, and drags the point between the fingers.
func (g *Gestures) moveOneOfTwo(moved *pressedPointer, from, to display.Point) {
	other := &g.pointers[0]
	if other == moved {
		other = &g.pointers[1]
	}

	distanceBefore := from.DistanceTo(other.position)
	distanceAfter := to.DistanceTo(other.position)
	middleBefore := display.Lerp(from, other.position, .5)
	middleAfter := display.Lerp(to, other.position, .5)
	if g.Pinch != nil && min(distanceBefore, distanceAfter) > pinchDistanceMin {
		g.Pinch(middleAfter, display.Clamp(distanceAfter/distanceBefore, .5, 2))
	}
	if g.Drag != nil {
		g.Drag(middleBefore, middleAfter)
	}
}

// End handles the release of a pointer. completed is false when the browser canceled the gesture.
func (g *Gestures) End(id int, p display.Point, touch, completed bool) {
	pointer := g.findPointer(id)
	if pointer == nil {
		return
	}
	*pointer = g.pointers[g.pressedCount-1]
	g.pressedCount--
	isTap := g.pressedCount == 0 && !g.tapCanceled && completed
	if isTap && g.Tap != nil {
		g.Tap(p, pointerReach(touch))
	}
}

// HeldPoint returns where a pointer was pressed, and whether it is the only one and has not moved.
func (g *Gestures) HeldPoint() (display.Point, bool) {
	return g.pointers[0].pressedAt, g.pressedCount == 1 && !g.tapCanceled
}

// CancelTap makes sure that the current press does not count as a tap.
func (g *Gestures) CancelTap() { g.tapCanceled = true }
