package plot

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus/sweep"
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
func Advice(r sweep.Results) []string {
	a, exists := advisers[r.Advice]
	if !exists || !a.fits(findings{r}) {
		return nil
	}
	for c := range r.Cells {
		if len(sampleOf(r, c, 0)) == 0 {
			return nil
		}
	}
	return a.advise(findings{r})
}

// fits reports whether a sweep has the measures and inputs that the adviser needs.
func (a *adviser) fits(f findings) bool {
	for m, name := range a.measures {
		if m >= len(f.Measures) || f.Measures[m].Name != name {
			return false
		}
	}
	return !slices.ContainsFunc(a.inputs, func(name string) bool { return f.input(name) < 0 })
}

// findings wraps the results of a sweep with the accessors that advisers need.
type findings struct{ sweep.Results }

// sample returns the sample of a measure in one cell. The cell is given by its indexes on the two axes.
func (f findings) sample(firstIndex, secondIndex, measure int) sample {
	return sampleOf(f.Results, firstIndex*len(f.Axes[1].Values)+secondIndex, measure)
}

// input returns the value of an input, or -1.
func (f findings) input(name string) float64 {
	for _, in := range f.Inputs {
		if in.Name == name {
			return inUnits(in.Value.Value)
		}
	}
	return -1
}

// valueLabel returns a value of an axis in words.
func (f findings) valueLabel(axis, value int) string {
	return formatSetting(f.Axes[axis].Values[value])
}

// medianText returns the median of a sample of durations as text.
func (s sample) medianText() string { return formatValue(s.percentile(50).value, "ms") }

// adviseTimeout chooses among the timeouts of the first axis. A timeout is acceptable if it keeps a healthy leader, causes
// few enough elections when disks hang, and is at least five round trips long. The acceptable timeout that replaces a
// crashed leader soonest is the best.
func adviseTimeout(f findings) []string {
	const crash, hang, calm = 0, 1, 2  // the cases on the second axis
	const leaderless, elections = 0, 1 // the measures
	const roundTripsMin = 5
	if len(f.Axes[1].Values) <= calm {
		return nil
	}
	timeoutMs := func(timeout int) float64 {
		n, _ := sweep.ParseNumber(f.Axes[0].Values[timeout]) // a word counts as 0, which is too short
		return inUnits(n.Value)
	}
	electionsPerDay := func(timeout int) float64 {
		return f.input("hangs") * f.sample(timeout, hang, elections).shareAboveZero()
	}
	leaderlessP95 := func(timeout int) float64 { return f.sample(timeout, crash, leaderless).percentile(95).value }
	objection := func(timeout int) string { // "" if the timeout is acceptable
		switch name := f.valueLabel(0, timeout); {
		case math.IsInf(leaderlessP95(timeout), 0):
			return say("With {timeout}, elections do not end: votes need too long on this network.", "timeout", name)
		case f.sample(timeout, calm, elections).shareAboveZero() > 0,
			f.sample(timeout, calm, leaderless).shareAboveZero() > 0:
			return say("With {timeout}, the network alone makes followers depose a healthy leader.", "timeout", name)
		case electionsPerDay(timeout) > f.input("allowed"):
			return say("With {timeout}, hanging disks would cause about {n} needless elections a day.",
				"timeout", name, "n", formatValue(electionsPerDay(timeout), ""))
		case timeoutMs(timeout) < roundTripsMin*f.input("rtt"):
			return say("{timeout} is less than five round trips. It works in these runs, but leaves no margin for a real network; Ongaro's dissertation advises five to ten.",
				"timeout", name)
		}
		return ""
	}
	best, last := -1, len(f.Axes[0].Values)-1
	for timeout := range last + 1 {
		if objection(timeout) == "" && (best < 0 || leaderlessP95(timeout) < leaderlessP95(best)) {
			best = timeout
		}
	}
	if best < 0 {
		return []string{say("None of these timeouts is long enough."), objection(last)}
	}
	whyNotShorter := say("It is the shortest timeout that was tried.")
	if best > 0 {
		if whyNotShorter = objection(best - 1); whyNotShorter == "" {
			whyNotShorter = say("With {timeout}, votes split so often that a new leader comes later.", "timeout", f.valueLabel(0, best-1))
		}
	}
	crashes, hangs := f.sample(best, crash, leaderless), f.sample(best, hang, elections)
	low, high := crashes.medianInterval()
	_, hangShareMax := shareInterval(hangs.shareAboveZero(), float64(len(hangs)))
	return []string{
		say("Use an election timeout of {timeout} to {twice}, and a heartbeat every {tenth}.",
			"timeout", f.valueLabel(0, best), "twice", formatValue(2*timeoutMs(best), "ms"), "tenth", formatValue(timeoutMs(best)/10, "ms")),
		texts.Join(say("After a crash, the cluster then has no leader for a median of {median}; in 19 of 20 crashes for at most {slowest}.",
			"median", crashes.medianText(), "slowest", formatValue(leaderlessP95(best), "ms")),
			texts.Join(say("Why not shorter?"), whyNotShorter)),
		say("How sure: each case had {runs} runs. With 95% confidence, that median is {interval}, and hanging disks cause at most {most} needless elections a day (measured: {n}).",
			"runs", strconv.Itoa(len(crashes)), "interval", formatInterval(low, high, "ms"),
			"most", formatValue(hangShareMax*f.input("hangs"), ""), "n", formatValue(electionsPerDay(best), "")),
	}
}

// adviseRegions reports which clusters survive the loss of a region. The first axis has the number of nodes, and the
// second has the number of regions.
func adviseRegions(f findings) []string {
	const commit, progress = 0, 1 // the measures
	paragraphs := []string{say("None of these clusters survives the loss of its largest region.")}
	foundSurvivor := false
	for regions := range f.Axes[1].Values {
		paragraph := ""
		for nodes := range f.Axes[0].Values {
			commits := f.sample(nodes, regions, commit)
			args := []string{
				"nodes", f.valueLabel(0, nodes), "regions", f.valueLabel(1, regions),
				"median", commits.medianText(), "slowest", formatValue(commits.percentile(95).value, "ms"),
			}
			if f.sample(nodes, regions, progress).shareAboveZero() < 1 {
				paragraph = texts.Join(paragraph, say("{nodes} nodes in {regions} regions commit in {median} (95th percentile: {slowest}), but stop when the largest region is lost.", args...))
				continue
			}
			paragraph = texts.Join(paragraph, say("{nodes} nodes in {regions} regions commit in {median} (95th percentile: {slowest}), and survive that loss.", args...))
			if !foundSurvivor {
				paragraphs[0], foundSurvivor = say("The smallest cluster that survives the loss of a region has {nodes} nodes in {regions} regions. A commit takes {median}.", args...), true
			}
		}
		paragraphs = append(paragraphs, paragraph)
	}
	runs := len(f.sample(0, 0, commit))
	survivalShareMin, _ := shareInterval(1, float64(runs))
	return append(paragraphs, say("How sure: each case had {runs} runs. A cluster survives if it did so in all of them. With 95% confidence, it then survives at least {share} of such losses.",
		"runs", strconv.Itoa(runs), "share", formatValue(100*survivalShareMin, "%")))
}

// adviseMechanisms compares runs without PreVote and CheckQuorum (the first value of the first axis) and runs with both
// (its last value), under each fault of the second axis.
func adviseMechanisms(f findings) []string {
	const outageMeasure = 0
	last := len(f.Axes[0].Values) - 1
	paragraphs := []string{""} // the summary is filled in at the end
	var better, worse int
	for fault := range f.Axes[1].Values {
		without, with := f.sample(0, fault, outageMeasure), f.sample(last, fault, outageMeasure)
		withoutLow, withoutHigh := without.medianInterval()
		withLow, withHigh := with.medianInterval()
		verdict := "These runs show no clear difference."
		switch {
		case withHigh < withoutLow:
			verdict, better = "They help.", better+1
		case withLow > withoutHigh:
			verdict, worse = "They do harm.", worse+1
		}
		describeOutage := func(s sample) string {
			if math.IsInf(s.percentile(50).value, 0) {
				return say("the outage does not end")
			}
			return say("clients wait {median}", "median", s.medianText())
		}
		paragraphs = append(paragraphs, texts.Join(say("{fault}. With neither, {without}. With both, {with}.",
			"fault", f.valueLabel(1, fault), "without", describeOutage(without), "with", describeOutage(with)), say(verdict)))
	}
	paragraphs[0] = say("In your network, PreVote and CheckQuorum together shorten the outage in {better} of {n} cases, and lengthen it in {worse}.",
		"better", strconv.Itoa(better), "worse", strconv.Itoa(worse), "n", strconv.Itoa(len(f.Axes[1].Values)))
	return append(paragraphs, say("How sure: each case had {runs} runs. A difference counts if the 95% confidence intervals of the medians do not overlap.",
		"runs", strconv.Itoa(len(f.sample(0, 0, outageMeasure)))))
}
