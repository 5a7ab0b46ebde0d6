package whatif

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/lab/whatif/result"
	"parley/internal/phrase"
)

// evidence is all that a change is judged by. A change has to pass three tests, and each adds to it.
type evidence struct {
	own       pair   // 1. the script as it is
	prolonged pair   // 2. with load after its end; zero until it is replayed, see needsProlonged
	others    []pair // 3. with other timings, so far
	timings   int    // how many of those are planned

	isManual       bool // the script delivers messages by hand, so it has no other timing
	lowersTimeouts bool
	risksWrites    bool // the row says so, and may therefore trade downtime for a violation
}

// pair is how the same run ended without and with a change. Where only the changed run matters, the user's run stands in
// for the unchanged one; see [evidence.needsControl].
type pair struct{ unchanged, changed *ending }

// judgment is what a row says about a change.
type judgment struct {
	effect result.Effect
	shown  *ending // the replay that the row describes
	reason string  // a sentence on why the change fails or is inconclusive, if that replay does not show it

	// These are set only if the change helps.
	gain      result.Gain
	warning   string // a clause on the downtime that remains
	otherHarm []harm // the first of each kind that the user's run did not have
}

// judge returns what the evidence says so far. The effect is Unconfirmed for as long as more replays are needed.
func judge(e *evidence) judgment {
	j := e.judgeOwn()
	if j.effect == result.Unconfirmed && e.prolonged.changed != nil {
		j = e.judgeProlonged(j)
	}
	if j.effect == result.Unconfirmed && len(e.others) > 0 {
		j = e.judgeOthers(j)
	}
	return j
}

// judgeOriginal returns the effect of the user's own run.
func judgeOriginal(run *ending) result.Effect {
	switch {
	case run.concern() != nothing:
		return result.Fails
	case !run.isChecked:
		return result.Unknown
	}
	return result.Harmless
}

// concern is the worst that went wrong in the user's run. That is what a change has to cure.
func (e *evidence) concern() concern { return e.own.unchanged.concern() }

// judgeOwn asks whether the change helps in the script as it is.
func (e *evidence) judgeOwn() judgment {
	before, after := e.own.unchanged, e.own.changed
	only := func(effect result.Effect) judgment { return judgment{effect: effect, shown: after} }
	harms := after.harmFor(e.concern())
	isHarmed := len(harms) > 0 || e.leavesOutage(e.own)

	switch {
	case !after.isWhole && len(harms) == 0:
		return only(result.Unknown)
	case e.concern() == nothing && !isHarmed && after.isChecked && before.isChecked:
		return only(result.Harmless)
	case isHarmed && e.repeatsHarm(e.own) && e.changesNothing():
		return only(result.NoDifference)
	case isHarmed && (e.concern() == nothing || e.repeatsHarm(e.own) || e.isWorse(e.own)):
		return only(result.Fails)
	case !after.isChecked && len(after.breaches) > 0: // Harm of another kind disproves no cure, but a cure needs complete checks.
		return only(result.Fails)
	case !after.isChecked || e.concern() == nothing:
		return only(result.Unknown)
	case after.hasDiverged && e.concern() == downtime: // A fault that misses the leader causes no outage anyway.
		return only(result.Unknown)
	case after.hasDiverged || e.isManual:
		return e.helps(result.Helped, e.own)
	}
	return e.helps(result.Unconfirmed, e.own)
}

// helps returns the judgment of a change that helps, with what is left of the downtime in a pair of runs.
func (e *evidence) helps(effect result.Effect, p pair) judgment {
	j := judgment{effect: effect, shown: p.changed}
	j.addOtherHarm(p.changed.harmFor(e.concern()))
	if e.concern() == guarantees { // A cure for those may well cost an outage.
		return j
	}

	gain, isShorter := e.gain(p.unchanged.findings, p.changed.findings)
	switch {
	case !isShorter:
		j.warning = phrase.Format("an outage remains")
	case e.concern() == downtime && slices.ContainsFunc(p.changed.incidents, func(h harm) bool { return h.kind != outage }):
		j.gain, j.warning = gain, phrase.Format("other downtime remains")
	default:
		j.gain = gain
	}
	return j
}

// needsProlonged reports whether a change that seems to help must also do so after the script's end. Shorter timeouts put
// nothing off, so they need that only to measure an outage that the script cuts off.
func (e *evidence) needsProlonged() bool {
	return e.concern() != guarantees && (!e.lowersTimeouts || e.own.isCutOff())
}

// needsControl reports whether a replay is compared with the unchanged run at the same timing. Only the length of an outage
// calls for that: a violation or a stall that returns disproves a cure, whatever the unchanged run does.
func (e *evidence) needsControl(t timing) bool {
	if t.prolongation > 0 {
		return e.own.isCutOff()
	}
	return e.concern() == downtime
}

// isCutOff reports whether the script ends before an outage does.
func (p pair) isCutOff() bool {
	return p.unchanged.stall != "" || p.unchanged.findings.IsOngoing() || p.changed.findings.IsOngoing()
}

// judgeProlonged asks whether the change has only put the trouble off, or leaves a cluster that cannot fail over.
func (e *evidence) judgeProlonged(j judgment) judgment {
	p, after := e.prolonged, e.prolonged.changed
	isAboutOutage := e.concern() == stalled || e.own.unchanged.has(outage)
	hasReturned := !e.lowersTimeouts && (after.findings.IsOngoing() || after.followsScript(availability.FoundOutage))

	switch {
	case !after.isWhole || !p.unchanged.isWhole: // The outage might return after the limit.
		return judgment{effect: result.Unknown, shown: after}
	case e.repeatsHarm(p) || e.isWorse(p) || isAboutOutage && hasReturned:
		return judgment{effect: result.Fails, shown: after}
	case after.stallsWithoutLeader:
		return judgment{effect: result.Fails, shown: j.shown, reason: phrase.Format("Keeps this leader, but if it fails, none takes over")}
	}

	// The figures are those of the script, unless only the longer run shows the whole outage or the gain.
	if after.findings.Total() != e.own.changed.findings.Total() || j.warning != "" && p.unchanged != e.own.unchanged {
		j = e.helps(j.effect, p)
	}
	if j.warning == "" && after.followsScript(availability.FoundDeposition) {
		j.warning = phrase.Format("working leaders keep being deposed")
	}
	return j
}

// judgeOthers asks whether the change has helped by chance. One timing disproves that it prevents the harm. But the length
// of an outage varies a lot, so a change that only shortens it may fail to do so in a quarter of the timings.
func (e *evidence) judgeOthers(j judgment) judgment {
	var counted, tested, failed int
	var firstFailure *ending
	var left consensus.Duration // the most outage in a timing that the change passes

	for _, p := range e.others {
		switch {
		case e.isWorse(p):
			return judgment{effect: result.Fails, shown: p.changed, reason: phrase.Format("This happens with another timing.")}
		case !e.isComparable(p):
		case e.repeatsKind(p.changed) || e.leavesOutage(p) && j.gain.After == 0:
			return judgment{effect: result.Lucky, shown: p.changed}
		case e.leavesOutage(p):
			counted, tested, failed = counted+1, tested+1, failed+1
			if firstFailure == nil {
				firstFailure = p.changed
			}
		case p.changed.isChecked: // Otherwise a check may have missed the harm.
			counted++
			if e.hasTrouble(p.unchanged) || p.unchanged.has(outage) && isClearlyShorter(p.changed.outages.Total(), p.unchanged.outages.Total()) {
				tested++
				left = max(left, p.changed.findings.Total())
			}
			j.addOtherHarm(p.changed.harmFor(e.concern()))
		}
	}

	toCome := e.timings - len(e.others)
	switch {
	case 4*failed > tested+toCome:
		return judgment{effect: result.Lucky, shown: firstFailure}
	case toCome > 0:
		return j
	case e.concern() == downtime && 4*tested < e.timings: // Any change would seem to cure bad luck.
		reason := phrase.Format("Without any change, this happens again in only {1} of {2} other timings.", tested, counted)
		return judgment{effect: result.Unknown, shown: e.own.changed, reason: reason}
	case 2*counted < e.timings:
		j.effect = result.Helped
	default:
		j.effect = result.Prevents
	}

	if before := e.own.unchanged.findings.Total(); e.concern() != guarantees && before > 0 && j.gain.After == 0 && left > 0 && j.warning == "" {
		if j.gain = (result.Gain{Before: before, After: left, IsUpperBound: true}); !isClearlyShorter(left, before) {
			j.gain, j.warning = result.Gain{}, phrase.Format("an outage remains with other timings")
		}
	}
	return j
}

// isComparable reports whether the same faults struck in both runs of another timing, from the start to the end.
func (e *evidence) isComparable(p pair) bool {
	return !p.changed.hasDiverged && !p.unchanged.hasDiverged && (p.changed.isWhole && p.unchanged.isWhole || len(p.changed.breaches) > 0)
}

// repeatsHarm reports whether what went wrong in the user's run goes wrong in spite of the change.
func (e *evidence) repeatsHarm(p pair) bool { return e.repeatsKind(p.changed) || e.leavesOutage(p) }

// repeatsKind reports whether a run has any amount of a kind of harm that the user's run has, outages aside.
func (e *evidence) repeatsKind(run *ending) bool {
	harms := slices.Concat(run.harmFor(e.concern()), run.hidden)
	return slices.ContainsFunc(e.own.unchanged.harmFor(e.concern()), func(h harm) bool { return h.kind != outage && h.isAmong(harms) })
}

// hasTrouble reports whether a run has the harm of the user's run. An outage must be at least half as long.
func (e *evidence) hasTrouble(run *ending) bool { return e.repeatsKind(run) || e.hasOutage(run) }

func (e *evidence) hasOutage(run *ending) bool {
	original := e.own.unchanged
	return e.concern() == downtime && original.has(outage) && (run.stall != "" || 2*run.outages.Total() >= original.outages.Total())
}

// leavesOutage reports whether the user's outage is in one of two runs, and the change does not shorten it.
func (e *evidence) leavesOutage(p pair) bool {
	_, isShorter := e.gain(p.unchanged.outages, p.changed.outages)
	return (e.hasOutage(p.unchanged) || e.hasOutage(p.changed)) && !isShorter
}

// gain reports whether outages are gone or clearly shorter, and returns the figures if any is left.
func (e *evidence) gain(before, after availability.Findings) (gain result.Gain, isShorter bool) {
	total := result.Gain{Before: before.Total(), After: after.Total()}
	longest := result.Gain{Before: before.Longest().Duration(), After: after.Longest().Duration(), IsOfLongest: true}

	switch {
	case total.After == 0:
		return result.Gain{}, true
	case e.lowersTimeouts && len(after.Of(availability.FoundDeposition)) > len(before.Of(availability.FoundDeposition)):
		return result.Gain{}, false // They feed the trouble.
	case isClearlyShorter(total.After, total.Before):
		return total, true
	case e.lowersTimeouts && isClearlyShorter(longest.After, longest.Before) && !isNoticeablyLonger(total.After, total.Before):
		return longest, true // With shorter timeouts, an outage that keeps coming back does so sooner.
	}
	return result.Gain{}, false
}

// isClearlyShorter asks for a third less. Halved timeouts do not quite halve an outage, because clients have to retry.
func isClearlyShorter(after, before consensus.Duration) bool { return 3*after <= 2*before }

func isNoticeablyLonger(a, b consensus.Duration) bool { return 4*a > 5*b }

// isWorse reports whether the change brings worse harm than it cures. A violation outranks a stall, and that an outage.
func (e *evidence) isWorse(p pair) bool {
	breaksGuarantee := len(p.changed.breaches) > 0 && len(p.unchanged.breaches) == 0 && !e.risksWrites
	stalls := p.changed.stall != "" && p.unchanged.stall == ""
	return e.concern() != guarantees && breaksGuarantee || e.concern() == downtime && stalls
}

// changesNothing reports whether the script has the same harm with the change, and about as much downtime if that is the harm.
func (e *evidence) changesNothing() bool {
	before, after := e.own.unchanged, e.own.changed
	if !after.isWhole && before.isWhole || !slices.Equal(after.harmFor(e.concern()), before.harmFor(e.concern())) {
		return false
	}

	differs := func(a, b consensus.Duration) bool { return isNoticeablyLonger(a, b) || isNoticeablyLonger(b, a) }
	starves, _ := after.findings.Last(availability.FoundStarvation)
	starved, _ := before.findings.Last(availability.FoundStarvation)
	return e.concern() != downtime || !differs(after.findings.Total(), before.findings.Total()) && !differs(starves.Duration(), starved.Duration())
}

func (j *judgment) addOtherHarm(list []harm) {
	for _, h := range list {
		if !h.isAmong(j.otherHarm) {
			j.otherHarm = append(j.otherHarm, h)
		}
	}
}
