package availability

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A response is slow if it takes slowFactor times as long as the fastest so far, and at least slowMin. A slowdown begins
// or ends with slowStreak responses in a row, because a single one may only have asked a dead node first.
const (
	slowFactor = 5
	slowMin    = 100 * consensus.Millisecond
	slowStreak = 3
)

// Slowdown is a period in which clients were served, but slowly.
type Slowdown struct {
	Outage
	Slowest consensus.Duration // the longest time that a response took
}

// slowdowns finds the periods of slow responses.
type slowdowns struct {
	periods periods
	peaks   [][]peak // of each period; each is longer than those before it
	fastest consensus.Duration

	streak      int // how many responses in a row have been unlike the current period
	streakBegan consensus.Time
}

type peak struct {
	mark
	took consensus.Duration
}

// observeResponse takes the response to a request that was made at a time.
func (m *Meter) observeResponse(e *trace.Event, invokedAt consensus.Time) {
	s, took := &m.slowdowns, e.T-invokedAt
	if s.fastest == 0 || took < s.fastest {
		s.fastest = took
	}
	if m.hasWaitedOutOutage(invokedAt) {
		return
	}

	// A request may have arrived just as a pause between blocks began.
	isSlow := took >= max(slowMin, slowFactor*s.fastest)+m.blockPauses.valueAt(invokedAt)
	if isSlow == s.periods.isOpen() {
		s.streak = 0
	} else if s.streak++; s.streak == 1 {
		s.streakBegan = invokedAt
	}

	switch {
	case s.streak < slowStreak:
	case isSlow:
		s.periods.begin(m.eventCount, s.streakBegan)
		s.peaks, s.streak = append(s.peaks, nil), 0
	default:
		s.periods.end(m.eventCount, s.streakBegan)
		s.streak = 0
	}

	if s.periods.isOpen() {
		peaks := &s.peaks[len(s.peaks)-1]
		if n := len(*peaks); n == 0 || took > (*peaks)[n-1].took {
			*peaks = append(*peaks, peak{mark{m.eventCount + 1, e.T}, took})
		}
	}
}

// hasWaitedOutOutage reports whether an outage has ended since a time. That explains the delay of an older request.
func (m *Meter) hasWaitedOutOutage(since consensus.Time) bool {
	ps := m.longUnanswered.periods
	if ps.isOpen() {
		ps = ps[:len(ps)-1]
	}
	if len(ps) == 0 {
		return false
	}
	last := ps[len(ps)-1]
	return last.end.t > since && m.isOutage(Outage{From: last.begin.t, To: last.end.t})
}

// Slowdowns returns the periods of a window in which responses took five times as long as the fastest one before them.
func (m *Meter) Slowdowns(w Window) (list []Slowdown) {
	s := &m.slowdowns
	for i := s.periods.firstIn(w); i < len(s.periods) && s.periods[i].begin.isKnownAfter(w.Events); i++ {
		slowdown := Slowdown{Outage: s.periods[i].within(w)}
		for _, p := range s.peaks[i] {
			if p.isKnownAfter(w.Events) {
				slowdown.Slowest = p.took
			}
		}
		if slowdown.Duration() >= OutageMin {
			list = append(list, slowdown)
		}
	}
	return list
}
