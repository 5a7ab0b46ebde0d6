package logs

import (
	"syscall/js"

	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/surface"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Painter draws the logs on a surface of the page.
type Painter struct {
	*surface.Surface
	Logs
	drawnTitle, description string
}

// Paint draws a scene, unless nothing has happened since the last drawing. Logs do not depend on
// the time between events.
func (l *Painter) Paint(s view.Scene) {
	unchanged := l.IsCurrent() && hasSameLogs(l.Surface.Scene, s) && l.drawnTitle == l.Title
	if unchanged {
		return
	}
	if description := wording.LogsDescription(s.Run); description != l.description {
		l.description = description
		l.Root.Call("setAttribute", "aria-label", description)
	}
	l.drawnTitle = l.Title
	l.Surface.Paint(s)
}

// hasSameLogs reports whether two scenes are equal, apart from the fields that logs do not show.
func hasSameLogs(drawn, current view.Scene) bool {
	drawn.Cursor.T = current.Cursor.T
	drawn.Motionless = current.Motionless
	drawn.Frontier = current.Frontier
	drawn.TimelineStart, drawn.TimelineSpan = current.TimelineStart, current.TimelineSpan
	return drawn == current
}

// NewPainter creates the logs on a surface of the page.
func NewPainter(element js.Value, events surface.Events) *Painter {
	l := &Painter{Surface: surface.Attach(element, "none", events, "canvas")}
	l.DrawScene = func() { l.Logs.Draw(&l.List, l.W, l.H, &l.Surface.Scene) }
	l.PickAt = func(p display.Point, _ float64) view.Pick { return l.Logs.Pick(p, &l.Surface.Scene) }
	l.ExplainAt = func(p display.Point) string { return l.Logs.TooltipAt(p, l.W, l.H, &l.Surface.Scene) }
	l.Drag = func(from, to display.Point) { l.scrollAndRepaint(from.X-to.X, from.Y-to.Y) }
	l.Listen("wheel", l.handleWheel)
	l.MakeFocusable("img", texts.Get("logs.says"), l.keyActions())
	return l
}

// handleWheel scrolls the logs. With the shift key, or when all rows fit, it scrolls only sideways.
func (l *Painter) handleWheel(e js.Value) {
	if e.Get("ctrlKey").Bool() { // the browser's zoom
		return
	}
	dx, dy := surface.WheelDelta(e)
	if e.Get("shiftKey").Bool() || l.grid.fullHeight() <= l.grid.visibleHeight() {
		dx, dy = dx+dy, 0
	}
	if l.scrollAndRepaint(dx, dy) { // otherwise the page scrolls
		e.Call("preventDefault")
	}
}

// keyActions returns the handlers of the keys that scroll the logs.
func (l *Painter) keyActions() map[string]func() {
	pageWidth := func() float64 { return max(l.grid.cellWidth, l.grid.visibleWidth()-l.grid.cellWidth) }
	return map[string]func(){
		"ArrowLeft":  func() { l.scrollAndRepaint(-l.grid.cellWidth, 0) },
		"ArrowRight": func() { l.scrollAndRepaint(l.grid.cellWidth, 0) },
		"ArrowUp":    func() { l.scrollAndRepaint(0, -l.grid.rowHeight) },
		"ArrowDown":  func() { l.scrollAndRepaint(0, l.grid.rowHeight) },
		"PageUp":     func() { l.scrollAndRepaint(-pageWidth(), 0) },
		"PageDown":   func() { l.scrollAndRepaint(pageWidth(), 0) },
		"Home":       func() { l.scrollAndRepaint(-l.grid.fullWidth(), 0) },
		"End":        func() { l.scrollAndRepaint(l.grid.fullWidth(), 0) },
	}
}

// scrollAndRepaint moves the logs by a distance in pixels, and reports whether they moved.
func (l *Painter) scrollAndRepaint(dx, dy float64) bool {
	moved := l.Scroll(dx, dy)
	if moved {
		l.Repaint()
	}
	return moved
}
