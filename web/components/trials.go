package components

import (
	"strconv"

	"github.com/vugu/vugu"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/page"
	"parley/web/search"
	"parley/web/texts"
	"parley/web/view"
)

// Outages shows why clients waited after a fault, in two runs. A trial repeats both runs with another seed.
type Outages struct {
	*page.Page
	Shown  bool // there was a fault
	Bars   []OutageBar
	Phases []PhaseRow

	Plots                       []PlotView // empty if no seeds were tried
	Running                     bool
	StartLabel, ProgressText    string
	FinishedTrials, TotalTrials int
	AxisMin, AxisMax            string // the times at the edges of the plots
	RulesOffText                string
	PickedTrial                 int
	PickedText, OpenLabel       string
}

// OutageBar is the outage of one side, drawn as a bar with one segment for each phase.
type OutageBar struct {
	Title, Total string
	Segments     []PhaseSegment
}

// PhaseSegment is a segment of a bar. X and Width are percentages of the whole width.
type PhaseSegment struct{ Kind, X, Width string }

// PhaseRow names a phase, with its duration on both sides.
type PhaseRow struct{ Kind, Name, Description, FirstDuration, SecondDuration string }

// PlotView shows the distribution of the outages of one side.
type PlotView struct {
	view.Plot
	Title, Description, DotsPath, ViewBox string
	PickedDots                            []view.Dot // the dot that is picked, if the plot has it
}

// outagePhases name the phases of an outage. Their texts have the keys outage.NAME.
var outagePhases = [...]string{"notice", "elect", "find", "commit"}

func newOutages(p *page.Page, titles [2]string, first, second *view.Metrics) Outages {
	c := Outages{Page: p, Shown: first.FaultAt >= 0 && second.FaultAt >= 0, RulesOffText: describeRulesOff(p.Player)}
	outages := [2]view.Outage{first.LastOutage(), second.LastOutage()}
	longest := max(outages[0].Total(), outages[1].Total(), 1)
	for i, phase := range outagePhases {
		if outages[0].Parts[i]+outages[1].Parts[i] == 0 {
			continue
		}
		c.Phases = append(c.Phases, PhaseRow{
			Kind: phase, Name: texts.Get("outage." + phase), Description: texts.Get("outage." + phase + ".says"),
			FirstDuration: formatPhaseDuration(outages[0].Parts[i]), SecondDuration: formatPhaseDuration(outages[1].Parts[i]),
		})
	}
	for side := range outages {
		o := &outages[side]
		bar := OutageBar{Title: titles[side], Total: texts.Get("outage.open")}
		if o.Served {
			bar.Total = formatSpan(o.Total())
		}
		var offset consensus.Duration
		for i, d := range o.Parts {
			if d > 0 {
				bar.Segments = append(bar.Segments, PhaseSegment{
					Kind: outagePhases[i],
					X:    formatPercent(float64(offset) / float64(longest)), Width: formatPercent(float64(d) / float64(longest)),
				})
			}
			offset += d
		}
		c.Bars = append(c.Bars, bar)
	}
	c.addTrials(p.Trials.Results(), titles)
	return c
}

// formatPhaseDuration formats the duration of a phase, which is 0 if the phase did not occur.
func formatPhaseDuration(d consensus.Duration) string {
	if d == 0 {
		return texts.Get("metric.none")
	}
	return formatSpan(d)
}

// addTrials adds the progress of the trials, and a plot of the results for each side.
func (c *Outages) addTrials(results *search.TrialResults, titles [2]string) {
	c.Running, c.FinishedTrials, c.TotalTrials = results.Running, results.SeedsDone(), search.SeedsMax
	total := strconv.Itoa(c.TotalTrials)
	switch {
	case c.Running:
		c.ProgressText = texts.Get("trials.progress", "n", strconv.Itoa(c.FinishedTrials), "all", total)
	case c.FinishedTrials == 0:
		c.StartLabel = texts.Get("trials.run", "all", total)
	case c.FinishedTrials < c.TotalTrials:
		c.StartLabel = texts.Get("trials.go-on", "n", strconv.Itoa(c.FinishedTrials))
	}
	if c.FinishedTrials == 0 {
		return
	}
	bySide := [2][]view.Outage{results.Outages(0)[:c.FinishedTrials], results.Outages(1)[:c.FinishedTrials]}
	shortest, longest := outageRange(bySide)
	c.AxisMin, c.AxisMax, c.PickedTrial = formatSpan(max(0, shortest)), formatSpan(longest), min(results.PickedIndex, c.FinishedTrials-1)
	for side, outages := range bySide {
		plot := PlotView{
			Plot: view.NewPlot(outages, shortest, longest), Title: titles[side],
			ViewBox: "0 0 " + strconv.Itoa(view.PlotWidth) + " " + strconv.Itoa(view.PlotHeight),
		}
		plot.Description = texts.Get("trials.none", "side", plot.Title)
		if plot.MedianTime >= 0 {
			plot.Description = texts.Get("trials.spread", "side", plot.Title,
				"median", formatSpan(plot.MedianTime), "low", formatSpan(plot.LowTime), "high", formatSpan(plot.HighTime))
		}
		if plot.UnservedRuns > 0 && plot.MedianTime >= 0 {
			plot.Description = texts.Join(plot.Description, texts.Count("trials.missing", plot.UnservedRuns))
		}
		var dots []byte // an SVG path: a line of length 0 with round ends looks like a dot
		for i, d := range plot.Plot.Dots {
			if d.Y > 0 {
				dots = append(dots, "M"+strconv.Itoa(d.X)+" "+strconv.Itoa(d.Y)+"h0"...)
			}
			if d.Y > 0 && i == c.PickedTrial {
				plot.PickedDots = []view.Dot{d}
			}
		}
		plot.DotsPath = string(dots)
		c.Plots = append(c.Plots, plot)
	}
	seed := strconv.Itoa(c.PickedTrial + 1)
	c.PickedText = texts.Get("trials.seed", "seed", seed,
		"one", formatClientWait(results.Runs[0][c.PickedTrial]), "other", formatClientWait(results.Runs[1][c.PickedTrial]))
	c.OpenLabel = texts.Get("trials.open", "seed", seed)
}

// outageRange returns the shortest and the longest outage that has ended. shortest is -1 if none has ended.
func outageRange(bySide [2][]view.Outage) (shortest, longest consensus.Duration) {
	shortest = -1
	for _, outages := range bySide {
		for i := range outages {
			if outages[i].Served {
				wait := outages[i].Total()
				longest = max(longest, wait)
				if shortest < 0 || wait < shortest {
					shortest = wait
				}
			}
		}
	}
	return shortest, longest
}

// formatClientWait formats how long clients waited in a trial. They may never have been served.
func formatClientWait(trial frame.Tried) string {
	if trial.UntilAnswer < 0 {
		return texts.Get("metric.none")
	}
	return formatSpan(trial.UntilAnswer)
}

// OpenDot opens the run whose dot was clicked.
func (c *Outages) OpenDot(plot *PlotView, event vugu.DOMEvent) {
	if width := event.PropFloat64("target", "clientWidth"); width > 0 {
		scale := view.PlotWidth / width
		c.Page.OpenTrial(plot.Nearest(event.PropFloat64("offsetX")*scale, event.PropFloat64("offsetY")*scale))
	}
}

// PickTrial selects the seed that the slider points to.
func (c *Outages) PickTrial(value string) {
	if i, err := strconv.Atoi(value); err == nil {
		c.Page.Trials.Pick(i - 1) // seeds begin at 1
	}
}
