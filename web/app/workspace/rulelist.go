package workspace

import (
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/web/app/share"
)

// RuleList is the list of rules on the page. Rules that are off come first.
type RuleList struct {
	OpenRule    consensus.RuleNumber // the rule whose text is shown; 0 for none
	TopRules    consensus.RuleSet    // the rules at the top of the list
	ShowsUnused bool                 // the list and the pseudocode also show the mechanisms that the run does not use
	source      sourceChoice
}

// ToggleText shows or hides the text of a rule.
func (l *RuleList) ToggleText(id consensus.RuleNumber) {
	if l.OpenRule == id {
		id = 0
	}
	l.OpenRule = id
}

// ToggleUnused shows or hides the rules that the run does not use.
func (l *RuleList) ToggleUnused() { l.ShowsUnused = !l.ShowsUnused }

// Order returns the rules of an algorithm in the order of the list.
func (l *RuleList) Order(protocol *spec.Protocol) []consensus.RuleNumber {
	var top, others []consensus.RuleNumber
	for i := range protocol.Rules {
		if id := consensus.RuleNumber(i + 1); l.TopRules.Has(id) {
			top = append(top, id)
		} else {
			others = append(others, id)
		}
	}
	return append(top, others...)
}

// ArrangeRules moves the rules that are off to the top of the list. It is called when the list is opened and when the
// pointer leaves the panel, so that no switch moves just before a click.
func (w *Workspace) ArrangeRules() { w.Rules.TopRules = w.Side().State().RulesOff }

// ShowTab shows a panel, and sorts the list of rules.
func (w *Workspace) ShowTab(t Tab) {
	w.Layout.ShowTab(t)
	w.ArrangeRules()
}

// showParameter ends a link, and is followed by the ID of a rule or the name of an option. The pages under /why have
// such links. They open in the playground even if the run has captions; "&show=playground" asks for only that, and
// [share.OverviewParameter] for the overview.
const showParameter = "&show="

// showNamedByLink opens the overview, or the panel with the rule or option, that the link of the run names.
func (w *Workspace) showNamedByLink() {
	w.NamedByLink = ""
	if origin := w.Share.Origin(); origin != nil && !origin.IsFile && !w.Share.IsRunChanged() && !w.Traits().IsFigure {
		_, w.NamedByLink, _ = strings.Cut(origin.Address, showParameter)
	}

	run := &w.Side().Run
	if showParameter+w.NamedByLink == share.OverviewParameter {
		w.Timeline.openFromLink()
	} else if id, ok := run.Protocol.Rule(w.NamedByLink); ok {
		w.Rules.OpenRule = id
		w.ShowTab(TabRules)
	} else if run.OptionIndex(w.NamedByLink) >= 0 {
		w.Tab = TabParameters
		w.Selection.ExplainedKey = "option-" + w.NamedByLink
	}
}
