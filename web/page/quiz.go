package page

import (
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
)

// Quiz asks the visitor to answer the requests of the running cluster in the place of its nodes.
type Quiz struct {
	Request  lesson.Request
	Asking   bool   // the run is paused at the request; otherwise it is on its way there
	Chosen   string // "yes" or "no"; "": nothing yet
	Revealed bool   // the run has shown the answer
	Right    int    // the number of right answers
	All      int    // the number of answers
}

// Quiz returns the quiz that is running, or nil.
func (p *Page) Quiz() *Quiz { return p.quiz }

// CanQuiz reports whether the page offers a quiz. That needs a single run in the playground, and an algorithm whose
// nodes answer requests with yes or no.
func (p *Page) CanQuiz() bool {
	s := p.Side()
	return p.Traits().Compare && !p.Player.Comparing() && !s.Traced && !s.HasOwnEngine() && !s.Run.Protocol.IsByzantine()
}

// ToggleQuiz begins a quiz, or ends it.
func (p *Page) ToggleQuiz() {
	if p.quiz != nil || p.Player.Phase != player.Running || p.Player.Comparing() || p.Side().Traced {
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
		p.quiz, p.Player.Stops.Activity = nil, 0
	}
}

// dropQuestion forgets the question of the quiz, if there is one. The score stays.
func (p *Page) dropQuestion() {
	if q := p.quiz; q != nil {
		*q = Quiz{Right: q.Right, All: q.All}
	}
}

// seekQuestion lets the run play on to the next request.
func (p *Page) seekQuestion() {
	p.dropQuestion()
	p.Player.Playing, p.Player.Follow = true, true
	p.tickQuiz()
}

// tickQuiz stops the run where a request arrives, and where it is answered.
func (p *Page) tickQuiz() {
	q := p.quiz
	if q == nil || p.Player.Phase != player.Running {
		return
	}
	p.Player.Stops.Activity = 0
	if !q.Asking {
		// The World is computed ahead, so the answer is known before the request arrives. The visitor
		// may have changed the run meanwhile, so the question is looked for again.
		next, ok := lesson.NextRequest(&p.Side().Run, p.Side().Cursor.Events)
		if !ok {
			return
		}
		q.Request, p.Player.Stops.Activity = next, next.Before()
		if p.Player.T() >= next.Before() {
			q.Asking, p.Player.Playing, p.Player.Urgent = true, false, true
			p.Player.Spoken = texts.Get("decide.you", "node", next.Node.String())
		}
		return
	}
	if q.Chosen != "" && !q.Revealed {
		p.Player.Stops.Activity = q.Request.Answered
		if p.Player.T() >= q.Request.Answered {
			q.Revealed, p.Player.Playing, p.Player.Urgent = true, false, true
			q.All++
			if q.Chosen == q.Request.Right() {
				q.Right++
			}
		}
	}
}

// Answer handles the visitor's answer to the question of a lesson, a room or the quiz.
func (p *Page) Answer(key string) {
	if l := p.Lesson(); l != nil {
		l.answer(key)
	} else if r := p.Room(); r != nil {
		r.Reply(choiceOf(key))
	} else if q := p.quiz; q != nil && q.Asking && q.Chosen == "" {
		q.Chosen, p.Player.Playing = key, true
		p.tickQuiz()
	}
}

// GoOn handles the main button of the card. It goes to the next step of a lesson or the next question of the quiz. In a
// room it does the member's action.
func (p *Page) GoOn() {
	if l := p.Lesson(); l != nil {
		l.Advance()
	} else if p.Room() != nil {
		p.doMemberAction()
	} else if p.quiz != nil {
		p.seekQuestion()
	}
}

// GoBack handles the back button of the card. It goes to the previous step of a lesson, or ends the quiz. In a room it
// leaves the wall, or switches between the member's node and the cluster.
func (p *Page) GoBack() {
	if l := p.Lesson(); l != nil {
		l.Retreat()
	} else if r := p.Room(); r != nil && r.Now.Game == frame.GameOver && !r.Wall {
		r.PlayBack()
	} else if r != nil {
		r.Wall, p.SeesCluster = false, !p.SeesCluster && !r.Wall
	} else {
		p.endQuiz()
	}
}
