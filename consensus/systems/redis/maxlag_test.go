package redis_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
)

func TestAMaxLagOfZeroTurnsTheCheckOff(t *testing.T) {
	const script = "option min-replicas-to-write 1; at 500ms crash n5; at 500ms crash n6; at 3s request c1 via n4: set b 1"
	for lag, want := range map[string]bool{"0": true, "1": false} {
		world, err := catalog.Start(parse(t, "option min-replicas-max-lag "+lag+"; "+script))
		if err != nil {
			t.Fatal(err)
		}

		world.RunUntil(4*consensus.Second, 0)
		_, events := world.Drain()
		if got := slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Response }); got != want {
			t.Errorf("with a lag of %s, the write is confirmed: %t", lag, got)
		}
	}
}
