package availability

import (
	"testing"

	"parley/consensus"
)

// Package metrics compares a Meter with a slow computation on random runs, and package sweep with values worked out by hand.

func TestPhases(t *testing.T) {
	for _, c := range []struct {
		failover Failover
		phases   [5]consensus.Duration
		total    consensus.Duration
	}{
		{Failover{0, 150, 190, 500, 560, 0}, [5]consensus.Duration{150, 40, 0, 310, 60}, 560},
		{Failover{0, 150, 190, 170, 260, 0}, [5]consensus.Duration{150, 40, 0, 0, 70}, 260},      // the client asked before there was a leader
		{Failover{0, -1, -1, 30, 90, 0}, [5]consensus.Duration{0, 0, 0, 30, 60}, 90},             // no node leads for long
		{Failover{0, 0, 0, 0, 60, 0}, [5]consensus.Duration{0, 0, 0, 0, 60}, 60},                 // the leader is still there
		{Failover{0, 150, -1, -1, -1, 0}, [5]consensus.Duration{150, 0, 0, 0, 0}, 150},           // it is not over yet
		{Failover{0, 150, 190, 500, 560, 300}, [5]consensus.Duration{150, 40, 300, 10, 60}, 560}, // the client asked late
		{Failover{0, -1, -1, 30, 90, 30}, [5]consensus.Duration{0, 0, 30, 0, 60}, 90},            // the same without a leader
	} {
		if phases, total := c.failover.Phases(); phases != c.phases || total != c.total {
			t.Errorf("%+v has the phases %v, in total %v", c.failover, phases, total)
		}
	}
}
