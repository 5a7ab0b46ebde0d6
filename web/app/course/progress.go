package course

import (
	"slices"
	"strconv"

	"parley/web/app/workspace"
	"parley/web/lesson"
	"parley/web/texts"
)

// storageKeyLastLesson holds the progress key of the lesson that was open last; /learn continues from there.
const storageKeyLastLesson = "learns"

// lessonProgressPrefix, followed by the name of a lesson, is the storage key of the visitor's progress. The value is
// the number of a step, or progressDone. The catalog of lessons reads it.
const lessonProgressPrefix = "lesson."

const progressDone = "done"

// storeProgress stores a value and reports whether that worked. If not, it tells the visitor.
func storeProgress(ws *workspace.Workspace, key, value string) bool {
	ok := ws.Storage.Store(key, value)
	if !ok {
		ws.Player.Unsaved.Report(texts.Get("unsaved.progress"))
	}
	return ok
}

// progress is how far the reader has come in one lesson of the course. Only this file stores it.
type progress struct {
	ws          *workspace.Workspace
	lessonName  string
	solvedTasks []string // the IDs of the steps solved on this visit, since a figure has no storage
}

func (p *progress) key() string { return lessonProgressPrefix + p.lessonName }

// taskKey returns the storage key that marks the task of a step as solved.
func (p *progress) taskKey(step *lesson.Step) string { return "task." + p.lessonName + "." + step.ID }

func (p *progress) isDone(key string) bool { return p.ws.Storage.Load(key) == progressDone }

// savedStep returns the index of the step at which the lesson resumes.
func (p *progress) savedStep(plan *lesson.Lesson) int {
	saved := findStep(plan, p.ws.Storage.Load(p.key()))
	return min(saved, max(0, len(plan.Steps)-1)) // the lesson may have become shorter, and must not resume at its summary
}

// saveStep records the index of the step that is shown. The summary finishes a lesson, unless a task was skipped.
func (p *progress) saveStep(plan *lesson.Lesson, step int) {
	p.ws.Storage.Store(storageKeyLastLesson, p.key())
	switch skipped := p.skippedTask(plan); {
	case p.isDone(p.key()): // a finished lesson stays finished
	case step < len(plan.Steps):
		storeProgress(p.ws, p.key(), strconv.Itoa(step+1))
	case skipped > 0:
		storeProgress(p.ws, p.key(), strconv.Itoa(skipped))
	default:
		storeProgress(p.ws, p.key(), progressDone)
	}
}

func (p *progress) saveSolved(step *lesson.Step) {
	p.solvedTasks = append(p.solvedTasks, step.ID)
	storeProgress(p.ws, p.taskKey(step), progressDone)
}

// skippedTask returns the number, from 1, of the first step whose task keeps the lesson from being done, or 0.
func (p *progress) skippedTask(plan *lesson.Lesson) int {
	if p.isDone(p.key()) {
		return 0
	}
	return 1 + slices.IndexFunc(plan.Steps, func(s lesson.Step) bool {
		return s.Kind == lesson.Do && !slices.Contains(p.solvedTasks, s.ID) && !p.isDone(p.taskKey(&s))
	})
}
