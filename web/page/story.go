package page

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/search"
	"parley/web/texts"
	"parley/web/view"
)

// foundRun is the open result of a search. As soon as its end is known, it becomes a story, which is a lesson without a
// name.
type foundRun struct {
	search.Found
	side int
}

// afterBreak is how far the result of a search is computed beyond the broken promise.
const afterBreak = consensus.Second

// openFound opens a run that was found.
func (p *Page) openFound(f search.Found) {
	if f.Script == "" || p.Player.Phase != player.Running || !p.mayReplace() {
		return
	}
	p.Keep()
	side := p.Side().Number
	scripts := p.scripts()
	scripts[side] = f.Script
	p.replace(scripts)
	p.Player.Goal = &player.Goal{Ahead: f.End + afterBreak}
	p.foundRun = &foundRun{f, side}
}

// followFound opens the story of the run that was found, once its end is known.
func (p *Page) followFound() {
	f := p.foundRun
	if f == nil || p.Player.Phase != player.Running {
		return
	}
	run := &p.Player.Sides[f.side].Run
	switch broken, ok := run.Broken(); {
	case run.Setup.File != 0 && (ok || !f.Broken):
		p.showMistake(f)
	case !f.Broken: // a promise may break after the end
		p.openStory(f, view.Breach{})
	case ok:
		p.openStory(f, broken)
	case run.AllJudged():
		p.foundRun = nil
		p.FocusSide(f.side)
		p.Player.Notify(player.Notice{Text: texts.Get("replay.off.holds")})
	}
}

// openStory opens a story, which explains step by step how a run reached its end or broke a promise.
func (p *Page) openStory(f *foundRun, broken view.Breach) {
	s := p.Player.Sides[f.side]
	p.foundRun = nil
	p.Futures.Start("", nil)
	outcome := lesson.Outcome{Script: s.Script, End: s.Run.Moment(f.End), Broken: broken, Stall: f.Stalled}
	if broken.Name != "" {
		outcome.End = view.Cursor{T: broken.T, Events: broken.Event + 1}
		p.Futures.Start(s.Script, s.Run.RiskPoints(broken))
	}
	before := p.history.past
	if len(before) == 0 {
		before = append(p.keptEarlierRun(), p.keptVersion())
	}
	l := p.newLesson("")
	l.ownHistory, l.brokenAt = before, broken.T
	files, moments := lesson.Story(&s.Run, outcome)
	l.moments = moments
	l.handleFiles(lesson.Bundle(files), "", 0)
}

// RulesOff returns how many rules are off in the run of a story that breaks a promise; 0 in other lessons.
func (l *Lesson) RulesOff() int {
	if !l.showsViolation() {
		return 0
	}
	return len(l.Sides[0].Run.Setup.Off)
}

// TolerantAlgorithm returns the algorithm that tolerates the liars of a story, if they break a promise with all rules on; "" in
// other lessons.
func (l *Lesson) TolerantAlgorithm() string {
	if !l.showsViolation() || l.RulesOff() > 0 || !hasLiars(l.Sides[0]) || l.Sides[0].Run.Protocol.IsByzantine() {
		return ""
	}
	return l.Player.Tolerant
}

// Compare ends a story, and compares its run with one that has the same faults. The second run has all rules on,
// or an algorithm that tolerates the liars.
func (l *Lesson) Compare() {
	tolerant := l.TolerantAlgorithm()
	if l.RulesOff() == 0 && tolerant == "" {
		return
	}
	p, script, from := l.page, l.Sides[0].Script, l.places[min(1, len(l.places)-1)].At
	other := player.WithRules(script, nil)
	if tolerant != "" {
		other, from = p.scriptBeside(l.Sides[0], tolerant), 0
	}
	l.Explore()
	p.replace([]string{script, other})
	p.history.past = l.ownHistory
	p.Player.Goal = &player.Goal{Cursor: from, Frontier: from, Ahead: l.brokenAt + replayAhead, Playing: true}
	if tolerant == "" {
		p.Replay.current = &replayState{side: 1, change: "on"}
	}
	p.offerUndo(texts.Get("story.explore"))
}

// Leave ends a story, and returns to the visitor's own run.
func (l *Lesson) Leave() {
	p := l.page
	if l.Phase != player.Running {
		return
	}
	p.exitLesson()
	p.Undo()
	p.history.undone = nil // the story is not a branch of the run
	l.Urgent = true
	p.outside.Show("", false)
}

// showsViolation reports whether the lesson is a story that breaks a promise, and its run is ready.
func (l *Lesson) showsViolation() bool {
	return l.brokenAt != 0 && len(l.places) > 0 && l.Phase == player.Running
}

// OpenFault opens the run of a fault that the judge has found, and stops at a moment of it.
func (p *Page) OpenFault(f *frame.Fault, at consensus.Time) {
	script, err := f.Marked(texts.Sentence)
	if err != nil || p.Player.Phase != player.Running || !p.mayReplace() {
		return
	}
	p.Keep()
	scripts := p.scripts()
	scripts[p.Side().Number] = script.String()
	p.replace(scripts)
	p.Player.Goal = &player.Goal{Cursor: at, Frontier: script.For, Ahead: script.For}
}
