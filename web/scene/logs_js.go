package scene

import (
	"syscall/js"

	"parley/web/texts"
	"parley/web/view"
)

// LogsPainter draws the logs on a surface of the page.
type LogsPainter struct {
	*surface
	Logs
	title string // Title at the last drawing
	forks int    // Run.Forks at the last drawing
}

// Paint draws a scene, unless nothing has happened since the last drawing. Logs do not depend on
// the time between events.
func (l *LogsPainter) Paint(s view.Scene) {
	// Copy the fields that logs do not show, so that the comparison ignores them.
	last := l.surface.scene
	last.Cursor.T, last.Still, last.Frontier, last.Span, last.Left = s.Cursor.T, s.Still, s.Frontier, s.Span, s.Left
	if l.painted && last == s && l.title == l.Title && l.forks == s.Run.Forks() {
		return
	}
	l.title, l.forks = l.Title, s.Run.Forks()
	l.surface.Paint(s)
}

// NewLogs makes the logs on a surface of the page.
func NewLogs(element js.Value, events Events) *LogsPainter {
	l := &LogsPainter{surface: newSurface(element, "none", events, "canvas")}
	l.paint = func() { l.Logs.Draw(&l.list, l.w, l.h, &l.surface.scene) }
	l.pick = func(p Point, _ float64) view.Pick { return l.Logs.Pick(p, &l.surface.scene) }
	l.explain = func(p Point) string { return l.Logs.Explain(p, l.w, l.h, &l.surface.scene) }
	l.Drag = func(from, to Point) { l.scroll(from.X-to.X, from.Y-to.Y) }
	l.listen("wheel", func(e js.Value) {
		if e.Get("ctrlKey").Bool() { // the browser's zoom
			return
		}
		dx, dy := wheel(e)
		if e.Get("shiftKey").Bool() || l.grid.fullHeight() <= l.grid.height() {
			dx, dy = dx+dy, 0
		}
		if l.scroll(dx, dy) { // otherwise the page scrolls
			e.Call("preventDefault")
		}
	})
	page := func() float64 { return max(l.grid.cellWidth, l.grid.width()-l.grid.cellWidth) }
	l.focusable("img", texts.Get("logs.says"), map[string]func(){
		"ArrowLeft":  func() { l.scroll(-l.grid.cellWidth, 0) },
		"ArrowRight": func() { l.scroll(l.grid.cellWidth, 0) },
		"ArrowUp":    func() { l.scroll(0, -l.grid.rowHeight) },
		"ArrowDown":  func() { l.scroll(0, l.grid.rowHeight) },
		"PageUp":     func() { l.scroll(-page(), 0) },
		"PageDown":   func() { l.scroll(page(), 0) },
		"Home":       func() { l.scroll(-l.grid.fullWidth(), 0) },
		"End":        func() { l.scroll(l.grid.fullWidth(), 0) },
	})
	return l
}

// scroll moves the logs by a distance in pixels, and reports whether they moved.
func (l *LogsPainter) scroll(dx, dy float64) bool {
	moved := l.Scroll(dx, dy)
	if moved {
		l.repaint()
	}
	return moved
}
