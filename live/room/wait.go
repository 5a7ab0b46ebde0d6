package room

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
	"parley/internal/limit"
	"parley/live/frame"
)

// When the World waits, everybody in the room waits with it. It waits for tabs that run a node, for members who
// were asked a question, and for a lesson (lesson.go). Each wait ends at waitDeadline, except that for an absent owner.
// For a question, the World first runs up to questionStopTime. Then the time for the answers begins (updateAnswerTimer).
// It stands still while the room is paused.

// freeWait is the part of each wait for a tab that costs no credit. The room has a credit of milliseconds for longer
// waits, which comes back slowly. So a slow tab cannot slow down the run for long.
const freeWait = 50 * Millisecond

// waitCreditRate refills the credit by 50 ms each second, up to 2000 ms.
var waitCreditRate = limit.PerSecond(50, 2000)

// reconnectGrace is how long the World waits for the answer of a member whose connection has ended. They may be back
// soon, for example after a restart of the relay.
const reconnectGrace = 5 * Second

// excusedWait is the time for the answers of excused members, if the World waits for them (see waitsForExcused).
const excusedWait = 8 * Second

// repeatedPressTime is how long after a countdown has begun an owner's Play or Step is taken to be meant for what came before.
const repeatedPressTime = 2 * Second

// excusedWaitRate limits how often active guests have to wait for excused members at a question about the run.
var excusedWaitRate = limit.Rate{Burst: 3, Every: int64(Minute)}

// waitDeadline returns until when the World waits if nothing arrives, or 0 if it does not wait.
func (r *Room) waitDeadline() RealTime {
	if r.currentWork != nil {
		if s := r.seat(r.currentWork.Node); s.hasTabInSync() && s.currentTask != nil && !s.currentTask.hasAllEffects {
			return r.tabDeadline(s.currentTask)
		}
		return 0
	}
	if r.isReading() {
		return r.readingDeadline()
	}
	return r.questionDeadline()
}

// questionDeadline returns until when the World waits for the answers of members, or 0 if it does not.
func (r *Room) questionDeadline() (until RealTime) {
	questions := &r.questions
	if questions.deadline == 0 || r.awaitsLessonStep() {
		return questions.deadline
	}
	for _, m := range r.members {
		switch {
		case until == questions.deadline: // nobody has longer, and this runs several times for each frame
			return until
		case r.isAwaited(m):
			until = max(until, r.answerDeadline(m))
		case r.isSilent(m):
			until = max(until, questions.excusedDeadline)
		}
	}
	return until
}

// countdownEnd returns when the countdown on a member's screen ends. An excused member sees only the time that the World
// grants them, which may be none: the question closes as soon as the others have answered.
func (r *Room) countdownEnd(m *member) RealTime {
	questions := &r.questions
	hasOwnTime := questions.excusedDeadline > r.now
	if m.isExcused && r.isSilent(m) && (hasOwnTime || !m.isOwner) { // an owner needs the class's time to lead it
		return min(questions.deadline, questions.excusedDeadline)
	}
	return questions.deadline
}

// answerDeadline returns until when the World waits for the answer of a member.
func (r *Room) answerDeadline(m *member) RealTime {
	// Phones fall asleep during a long pause, and waking one takes longer than reconnectGrace.
	mayBeAsleep := r.state == frame.Paused || slices.ContainsFunc(r.questions.list, func(q question) bool {
		return slices.Contains(q.Asleep, m.number)
	})
	if m.conn == nil && !mayBeAsleep {
		return min(r.questions.deadline, m.disconnectedAt+reconnectGrace)
	}
	return r.questions.deadline
}

// tabDeadline returns until when the World waits for the effects of a tab. While an operation is pending the wait is
// short, since several tabs may have work that was sent ahead. A tab that connects again gets its task again, but no
// more time.
func (r *Room) tabDeadline(t *task) RealTime {
	if len(r.pendingOps) > 0 {
		return min(t.sentAt, t.neededAt) + freeWait
	}
	credit := RealTime(r.waitCredit.TokensLeft(int64(t.neededAt), waitCreditRate)) * Millisecond
	return t.neededAt + min(r.config.Limits.EffectsTimeout, max(freeWait, credit))
}

// chargeWait takes the time that the World has waited for a task from the credit, however the wait has ended.
func (r *Room) chargeWait(now RealTime, t *task) {
	if waited := min(t.waitEnd(now)-t.neededAt, r.config.Limits.EffectsTimeout) - freeWait; waited > 0 {
		r.waitCredit.Spend(int64(now), waitCreditRate, int(waited/Millisecond))
	}
}

// questionStopTime returns the virtual time at which the World stops for people. There it waits for the answers of
// members, for the next step of the lesson, or while the members read.
func (r *Room) questionStopTime() consensus.Time {
	if r.isReading() {
		return r.world.Now()
	}
	questions := &r.questions
	stop := cmp.Or(questions.lessonStopTime, math.MaxInt64)
	for i := range questions.list {
		if q := &questions.list[i]; q.Open && r.questionMode >= frame.AsksAndWaits {
			stop = min(stop, q.Before)
		}
	}
	return stop
}

// clampToQuestion returns t, or the earlier time at which the World has to stop for a question.
func (r *Room) clampToQuestion(t consensus.Time) consensus.Time {
	return min(t, max(r.questionStopTime(), r.world.Now()))
}

// isAwaited reports whether the World waits for a member's answer.
func (r *Room) isAwaited(m *member) bool { return !m.isExcused && r.hasUnanswered(m) }

// isAsked reports whether an open question is for a member. Owners are asked only about their own nodes, because they
// lead the class, and one of their tabs may be on a projector.
func (r *Room) isAsked(m *member) bool {
	return slices.ContainsFunc(r.questions.list, func(q question) bool { return r.isAddressedTo(&q, m) })
}

// hasUnanswered reports whether a member has yet to answer a question.
func (r *Room) hasUnanswered(m *member) bool {
	return slices.ContainsFunc(r.questions.list, func(q question) bool { return r.isAddressedTo(&q, m) && !q.isAnsweredBy(m) })
}

// isAddressedTo reports whether a question is open and is addressed to a member.
func (r *Room) isAddressedTo(q *question, m *member) bool {
	return q.Open && r.mayAnswer(q, m) && (q.Kind == frame.QuestionWillAccept || !m.isOwner)
}

// isSilent reports whether a member could answer some question now, but has not.
func (r *Room) isSilent(m *member) bool {
	return slices.ContainsFunc(r.questions.list, func(q question) bool { return r.isSilentAt(&q, m) })
}

func (r *Room) isSilentAt(q *question, m *member) bool {
	seesIt := m.conn != nil && (q.Kind != frame.QuestionFromLesson || !m.lacksLesson)
	return seesIt && !m.skipsQuestions && r.isAddressedTo(q, m) && !q.isAnsweredBy(m)
}

// silentMembers returns the numbers of the members who could answer a question now, but have not.
func (r *Room) silentMembers(q *question) (numbers []uint32) {
	for _, m := range r.members {
		if r.isSilentAt(q, m) {
			numbers = append(numbers, m.number)
		}
	}
	return numbers
}

// updateAnswerTimer starts the time for answers when the World stops at a question. It lets the World continue when all
// have answered, or when the time for answers or for reading is up.
func (r *Room) updateAnswerTimer(now RealTime) {
	if until := r.readingDeadline(); until != 0 && now >= until {
		r.endReading()
	}
	questions := &r.questions
	if questions.awaitsOwner && (r.isReading() || !r.awaitsLessonStep()) {
		questions.awaitsOwner = false
		r.setAnswerDeadline(0)
	}
	if r.unattended || r.isReading() {
		return
	}

	isAtQuestion := r.world.Now() >= r.questionStopTime()
	switch {
	case r.awaitsLessonStep():
		r.awaitPage(now)
		return
	case isAtQuestion && questions.deadline == 0:
		r.startAnswerTimer(now)
	case !isAtQuestion && questions.deadline != 0:
		r.setAnswerDeadline(0)
	}
	if questions.deadline != 0 && r.currentWork == nil && now >= r.waitDeadline() {
		r.closeQuestions()
	}
	r.holdLessonWithoutLeader()
}

// startAnswerTimer starts the time for answers. It decides once whether excused members are waited for. Otherwise the
// first of them who answers would close the question for the others.
func (r *Room) startAnswerTimer(now RealTime) {
	var present, asked []*member
	for _, m := range r.members {
		if isPresent := m.conn != nil || now < m.disconnectedAt+reconnectGrace; isPresent && !m.skipsQuestions {
			present = append(present, m)
			if r.isAsked(m) {
				asked = append(asked, m)
			}
		}
	}
	for i := range r.questions.list {
		q := &r.questions.list[i]
		q.Present, q.Heard = r.silentMembers(q), nil
	}
	r.questions.excusedDeadline = 0
	if r.waitsForExcused(now, present, asked) {
		r.questions.excusedDeadline = now + excusedWait
	}
	if slices.ContainsFunc(asked, func(m *member) bool { return !m.isExcused }) {
		r.setAnswerDeadline(now + frame.AnswerMillisMax*Millisecond)
	} else {
		r.setAnswerDeadline(now + excusedWait)
	}
	r.questions.skippableAt = now + repeatedPressTime
}

// waitsForExcused reports whether the World waits for the excused members among those who are asked. Without such waits,
// a class that has missed one question could never answer again: each question would close at once, or as soon as the
// only attentive student has answered. A lesson has few questions, so each of them gives excused members a way back in.
func (r *Room) waitsForExcused(now RealTime, present, asked []*member) bool {
	excused := 0
	for _, m := range asked {
		if m.isExcused {
			excused++
		}
	}
	switch {
	case !slices.ContainsFunc(present, func(m *member) bool { return !m.isExcused && !m.isOwner }):
		return true // no guest is held up
	case slices.ContainsFunc(r.questions.list, func(q question) bool { return q.Open && q.Kind == frame.QuestionFromLesson }):
		return excused > 0
	case excused < len(asked) && 2*excused > len(asked):
		return true
	}
	return excused > 0 && r.excusedWaits.Take(int64(now), excusedWaitRate, 1) == 0
}

// setExcused sets whether the World continues without waiting for a member's answers.
func (r *Room) setExcused(m *member, excused bool) {
	m.wasIdle = m.wasIdle && excused
	if m.isExcused != excused {
		m.isExcused = excused
		r.stateChanged, r.dirty = true, true
	}
}

// setAnswerDeadline starts the time for answers, or ends it if the deadline is 0.
func (r *Room) setAnswerDeadline(deadline RealTime) {
	r.questions.deadline, r.questions.skippableAt = deadline, 0
	r.questions.changed = true
	r.resetTarget()
}

// extendCountdown adds a span that does not count to the time for answers, if that has begun.
func (qs *questions) extendCountdown(span RealTime) {
	if qs.deadline == 0 {
		return
	}
	qs.deadline += span
	if qs.excusedDeadline != 0 {
		qs.excusedDeadline += span
	}
}

// closeQuestions closes the questions for which the World has waited, and excuses those who have not answered.
func (r *Room) closeQuestions() {
	questions := &r.questions
	if questions.deadline == 0 || r.awaitsLessonStep() { // the wait for a page is not one for answers
		return
	}
	r.dirty = true

	var idle []uint32
	for i := range questions.list {
		if q := &questions.list[i]; q.Open {
			q.Missed = r.missedBy(q)
			idle = append(idle, r.idleMembers(q)...)
		}
	}
	for _, m := range r.members { // only now, because missedBy gives excused members a shorter countdown
		m.wasIdle = m.wasIdle || slices.Contains(idle, m.number)
		if m.conn != nil && r.isAwaited(m) {
			r.setExcused(m, true)
		}
	}
	for i := range questions.list {
		q := &questions.list[i]
		q.Open, q.Present, q.Asleep, q.Heard = false, nil, nil, nil
	}
	questions.quietUntil = max(questions.quietUntil, r.now+quietTime) // people look at the answers
	r.setAnswerDeadline(0)
}
