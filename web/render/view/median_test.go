package view

import (
	"testing"

	"parley/consensus"
)

func TestMediansAreOfTheLastHundredCommands(t *testing.T) {
	var all []decision
	for n := range 150 {
		all = append(all, decision{hops: uint8(n + 1), latency: consensus.Duration(n + 1)})
	}
	all = append(all, decision{latency: -1}) // of no client
	if hops, latency := recentMedians(all); hops != 101 || latency != 100 {
		t.Errorf("the medians of 51 to 150 are %d and %d, want 101 and 100", hops, latency)
	}
}
