package wording

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// Clock is like FormatTime, but in whole milliseconds ("812 ms") unless the run's latency is below 2 ms.
func Clock(run *view.Run, t consensus.Time) string {
	if consensus.Duration(run.Setup.Parameters[scenario.Latency]) < 2*consensus.Millisecond {
		return FormatTime(t)
	}
	return FormatInt(int64(t/consensus.Millisecond)) + ThinSpace + "ms"
}
