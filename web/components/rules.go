package components

import (
	"parley/consensus"
	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// Rules is the panel with the rules of the algorithm and their switches.
type Rules struct {
	*page.Page
	Rows []RuleRow
}

// RuleRow is a rule of the algorithm.
type RuleRow struct {
	view.RuleView
	Question               QuestionLink
	SwitchHint             string
	AppliesNow, IsExpanded bool
	SwitchedNote           string // notes that the rule was switched during the run; "" if no replay is possible
	ReplayLabel            string // the label of the button that replays the same faults
	IsUnused               bool   // the rule belongs to a mechanism that the run does not use
	EnableHint             string // for an unused rule: what would make it apply
	CanCompareReplay       bool   // the replay can be shown beside the original run
}

func ruleRows(p *page.Page) []RuleRow {
	s := p.Side()
	applied := s.Run.LastFiredRules(s.Cursor, s.Selected.Node)
	order := p.Rules.Order(p.Side().Run.Protocol)
	var rows []RuleRow
	for _, id := range order {
		isUsed := s.Run.IsRuleInUse(s.State(), id)
		if !isUsed && !p.Rules.ShowsUnused && id != p.Rules.OpenRule {
			continue
		}
		rows = append(rows, RuleRow{IsUnused: !isUsed})
		row := &rows[len(rows)-1]
		if option := s.Run.OptionIndex(s.Run.Protocol.Rules[id-1].Option); option >= 0 && !isUsed {
			label, _ := s.Run.OptionLabel(option)
			row.EnableHint = texts.Get("rules.needs", "option", label)
		} else if !isUsed {
			row.EnableHint = texts.Get("rules.needs-operator")
		}
		row.RuleView, row.AppliesNow = s.Run.RuleView(s.Cursor, id), applied.Has(id)
		row.IsExpanded, row.Question = id == p.Rules.OpenRule, questionLink(p, row.Key)
		if p.Replay.CanStart(id) {
			key := "on"
			if row.Off {
				key = "off"
			}
			row.SwitchedNote, row.ReplayLabel = texts.Get("rules.since."+key), texts.Get("rules.replay."+key)
			row.CanCompareReplay = !p.Player.IsComparing()
		}
		if row.Protects != "" {
			row.Source = texts.Get("rules.protects", "name", row.Protects, "source", row.Source)
		}
		key := "rules.off"
		if row.Off {
			key = "rules.on"
		}
		if row.Switchable {
			row.EffectWhenOff = texts.Get("rules.without", "without", row.EffectWhenOff)
		} else {
			key, row.EffectWhenOff = "rules.always", texts.Get("rules.no-switch")
		}
		row.SwitchHint = texts.Get(key, "name", row.Name)
	}
	return rows
}

// moreRulesLabel returns the label of the button that shows or hides the mechanisms that the run does not use. It
// returns "" if there are none.
func moreRulesLabel(p *page.Page) string {
	s, unused := p.Side(), 0
	for i := range s.Run.Protocol.Rules {
		if !s.Run.IsRuleInUse(s.State(), consensus.RuleID(i+1)) {
			unused++
		}
	}
	switch {
	case unused == 0:
		return ""
	case p.Rules.ShowsUnused:
		return texts.Get("rules.fewer")
	}
	return texts.Count("rules.more", unused)
}
