package fuzz

import (
	"slices"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// The holder of a lock writes to the storage outside the cluster. The machine of the cluster never sees that write.
func TestWritesToTheServiceAreNotJudged(t *testing.T) {
	x := parse(t, "machine lock\nnodes 3\nclients 1\nfor 500ms\nat 1ms timeout n1\nat 100ms request c1: session a\nat 200ms request c1: lock printer a\n")
	x.Setup.Parameters[scenario.Service] = scenario.ServiceFenced
	w, err := catalog.Start(x)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(x.Duration, 0)
	if _, events := w.Drain(); !slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Served }) {
		t.Fatal("the client has not written to the service")
	}
	if run, err := runScript(x, seekViolations); err != nil || run.finding != nil {
		t.Errorf("%+v, %v", run.finding, err)
	}
}
