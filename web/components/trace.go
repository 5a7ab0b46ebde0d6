package components

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Trace is the panel about a trace from a file: where it comes from, the verdicts on it, and what it lacks.
type Trace struct {
	*page.Page
	Title, SourceText, Note string
	PartText                string // describes the part of a long trace that is shown; "" if all of it is shown
	PartStartStep           int    // where that part begins, from 0 to partSteps
	Checks                  []TraceCheck
	MissingData             []string
}

// TraceCheck is the verdict on one invariant.
type TraceCheck struct {
	State            string // "broken", "holds" or "unchecked"
	Verdict, Details string
	BrokenAt         consensus.Time
}

// partSteps is the number of positions of the slider that chooses where the shown part begins.
const partSteps = 1000

// SlidePart shows the part that begins at a position of the slider.
func (c *Trace) SlidePart(value string) {
	step, _ := strconv.Atoi(value)
	c.ShowPart(c.Side().Run.Source.Length / partSteps * consensus.Time(step))
}

func newTrace(p *page.Page) Trace {
	run := &p.Side().Run
	source := &run.Source
	formatTime := func(t consensus.Time) string { return run.FormatTime(t - source.From) }
	c := Trace{
		Page: p, Title: cmp.Or(source.Title, texts.Get("trace.title")), Note: texts.Sentence(source.Note), SourceText: texts.Get("trace.own"),
	}
	if source.Foreign {
		c.SourceText = texts.Get("trace.foreign", "format", source.Format, "span", view.FormatSpan(source.Length))
	}
	if source.Date != "" {
		c.SourceText = texts.Join(c.SourceText, texts.Get("trace.date", "date", source.Date))
	}
	holdsKey := "trace.holds"
	if !source.Done {
		progress := texts.Get("trace.growing")
		if !source.Growing {
			progress = readingPercentText(source.PercentRead)
		}
		holdsKey, c.SourceText = "trace.holds-so-far", texts.Join(c.SourceText, progress)
	}
	if source.Truncated || source.From > 0 {
		c.PartText = texts.Get("trace.part", "from", formatTime(source.From), "until", formatTime(source.Until), "first", formatTime(0), "last", formatTime(source.Length))
		c.PartStartStep = int(source.From / max(source.Length/partSteps, 1))
	}
	for _, invariant := range source.Checks {
		name := texts.Say(invariant.Name)
		check := TraceCheck{State: "holds", Verdict: texts.Get(holdsKey, "name", name), BrokenAt: invariant.ViolatedAt}
		if invariant.SkipReason != "" {
			check.State, check.Verdict = "unchecked", texts.Get("trace.unchecked", "name", name, "why", texts.Sentence(invariant.SkipReason))
		}
		for _, sentence := range invariant.Violation {
			check.State, check.Verdict = "broken", texts.Get("trace.broke", "name", name, "time", formatTime(invariant.ViolatedAt))
			check.Details = texts.Join(check.Details, texts.Sentence(sentence))
		}
		c.Checks = append(c.Checks, check)
	}
	// The alphabetical order of the states puts broken invariants first, and unchecked ones last.
	slices.SortStableFunc(c.Checks, func(x, y TraceCheck) int { return cmp.Compare(x.State, y.State) })
	for _, sentence := range source.Missing {
		c.MissingData = append(c.MissingData, texts.Sentence(sentence))
	}
	return c
}

// readingPercentText describes how much of a trace has been read.
func readingPercentText(percent uint8) string {
	return texts.Get("trace.reading", "percent", strconv.Itoa(int(percent)))
}

// fillTraces explains how to watch a real system.
func (c *Popover) fillTraces(p *page.Page) {
	c.Kind, c.Title, c.Description = "traces", texts.Get("trace.invite"), texts.Get("trace.invite.says")
	c.addButton("choose-file", "", p.ChooseFile)
	c.addButton("example-trace", "", func() { p.OpenTrace(page.ExampleTrace) })
}

// ShowTraces opens the panel that explains how to watch a real system.
func (c *Screen) ShowTraces() { c.TogglePopover(page.PopoverTraces) }

// adaptToTrace replaces the buttons that need a simulation with the buttons for a trace.
func (c *Acts) adaptToTrace(s *player.Side) {
	c.IsTrace, c.HidesClusterFaults, c.Caption = true, true, texts.Get("trace.says")
	switch {
	case !s.Run.Source.Foreign:
		c.ContinueClass, c.ContinueHint = "main", texts.Get("trace.go-on.own")
	case s.CanContinue():
		c.ContinueClass, c.ContinueHint = "main", texts.Get("trace.go-on.says")
	default: // a click shows the reason too, because a phone shows no tooltip
		c.ContinueHint = texts.Get("trace.go-on.cannot")
	}
}
