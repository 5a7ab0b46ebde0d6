package components

import (
	"strconv"
	"strings"

	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
	"parley/web/app/components/board"
	"parley/web/app/course"
	"parley/web/app/page"
	"parley/web/lesson"
	"parley/web/texts"
)

// Practice is the part of the card that only practice has: a list of skills, or the links below a verdict.
type Practice struct {
	*page.Page
	Skills              []Skill
	IsIndex, IsEnding   bool   // the skills are those of /practice, or end the core
	Lesson, LessonLabel string // the step that teaches the case, below learn/; "" until the answer is checked
	HasOtherFindings    bool
	OffersPlayground    bool
	OffersSkip          bool
	OffersStartOver     bool
}

// adaptToPractice shows a problem, the score of homework, or a list of skills.
func (c *Screen) adaptToPractice(p *page.Page, pr *course.Practice) {
	c.Mode, c.Top.Headline = "lesson", pr.Title()
	c.Card = Card{Page: p, Open: true, Practice: &Practice{Page: p}, HidesNext: pr.Current == nil}
	card := &c.Card
	card.BackLabel, _ = pr.Alternative()
	card.CanGoBack = card.BackLabel != ""
	if pr.OffersNone() {
		card.BackPressed = strconv.FormatBool(pr.SelectsNone)
	}

	switch {
	case pr.Failure != "":
		card.Title = texts.Get("practice.failed")
		card.addParagraph(pr.Failure)
		card.ExitURL = lesson.PracticePath
		card.ExitLabel = texts.Get("practice.topics")
	case pr.Current != nil:
		q := board.Question{Problem: &pr.Current.Problem, Selected: pr.Selected, Finding: pr.Finding, Tap: pr.Tap}
		if pr.Verdict == nil {
			card.fillProblem(pr)
		} else {
			q.Solution = &pr.Current.Solution
			card.fillFinding(pr)
		}
		if twin := pr.Twin(); twin != nil {
			q.Twin = &twin.Problem
		}
		q.Move, q.Run = pr.Move(), &p.Side().Run
		c.Board = board.New(q)

		if pr.Round != nil {
			card.fillRound(pr)
		} else {
			card.fillResults(pr)
		}
	case pr.IsLoading():
	case pr.Topic.Name == lesson.EndingTopic:
		card.fillEnding(pr)
	case pr.Round != nil:
		card.fillRoundEnd(pr)
	case pr.IsComplete():
		card.Title = texts.Get("practice.score", "n", strconv.Itoa(pr.Results.Score()), "all", strconv.Itoa(len(pr.Results)))
		card.Submission = &Submission{pr.Homework}
		card.fillResults(pr)
	default:
		card.Title = texts.Get("practice.choose")
		card.addParagraph(texts.Get("practice.about"))
		card.fillSkills(problem.Kinds)
		card.Practice.IsIndex = true
	}

	card.ContentKey = card.ProgressText + card.Title
	c.Announcement = ""
	if pr.Move() == nil { // the stepper announces its own caption
		c.Announcement = card.spokenText()
	}
}

// spokenText returns the title, the paragraphs and the progress, for a screen reader.
func (c *Card) spokenText() string {
	title := c.Title
	if title != "" && title == strings.TrimRight(title, ".?!。？！") { // or it would run into the first paragraph
		title += texts.Get("list.stop")
	}
	parts := []string{title}
	for _, paragraph := range c.Paragraphs {
		var text strings.Builder
		for _, span := range paragraph {
			text.WriteString(span.Text)
		}
		parts = append(parts, text.String())
	}
	return strings.TrimSpace(strings.Join(append(parts, c.ProgressText), " "))
}

// fillResults fills in the progress bar of homework, and its text.
func (c *Card) fillResults(pr *course.Practice) {
	c.StepStates = make([]string, len(pr.Homework.Problems))
	results := pr.Results
	switch {
	case pr.IsExtra:
		c.ProgressText = texts.Get("practice.extra")
	case pr.Current != nil:
		c.ProgressText = texts.Get("practice.progress", "n", strconv.Itoa(pr.Index+1), "all", strconv.Itoa(len(c.StepStates)))
	}
	for i := range c.StepStates {
		switch {
		case i < len(results) && results[i] == '1':
			c.StepStates[i] = "right"
		case i < len(results):
			c.StepStates[i] = "wrong"
		case i == len(results) && pr.Index == len(pr.Results):
			c.StepStates[i] = "now"
		}
	}
}

func (c *Card) fillProblem(pr *course.Practice) {
	asked := &pr.Current.Problem
	kind := lesson.ProblemKinds[asked.Kind].Name
	c.Title = texts.Get("practice.ask." + kind)
	c.NextLabel = texts.Get("practice.check")
	c.CanGoNext = pr.CanAdvance()
	c.Practice.OffersStartOver = pr.CanStartOver()
	c.addParagraph(texts.Get("practice.given."+kind, "ballot", string(spec.AppendTerm(nil, asked.Ballot, spec.TermBallot))))
	c.addParagraph(texts.Get("practice.how." + kind))
}

func (c *Card) fillFinding(pr *course.Practice) {
	c.fillFeedback(pr)
	c.NextLabel, c.CanGoNext = texts.Get("practice.next"), true
	if pr.IsWrong() {
		c.NextLabel = texts.Get("practice.another")
	} else if pr.IsComplete() {
		c.NextLabel = texts.Get("practice.finish")
	}
	name, step := lesson.TaughtIn(pr.Case)
	c.Practice.Lesson = name + "#" + lesson.StepFragment + step
	c.Practice.LessonLabel = texts.Get("practice.lesson." + lesson.ProblemKinds[pr.Case.Kind].Name)
}
