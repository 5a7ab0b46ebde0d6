package view_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view/viewtest"
)

// The test changes an event that has been scanned. Only a second scan could notice that.
func TestAnIdleRunIsNotScannedAgain(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nclients 1\nat 3s request c1: set x 1\n")
	for _, until := range []consensus.Time{consensus.Second, 2 * consensus.Second} {
		r.Until(until)
		if _, _, ok := r.Run.NextResponseCheck(); ok {
			t.Fatal("there is something to check before the first request")
		}

		scanned := r.Run.Event(r.Run.Len() - 1)
		original := *scanned
		for _, kind := range []trace.Kind{trace.Invoke, trace.Response} {
			*scanned = trace.Event{Kind: kind, T: original.T, Node: consensus.Client(1)}
			if _, _, ok := r.Run.NextResponseCheck(); ok || !r.Run.AllResponsesChecked() {
				t.Errorf("the events before %v are scanned again", until)
			}
		}
		*scanned = original
	}

	r.Until(4 * consensus.Second)
	if command, _, ok := r.Run.NextResponseCheck(); !ok || !command.FromStart || r.Run.AllResponsesChecked() {
		t.Error("the late request is not sent for checking")
	}
}
