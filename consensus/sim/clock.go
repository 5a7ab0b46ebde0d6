package sim

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// clock is a node's own clock. The zero value shows the World's time.
type clock struct {
	setAt    consensus.Time // the World's time when the clock was set
	setTo    consensus.Time // what the clock showed then
	driftPPM int64          // how much too fast it runs, in parts per million; negative: too slow
}

// read returns what the clock shows at the World's time t, which must not be before setAt. The
// product of the elapsed time and driftPPM fits into 64 bits, because of scenario.RunMax and scenario.DriftMax.
func (c *clock) read(t consensus.Time) consensus.Time {
	d := t - c.setAt
	return c.setTo + d + consensus.Time(int64(d)*c.driftPPM/scenario.Million)
}

// toWorld converts a duration of the clock to a duration of the World, rounded up.
func (c *clock) toWorld(d consensus.Duration) consensus.Duration {
	if c.driftPPM == 0 {
		return d
	}
	rate := consensus.Duration(scenario.Million + c.driftPPM)
	return (d*scenario.Million + rate - 1) / rate
}

// fromWorld converts a duration of the World to a duration of the clock. The drift is rounded towards zero.
func (c *clock) fromWorld(d consensus.Duration) consensus.Duration {
	return d + consensus.Duration(int64(d)*c.driftPPM/scenario.Million)
}
