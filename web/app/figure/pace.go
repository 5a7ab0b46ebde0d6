package figure

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// pacer plays the run of a figure. At the usual speed, it takes at most playback.WaitMax from one marker to the next.
// Quiet stretches pass quickly, as in lessons. After the end of the figure, or once the reader has changed the run, it
// plays as in the playground.
type pacer struct {
	player.Playback // the player's, except for Tick and Toggle
	player          *player.Player
	figure          *Figure

	legs              []playback.Leg     // the stretches up to the next stop, each with its own speed
	position, legsEnd consensus.Time     // the current moment on the legs, and their end
	lastMarker        int                // the marker that was reached last, or NoMarker
	captionAge        consensus.Duration // how long its caption has been shown
	pauseLeft         consensus.Duration // how much longer the figure waits here before it plays on
	sinceFrame        consensus.Duration // real time since the last picture, when motion is reduced
}

// speedFactorMax is the largest factor for the speed that an address may name.
const speedFactorMax = 1000

// parseSpeed returns the speed of a figure that an address names: "2" is twice as fast as usual.
func parseSpeed(text string) playback.Speed {
	if factor, err := strconv.ParseFloat(text, 64); err == nil && factor > 0 && factor <= speedFactorMax {
		return playback.SpeedOf(uint64(factor*float64(playback.SpeedDefault.VirtualDuration(consensus.Second)) + .5))
	}
	return playback.SpeedDefault
}

// speedFactor returns how much faster than usual a speed is.
func speedFactor(speed playback.Speed) float64 {
	return float64(speed.VirtualDuration(consensus.Second)) / float64(playback.SpeedDefault.VirtualDuration(consensus.Second))
}

// SpeedLabel returns how fast the run plays: "2×".
func SpeedLabel(w *workspace.Workspace) string {
	return strconv.FormatFloat(speedFactor(w.Player.Speed), 'g', 2, 64) + "×"
}

// CycleSpeed switches to the next higher speed that the button offers. After the highest speed comes the lowest.
func CycleSpeed(w *workspace.Workspace) {
	for _, name := range scene.FigureSpeeds {
		if speed := parseSpeed(name); speed > w.Player.Speed {
			w.Player.SetSpeed(speed)
			return
		}
	}
	w.Player.SetSpeed(parseSpeed(scene.FigureSpeeds[0]))
}

// Tick plays the run towards its next stop. There it pauses. A looping figure waits for a while and continues.
func (p *pacer) Tick(elapsed consensus.Duration) {
	f, now := p.figure, p.player.T()
	if p.player.Phase() != player.Running || !p.player.IsPlaying() || f.isEdited() {
		p.player.Tick(elapsed)
		return
	}
	if now != p.position { // the reader has moved to another moment
		p.legs, p.pauseLeft = nil, 0
		p.setPosition(now)
	}
	p.captionAge += elapsed
	if p.pauseLeft > 0 {
		p.pauseLeft -= elapsed
		return
	}
	side, stop := p.player.Sides[0], p.nextStop(now)
	switch {
	case f.isLooping() && (stop == noStop || now == p.player.Stops.FigureEnd):
		p.player.ShowAt(side, f.startCursor)
		p.holdFirstCaption()
	case stop == noStop:
		p.player.Tick(elapsed)
		p.position = p.player.T()
	case side.Head.Time < stop && side.Head.State == frame.Running:
		side.Advance(stop)
	default:
		p.playTowards(stop, elapsed)
	}
}

// playTowards moves the cursor along the legs to a stop that has been computed, and pauses when it arrives.
func (p *pacer) playTowards(stop consensus.Time, elapsed consensus.Duration) {
	if p.player.ReducedMotion {
		p.sinceFrame += elapsed
		if p.player.DelayStep(elapsed) {
			return
		}
		elapsed = p.sinceFrame
		p.sinceFrame = 0
	}
	now := p.player.T()
	if p.legs == nil || p.legsEnd != stop {
		p.legsEnd = stop
		p.legs, _ = playback.PlanLegs(&p.player.Sides[0].Run, now, stop)
	}
	p.position, _ = playback.Play(slices.Values(p.legs), now, consensus.Duration(float64(elapsed)*speedFactor(p.player.Speed)))
	p.player.Show(p.position)
	if p.position >= stop {
		p.legs = nil
		p.pauseAtStop()
	}
}

func (f *Figure) isLooping() bool { return f.Look.Loop != "" }

// pauseAtStop pauses at the stop that was just reached. A looping figure only waits long enough to read the caption.
func (p *pacer) pauseAtStop() {
	p.setPosition(p.position)
	p.player.SetPlaying(p.figure.isLooping())
	if p.figure.isLooping() {
		p.pauseLeft = playback.LoopPauseMin
		if p.lastMarker >= 0 {
			p.pauseLeft = max(playback.LoopPauseMin, p.readingTime())
		}
	}
}

// holdFirstCaption makes a message flow that is at its beginning wait until the caption there has been read. Other
// figures have shown that caption on their poster.
func (p *pacer) holdFirstCaption() {
	if !scene.HasFlow(p.figure.Look.View) {
		return
	}

	p.legs = nil
	p.setPosition(p.player.T())
	if p.lastMarker != NoMarker {
		p.pauseLeft = max(playback.LoopPauseMin, p.readingTime())
	}
}

const noStop consensus.Time = -1

// nextStop returns the next moment at which playing stops, which is a marker or the end, or else noStop.
func (p *pacer) nextStop(t consensus.Time) consensus.Time {
	next := noStop
	if i := p.player.AdjacentMarker(1); i >= 0 {
		next = p.player.Markers[i].At
	}
	for _, stop := range p.player.Stops.All() {
		if stop > t && (next == noStop || stop < next) {
			next = stop
		}
	}
	if next == noStop && p.figure.isLooping() && t < p.player.End() {
		next = p.player.End()
	}
	return next
}

// IsAtEnd reports whether the figure's time range has no next marker, or no previous one if dir is negative.
func (f *Figure) IsAtEnd(dir int) bool {
	i := f.player.AdjacentMarker(dir)
	if i < 0 {
		return true
	}
	at, end := f.player.Markers[i].At, f.player.Stops.FigureEnd
	if dir < 0 {
		return at < f.startCursor.T
	}
	return at > f.player.End() || end > 0 && at > end
}

// setPosition records the current moment and the marker at that moment, whose caption is then new.
func (p *pacer) setPosition(t consensus.Time) {
	p.position = t
	p.lastMarker = p.markerAt(t)
	p.captionAge = 0
}

// markerAt returns the marker at a moment, or NoMarker. At the end of the figure, it returns the last marker
// since the beginning.
func (p *pacer) markerAt(t consensus.Time) int {
	if t == p.player.Stops.FigureEnd {
		return p.player.LastMarkerBetween(min(t, p.figure.startCursor.T), t)
	}
	return p.player.MarkerAt(t)
}

// readingTime returns the time that a reader needs for the caption of the current marker.
func (p *pacer) readingTime() consensus.Duration {
	return playback.ReadingTime(texts.Say(p.player.Markers[p.lastMarker].Caption))
}

// Toggle plays or pauses. At the end of the figure, it starts again from the beginning.
func (p *pacer) Toggle() {
	p.pauseLeft = 0 // whoever presses Play has finished reading
	if end := p.player.Stops.FigureEnd; !p.player.IsPlaying() && end > 0 && p.player.T() == end {
		p.player.ShowAt(p.player.Sides[0], p.figure.startCursor)
		p.holdFirstCaption()
	}
	p.player.Toggle()
}

// ContinueFrom takes the figure to the moment of its preview, unless the article has asked for another one. The caption
// that the reader is reading stays.
func (f *Figure) ContinueFrom(t consensus.Time, playing bool) {
	if f.author == nil || f.author.isLedByArticle || f.isSeeking() {
		return
	}

	p := f.pacer
	if end := p.player.Stops.FigureEnd; end > p.player.T() && t >= end {
		t, playing = end, playing && f.isLooping()
	}
	if t > p.player.T() {
		p.player.Show(t)
	}
	p.player.SetPlaying(playing)
	p.position = p.player.T()
	p.lastMarker = p.player.LastMarkerBetween(f.startCursor.T, p.player.T())
}

// WaitsAtCaption reports whether the figure is paused at a caption, and would play on from there instead of starting over.
func (f *Figure) WaitsAtCaption() bool {
	end := f.player.Stops.FigureEnd
	return !f.player.IsPlaying() && f.CaptionMarker() != NoMarker && (end == 0 || f.player.T() != end)
}

// RestingCaption returns the caption at which the author's run is paused or a loop waits, or else "".
func (f *Figure) RestingCaption() string {
	rests := !f.player.IsPlaying() || f.pacer.pauseLeft > 0
	if i := f.player.MarkerAt(f.player.T()); i >= 0 && rests && !f.isEdited() {
		return f.player.Markers[i].Caption
	}
	return ""
}

// CaptionMarker returns the marker whose caption is shown, or -1. While the run is paused, that is the marker at the
// current moment. While it plays, the caption of the last marker stays long enough to be read.
func (f *Figure) CaptionMarker() int {
	p := f.pacer
	switch {
	case f.isEdited():
		return p.player.PausedMarker()
	case !p.player.IsPlaying(), p.player.T() != p.position: // the cursor was moved since the last tick
		return p.markerAt(p.player.T())
	case p.lastMarker >= 0 && p.lastMarker < len(p.player.Markers) && p.captionAge < p.readingTime():
		return p.lastMarker
	}
	return NoMarker
}
