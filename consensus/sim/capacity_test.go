package sim_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// N1 sends N2 two messages of 1,000 bytes on the wire when it starts. The latency is 10 ms.
func TestProcessorAndBandwidth(t *testing.T) {
	for _, c := range []struct {
		name           string
		cpu, bandwidth int64
		handled        []consensus.Time
	}{
		{"free", 0, 0, []consensus.Time{10 * ms, 10 * ms}},
		{"N1 needs 3 ms for its step, and N2 1 ms for each message", int64(ms), 0, []consensus.Time{13 * ms, 14 * ms}},
		{"each message needs 8 ms to leave", 0, 1000, []consensus.Time{18 * ms, 26 * ms}},
		{"both", int64(ms), 1000, []consensus.Time{21 * ms, 29 * ms}},
	} {
		s := quietSetup(2, 0)
		s.Parameters[scenario.Processor], s.Parameters[scenario.Bandwidth] = c.cpu, c.bandwidth
		h := handPlayed(t, s)
		h.play = func(k *sim.Work, out *consensus.Effects) {
			for i := 0; i < 2 && k.Node == 1; i++ {
				out.Send(consensus.Message{From: 1, To: 2, Kind: consensus.KindEngine}, make([]byte, 1000-66))
			}
		}
		h.until(consensus.Second)
		var handled []consensus.Time
		for _, e := range only(h.events, trace.Deliver) {
			handled = append(handled, e.T)
		}
		if !slices.Equal(handled, c.handled) {
			t.Errorf("%s: N2 handles them at %v, want %v", c.name, handled, c.handled)
		}
	}
}
