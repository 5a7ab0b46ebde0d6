package picture

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// tickFactors are the factors by which a power of ten is multiplied to get a round tick step.
var tickFactors = [...]consensus.Time{1, 2, 5}

// clockSteps are the round steps in seconds, for an axis of more than a minute.
var clockSteps = [...]consensus.Time{15, 30, 60, 2 * 60, 5 * 60, 10 * 60, 15 * 60, 30 * 60, 3600, 2 * 3600, 6 * 3600}

// TickStep returns the time between ticks: a round number. gapMin is the smallest distance between ticks in pixels.
func TickStep(span consensus.Time, width, gapMin float64) consensus.Time {
	stepMin := consensus.Time(float64(span) * gapMin / max(width, 1))
	if span > scenario.MinutesFrom && stepMin > 10*consensus.Second {
		i := 0
		for i < len(clockSteps)-1 && clockSteps[i]*consensus.Second < stepMin {
			i++
		}
		return clockSteps[i] * consensus.Second
	}

	for power := consensus.Microsecond; ; power *= 10 {
		for _, factor := range tickFactors {
			if factor*power >= stepMin || power > 1000*consensus.Second {
				return factor * power
			}
		}
	}
}

// FirstTickFrom returns the first tick at or after a moment. In a run with a start, ticks are at round times of day.
func FirstTickFrom(run *view.Run, t, step consensus.Time) consensus.Time {
	start := run.Setup.Starts
	return (start+t+step-1)/step*step - start
}

// TickLabel formats a tick of an axis that reaches until end, with as many decimals as the step needs. An axis within the first
// minute counts milliseconds, and their unit is returned apart.
func TickLabel(run *view.Run, t, step, end consensus.Time) (text, unit string) {
	if run.Setup.HasStart || end > scenario.MinutesFrom {
		return run.Setup.FormatTick(t, step), ""
	}

	text = wording.FormatTimeWithoutUnit(t)
	// Drop each of the three decimals that is 0 at every tick.
	for unit := 10 * consensus.Microsecond; unit <= consensus.Millisecond && step%unit == 0; unit *= 10 {
		text = text[:len(text)-1]
	}
	return strings.TrimSuffix(text, "."), wording.ThinSpace + "ms"
}
