package room

import (
	"errors"
	"math"
	"slices"

	"parley/consensus"
	"parley/live/frame"
)

// The relay does not know the content of lessons. An owner's page sends it the time of the lesson's next step, and the
// World stops there. Then the page either asks the step's question, or shows its text. The World waits while the class
// answers or reads. It never passes a step on its own, because the pages would then give away the answers to questions that
// nobody was asked. So without an owner, it waits there until one is back.

const (
	lessonAnswersMax = 4  // the choices of one question
	lessonStepMax    = 99 // steps are numbered from 1
)

// pageTimeout is how long the page of an owner may take at a step, before the members are told whom they wait for.
const pageTimeout = 3 * Second

var errNoSuchStep = errors.New("the room's lesson has no such step")

// hasLessonLeader reports whether an owner is connected whose page can lead the lesson.
func (r *Room) hasLessonLeader() bool {
	return slices.ContainsFunc(r.members, func(m *member) bool { return m.isOwner && m.conn != nil && !m.lacksLesson })
}

// holdLessonWithoutLeader stops the World where it is, if no page has said when the next step comes and none can.
func (r *Room) holdLessonWithoutLeader() {
	qs := &r.questions
	if qs.lessonStopTime == 0 && qs.deadline == 0 && r.isLessonRunning() && !r.hasLessonLeader() {
		qs.lessonStopTime, r.dirty = max(r.world.Now(), 1), true
	}
}

// awaitPage waits at a step of the lesson: briefly for the page of an owner, and then for an owner to come back.
func (r *Room) awaitPage(now RealTime) {
	qs := &r.questions
	switch {
	case qs.awaitsOwner, r.currentWork != nil, r.stoppedMidway: // the page needs all events of this moment to find the step
	case !r.hasLessonLeader() || qs.deadline != 0 && now >= qs.deadline:
		qs.awaitsOwner = true
		r.requestFlush(nil)
		r.setAnswerDeadline(0)
	case qs.deadline == 0:
		r.requestFlush(nil)
		r.setAnswerDeadline(now + pageTimeout)
	}
}

func (r *Room) hasLessonStep(step uint64) bool {
	return r.lesson != "" && step >= 1 && step <= lessonStepMax
}

// expectLessonStep makes the World stop at a time, in nanoseconds. The time 0 cancels the stop. A time in the past is ignored,
// and so is any time after the lesson's end, because no page would lead the room on from there.
func (r *Room) expectLessonStep(nanos uint64) {
	if at := consensus.Time(min(nanos, math.MaxInt64)); at == 0 || at >= r.world.Now() && !r.lessonEnded {
		r.questions.lessonStopTime = at
		r.questions.changed = true
	}
}

// endLesson makes the results of the lesson's run final, and lets the run go on without it.
func (r *Room) endLesson() {
	// Such a question has waited behind the lesson's text. If it were closed, it would take the place of the last answer.
	r.questions.list = slices.DeleteFunc(r.questions.list, func(q question) bool {
		return q.Open && q.Kind != frame.QuestionFromLesson && len(q.Given) == 0
	})

	r.lessonEnded = true
	r.sendFinalResults()
	r.expectLessonStep(0)
}

// awaitsLessonStep reports whether the run has come to a step of the lesson that no page has asked or shown yet.
func (r *Room) awaitsLessonStep() bool {
	return r.questions.lessonStopTime > 0 && r.world.Now() >= r.questions.lessonStopTime
}

// askLessonQuestion asks the question of a step of the lesson. It is asked once, though the pages of several owners
// may want it.
func (r *Room) askLessonQuestion(step uint64) error {
	switch {
	case r.questionMode == frame.AsksNever:
		return errors.New("the room is not asking questions right now")
	case !r.hasLessonStep(step):
		return errNoSuchStep
	case !r.hasBegun(): // the request was meant for the run before
		return nil
	}
	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Kind == frame.QuestionFromLesson && uint64(q.Index) >= step {
			return nil
		}
	}
	if r.awaitsLessonStep() {
		r.questions.lessonStopTime = r.world.Now() + 1 // the page may be gone before it names the next stop
		r.questions.deadline = 0                       // people have the whole time for their answers
	}
	q := frame.Question{Kind: frame.QuestionFromLesson, Index: consensus.Index(step)}
	r.addQuestion(question{Question: q, Before: r.world.Now()})
	return nil
}

// showLessonStep shows everybody the text of a step, and stops the World while they read it. Showing the step again can
// only shorten that time, since the pages of several owners may want it.
func (r *Room) showLessonStep(step uint64, readingTime RealTime) error {
	questions := &r.questions
	switch {
	case !r.hasLessonStep(step):
		return errNoSuchStep
	case !r.hasBegun(): // the request was meant for the run before
	case step == uint64(questions.lessonStep):
		questions.readingUntil = min(questions.readingUntil, r.now+readingTime)
	case step > uint64(questions.lessonStep):
		questions.lessonStep = uint32(step)
		questions.readingUntil = r.now + readingTime
		r.setAnswerDeadline(0) // the time for answers begins after the reading
		for i := range questions.list {
			if q := &questions.list[i]; q.Kind == frame.QuestionFromLesson && uint64(q.Index) <= step {
				q.Open = false // the text gives the answer away
			}
		}
	}
	return nil
}

func (r *Room) isReading() bool { return r.questions.readingUntil != 0 }

// readingDeadline returns when the time for reading ends, or 0. A paused room shows its text until an owner plays or steps.
func (r *Room) readingDeadline() RealTime {
	if !r.isRunning() {
		return 0
	}
	return r.questions.readingUntil
}

// endReading lets the World continue, if the class is reading.
func (r *Room) endReading() {
	if r.isReading() {
		r.questions.readingUntil, r.questions.changed = 0, true
		r.resetTarget()
	}
}

// lessonWait returns why the World waits for the lesson.
func (r *Room) lessonWait() frame.LessonWait {
	switch {
	case r.isReading():
		return frame.WaitsForReaders
	case r.questions.awaitsOwner:
		return frame.WaitsForOwner
	case r.questions.deadline != 0 && r.awaitsLessonStep():
		return frame.WaitsForPage
	}
	return frame.NoLessonWait
}
