package view

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// FuzzRun adds anything that decodes as events to a run. The run must refuse it or be able to
// show all of it.
func FuzzRun(f *testing.F) {
	var long []byte
	for _, e := range longTrace(20) {
		long = e.Append(long)
	}
	f.Add(long, uint16(7))
	for k := trace.Kind(1); k < trace.Kind(60); k++ {
		e := trace.Event{Kind: k, Node: 1, Peer: 2, Sub: 1, Rule: 1, ID: 1, A: 1, B: 1, Term: 1}
		again := e
		again.Node, again.A, again.Sub = consensus.Client(1), 0xffffffff, 255
		f.Add(again.Append(e.Append(nil)), uint16(1))
	}
	f.Fuzz(func(t *testing.T, b []byte, cut uint16) {
		var events []trace.Event
		for encoded := range slices.Chunk(b[:min(len(b), 64*trace.EventSize)], trace.EventSize) {
			var e trace.Event
			encoded[len(encoded)-1] = 0 // otherwise hardly anything decodes
			if e.Decode(encoded) == nil {
				events = append(events, e)
			}
		}
		s := newRun()
		s.checkpointSpacing = 3
		if s.AddEvents(0, events, 0, []string{"", "set x <b>\x00"}) != nil {
			if s.Len() != 0 {
				t.Fatal("a refused frame changed the run")
			}
			return
		}
		tellAll(t, s)
		at := int(cut) % (s.Len() + 1)
		if s.AddEvents(uint32(at), events[:min(len(events), 2)], 1, nil) == nil {
			tellAll(t, s)
		}
	})
}

// tellAll calls everything that a Run offers.
func tellAll(t *testing.T, s *Run) {
	for n := range s.Len() + 1 {
		at := s.CursorAfter(n)
		s.Headline(at)
		s.Feed(at, FeedQuery{LinesBefore: 9, LinesAfter: 9})
		s.Feed(at, FeedQuery{LinesBefore: 3, LinesAfter: 3, Level: Everything})
		s.Violations(at, 3)
		s.Operations(at, 9)
		s.Metrics(at)
		s.Pseudocode(at, s.LastFiredRules(at, 1), false)
		s.RuleView(at, 1)
		s.Announcement(n/2, n)
		s.Announcement(n, n/2)
		for _, p := range []Pick{{Node: 1}, {Node: 3, Entry: 1}, {Node: consensus.Client(1)}, {Message: 1}, {NetworkLink: [2]consensus.NodeID{1, 2}}, {NetworkLink: [2]consensus.NodeID{1, consensus.Client(2)}}, {Event: n}} {
			s.Inspect(at, p, nil)
		}
		if next := s.NextStop(n, Synopsis); next < n || next > s.Len() {
			t.Fatalf("the step from %d leads to %d", n, next)
		}
		if prev := s.PrevStop(n, Synopsis); n > 0 && prev >= n || prev < 0 {
			t.Fatalf("the step back from %d leads to %d", n, prev)
		}
		if n < s.Len() && strings.ContainsAny(s.Sentence(n), "‹›") {
			t.Fatalf("%+v is told as %q", *s.Event(n), s.Sentence(n))
		}
	}
	for _, width := range []int{1, 90} {
		for _, until := range []consensus.Time{1, s.CursorAfter(s.Len()).T, scenario.RunMax} {
			x := 0
			for _, v := range s.Timeline(width, Scale{}, until).Spans {
				if v.X0 != x || v.X1 <= x {
					t.Fatalf("the timeline has the span %+v at %d", v, x)
				}
				x = v.X1
			}
		}
	}
	s.Opening()
}
