package workspace

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Replay begins a run again with the same faults and other settings, or another file of a plugin, and shows the outcome.
type Replay struct {
	ws      *Workspace
	current *replayState // nil: the run that is open is not a replay

	offer       *Offer // the result of Offer while the focused side has offerScript
	offerScript string
}

// replayState is the state of a replay.
type replayState struct {
	side             int            // the side that was changed
	changeKey        string         // what was changed, as a part of the keys of texts: "on" for rules, or "file"
	restAt           consensus.Time // where playing stops; 0: where a guarantee breaks
	onShown          func()         // may be nil
	outcomeAnnounced bool
	violationReached bool
}

// ReplayAhead is how far a replay is computed beyond the latest moment that the visitor has seen.
const ReplayAhead = 2 * consensus.Second

// cancel ends the replay. It is called when the run is changed or replaced.
func (r *Replay) cancel() { r.current = nil }

// Offer proposes to replay a run with the settings that the visitor has just changed.
type Offer struct {
	Script string         // the run before the change, with the later actions that a change in the past discards
	Until  consensus.Time // the latest moment of it that the visitor has seen
	Change string         // the new settings, as lines of actions
	At     consensus.Time // when the first of them was made
}

// Offer returns nil unless the visitor's last actions changed options or rules of the focused run, and that run had faults.
func (r *Replay) Offer() *Offer {
	s := r.ws.Side()
	if !r.ws.History.canGoBack() || !r.ws.Traits().HasSidePanel {
		return nil
	}
	if r.offerScript != s.Script {
		r.offer, r.offerScript = r.findOffer(s), s.Script
	}
	return r.offer
}

// DeclineOffer withdraws the offer until the run changes.
func (r *Replay) DeclineOffer() { r.offer = nil }

// findOffer goes back through the undo history for as long as only settings were changed.
func (r *Replay) findOffer(s *player.Side) *Offer {
	offer := Offer{Script: s.Script}
	for _, v := range slices.Backward(r.ws.History.undoStack) {
		if s.Number >= len(v.Scripts) || len(addedSettings(v.Scripts[s.Number], offer.Script)) == 0 {
			break
		}
		offer.Script, offer.Until = v.Scripts[s.Number], v.Goal.Frontier
	}
	settings := addedSettings(offer.Script, s.Script)
	if len(settings) == 0 || !hasFaults(offer.Script) && len(s.Run.Setup.Disks) == 0 { // initial logs stand for earlier faults
		return nil
	}
	offer.At = settings[0].At
	actions := scenario.ActionsOf(s.Script)
	before := actions[:len(actions)-len(settings)]
	for i, a := range settings {
		isReplaced := slices.ContainsFunc(settings[i+1:], func(later scenario.Action) bool { return later.Text == a.Text })
		if !isReplaced && !isInForce(&s.Run, before, a) {
			offer.Change += a.String() + "\n"
		}
	}
	if offer.Change == "" {
		return nil
	}
	return &offer
}

func isSetting(a scenario.Action) bool { return a.Kind == scenario.SetOption || a.SwitchesRule() }

// isInForce reports whether an option or a rule is already as a sets it, after the run's setup and some actions.
func isInForce(run *view.Run, actions []scenario.Action, a scenario.Action) bool {
	current := scenario.Action{Kind: scenario.SwitchOn, Text: a.Text}
	if a.Kind == scenario.SetOption {
		current.Kind = scenario.SetOption
		current.Value = run.Setup.OptionValue(run.Protocol, a.Text)
	} else if slices.Contains(run.Setup.RulesOff, a.Text) {
		current.Kind = scenario.SwitchOff
	}

	for _, earlier := range actions {
		if isSetting(earlier) && earlier.Text == a.Text {
			current = earlier
		}
	}
	current.At = a.At
	return current.String() == a.String() // without a catalog, the values of options stay text
}

// addedSettings returns the actions with which a script departs from an earlier version, provided that all are settings.
func addedSettings(earlier, script string) []scenario.Action {
	if earlier == script || setupOf(earlier) != setupOf(script) {
		return nil
	}
	old := scenario.ActionsOf(earlier)
	added := scenario.ActionsOf(script)
	for len(old) > 0 && len(added) > 0 && old[0].String() == added[0].String() {
		old, added = old[1:], added[1:]
	}
	if slices.ContainsFunc(added, func(a scenario.Action) bool { return !isSetting(a) }) {
		return nil
	}
	return added
}

// hasFaults reports whether a script has more than the requests and the one timeout with which a new run opens.
// Requests to different nodes count, because they may conflict.
func hasFaults(script string) bool {
	var timeouts int
	var asked consensus.NodeSet
	for _, a := range scenario.ActionsOf(script) {
		switch {
		case a.Kind == scenario.Timeout:
			timeouts++
		case a.Kind == scenario.Request && a.Peer != consensus.None:
			asked.Add(a.Peer)
		case a.Kind != scenario.Request && !isSetting(a):
			return true
		}
	}
	return timeouts > 1 || asked.Len() > 1
}

// leadIn is how long before its difference a row begins to play: about a round trip with the default latency.
const leadIn = 40 * consensus.Millisecond

// PlayRow replaces the run of a side with a replay. An overview or a long run is shown as the visitor was looking at theirs.
// Any other plays from shortly before its difference, or else from its first action. It stops at that difference, or else
// where a guarantee breaks. Undo returns.
// It requires [Traits.CanEdit].
func (r *Replay) PlayRow(side int, row result.Row) {
	w, scripts := r.ws, r.ws.Scripts()
	scripts[side] = r.scriptOf(side, row)
	offerUndo := func() { w.History.OfferUndo(texts.Get("whatif.playing", "change", texts.Sentence(row.Label))) }

	// Whoever has come this far needs no hint on how to begin.
	w.Actions.recordHasActed()
	w.HasActedOnce = false

	// In tabs, the room has to play a run before anybody can look at it.
	if w.Traits().CanSimulate && (w.Timeline.ShowsOverview() || w.Player.Sides[side].IsLong()) {
		restoreView := r.saveView()
		end := max(w.RunEnd(), lengthOf(row.Script)) // a row may tell of what happens after the run's end
		r.open(scripts, player.Goal{Frontier: end}, func() {
			r.current = &replayState{side: side, outcomeAnnounced: true, onShown: func() {
				restoreView()
				offerUndo()
			}}
		})
		return
	}

	goal := player.Goal{Frontier: row.End, Playing: true}
	if row.DiffersAt > 0 {
		goal.Cursor = max(0, row.DiffersAt-leadIn)
	} else if actions := scenario.ActionsOf(row.Script); len(actions) > 0 {
		goal.Cursor = max(0, actions[0].At-consensus.Millisecond)
	}
	r.open(scripts, goal, func() {
		r.current = &replayState{side: side, restAt: row.DiffersAt, outcomeAnnounced: true}
		w.IsSheetUp = false // it would cover the run
		offerUndo()
	})
}

// scriptOf returns the script of a row, without the length that the table was asked to cover. The title and the captions
// of a built-in scenario are left out too, because they tell of the failure. The title names the change, so that no picture,
// file or link passes for the original.
func (r *Replay) scriptOf(side int, row result.Row) string {
	original := r.ws.Player.Sides[side].Script
	return scenario.Edit(row.Script, func(s *scenario.Script) {
		s.Duration = lengthOf(original)
		isChanged := setupOf(s.String()) != setupOf(original) || !slices.EqualFunc(s.Actions, scenario.ActionsOf(original), isSameAction)

		if o := r.ws.Share.Origin(); o != nil && o.Scenario() != "" {
			s.Markers = nil
			if s.Title == o.Title {
				s.Title = ""
			}
		}
		if isChanged && side == 0 { // only the first side has a title
			s.Title = titleOfReplay(texts.Sentence(row.Label), texts.Say(s.Title))
		}
	})
}

func isSameAction(a, b scenario.Action) bool { return a.String() == b.String() }

// titleOfReplay puts a change in front of a title, where it survives the limits of a title and of a file's name.
func titleOfReplay(change, original string) string {
	title := texts.Get("whatif.run-title", "change", strings.ReplaceAll(change, "\n", ", "))
	if original != "" {
		title = texts.Get("list.value", "name", title, "value", original)
	}

	if len(title) > scenario.TitleMax {
		return strings.ToValidUTF8(title[:scenario.TitleMax-len("…")], "") + "…"
	}
	return title
}

// lengthOf returns the time of a script's line "for", or 0.
func lengthOf(script string) (length consensus.Duration) {
	scenario.Edit(script, func(s *scenario.Script) { length = s.Duration })
	return length
}

// saveView returns a function that shows the present moment and time range in another run. It computes what that run lacks.
func (r *Replay) saveView() (restore func()) {
	w := r.ws
	if w.Timeline.ShowsWholeRun() {
		return w.Timeline.ShowWholeRun
	}

	at, window := w.Player.T(), w.Timeline.Window()
	return func() {
		w.Player.WhenComputed(at, func() {
			w.Playback.JumpTo(at)
			w.Timeline.Window() // its scale depends on the run
			w.Timeline.ShowWindow(window.Start, window.Span)
		})
	}
}

// handleRunShown is called once the page has been set up for a new run.
func (r *Replay) handleRunShown() {
	if state := r.current; state != nil && state.onShown != nil {
		onShown := state.onShown
		state.onShown = nil
		onShown()
	}
}

// open replaces the runs with variants of them, also in tabs. It calls then once Undo leads back.
func (r *Replay) open(scripts []string, goal player.Goal, then func()) {
	w := r.ws
	inPlayground := func() {
		look := w.Share.Look
		w.ReplaceRuns(scripts, &goal)
		w.Share.Look = look
		then()
	}
	if w.Traits().CanSimulate {
		inPlayground()
		return
	}
	w.Mode.(SharedMode).Revise(Revision{
		Script: scripts[0], At: goal.Cursor, Events: w.Side().Run.CountEventsUntil(goal.Cursor), Playing: goal.Playing,
		Retry: inPlayground,
		OnAccepted: func() {
			w.History.RememberRun()
			then()
		},
	})
}

// StartWithFile runs scripts from the beginning, with another file for the plugin of one side. The runs are
// computed beyond latestSeen before they are shown.
func (r *Replay) StartWithFile(scripts []string, side int, digest uint64, latestSeen consensus.Time) {
	w := r.ws
	scripts[side] = scenario.Edit(scripts[side], func(script *scenario.Script) {
		script.SetRulesOff(nil)
		script.Setup.File, script.Title = digest, "" // the title describes another run
	})
	w.ReplaceRuns(scripts, &player.Goal{Playing: true, AtOpening: true, ComputeUntil: min(latestSeen+ReplayAhead, scenario.RunMax)})
	r.current = &replayState{side: side, changeKey: "file"}
}

// trackOutcome announces the outcome of a replay, and stops it at its difference or where a guarantee breaks.
func (r *Replay) trackOutcome() {
	runPlayer, state := r.ws.Player, r.current
	runPlayer.Stops.Replay = 0
	if state == nil || runPlayer.Phase() != player.Running {
		return
	}

	s := runPlayer.Sides[state.side]
	violation, hasViolation := narrate.FirstViolation(&s.Run)
	runPlayer.Stops.Replay = state.restAt
	if hasViolation {
		runPlayer.Stops.Replay = cmp.Or(state.restAt, violation.T)
	}

	// A room ignores the player's stops. It is ahead of the cursor, by far if this tab has stalled, so the cursor returns.
	if stop := runPlayer.Stops.Replay; !r.ws.Traits().CanSimulate && stop > 0 && runPlayer.T() >= stop {
		r.ws.Pause()
		r.cancel()
		r.ws.Playback.JumpTo(stop)
		return
	}

	isAtViolation := hasViolation && runPlayer.T() >= violation.T
	switch {
	case !state.outcomeAnnounced && (hasViolation || s.Run.AllResponsesChecked()):
		state.outcomeAnnounced = true
		r.ws.FocusSide(state.side)
		runPlayer.Notify(r.outcomeNotice(violation, hasViolation))
	case state.outcomeAnnounced && !state.violationReached && isAtViolation:
		state.violationReached = true
		runPlayer.DropNotices(player.NoticeInfo) // removes the notice about the outcome
	}
}

// outcomeNotice returns the notice that reports whether a guarantee breaks in the replay, and when.
func (r *Replay) outcomeNotice(violation narrate.Violation, hasViolation bool) player.Notice {
	side, key := r.current.side, "replay."+r.current.changeKey
	s := r.ws.Player.Sides[side]
	switch {
	case !hasViolation && s.HaltReason() != "":
		return player.Notice{Kind: player.NoticeError, Text: s.HaltReason()}
	case !hasViolation:
		return player.Notice{Text: cmp.Or(narrate.Caveat(&s.Run), texts.Get(key+".holds", "file", s.FileName))}
	}
	return player.Notice{
		Text:  texts.Get(key+".breaks", "file", s.FileName, "name", violation.Name, "time", wording.BriefTime(&s.Run, violation.T)),
		Label: texts.Get("notice.jump"), OnClick: func() { r.ws.Playback.JumpToEvent(side, violation.Event) },
	}
}

// TrackRulesOn treats the run that is opening on a side as a replay with its rules switched back on, and announces its outcome.
func (r *Replay) TrackRulesOn(side int) { r.current = &replayState{side: side, changeKey: "on"} }
