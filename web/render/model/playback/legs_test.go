package playback

import (
	"slices"
	"testing"

	"parley/consensus"
)

func TestPlayEndsExactly(t *testing.T) {
	const end = 10 * consensus.Millisecond
	legs := slices.Values([]Leg{{To: end / 2, RealTime: 7}, {From: end / 2, To: end, RealTime: consensus.Second}})
	for extra := consensus.Duration(-500); extra < 500; extra++ {
		at, unused := Play(legs, 3*end/4, consensus.Second/2+extra)
		if at != end+min(0, extra/200) || unused != max(0, extra) {
			t.Errorf("with %d ns to spare, playback reached %d of %d and left %d ns", extra, at, end, unused)
		}
	}
}

func TestTimeThatIsLeftGoesToTheNextLeg(t *testing.T) {
	legs := []Leg{{To: 100, RealTime: 1000}, {From: 100, To: 200, RealTime: 100}}
	for real, want := range map[consensus.Duration]consensus.Time{100: 60, 500: 100, 530: 130, 9999: 200} {
		if at, _ := Play(slices.Values(legs), 50, real); at != want {
			t.Errorf("after %d ns playing has come to %d, want %d", real, at, want)
		}
	}
}

func TestLongLegsAreShortenedInProportion(t *testing.T) {
	legs := []Leg{{RealTime: WaitMax}, {RealTime: 3 * WaitMax}}
	ShortenLegs(legs, WaitMax)
	if legs[0].RealTime != WaitMax/4 || legs[1].RealTime != 3*WaitMax/4 {
		t.Errorf("the legs are %v", legs)
	}
}
