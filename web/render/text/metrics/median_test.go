package metrics_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/metrics"
)

func TestMediansAreOfTheLastHundredCommands(t *testing.T) {
	var all []view.Decision
	for n := range 150 {
		all = append(all, view.Decision{Hops: uint8(n + 1), Latency: consensus.Duration(n + 1)})
	}
	all = append(all, view.Decision{Latency: -1}) // of no client
	r := viewtest.Open(t, "").Until(consensus.Millisecond)
	r.Run.Index.Decisions = all
	if m := metrics.At(r.Run, r.End()); m.Hops != 101 || m.CommitLatency != 100 {
		t.Errorf("the medians of 51 to 150 are %d and %d, want 101 and 100", m.Hops, m.CommitLatency)
	}
}
