package player

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// These durations control how far the World is computed ahead of the cursor, and how fast quiet stretches pass.
const (
	// aheadMin is the minimum virtual time by which the World is computed ahead. It is long enough to see the end of a
	// quiet stretch.
	aheadMin = 2 * consensus.Second
	// aheadReal is the real time for which the computed part of the run must last.
	aheadReal = consensus.Second / 2
	// hurryTime is the real time in which most of a quiet stretch passes.
	hurryTime = 350 * consensus.Millisecond
	// openingAhead is how far a run is computed before it is shown.
	openingAhead = consensus.Second
	// stillTime is the real time between two steps when motion is reduced.
	stillTime = 900 * consensus.Millisecond
)

// Tick advances the run by a span of real time. It asks the worker for more events before they are needed.
func (p *Player) Tick(real consensus.Duration) {
	if p.Phase != Running || p.WaitsForWorker() {
		return
	}
	defer p.AskAhead()
	if !p.Playing {
		return
	}
	from := p.T()
	if p.ReducedMotion {
		if p.WaitsForStep(real) {
			return
		}
		if !p.step(1) {
			p.showEnd()
		}
		if t := p.stopAt(from, p.T()); t < p.T() {
			p.Show(t)
		}
		return
	}
	t := from + p.VirtualSpan(real)
	if end, over := p.computedUntil(); t > end {
		t = end
		if over {
			p.pauseAtEnd()
		}
	}
	if t > from {
		p.Show(p.stopAt(from, t))
	}
}

// WaitsForStep lets real time pass, and reports whether it is too early for the next step. It is used when motion is
// reduced.
func (p *Player) WaitsForStep(real consensus.Duration) bool {
	if p.sinceStep += real; p.sinceStep < stillTime {
		return true
	}
	p.sinceStep = 0
	return false
}

// computedUntil returns how far playing may go, which is the head of the slowest World. Idle Worlds
// do not count. over is true if all Worlds are idle, or if one has reached its limit.
func (p *Player) computedUntil() (t consensus.Time, over bool) {
	var slowest, furthest consensus.Time = -1, 0
	full := false
	for _, s := range p.Sides {
		furthest = max(furthest, s.Head.Time)
		if s.Head.State == frame.Idle {
			continue
		}
		full = full || s.Head.State.Over()
		if slowest < 0 || s.Head.Time < slowest {
			slowest = s.Head.Time
		}
	}
	if slowest < 0 {
		return furthest, true
	}
	return slowest, full
}

// VirtualSpan returns the virtual time that passes in a span of real time. While no message is in
// flight, time passes quickly, and slows down before the next event.
func (p *Player) VirtualSpan(real consensus.Duration) consensus.Duration {
	base := p.Speed.Virtual(real)
	if !p.Hurry || !p.allSides(func(s *Side) bool { return len(s.State().Messages) == 0 }) {
		return base
	}
	next, _ := p.computedUntil()
	for _, s := range p.Sides {
		if i, ok := s.nextVisibleEvent(); ok {
			next = min(next, s.Run.Event(i).T)
		}
	}
	return max(base, (next-p.T())*real/hurryTime)
}

// Skipping reports whether a quiet period is passing quickly.
func (p *Player) Skipping() bool {
	if !p.Moves() || !p.Hurry || p.ReducedMotion {
		return false
	}
	return p.allSides(func(s *Side) bool {
		scale := view.NewScale(s.Head.Time, &s.Run)
		return scale.Quiet(p.T())
	})
}

// nextVisibleEvent returns the next event that is worth slowing down for.
func (s *Side) nextVisibleEvent() (event int, ok bool) {
	for i := s.Cursor.Events; i < s.Run.Len(); i++ {
		switch s.Run.Event(i).Kind {
		case trace.TimerSet, trace.TimerCancel, trace.Write, trace.Sync, trace.Progress:
		default:
			return i, true
		}
	}
	return 0, false
}

// AskAhead asks the Worlds for more events when the cursor comes near the end of what they have computed.
func (p *Player) AskAhead() {
	ahead := max(aheadMin, p.Speed.Virtual(aheadReal))
	for _, s := range p.Sides {
		if s.Head.State == frame.Going && s.Head.Time < s.Cursor.T+ahead {
			s.Advance(s.Cursor.T + 2*ahead)
		}
	}
}

// Advance asks the World to compute the run up to a time, unless such a request is already open.
func (s *Side) Advance(until consensus.Time) {
	if !s.advancing && !s.Traced {
		s.advancing = true
		s.Send(frame.Advance{Until: until, Events: frame.EventsMax})
	}
}

// PausedMarker returns the index of the marker at which the run is paused, or -1. Of several markers at one moment, it
// returns the last.
func (p *Player) PausedMarker() int {
	if p.Playing {
		return -1
	}
	return p.MarkerAt(p.T())
}

// MarkerAt returns the last marker at a moment, -1 if there is none.
func (p *Player) MarkerAt(t consensus.Time) int {
	found := -1
	for i := range p.Markers {
		if p.Markers[i].At == t {
			found = i
		}
	}
	return found
}

// AdjacentMarker returns the next marker after the moment that is shown, or the previous one when dir is
// negative; -1 if there is none.
func (p *Player) AdjacentMarker(dir int) int {
	before := -1
	for i := range p.Markers { // they are in the order of time
		if dir > 0 && p.Markers[i].At > p.T() {
			return i
		}
		if dir < 0 && p.Markers[i].At < p.T() {
			before = i
		}
	}
	return before
}

// stopAt returns how far playing may go between from and t. If a marker or a stop is on the way, it pauses the run and
// returns that moment.
func (p *Player) stopAt(from, t consensus.Time) consensus.Time {
	stop := t
	pauseAt := func(at consensus.Time) {
		if at > from && at <= stop {
			stop, p.Playing, p.Urgent = at, false, true
		}
	}
	for i := range p.Markers {
		pauseAt(p.Markers[i].At)
	}
	for _, at := range p.Stops.All() {
		pauseAt(at)
	}
	return stop
}

// pauseAtEnd stops at the head of a run in which nothing is left to happen.
func (p *Player) pauseAtEnd() {
	p.Playing, p.Urgent = false, true
	key, last := "notice.quiet", frame.Idle
	for _, s := range p.Sides {
		last = max(last, s.Head.State)
	}
	if s := p.Sides[0]; s.Traced {
		key = "trace.end"
		if s.Run.Source.Cut {
			key = "trace.end-of-part"
		}
	}
	switch last {
	case frame.Full:
		key = "notice.full"
	case frame.Heavy:
		key = "notice.heavy"
	}
	notice := Notice{Kind: NoticeNote, Text: texts.Get(key)}
	for _, s := range p.Sides {
		if why := s.Halted(); why != "" {
			notice = Notice{Kind: NoticeWrong, Text: p.WithSideTitle(s, why)}
		}
	}
	p.Notify(notice)
}

// Moves reports whether the next animation frame shows another moment.
func (p *Player) Moves() bool { return p.Phase == Running && p.Playing && !p.WaitsForWorker() }

// Toggle plays or pauses.
func (p *Player) Toggle() {
	p.Playing = !p.Playing
	p.sinceStep = stillTime
}

// SetSpeed sets how fast virtual time runs.
func (p *Player) SetSpeed(s view.Speed) { p.Speed = max(0, min(s, view.SpeedMax)) }

// SetHurry sets whether quiet stretches are skipped.
func (p *Player) SetHurry(on bool) { p.Hurry = on }

// DropMarkersAfter drops the markers after a moment, because an action there changes the run that they describe.
func (p *Player) DropMarkersAfter(after consensus.Time) {
	p.Markers = slices.DeleteFunc(slices.Clone(p.Markers), func(marker scenario.Marker) bool { return marker.At > after })
}

// Stops are the moments at which the page wants playing to stop. 0 means no stop.
type Stops struct {
	Origin    consensus.Time // the end that the link of the run names
	Activity  consensus.Time // the end of a figure, or the next question of the quiz
	Violation consensus.Time // the broken promise that is being replayed
}

// All returns the moments as a list.
func (s Stops) All() [3]consensus.Time { return [...]consensus.Time{s.Origin, s.Activity, s.Violation} }
