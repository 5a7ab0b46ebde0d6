package live

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// AwaitedNames returns the members whose answers the run waits for: first those with a node ("N3 Ada"), then the
// others, each once. Owners without a node need not answer, nor do members who are excused from all questions.
// A guest is not told who has answered, and gets none.
func (r *Room) AwaitedNames() []string {
	if !r.IsOwner() {
		return nil
	}

	var nodeNames, otherNames []string
	for i := range r.Status.Members {
		m := &r.Status.Members[i]
		if !m.Connected || m.Excused {
			continue
		}

		owed := slices.DeleteFunc(slices.Clone(r.Questions.List), func(q frame.Question) bool { return !r.awaitsAnswer(&q, m.Number) })
		forNode := slices.IndexFunc(owed, func(q frame.Question) bool { return q.Kind == frame.QuestionWillAccept })
		switch {
		case forNode >= 0:
			nodeNames = append(nodeNames, r.NodeWithMemberName(owed[forNode].Node))
		case len(owed) > 0 && !m.Owner:
			otherNames = append(otherNames, m.Name)
		}
	}
	return append(nodeNames, otherNames...)
}

// ChoiceOf returns what a member has answered, 0 for nothing.
func ChoiceOf(q *frame.Question, member uint32) frame.Choice {
	for _, answer := range q.Given {
		if answer.Member == member {
			return answer.Choice
		}
	}
	return 0
}

// hidesNodeQuestions reports whether the projector and the teacher show q instead of the questions for single nodes. A
// question for the whole class is preferred, unless it is closed and the room waits for other answers.
func (r *Room) hidesNodeQuestions(q frame.Question) bool {
	return q.Kind != frame.QuestionWillAccept && (q.Open || r.Questions.MillisLeft == 0)
}

// awaitedQuestion returns the question that holds up the run, or nil. Members who are not excused count first, because
// the room waits longest for them. Among their questions, one for the whole class comes first, and then the latest.
func (r *Room) awaitedQuestion() (best *frame.Question) {
	if r.Questions.Mode < frame.AsksAndWaits {
		return nil
	}
	for _, excused := range []bool{false, true} {
		for i := range r.Questions.List {
			q := &r.Questions.List[i]
			isForNode := q.Kind == frame.QuestionWillAccept
			isAwaited := slices.ContainsFunc(r.Status.Members, func(m frame.Member) bool {
				takesPart := m.Connected && !r.isProjector[m.Number] && (!m.Owner || isForNode)
				return takesPart && m.Excused == excused && r.awaitsAnswer(q, m.Number)
			})
			switch {
			case !isAwaited:
			case best == nil, !isForNode && best.Kind == frame.QuestionWillAccept:
				best = q
			case isForNode == (best.Kind == frame.QuestionWillAccept) && q.Number > best.Number:
				best = q
			}
		}
		if best != nil {
			break
		}
	}
	return best
}

// outcomeLifetime is how long a member who answers questions sees a closed one, in real time without pauses.
const outcomeLifetime = 12 * consensus.Second

// outcome identifies what a closed question shows. It changes when the run reveals the answer.
type outcome struct {
	runNumber, questionNumber uint32
	right                     frame.Choice
}

// expiringOutcome returns the outcome of the current question, and how long it has been shown. It returns false if the
// question stays: the teacher and the projector keep it for discussion, and a lesson replaces it with its next step.
func (r *Room) expiringOutcome() (o outcome, age consensus.Duration, found bool) {
	q := r.currentQuestion()
	if q == nil || q.Open || q.Kind == frame.QuestionFromLesson || !r.Role().AnswersQuestions() {
		return outcome{}, 0, false
	}
	if o = (outcome{r.Status.RunNumber, q.Number, q.Right}); o == r.shownOutcome {
		age = r.shownOutcomeAge
	}
	return o, age, true
}

// ShownQuestion returns the question that this tab shows, or nil.
func (r *Room) ShownQuestion() *frame.Question {
	if _, age, _ := r.expiringOutcome(); age >= outcomeLifetime {
		return nil
	}
	return r.currentQuestion()
}

// currentQuestion returns the question that matters most to this tab, or nil. One that this member still has to answer
// comes first, then the latest open one, then the latest one. The projector and the teacher show the question that the
// room waits for, and otherwise prefer questions for the whole class.
func (r *Room) currentQuestion() *frame.Question {
	var best *frame.Question
	isAnswering := r.Role().AnswersQuestions()
	for i := range r.Questions.List {
		q := &r.Questions.List[i]
		if !isAnswering && q.Kind == frame.QuestionWillAccept && slices.ContainsFunc(r.Questions.List, r.hidesNodeQuestions) {
			continue
		}
		if isAnswering && !r.IsForMe(q) && !r.IsOwner() { // an owner with a node also sees the questions for others
			continue
		}
		if isAnswering && q.Open && q.Kind != frame.QuestionFromLesson && r.WaitsForLesson() {
			continue // it comes after the lesson's text, and must not displace the answer that the text explains
		}
		if isAnswering && r.awaitsAnswer(q, r.MyNumber) {
			return q
		}
		if best == nil || takesPrecedence(q, best) {
			best = q
		}
	}
	mayChangeAnswer := isAnswering && best != nil && best.Open && r.IsForMe(best)
	if !isAnswering || r.IsOwner() && !mayChangeAnswer {
		return cmp.Or(r.awaitedQuestion(), best)
	}
	return best
}

// takesPrecedence reports whether q is shown rather than other. Open questions come first, and then later ones.
func takesPrecedence(q, other *frame.Question) bool {
	if q.Open != other.Open {
		return q.Open
	}
	return q.Number > other.Number
}

// LastAskedStep returns the last lesson step whose question the room has asked, counted from 1, or 0 if there is none.
func (r *Room) LastAskedStep() (step int) {
	for i := range r.Questions.List {
		if q := &r.Questions.List[i]; q.Kind == frame.QuestionFromLesson {
			step = max(step, int(q.Index))
		}
	}
	return step
}

// WaitsForLesson reports whether the run is paused at a step of its lesson, for its readers or for an owner.
func (r *Room) WaitsForLesson() bool { return r.Questions.LessonWait != frame.NoLessonWait }

// EndReading lets the lesson go on after the text that is shown. Unlike Play, it cannot close a question that has just come.
func (r *Room) EndReading() {
	if step := r.Questions.LessonStep; step > 0 {
		r.sendAsOwner(frame.Conduct{Verb: frame.ShowStep, Value: uint64(step), Millis: 0})
	}
}

// pendingAnswer is an answer that the relay has not confirmed yet. Its zero value is none.
type pendingAnswer struct {
	frame.Choose
	runNumber uint32
	isSent    bool // since the connection last changed
}

// AnswerQuestion answers the question that is shown. Without a connection, the answer is sent when that is back.
func (r *Room) AnswerQuestion(c frame.Choice) {
	if q := r.ShownQuestion(); q != nil && q.Open {
		r.answer = pendingAnswer{Choose: frame.Choose{QuestionNumber: q.Number, Choice: c}, runNumber: r.Status.RunNumber}
		r.sendAnswer()
	}
}

func (r *Room) sendAnswer() {
	if r.IsConnected() && !r.answer.isSent {
		r.answer.isSent = true
		r.Side().Request(player.Request{Command: r.answer.Choose, OnRefusal: player.IgnoreRefusal}) // see settleAnswer
	}
}

// settleAnswer compares the pending answer with the relay's questions. It has arrived, or is too late, or must be sent again.
func (r *Room) settleAnswer() {
	if r.answer.Choice == 0 {
		return
	}
	i := slices.IndexFunc(r.Questions.List, func(q frame.Question) bool { return r.PendingChoice(&q) != 0 })
	switch {
	case i >= 0 && ChoiceOf(&r.Questions.List[i], r.MyNumber) == r.answer.Choice:
		r.answer = pendingAnswer{}
	case i < 0 || !r.Questions.List[i].Open:
		r.answer = pendingAnswer{}
		r.player.Fail(texts.Get("play.too-late"))
	default:
		r.sendAnswer()
	}
}

// PendingChoice returns this member's answer to a question if the relay has not confirmed it yet, and otherwise 0.
func (r *Room) PendingChoice(q *frame.Question) frame.Choice {
	if q.Number != r.answer.QuestionNumber || r.Status.RunNumber != r.answer.runNumber {
		return 0
	}
	return r.answer.Choice
}

// SetQuestionMode sets how the room asks questions.
func (r *Room) SetQuestionMode(mode frame.QuestionMode) {
	r.sendAsOwner(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(mode)})
}

// Role is the part that a tab plays in a room that asks questions, or for which it was opened.
type Role string

// The roles. An owner without a node is a teacher.
const (
	RoleNone      Role = "" // the room asks nothing, or the owner has not begun the run
	RoleProjector Role = "wall"
	RoleTeacher   Role = "lead"
	RoleNode      Role = "node"
	RoleStudent   Role = "student" // without a node
)

// AnswersQuestions reports whether the member answers questions.
func (r Role) AnswersQuestions() bool { return r == RoleNode || r == RoleStudent }

// Role returns the role of this tab.
func (r *Room) Role() Role {
	switch {
	case r.Purpose == ForProjector:
		return RoleProjector
	case r.Purpose == ForNode && r.MyNode() != consensus.None:
		return RoleNode
	case !r.HasStatus() || r.Questions.Mode == frame.AsksNever:
		return RoleNone
	case r.MyNode() != consensus.None:
		return RoleNode
	case !r.IsOwner():
		return RoleStudent
	case r.Status.State == frame.Lobby:
		return RoleNone
	}
	return RoleTeacher
}

const (
	millisPerSecond = 1000
	// countdownMinMillis is the value at which the countdown for answers stops. Only the relay sets it to 0.
	countdownMinMillis = 1
)

func secondsRoundedUp(millis uint32) int {
	return int((millis + millisPerSecond - 1) / millisPerSecond)
}

// SecondsLeft returns the remaining time for answers, rounded up to whole seconds.
func (r *Room) SecondsLeft() int { return secondsRoundedUp(r.Questions.MillisLeft) }

// isCountingDown reports whether the time for answers, or for reading their outcome, is running.
func (r *Room) isCountingDown() bool {
	if r.Status.State == frame.Paused {
		return false
	}
	_, age, found := r.expiringOutcome()
	return r.Questions.MillisLeft > countdownMinMillis || found && age < outcomeLifetime
}

// tickQuestions counts down the time for answers, and for reading their outcome.
func (r *Room) tickQuestions(elapsed consensus.Duration) {
	if !r.isCountingDown() {
		return
	}
	if o, age, found := r.expiringOutcome(); found {
		r.shownOutcome = o
		r.shownOutcomeAge = age + min(elapsed, consensus.Second) // a hidden tab reports all its time at once
	}

	before := r.Questions.MillisLeft
	if before == 0 {
		return
	}
	r.Questions.MillisLeft -= min(before-countdownMinMillis, uint32((elapsed+consensus.Millisecond/2)/consensus.Millisecond))
}
