package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
)

// leaderSpan is a part of the run with one leader, or without one.
type leaderSpan struct {
	start  consensus.Time
	term   consensus.Term
	leader consensus.NodeID
}

// Mark is a kind of mark on the timeline.
type Mark uint8

// Marks of the timeline.
const (
	MarkElection  Mark = iota // a leader was elected
	MarkFault                 // something broke, or was lost in a crash
	MarkRepair                // something was repaired: restarted, healed
	MarkCommit                // the highest committed index grew
	MarkViolation             // an invariant was broken
	markKindCount
)

// addMarks records the marks and the changes of leader that event i causes on the timeline.
func (x *index) addMarks(s *Run, i int, e *trace.Event) {
	add := func(m Mark) { x.marks[m] = append(x.marks[m], uint32(i)) }
	switch e.Kind {
	case trace.Served:
		if e.Sub == trace.ServedStale {
			add(MarkFault)
		}
	case trace.Liar:
		if consensus.Lie(e.Sub) == consensus.Honest {
			add(MarkRepair)
		} else {
			add(MarkFault)
		}
	case trace.Wake, trace.Heal:
		add(MarkRepair)
	case trace.Crash, trace.Cut, trace.WriteLost, trace.Pause, trace.Wipe, trace.Removed, trace.Lie:
		add(MarkFault)
	case trace.Partition:
		if e.Sub != 0 { // only the first group of a partition gets a mark
			return
		}
		if e.NodeSet().Len() > 0 {
			add(MarkFault)
		} else {
			add(MarkRepair)
		}
	case trace.Boot:
		if e.T > 0 {
			add(MarkRepair)
		}
	case trace.Loss:
		if trace.Cause(e.Rule) == trace.CauseDropped {
			add(MarkFault)
		}
	case trace.Role:
		if s.Role(e.Sub).IsLeader {
			add(MarkElection)
		}
	case trace.Commit, trace.Chosen:
		if c := consensus.Index(e.A); c > x.highestCommit {
			x.highestCommit = c
			add(MarkCommit)
		}
	case trace.Violation:
		add(MarkViolation)
	}
	switch e.Kind {
	case trace.Role, trace.Term, trace.Boot, trace.Crash:
		x.trackLeader(s, e.T)
	}
}

// trackLeader begins a new span when the leader or the term has changed. Spans of length 0 are removed.
func (x *index) trackLeader(s *Run, t consensus.Time) {
	term, leader := s.Leader(s.head)
	last := &x.spans[len(x.spans)-1]
	if last.term == term && last.leader == leader {
		return
	}
	if last.start == t {
		last.term, last.leader = term, leader
		if n := len(x.spans); n > 1 && x.spans[n-2].term == term && x.spans[n-2].leader == leader {
			x.spans = x.spans[:n-1]
		}
		return
	}
	x.spans = append(x.spans, leaderSpan{start: t, term: term, leader: leader})
}

// TimelineSpan is a part of the timeline in pixels, from X0 up to but not including X1.
type TimelineSpan struct {
	X0, X1 int
	Term   consensus.Term
	Leader consensus.NodeID // None: nobody led
}

// TimelineMark represents all marks of one kind within one pixel.
type TimelineMark struct {
	X          int
	Mark       Mark
	Count      int
	FirstEvent int
}

// Timeline holds what the timeline shows. Its size depends on the width, not on the number of
// events.
type Timeline struct {
	Width     int
	Scale     Scale
	RightEdge consensus.Time // a place on the scale, not a moment of the run; see Scale.Place
	QuietXs   []int          // the pixels at which quiet periods are shortened
	Spans     []TimelineSpan // from left to right, without gaps
	Marks     []TimelineMark // kind by kind, from left to right
}

// X returns the pixel of a moment.
func (t *Timeline) X(at consensus.Time) int {
	if t.RightEdge <= 0 {
		return 0
	}
	return int(max(0, min(int64(t.Scale.Place(at))*int64(t.Width)/int64(t.RightEdge), int64(t.Width))))
}

// timelineWidthMax is in pixels.
const timelineWidthMax = 8192

// Timeline returns a timeline that is width pixels wide. It shows the places of the scale from 0 to rightEdge.
func (s *Run) Timeline(width int, scale Scale, rightEdge consensus.Time) Timeline {
	t := Timeline{Width: max(0, min(width, timelineWidthMax)), Scale: scale, RightEdge: max(0, rightEdge)}
	if s.head == nil || t.Width == 0 || t.RightEdge == 0 {
		return t
	}
	for _, period := range scale.quietPeriods {
		t.QuietXs = append(t.QuietXs, t.X(period.from+(period.to-period.from)/2))
	}
	t.QuietXs = slices.Compact(t.QuietXs)
	t.addSpans(s.index.spans)
	for mark, events := range s.index.marks {
		t.addMarks(s, Mark(mark), events)
	}
	return t
}

// addSpans converts the spans of a run to pixels. Each pixel shows the span that contains its first moment.
func (t *Timeline) addSpans(spans []leaderSpan) {
	endTime := t.Scale.Moment(t.RightEdge)
	for x, spanIndex := 0, 0; x < t.Width; {
		pixelTime := t.firstMoment(x)
		spanIndex += sort.Search(len(spans)-spanIndex, func(i int) bool { return spans[spanIndex+i].start > pixelTime }) - 1
		endX := t.Width
		if spanIndex+1 < len(spans) && spans[spanIndex+1].start < endTime {
			endX = max(t.X(spans[spanIndex+1].start), x+1)
		}
		pixels := TimelineSpan{X0: x, X1: endX, Term: spans[spanIndex].term, Leader: spans[spanIndex].leader}
		if n := len(t.Spans); n > 0 && t.Spans[n-1].Term == pixels.Term && t.Spans[n-1].Leader == pixels.Leader {
			t.Spans[n-1].X1 = endX
		} else {
			t.Spans = append(t.Spans, pixels)
		}
		x = endX
	}
}

// addMarks adds the marks of one kind, at most one for each pixel.
func (t *Timeline) addMarks(s *Run, mark Mark, events []uint32) {
	endTime := t.Scale.Moment(t.RightEdge)
	timeOf := func(i int) consensus.Time { return s.Event(int(events[i])).T }
	for i := 0; i < len(events) && timeOf(i) <= endTime; {
		x := min(t.X(timeOf(i)), t.Width-1)
		next := i + sort.Search(len(events)-i, func(k int) bool {
			return timeOf(i+k) > endTime || min(t.X(timeOf(i+k)), t.Width-1) > x
		})
		t.Marks = append(t.Marks, TimelineMark{X: x, Mark: mark, Count: next - i, FirstEvent: int(events[i])})
		i = next
	}
}

// firstMoment returns the first moment whose pixel is x.
func (t *Timeline) firstMoment(x int) consensus.Time {
	width, rightEdge := int64(t.Width), int64(t.RightEdge)
	return t.Scale.Moment(consensus.Time((int64(x)*rightEdge + width - 1) / width))
}
