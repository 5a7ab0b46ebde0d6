package page

import (
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/texts"
)

// Quiz asks the visitor to answer the requests of the running cluster in the place of its nodes.
type Quiz struct {
	quizQuestion // empty while no quiz is running
	page         *Page
	IsRunning    bool
	RightAnswers int
	TotalAnswers int
}

// quizQuestion is the current question of the quiz.
type quizQuestion struct {
	Request      lesson.Request
	IsAsking     bool   // the run is paused at the request; otherwise it is on its way there
	ChosenAnswer string // "yes" or "no"; "": nothing yet
	Revealed     bool   // the run has shown the answer
}

// CanStart reports whether the page offers a quiz. That needs a single run in the playground, and an algorithm whose
// nodes answer requests with yes or no.
func (q *Quiz) CanStart() bool {
	s := q.page.Side()
	return q.page.isSingleSimulation() && !s.HasPlugin() && !s.Run.Protocol.IsByzantine()
}

// Toggle begins a quiz, or ends it.
func (q *Quiz) Toggle() {
	p := q.page
	canBegin := p.Player.Phase == player.Running && !p.Player.IsComparing() && !p.Side().IsTrace
	if q.IsRunning || !canBegin {
		q.end()
		return
	}
	q.IsRunning, q.RightAnswers, q.TotalAnswers = true, 0, 0
	p.Popover = Popover{}
	q.seekQuestion()
}

// end ends the quiz, if one is running.
func (q *Quiz) end() {
	if q.IsRunning {
		q.IsRunning = false
		q.dropQuestion()
		q.page.Player.Stops.ActivityEnd = 0
	}
}

// dropQuestion forgets the question, if there is one. The score stays.
func (q *Quiz) dropQuestion() { q.quizQuestion = quizQuestion{} }

// seekQuestion lets the run play on to the next request.
func (q *Quiz) seekQuestion() {
	q.dropQuestion()
	q.page.Player.Playing, q.page.Player.FollowsCursor = true, true
	q.tick()
}

// tick stops the run where a request arrives, and where it is answered.
func (q *Quiz) tick() {
	if !q.IsRunning || q.page.Player.Phase != player.Running {
		return
	}
	q.page.Player.Stops.ActivityEnd = 0
	switch {
	case !q.IsAsking:
		q.stopAtRequest()
	case q.ChosenAnswer != "" && !q.Revealed:
		q.stopAtAnswer()
	}
}

// stopAtRequest pauses the run just before the next request arrives, and then asks the question.
func (q *Quiz) stopAtRequest() {
	p := q.page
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
func (q *Quiz) stopAtAnswer() {
	q.page.Player.Stops.ActivityEnd = q.Request.AnsweredAt
	if q.page.Player.T() < q.Request.AnsweredAt {
		return
	}
	q.Revealed = true
	q.page.Player.Playing = false
	q.page.Player.NeedsRenderNow = true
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
	} else if q := &p.Quiz; q.IsAsking && q.ChosenAnswer == "" {
		q.ChosenAnswer = key
		p.Player.Playing = true
		q.tick()
	}
}

// PressCardNext handles the main button of the card. It goes to the next step of a lesson or the next question of the quiz.
// In a room it does the member's action.
func (p *Page) PressCardNext() {
	if l := p.Lesson(); l != nil {
		l.Advance()
	} else if p.Room() != nil {
		p.doMemberAction()
	} else if p.Quiz.IsRunning {
		p.Quiz.seekQuestion()
	}
}

// PressCardBack handles the back button of the card. It goes to the previous step of a lesson, or ends the quiz.
// In a room it leaves the wall (the projector's view), shows a teacher the results, or switches between the member's node and the cluster.
func (p *Page) PressCardBack() {
	switch l, r := p.Lesson(), p.Room(); {
	case l != nil:
		l.GoBack()
	case r == nil:
		p.Quiz.end()
	case r.IsProjector:
		r.IsProjector = false
		p.SeesCluster = false
	case r.Role() == live.RoleTeacher:
		p.ShowResults()
	default:
		p.SeesCluster = !p.SeesCluster
	}
}
