package view_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/raft"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestAQuietPeriodHasNoEventsAndNoMessages(t *testing.T) {
	const script = "option election-timeout-max 20s\noption election-timeout-min 10s\nlatency 1s\npatience 60s\nat 301ms request c1: set x 1\n"
	for start, want := range map[string]bool{"301ms": true, "300ms": false} {
		s := viewtest.Open(t, strings.Replace(script, "301ms", start, 1)).Until(1200 * ms).Run
		scale := view.NewScale(1200*ms, s)
		if shortened := s.Scrubber(100, scale, 1200*ms).QuietXs; scale.IsQuiet(100*ms) != want || scale.IsQuiet(1000*ms) || (len(shortened) == 1) != want {
			t.Errorf("with a request at %s the scrubber is shortened at %v", start, shortened)
		}
	}
}

func TestScrubberIsTheSameAsTheSlowOne(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	for _, until := range []consensus.Time{0, 1, 100 * ms, 333 * ms, 1500 * ms, 9000 * ms} {
		for _, width := range []int{0, 1, 7, 300, 1000, 100_000} {
			v := s.Scrubber(width, view.Scale{}, until)
			if until == 0 || width == 0 {
				if len(v.Spans)+len(v.Marks) != 0 {
					t.Errorf("a scrubber of nothing has %v", v)
				}
				continue
			}
			// The spans cover the scrubber without gaps, and neighbors differ. The state at the
			// beginning of each pixel has the same leader and term.
			x := 0
			for i, span := range v.Spans {
				if span.X0 != x || span.X1 <= x {
					t.Fatalf("span %d is %+v, want it to begin at %d", i, span, x)
				}
				x = span.X1
			}
			if x != v.Width {
				t.Fatalf("the spans end at %d of %d", x, v.Width)
			}
			if len(v.Spans) > v.Width || len(v.Marks) > 5*v.Width {
				t.Fatalf("%d spans and %d marks for %d pixels", len(v.Spans), len(v.Marks), v.Width)
			}
			for _, span := range v.Spans {
				if span.X1-span.X0 < 3 {
					continue
				}
				mid := v.CompressedEnd / consensus.Time(v.Width) * consensus.Time(span.X0+(span.X1-span.X0)/2)
				if term, leader := s.Leader(s.State(s.CountEventsUntil(mid))); leader != span.Leader || term != span.Term {
					t.Errorf("at %v the scrubber says %v leads term %d, the state %v and %d", mid, span.Leader, span.Term, leader, term)
				}
			}
			// Each marked event is counted in its pixel, and no other event is.
			count := map[view.MarkKind]int{}
			for _, m := range v.Marks {
				count[m.Kind] += m.Count
				if got := min(v.X(s.Event(m.FirstEvent).T), v.Width-1); got != m.X {
					t.Errorf("the mark of event %d stands at %d, want %d", m.FirstEvent, m.X, got)
				}
			}
			elections, faults := 0, 0
			for i := range s.Len() {
				switch e := s.Event(i); {
				case e.T > until:
				case e.Kind == trace.Role && e.Sub == raft.Leader:
					elections++
				case e.Kind == trace.Crash, e.Kind == trace.Cut, e.Kind == trace.Partition && e.Sub == 0 && e.NodeSet().Len() > 0:
					faults++
				}
			}
			if count[view.MarkElection] != elections || count[view.MarkFault] != faults {
				t.Errorf("%d elections and %d faults are marked, want %d and %d", count[view.MarkElection], count[view.MarkFault], elections, faults)
			}
		}
	}
}

func TestScrubberOfALongRunStaysSmall(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nseed 5\nclients 3\npace 400/s\n").Until(20_000 * ms)
	if r.Run.Len() < 50_000 {
		t.Fatalf("only %d events: the run is not long", r.Run.Len())
	}
	v := r.Run.Scrubber(500, view.Scale{}, r.Run.CursorAfter(r.Run.Len()).T)
	if len(v.Marks) > 520 || len(v.Spans) > 20 {
		t.Errorf("%d marks and %d spans on 500 pixels", len(v.Marks), len(v.Spans))
	}
	commits := 0
	for _, m := range v.Marks {
		if m.Kind == view.MarkCommit {
			commits += m.Count
		}
	}
	if commits < 1000 {
		t.Errorf("only %d commits are counted", commits)
	}
}
