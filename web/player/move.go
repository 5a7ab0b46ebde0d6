package player

import (
	"parley/consensus"
	"parley/web/view"
)

// Time moves the cursor of a run. A Player implements it for the visitor's own run, and a live room for the shared one.
type Time interface {
	Tick(real consensus.Duration) // this span of real time has passed
	Moves() bool                  // the next animation frame shows another moment
	Live() bool                   // the moment that is shown is the latest
	End() consensus.Time          // the moment at which a link of the run ends
	GoLive()
	JumpTo(t consensus.Time)
	JumpToEvent(side, i int)
	Step(n int) // steps of the story, back when n is negative
	Toggle()    // play or pause
	SetSpeed(s view.Speed)
	SetHurry(on bool)
}

// Show shows a moment.
func (p *Player) Show(t consensus.Time) { p.ShowAt(p.Side(), p.Side().Run.Moment(t)) }

// ShowAt moves the cursor of a side. The other side goes to the same time. When the cursor
// goes back, the other one never moves forward.
func (p *Player) ShowAt(s *Side, c view.Cursor) {
	back := c.T < s.Cursor.T || c.T == s.Cursor.T && c.Events < s.Cursor.Events
	for _, other := range p.Sides {
		if other == s {
			continue
		}
		at := other.Run.Moment(c.T)
		if back && at.T == other.Cursor.T {
			at.Events = min(at.Events, other.Cursor.Events)
		}
		other.Cursor = at
	}
	s.Cursor = c
	p.Frontier = max(p.Frontier, c.T)
	p.Changed, p.Moved = true, true
}

// Live reports whether the latest moment that was seen is shown.
func (p *Player) Live() bool { return p.T() >= p.Frontier }

// End returns the latest moment that was seen.
func (p *Player) End() consensus.Time { return p.Frontier }

// GoLive shows the latest moment that was seen, and plays on from it.
func (p *Player) GoLive() {
	p.Follow, p.Playing = true, true
	p.Show(p.Frontier)
}

// JumpTo shows a moment; it goes no further than the latest moment that was seen. At a marker the run
// pauses, so that the caption can be read.
func (p *Player) JumpTo(t consensus.Time) {
	p.Follow = true
	p.Show(max(0, min(t, p.Frontier)))
	if p.MarkerAt(p.T()) >= 0 {
		p.Playing, p.Urgent = false, true
	}
}

// JumpToMarker shows the next marker, or the previous one when dir is negative.
func (p *Player) JumpToMarker(dir int) {
	if i := p.AdjacentMarker(dir); i >= 0 {
		p.JumpTo(p.Markers[i].At)
	}
}

// JumpToEvent shows the moment after the node's step that contains event i of a side, and pauses there. At the level
// view.Everything, it shows the moment just after the event.
func (p *Player) JumpToEvent(side, i int) {
	if side >= len(p.Sides) || i < 0 || i >= p.Sides[side].Run.Len() {
		return
	}
	p.pause()
	s, end := p.Sides[side], i+1
	if p.Level != view.Everything {
		_, end = s.Run.Block(i)
	}
	p.ShowAt(s, view.Cursor{T: s.Run.Event(i).T, Events: end})
}

// pause pauses at the moment that is shown. Later consequences of the last action no longer move the cursor.
func (p *Player) pause() {
	p.Playing, p.Follow = false, true
	for _, s := range p.Sides {
		s.actedAt = -1
	}
}

// Step pauses and moves by n steps of the story, back when n is negative. It announces the events to a screen reader.
func (p *Player) Step(n int) {
	if !p.Walk(n) && n > 0 {
		p.showEnd()
	}
}

// Walk is like Step, but stops at the last step. It reports whether it has taken all n steps.
func (p *Player) Walk(n int) bool {
	s := p.Side()
	if !s.HasRun() || p.Phase == Opening {
		return true
	}
	p.pause()
	from, dir := s.Cursor.Events, 1
	if n < 0 {
		dir, n = -1, -n
	}
	for n > 0 && p.step(dir) {
		n--
	}
	p.Spoken = s.Run.Announcement(from, s.Cursor.Events)
	return n == 0
}

// step moves to the end of the next or the previous step of the story, on either side. It reports whether there is such
// a step.
func (p *Player) step(dir int) bool {
	var to *Side
	var at view.Cursor
	end, _ := p.computedUntil()
	for _, s := range p.Sides {
		c, ok := s.nextStop(p.Level)
		if dir < 0 {
			c, ok = s.prevStop(p.Level)
		}
		computed := dir < 0 || c.T <= end
		nearest := to == nil || dir > 0 && c.T < at.T || dir < 0 && c.T > at.T
		if ok && computed && nearest {
			to, at = s, c
		}
	}
	if to != nil {
		p.ShowAt(to, at)
	}
	return to != nil
}

// showEnd shows the end of a run in which nothing is left to happen, after its last step.
func (p *Player) showEnd() {
	if end, over := p.computedUntil(); over {
		p.Show(max(p.T(), end))
		p.pauseAtEnd()
	}
}

// nextStop returns where the next step of the story ends.
func (s *Side) nextStop(level view.Level) (view.Cursor, bool) {
	n := s.Cursor.Events
	stop := s.Run.NextStop(n, level)
	if stop <= n { // The story has no more steps, so take the next routine event.
		if i, ok := s.nextVisibleEvent(); ok {
			_, stop = s.Run.Block(i)
		}
	}
	return s.Run.At(stop), stop > n
}

// prevStop returns the end of the previous step. From between two steps, that is the end of the earlier one. The story
// begins when all nodes have started.
func (s *Side) prevStop(level view.Level) (view.Cursor, bool) {
	n, first := s.Cursor.Events, view.Cursor{}
	if level != view.Everything {
		first = s.Run.Moment(0)
	}
	stop := s.Run.PrevStop(n+1, level)
	if s.Run.At(stop).T == s.Cursor.T {
		stop = s.Run.PrevStop(n, level)
	}
	return s.Run.At(max(stop, first.Events)), n > first.Events || s.Cursor.T > 0
}

// grains are the units to which the moment of an action is rounded, the coarsest first. Nanoseconds would make a link
// five characters longer for no gain: at the usual speed, one animation frame lasts about as long as the coarsest unit.
var grains = [...]consensus.Time{100 * consensus.Microsecond, 10 * consensus.Microsecond, consensus.Microsecond}

// RoundCursor rounds the current moment before an action is done there. It does so only if both moments look the same: no
// event and no marker lies between them on any side.
func (p *Player) RoundCursor() {
	t := p.T()
	if t%grains[len(grains)-1] == 0 {
		return // the moment is already round
	}
	for _, grain := range grains {
		down := t - t%grain
		for _, to := range [...]consensus.Time{down, down + grain} {
			if p.nothingBetween(t, to) {
				if p.Frontier == t {
					p.Frontier = to // nothing was seen beyond, so nothing is lost
				}
				p.Show(to)
				return
			}
		}
	}
}

// nothingBetween reports whether no event and no marker lies between two moments. It returns false if the run is not
// computed up to the second one.
func (p *Player) nothingBetween(t, to consensus.Time) bool {
	from, until := min(t, to), max(t, to)
	for i := range p.Markers {
		if at := p.Markers[i].At; at >= from && at <= until {
			return false
		}
	}
	return p.allSides(func(s *Side) bool {
		return s.Head.Time >= to && s.Run.Before(from) == s.Run.Before(until)
	})
}
