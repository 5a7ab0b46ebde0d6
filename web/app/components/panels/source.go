package panels

import (
	"slices"

	"parley/consensus"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

// Source is the panel with the Go behind the current step. It chooses a rule, whose functions <parley-source> fetches.
type Source struct {
	*workspace.Workspace
	Fired    []inspect.RuleView // the rules of the step
	Rule     inspect.RuleView   // the one that is shown; zero before the first step
	Outcome  int                // an index of its sentences; -1 if it did not fire in this step
	Sentence string
}

// NewSource shows the rule that the visitor has chosen, or else the last one of the step that is not routine.
func NewSource(w *workspace.Workspace) Source {
	s := w.Side()
	chosen, clicked := w.ChosenSource()
	c := Source{Workspace: w, Outcome: -1, Sentence: T("source.empty")}

	shown, isShownQuiet := -1, true
	var seen consensus.RuleSet
	for _, i := range inspect.LastRuleEvents(&s.Run, s.Cursor, s.Selected.Node) {
		e := s.Run.Event(i)
		if !seen.Has(e.RuleNumber()) {
			seen = seen.With(e.RuleNumber())
			c.Fired = append(c.Fired, inspect.Rule(&s.Run, s.Cursor, e.RuleNumber()))
		}

		isQuiet := s.Run.Rule(e.RuleNumber()).QuietOutcomes>>e.Sub&1 == 1
		matchesChoice := chosen == 0 || chosen == e.RuleNumber()
		isBetter := shown < 0 || isShownQuiet && !isQuiet
		if chosen == e.RuleNumber() && i == clicked {
			shown, isShownQuiet = i, false
		} else if matchesChoice && isBetter {
			shown, isShownQuiet = i, isQuiet
		}
	}
	slices.Reverse(c.Fired)

	if shown >= 0 {
		e := s.Run.Event(shown)
		c.Rule = inspect.Rule(&s.Run, s.Cursor, e.RuleNumber())
		c.Outcome = int(e.Sub)
		c.Sentence = c.Rule.Description
		query := narrate.FeedQuery{LinesBefore: 1, Level: view.Everything, SeparatesNodes: true}
		for _, l := range narrate.Feed(&s.Run, view.Cursor{T: e.T, Events: shown + 1}, query) {
			c.Sentence = w.Player.WithSideTitle(s, l.Text)
		}
	} else if chosen != 0 {
		c.Rule = inspect.Rule(&s.Run, s.Cursor, chosen)
		c.Fired, c.Sentence = []inspect.RuleView{c.Rule}, c.Rule.Description
	}
	return c
}
