package components

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// stepSentencesMax bounds the popover of a step, which can fire a rule for each of many entries.
const stepSentencesMax = 8

// fillStep tells what happened in the selected step, and lists its rules, each with the way to its Go.
func (c *Popover) fillStep(p *page.Page) {
	s := p.Side()
	run := &s.Run
	first, end := run.StepEvents(s.Selected.Step - 1)
	if first == end || first >= s.Cursor.Events {
		c.Open = false
		return
	}

	start := run.Event(first)
	c.Kind, c.Title = "step", wording.FormatTime(run, start.T)
	if start.Node != consensus.None {
		c.Title = texts.Get("pop.step", "node", run.Name(start.Node), "time", c.Title)
	}
	if picked := s.Selected.Step - 1; picked > first && run.Event(picked).Kind.IsReport() { // a band, which its step explains
		c.Details = append(c.Details, narrate.Sentence(run, picked))
	}

	var listed consensus.RuleSet
	for _, i := range explainingEvents(run, first, end) {
		c.Details = append(c.Details, narrate.Sentence(run, i))
		rule := run.Event(i).RuleNumber()
		if run.Rule(rule) == nil || listed.Has(rule) {
			continue
		}
		listed = listed.With(rule)

		button := widget.Button{
			Name: "source", Label: wording.RuleName(run, rule), Description: wording.RuleDescription(run, rule),
			Disabled: !p.OffersSource(s), Do: func() { p.ShowSourceAt(s.Number, i, rule) },
		}
		if !button.Disabled {
			button.SecondaryText = texts.Get("source.link")
		}
		c.Buttons = append(c.Buttons, button)
	}
}

// explainingEvents returns the events in [first, end) that explain a step best: its notable rules, or else its routine
// rules, or else all events, as for a plugin.
func explainingEvents(run *view.Run, first, end int) []int {
	var notable, routine, others []int
	for i := first; i < end; i++ {
		e := run.Event(i)
		switch rule := run.Rule(e.RuleNumber()); {
		case e.Kind != trace.Rule || rule == nil:
			others = append(others, i)
		case rule.QuietOutcomes>>e.Outcome()&1 == 1:
			routine = append(routine, i)
		default:
			notable = append(notable, i)
		}
	}
	for _, events := range [][]int{notable, routine, others} {
		if len(events) > 0 {
			return events[:min(len(events), stepSentencesMax)]
		}
	}
	return nil
}
