package scene

import (
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/view"
)

// Bounds of the time range of a diagram.
const (
	SpanMin = 50 * consensus.Microsecond
	SpanMax = scenario.RunMax
)

// Window is the time range that a diagram shows.
type Window struct{ Left, Span consensus.Time }

// Zoom makes the time range shorter (factor above 1) or longer. The moment at a fraction of its
// width, from 0 to 1, keeps its position.
func (v Window) Zoom(at, factor float64) Window {
	span := consensus.Time(clamp(float64(v.Span)/factor, float64(SpanMin), float64(SpanMax)))
	v.Left += consensus.Time(at * float64(v.Span-span))
	v.Span = span
	return v.bounded()
}

// Pan moves the window by a fraction of its width; a positive fraction moves it to later times.
func (v Window) Pan(by float64) Window {
	v.Left += consensus.Time(by * float64(v.Span))
	return v.bounded()
}

// Keep moves the window only as far as needed to show a moment. While a run plays, the window scrolls so that the
// moment stays at three quarters of its width. After a jump, the moment is centred.
func (v Window) Keep(t consensus.Time) Window {
	quarter := v.Span / 4
	switch {
	case t < v.Left || t > v.Left+2*v.Span:
		v.Left = t - v.Span/2
	case t > v.Left+3*quarter:
		v.Left = t - 3*quarter
	}
	return v.bounded()
}

// bounded keeps at least a part of the window between the start and the end of a run.
func (v Window) bounded() Window {
	v.Left = max(-v.Span/8, min(v.Left, SpanMax-v.Span/4))
	return v
}

// tickSteps are the distances of ticks within every power of ten.
var tickSteps = [...]consensus.Time{1, 2, 5}

// tickStep returns the time between ticks: a round number. least is the smallest distance between ticks in pixels.
func tickStep(span consensus.Time, width, gapMin float64) consensus.Time {
	want := consensus.Time(float64(span) * gapMin / max(width, 1))
	for power := consensus.Microsecond; ; power *= 10 {
		for _, s := range tickSteps {
			if s*power >= want || power > 1000*consensus.Second {
				return s * power
			}
		}
	}
}

// tickFrom returns the first tick at or after a moment. Ticks are at round times of the clock that the run shows.
func tickFrom(run *view.Run, t, step consensus.Time) consensus.Time {
	zero := (run.Source.Clock + run.Source.From) % step
	return (t+zero+step-1)/step*step - zero
}

// runTickLabel is tickLabel for the clock that the run shows.
func runTickLabel(run *view.Run, t, step consensus.Time) string {
	s := &run.Source
	switch {
	case s.Date == "":
		return tickLabel(s.From+t, step)
	case step < consensus.Millisecond: // there is no room for hours and minutes
		fraction := (s.Clock + s.From + t) % consensus.Millisecond
		return run.FormatClock(t)[len("12:03:"):] + tickLabel(consensus.Millisecond+fraction, step)[len("1."):]
	case step < consensus.Second:
		return run.FormatClock(t)
	}
	return run.FormatClock(t)[:len("12:03:07")]
}

// tickLabel writes a moment in milliseconds, with the decimals that ticks of that distance need.
func tickLabel(t, step consensus.Time) string {
	text := view.FormatClock(t)
	for unit := 10 * consensus.Microsecond; unit <= consensus.Millisecond && step%unit == 0; unit *= 10 {
		text = text[:len(text)-1]
	}
	return strings.TrimSuffix(text, ".")
}
