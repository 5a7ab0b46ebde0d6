package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
)

// span is a part of the run with one leader, or without one.
type span struct {
	at     consensus.Time // when it begins
	term   consensus.Term
	leader consensus.NodeID
}

// Mark is a kind of mark on the timeline.
type Mark uint8

// Marks of the timeline.
const (
	MarkElection  Mark = iota // a leader was elected
	MarkFault                 // something broke, or was lost in a crash
	MarkMend                  // something was repaired: restarted, healed
	MarkCommit                // the highest committed index grew
	MarkViolation             // an invariant was broken
	markKinds
)

// addMarks records the marks and the changes of leader that event i causes on the timeline.
func (x *index) addMarks(s *Run, i int, e *trace.Event) {
	add := func(m Mark) { x.marks[m] = append(x.marks[m], uint32(i)) }
	switch e.Kind {
	case trace.Served:
		if e.Sub == trace.ServedLost {
			add(MarkFault)
		}
	case trace.Liar:
		if consensus.Lie(e.Sub) == consensus.Honest {
			add(MarkMend)
		} else {
			add(MarkFault)
		}
	case trace.Wake, trace.Heal:
		add(MarkMend)
	case trace.Crash, trace.Cut, trace.WriteLost, trace.Pause, trace.Wipe, trace.Removed, trace.Lie:
		add(MarkFault)
	case trace.Partition:
		if e.Sub != 0 { // only the first group of a partition gets a mark
			return
		}
		if e.NodeSet().Len() > 0 {
			add(MarkFault)
		} else {
			add(MarkMend)
		}
	case trace.Boot:
		if e.T > 0 {
			add(MarkMend)
		}
	case trace.Loss:
		if trace.Cause(e.Rule) == trace.CauseDropped {
			add(MarkFault)
		}
	case trace.Role:
		if s.Role(e.Sub).Leads {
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
	if last.at == t {
		last.term, last.leader = term, leader
		if n := len(x.spans); n > 1 && x.spans[n-2].term == term && x.spans[n-2].leader == leader {
			x.spans = x.spans[:n-1]
		}
		return
	}
	x.spans = append(x.spans, span{at: t, term: term, leader: leader})
}

// TimelineSpan is a part of the timeline in pixels, from X0 up to but not including X1.
type TimelineSpan struct {
	X0, X1 int
	Term   consensus.Term
	Leader consensus.NodeID // None: nobody led
}

// TimelineMark stands for all marks of one kind within one pixel.
type TimelineMark struct {
	X     int
	Mark  Mark
	Count int
	Event int // the first one
}

// Timeline holds what the timeline shows. Its size depends on the width, not on the number of
// events.
type Timeline struct {
	Width int
	Scale Scale
	Until consensus.Time // the place of the right edge on the scale
	Quiet []int          // the pixels at which quiet periods are shortened
	Spans []TimelineSpan // from left to right, without gaps
	Marks []TimelineMark // kind by kind, from left to right
}

// X returns the pixel of a moment.
func (t *Timeline) X(at consensus.Time) int {
	if t.Until <= 0 {
		return 0
	}
	return int(max(0, min(int64(t.Scale.Place(at))*int64(t.Width)/int64(t.Until), int64(t.Width))))
}

// timelineMax bounds the width of a timeline.
const timelineMax = 8192

// Timeline returns a timeline that is width pixels wide. It shows the places of the scale from 0 to until.
func (s *Run) Timeline(width int, scale Scale, until consensus.Time) Timeline {
	t := Timeline{Width: max(0, min(width, timelineMax)), Scale: scale, Until: max(0, until)}
	if s.head == nil || t.Width == 0 || t.Until == 0 {
		return t
	}
	for _, p := range scale.quiet {
		t.Quiet = append(t.Quiet, t.X(p.from+(p.to-p.from)/2))
	}
	t.Quiet = slices.Compact(t.Quiet)
	t.addSpans(s.index.spans)
	for mark, events := range s.index.marks {
		t.addMarks(s, Mark(mark), events)
	}
	return t
}

// addSpans converts the spans of a run to pixels. Each pixel shows the span with which it begins.
func (t *Timeline) addSpans(spans []span) {
	last := t.Scale.Moment(t.Until)
	for x, k := 0, 0; x < t.Width; {
		from := t.firstMoment(x)
		k += sort.Search(len(spans)-k, func(i int) bool { return spans[k+i].at > from }) - 1
		end := t.Width
		if k+1 < len(spans) && spans[k+1].at < last {
			end = max(t.X(spans[k+1].at), x+1)
		}
		v := TimelineSpan{X0: x, X1: end, Term: spans[k].term, Leader: spans[k].leader}
		if n := len(t.Spans); n > 0 && t.Spans[n-1].Term == v.Term && t.Spans[n-1].Leader == v.Leader {
			t.Spans[n-1].X1 = end
		} else {
			t.Spans = append(t.Spans, v)
		}
		x = end
	}
}

// addMarks adds the marks of one kind, at most one for each pixel.
func (t *Timeline) addMarks(s *Run, mark Mark, events []uint32) {
	last := t.Scale.Moment(t.Until)
	time := func(i int) consensus.Time { return s.Event(int(events[i])).T }
	for i := 0; i < len(events) && time(i) <= last; {
		x := min(t.X(time(i)), t.Width-1)
		next := i + sort.Search(len(events)-i, func(k int) bool {
			return time(i+k) > last || min(t.X(time(i+k)), t.Width-1) > x
		})
		t.Marks = append(t.Marks, TimelineMark{X: x, Mark: mark, Count: next - i, Event: int(events[i])})
		i = next
	}
}

// firstMoment returns the first moment whose pixel is x.
func (t *Timeline) firstMoment(x int) consensus.Time {
	w, u := int64(t.Width), int64(t.Until)
	return t.Scale.Moment(consensus.Time((int64(x)*u + w - 1) / w))
}
