package course

import (
	"strconv"

	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/model/playback"
)

// stepPlaces records where consecutive steps begin in the run that they share. The zero value has no places.
type stepPlaces struct {
	run    string         // the name of the run, as long as it is open and unchanged; otherwise ""
	first  int            // the index of the first of these steps in the lesson
	places []lesson.Place // of those steps that the run reaches
}

// at returns the place of a step of the lesson, or nil if it is not known.
func (p *stepPlaces) at(step int) *lesson.Place {
	if step < p.first || step >= p.first+len(p.places) {
		return nil
	}
	return &p.places[step-p.first]
}

// stepsOf returns the steps of a lesson that have places, and the index of a step of the lesson among them.
func (p *stepPlaces) stepsOf(plan *lesson.Lesson, step int) (steps []lesson.Step, index int) {
	return plan.Steps[p.first : p.first+len(p.places)], step - p.first
}

// invalidate records that the run must be opened again for the next step. It keeps the places, which a task still needs.
func (p *stepPlaces) invalidate() { p.run = "" }

// Place returns where the current step begins in its run, or nil as long as that is not known.
func (l *Lesson) Place() *lesson.Place { return l.located.at(l.StepIndex) }

// GoTo shows a step at the moment where it stops, and puts it into the address bar.
func (l *Lesson) GoTo(step int) {
	l.playsIntoStep = false
	l.enterStep(step)
}

// enterStep makes a step the current one, and opens its run if necessary.
func (l *Lesson) enterStep(step int) {
	steps := l.Plan.Steps
	if step != l.StepIndex {
		l.Solution, l.HintsShown = "", 0
	}
	l.StepIndex = max(0, min(step, len(steps)))
	l.motion.stop()
	switch {
	case l.StepIndex == len(steps):
		l.showEnd()
	case l.task != nil || l.located.run != steps[l.StepIndex].Run || l.Place() == nil:
		l.openRunOfStep() // a task has changed the open run, or it is another run, or it has not reached the step
	default:
		l.showStep()
	}
}

// showEnd shows the card that follows the last step.
func (l *Lesson) showEnd() {
	l.player.Pause()
	l.AnswerRevealed = false
	l.task = nil
	l.located.invalidate()
	if l.player.Phase() != player.Running { // the page was opened at the end of the lesson
		script := l.files[l.Plan.Steps[l.StepIndex-1].Run+".txt"]
		l.openScript(script, player.Goal{Cursor: lesson.ScriptLength(script), Frontier: lesson.ScriptLength(script)})
	}
	l.announceStep()
}

// openRunOfStep opens the unchanged run of the current step. When it is open, handleOpened calls enterStep again.
func (l *Lesson) openRunOfStep() {
	l.task, l.AnswerRevealed = nil, false
	l.located = stepPlaces{} // until then another run is shown, to which the places do not belong
	script := l.files[l.Plan.Steps[l.StepIndex].Run+".txt"]
	goal := player.Goal{Frontier: lesson.ScriptLength(script)}
	if l.kind == captions {
		goal.ComputeUntil = l.walkthrough.markers[len(l.walkthrough.markers)-1].At
	}
	l.openScript(script, goal)
}

// showStep shows the text of the current step. After Continue, the run then plays to the step from the previous one.
func (l *Lesson) showStep() {
	l.player.Pause()
	l.AnswerRevealed = l.AnswerByStep[l.StepIndex] != ""
	_, stop := l.motionSpan()
	l.player.Show(stop) // a screen reader hears the events of the whole step at once
	l.ws.Timeline.ResetWindow()
	l.announceStep()
	if !l.playsIntoStep {
		l.arriveAtStep()
		return
	}
	l.player.Show(l.Place().PreviousEnd)
	l.playTo(stop, playback.WaitMax-readingLead, l.arriveAtStep)
	l.motion.hold = readingLead
}

// arriveAtStep is called when the run has reached the current step.
func (l *Lesson) arriveAtStep() {
	if l.kind == foundRun { // it stops at one event, even if others have the same time
		l.player.ShowAt(l.player.Sides[0], l.walkthrough.cursors[l.StepIndex])
	}
	if l.Plan.Steps[l.StepIndex].Kind == lesson.Do && l.task == nil {
		l.startTask()
	}
}

// OpenScript opens a script in place of the current run, and takes the new run to the goal.
func (l *Lesson) openScript(script string, goal player.Goal) {
	l.ws.History.Clear()
	l.awaitsVerdict = false
	l.ws.OpenScript(l.player.Sides[0], script, &goal, l.walkthrough.origin)
}

// Address returns the address of the step.
func (l *Lesson) Address() string { return lessonPath + l.Name + "/" + strconv.Itoa(l.StepIndex+1) }

// announceStep updates the address bar, the stored progress, the visible parts and the screen reader for a new step.
func (l *Lesson) announceStep() {
	l.ws.Share.IsOpen = false
	l.ws.Popover.Close()
	if shared := l.ws.Share.Walkthrough; shared != nil {
		shared.Step = min(l.StepIndex+1, len(l.Plan.Steps)) // the summary makes no sense to someone who has seen no step
	}

	if l.IsWalkthrough() {
		l.showScenarioAddress()
	} else {
		l.saveProgress()
	}
	l.showParts()
	l.announceText()
}

// saveProgress puts the step into the address bar and into the storage. A finished lesson stays finished, and one
// with a skipped task resumes there.
func (l *Lesson) saveProgress() {
	w := l.ws
	address := l.Address()
	if l.Solution != "" {
		address += "#" + lesson.Escape(l.Solution)
	}
	l.course.Platform.ShowAddress(address, true /* replace */)

	progress := strconv.Itoa(l.StepIndex + 1)
	if l.StepIndex == len(l.Plan.Steps) {
		progress = progressDone
		if step, ok := l.SkippedTask(); ok {
			progress = strconv.Itoa(step + 1)
		}
	}

	w.Storage.Store(storageKeyLastLesson, lessonProgressPrefix+l.Name)
	if w.Storage.Load(lessonProgressPrefix+l.Name) != progressDone {
		w.Storage.Store(lessonProgressPrefix+l.Name, progress)
	}
}

// Advance goes to the next step, and from the end to the next lesson. If a question is open, it first lets the run show
// the answer. While the run plays to a question, an answer or a task, it only skips there, so that pressing twice gives
// nothing away.
func (l *Lesson) Advance() {
	if l.CanRetry() {
		l.retry()
		return
	}

	if l.Plan == nil || l.player.Phase() != player.Running {
		return
	}
	if l.IsMoving() {
		l.SkipToArrival()
		if l.Plan.Steps[l.StepIndex].Kind != lesson.Tell {
			return
		}
	}
	switch {
	case l.IsAtLastCaption(), l.IsWalkthrough() && l.StepIndex == len(l.Plan.Steps) && !l.HasOwnRun():
		l.OpenPlayground()
	case l.IsWalkthrough() && l.StepIndex == len(l.Plan.Steps):
		l.Leave()
	case l.StepIndex == len(l.Plan.Steps):
		if name, _ := l.NextLesson(); name != "" && l.files[lesson.ExitFile] == "" {
			l.course.openLesson(name)
		}
	case l.AwaitsAnswer():
		l.SubmitAnswer(AnswerShown)
	default:
		l.playsIntoStep = true
		l.enterStep(l.StepIndex + 1)
	}
}

// GoBack goes to the previous step.
func (l *Lesson) GoBack() {
	if l.Plan != nil && l.player.Phase() == player.Running && l.StepIndex > 0 {
		l.GoTo(l.StepIndex - 1)
	}
}
