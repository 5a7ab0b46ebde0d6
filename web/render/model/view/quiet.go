package view

import (
	"iter"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// period is a part of a run, from one moment to a later one.
type period struct{ from, to consensus.Time }

const (
	// A time without events and messages is quiet if it is longer than quietThreshold. The usual election timeouts
	// are not longer, so visitors still see a node wait for its timeout.
	quietThreshold = 300 * consensus.Millisecond
	// quietWidth is the width of a quiet period on the scrubber. It is drawn as wide as a busy period of this length.
	quietWidth = 30 * consensus.Millisecond
)

// quietIndex finds the quiet periods of a run: those without events and without messages in flight.
type quietIndex struct {
	periods        []period
	lastEventAt    consensus.Time
	isNetworkEmpty bool // no message is in flight after the latest event
}

// add indexes the next event. after is the state that includes the event.
func (x *quietIndex) add(e *trace.Event, after *trace.State) {
	if x.isNetworkEmpty && e.T-x.lastEventAt > quietThreshold {
		x.periods = append(x.periods, period{x.lastEventAt, e.T})
	}
	x.lastEventAt = e.T
	x.isNetworkEmpty = len(after.Messages) == 0
}

// periodsUntil returns the quiet periods of the run, including one that has not ended at computedUntil.
func (x *quietIndex) periodsUntil(computedUntil consensus.Time) []period {
	if n := len(x.periods); x.isNetworkEmpty && computedUntil-x.lastEventAt > quietThreshold {
		return append(x.periods[:n:n], period{x.lastEventAt, computedUntil})
	}
	return x.periods
}

// CompressedTime is a time since the start of a run, with the quiet periods shortened.
type CompressedTime = consensus.Time

// Scale maps the moments of a run to compressed times, so that an idle minute does not squeeze the events before it on
// the scrubber. The zero value maps each moment to itself.
type Scale struct {
	quietPeriods     []period
	compressedStarts []CompressedTime // where each quiet period begins
}

// NewScale returns the common scale of runs that are computed up to a moment. A period is shortened only if it is quiet
// in all of them.
func NewScale(computedUntil consensus.Time, first *Run, others ...*Run) Scale {
	periods := first.Index.quiet.periodsUntil(computedUntil)
	for _, run := range others {
		periods = commonPeriods(periods, run.Index.quiet.periodsUntil(computedUntil), quietThreshold)
	}
	return scaleOf(periods)
}

// scaleOf returns the scale that shortens each period to quietWidth.
func scaleOf(periods []period) Scale {
	s := Scale{quietPeriods: periods}
	var shortenedBy consensus.Time
	for _, p := range s.quietPeriods {
		s.compressedStarts = append(s.compressedStarts, p.from-shortenedBy)
		shortenedBy += p.to - p.from - quietWidth
	}
	return s
}

// commonPeriods returns the overlaps of two lists that are longer than threshold. Both lists are sorted by time.
func commonPeriods(a, b []period, threshold consensus.Duration) (both []period) {
	for len(a) > 0 && len(b) > 0 {
		if p := (period{max(a[0].from, b[0].from), min(a[0].to, b[0].to)}); p.to-p.from > threshold {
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

// periodAt returns the index of the last quiet period that begins at a moment or before it, -1 if there is none.
func (s *Scale) periodAt(t consensus.Time) int {
	return sort.Search(len(s.quietPeriods), func(i int) bool { return s.quietPeriods[i].from > t }) - 1
}

// IsQuiet reports whether a moment is in a quiet period.
func (s *Scale) IsQuiet(t consensus.Time) bool {
	i := s.periodAt(t)
	return i >= 0 && t < s.quietPeriods[i].to
}

// QuietPeriods yields the start and end of each quiet period, clipped to a time range.
func (s *Scale) QuietPeriods(from, to consensus.Time) iter.Seq2[consensus.Time, consensus.Time] {
	return func(yield func(from, to consensus.Time) bool) {
		for _, p := range s.quietPeriods[max(0, s.periodAt(from)):] {
			if p.from >= to || p.to > from && !yield(max(p.from, from), min(p.to, to)) {
				return
			}
		}
	}
}

// Compress returns the compressed time of a moment.
func (s *Scale) Compress(t consensus.Time) CompressedTime {
	i := s.periodAt(t)
	if i < 0 {
		return t
	}
	p := s.quietPeriods[i]
	if t >= p.to {
		return s.compressedStarts[i] + quietWidth + t - p.to
	}
	return s.compressedStarts[i] + consensus.Time(float64(t-p.from)/float64(p.to-p.from)*float64(quietWidth))
}

// Expand returns the moment at a compressed time. It is the inverse of Compress.
func (s *Scale) Expand(compressed CompressedTime) consensus.Time {
	i := sort.Search(len(s.compressedStarts), func(i int) bool { return s.compressedStarts[i] > compressed }) - 1
	if i < 0 {
		return compressed
	}

	p := s.quietPeriods[i]
	offset := compressed - s.compressedStarts[i]
	if offset >= quietWidth {
		return p.to + offset - quietWidth
	}
	return p.from + consensus.Time(float64(offset)/float64(quietWidth)*float64(p.to-p.from))
}
