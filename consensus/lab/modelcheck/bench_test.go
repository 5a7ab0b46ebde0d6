package modelcheck_test

import (
	"testing"

	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
)

// BenchmarkChecker looks at the states of three nodes that run Raft.
func BenchmarkChecker(b *testing.B) {
	s := scenario.Defaults()
	s.Nodes = 3
	states := 0
	for b.Loop() {
		x, err := modelcheck.New(s, modelcheck.Bounds{Timeouts: 2, Requests: 1, States: 300_000})
		if err != nil {
			b.Fatal(err)
		}
		for !x.Done {
			x.Run(1000)
		}
		states += x.StateCount
	}
	b.ReportMetric(float64(states)/b.Elapsed().Seconds(), "states/s")
}
