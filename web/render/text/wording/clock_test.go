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

func TestEveryWrittenTimeCanBeReadBack(t *testing.T) {
	for at := consensus.Time(0); at <= scenario.RunMax; at = at*9/8 + 137 {
		for _, text := range []string{scenario.FormatLength(at), FormatDuration(at)} {
			if got, err := scenario.ParseSpan(text); err != nil || abs(int64(got-at)) >= int64(consensus.Second) {
				t.Fatalf("the length %v is written %q, and read as %v, %v", at, text, got, err)
			}
		}

		for _, run := range []*view.Run{{}, lateRun()} {
			s := &run.Setup
			for text, precision := range map[string]consensus.Duration{
				s.FormatExact(at): 1, FormatTime(run, at): consensus.Microsecond, Clock(run, at): consensus.Millisecond,
				s.FormatInstant(at, 3): consensus.Millisecond, s.FormatTick(at, consensus.Second): consensus.Second,
				s.FormatMoment(at): consensus.Second, s.FormatEnd(at): consensus.Second, BriefTime(run, at): consensus.Second,
			} {
				if got, err := s.ParseMoment(text); err != nil || abs(int64(got-at)) >= int64(precision) {
					t.Fatalf("the moment %v is written %q, and read as %v, %v", at, text, got, err)
				}
			}
		}
	}
}
