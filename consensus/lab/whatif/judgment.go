package whatif

import (
	"slices"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/lab/whatif/result"
	"parley/internal/phrase"
)

// evidence is all that a change is judged by.
type evidence struct {
	own       pair    // the script as it is; its unchanged run is the user's
	prolonged *ending // with load after its end; nil until it is replayed, see needsProlonged
	others    []pair  // with other timings, so far
	timings   int     // how many of those are planned

	isManual       bool // the script delivers messages by hand, so it has no other timing
	isFragile      bool // see replay.stopsAfterOneCrash; only a change that helps is tested
	lowersTimeouts bool
	risksWrites    bool // the row says so, and may therefore trade downtime for a violation
}

// pair is how the same run ended without and with a change. Only the length of an outage is compared timing by timing.
// For any other concern, the user's run stands in for the unchanged one.
type pair struct{ unchanged, changed *ending }

// judgment is what a row says about a change.
type judgment struct {
	effect result.Effect
	shown  *ending // the replay that the row describes
	reason string  // a sentence on why the change fails or is inconclusive, if that replay does not show it

	// These are set only if the change helps.
	gain      result.Gain // turns "Prevents it" into "Shortens it"
	warning   string      // gives "Helps here, but…", or follows the gain; so does a setting that is unsafe, see replay.warning
	isFragile bool        // adds "but one crash then stops all writes"
	otherHarm []harm      // "Can still happen": the first of each kind that the user's run did not have
}

// judge asks three questions in turn, for as long as the change seems to be a cure and so is Unconfirmed:
//
//  1. Is the user's harm gone in the script as it is? If not: NoDifference or Fails, or Helped if it is much smaller.
//  2. Does it stay away after the script's end? If not: Fails.
//  3. Does it stay away with other timings? If not: Lucky, or Helped if no write is lost there either.
//     If so: Prevents, or Helped if too few were tried.
//
// The effects read "Prevents it", "Helped in this run", "Only by luck" and, for Unknown, "Inconclusive". A row that Fails
// lists its harm instead. An outage counts as gone if it is a third shorter.
func judge(e *evidence) judgment {
	j := e.judgeOwn()
	if j.effect == result.Unconfirmed && e.prolonged != nil {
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

// judgeOwn asks whether the user's harm is gone in the script as it is.
func (e *evidence) judgeOwn() judgment {
	before, after := e.own.unchanged, e.own.changed
	only := func(effect result.Effect) judgment { return judgment{effect: effect, shown: after} }
	isHarmed := len(after.harmFor(e.concern())) > 0

	// With nothing to cure, or nothing measured, a change can only show harm of its own.
	if e.concern() == nothing || !after.isChecked {
		switch {
		case isHarmed:
			return only(result.Fails)
		case after.isChecked && before.isChecked:
			return only(result.Harmless)
		}
		return only(result.Unknown)
	}

	// The harm is still there.
	if e.repeatsKind(after) || e.leavesOutage(e.own) || e.isWorse(e.own) {
		switch {
		case before.hasLoad && e.concern() == guarantees && e.lessensDamage():
			return e.helps(result.Helped)
		case e.changesNothing():
			return only(result.NoDifference)
		}
		return only(result.Fails)
	}

	// It is gone, but that proves little if the faults struck differently. One that misses the leader causes no outage anyway;
	// under a load, only the first fault has to meet it. A loss is often a matter of milliseconds, which the few timings of a
	// long run cannot rule out. Nor are they spent on a fragile cure for a loss, whose words they would not improve.
	switch {
	case after.hasDiverged && e.concern() == downtime:
		return only(result.Unknown)
	case after.hasDiverged || e.isManual || before.lost > 0 && (e.timings < result.Timings || e.isFragile):
		return e.helps(result.Helped)
	}
	return e.helps(result.Unconfirmed)
}

// helps returns the judgment of a change that helps. Its figures are those of the script as it is.
func (e *evidence) helps(effect result.Effect) judgment {
	before, after := e.own.unchanged, e.own.changed
	j := judgment{effect: effect, shown: after, isFragile: e.isFragile}
	e.addOtherHarm(&j, after)
	if !e.isAboutOutages() {
		return j
	}

	gain, isShorter := e.gain(before.findings, after.findings)
	switch {
	case !isShorter || after.findings.IsOngoing() && after.outages.Total() > after.findings.Total():
		j.warning = phrase.Format("an outage remains")
	case e.concern() == downtime && slices.ContainsFunc(after.incidents, func(h harm) bool { return h.kind != outage }):
		j.gain, j.warning = gain, phrase.Format("other downtime remains")
	default:
		j.gain = gain
	}
	return j
}

// isAboutOutages reports whether a cure is held to the outage that it leaves. One for a violation may well cost an outage.
// And if a script without load ends before one client has its response, the outage says nothing about a cure for a stall.
func (e *evidence) isAboutOutages() bool {
	after := e.own.changed
	return e.concern() == downtime || e.concern() == stalled && (after.hasLoad || !after.findings.IsOngoing())
}

// needsProlonged reports whether a cure might only put the trouble off. Shorter timeouts cannot.
func (e *evidence) needsProlonged() bool { return e.concern() != guarantees && !e.lowersTimeouts }

// judgeProlonged asks whether the harm stays away after the script's end.
func (e *evidence) judgeProlonged(j judgment) judgment {
	after := e.prolonged
	hasOutage := after.findings.IsOngoing() || after.followsScript(availability.FoundOutage)

	switch {
	case !after.isWhole: // The outage might return after the limit of a run.
		j.effect = result.Helped
	case hasOutage || e.repeatsKind(after) || e.isWorse(pair{e.own.unchanged, after}):
		return judgment{effect: result.Fails, shown: after}
	case j.warning == "" && after.followsScript(availability.FoundDeposition):
		j.warning = phrase.Format("working leaders keep being deposed")
	}
	return j
}

// judgeOthers asks whether the harm stays away with other timings. One timing disproves that the change prevents it. But the
// length of an outage varies a lot, so a change that only shortens it may fail to do so in a quarter of them.
func (e *evidence) judgeOthers(j judgment) judgment {
	var counted, tested int     // the timings that tell anything, and those that have the harm without the change
	var failures []*ending      // the outage is not shortened
	var left consensus.Duration // the most outage in a timing that the change passes
	otherTiming := phrase.Format("This happens with another timing.")

	for _, p := range e.others {
		switch {
		case e.isWorse(p):
			return judgment{effect: result.Fails, shown: p.changed, reason: otherTiming}
		case !e.isComparable(p):
		case e.repeatsKind(p.changed) && p.unchanged.lost > 0 && p.changed.lost == 0: // Only the lesser harm is back.
			return e.helps(result.Helped)
		case e.repeatsKind(p.changed) || e.leavesOutage(p) && j.gain.After == 0:
			return judgment{effect: result.Lucky, shown: p.changed, reason: otherTiming}
		case e.leavesOutage(p):
			counted, tested, failures = counted+1, tested+1, append(failures, p.changed)
		case p.changed.isChecked:
			counted++
			if e.isTest(p) {
				tested++
				left = max(left, p.changed.findings.Total())
			}
			e.addOtherHarm(&j, p.changed)
		}
	}

	toCome := e.timings - len(e.others)
	switch {
	case 4*len(failures) > tested+toCome:
		return judgment{effect: result.Lucky, shown: failures[0], reason: otherTiming}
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

	// The script has no outage left, but another timing has.
	if before := e.own.unchanged.findings.Total(); e.isAboutOutages() && before > 0 && j.gain.After == 0 && left > 0 && j.warning == "" {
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

// isTest reports whether a timing has anything for the change to cure.
func (e *evidence) isTest(p pair) bool {
	isShortened := p.unchanged.has(outage) && isClearlyShorter(p.changed.outages.Total(), p.unchanged.outages.Total())
	return e.repeatsKind(p.unchanged) || e.hasOutage(p.unchanged) || isShortened
}

// repeatsKind reports whether a run has any amount of a kind of harm that the user's run has, outages aside.
func (e *evidence) repeatsKind(run *ending) bool {
	harms := slices.Concat(run.harmFor(e.concern()), run.hidden)
	return slices.ContainsFunc(e.own.unchanged.harmFor(e.concern()), func(h harm) bool { return h.kind != outage && h.isAmong(harms) })
}

// hasOutage reports whether the concern is an outage, and a run has at least half of it.
func (e *evidence) hasOutage(run *ending) bool {
	original := e.own.unchanged
	return e.concern() == downtime && original.has(outage) && (run.stall != "" || 2*run.outages.Total() >= original.outages.Total())
}

// leavesOutage reports whether the user's outage is in one of two runs, and the change does not shorten it.
func (e *evidence) leavesOutage(p pair) bool {
	_, isShorter := e.gain(p.unchanged.outages, p.changed.outages)
	return (e.hasOutage(p.unchanged) || e.hasOutage(p.changed)) && !isShorter
}

// lessensDamage reports whether the change loses a third fewer writes, also in proportion to those that it keeps, or shortens
// a long outage by a third and loses no more.
func (e *evidence) lessensDamage() bool {
	before, after := e.own.unchanged, e.own.changed
	isShorter := before.has(outage) && isClearlyShorter(after.outages.Total(), before.outages.Total())
	losesLess := before.lost > 0 && 3*after.lost <= 2*before.lost && 3*after.lost*before.kept <= 2*before.lost*after.kept
	return losesLess || isShorter && (after.lost <= before.lost || e.risksWrites)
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
	a, b := before.findings.Total(), after.findings.Total()
	hasOtherOutage := e.concern() == downtime && (isNoticeablyLonger(a, b) || isNoticeablyLonger(b, a))
	return slices.Equal(after.harmFor(e.concern()), before.harmFor(e.concern())) && !hasOtherOutage
}

func (e *evidence) addOtherHarm(j *judgment, run *ending) {
	for _, h := range run.harmFor(e.concern()) {
		if !h.isAmong(j.otherHarm) && !h.isAmong(e.own.unchanged.breaches) {
			j.otherHarm = append(j.otherHarm, h)
		}
	}
}
