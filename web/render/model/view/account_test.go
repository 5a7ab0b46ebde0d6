package view_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

// At every event, the page has the same account as the command line.
func TestFatesAgreeWithTheTrace(t *testing.T) {
	const redis = "engine redis\nnodes 6\nclients 4\npace 20/s\noption min-replicas-to-write 1\noption min-replicas-max-lag 400ms\n"
	run := viewtest.Open(t, redis+"at 200ms partition n1 n4\nat 1.5s heal all\nat 1.5s pace 0/s\n").Until(4 * consensus.Second).Run
	var writes trace.Writes
	seen := map[trace.Fate]bool{}
	for i := range run.Len() {
		writes.Observe(run.Event(i), run.Machine, run.Text)
		for _, w := range writes.All {
			if got := run.Fate(i+1, w.Client, w.Seq); got != w.Fate {
				t.Fatalf("after event %d, write %d of %v is %v, want %v", i, w.Seq, w.Client, got, w.Fate)
			}
			seen[w.Fate] = true
		}
		missing, uncertain, lost := writes.Count(trace.FateMissing), writes.Count(trace.FateUncertain), writes.Count(trace.FateLost)
		want := view.AbsentCounts{MissingWrites: missing, UncertainWrites: uncertain, LostWrites: lost}
		if got, listed := run.CountAbsentWrites(i+1), len(run.AbsentWrites(i+1)); got != want || listed != missing+uncertain+lost {
			t.Fatalf("after event %d, %d writes are listed and the counts are %+v, want %+v", i, listed, got, want)
		}
	}
	if !seen[trace.FateMissing] || !seen[trace.FateLost] {
		t.Errorf("the run has only these fates: %v", seen)
	}
}
