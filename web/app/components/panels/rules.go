package panels

import (
	"parley/consensus"
	"parley/web/app/components/widget"
	"parley/web/app/tools"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Rules is the panel with the rules of the algorithm and their switches.
type Rules struct {
	*workspace.Workspace
	Tests *tools.Tests
	Rows  []RuleRow
}

// Introduction says how to experiment with the algorithm.
func (c *Rules) Introduction() string {
	if s := c.Side(); s.HasRun() {
		return s.Run.Lang.Get("rules.says")
	}
	return ""
}

// RuleRow is a rule of the algorithm.
type RuleRow struct {
	inspect.RuleView
	Question               widget.QuestionLink
	SwitchHint             string
	AppliesNow, IsExpanded bool
	OffersBreak            bool   // the rule is off, and the page can show what breaks without it
	OffNote                string // for a rule that is off: why nothing breaks
	IsUnused               bool   // the rule belongs to a mechanism that the run does not use
	EnableHint             string // for an unused rule: what would make it apply
}

// RuleRows returns the rules that the run uses, and the unused ones that the visitor has asked to see.
func RuleRows(w *workspace.Workspace, tests *tools.Tests) (rows []RuleRow) {
	s := w.Side()
	applied := inspect.LastFiredRules(&s.Run, s.Cursor, s.Selected.Node)
	for _, id := range w.Rules.Order(s.Run.Protocol) {
		isUsed := s.Run.IsRuleInUse(s.State(), id)
		isExpanded := id == w.Rules.OpenRule
		if !isUsed && !w.Rules.ShowsUnused && !isExpanded {
			continue
		}

		row := RuleRow{RuleView: inspect.Rule(&s.Run, s.Cursor, id), AppliesNow: applied.Has(id), IsExpanded: isExpanded}
		row.Question = widget.NewQuestionLink(w, row.Key)
		if !isUsed {
			row.IsUnused, row.EnableHint = true, enableHint(&s.Run, id)
		}
		if row.Protects != "" {
			row.Source = texts.Get("rules.protects", "name", row.Protects, "source", row.Source)
		}
		if row.Off && tests.WhyNotTestable() == "" {
			if row.OffersBreak = tools.CanBreak(&s.Run.Protocol.Rules[id-1]); !row.OffersBreak {
				row.OffNote = texts.Get("test.not.slower")
			}
		}

		row.describeSwitch()
		rows = append(rows, row)
	}
	return rows
}

// enableHint explains what would make an unused rule apply: an option, or else an operation.
func enableHint(run *view.Run, id consensus.RuleNumber) string {
	option := run.OptionIndex(run.Protocol.Rules[id-1].Option)
	if option < 0 {
		return texts.Get("rules.needs-operator")
	}
	label, _ := wording.OptionLabel(run, option)
	return texts.Get("rules.needs", "option", label)
}

// describeSwitch fills in the tooltip of the rule's switch, and what happens without the rule.
func (row *RuleRow) describeSwitch() {
	if !row.Switchable {
		row.SwitchHint = texts.Get("rules.always", "name", row.Name)
		row.EffectWhenOff = texts.Get("rules.no-switch")
		return
	}
	hintKey := "rules.off"
	if row.Off {
		hintKey = "rules.on"
	}
	row.SwitchHint = texts.Get(hintKey, "name", row.Name)
	row.EffectWhenOff = texts.Get("rules.without", "without", row.EffectWhenOff)
}

// MoreRulesLabel returns the label of the button that shows or hides the mechanisms that the run does not use. It
// returns "" if there are none.
func MoreRulesLabel(w *workspace.Workspace) string {
	s, unused := w.Side(), 0
	for i := range s.Run.Protocol.Rules {
		if !s.Run.IsRuleInUse(s.State(), consensus.RuleNumber(i+1)) {
			unused++
		}
	}
	switch {
	case unused == 0:
		return ""
	case w.Rules.ShowsUnused:
		return texts.Get("rules.fewer")
	}
	return texts.Count("rules.more", unused)
}
