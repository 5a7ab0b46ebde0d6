package picture

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

func TestTicksAreRoundAndApart(t *testing.T) {
	for span := 50 * consensus.Microsecond; span <= scenario.RunMax; span = span*3/2 + 7 {
		step := TickStep(span, 1000, 84)
		if pixels := float64(step) / float64(span) * 1000; pixels < 83 || pixels > 84*2.6 {
			t.Errorf("in a window of %v ticks are %.0f pixels apart", span, pixels)
		}
	}
	for _, c := range []struct {
		t, step consensus.Time
		want    string
	}{
		{0, consensus.Millisecond, "0"}, {1_204_000_000, 2 * consensus.Millisecond, "1\u202f204"},
		{12_500_000, 500 * consensus.Microsecond, "12.5"}, {12_050_000, 50 * consensus.Microsecond, "12.05"},
		{12_005_000, 5 * consensus.Microsecond, "12.005"},
	} {
		if got, _ := TickLabel(&view.Run{}, c.t, c.step, c.t); got != c.want {
			t.Errorf("TickLabel(%d, %d) = %q, want %q", c.t, c.step, got, c.want)
		}
	}
}

func TestTicksOfALongAxisFollowTheClock(t *testing.T) {
	const minute = 60 * consensus.Second
	run := &view.Run{Setup: scenario.Setup{HasStart: true, Starts: 14*60*minute + 2*minute}}
	step := TickStep(25*minute, 700, 84)
	if got, unit := TickLabel(run, FirstTickFrom(run, 0, step), step, 25*minute); step != 5*minute || got+unit != "14:05" {
		t.Errorf("the first tick is %q, and the step is %v; want 14:05 and 5 minutes", got+unit, step)
	}

	step = TickStep(2*minute, 700, 84)
	if got, unit := TickLabel(&view.Run{}, 5*step, step, 2*minute); got+unit != "1 min 15 s" {
		t.Errorf("the fifth tick of two minutes is %q, want 1 min 15 s", got+unit)
	}
}
