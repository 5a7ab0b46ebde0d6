package redis_test

import (
	"testing"

	"parley/consensus"
)

// N2 has suspected the primary since before its pause, and N1 needs it for the quorum.
func TestATiltedSentinelConfirmsNoSuspicion(t *testing.T) {
	r := play(t, parse(t, "for 7s; at 500ms crash n3; "+cut("500ms", 2, 4)+"at 2s pause n2 500ms; at 2600ms crash n4"))
	if down, left := r.times("ODOWN"), r.last("N2 leaves TILT"); left < 0 || len(down) == 0 || down[0] < left {
		t.Errorf("ODOWN at %v, want it only after N2 leaves TILT at %v", down, left)
	}
}

func TestAnotherPauseProlongsTilt(t *testing.T) {
	r := play(t, parse(t, "for 7s; at 500ms pause n1 500ms; at 2500ms pause n1 500ms"))
	if left := r.times("N1 leaves TILT"); len(left) != 1 || left[0] < 6*consensus.Second {
		t.Errorf("N1 leaves TILT at %v, want once, 3 s after the second pause", left)
	}
}
