package narrate

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// LastDowntime returns the finding that deserves a notice at the cursor, if there is one. news is a sentence for the
// headline, for as long as that lasts. Lessons and summaries rely on [LastIncident] being about safety alone.
func LastDowntime(run *view.Run, at view.Cursor) (last Incident, news string, ok bool) {
	long := longFindings(run.Findings(0, at))
	if len(long) == 0 {
		return Incident{}, "", false
	}

	// The kinds are in the order of their importance.
	f, _ := long.Last(long[0].Kind)
	since, length := run.Setup.FormatMoment(f.From), scenario.FormatLength(f.Duration())
	last = Incident{T: f.From, IsOngoing: f.Ongoing}
	switch {
	case f.Kind == availability.FoundDeposition:
		last.Text = run.Lang.Get("incident.deposed", "time", since)
	case f.Kind != availability.FoundOutage:
		last.Text = run.Lang.Sentence(long.Line(&run.Setup, f.Kind))
	case !f.Ongoing:
		last.Text, last.IsOver = run.Lang.Get("incident.outage.over", "time", since, "length", length), true
	case f.HasReads:
		last.Text = run.Lang.Get("incident.no-writes", "time", since, "length", length)
		news = run.Lang.Get("status.no-writes", "time", since)
	default:
		last.Text = run.Lang.Get("incident.outage", "time", since, "length", length)
		news = run.Lang.Get("status.outage", "time", since)
	}

	if deposition, _ := long.Last(availability.FoundDeposition); deposition.Ongoing && news == "" {
		news = run.Lang.Get("status.just-deposed")
	}
	return last, news, true
}

func longFindings(all view.Findings) view.Findings {
	return slices.DeleteFunc(all, func(f availability.Finding) bool { return !f.IsLong })
}

// FirstFinding returns the sentences with which a picture of the run up to the cursor begins: the first about its safety,
// the first about its availability, and the cause of its longest outage. ok is false if nothing went wrong.
func FirstFinding(run *view.Run, at view.Cursor) (first Incident, ok bool) {
	if sentences := DescribeIncidents(run, at); len(sentences) > 0 {
		first, _ = LastIncident(run, at)
		first.Text = sentences[0]
	}

	findings := run.Findings(0, at)
	if first.Text == "" && len(findings) > 0 {
		first.T = findings[0].From
	}

	count := 1
	if Cause(run, findings.Longest()) != "" {
		count++
	}
	sentences := DescribeFindings(run, at, findings)
	for _, sentence := range sentences[:min(count, len(sentences))] {
		first.Text = run.Lang.Join(first.Text, sentence)
	}
	return first, first.Text != ""
}

// DowntimeAhead returns a sentence about a long outage or a deposition between a moment and the end of a run, or "".
// If the run is new to the visitor, a short outage counts too.
func DowntimeAhead(run *view.Run, now consensus.Time, end view.Cursor, isNew bool) string {
	findings := run.Findings(0, end)
	if !isNew {
		findings = longFindings(findings)
	}

	if outage, _ := findings.Last(availability.FoundOutage); outage.To > now {
		return run.Lang.Get("incident.outage.ahead")
	}
	if deposition, _ := findings.Last(availability.FoundDeposition); deposition.From > now {
		return run.Lang.Get("incident.deposed.ahead")
	}
	return ""
}
