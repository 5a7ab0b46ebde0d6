package whatif

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/lab/verdict"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// ending is what is kept of a replay that is over. It holds no World, and nothing in it is a judgment.
type ending struct {
	isWhole     bool // it has reached the end of its load; otherwise it has no findings, incidents or stall
	isChecked   bool // and every check is complete
	hasDiverged bool // its faults struck differently than in the user's run, or its timing could not be applied
	hasLoad     bool

	breaches, hidden []harm // the guarantees that did not hold; see findHarm
	lost, kept       int    // confirmed writes; the missing ones count as lost, and both only under a load
	stall            string // see describeStall
	isStallAllowed   bool   // the settings explain it
	incidents        []harm // see replay.findIncidents

	findings availability.Findings // up to the end of the load, so that they agree with the story
	outages  availability.Findings // the same, unless an outage was not over by then: then up to the replay's end

	// These are the parts of a row that do not depend on the judgment.
	row                            result.Row // with the label, the measured price, the remarks and the script
	setup                          scenario.Setup
	caution                        string // see replay.warning
	harmedAt, differsAt, scriptEnd consensus.Time
	followsOtherTiming             bool
}

// concern is the worst that went wrong in a run.
type concern uint8

const (
	nothing    concern = iota // or only an ordinary failover
	downtime                  // see replay.findIncidents
	stalled                   // the cluster does not recover
	guarantees                // one of them is broken
)

func (e *ending) concern() concern {
	switch {
	case len(e.breaches) > 0:
		return guarantees
	case e.stall != "":
		return stalled
	case len(e.incidents) > 0:
		return downtime
	}
	return nothing
}

// harmFor returns what counts against a run, if the user's run has the given concern. A stall that the settings allow is the
// price of safety, unless the concern is service. Downtime counts only if there is nothing worse to cure.
func (e *ending) harmFor(c concern) []harm {
	list := slices.Clone(e.breaches)
	if e.stall != "" && (!e.isStallAllowed || c == stalled || c == downtime) {
		list = append(list, harm{kind: stall, line: e.stall})
	}
	if c == downtime {
		list = append(list, e.incidents...)
	}
	return list
}

// has reports whether the run has an incident of some kind.
func (e *ending) has(kind harmKind) bool { return harm{kind: kind}.isAmong(e.incidents) }

// followsScript reports whether a finding of some kind begins after the script's end.
func (e *ending) followsScript(kind availability.FindingKind) bool {
	last, _ := e.findings.Last(kind)
	return last.From > e.scriptEnd
}

// finish probes the cluster of a replay that is over, and completes its ending. Call it once.
func (r *replay) finish() {
	w, e := r.world, r.ending
	e.isWhole, e.scriptEnd = r.hasEnded && w.Now() >= r.end(), r.script.End()

	// Only the probe of a cluster that has settled can tell that a stall is cured.
	v := r.check(&e.row)
	e.isChecked = e.isWhole && v.UnknownReason() == "" && (r.hasSettled || r.original.concern() != stalled)
	e.breaches, e.hidden = findHarm(&v, e.hasLoad)
	if e.harmedAt = r.firstHarm(&v); e.hasLoad {
		e.lost, e.kept = v.Lost+v.Missing, v.Confirmed
	}

	if e.isWhole {
		e.stall, e.isStallAllowed = r.describeStall(v.Probe), v.Recovery.IsAllowed
		e.incidents = r.findIncidents()
		if e.outages = e.findings; e.findings.IsOngoing() {
			e.outages = r.measure()
		}
	} else {
		e.findings = nil
	}

	r.describe(r.differences())
}

// check returns the verdict. It sets the row's end, and adds remarks on what the checks could not decide.
func (r *replay) check(row *result.Row) (v verdict.Verdict) {
	if w := r.world; r.hasSettled && !w.IsManual() {
		v, row.End = r.checks.Probe(), w.Now()
		// Nobody wants to watch idle time. But if a stall may begin or end in it, the script must end where it was probed.
		leftClientsWaiting := v.Probe.Why != ""
		if v.Recovery.Status == verdict.Passed && !leftClientsWaiting && !r.checks.Cluster.MayStall() {
			row.End = max(r.end(), r.changedAt)
		}
	} else {
		v, row.End = r.checks.Verdict(), w.Now()
		remark := phrase.Format("The replay reached its limit at {1}, before the cluster had settled.", r.timeText(w.Now()))
		if w.Now() < r.script.End() {
			remark = phrase.Format("The replay reached its limit at {1}, before the script’s end, so it has no figures.", r.timeText(w.Now()))
		}
		row.Remarks = append(row.Remarks, remark)
	}

	if why := v.UnknownReason(); why != "" {
		row.Remarks = append(row.Remarks, phrase.Format("Not everything could be checked: {1}.", why))
	}
	return v
}

// describe sets the parts of the row that do not depend on the judgment.
func (r *replay) describe(differences []string) {
	w, row := r.world, &r.row
	r.ending.setup, r.caution, r.followsOtherTiming = *w.Setup(), r.warning(), r.timing.number > 0
	r.differsAt = cmp.Or(firstDifference(r.requests, r.original.requests), r.original.harmedAt)

	row.Label = r.label(w.Protocol())
	if r.isWhole && r.original.isWhole {
		row.Price = describePrice(r.requests, r.original.requests)
	}
	row.Remarks = slices.Concat(row.Remarks, differences, r.shortenedTimes())
	if r.timing.prolongation > 0 {
		row.Remarks = append(row.Remarks, phrase.Format("This replay goes on for {1} after the script’s end.", scenario.FormatLength(r.timing.prolongation)))
	}

	// The script must run long enough to show where it differs from the original.
	if !r.isOriginal() && r.isChecked {
		row.End = max(row.End, r.differsAt)
	}
	row.Script = r.changedScript()
}

// rowFor returns the row that describes a run with some effect, given the user's run.
func (e *ending) rowFor(effect result.Effect, original *ending) result.Row {
	row, harms := e.row, e.harmFor(original.concern())
	if e.stall != "" && e.stall != original.stall && !(harm{kind: stall}).isAmong(harms) {
		row.Price = slices.Concat(row.Price, []string{e.stall})
	}

	// Under a load, each row has its loss and its outage, and beyond those only news.
	shown := slices.DeleteFunc(slices.Clone(harms), func(h harm) bool {
		return e.hasLoad && e != original && h.kind != lostWrite && h.isAmong(original.harmFor(original.concern()))
	})
	findings := slices.DeleteFunc(slices.Clone(e.findings), func(f availability.Finding) bool {
		if !e.hasLoad {
			return len(e.breaches)+len(original.breaches) > 0 || effect.Helps() && e.findings.IsOngoing()
		}
		return f.Kind != availability.FoundOutage && (len(e.breaches) > 0 || e != original && len(original.findings.Of(f.Kind)) > 0)
	})

	row.Effect, row.HasLoad, row.Lost = effect, e.hasLoad, e.lost
	row.Harm = append(linesOf(shown), findings.Lines(&e.setup)...)
	switch {
	case original.lost > 0 && e.lost == 0 && e.isWhole:
		row.Harm = slices.Insert(row.Harm, 0, phrase.Format("No confirmed write is lost"))
	case len(row.Harm) == 0 && !effect.Helps():
		row.Harm = linesOf(harms)
	}
	return row
}

// row words a judgment. Prices are what the change costs if it helps, although the script may not show it.
func (j *judgment) row(own pair, prices []string) result.Row {
	row := j.shown.rowFor(j.effect, own.unchanged)
	switch {
	case j.effect.Helps():
		row.Price, row.DiffersAt = slices.Concat(row.Price, prices), own.changed.differsAt
		row.Gain, row.Warning, row.OtherHarm = j.gain, cmp.Or(own.changed.caution, j.warning), linesOf(j.otherHarm)
		if row.IsFragile = j.isFragile; row.IsFragile {
			row.AddWarning(phrase.Format("one crash then stops all writes"))
		}
	case j.shown.followsOtherTiming:
		row.Price, row.DiffersAt = slices.Concat(own.changed.rowFor(j.effect, own.unchanged).Price, prices), j.shown.harmedAt
	case j.shown != own.changed: // A longer run has more requests, so their figures cannot be compared.
		row.Price = nil
	}

	if j.reason != "" && (row.HasLoad || j.effect != result.Lucky) { // Without load, a lucky row has no figures to explain.
		row.Remarks = slices.Concat(row.Remarks, []string{j.reason})
	}
	return row
}
