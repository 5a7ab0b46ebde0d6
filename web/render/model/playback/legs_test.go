package playback_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/web/render/model/playback"
)

func TestPlayEndsExactly(t *testing.T) {
	const end = 10 * consensus.Millisecond
	legs := slices.Values([]playback.Leg{{To: end / 2, RealTime: 7}, {From: end / 2, To: end, RealTime: consensus.Second}})
	for extra := consensus.Duration(-500); extra < 500; extra++ {
		at, unused := playback.Play(legs, 3*end/4, consensus.Second/2+extra)
		if at != end+min(0, extra/200) || unused != max(0, extra) {
			t.Errorf("with %d ns to spare, playback reached %d of %d and left %d ns", extra, at, end, unused)
		}
	}
}

func TestTimeThatIsLeftGoesToTheNextLeg(t *testing.T) {
	legs := []playback.Leg{{To: 100, RealTime: 1000}, {From: 100, To: 200, RealTime: 100}}
	for real, want := range map[consensus.Duration]consensus.Time{100: 60, 500: 100, 530: 130, 9999: 200} {
		if at, _ := playback.Play(slices.Values(legs), 50, real); at != want {
			t.Errorf("after %d ns playing has come to %d, want %d", real, at, want)
		}
	}
}

func TestLongLegsAreShortenedInProportion(t *testing.T) {
	legs := []playback.Leg{{RealTime: playback.WaitMax}, {RealTime: 3 * playback.WaitMax}}
	playback.ShortenLegs(legs, playback.WaitMax)
	if legs[0].RealTime != playback.WaitMax/4 || legs[1].RealTime != 3*playback.WaitMax/4 {
		t.Errorf("the legs are %v", legs)
	}
}
