package page

import (
	"strconv"

	"parley/consensus"
	"parley/web/lesson"
	"parley/web/player"
)

// place returns where a step begins in its run.
func (l *Lesson) place(step int) *lesson.Place { return &l.places[step-l.firstStep] }

// Place returns where the current step begins in its run, or nil as long as that is not known.
func (l *Lesson) Place() *lesson.Place {
	if l.Plan == nil || l.Current >= l.firstStep+len(l.places) || l.Current < l.firstStep {
		return nil
	}
	return l.place(l.Current)
}

// GoTo shows the beginning of a step, and puts it into the address bar.
func (l *Lesson) GoTo(step int) {
	steps := l.Plan.Steps
	if step != l.Current {
		l.Solution = ""
	}
	l.Current, l.legs, l.Urgent = max(0, min(step, len(steps))), nil, true
	if l.Current == len(steps) {
		l.Playing, l.Revealed, l.task, l.locatedRun = false, false, nil, ""
		if l.Phase != player.Running { // the page was opened at the end of the lesson
			script := l.files[steps[l.Current-1].Run+".txt"]
			l.reopen(script, player.Goal{Cursor: lesson.ScriptLength(script), Frontier: lesson.ScriptLength(script)})
		}
		l.announceStep()
		return
	}
	s := &steps[l.Current]
	if l.task != nil || l.locatedRun != s.Run || l.Place() == nil { // Place is nil if the run has not reached the step
		l.task, l.locatedRun = nil, ""
		script := l.files[s.Run+".txt"]
		l.reopen(script, player.Goal{Frontier: lesson.ScriptLength(script)})
		return
	}
	place := l.place(l.Current)
	l.Playing, l.Hints, l.Revealed = false, 0, s.Kind != lesson.Do && l.Chosen[l.Current] != ""
	at := place.At
	if l.Revealed {
		at = place.Until
	}
	l.Show(at)
	if l.moments != nil { // a story stops at one event, even if others have the same time
		l.ShowAt(l.Sides[0], l.moments[l.Current])
	}
	l.page.placeWindow()
	l.announceStep()
	if s.Kind == lesson.Do {
		l.startTask()
	}
}

// reopen opens a script and takes it to a moment.
func (l *Lesson) reopen(script string, goal player.Goal) {
	l.page.history, l.page.Share.Origin, l.Goal = history{}, nil, &goal
	l.page.open(l.Sides[0], script)
}

// address returns the address of the step.
func (l *Lesson) address() string { return lessonPath + l.Name + "/" + strconv.Itoa(l.Current+1) }

// announceStep updates the address bar, the stored progress, the visible parts and the screen reader for a new step.
func (l *Lesson) announceStep() {
	l.page.Share.Open, l.page.Popover = false, Popover{}
	if !l.isStory() {
		l.saveProgress()
	}
	l.showParts()
	l.speak()
}

// saveProgress puts the step into the address bar and into the storage. A finished lesson stays finished.
func (l *Lesson) saveProgress() {
	p, address, progress := l.page, l.address(), strconv.Itoa(l.Current+1)
	if l.Solution != "" {
		address += "#" + lesson.Escape(l.Solution)
	}
	p.outside.Show(address, true)
	if l.Current == len(l.Plan.Steps) {
		progress = "done"
	}
	p.storage.Keep(keptHasLearned, "yes")
	if p.storage.Kept(keptLesson+l.Name) != "done" {
		p.storage.Keep(keptLesson+l.Name, progress)
	}
}

// IsMoving reports whether the run is on its way to another step, or to an answer.
func (l *Lesson) IsMoving() bool { return l.legs != nil }

// playTo plays the run up to a moment, and then calls a function.
func (l *Lesson) playTo(to consensus.Time, then func()) {
	legs, _ := lesson.PlanLegs(&l.Sides[0].Run, l.T(), to)
	if l.ReducedMotion || len(legs) == 0 {
		l.Show(to)
		then()
		return
	}
	l.legs, l.onArrival, l.Playing, l.Follow, l.Urgent = legs, then, true, true, true
}

// skipToArrival jumps to the moment to which travel is playing.
func (l *Lesson) skipToArrival() {
	l.Show(l.legs[len(l.legs)-1].To)
	l.legs, l.Playing, l.Urgent = nil, false, true
	l.onArrival()
}

// Tick moves the run on, and checks whether the task is solved.
func (l *Lesson) Tick(real consensus.Duration) {
	switch {
	case l.Phase != player.Running:
	case l.legs != nil:
		t, left := lesson.PlayLegs(l.legs, l.T(), real)
		if len(left) == 0 {
			l.skipToArrival()
			return
		}
		l.legs = left
		l.Show(t)
	case l.task != nil:
		l.Player.Tick(l.skim(real))
		l.checkGoal()
	}
}

// Advance goes to the next step, and from the end to the next lesson. While the run plays to a step, it skips there. If a
// question is open, it first lets the run show the answer.
func (l *Lesson) Advance() {
	switch next := l.Current + 1; {
	case l.Plan == nil || l.Phase != player.Running:
	case l.isStory() && l.Current == len(l.Plan.Steps):
		l.Leave()
	case l.Current == len(l.Plan.Steps):
		if name, _ := l.NextLesson(); name != "" {
			l.page.openLesson(name)
		}
	case l.legs != nil:
		l.skipToArrival()
	case l.AwaitsAnswer():
		l.answer(AnswerShown)
	case next < l.firstStep+len(l.places) && l.task == nil && l.Plan.Steps[next].Run == l.locatedRun:
		l.playTo(l.place(next).At, func() { l.GoTo(next) })
	default:
		l.GoTo(next)
	}
}

// Retreat goes to the step before, or to the beginning of this one if the run has left it.
func (l *Lesson) Retreat() {
	switch {
	case l.Plan == nil || l.Phase != player.Running:
	case l.legs != nil:
		l.GoTo(l.Current)
	case l.Current > 0:
		l.GoTo(l.Current - 1)
	}
}

// press handles a key in a lesson, and reports whether the key has a meaning there. A presenter's remote control
// sends PageUp and PageDown.
func (l *Lesson) press(name string) bool {
	switch name {
	case "ArrowRight", "PageDown":
		l.Advance()
	case "ArrowLeft", "PageUp":
		l.Retreat()
	case "f", "F":
		l.page.ToggleFullScreen()
	case "s", "S":
		l.page.ToggleShare()
	case "?":
		l.page.ToggleLegend()
	case "Escape":
		l.page.escape()
	default:
		return false
	}
	return true
}
