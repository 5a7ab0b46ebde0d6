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

// Outages shows why clients waited after a fault, in two runs, and how long they wait with other seeds.
type Outages struct {
	*page.Page
	Shown bool // there was a fault
	Bars  []BarOfParts
	Parts []PartRow

	Plots                 []PlotView // empty if no seeds were tried
	Running               bool
	StartLabel, Progress  string // the label of the button that starts the trials; their progress
	Done, Total           int
	Begin, End            string // the times at the edges of the plots
	RulesOff              string // says which rules are off in the trials
	Picked                int
	PickedText, OpenLabel string
}

// BarOfParts is the outage of one side, drawn as a bar with one part for each phase.
type BarOfParts struct {
	Title, Total string
	Parts        []PartView
}

// PartView is a part of a bar. X and Width are percentages of the whole width.
type PartView struct{ Kind, X, Width string }

// PartRow names a part, with its time on both sides.
type PartRow struct{ Kind, Name, Description, A, B string }

// PlotView shows the distribution of the outages of one side.
type PlotView struct {
	view.Plot
	Title, Description, Dots, Size string
	Chosen                         []view.Dot // the dot that is picked, if the plot has it
}

// outageParts name the phases of an outage. Their texts have the keys outage.NAME.
var outageParts = [...]string{"notice", "elect", "find", "commit"}

func newOutages(p *page.Page, titles [2]string, x, y *view.Metrics) Outages {
	c := Outages{Page: p, Shown: x.Fault >= 0 && y.Fault >= 0, RulesOff: rulesOff(p.Player)}
	both := [2]view.Outage{x.LastOutage(), y.LastOutage()}
	longest := max(both[0].Total(), both[1].Total(), 1)
	for i, part := range outageParts {
		if both[0].Parts[i]+both[1].Parts[i] == 0 {
			continue
		}
		c.Parts = append(c.Parts, PartRow{
			Kind: part, Name: texts.Get("outage." + part), Description: texts.Get("outage." + part + ".says"),
			A: partSpan(both[0].Parts[i]), B: partSpan(both[1].Parts[i]),
		})
	}
	for side := range both {
		o := &both[side]
		bar := BarOfParts{Title: titles[side], Total: texts.Get("outage.open")}
		if o.Served {
			bar.Total = formatSpan(o.Total())
		}
		var at consensus.Duration
		for i, d := range o.Parts {
			if d > 0 {
				bar.Parts = append(bar.Parts, PartView{
					Kind: outageParts[i], X: formatPercent(float64(at) / float64(longest)), Width: formatPercent(float64(d) / float64(longest)),
				})
			}
			at += d
		}
		c.Bars = append(c.Bars, bar)
	}
	c.addTrials(p.Trials.Results(), titles)
	return c
}

// partSpan formats the duration of a phase, which is 0 if the phase did not occur.
func partSpan(d consensus.Duration) string {
	if d == 0 {
		return texts.Get("metric.none")
	}
	return formatSpan(d)
}

// addTrials adds the progress of the trials, and a plot of the results for each side.
func (c *Outages) addTrials(t *search.TrialResults, titles [2]string) {
	c.Running, c.Done, c.Total = t.Running, t.Done(), search.SeedsMax
	total := strconv.Itoa(c.Total)
	switch {
	case c.Running:
		c.Progress = texts.Get("trials.progress", "n", strconv.Itoa(c.Done), "all", total)
	case c.Done == 0:
		c.StartLabel = texts.Get("trials.run", "all", total)
	case c.Done < c.Total:
		c.StartLabel = texts.Get("trials.go-on", "n", strconv.Itoa(c.Done))
	}
	if c.Done == 0 {
		return
	}
	both := [2][]view.Outage{t.Outages(0)[:c.Done], t.Outages(1)[:c.Done]}
	shortest, longest := consensus.Duration(-1), consensus.Duration(0)
	for _, all := range both {
		for i := range all {
			if all[i].Served {
				wait := all[i].Total()
				longest = max(longest, wait)
				if shortest < 0 || wait < shortest {
					shortest = wait
				}
			}
		}
	}
	c.Begin, c.End, c.Picked = formatSpan(max(0, shortest)), formatSpan(longest), min(t.Picked, c.Done-1)
	for side, all := range both {
		plot := PlotView{Plot: view.NewPlot(all, shortest, longest), Title: titles[side], Size: "0 0 " + strconv.Itoa(view.PlotWidth) + " " + strconv.Itoa(view.PlotHeight)}
		plot.Description = texts.Get("trials.none", "side", plot.Title)
		if plot.Mid >= 0 {
			plot.Description = texts.Get("trials.spread", "side", plot.Title, "median", formatSpan(plot.Mid), "low", formatSpan(plot.Low), "high", formatSpan(plot.High))
		}
		if plot.Missing > 0 && plot.Mid >= 0 {
			plot.Description = texts.Join(plot.Description, texts.Count("trials.missing", plot.Missing))
		}
		var dots []byte // an SVG path: a line of length 0 with round ends looks like a dot
		for i, d := range plot.Plot.Dots {
			if d.Y > 0 {
				dots = append(dots, "M"+strconv.Itoa(d.X)+" "+strconv.Itoa(d.Y)+"h0"...)
			}
			if d.Y > 0 && i == c.Picked {
				plot.Chosen = []view.Dot{d}
			}
		}
		plot.Dots = string(dots)
		c.Plots = append(c.Plots, plot)
	}
	seed := strconv.Itoa(c.Picked + 1)
	c.PickedText = texts.Get("trials.seed", "seed", seed, "one", servedAfter(t.Runs[0][c.Picked]), "other", servedAfter(t.Runs[1][c.Picked]))
	c.OpenLabel = texts.Get("trials.open", "seed", seed)
}

// servedAfter formats how long clients waited in a trial. They may never have been served.
func servedAfter(f frame.Tried) string {
	if f.Served < 0 {
		return texts.Get("metric.none")
	}
	return formatSpan(f.Served)
}

// OpenDot opens the run whose dot was clicked.
func (c *Outages) OpenDot(p *PlotView, event vugu.DOMEvent) {
	if wide := event.PropFloat64("target", "clientWidth"); wide > 0 {
		scale := view.PlotWidth / wide
		c.Page.OpenTrial(p.Nearest(event.PropFloat64("offsetX")*scale, event.PropFloat64("offsetY")*scale))
	}
}

// Pick selects the seed that the slider points to.
func (c *Outages) Pick(value string) {
	if i, err := strconv.Atoi(value); err == nil {
		c.Page.Trials.Pick(i - 1)
	}
}
