package picture

import (
	"strings"

	"parley/consensus"
	"parley/web/render/text/wording"
)

// tickFactors are the factors by which a power of ten is multiplied to get a round tick step.
var tickFactors = [...]consensus.Time{1, 2, 5}

// TickStep returns the time between ticks: a round number. gapMin is the smallest distance between ticks in pixels.
func TickStep(span consensus.Time, width, gapMin float64) consensus.Time {
	stepMin := consensus.Time(float64(span) * gapMin / max(width, 1))
	for power := consensus.Microsecond; ; power *= 10 {
		for _, factor := range tickFactors {
			if factor*power >= stepMin || power > 1000*consensus.Second {
				return factor * power
			}
		}
	}
}

// FirstTickFrom returns the first tick at or after a moment.
func FirstTickFrom(t, step consensus.Time) consensus.Time { return (t + step - 1) / step * step }

// TickLabel formats a moment in milliseconds, with as many decimals as the step needs.
func TickLabel(t, step consensus.Time) string {
	text := wording.FormatTimeWithoutUnit(t)
	// Drop each of the three decimals that is 0 at every tick.
	for unit := 10 * consensus.Microsecond; unit <= consensus.Millisecond && step%unit == 0; unit *= 10 {
		text = text[:len(text)-1]
	}
	return strings.TrimSuffix(text, ".")
}
