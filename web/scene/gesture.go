package scene

// Gestures recognises what a mouse, a pen or fingers do.
type Gestures struct {
	Tap   func(p Point, reach float64)       // pressed and released in one place
	Drag  func(from, to Point)               // moved while pressed
	Pinch func(middle Point, factor float64) // two fingers moved apart (above 1) or together
	Hover func(p Point, reach float64)       // moved without being pressed

	fingers [2]finger
	count   int  // the number of fingers that are pressed
	moved   bool // moved too far for a tap
}

// finger is a pointer that is pressed.
type finger struct {
	id    int
	at    Point
	start Point // where it was pressed
}

// Distances in pixels.
const (
	reachTouch       = 24. // a finger selects what is this close
	reachMouse       = 10. // a mouse selects what is this close
	tapDistanceMax   = 5.  // a press that moves less than this is a tap
	pinchDistanceMin = 8.  // fingers that are closer together give no reliable zoom factor
)

// reach returns how close a finger or a mouse must be to something to select it.
func reach(touch bool) float64 {
	if touch {
		return reachTouch
	}
	return reachMouse
}

// find returns the pressed pointer with an id, or nil.
func (g *Gestures) find(id int) *finger {
	for i := range g.fingers[:g.count] {
		if g.fingers[i].id == id {
			return &g.fingers[i]
		}
	}
	return nil
}

// Begin handles the press of a pointer.
func (g *Gestures) Begin(id int, p Point) {
	if g.count == len(g.fingers) || g.find(id) != nil {
		return
	}
	g.fingers[g.count] = finger{id, p, p}
	g.count++
	g.moved = g.count > 1
}

// Move handles the movement of a pointer, pressed or not.
func (g *Gestures) Move(id int, p Point, touch bool) {
	f := g.find(id)
	if f == nil {
		if g.Hover != nil && g.count == 0 {
			g.Hover(p, reach(touch))
		}
		return
	}
	from := f.at
	if !g.moved && p.distanceTo(f.start) < tapDistanceMax {
		return
	}
	f.at, g.moved = p, true
	if g.count == 2 {
		other := &g.fingers[0]
		if other == f {
			other = &g.fingers[1]
		}
		before, after := from.distanceTo(other.at), p.distanceTo(other.at)
		from, p = mix(from, other.at, .5), mix(p, other.at, .5) // two fingers drag the point between them
		if g.Pinch != nil && min(before, after) > pinchDistanceMin {
			g.Pinch(p, clamp(after/before, .5, 2))
		}
	}
	if g.Drag != nil {
		g.Drag(from, p)
	}
}

// End handles the release of a pointer. completed is false when the browser cancelled the gesture.
func (g *Gestures) End(id int, p Point, touch, completed bool) {
	f := g.find(id)
	if f == nil {
		return
	}
	*f = g.fingers[g.count-1]
	g.count--
	if g.count == 0 && !g.moved && completed && g.Tap != nil {
		g.Tap(p, reach(touch))
	}
}

// Held reports whether a single pointer is pressed and has not moved.
func (g *Gestures) Held() (Point, bool) {
	return g.fingers[0].start, g.count == 1 && !g.moved
}

// Forget makes sure that the current press does not count as a tap.
func (g *Gestures) Forget() { g.moved = true }
