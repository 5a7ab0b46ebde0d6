package check_test

import (
	"runtime"
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Three nodes copy the writes of C1, whose number as a node is 128. Request i is at index i.
func TestCopiesFindsWhatIsBroken(t *testing.T) {
	p := guaranteeing(spec.AtMostOnce, spec.NewestWins, spec.OnePrimary)
	has := func(i uint32, nodes ...consensus.NodeID) (events []trace.Event) {
		for _, id := range nodes {
			events = append(events, accepted(id, i, 1, i))
		}
		return events
	}
	follows := func(id, primary consensus.NodeID) trace.Event {
		return trace.Event{Kind: trace.Leader, Node: id, Peer: primary}
	}
	crash, start := note(trace.Crash, 1, 0), note(trace.Boot, 1, 0)
	applies := executed(1, 1, 1, 1)
	repeated, ofC2 := applies, applies
	repeated.Sub, ofC2.Peer = 1, c1+1
	const two = "one-primary N2 N1"
	playCourses(t, p, func() trace.Watcher { return check.NewCopies(p, 3) }, map[string]course{
		"two primaries":               {story(role(1, leader), role(2, leader)), two},
		"one primary after the other": {story(role(1, leader), role(1, leader), role(1, follower), role(2, leader)), ""},
		"a primary has restarted":     {story(role(1, leader), start, role(2, leader)), ""},

		"it yields to the one it replaced": {story(role(1, leader), follows(2, 1), role(2, leader), follows(2, 2), follows(2, consensus.None), follows(2, 1)), two + "; newest-wins N2 N1"},
		"that one has taken over again":    {story(role(1, leader), follows(2, 1), role(1, follower), role(2, leader), role(1, leader), follows(2, 1)), "one-primary N1 N2"},
		"it yields to the last node":       {story(follows(2, 3), role(2, leader), follows(2, 3)), "newest-wins N2 N3"},
		"it yields to another one":         {story(follows(2, 1), role(2, leader), follows(2, 3)), ""},
		"a backup follows again":           {story(role(1, leader), follows(2, 1), follows(2, 1)), ""},

		"executed twice":             {story(applies, executed(1, 2, 1, 1)), "at-most-once N1 C1 A=2 B=1"},
		"by each node":               {story(applies, executed(2, 1, 1, 1)), ""},
		"for each client":            {story(applies, ofC2), ""},
		"recognized as repeated":     {story(applies, repeated), ""},
		"again after a restart":      {story(has(1, 1), applies, crash, start, applies), ""},
		"again after it was dropped": {story(has(1, 1), applies, note(trace.Truncate, 1, 1), has(1, 1), applies), ""},

		"events that make no sense": {story(role(0, leader), role(4, leader), follows(1, 4), has(0, 1), note(trace.Truncate, 1, 0), executed(1, 1, 1, 0), executed(1, 1, 1, 0)), ""},
	})
}

// The disk of a script may have request numbers that are far apart.
func TestSparseRequestNumbersCostLittle(t *testing.T) {
	const entries = 1300
	c := check.NewCopies(guaranteeing(spec.AtMostOnce), 1)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range uint32(entries) {
		e := trace.Event{Kind: trace.Entry, Node: 1, Peer: consensus.Client(1 + int(i%32)), A: i + 1, B: 1 + i/32*64}
		c.Observe(&e, func(trace.Event) {})
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / entries; each > 1000 {
		t.Errorf("each entry costs %d bytes", each)
	}
}
