package page

import (
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
)

// Quiz asks the visitor to answer the requests of the running cluster in the place of its nodes.
type Quiz struct {
	Request      lesson.Request
	IsAsking     bool   // the run is paused at the request; otherwise it is on its way there
	ChosenAnswer string // "yes" or "no"; "": nothing yet
	Revealed     bool   // the run has shown the answer
	RightAnswers int
	TotalAnswers int
}

// Quiz returns the quiz that is running, or nil.
func (p *Page) Quiz() *Quiz { return p.quiz }

// CanStartQuiz reports whether the page offers a quiz. That needs a single run in the playground, and an algorithm whose
// nodes answer requests with yes or no.
func (p *Page) CanStartQuiz() bool {
	s := p.Side()
	return p.isSingleSimulation() && !s.HasOwnEngine() && !s.Run.Protocol.IsByzantine()
}

// ToggleQuiz begins a quiz, or ends it.
func (p *Page) ToggleQuiz() {
	canBegin := p.Player.Phase == player.Running && !p.Player.IsComparing() && !p.Side().IsTrace
	if p.quiz != nil || !canBegin {
		p.endQuiz()
		return
	}
	p.quiz = &Quiz{}
	p.Popover = Popover{}
	p.seekQuestion()
}

// endQuiz ends the quiz, if one is running.
func (p *Page) endQuiz() {
	if p.quiz != nil {
		p.quiz = nil
		p.Player.Stops.ActivityEnd = 0
	}
}

// dropQuestion forgets the question of the quiz, if there is one. The score stays.
func (p *Page) dropQuestion() {
	if q := p.quiz; q != nil {
		*q = Quiz{RightAnswers: q.RightAnswers, TotalAnswers: q.TotalAnswers}
	}
}

// seekQuestion lets the run play on to the next request.
func (p *Page) seekQuestion() {
	p.dropQuestion()
	p.Player.Playing, p.Player.FollowsCursor = true, true
	p.tickQuiz()
}

// tickQuiz stops the run where a request arrives, and where it is answered.
func (p *Page) tickQuiz() {
	q := p.quiz
	if q == nil || p.Player.Phase != player.Running {
		return
	}
	p.Player.Stops.ActivityEnd = 0
	switch {
	case !q.IsAsking:
		p.stopAtRequest(q)
	case q.ChosenAnswer != "" && !q.Revealed:
		p.stopAtAnswer(q)
	}
}

// stopAtRequest pauses the run just before the next request arrives, and then asks the question.
func (p *Page) stopAtRequest(q *Quiz) {
	// The World is computed ahead, so the answer is known before the request arrives. The visitor
	// may have changed the run meanwhile, so the question is looked for again.
	next, ok := lesson.NextRequest(&p.Side().Run, p.Side().Cursor.Events)
	if !ok {
		return
	}
	q.Request = next
	p.Player.Stops.ActivityEnd = next.JustBeforeArrival()
	if p.Player.T() < next.JustBeforeArrival() {
		return
	}
	q.IsAsking = true
	p.Player.Playing = false
	p.Player.NeedsRenderNow = true
	p.Player.Announcement = texts.Get("decide.you", "node", next.Node.String())
}

// stopAtAnswer pauses the run when the node answers the request, and then scores the visitor's answer.
func (p *Page) stopAtAnswer(q *Quiz) {
	p.Player.Stops.ActivityEnd = q.Request.AnsweredAt
	if p.Player.T() < q.Request.AnsweredAt {
		return
	}
	q.Revealed = true
	p.Player.Playing = false
	p.Player.NeedsRenderNow = true
	q.TotalAnswers++
	if q.ChosenAnswer == q.Request.RightKey() {
		q.RightAnswers++
	}
}

// Answer handles the visitor's answer to the question of a lesson, a room or the quiz.
func (p *Page) Answer(key string) {
	if l := p.Lesson(); l != nil {
		l.submitAnswer(key)
	} else if r := p.Room(); r != nil {
		r.AnswerQuestion(parseChoiceKey(key))
	} else if q := p.quiz; q != nil && q.IsAsking && q.ChosenAnswer == "" {
		q.ChosenAnswer = key
		p.Player.Playing = true
		p.tickQuiz()
	}
}

// PressCardNext handles the main button of the card. It goes to the next step of a lesson or the next question of the quiz.
// In a room it does the member's action.
func (p *Page) PressCardNext() {
	if l := p.Lesson(); l != nil {
		l.Advance()
	} else if p.Room() != nil {
		p.doMemberAction()
	} else if p.quiz != nil {
		p.seekQuestion()
	}
}

// PressCardBack handles the back button of the card. It goes to the previous step of a lesson, or ends the quiz.
// In a room it plays a finished game back, leaves the wall (the projector's view), or switches between the member's node
// and the cluster.
func (p *Page) PressCardBack() {
	switch l, r := p.Lesson(), p.Room(); {
	case l != nil:
		l.GoBack()
	case r == nil:
		p.endQuiz()
	case r.IsWall:
		r.IsWall = false
		p.SeesCluster = false
	case r.Status.Game == frame.GameOver:
		r.PlayFromStart()
	default:
		p.SeesCluster = !p.SeesCluster
	}
}
