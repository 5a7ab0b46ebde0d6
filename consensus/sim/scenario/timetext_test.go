package scenario_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

func TestTimesAreWrittenWithMinutesOrAsTimesOfDay(t *testing.T) {
	const ms, second, minute = consensus.Millisecond, consensus.Second, 60 * consensus.Second
	plain, late := &scenario.Setup{}, &scenario.Setup{HasStart: true, Starts: scenario.Day - 2*minute}

	for _, c := range []struct{ got, want string }{
		{scenario.FormatLength(0), "0 s"},
		{scenario.FormatLength(649 * ms), "0.6 s"},
		{scenario.FormatLength(59_949 * ms), "59.9 s"},
		{scenario.FormatLength(59_950 * ms), "1 min"},
		{scenario.FormatLength(199_500 * ms), "3 min 20 s"},
		{scenario.FormatLength(3599_600 * ms), "1 h"},
		{plain.FormatMoment(5960 * ms), "6.0 s"},
		{plain.FormatMoment(59_950 * ms), "1 min"},
		{plain.FormatMoment(2420 * second), "40 min 20 s"},
		{late.FormatMoment(119_400 * ms), "23:59:59"},
		{late.FormatMoment(119_500 * ms), "00:00:00"},
		{plain.FormatEnd(10 * second), "10 s"},
		{late.FormatEnd(25 * minute), "00:23:00"},
		{plain.FormatInstant(5*ms, 3), "0.005 s"},
		{plain.FormatInstant(minute+ms-1, 3), "1 min 0.000 s"},
		{late.FormatInstant(3*minute+7*ms, 3), "00:01:00.007"},
		{plain.FormatExact(1500 * ms), "1.5s"},
		{plain.FormatExact(200_500 * ms), "3 min 20.5 s"},
		{late.FormatExact(1500 * ms), "23:58:01.5"},
		{late.FormatExact(second), "23:58:01"},
		{plain.FormatTick(90*second, 30*second), "1 min 30 s"},
		{late.FormatTick(7*minute, 5*minute), "00:05"},
		{late.FormatTick(15*second, 15*second), "23:58:15"},
		{late.FormatTick(100*ms, 50*ms), "23:58:00.10"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
