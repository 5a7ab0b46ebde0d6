package course

import (
	"cmp"
	"sort"
	"strconv"

	"parley/consensus"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/app/workspace"
	"parley/web/lesson"
	"parley/web/lesson/walkthrough"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// walkthroughState holds what only walkthroughs need.
type walkthroughState struct {
	hasOwnRun bool                   // the visitor has a run of their own to return to
	history   workspace.SavedHistory // the undo history of that run

	// Of a found run:
	violationTime consensus.Time // when an invariant is broken; 0 if none is
	cursors       []view.Cursor  // the moment of each step

	// Of captions:
	markers []scenario.Marker // one for each step
	origin  *share.Origin     // the link of the run; may be nil
}

// PollFoundRun is called on each tick. It opens the walkthrough of the found run once the outcome of that run is known.
func (c *Course) PollFoundRun() {
	found := c.ws.Opening.Found
	if found == nil || c.ws.Player.Phase() != player.Running {
		return
	}

	// A link that no longer replays says so in the playground. Its walkthrough would explain another run.
	if o := c.ws.Share.Origin(); found.Step > 0 && c.ws.Share.ShowsOriginal() && o.LinkInfo.IsRecording && o.Verdict.State != frame.Equal {
		if o.Verdict.State != frame.Checking {
			c.ws.Opening.Found = nil
		}
		return
	}

	side := c.ws.Player.Sides[found.Side]
	run := &side.Run
	switch outcome, isViolated := walkthrough.ViolationOutcome(run, side.Script, found.End); {
	case run.Setup.File != 0 && (isViolated || !found.ViolatesInvariant), !found.ViolatesInvariant && found.StallReason == "":
		c.showMistake(found)
	case !found.ViolatesInvariant: // the search was not for a violation, so a later one is ignored
		c.openWalkthrough(found, walkthrough.Outcome{Script: side.Script, End: run.CursorAt(found.End), StallReason: found.StallReason})
	case !run.AllResponsesChecked(): // a wrong answer may still turn out to be the harm
		side.RequestVerdict()
	case isViolated:
		c.openWalkthrough(found, outcome)
	case found.Step > 0: // the link names a step, but its run has no walkthrough
		c.ws.Opening.Found = nil
		if c.ws.Share.ShowsOriginal() {
			c.playLinkedCaptions()
		}
	default:
		c.ws.Opening.Found = nil
		c.ws.FocusSide(found.Side)
		c.ws.Player.Notify(player.Notice{Text: cmp.Or(narrate.Caveat(run), texts.Get("replay.off.holds"))})
	}
}

// openWalkthrough opens a walkthrough, which explains step by step how a run reached its end or broke a guarantee.
func (c *Course) openWalkthrough(f *workspace.FoundRun, outcome walkthrough.Outcome) {
	s := c.ws.Player.Sides[f.Side]
	c.ws.Opening.Found = nil
	shared := &share.Walkthrough{Title: c.ws.Share.Title, End: max(f.End, outcome.End.T), IsStall: !f.ViolatesInvariant}
	if f.Side == 0 {
		shared.Scenario = c.ws.Share.ScenarioName()
	}

	l := c.newWalkthrough(foundRun)
	c.ws.Share.Walkthrough = shared
	l.walkthrough.violationTime = outcome.Violation.T
	files, cursors := walkthrough.Generate(&s.Run, outcome)
	l.walkthrough.cursors = cursors

	step := f.Step
	if step == 0 && f.At > 0 {
		step = sort.Search(len(cursors), func(i int) bool { return cursors[i].T > f.At })
	}
	shared.Step = max(1, min(step, len(cursors)))
	l.handleFiles(lesson.Bundle(files), strconv.Itoa(shared.Step))
}

// newWalkthrough enters a walkthrough that has no steps yet, and keeps the undo history that leads back to the
// visitor's own run. If the page was opened with the walkthrough, that history is made of the runs that are stored for
// this tab.
func (c *Course) newWalkthrough(kind lessonKind) *Lesson {
	ownHistory, hasOwnRun := c.ws.History.Save()
	l := c.newLesson(kind)
	l.walkthrough = walkthroughState{hasOwnRun: hasOwnRun, history: ownHistory, origin: c.ws.Share.Origin()}
	return l
}

// HasOwnRun reports whether the lesson is a walkthrough, and the visitor has a run of their own to return to.
func (l *Lesson) HasOwnRun() bool { return l.walkthrough.hasOwnRun }

// DisabledRuleCount returns how many rules are off in the run of a walkthrough that breaks a guarantee; 0 in other lessons.
func (l *Lesson) DisabledRuleCount() int {
	if !l.showsViolation() {
		return 0
	}
	return len(l.player.Sides[0].Run.Setup.RulesOff)
}

// TolerantAlgorithm returns the algorithm that tolerates the Byzantine nodes of a walkthrough, if they break a guarantee with
// all rules on; "" in other lessons.
func (l *Lesson) TolerantAlgorithm() string {
	if !l.showsViolation() || l.DisabledRuleCount() > 0 || !workspace.HasUntoleratedFaults(l.player.Sides[0]) {
		return ""
	}
	return l.player.ByzantineAlgorithm
}

// Compare ends a walkthrough, and compares its run with one that has the same faults. The second run has all rules on,
// or an algorithm that tolerates the Byzantine nodes.
func (l *Lesson) Compare() {
	tolerant := l.TolerantAlgorithm()
	if l.DisabledRuleCount() == 0 && tolerant == "" {
		return
	}
	w := l.ws
	script := l.player.Sides[0].Script
	from := cmp.Or(l.located.at(1), l.located.at(0)).Start // the second step, if there is one
	secondScript := scenario.Edit(script, func(s *scenario.Script) { s.SetRulesOff(nil) })
	if tolerant != "" {
		secondScript = w.ScriptForComparison(l.player.Sides[0], tolerant)
		from = 0
	}
	l.OpenPlayground()
	goal := &player.Goal{Cursor: from, Frontier: from, ComputeUntil: l.walkthrough.violationTime + workspace.ReplayAhead, Playing: true}
	w.ReplaceRuns([]string{script, secondScript}, goal)
	w.History.Restore(l.walkthrough.history)
	if tolerant == "" {
		w.Replay.TrackRulesOn(1)
	}
	w.History.OfferUndo(texts.Get("story.explore"))
}

// Leave ends a walkthrough, and returns to the visitor's own run.
func (l *Lesson) Leave() {
	w := l.ws
	if l.player.Phase() != player.Running {
		return
	}
	l.Exit()
	w.History.Discard() // the walkthrough is not a branch of the run
	l.course.Platform.ShowAddress("", false)
}

// showsViolation reports whether the lesson is a walkthrough that breaks a guarantee, and its run is ready.
func (l *Lesson) showsViolation() bool {
	return l.walkthrough.violationTime != 0 && len(l.located.places) > 0 && l.player.Phase() == player.Running
}

// OpenBug opens the run of a bug that the judge has found, and plays its captions from the given moment.
func (c *Course) OpenBug(f *suite.Bug, at consensus.Time) {
	script, err := f.MarkedScript(texts.Sentence)
	if err != nil || c.ws.Player.Phase() != player.Running || !c.ws.CheckCanReplace() {
		return
	}
	c.ws.Store.SaveRun()
	scripts := c.ws.Scripts()
	scripts[c.ws.Side().Number] = script.String()
	c.ws.ReplaceRuns(scripts, &player.Goal{Cursor: at, Frontier: script.Duration, ComputeUntil: script.Duration})
	if !c.ws.Player.IsComparing() {
		c.ws.Opening.Then = func() { c.playCaptions(max(0, c.ws.Player.LastMarkerBetween(0, at))) }
	}
}

// showMistake shows the end of a run of a plugin that a search has found. Such a run gets no walkthrough, because a
// walkthrough explains rules. The engine's author needs the inspector instead. Nor is there a walkthrough for a failure
// that is neither a broken invariant nor a stall, such as a lost write.
func (c *Course) showMistake(found *workspace.FoundRun) {
	c.ws.Opening.Found = nil
	c.ws.FocusSide(found.Side)
	c.ws.Player.ExtendFrontier(found.End)

	text := texts.Get("own.found")
	if broken, ok := narrate.FirstViolation(&c.ws.Side().Run); ok && found.ViolatesInvariant {
		c.ws.Player.ExtendFrontier(broken.T)
		c.ws.JumpToEvent(found.Side, broken.Event)
	} else {
		c.ws.JumpTo(found.End)
		if found.StallReason != "" {
			text = texts.Join(texts.Get("own.found-stall"), texts.Get("stall."+found.StallReason))
		}
	}

	notice := player.Notice{Text: text}
	if found.Side == 0 { // a link holds only the run of the first side
		notice.Label = texts.Get("own.get-link")
		notice.OnClick = c.ws.ToggleShareRun
	}
	c.ws.Player.Notify(notice)
}
