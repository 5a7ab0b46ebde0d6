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
	periods        quietPeriods
	lastEventAt    consensus.Time
	isNetworkEmpty bool // no message is in flight after the latest event
}

// add indexes the next event. after is the state that includes the event.
func (x *quietIndex) add(e *trace.Event, after *trace.State) {
	if x.isNetworkEmpty && e.T-x.lastEventAt > quietThreshold {
		x.periods.add(period{x.lastEventAt, e.T})
	}
	x.lastEventAt = e.T
	x.isNetworkEmpty = len(after.Messages) == 0
}

// scaleUntil returns the scale of the run's quiet periods, including one that has not ended at computedUntil.
func (x *quietIndex) scaleUntil(computedUntil consensus.Time) Scale {
	if x.isNetworkEmpty && computedUntil-x.lastEventAt > quietThreshold {
		return x.periods.scaleWith(period{x.lastEventAt, computedUntil})
	}
	return Scale{ended: x.periods}
}

// quietPeriod is a period that a Scale shortens to quietWidth.
type quietPeriod struct {
	period
	compressedFrom CompressedTime
}

// quietPeriods are in the order of time.
type quietPeriods []quietPeriod

// next returns p with the compressed time at which it begins, if it follows the periods of the list.
func (l quietPeriods) next(p period) quietPeriod {
	if len(l) == 0 {
		return quietPeriod{p, p.from}
	}
	last := &l[len(l)-1]
	return quietPeriod{p, last.compressedFrom + quietWidth + p.from - last.to}
}

func (l *quietPeriods) add(p period) { *l = append(*l, l.next(p)) }

// scaleWith returns the scale of the periods and of a later one that may still grow.
func (l quietPeriods) scaleWith(open period) Scale { return Scale{ended: l, open: l.next(open)} }

// CompressedTime is a time since the start of a run, with the quiet periods shortened.
type CompressedTime = consensus.Time

// Scale maps the moments of a run to compressed times, so that an idle minute does not squeeze the events before it on
// the scrubber. The zero value maps each moment to itself.
type Scale struct {
	// The page asks for a scale in every frame, and a long run has tens of thousands of quiet periods. So those that have
	// ended are shared with the index, and only the last one is separate.
	ended quietPeriods
	open  quietPeriod // zero if there is none
}

// NewScale returns the common scale of runs that are computed up to a moment. A period is shortened only if it is quiet
// in all of them.
func NewScale(computedUntil consensus.Time, first *Run, others ...*Run) Scale {
	s := first.Index.quiet.scaleUntil(computedUntil)
	for _, run := range others {
		s = commonScale(s, run.Index.quiet.scaleUntil(computedUntil), quietThreshold)
	}
	return s
}

// commonScale returns the scale that shortens the overlaps of two scales' quiet periods, if they are longer than threshold.
func commonScale(a, b Scale, threshold consensus.Duration) (both Scale) {
	for i, k := 0, 0; i < a.count() && k < b.count(); {
		p, q := a.at(i), b.at(k)
		if overlap := (period{max(p.from, q.from), min(p.to, q.to)}); overlap.to-overlap.from > threshold {
			both.ended.add(overlap)
		}
		if p.to < q.to {
			i++
		} else {
			k++
		}
	}
	return both
}

// count returns the number of quiet periods.
func (s *Scale) count() int {
	if s.open.to > 0 {
		return len(s.ended) + 1
	}
	return len(s.ended)
}

// at returns quiet period i.
func (s *Scale) at(i int) *quietPeriod {
	if i < len(s.ended) {
		return &s.ended[i]
	}
	return &s.open
}

// periodAt returns the index of the last quiet period that begins at a moment or before it, -1 if there is none.
func (s *Scale) periodAt(t consensus.Time) int {
	return sort.Search(s.count(), func(i int) bool { return s.at(i).from > t }) - 1
}

// IsQuiet reports whether a moment is in a quiet period.
func (s *Scale) IsQuiet(t consensus.Time) bool {
	i := s.periodAt(t)
	return i >= 0 && t < s.at(i).to
}

// QuietPeriods yields the start and end of each quiet period, clipped to a time range.
func (s *Scale) QuietPeriods(from, to consensus.Time) iter.Seq2[consensus.Time, consensus.Time] {
	return func(yield func(from, to consensus.Time) bool) {
		for i := max(0, s.periodAt(from)); i < s.count(); i++ {
			if p := s.at(i); p.from >= to || p.to > from && !yield(max(p.from, from), min(p.to, to)) {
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
	p := s.at(i)
	if t >= p.to {
		return p.compressedFrom + quietWidth + t - p.to
	}
	return p.compressedFrom + consensus.Time(float64(t-p.from)/float64(p.to-p.from)*float64(quietWidth))
}

// Expand returns the moment at a compressed time. It is the inverse of Compress.
func (s *Scale) Expand(compressed CompressedTime) consensus.Time {
	i := sort.Search(s.count(), func(i int) bool { return s.at(i).compressedFrom > compressed }) - 1
	if i < 0 {
		return compressed
	}

	p := s.at(i)
	offset := compressed - p.compressedFrom
	if offset >= quietWidth {
		return p.to + offset - quietWidth
	}
	return p.from + consensus.Time(float64(offset)/float64(quietWidth)*float64(p.to-p.from))
}
