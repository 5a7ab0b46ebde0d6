package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// DescribeLoss returns the sentences with which the story and the picture begin if confirmed writes are absent at the
// cursor: how many, when they were confirmed, and when the first was undone. Otherwise it returns "".
func DescribeLoss(run *view.Run, at view.Cursor) string {
	undone := run.UndoneWrites(at.Events)
	if undone.Count() == 0 {
		return ""
	}

	// In a short run, rounded times would have a write confirmed and undone at once.
	moment := run.Setup.FormatMoment
	if moment(undone.First) == moment(undone.Since) {
		moment = func(t consensus.Time) string { return wording.BriefTime(run, t-t%consensus.Millisecond) }
	}

	first, last := moment(undone.First), moment(undone.Last)
	key := "loss.times"
	if first == last {
		key = "loss.time"
	}
	times := run.Lang.Count(key, undone.Count(), "first", first, "last", last, "since", moment(undone.Since))
	text := run.Lang.Join(countLoss(run, undone.AbsentCounts)+run.Lang.Get("list.stop"), times)

	switch {
	case run.Protocol.Store == spec.StoreRegisters:
		return run.Lang.Join(text, run.Lang.Get("loss.counts-values"))
	case run.WorstFate(at.Events) == trace.FateConfirmed:
		return run.Lang.Join(text, run.Lang.Count("loss.replaced", undone.Count()))
	}
	return text
}

// countLoss returns a clause for each fate that absent writes have. There must be one.
func countLoss(run *view.Run, counts view.AbsentCounts) string {
	subject := "writes."
	if run.Protocol.Store == spec.StoreRegisters {
		subject = "values."
	}

	var clauses []string
	count := func(fate trace.Fate, n int) {
		if n > 0 {
			clauses = append(clauses, run.Lang.Count("loss."+subject+fate.String(), n))
		}
	}
	count(trace.FateLost, counts.LostWrites)
	count(trace.FateUncertain, counts.UncertainWrites)
	count(trace.FateMissing, counts.MissingWrites)
	return run.Lang.Clauses(clauses[0], clauses[1:]...)
}
