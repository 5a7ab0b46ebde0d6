package timeline

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/display"
)

// Bounds of the time range of a timeline.
const (
	SpanMin = 50 * consensus.Microsecond
	SpanMax = scenario.RunMax
)

// Window is the time range that a timeline shows.
type Window struct{ Start, Span consensus.Time }

// Map converts both ends of the window, for example with the Compress or Expand method of a view.Scale.
func (w Window) Map(convert func(consensus.Time) consensus.Time) Window {
	start := convert(w.Start)
	return Window{start, max(1, convert(w.Start+w.Span)-start)}
}

// Zoom makes the time range shorter (factor above 1) or longer. The moment at anchor, which is a
// fraction of the width from 0 to 1, keeps its position.
func (w Window) Zoom(anchor, factor float64) Window {
	span := consensus.Time(display.Clamp(float64(w.Span)/factor, float64(SpanMin), float64(SpanMax)))
	w.Start += consensus.Time(anchor * float64(w.Span-span))
	w.Span = span
	return w.clamped()
}

// Pan moves the window by a fraction of its width; a positive fraction moves it to later times.
func (w Window) Pan(fraction float64) Window {
	w.Start += consensus.Time(fraction * float64(w.Span))
	return w.clamped()
}

// ScrollTo moves the window only as far as needed to show a moment. While a run plays, the window scrolls so that the
// moment stays at three quarters of its width. After a jump, the moment is centered.
func (w Window) ScrollTo(t consensus.Time) Window {
	quarter := w.Span / 4
	switch {
	case t < w.Start || t > w.Start+2*w.Span:
		w.Start = t - w.Span/2
	case t > w.Start+3*quarter:
		w.Start = t - 3*quarter
	}
	return w.clamped()
}

// clamped lets the window begin at most an eighth of its width before time 0, and keeps at least a quarter of it before
// scenario.RunMax, the latest time of any run.
func (w Window) clamped() Window {
	w.Start = max(-w.Span/8, min(w.Start, scenario.RunMax-w.Span/4))
	return w
}
