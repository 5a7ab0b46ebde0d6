package view_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/render/text/inspect"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
)

// FuzzRun adds anything that decodes as events to a run. The run must refuse it or be able to
// show all of it.
func FuzzRun(f *testing.F) {
	var long []byte
	for _, e := range view.LongTrace(20) {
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
		s := view.NewTestRun(3, presenter.For)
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

// tellAll calls the packages that read a Run.
func tellAll(t *testing.T, s *view.Run) {
	for n := range s.Len() + 1 {
		at := s.CursorAfter(n)
		narrate.Headline(s, at)
		narrate.Feed(s, at, narrate.FeedQuery{LinesBefore: 9, LinesAfter: 9})
		narrate.Feed(s, at, narrate.FeedQuery{LinesBefore: 3, LinesAfter: 3, Level: view.Everything})
		narrate.Violations(s, at, 3)
		inspect.Operations(s, at, 9)
		metrics.At(s, at)
		inspect.Pseudocode(s, at, inspect.LastFiredRules(s, at, 1), false)
		inspect.Rule(s, at, 1)
		narrate.Announcement(s, n/2, n)
		narrate.Announcement(s, n, n/2)
		for _, p := range []view.Pick{{Node: 1}, {Node: 3, Entry: 1}, {Node: consensus.Client(1)}, {Message: 1}, {NetworkLink: [2]consensus.NodeID{1, 2}}, {NetworkLink: [2]consensus.NodeID{1, consensus.Client(2)}}, {Event: n}} {
			inspect.Pick(s, at, p, nil)
		}
		if next := playback.NextStop(s, n, view.Synopsis); next < n || next > s.Len() {
			t.Fatalf("the step from %d leads to %d", n, next)
		}
		if prev := playback.PrevStop(s, n, view.Synopsis); n > 0 && prev >= n || prev < 0 {
			t.Fatalf("the step back from %d leads to %d", n, prev)
		}
		if n < s.Len() && strings.ContainsAny(narrate.Sentence(s, n), "‹›") {
			t.Fatalf("%+v is told as %q", *s.Event(n), narrate.Sentence(s, n))
		}
	}
	for _, width := range []int{1, 90} {
		for _, until := range []consensus.Time{1, s.CursorAfter(s.Len()).T, scenario.RunMax} {
			x := 0
			for _, v := range s.Scrubber(width, view.Scale{}, until).Spans {
				if v.X0 != x || v.X1 <= x {
					t.Fatalf("the scrubber has the span %+v at %d", v, x)
				}
				x = v.X1
			}
		}
	}
	playback.Opening(s)
}
