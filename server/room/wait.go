package room

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/server/limit"
)

// When the World waits, everybody in the room waits with it. It waits for tabs that run a node, and for people who
// were asked. For both, waitDeadline says until when, so every wait ends. For people, the World stops at questionTime,
// and the time for their answers begins when it is there (updateAnswerTimer).

// freeWait is the part of each wait for a tab that costs no credit. The room has a credit of milliseconds for longer
// waits, which comes back slowly. So a slow tab cannot slow down the run for long.
const freeWait = 50 * Millisecond

// creditRate counts milliseconds.
var creditRate = limit.PerSecond(50, 2000)

// returnTime is how long the World waits for the answer of a member whose connection has ended. They may be back soon,
// for example after a restart of the relay.
const returnTime = 5 * Second

// missedTime is how long a question stays open if all members who were asked are excused. Otherwise it would close at
// once, and they could never answer again.
const missedTime = 8 * Second

// doublingsMax is how often a member's probation can double, see setMisses.
const doublingsMax = 10

// waitDeadline returns until when the World waits if nobody answers, or 0 if it does not wait.
func (r *Room) waitDeadline() Moment {
	if r.work != nil && r.hasOwnEngines() {
		return r.ownDeadline(r.seat(r.work.Node))
	}
	if r.work != nil {
		if s := r.seat(r.work.Node); s.tab() != nil && !s.tabBehind && s.sent != nil && !s.sent.done {
			return r.tabDeadline(s.sent)
		}
		return 0
	}
	return r.questionDeadline()
}

// questionDeadline returns until when the World waits for the answers of members, or 0 if it does not.
func (r *Room) questionDeadline() (until Moment) {
	questions := &r.questions
	if questions.deadline == 0 || r.awaitsLessonQuestion() {
		return questions.deadline
	}
	begun, allExcused := questions.deadline-frame.AnswerTime*Millisecond, true
	for _, m := range r.members {
		if r.isAsked(m) && !m.isExcused() {
			allExcused = false
		}
		if r.isAwaited(m) {
			until = max(until, r.answerDeadline(m))
		}
	}
	if allExcused && slices.ContainsFunc(r.members, func(m *member) bool { return m.conn != nil && !m.watchOnly && r.hasUnanswered(m) }) {
		until = begun + missedTime
	}
	return until
}

// answerDeadline returns until when the World waits for the answer of a member.
func (r *Room) answerDeadline(m *member) Moment {
	if m.conn == nil {
		return min(r.questions.deadline, m.left+returnTime)
	}
	return r.questions.deadline
}

// tabDeadline returns until when the World waits for the answer of a tab. While an operation is pending the wait is
// short, since several tabs may have work that was sent ahead.
func (r *Room) tabDeadline(t *task) Moment {
	if len(r.pending) > 0 {
		return t.sentAt + freeWait
	}
	from := t.waitingSince()
	return from + min(r.config.Limits.Patience, max(freeWait, Moment(r.waitCredit.Left(int64(from), creditRate))*Millisecond))
}

// chargeWait takes the time that the World has waited for a task from the credit.
func (r *Room) chargeWait(now Moment, t *task) {
	if waited := now - t.neededAt - freeWait; !t.sentAhead && waited > 0 {
		r.waitCredit.Spend(int64(now), creditRate, int(waited/Millisecond))
	}
}

// questionTime returns the moment at which the World stops: for the answers of people, or until a page has asked the
// next question of the lesson.
func (r *Room) questionTime() consensus.Time {
	questions, at := &r.questions, consensus.Time(math.MaxInt64)
	if r.asking < frame.AsksWaits {
		return at
	}
	if questions.lessonDue > 0 {
		at = questions.lessonDue
	}
	for i := range questions.list {
		if q := &questions.list[i]; q.Open {
			at = min(at, q.Before)
		}
	}
	return at
}

// stopAtQuestion returns the time up to which the World may run now if it wants to run up to t.
func (r *Room) stopAtQuestion(t consensus.Time) consensus.Time {
	stop := r.questionTime()
	if r.game.Stage.Secret() {
		stop = r.game.Until
	}
	return min(t, max(stop, r.world.Now()))
}

// awaitsLessonQuestion reports whether the run has come to a question of the lesson that no page has asked yet.
func (r *Room) awaitsLessonQuestion() bool {
	questions := &r.questions
	return r.asking >= frame.AsksWaits && questions.lessonDue > 0 && r.world.Now() >= questions.lessonDue
}

// isAwaited reports whether the World waits for a member's answer.
func (r *Room) isAwaited(m *member) bool { return !m.isExcused() && r.hasUnanswered(m) }

// isAsked reports whether an open question is for a member. Owners are asked only about their own nodes, because they
// lead the class, and one of their tabs may be on a projector.
func (r *Room) isAsked(m *member) bool {
	return slices.ContainsFunc(r.questions.list, func(q question) bool { return r.isAddressedTo(&q, m) })
}

// hasUnanswered reports whether a member has yet to answer a question.
func (r *Room) hasUnanswered(m *member) bool {
	return slices.ContainsFunc(r.questions.list, func(q question) bool { return r.isAddressedTo(&q, m) && !q.answeredBy(m) })
}

// isAddressedTo reports whether a question is open and is addressed to a member.
func (r *Room) isAddressedTo(q *question, m *member) bool {
	return q.Open && r.mayAnswer(q, m) && (q.Kind == frame.ToNode || !m.owner)
}

// updateAnswerTimer starts the time for answers when the World stops at a question. It lets the World continue when all
// have answered or the time is up.
func (r *Room) updateAnswerTimer(now Moment) {
	if r.unattended {
		return
	}
	questions := &r.questions
	if stopped := r.world.Now() >= r.questionTime(); stopped != (questions.deadline != 0) {
		questions.deadline, questions.changed = 0, true
		if stopped {
			questions.deadline = now + frame.AnswerTime*Millisecond
		}
		r.resetTarget()
	}
	if questions.deadline != 0 && r.work == nil && now >= r.waitDeadline() {
		r.closeQuestions()
	}
}

// excuse lets the World continue without a member's answers, until the member answers again.
func (r *Room) excuse(m *member) { r.setProbation(m, max(m.probation, 1)) }

// setMisses notes how often the World has waited in vain for a member, or for others from the address of a newcomer.
// The World waits for them again after one answer, and after twice as many for each further miss. So nobody makes the
// class wait often by answering now and then, or by joining again.
func (r *Room) setMisses(m *member, misses int) {
	if m.misses = misses; misses > 0 {
		r.setProbation(m, 1<<min(misses-1, doublingsMax))
	}
}

// setProbation sets how many answers a member has to give before the World waits for them.
func (r *Room) setProbation(m *member, answers int) {
	r.stateChanged = r.stateChanged || (m.probation > 0) != (answers > 0)
	m.probation = answers
}

// closeQuestions closes the questions for which the World has waited, and notes who has not answered.
func (r *Room) closeQuestions() {
	questions := &r.questions
	if questions.deadline == 0 {
		return
	}
	var missedFrom []Visitor
	for _, m := range r.members {
		switch deadline := r.answerDeadline(m); {
		case !r.isAwaited(m):
		case m.conn == nil && (r.now < deadline || r.now > deadline+Second): // their absence has not held up the others
		case r.now < deadline: // an owner does not want to wait
			r.excuse(m)
		default:
			r.setMisses(m, m.misses+1)
			if m.from != 0 && !slices.Contains(missedFrom, m.from) {
				missedFrom = append(missedFrom, m.from)
				r.misses.Add(m.from, 1)
			}
		}
	}
	for i := range questions.list {
		questions.list[i].Open = false
	}
	if r.awaitsLessonQuestion() {
		questions.lessonDue = 0
	}
	questions.deadline, questions.changed = 0, true
	questions.quietUntil = max(questions.quietUntil, r.now+quietTime) // people look at the answers
	r.resetTarget()
}
