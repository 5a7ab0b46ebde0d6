package page

import (
	"parley/consensus"
	"parley/web/app/classroom"
	"parley/web/app/live"
)

// Answer handles the visitor's answer to the question of a lesson or a room.
func (p *Page) Answer(key string) {
	if l := p.Course.Lesson(); l != nil {
		l.SubmitAnswer(key)
	} else if r := p.Classroom.Room(); r != nil {
		r.AnswerQuestion(classroom.ParseChoiceKey(key))
	}
}

// PressCardNext handles the main button of the card. It goes to the next step of a lesson or of practice.
// In a room it does the member's action.
func (p *Page) PressCardNext() {
	if l := p.Course.Lesson(); l != nil {
		l.Advance()
	} else if p.Classroom.Room() != nil {
		p.Classroom.DoMemberAction()
	} else if practice := p.Course.Practice(); practice != nil {
		practice.Advance()
	}
}

// PressCardBack handles the back button of the card. It goes to the previous step of a lesson, or takes the alternative in practice.
// In a room it leaves the wall (the projector's view), shows a teacher the results, or switches between the member's node and the cluster.
func (p *Page) PressCardBack() {
	switch l, r := p.Course.Lesson(), p.Classroom.Room(); {
	case l != nil:
		l.GoBack()
	case p.Course.Practice() != nil:
		_, do := p.Course.Practice().Alternative()
		do()
	case r == nil:
	case r.Purpose == live.ForProjector:
		p.Classroom.LeaveWall()
	case r.Role() == live.RoleTeacher:
		p.Classroom.ShowResults()
	case p.viewpoint != consensus.None:
		p.SetViewpoint(consensus.None)
	default:
		p.Classroom.SeesCluster = !p.Classroom.SeesCluster
	}
}
