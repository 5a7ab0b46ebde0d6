// Package plot shows the results of a sweep: as a picture in SVG, as a table, and as advice in words. The page, the
// command line and the pre-rendered pictures of the site all use it.
//
// Where to look:
//
//	sample.go  the statistics of one cell
//	svg.go     the parts of each picture: title, legend, panels and caption
//	kinds.go   the four kinds of plots
//	scale.go   axes, and numbers as text
//	table.go   the numbers of a picture as a table
//	advice.go  advice for operators; form.go: the inputs and the advice as HTML
package plot

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus/lab/sweep"
	"parley/internal/sorting"
)

// runValue is the value of a measure in one run.
type runValue struct {
	value float64 // in the measure's unit; infinite if the measured event never happened (sweep.Never)
	run   int
}

// sample holds the values of one measure in the finished runs of a cell, in ascending order. A cell is one combination
// of the settings that a sweep varies.
type sample []runValue

// sampleOf returns the sample of a measure in a cell. It is empty if no run of the cell has finished.
func sampleOf(r sweep.Results, cell, measure int) (s sample) {
	for seed := 1; seed <= r.Seeds; seed++ {
		run := r.RunNumber(cell, seed)
		if v := r.Value(run, measure); v != sweep.Missing {
			s = append(s, runValue{inUnits(v), run})
		}
	}
	sorting.Func(s, func(a, b runValue) int { return cmp.Or(cmp.Compare(a.value, b.value), a.run-b.run) })
	return s
}

// inUnits converts a fixed-point value of a sweep to its unit. sweep.Never becomes infinity.
func inUnits(v int64) float64 {
	if v == sweep.Never {
		return math.Inf(1)
	}
	return float64(v) / sweep.One
}

// percentile returns the run at a percentile. It does not interpolate, so each point of a plot is a real run.
func (s sample) percentile(percent int) runValue { return s[sweep.Rank(len(s), percent)] }

// mean returns the arithmetic mean. It is infinite if any value is infinite.
func (s sample) mean() float64 {
	sum := 0.0
	for _, p := range s {
		sum += p.value
	}
	return sum / float64(len(s))
}

// nearest returns the run whose value is nearest to v.
func (s sample) nearest(v float64) runValue {
	return slices.MinFunc(s, func(a, b runValue) int { return cmp.Compare(math.Abs(a.value-v), math.Abs(b.value-v)) })
}

// z95 is the number of standard deviations that hold 95% of a normal distribution.
const z95 = 1.96

// meanInterval returns the 95% confidence interval of the mean. It uses Wilson's interval if each run is 0% or 100%.
func (s sample) meanInterval(unit string) (low, high float64) {
	n, mean := float64(len(s)), s.mean()
	if unit == "%" && !slices.ContainsFunc(s, func(p runValue) bool { return p.value != 0 && p.value != 100 }) {
		low, high = shareInterval(mean/100, n)
		return 100 * low, 100 * high
	}
	if math.IsInf(mean, 0) {
		return mean, mean
	}
	var sumOfSquares float64
	for _, p := range s {
		sumOfSquares += (p.value - mean) * (p.value - mean)
	}
	margin := z95 * math.Sqrt(sumOfSquares/max(n-1, 1)/n)
	high = mean + margin
	if unit == "%" {
		high = min(high, 100)
	}
	return max(mean-margin, 0), high
}

// shareInterval returns Wilson's 95% confidence interval for a share of n runs. It also works for shares of 0 and 1.
func shareInterval(share, n float64) (low, high float64) {
	middle := share + z95*z95/(2*n)
	margin := z95 * math.Sqrt(share*(1-share)/n+z95*z95/(4*n*n))
	high = (middle + margin) / (1 + z95*z95/n)
	if share == 0 { // rounding would not give exactly 0
		return 0, high
	}
	return (middle - margin) / (1 + z95*z95/n), high
}

// medianInterval returns the 95% confidence interval of the median. It assumes nothing about the distribution.
func (s sample) medianInterval() (low, high float64) {
	n := float64(len(s))
	rank := max(int((n-z95*math.Sqrt(n))/2)-1, 0)
	return s[rank].value, s[len(s)-1-rank].value
}

// shareAboveZero returns the share of runs whose value is not 0.
func (s sample) shareAboveZero() float64 {
	count := 0.0
	for _, p := range s {
		if p.value != 0 {
			count++
		}
	}
	return count / float64(len(s))
}

// largestFinite returns the largest value that is not infinite, or 0.
func (s sample) largestFinite() (v float64) {
	for _, p := range s {
		if !math.IsInf(p.value, 0) {
			v = p.value
		}
	}
	return v
}
