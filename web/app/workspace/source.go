package workspace

import (
	"parley/consensus"
	"parley/web/app/player"
	"parley/web/render/model/view"
)

// sourceChoice is a rule whose Go the visitor has asked for. It lasts until the cursor moves.
type sourceChoice struct {
	rule   consensus.RuleNumber
	event  int // the event that was clicked, or -1; a rule can fire twice in one step
	side   int
	cursor view.Cursor
}

// OffersSource reports whether the page can show the Go of a side's engine.
func (w *Workspace) OffersSource(s *player.Side) bool {
	return w.Traits().HasSidePanel && !s.HasPlugin()
}

// ShowSourceAt pauses after an event, and shows the Go of a rule. If rule is 0, the panel picks one from that step.
func (w *Workspace) ShowSourceAt(side, event int, rule consensus.RuleNumber) {
	w.FocusSide(side)
	w.Selection.Deselect() // the panel would follow the selected node
	w.Playback.JumpToEvent(side, event)
	w.ShowSource(rule)
	w.Rules.source.event = event
}

// ShowSource pauses, and shows the Go of a rule.
func (w *Workspace) ShowSource(rule consensus.RuleNumber) {
	s := w.Side()
	if w.Player.IsPlaying() {
		w.Playback.JumpToEvent(s.Number, s.Cursor.Events-1)
	}
	w.Rules.source = sourceChoice{rule, -1, s.Number, s.Cursor}
	w.ShowTab(TabSource)
}

// ChosenSource returns the rule and the event that the visitor has chosen at this moment of the run, or 0 and -1.
func (w *Workspace) ChosenSource() (rule consensus.RuleNumber, event int) {
	c := w.Rules.source
	if s := w.Side(); c.side == s.Number && c.cursor == s.Cursor {
		return c.rule, c.event
	}
	return 0, -1
}
