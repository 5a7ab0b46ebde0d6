package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/trace"
)

// leaderSpan is a part of the run with one leader, or without one.
type leaderSpan struct {
	Start  consensus.Time
	Term   consensus.Term
	Leader consensus.NodeID
}

// MarkKind classifies the marks on the scrubber.
type MarkKind uint8

// The kinds of marks.
const (
	MarkElection  MarkKind = iota // a leader was elected
	MarkFault                     // something broke, or was lost in a crash
	MarkRepair                    // something was repaired: restarted, healed
	MarkCommit                    // the highest committed index grew
	MarkViolation                 // an invariant was broken; a Scrubber also marks the Harms
	markKindCount
)

// recordMark records the mark that event i causes on the scrubber, if any.
func (x *Index) recordMark(run *Run, i int, e *trace.Event) {
	add := func(kind MarkKind) { x.EventsByMark[kind] = append(x.EventsByMark[kind], uint32(i)) }

	if availability.IsFault(e) || e.Kind == trace.Option || e.Kind == trace.Switch {
		x.Disturbances.Add(i, e.T)
	}
	if availability.IsFault(e) {
		add(MarkFault)
		return
	}

	switch e.Kind {
	case trace.Wake, trace.Heal, trace.Byzantine:
		add(MarkRepair)
	case trace.Partition:
		// A partition has an event for each group, and the first of a real partition has returned above as a fault.
		if e.Group() == 0 { // an empty first group heals the partition
			add(MarkRepair)
		}
	case trace.Boot:
		if e.T > 0 { // a restart
			add(MarkRepair)
		}
	case trace.Role:
		if run.Role(e.Role()).IsLeader {
			add(MarkElection)
		}
	case trace.Commit, trace.Chosen:
		// Every node reports the same index in turn, and only the first one gets a mark.
		if c := e.Index(); c > x.highestCommit {
			x.highestCommit = c
			add(MarkCommit)
		}
	case trace.Violation:
		add(MarkViolation)
	}
}

// trackLeader begins a new span when the leader or the term has changed. Spans of length 0 are removed.
func (x *Index) trackLeader(run *Run, e *trace.Event) {
	switch e.Kind {
	case trace.Role, trace.Term, trace.Boot, trace.Crash:
	default:
		return // no other event changes the leader or the term
	}
	term, leader := run.Leader(run.headState)
	last := &x.LeaderSpans[len(x.LeaderSpans)-1]
	if last.Term == term && last.Leader == leader {
		return
	}
	if last.Start == e.T {
		last.Term, last.Leader = term, leader
		if n := len(x.LeaderSpans); n > 1 && x.LeaderSpans[n-2].Term == term && x.LeaderSpans[n-2].Leader == leader {
			x.LeaderSpans = x.LeaderSpans[:n-1]
		}
		return
	}
	x.LeaderSpans = append(x.LeaderSpans, leaderSpan{Start: e.T, Term: term, Leader: leader})
}

// ScrubberSpan is a part of the scrubber in pixels, from X0 up to but not including X1.
type ScrubberSpan struct {
	X0, X1 int
	Term   consensus.Term
	Leader consensus.NodeID // None: nobody led
}

// ScrubberMark represents all marks of one kind within one pixel.
type ScrubberMark struct {
	X          int
	Kind       MarkKind
	Count      int
	FirstEvent int
}

// Scrubber holds what the scrubber shows. Its size depends on the width, not on the number of
// events.
type Scrubber struct {
	Width         int
	Scale         Scale
	CompressedEnd CompressedTime // the time at the right edge, with quiet periods shortened
	QuietXs       []int          // the pixels at which quiet periods are shortened
	Spans         []ScrubberSpan // from left to right, without gaps
	Marks         []ScrubberMark // kind by kind, from left to right
}

// X returns the pixel of a moment.
func (s *Scrubber) X(at consensus.Time) int {
	if s.CompressedEnd <= 0 {
		return 0
	}
	return int(max(0, min(int64(s.Scale.Compress(at))*int64(s.Width)/int64(s.CompressedEnd), int64(s.Width))))
}

// scrubberWidthMax is in pixels.
const scrubberWidthMax = 8192

// Scrubber returns a scrubber that is width pixels wide. It shows the compressed time from 0 to compressedEnd.
func (run *Run) Scrubber(width int, scale Scale, compressedEnd CompressedTime) Scrubber {
	s := Scrubber{Width: max(0, min(width, scrubberWidthMax)), Scale: scale, CompressedEnd: max(0, compressedEnd)}
	if run.headState == nil || s.Width == 0 || s.CompressedEnd == 0 {
		return s
	}
	for i := range scale.count() {
		period := scale.at(i)
		s.QuietXs = append(s.QuietXs, s.X(period.from+(period.to-period.from)/2))
	}
	s.QuietXs = slices.Compact(s.QuietXs)
	s.addSpans(run.Index.LeaderSpans)
	for kind, events := range run.Index.EventsByMark {
		if MarkKind(kind) == MarkViolation {
			events = run.withHarms(events)
		}
		s.addMarks(run, MarkKind(kind), events)
	}
	return s
}

// withHarms merges the events of the Harms into a sorted list. The index cannot hold them, because the verdict on a
// response arrives after its event.
func (run *Run) withHarms(events []uint32) (merged []uint32) {
	for _, harm := range run.Harms(Cursor{Events: run.Len()}) {
		n := CountBefore(events, harm.Event)
		merged = append(append(merged, events[:n]...), uint32(harm.Event))
		events = events[n:]
	}
	return append(merged, events...)
}

// addSpans converts the spans of a run to pixels. Each pixel shows the span that contains its first moment.
func (s *Scrubber) addSpans(spans []leaderSpan) {
	endTime := s.Scale.Expand(s.CompressedEnd)
	for x, spanIndex := 0, 0; x < s.Width; {
		pixelTime := s.firstMoment(x)
		spanIndex += sort.Search(len(spans)-spanIndex, func(i int) bool { return spans[spanIndex+i].Start > pixelTime }) - 1
		endX := s.Width
		if spanIndex+1 < len(spans) && spans[spanIndex+1].Start < endTime {
			endX = max(s.X(spans[spanIndex+1].Start), x+1)
		}
		span := ScrubberSpan{X0: x, X1: endX, Term: spans[spanIndex].Term, Leader: spans[spanIndex].Leader}
		if n := len(s.Spans); n > 0 && s.Spans[n-1].Term == span.Term && s.Spans[n-1].Leader == span.Leader {
			s.Spans[n-1].X1 = endX
		} else {
			s.Spans = append(s.Spans, span)
		}
		x = endX
	}
}

// addMarks adds the marks of one kind, at most one for each pixel.
func (s *Scrubber) addMarks(run *Run, kind MarkKind, events []uint32) {
	endTime := s.Scale.Expand(s.CompressedEnd)
	timeOf := func(i int) consensus.Time { return run.Event(int(events[i])).T }
	for i := 0; i < len(events) && timeOf(i) <= endTime; {
		x := min(s.X(timeOf(i)), s.Width-1)
		isBeyond := func(k int) bool {
			t := timeOf(i + k)
			return t > endTime || min(s.X(t), s.Width-1) > x
		}

		// An exponential search costs only as much as this pixel has marks, however many follow.
		within, beyond := 0, 1
		for i+beyond < len(events) && !isBeyond(beyond) {
			within, beyond = beyond, 2*beyond
		}
		untested := min(beyond, len(events)-i) - (within + 1)
		count := within + 1 + sort.Search(untested, func(k int) bool { return isBeyond(within + 1 + k) })

		s.Marks = append(s.Marks, ScrubberMark{X: x, Kind: kind, Count: count, FirstEvent: int(events[i])})
		i += count
	}
}

// firstMoment returns the first moment whose pixel is x.
func (s *Scrubber) firstMoment(x int) consensus.Time {
	width, end := int64(s.Width), int64(s.CompressedEnd)
	return s.Scale.Expand(CompressedTime((int64(x)*end + width - 1) / width))
}
