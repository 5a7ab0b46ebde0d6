package page

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/texts"
	"parley/web/view"
)

// pacer plays the run of a figure. At the usual speed, it takes at most lesson.WaitMax from one marker to the next.
// Quiet stretches pass quickly, as in lessons. After the end of the figure, or once the reader has changed the run, it
// plays as in the playground.
type pacer struct {
	*player.Player
	figure *Figure

	legs       []lesson.Leg
	at, to     consensus.Time     // the current moment on the legs, and their end
	marker     int                // the marker that was reached last; -1: none
	captionAge consensus.Duration // how long its caption has been shown
	restLeft   consensus.Duration // how much longer a looping figure waits here
	sinceFrame consensus.Duration // real time since the last picture, when motion is reduced
}

const (
	// readTime is the time that a reader needs for one byte of a caption. A Chinese character has three bytes.
	readTime = 50 * consensus.Millisecond
	// restTime is how long a figure that loops shows its end.
	restTime = 2 * consensus.Second
)

// speedFactorMax is the largest factor for the speed that an address may name.
const speedFactorMax = 1000

// speedOf returns the speed of a figure that an address names: "2" is twice as fast as usual.
func speedOf(text string) view.Speed {
	if v, err := strconv.ParseFloat(text, 64); err == nil && v > 0 && v <= speedFactorMax {
		return view.SpeedOf(uint64(v*float64(view.SpeedDefault.Virtual(consensus.Second)) + .5))
	}
	return view.SpeedDefault
}

// speedFactor returns how much faster than usual the figure plays.
func (p *pacer) speedFactor() float64 {
	return float64(p.Speed.Virtual(consensus.Second)) / float64(view.SpeedDefault.Virtual(consensus.Second))
}

// Pace says how fast the figure plays: "2×".
func (f *Figure) Pace() string { return strconv.FormatFloat(f.pacer.speedFactor(), 'g', 2, 64) + "×" }

// NextPace switches to the next higher speed that the button offers. After the highest speed comes the lowest.
func (f *Figure) NextPace() {
	for _, name := range scene.FigureSpeeds {
		if v := speedOf(name); v > f.player.Speed {
			f.player.SetSpeed(v)
			return
		}
	}
	f.player.SetSpeed(speedOf(scene.FigureSpeeds[0]))
}

// Tick plays the run towards its next stop. There it pauses, or rests and goes on if the figure loops.
func (p *pacer) Tick(real consensus.Duration) {
	f, t, loops := p.figure, p.T(), p.figure.Look.Loop != ""
	if p.Phase != player.Running || !p.Playing || f.edited {
		p.Player.Tick(real)
		return
	}
	if t != p.at { // the reader has moved to another moment
		p.legs, p.restLeft = nil, 0
		p.reach(t)
	}
	p.captionAge += real
	if p.restLeft > 0 {
		p.restLeft -= real
		return
	}
	s, to := p.Sides[0], p.nextStop(t)
	switch {
	case loops && (to < 0 || t == p.Stops.Activity):
		p.ShowAt(s, f.begin)
		return
	case to < 0:
		p.Player.Tick(real)
		p.at = p.T()
		return
	case s.Head.Time < to && s.Head.State == frame.Going:
		s.Advance(to)
		return
	}
	if p.ReducedMotion {
		if p.sinceFrame += real; p.WaitsForStep(real) {
			return
		}
		real, p.sinceFrame = p.sinceFrame, 0
	}
	if p.legs == nil || p.to != to {
		p.to = to
		p.legs, _ = lesson.PlanLegs(&s.Run, t, to)
	}
	p.at, p.legs = lesson.PlayLegs(p.legs, t, consensus.Duration(float64(real)*p.speedFactor()))
	p.Show(p.at)
	if p.legs != nil {
		return
	}
	p.reach(p.at)
	p.Playing, p.Urgent = loops, true
	if loops {
		p.restLeft = restTime
		if p.marker >= 0 {
			p.restLeft = max(restTime, p.readingTime())
		}
	}
}

// nextStop returns the next moment at which playing stops, which is a marker or the end. It returns -1 if there is
// none.
func (p *pacer) nextStop(t consensus.Time) consensus.Time {
	next := consensus.Time(-1)
	if i := p.AdjacentMarker(1); i >= 0 {
		next = p.Markers[i].At
	}
	for _, stop := range p.Stops.All() {
		if stop > t && (next < 0 || stop < next) {
			next = stop
		}
	}
	if next < 0 && p.figure.Look.Loop != "" && t < p.Frontier {
		next = p.Frontier
	}
	return next
}

// reach moves to a moment, and notes which marker is at that moment.
func (p *pacer) reach(t consensus.Time) { p.at, p.marker, p.captionAge = t, p.markerAt(t), 0 }

// markerAt returns the marker at a moment, -1 for none. At the end of the figure, it returns the last marker
// since the beginning.
func (p *pacer) markerAt(t consensus.Time) int {
	from, found := t, -1
	if t == p.Stops.Activity {
		from = min(t, p.figure.begin.T)
	}
	for i := range p.Markers {
		if at := p.Markers[i].At; at >= from && at <= t {
			found = i
		}
	}
	return found
}

// readingTime returns the time that a reader needs for the caption of the current marker.
func (p *pacer) readingTime() consensus.Duration {
	return readTime * consensus.Duration(len(texts.Say(p.Markers[p.marker].Caption)))
}

// Toggle plays or pauses. From the end it plays from the beginning.
func (p *pacer) Toggle() {
	if end := p.Stops.Activity; !p.Playing && end > 0 && p.T() == end {
		p.ShowAt(p.Sides[0], p.figure.begin)
	}
	p.Player.Toggle()
}

// CaptionMarker returns the marker whose caption is shown, -1 for none.
func (p *Page) CaptionMarker() int {
	if f := p.Figure(); f != nil {
		return f.CaptionMarker()
	}
	return p.Player.PausedMarker()
}

// Figure returns the page's figure, or nil if the page is in another mode.
func (p *Page) Figure() *Figure {
	f, _ := p.Mode.(*Figure)
	return f
}

// CaptionMarker returns the marker whose caption is shown, or -1. While the run is paused, that is the marker at the
// current moment. While it plays, the caption of the last marker stays long enough to be read.
func (f *Figure) CaptionMarker() int {
	p := f.pacer
	switch {
	case f.edited:
		return p.PausedMarker()
	case !p.Playing, p.T() != p.at: // it was moved since the last tick
		return p.markerAt(p.T())
	case p.marker >= 0 && p.marker < len(p.Markers) && p.captionAge < p.readingTime():
		return p.marker
	}
	return -1
}
