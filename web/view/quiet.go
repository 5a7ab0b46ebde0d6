package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
)

// period is a part of a run, from one moment to a later one.
type period struct{ from, to consensus.Time }

const (
	// quietMin is the longest time without events and messages that does not count as quiet. The usual election
	// timeouts are not longer, and visitors should see the wait for them.
	quietMin = 300 * consensus.Millisecond
	// quietWidth is the width of a quiet period on the timeline. It is drawn as wide as a busy period of this length.
	quietWidth = 30 * consensus.Millisecond
)

// quietIndex finds the quiet periods of a run: those without events and without messages in flight.
type quietIndex struct {
	periods []period
	last    consensus.Time // the time of the latest event
	calm    bool           // no message is in flight after the latest event
}

// add indexes the next event. after is the state that includes the event.
func (x *quietIndex) add(e *trace.Event, after *trace.State) {
	if x.calm && e.T-x.last > quietMin {
		x.periods = append(x.periods, period{x.last, e.T})
	}
	x.last, x.calm = e.T, len(after.Messages) == 0
}

// periodsUntil returns the quiet periods of a run that is computed up to the moment known.
func (x *quietIndex) periodsUntil(known consensus.Time) []period {
	if n := len(x.periods); x.calm && known-x.last > quietMin {
		return append(x.periods[:n:n], period{x.last, known})
	}
	return x.periods
}

// Scale maps the moments of a run to places on the timeline. It shortens quiet periods, so that an idle minute does
// not squeeze the events before it. Places are measured in units of time too. The zero value maps each moment to
// itself.
type Scale struct {
	quiet  []period
	places []consensus.Time // where each quiet period begins
}

// NewScale returns the common scale of runs that are known up to a moment. A period is shortened only if it is quiet
// in all of them.
func NewScale(known consensus.Time, first *Run, others ...*Run) Scale {
	s := Scale{quiet: first.index.quiet.periodsUntil(known)}
	for _, run := range others {
		s.quiet = overlaps(s.quiet, run.index.quiet.periodsUntil(known))
	}
	var saved consensus.Time
	for _, p := range s.quiet {
		s.places = append(s.places, p.from-saved)
		saved += p.to - p.from - quietWidth
	}
	return s
}

// overlaps returns the quiet periods that two lists have in common. Both lists are sorted by time.
func overlaps(a, b []period) (both []period) {
	for len(a) > 0 && len(b) > 0 {
		if p := (period{max(a[0].from, b[0].from), min(a[0].to, b[0].to)}); p.to-p.from > quietMin {
			both = append(both, p)
		}
		if a[0].to < b[0].to {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return both
}

// periodAt returns the number of the last quiet period that begins at a moment or before it, -1 if there is none.
func (s *Scale) periodAt(t consensus.Time) int {
	return sort.Search(len(s.quiet), func(i int) bool { return s.quiet[i].from > t }) - 1
}

// Quiet reports whether a moment is in a quiet period.
func (s *Scale) Quiet(t consensus.Time) bool {
	i := s.periodAt(t)
	return i >= 0 && t < s.quiet[i].to
}

// Place returns the place of a moment on the timeline.
func (s *Scale) Place(t consensus.Time) consensus.Time {
	i := s.periodAt(t)
	if i < 0 {
		return t
	}
	p := s.quiet[i]
	if t >= p.to {
		return s.places[i] + quietWidth + t - p.to
	}
	return s.places[i] + consensus.Time(float64(t-p.from)/float64(p.to-p.from)*float64(quietWidth))
}

// Moment returns the moment at a place. It is the inverse of Place.
func (s *Scale) Moment(place consensus.Time) consensus.Time {
	i := sort.Search(len(s.places), func(i int) bool { return s.places[i] > place }) - 1
	if i < 0 {
		return place
	}
	p, inside := s.quiet[i], place-s.places[i]
	if inside >= quietWidth {
		return p.to + inside - quietWidth
	}
	return p.from + consensus.Time(float64(inside)/float64(quietWidth)*float64(p.to-p.from))
}
