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

	IsOngoing bool // it is a downtime that lasts, so Text may change with every moment
	IsOver    bool // it is an outage that has ended
}

// LastIncident returns the latest incident before the cursor, if there is one.
func LastIncident(run *view.Run, at view.Cursor) (last Incident, ok bool) {
	for _, incident := range incidents(run, at) {
		if !ok || incident.T > last.T {
			last, ok = incident, true
		}
	}
	return last, ok
}

// DescribeIncidents returns a sentence for each kind of incident before the cursor.
func DescribeIncidents(run *view.Run, at view.Cursor) (sentences []string) {
	for _, incident := range incidents(run, at) {
		sentences = append(sentences, incident.Text+run.Lang.Get("list.stop"))
	}
	return sentences
}

// incidents returns at most one each of the absent writes, the violations and the anomalies before the cursor.
func incidents(run *view.Run, at view.Cursor) (list []Incident) {
	consider := func(t consensus.Time, key string, args ...string) {
		list = append(list, Incident{T: t, Text: run.Lang.Get(key, append(args, "time", wording.BriefTime(run, t-t%consensus.Millisecond))...)})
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
	return list
}
