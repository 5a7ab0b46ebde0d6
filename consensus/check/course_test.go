package check_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// course is a course of events with the violations that it causes, see describe.
type course struct {
	events []trace.Event
	want   string
}

// guaranteeing returns the protocol of the tests with other invariants.
func guaranteeing(invariants ...spec.InvariantKind) *spec.Protocol {
	p := protocol
	p.Invariants = nil
	for _, kind := range invariants {
		p.Invariants = append(p.Invariants, spec.Invariant{ID: "test." + string(kind), Kind: kind})
	}
	return &p
}

// playCourses compares what a new watcher reports about each course with what it should report.
func playCourses(t *testing.T, p *spec.Protocol, newWatcher func() trace.Watcher, courses map[string]course) {
	t.Helper()
	for name, c := range courses {
		var got []string
		for _, v := range reports(t, name, newWatcher, c.events) {
			got = append(got, describe(p, v))
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
	}
}

// describe returns the invariant of a violation, its nodes, and its numbers that are not 0: "agreement N2 N1 A=5".
func describe(p *spec.Protocol, v trace.Event) string {
	_, text, _ := strings.Cut(p.Invariants[v.Sub].ID, ".")
	text += " " + v.Node.String()
	if v.Peer != consensus.None {
		text += " " + v.Peer.String()
	}
	for i, n := range []uint32{uint32(v.Term), v.A, v.B, v.C, v.D} {
		if n != 0 {
			text += fmt.Sprintf(" %s=%d", []string{"term", "A", "B", "C", "D"}[i], n)
		}
	}
	return text
}

// reports returns what a new watcher reports about some events. It also clones a watcher before each event. Either of
// the two must report the same from there on, after the other one has seen these events or different ones.
func reports(t *testing.T, name string, newWatcher func() trace.Watcher, events []trace.Event) []trace.Event {
	t.Helper()
	observe := func(w trace.Watcher, events []trace.Event) (found []trace.Event) {
		for i := range events {
			w.Observe(&events[i], func(v trace.Event) { found = append(found, v) })
		}
		return found
	}
	different := slices.Clone(events)
	for i := range different {
		if e := &different[i]; e.Node.IsNode() {
			e.Node, e.C = e.Node%3+1, e.C+1
		}
	}
	all := observe(newWatcher(), events)
	for cut := range events {
		for turn, astray := range [][]trace.Event{events[cut:], events[cut:], different, different} {
			w := newWatcher()
			found := observe(w, events[:cut])
			pair := [2]trace.Watcher{w, w.Clone()}
			observe(pair[turn%2], astray)
			if found = append(found, observe(pair[1-turn%2], events[cut:])...); !slices.Equal(found, all) {
				t.Errorf("%s: with a clone before event %d, it finds %v instead of %v", name, cut, found, all)
				return all
			}
		}
	}
	return all
}
