package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// Incident is something that went wrong in a run, whether or not its settings allow that: a violation, an anomaly, or a
// write that is missing, lost or possibly lost.
type Incident struct {
	T    consensus.Time
	Text string // a few words, with the time
}

// LastIncident returns the latest incident before the cursor, if there is one.
func LastIncident(run *view.Run, at view.Cursor) (last Incident, ok bool) {
	consider := func(t consensus.Time, key string, args ...string) {
		if !ok || t > last.T {
			last = Incident{t, run.Lang.Get(key, append(args, "time", wording.FormatDuration(t-t%consensus.Millisecond))...)}
			ok = true
		}
	}

	if reports := run.AbsentWrites(at.Events); len(reports) > 0 {
		key := "incident.missing"
		switch reports[0].Fate() {
		case trace.FateLost:
			key = "incident.lost"
		case trace.FateUncertain:
			key = "incident.uncertain"
		}
		consider(reports[0].T, key)
	}

	if v, isAlarming := AlarmingViolation(run, at); isAlarming {
		consider(v.T, "incident.violation", "name", v.Name)
	}

	if all := run.Anomalies(at); len(all) > 0 {
		a, key := all[len(all)-1], "incident.anomaly"
		if a.Kind == spec.StaleRead {
			key = "incident.stale-read"
		}
		consider(run.Event(int(a.ResponseEvent)).T, key)
	}
	return last, ok
}
