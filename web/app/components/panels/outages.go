package panels

import (
	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/web/app/components/widget"
	"parley/web/app/workspace"
	"parley/web/render/text/metrics"
	"parley/web/texts"
)

// Outages shows why clients waited after a fault, in two runs.
type Outages struct {
	*workspace.Workspace
	Shown        bool // there was a fault, and it hit both sides alike
	Bars         []OutageBar
	Phases       []PhaseRow
	RulesOffText string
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

// outagePhases name the phases of an outage. Their texts have the keys outage.NAME.
var outagePhases = [...]string{"notice", "elect", "idle", "find", "commit"}

func newOutages(w *workspace.Workspace, titles [2]string, first, second *metrics.Metrics) Outages {
	hasFault := first.FaultAt >= 0 && second.FaultAt >= 0
	c := Outages{Workspace: w, Shown: hasFault && metrics.IsHitAlike(first, second), RulesOffText: describeRulesOff(w.Player)}
	firstPhases, firstTotal := first.Phases()
	secondPhases, secondTotal := second.Phases()
	for i, phase := range outagePhases {
		if firstPhases[i]+secondPhases[i] == 0 {
			continue
		}
		c.Phases = append(c.Phases, PhaseRow{
			Kind: phase, Name: texts.Get("outage." + phase), Description: texts.Get("outage." + phase + ".says"),
			FirstDuration: formatPhaseDuration(firstPhases[i]), SecondDuration: formatPhaseDuration(secondPhases[i]),
		})
	}
	longest := max(firstTotal, secondTotal, 1)
	c.Bars = []OutageBar{newOutageBar(titles[0], first.Failover, longest), newOutageBar(titles[1], second.Failover, longest)}
	return c
}

// newOutageBar returns the bar of a failover. One that lasts as long as fullWidth fills the whole width.
func newOutageBar(title string, f availability.Failover, fullWidth consensus.Duration) OutageBar {
	bar := OutageBar{Title: title, Total: texts.Get("outage.open")}
	if f.ServedAfter >= 0 {
		bar.Total = widget.FormatRoundedDuration(f.ServedAfter)
	}
	percentOf := func(d consensus.Duration) string { return formatPercent(float64(d) / float64(fullWidth)) }
	var offset consensus.Duration
	phases, _ := f.Phases()
	for i, d := range phases {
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
	return widget.FormatRoundedDuration(d)
}
