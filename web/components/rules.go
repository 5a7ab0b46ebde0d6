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
	Question   QuestionLink
	SwitchHint string
	Lit, Open  bool   // Lit: it applies at this moment; Open: its text is shown
	Since      string // says that the rule was switched during the run; "" if no replay is possible
	Replay     string // the label of the button that replays the same faults
	Unused     bool   // it belongs to a mechanism that the run does not use
	Needs      string // says what would make it apply
	CanBeside  bool   // the replay can be shown beside the original run
}

func ruleRows(p *page.Page) []RuleRow {
	s := p.Side()
	lit := s.Run.AppliedRules(s.Cursor, s.Selected.Node)
	order := p.Rules.Order(p.Side().Run.Protocol)
	var rows []RuleRow
	for _, id := range order {
		used := s.Run.InUse(s.State(), id)
		if !used && !p.Rules.All && id != p.Rules.Open {
			continue
		}
		rows = append(rows, RuleRow{Unused: !used})
		r := &rows[len(rows)-1]
		if option := s.Run.OptionNamed(s.Run.Protocol.Rules[id-1].Option); option >= 0 && !used {
			label, _ := s.Run.OptionLabel(option)
			r.Needs = texts.Get("rules.needs", "option", label)
		} else if !used {
			r.Needs = texts.Get("rules.needs-operator")
		}
		r.RuleView, r.Lit = s.Run.RuleView(s.Cursor, id), lit.Has(id)
		r.Open, r.Question = id == p.Rules.Open, questionLink(p, r.Key)
		if p.Replay.CanStart(id) {
			key := "on"
			if r.Off {
				key = "off"
			}
			r.Since, r.Replay, r.CanBeside = texts.Get("rules.since."+key), texts.Get("rules.replay."+key), !p.Player.Comparing()
		}
		if r.Protects != "" {
			r.Source = texts.Get("rules.protects", "name", r.Protects, "source", r.Source)
		}
		key := "rules.off"
		if r.Off {
			key = "rules.on"
		}
		if r.Switchable {
			r.Without = texts.Get("rules.without", "without", r.Without)
		} else {
			key, r.Without = "rules.always", texts.Get("rules.no-switch")
		}
		r.SwitchHint = texts.Get(key, "name", r.Name)
	}
	return rows
}

// moreRules returns the label of the button that shows or hides the mechanisms that the run does not use. It returns ""
// if there are none.
func moreRules(p *page.Page) string {
	s, unused := p.Side(), 0
	for i := range s.Run.Protocol.Rules {
		if !s.Run.InUse(s.State(), consensus.RuleID(i+1)) {
			unused++
		}
	}
	switch {
	case unused == 0:
		return ""
	case p.Rules.All:
		return texts.Get("rules.fewer")
	}
	return texts.Count("rules.more", unused)
}
