package playback_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/playback"
	"parley/web/render/text/wording"
)

func TestSpeeds(t *testing.T) {
	for _, c := range []struct {
		v    playback.Speed
		want string
	}{{0, "1/1000×"}, {1, "1/500×"}, {playback.SpeedDefault, "1/100×"}, {11, "1/2×"}, {12, "1×"}, {13, "2×"}, {playback.SpeedMax, "100×"}, {99, "100×"}, {-1, "1/1000×"}} {
		if got := c.v.String(); got != c.want {
			t.Errorf("speed %d is %q, want %q", c.v, got, c.want)
		}
	}
	if got := playback.SpeedDefault.VirtualDuration(1500 * consensus.Millisecond); got != 15*consensus.Millisecond {
		t.Errorf("1.5 s at 1/100 is %v", wording.FormatDuration(got))
	}
	if got := playback.SpeedMax.VirtualDuration(3 * consensus.Second); got != 300*consensus.Second {
		t.Errorf("3 s at 100 is %v", wording.FormatDuration(got))
	}
	for v := playback.Speed(1); v <= playback.SpeedMax; v++ {
		if v.VirtualDuration(consensus.Second) <= (v - 1).VirtualDuration(consensus.Second) {
			t.Errorf("speed %d is not faster than the one below", v)
		}
	}
}
