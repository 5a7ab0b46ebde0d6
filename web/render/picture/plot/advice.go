package plot

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus/lab/sweep"
	"parley/web/texts"
)

// adviser turns the results of one kind of sweep into advice.
type adviser struct {
	measures []string // the names of the first measures that the sweep must have, in this order
	inputs   []string // the names of the inputs that the sweep must have
	advise   func(findings) []string
}

// advisers holds all advisers. The line "advice" of a sweep names one of them.
var advisers = map[string]adviser{
	"timeout": {
		measures: []string{"leaderless", "elections"}, inputs: []string{"rtt", "hangs", "allowed"}, advise: adviseTimeout,
	},
	"regions":    {measures: []string{"commit", "progress"}, advise: adviseRegions},
	"mechanisms": {measures: []string{"outage"}, advise: adviseMechanisms},
}

// Advice returns the advice of a sweep in paragraphs. The first paragraph is the summary. It returns nil if the sweep
// names no adviser that fits it, or if some cell has no run yet.
func Advice(lang *texts.Language, r sweep.Results) []string {
	a, exists := advisers[r.Advice]
	if !exists || !a.fits(findings{r, lang}) {
		return nil
	}
	for c := range r.Cells {
		if len(sampleOf(r, c, 0)) == 0 {
			return nil
		}
	}
	return a.advise(findings{r, lang})
}

// fits reports whether a sweep has the measures and inputs that the adviser needs.
func (a *adviser) fits(f findings) bool {
	for m, name := range a.measures {
		if m >= len(f.Measures) || f.Measures[m].Name != name {
			return false
		}
	}
	return !slices.ContainsFunc(a.inputs, func(name string) bool { return f.inputValue(name) < 0 })
}

// findings wraps the results of a sweep with the accessors that advisers need.
type findings struct {
	sweep.Results
	lang *texts.Language
}

// sample returns the sample of a measure in one cell. The cell is given by its indexes on the two axes.
func (f findings) sample(firstIndex, secondIndex, measure int) sample {
	return sampleOf(f.Results, firstIndex*len(f.Axes[1].Values)+secondIndex, measure)
}

// inputValue returns the value of an input, or -1 if the sweep has no such input.
func (f findings) inputValue(name string) float64 {
	for _, in := range f.Inputs {
		if in.Name == name {
			return inUnits(in.Value.Value)
		}
	}
	return -1
}

// valueLabel returns a value of an axis in words.
func (f findings) valueLabel(axis, valueIndex int) string {
	return formatSetting(f.lang, f.Axes[axis].Values[valueIndex])
}

// medianText returns the median of a sample of durations as text.
func (s sample) medianText(lang *texts.Language) string {
	return formatValue(lang, s.percentile(50).value, "ms")
}

// timeoutFindings are the results of a sweep over election timeouts. Its methods take a timeout as an index on the
// first axis.
type timeoutFindings struct{ findings }

// The cases on the second axis of a sweep over timeouts.
const (
	caseCrash = iota // the leader crashes
	caseHang         // a disk hangs
	caseCalm         // nothing fails
)

// The measures of a sweep over timeouts.
const (
	measureLeaderless = iota
	measureElections
)

// adviseTimeout recommends the acceptable timeout that replaces a crashed leader soonest.
func adviseTimeout(results findings) []string {
	f := timeoutFindings{results}
	if len(f.Axes[1].Values) <= caseCalm {
		return nil
	}
	best := f.bestTimeout()
	if best < 0 {
		longest := len(f.Axes[0].Values) - 1
		return []string{results.lang.Say("None of these timeouts is long enough."), f.objection(longest)}
	}
	return []string{f.recommendation(best), f.justification(best), f.confidence(best)}
}

// recommendedColumn returns the index on the first axis that the advice recommends, or -1.
func recommendedColumn(f findings) int {
	if f.Advice != "timeout" || Advice(f.lang, f.Results) == nil {
		return -1
	}
	return timeoutFindings{f}.bestTimeout()
}

// bestTimeout returns the acceptable timeout with the lowest leaderlessP95, or -1 if none is acceptable.
func (f timeoutFindings) bestTimeout() int {
	best := -1
	for timeout := range f.Axes[0].Values {
		if f.objection(timeout) == "" && (best < 0 || f.leaderlessP95(timeout) < f.leaderlessP95(best)) {
			best = timeout
		}
	}
	return best
}

func (f timeoutFindings) timeoutMs(timeout int) float64 {
	n, _ := sweep.ParseNumber(f.Axes[0].Values[timeout]) // a value that is not a number counts as 0 ms
	return inUnits(n.Value)
}

// electionsPerDay returns how many needless elections hanging disks would cause.
func (f timeoutFindings) electionsPerDay(timeout int) float64 {
	return f.inputValue("hangs") * f.sample(timeout, caseHang, measureElections).shareAboveZero()
}

// leaderlessP95 returns the 95th percentile of the time without a leader after a crash, in ms.
func (f timeoutFindings) leaderlessP95(timeout int) float64 {
	return f.sample(timeout, caseCrash, measureLeaderless).percentile(95).value
}

// objection returns why a timeout is not acceptable, or "" if it is.
func (f timeoutFindings) objection(timeout int) string {
	const roundTripsMin = 5
	switch name := f.valueLabel(0, timeout); {
	case math.IsInf(f.leaderlessP95(timeout), 0):
		return f.lang.Say("With {timeout}, elections never finish: votes take too long on this network.", "timeout", name)
	case f.sample(timeout, caseCalm, measureElections).shareAboveZero() > 0,
		f.sample(timeout, caseCalm, measureLeaderless).shareAboveZero() > 0:
		return f.lang.Say("With {timeout}, the network alone makes followers depose a healthy leader.", "timeout", name)
	case f.electionsPerDay(timeout) > f.inputValue("allowed"):
		return f.lang.Say("With {timeout}, disk stalls would cause about {n} needless elections a day.",
			"timeout", name, "n", formatValue(f.lang, f.electionsPerDay(timeout), ""))
	case f.timeoutMs(timeout) < roundTripsMin*f.inputValue("rtt"):
		return f.lang.Say("{timeout} is less than five round trips. It works in these runs, but leaves no margin for a real network; Ongaro's dissertation advises five to ten.",
			"timeout", name)
	}
	return ""
}

// recommendation returns the paragraph that names the settings to use.
func (f timeoutFindings) recommendation(timeout int) string {
	timeoutMs := f.timeoutMs(timeout)
	return f.lang.Say("Use an election timeout of {timeout} to {twice}, and a heartbeat every {tenth}.",
		"timeout", f.valueLabel(0, timeout), "twice", formatValue(f.lang, 2*timeoutMs, "ms"),
		"tenth", formatValue(f.lang, timeoutMs/10, "ms"))
}

// justification returns the paragraph about what the best timeout achieves, and why a shorter one is worse.
func (f timeoutFindings) justification(best int) string {
	crashes := f.sample(best, caseCrash, measureLeaderless)
	effect := f.lang.Say("After a crash, the cluster is then leaderless for a median of {median} (95th percentile: {slowest}).",
		"median", crashes.medianText(f.lang), "slowest", formatValue(f.lang, f.leaderlessP95(best), "ms"))
	return f.lang.Join(effect, f.lang.Join(f.lang.Say("Why not shorter?"), f.whyNotShorter(best)))
}

func (f timeoutFindings) whyNotShorter(best int) string {
	if best == 0 {
		return f.lang.Say("It is the shortest timeout we tried.")
	}
	if objection := f.objection(best - 1); objection != "" {
		return objection
	}
	return f.lang.Say("With {timeout}, split votes are so frequent that electing a leader takes longer.", "timeout", f.valueLabel(0, best-1))
}

// confidence returns the paragraph about how certain the numbers for a timeout are.
func (f timeoutFindings) confidence(timeout int) string {
	crashes := f.sample(timeout, caseCrash, measureLeaderless)
	hangs := f.sample(timeout, caseHang, measureElections)
	low, high := crashes.medianInterval()
	_, hangShareMax := shareInterval(hangs.shareAboveZero(), float64(len(hangs)))
	return f.lang.Say("Based on {runs} runs per case. With 95% confidence, that median is {interval}, and disk stalls cause at most {most} needless elections a day (measured: {n}).",
		"runs", strconv.Itoa(len(crashes)), "interval", formatInterval(f.lang, low, high, "ms"),
		"most", formatValue(f.lang, hangShareMax*f.inputValue("hangs"), ""), "n", formatValue(f.lang, f.electionsPerDay(timeout), ""))
}

// adviseRegions reports which clusters survive the loss of a region. The first axis has the number of nodes, and the
// second has the number of regions.
func adviseRegions(f findings) []string {
	const commit, progress = 0, 1 // the measures
	paragraphs := []string{f.lang.Say("None of these clusters survives the loss of its largest region.")}
	foundSurvivor := false

	for regionsIndex := range f.Axes[1].Values {
		paragraph := ""
		for nodesIndex := range f.Axes[0].Values {
			commits := f.sample(nodesIndex, regionsIndex, commit)
			args := []string{
				"nodes", f.valueLabel(0, nodesIndex), "regions", f.valueLabel(1, regionsIndex),
				"median", commits.medianText(f.lang), "slowest", formatValue(f.lang, commits.percentile(95).value, "ms"),
			}

			stops := f.sample(nodesIndex, regionsIndex, progress).shareAboveZero() < 1
			sentence := "{nodes} nodes in {regions} regions commit in {median} (95th percentile: {slowest}), and survive that loss."
			if stops {
				sentence = "{nodes} nodes in {regions} regions commit in {median} (95th percentile: {slowest}), but stop when the largest region is lost."
			}
			paragraph = f.lang.Join(paragraph, f.lang.Say(sentence, args...))
			if !stops && !foundSurvivor {
				foundSurvivor = true
				paragraphs[0] = f.lang.Say("The smallest cluster that survives the loss of a region has {nodes} nodes in {regions} regions. A commit takes {median}.",
					args...)
			}
		}
		paragraphs = append(paragraphs, paragraph)
	}

	// Surviving every run does not prove that a cluster always survives, so the advice ends with what that many runs do show.
	runs := len(f.sample(0, 0, commit))
	survivalShareMin, _ := shareInterval(1, float64(runs))
	return append(paragraphs, f.lang.Say("Based on {runs} runs per case. A cluster counts as surviving if it survived all of them. With 95% confidence, it then survives at least {share} of such losses.",
		"runs", strconv.Itoa(runs), "share", formatValue(f.lang, 100*survivalShareMin, "%")))
}

// adviseMechanisms compares runs without PreVote and CheckQuorum (the first value of the first axis) and runs with both
// (its last value), under each fault of the second axis.
func adviseMechanisms(f findings) []string {
	const outageMeasure = 0
	bothIndex := len(f.Axes[0].Values) - 1
	paragraphs := []string{""} // the summary is filled in at the end
	var betterCount, worseCount int

	for fault := range f.Axes[1].Values {
		without := f.sample(0, fault, outageMeasure)
		with := f.sample(bothIndex, fault, outageMeasure)
		withoutLow, withoutHigh := without.medianInterval()
		withLow, withHigh := with.medianInterval()
		verdict := "These runs show no clear difference."
		switch {
		case withHigh < withoutLow:
			verdict = "They help."
			betterCount++
		case withLow > withoutHigh:
			verdict = "They hurt."
			worseCount++
		}
		paragraphs = append(paragraphs, f.lang.Join(f.lang.Say("{fault}. With neither, {without}. With both, {with}.",
			"fault", f.valueLabel(1, fault), "without", describeOutage(f.lang, without), "with", describeOutage(f.lang, with)),
			f.lang.Say(verdict)))
	}

	paragraphs[0] = f.lang.Say("In your network, PreVote and CheckQuorum together shorten the outage in {better} of {n} cases, and lengthen it in {worse}.",
		"better", strconv.Itoa(betterCount), "worse", strconv.Itoa(worseCount), "n", strconv.Itoa(len(f.Axes[1].Values)))
	return append(paragraphs, f.lang.Say("Based on {runs} runs per case. A difference counts if the 95% confidence intervals of the medians do not overlap.",
		"runs", strconv.Itoa(len(f.sample(0, 0, outageMeasure)))))
}

func describeOutage(lang *texts.Language, s sample) string {
	if math.IsInf(s.percentile(50).value, 0) {
		return lang.Say("the outage never ends")
	}
	return lang.Say("clients wait {median}", "median", s.medianText(lang))
}
