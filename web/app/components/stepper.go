package components

import (
	"strconv"
	"strings"

	"parley/web/app/course"
	"parley/web/render/text/feedback"
	"parley/web/texts"
)

// Stepper leads from a graded problem through the moves of a finding, and back.
type Stepper struct {
	NextLabel         string
	Position, Caption string // "" while the picture shows the problem
	Step              func(by int)
}

// fillFeedback states the whole answer, and then explains the finding or its current move.
func (c *Card) fillFeedback(pr *course.Practice) {
	c.Grade = "right"
	if pr.IsWrong() {
		c.Grade = "wrong"
	}
	c.Title = texts.Join(texts.Get("practice.grade."+c.Grade), feedback.Answer(&pr.Current.Problem, &pr.Current.Solution))

	c.Practice.OffersPlayground = pr.HasRun()
	if pr.HasRun() || pr.Moves != nil {
		c.Stepper = &Stepper{NextLabel: texts.Get("feedback.start"), Step: pr.StepMove}
	}
	if move := pr.Move(); move != nil {
		c.Stepper.Caption = move.Caption
		c.Stepper.NextLabel = texts.Get("feedback.next")
		c.Stepper.Position = strconv.Itoa(pr.MoveNumber) + " / " + strconv.Itoa(len(pr.Moves))
		if pr.MoveNumber == len(pr.Moves) {
			c.Stepper.NextLabel = texts.Get("feedback.return")
		}
		return
	}

	why := texts.Sentence(pr.Finding.Why)
	if subject := texts.Sentence(pr.Finding.Title); !strings.HasSuffix(c.Title, subject) {
		why = texts.Get("feedback.finding", "subject", subject, "why", why)
	}
	c.addParagraph(why)
	for _, other := range pr.Current.Solution.Findings {
		c.Practice.HasOtherFindings = c.Practice.HasOtherFindings || other.Why != pr.Finding.Why
	}
}
