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
	Title, About, Note string
	Part               string // says which part is shown; "" if it is all of the trace
	Step               int    // where that part begins, from 0 to partSteps
	Checks             []TraceCheck
	Missing            []string
}

// TraceCheck is the verdict on one invariant.
type TraceCheck struct {
	State            string // "broken", "holds" or "unchecked"
	Verdict, Details string
	At               consensus.Time
}

// partSteps is the number of places at which the slider can let a part begin.
const partSteps = 1000

// Slide shows the part that begins at a place of the slider.
func (c *Trace) Slide(value string) {
	step, _ := strconv.Atoi(value)
	c.ShowPart(c.Side().Run.Source.Length / partSteps * consensus.Time(step))
}

func newTrace(p *page.Page) Trace {
	run := &p.Side().Run
	s := &run.Source
	at := func(t consensus.Time) string { return run.FormatTime(t - s.From) }
	c := Trace{Page: p, Title: cmp.Or(s.Title, texts.Get("trace.title")), Note: texts.Sentence(s.Note), About: texts.Get("trace.own")}
	if s.Foreign {
		c.About = texts.Get("trace.foreign", "format", s.Format, "span", view.FormatSpan(s.Length))
	}
	if s.Date != "" {
		c.About = texts.Join(c.About, texts.Get("trace.date", "date", s.Date))
	}
	holds := "trace.holds"
	if !s.Done {
		holds, c.About = "trace.holds-so-far", texts.Join(c.About, readingState(s.Growing, s.Percent))
	}
	if s.Cut || s.From > 0 {
		c.Part = texts.Get("trace.part", "from", at(s.From), "until", at(s.Until), "first", at(0), "last", at(s.Length))
		c.Step = int(s.From / max(s.Length/partSteps, 1))
	}
	for _, k := range s.Checks {
		name := texts.Say(k.Name)
		check := TraceCheck{State: "holds", Verdict: texts.Get(holds, "name", name), At: k.At}
		if k.Lacks != "" {
			check.State, check.Verdict = "unchecked", texts.Get("trace.unchecked", "name", name, "why", texts.Sentence(k.Lacks))
		}
		for _, sentence := range k.Broken {
			check.State, check.Verdict = "broken", texts.Get("trace.broke", "name", name, "time", at(k.At))
			check.Details = texts.Join(check.Details, texts.Sentence(sentence))
		}
		c.Checks = append(c.Checks, check)
	}
	// The alphabetical order of the states puts broken invariants first, and unchecked ones last.
	slices.SortStableFunc(c.Checks, func(x, y TraceCheck) int { return cmp.Compare(x.State, y.State) })
	for _, sentence := range s.Missing {
		c.Missing = append(c.Missing, texts.Sentence(sentence))
	}
	return c
}

// readingState says how far a trace was read.
func readingState(growing bool, percent uint8) string {
	if growing {
		return texts.Get("trace.growing")
	}
	return texts.Get("trace.reading", "percent", strconv.Itoa(int(percent)))
}

// fillTraces explains how to watch a real system.
func (c *Popover) fillTraces(p *page.Page) {
	c.Kind, c.Title, c.Description = "traces", texts.Get("trace.invite"), texts.Get("trace.invite.says")
	c.addButton("choose-file", "", p.ChooseFile)
	c.addButton("example-trace", "", func() { p.OpenTrace(page.ExampleTrace) })
}

// ShowTraces opens the panel that explains how to watch a real system.
func (c *Screen) ShowTraces() { c.OpenPopover(page.PopoverTraces) }

// adaptToTrace replaces the acts, which need a World, with what can be done with a trace.
func (c *Acts) adaptToTrace(s *player.Side) {
	c.Traced, c.Limited, c.Caption = true, true, texts.Get("trace.says")
	switch {
	case !s.Run.Source.Foreign:
		c.GoOnClass, c.GoOnHint = "main", texts.Get("trace.go-on.own")
	case s.CanContinue():
		c.GoOnClass, c.GoOnHint = "main", texts.Get("trace.go-on.says")
	default: // a click says why, because a phone shows no tooltip
		c.GoOnHint = texts.Get("trace.go-on.cannot")
	}
}
