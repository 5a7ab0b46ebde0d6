package wording

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// FormatTime formats a moment to the microsecond: "1 204.567 ms", "4 min 19.002390 s", "14:16:00.000".
func FormatTime(run *view.Run, t consensus.Time) string {
	switch {
	case countsMilliseconds(run, t):
		return FormatTimeWithoutUnit(t) + ThinSpace + "ms"
	case t%consensus.Millisecond < consensus.Microsecond:
		return Clock(run, t)
	}
	return withThinSpaces(run.Setup.FormatInstant(t, 6))
}

// Clock formats a moment for a running clock or a column, so the number of decimals is fixed: "812 ms", "4 min 19.002 s",
// "14:16:00.000". While it counts milliseconds, it has microseconds too if the run's latency is below 2 ms.
func Clock(run *view.Run, t consensus.Time) string {
	switch {
	case !countsMilliseconds(run, t):
		return withThinSpaces(run.Setup.FormatInstant(t, 3))
	case consensus.Duration(run.Setup.Parameters[scenario.Latency]) < 2*consensus.Millisecond:
		return FormatTime(run, t)
	}
	return FormatInt(int64(t/consensus.Millisecond)) + ThinSpace + "ms"
}

// BriefTime formats a moment for a notice: as [FormatDuration] does, or as a time of day.
func BriefTime(run *view.Run, t consensus.Time) string {
	if run.Setup.HasStart {
		return run.Setup.FormatInstant(t, 0)
	}
	return FormatDuration(t)
}

// countsMilliseconds reports whether a moment is written in milliseconds. One before the run, at the edge of a picture, always is.
func countsMilliseconds(run *view.Run, t consensus.Time) bool {
	return t < 0 || t < scenario.MinutesFrom && !run.Setup.HasStart
}

// withThinSpaces joins each number of a time to its unit.
func withThinSpaces(text string) string {
	for _, unit := range [...]string{"h", "min", "s"} {
		text = strings.Replace(text, " "+unit, ThinSpace+unit, 1)
	}
	return text
}
