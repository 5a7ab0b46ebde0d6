package flow

import (
	"syscall/js"

	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/surface"
)

// LinesPainter draws Lines on a surface of the page.
type LinesPainter struct {
	*surface.Surface
	lines Lines
}

// NewLinesPainter creates the lines on a surface of the page.
func NewLinesPainter(element js.Value, pick func(view.Pick)) *LinesPainter {
	l := new(LinesPainter)
	pickLine := func(p view.Pick) {
		if p.Line > 0 {
			pick(p)
		}
	}
	l.Surface = surface.Attach(element, "manipulation", surface.Events{Pick: pickLine}, "canvas", "svg")
	l.DrawScene = func() { l.lines.Draw(&l.List, l.W, l.H, &l.Scene) }
	l.PickAt = func(p display.Point, _ float64) view.Pick { return l.lines.Pick(p) }

	press := func(e js.Value) {
		if p, ok := surface.TargetPoint(e); ok {
			l.Tap(p, 0)
		}
	}
	l.Listen("click", func(e js.Value) {
		if e.Get("detail").Int() == 0 { // assistive technology has made this click
			press(e)
		}
	})

	// The layout changes with a tap, so the click that follows it would press whatever is below the finger by then.
	l.Listen("touchend", func(e js.Value) {
		if e.Get("cancelable").Bool() {
			e.Call("preventDefault")
		}
	})

	l.Listen("keydown", func(e js.Value) {
		neighbor := js.Null()
		switch e.Get("key").String() {
		case "Enter", " ":
			press(e)
		case "ArrowUp":
			neighbor = e.Get("target").Get("previousElementSibling")
		case "ArrowDown":
			neighbor = e.Get("target").Get("nextElementSibling")
		default:
			return
		}
		e.Call("preventDefault")
		if neighbor.Truthy() {
			neighbor.Call("focus")
		}
	})

	return l
}

// Paint draws a scene, unless its lines are those of the last drawing.
func (l *LinesPainter) Paint(s view.Scene) {
	if !l.IsCurrent() || !l.lines.Shows(&s) {
		l.Surface.Paint(s)
	}
}
