package page

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Replay begins a run again with the same faults and other rules, or another file of an own engine, and shows the outcome.
type Replay struct {
	page           *Page
	beforeSwitches []string     // the recordings before rules were switched; nil unless the last act switched a rule
	current        *replayState // nil: the run that is open is not a replay
}

// replayState is the state of a replay.
type replayState struct {
	side      int    // the side that was changed
	change    string // what was changed, as a part of the keys of texts: "on" or "off" for a rule, or "file"
	announced bool   // a notice has said whether a promise breaks
	reached   bool   // the run has reached the violation
}

// replayAhead is how far a replay is computed beyond the latest moment that the visitor has seen.
const replayAhead = 2 * consensus.Second

// forget ends the replay. It is called when the run is changed or replaced.
func (r *Replay) forget() { r.beforeSwitches, r.current = nil, nil }

// recordings returns the recordings as they were before the latest switches of rules. They include the later actions
// that a switch in the past has discarded.
func (r *Replay) recordings() []string {
	if r.beforeSwitches != nil {
		return r.beforeSwitches
	}
	return r.page.scripts()
}

// CanStart reports whether the run can be replayed with a rule in its current state. That needs a rule that was switched
// during the run, and a run with faults.
func (r *Replay) CanStart(rule consensus.RuleID) bool {
	p := r.page
	s := p.Side()
	if p.Player.Phase != player.Running || !p.Traits().Own || s.Traced || rule == 0 || int(rule) > len(s.Run.Protocol.Rules) {
		return false
	}
	offAtStart := slices.Contains(s.Run.Setup.Off, s.Run.Protocol.Rules[rule-1].ID)
	return offAtStart != s.State().Off.Has(rule) && player.HasFaults(r.recordings()[s.Number])
}

// Start runs the same faults again from the beginning, with the current rules. The run stops when a promise breaks. If
// beside is true, the original run is shown beside the replay.
func (r *Replay) Start(rule consensus.RuleID, beside bool) {
	p := r.page
	if !r.CanStart(rule) || !p.mayReplace() {
		return
	}
	s, scripts := p.Side(), slices.Clone(r.recordings())
	state := &replayState{side: s.Number, change: "on"}
	if s.State().Off.Has(rule) {
		state.change = "off"
	}
	changed := player.WithRules(scripts[s.Number], s.Setup().Off)
	if beside && len(scripts) == 1 {
		scripts, state.side = []string{player.WithRules(scripts[0], s.Run.Setup.Off), changed}, 1
	} else {
		scripts[s.Number] = changed
	}
	ahead := p.Player.Frontier
	for _, earlier := range p.history.past {
		ahead = max(ahead, earlier.at.Frontier)
	}
	p.replace(scripts)
	p.Player.Goal = &player.Goal{Playing: true, Ahead: min(ahead+replayAhead, scenario.RunMax)}
	r.current = state
}

// startWithFile runs scripts from the beginning, with another file for the own engine of one side. The runs are
// computed beyond the time until before they are shown.
func (r *Replay) startWithFile(scripts []string, side int, digest uint64, until consensus.Time) {
	p := r.page
	scripts[side] = withFile(scripts[side], digest)
	p.replace(scripts)
	p.Player.Goal = &player.Goal{Playing: true, Opening: true, Ahead: min(until+replayAhead, scenario.RunMax)}
	r.current = &replayState{side: side, change: "file"}
}

// follow announces the outcome of a replay, and stops it where a promise breaks.
func (r *Replay) follow() {
	runPlayer, state := r.page.Player, r.current
	runPlayer.Stops.Violation = 0
	if state == nil || runPlayer.Phase != player.Running {
		return
	}
	s := runPlayer.Sides[state.side]
	broken, breaks := s.Run.Broken()
	if breaks {
		runPlayer.Stops.Violation = broken.T
	}
	switch {
	case !state.announced && (breaks || s.Run.AllJudged()):
		state.announced = true
		r.page.FocusSide(state.side)
		runPlayer.Notify(r.notice(broken, breaks))
	case state.announced && !state.reached && breaks && runPlayer.T() >= broken.T:
		state.reached, runPlayer.Changed = true, true
		runPlayer.Drop(player.NoticeNote) // the announcement
	}
}

// notice says whether a promise breaks in the replay, and when.
func (r *Replay) notice(broken view.Breach, breaks bool) player.Notice {
	side, key := r.current.side, "replay."+r.current.change
	s := r.page.Player.Sides[side]
	switch {
	case !breaks && s.Halted() != "":
		return player.Notice{Kind: player.NoticeWrong, Text: s.Halted()}
	case !breaks:
		return player.Notice{Text: texts.Get(key+".holds", "file", s.FileName)}
	}
	return player.Notice{
		Text:  texts.Get(key+".breaks", "file", s.FileName, "name", broken.Name, "time", view.FormatSpan(broken.T)),
		Label: texts.Get("notice.jump"), Do: func() { r.page.JumpToEvent(side, broken.Event) },
	}
}
