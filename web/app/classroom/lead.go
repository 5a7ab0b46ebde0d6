package classroom

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/lesson"
)

// The page of an owner leads a room through its lesson, because the relay has no lessons. The World stops twice for a step
// with a question: at its start for the answers, and at its end for the explanation. For other steps it stops once. The
// page decides by what the relay reports, so several owners agree, and a page that is loaded again goes on.

// lessonLeading is what this page has told the relay about the lesson. It keeps the page from repeating a request.
type lessonLeading struct {
	lastStepRequest, lastExpectation frame.Conduct
	lastNodesRequest                 frame.Conduct
	missedTime                       consensus.Time // a step did not come at this time, because somebody has changed the run
}

// The time for reading a text: a look at the cluster, and about 150 words a minute.
const (
	lookMillis    = 2000
	millisPerByte = 70
)

// nonZeroStopTime returns the time at which the relay stops for a moment of the run. The relay takes 0 as "never".
func nonZeroStopTime(moment consensus.Time) consensus.Time { return max(moment, 1) }

func expectStep(at consensus.Time) frame.Conduct {
	return frame.Conduct{Verb: frame.ExpectStep, Value: uint64(at)}
}

// leadLesson asks or shows the next step if the run has reached it, and tells the relay where to stop next.
func (mode *roomMode) leadLesson() {
	progress, room := &mode.lesson, mode.room
	if progress.showsCluster() {
		mode.sendOnce(&progress.leading.lastNodesRequest, frame.Conduct{Verb: frame.AskForNodes, Value: uint64(room.Status.RunNumber)})
	}

	now := room.Side().Head.Time
	wait := room.Questions.LessonWait
	step := progress.skipTasks(max(int(room.Questions.LessonStep)+1, progress.passedSteps(now)))
	asksFirst := mode.owesQuestion(step)

	switch {
	case room.Status.State == frame.Lobby || wait == frame.WaitsForReaders || room.Questions.MillisLeft > 0:
	case asksFirst && len(mode.placesUpTo(step)) == step:
		mode.sendOnce(&progress.leading.lastStepRequest, frame.Conduct{Verb: frame.AskQuestion, Value: uint64(step)})
		asksFirst = false
	case step <= len(progress.places):
		millis := min(lookMillis+millisPerByte*len(progress.textToRead(room, step)), frame.ReadingMillisMax)
		mode.sendOnce(&progress.leading.lastStepRequest, frame.Conduct{Verb: frame.ShowStep, Value: uint64(step), Millis: uint32(millis)})
		step = progress.skipTasks(step + 1)
		asksFirst = mode.owesQuestion(step)
	case wait != frame.NoLessonWait && progress.leading.missedTime != now:
		progress.leading.missedTime = now
		progress.leading.lastExpectation = frame.Conduct{} // the stop may be that of another page, or the relay's own
	}

	// In a run that an owner has changed, the remaining steps may never come.
	playsOn := room.Status.State == frame.Playing && wait == frame.NoLessonWait && !room.Side().Run.Head().Manual
	isStalled := playsOn && room.Side().Head.State == frame.Idle && step > len(progress.places)
	if step > len(progress.steps) || mode.wasActedOn && (now > progress.scriptEnd || isStalled) {
		mode.sendOnce(&progress.leading.lastExpectation, frame.Conduct{Verb: frame.EndLesson, Value: uint64(room.Status.RunNumber)})
		return
	}

	due := progress.dueTime(step, asksFirst)
	if due != 0 && !hasPassed(due, now) {
		due = max(due, now)
	}
	if due < now || due == progress.leading.missedTime {
		due = 0
	}
	mode.sendOnce(&progress.leading.lastExpectation, expectStep(due))
}

// showsCluster reports whether every step that the room shows has a picture of all nodes. Only then can a student be
// asked what their node replies.
func (l *lessonRun) showsCluster() bool {
	withNodes := []scenario.Stage{"", scenario.StageRing, scenario.StageFlow, scenario.StageRows}
	return !slices.ContainsFunc(l.steps, func(s lesson.Step) bool {
		return s.Kind != lesson.Do && (!slices.Contains(withNodes, s.Stage) || slices.Contains(s.VisiblePanels, lesson.Board))
	})
}

// owesQuestion reports whether the room still has to ask the question of a step, counted from 1. It does not ask what the
// run has answered already.
func (mode *roomMode) owesQuestion(step int) bool {
	isAnswered := step <= len(mode.lesson.places)
	return mode.hasQuestion(step) && mode.room.Questions.Mode != frame.AsksNever && mode.room.LastAskedStep() < step && !isAnswered
}

// dueTime returns when the unchanged run comes to the question or the text of a step, or 0 if it never does.
func (l *lessonRun) dueTime(step int, forQuestion bool) consensus.Time {
	switch {
	case step > len(l.spans):
		return 0
	case forQuestion:
		return nonZeroStopTime(l.spans[step-1].Start)
	}
	return nonZeroStopTime(l.spans[step-1].End)
}

// sendOnce sends a request unless it equals the last one of its kind.
func (mode *roomMode) sendOnce(last *frame.Conduct, request frame.Conduct) {
	if request != *last {
		*last = request
		mode.room.SendRequest(request)
	}
}
