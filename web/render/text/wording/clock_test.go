package wording

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// lateRun returns a run that starts two minutes before midnight.
func lateRun() *view.Run {
	return &view.Run{Setup: scenario.Setup{HasStart: true, Starts: scenario.Day - 120*consensus.Second}}
}

func TestThePageWritesMinutesAndTimesOfDay(t *testing.T) {
	const at = 259_002_390 * consensus.Microsecond
	plain, late := &view.Run{}, lateRun()

	for _, c := range []struct{ got, want string }{
		{Clock(plain, 59*consensus.Second), "59_000.000_ms"},
		{Clock(plain, at), "4_min 19.002_s"},
		{Clock(late, at), "00:02:19.002"},
		{FormatTime(plain, at), "4_min 19.002390_s"},
		{FormatTime(late, 0), "23:58:00.000"},
		{BriefTime(plain, at), "4_min 19_s"},
		{BriefTime(late, at), "00:02:19"},
	} {
		if got := strings.ReplaceAll(c.got, ThinSpace, "_"); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
