package components

import (
	"strconv"

	"github.com/vugu/vugu"

	"parley/consensus"
	"parley/internal/frame"
	"parley/web/app/page"
	"parley/web/app/search"
	"parley/web/render/view"
	"parley/web/texts"
)

// Outages shows why clients waited after a fault, in two runs. It can repeat both runs with other seeds.
type Outages struct {
	*page.Page
	Shown  bool // there was a fault
	Bars   []OutageBar
	Phases []PhaseRow

	Plots                     []PlotView // empty if no seeds were tried
	Running                   bool
	StartLabel, ProgressText  string
	FinishedSeeds, TotalSeeds int
	AxisMin, AxisMax          string // the times at the edges of the plots
	RulesOffText              string
	PickedIndex               int
	PickedText, OpenLabel     string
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
		c.Bars = append(c.Bars, newOutageBar(titles[side], &outages[side], longest))
	}
	results := p.Failovers.Results()
	c.fillProgress(results)
	if c.FinishedSeeds > 0 {
		c.fillPickedSeed(results)
		c.addPlots(results, titles)
	}
	return c
}

// newOutageBar returns the bar of an outage. An outage that lasts as long as fullWidth fills the whole width.
func newOutageBar(title string, o *view.Outage, fullWidth consensus.Duration) OutageBar {
	bar := OutageBar{Title: title, Total: texts.Get("outage.open")}
	if o.Served {
		bar.Total = formatRoundedDuration(o.Total())
	}
	percentOf := func(d consensus.Duration) string { return formatPercent(float64(d) / float64(fullWidth)) }
	var offset consensus.Duration
	for i, d := range o.Parts {
		if d > 0 {
			bar.Segments = append(bar.Segments, PhaseSegment{Kind: outagePhases[i], X: percentOf(offset), Width: percentOf(d)})
		}
		offset += d
	}
	return bar
}

// formatPhaseDuration formats the duration of a phase, which is 0 if the phase did not occur.
func formatPhaseDuration(d consensus.Duration) string {
	if d == 0 {
		return texts.Get("metric.none")
	}
	return formatRoundedDuration(d)
}

// fillProgress describes how far the measurements are, and labels the button that starts or continues them.
func (c *Outages) fillProgress(results *search.FailoverResults) {
	c.Running, c.FinishedSeeds, c.TotalSeeds = results.Running, results.SeedsDone(), search.SeedsMax
	total := strconv.Itoa(c.TotalSeeds)
	switch {
	case c.Running:
		c.ProgressText = texts.Get("trials.progress", "n", strconv.Itoa(c.FinishedSeeds), "all", total)
	case c.FinishedSeeds == 0:
		c.StartLabel = texts.Get("trials.run", "all", total)
	case c.FinishedSeeds < c.TotalSeeds:
		c.StartLabel = texts.Get("trials.go-on", "n", strconv.Itoa(c.FinishedSeeds))
	}
}

// fillPickedSeed describes the seed that the slider points to, and offers to open it.
func (c *Outages) fillPickedSeed(results *search.FailoverResults) {
	c.PickedIndex = min(results.PickedIndex, c.FinishedSeeds-1)
	seed := strconv.Itoa(c.PickedIndex + 1)
	c.PickedText = texts.Get("trials.seed", "seed", seed,
		"one", formatClientWait(results.Runs[0][c.PickedIndex]), "other", formatClientWait(results.Runs[1][c.PickedIndex]))
	c.OpenLabel = texts.Get("trials.open", "seed", seed)
}

// addPlots adds a plot of the finished seeds for each side. Both plots have the same axis.
func (c *Outages) addPlots(results *search.FailoverResults, titles [2]string) {
	bySide := [2][]view.Outage{results.Outages(0)[:c.FinishedSeeds], results.Outages(1)[:c.FinishedSeeds]}
	shortest, longest := outageRange(bySide)
	c.AxisMin, c.AxisMax = formatRoundedDuration(max(0, shortest)), formatRoundedDuration(longest)
	for side, outages := range bySide {
		plot := PlotView{
			Plot: view.NewPlot(outages, shortest, longest), Title: titles[side],
			ViewBox: "0 0 " + strconv.Itoa(view.PlotWidth) + " " + strconv.Itoa(view.PlotHeight),
		}
		plot.Description = plot.describeSpread()
		plot.drawDots(c.PickedIndex)
		c.Plots = append(c.Plots, plot)
	}
}

// describeSpread describes the distribution of the outages in words.
func (v *PlotView) describeSpread() string {
	if v.MedianTime < 0 {
		return texts.Get("trials.none", "side", v.Title)
	}
	text := texts.Get("trials.spread", "side", v.Title,
		"median", formatRoundedDuration(v.MedianTime), "low", formatRoundedDuration(v.LowTime),
		"high", formatRoundedDuration(v.HighTime))
	if v.UnservedRuns > 0 {
		return texts.Join(text, texts.Count("trials.missing", v.UnservedRuns))
	}
	return text
}

// drawDots sets DotsPath and PickedDots.
func (v *PlotView) drawDots(pickedIndex int) {
	var path []byte // of SVG: a line of length 0 with round ends looks like a dot
	for i, d := range v.Plot.Dots {
		if d.Y <= 0 { // the seed has no dot
			continue
		}
		path = append(path, "M"+strconv.Itoa(d.X)+" "+strconv.Itoa(d.Y)+"h0"...)
		if i == pickedIndex {
			v.PickedDots = []view.Dot{d}
		}
	}
	v.DotsPath = string(path)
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

// formatClientWait formats how long clients waited in a measured run. They may never have been served.
func formatClientWait(failover frame.Failover) string {
	if failover.UntilResponse < 0 {
		return texts.Get("metric.none")
	}
	return formatRoundedDuration(failover.UntilResponse)
}

// OpenDot opens the run whose dot was clicked.
func (c *Outages) OpenDot(plot *PlotView, event vugu.DOMEvent) {
	if width := event.PropFloat64("target", "clientWidth"); width > 0 {
		scale := view.PlotWidth / width
		c.Page.OpenFailover(plot.Nearest(event.PropFloat64("offsetX")*scale, event.PropFloat64("offsetY")*scale))
	}
}
