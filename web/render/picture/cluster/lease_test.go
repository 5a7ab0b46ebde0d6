package cluster_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
)

// A walkthrough can stop after any event, so no event may show a lease in a run without leases.
func TestOnlyALeaseIsDrawnAsALease(t *testing.T) {
	for option, want := range map[string]bool{"": false, "option lease-reads on\n": true} {
		run := viewtest.Open(t, "engine raft\nnodes 3\n"+option+"at 1ms timeout n1\n").Until(200 * consensus.Millisecond).Run
		d := cluster.Drawing{Context: picture.Context{Run: run}}
		got := false
		for i := range run.Len() {
			got = got || d.HasLease(run.State(i).Node(1))
		}
		if got != want {
			t.Errorf("with %q: N1 has a lease: %v", option, got)
		}
	}
}
