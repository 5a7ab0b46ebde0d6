package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/systems/hdfs"
)

func TestFinalizedSegmentsMustMatch(t *testing.T) {
	p := hdfs.Algorithm().Protocol
	for _, c := range []struct {
		second      string // one letter for each entry from index 5 on
		isFinalized bool
		differsAt   uint32
	}{{"abc", true, 0}, {"ax", false, 0}, {"axc", true, 6}, {"ab", true, 6}, {"abcd", true, 7}} {
		var checker trace.Watcher = check.NewSegments(p, 6)
		var got uint32
		note := func(kind trace.Kind, node consensus.NodeID, entries string) {
			for i, hash := range entries {
				checker = checker.Clone()
				checker.Observe(&trace.Event{Kind: kind, Node: node, Term: 1, A: uint32(5 + i), C: uint32(hash)}, func(v trace.Event) { got = v.A })
			}
		}
		note(trace.Entry, 4, "abc")
		note(trace.Chosen, 4, "abc")
		note(trace.Entry, 5, c.second)
		if c.isFinalized {
			note(trace.Chosen, 5, c.second)
		}
		note(trace.Send, 5, ".")
		if got != c.differsAt {
			t.Errorf("%+v: a difference is reported at %d", c, got)
		}
	}
}
