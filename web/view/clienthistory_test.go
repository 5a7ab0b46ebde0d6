package view_test

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/trace"
)

// NextAnswerCheck returns the events that the worker has not seen. They stay the same until the worker has answered.
func TestUnjudged(t *testing.T) {
	r := newRun(t, "engine raft\nnodes 3\nclients 1\nseed 1\nat 500ms request c1: set x 1\n").until(consensus.Second)
	first, told, ok := r.run.NextAnswerCheck()
	applied := 0
	for _, m := range first.ClientEvents {
		if m.Kind == trace.Apply && m.Client.IsClient() {
			applied++
		}
	}
	if !ok || applied == 0 {
		t.Fatalf("the worker is told of %d moments, and of %d commands that were applied", len(first.ClientEvents), applied)
	}
	if again, same, _ := r.run.NextAnswerCheck(); !reflect.DeepEqual(again, first) || same != told {
		t.Errorf("asked again, it is told %+v, not %+v", again, first)
	}
}
