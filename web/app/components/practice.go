package components

import (
	"strconv"

	"parley/consensus"
	"parley/web/app/components/board"
	"parley/web/app/course"
	"parley/web/app/page"
	"parley/web/lesson"
	"parley/web/texts"
)

// Practice is the part of the card that only practice has: the list of topics, or the links below a verdict.
type Practice struct {
	*page.Page
	Topics              []string
	Lesson, LessonLabel string // the lesson that teaches the rule; "" until the answer is checked
	HasOtherFindings    bool
	OffersPlayground    bool
	OffersTopics        bool
}

// recentResultsMax is how many answers the progress bar of endless practice shows.
const recentResultsMax = 10

// adaptToPractice shows a problem, the score at the end, or the list of topics.
func (c *Screen) adaptToPractice(p *page.Page, pr *course.Practice) {
	c.Mode, c.Top.Headline = "lesson", pr.Title()
	c.Card = Card{Page: p, Open: true, Practice: &Practice{Page: p, OffersTopics: pr.Topic.IsEndless}, HidesNext: pr.Current == nil}
	card := &c.Card
	card.BackLabel, _ = pr.Alternative()
	card.CanGoBack = card.BackLabel != ""
	switch {
	case pr.Failure != "":
		card.Title = texts.Get("practice.failed")
		card.addParagraph(pr.Failure)
		card.ExitURL, card.ExitLabel = lesson.PracticePath, texts.Get("practice.topics")
	case pr.Current != nil:
		q := board.Question{Problem: &pr.Current.Problem, Selected: pr.Selected, Finding: pr.Finding, Tap: pr.Tap}
		if pr.Verdict == nil {
			card.fillProblem(pr)
		} else {
			q.Solution = &pr.Current.Solution
			card.fillFinding(pr)
		}
		q.Move, q.Run = pr.Move(), &p.Side().Run
		c.Board = board.New(q)
		card.fillResults(pr)
	case pr.IsLoading():
	case pr.IsComplete():
		card.fillScore(pr)
		card.fillResults(pr)
	default:
		card.Title = texts.Get("practice.choose")
		card.addParagraph(texts.Get("practice.about"))
		for _, t := range lesson.PracticeTopics {
			if t.IsEndless {
				card.Practice.Topics = append(card.Practice.Topics, t.Name)
			}
		}
	}
	card.ContentKey, c.Announcement = card.ProgressText+card.Title, card.Title
}

// fillResults fills in the progress bar and its text.
func (c *Card) fillResults(pr *course.Practice) {
	c.StepStates = make([]string, pr.Total())
	results := pr.Results
	switch {
	case pr.Topic.IsEndless:
		c.StepStates, results = make([]string, recentResultsMax), results[max(0, pr.Index+1-recentResultsMax):]
		c.ProgressText = texts.Get("practice.tally", "n", strconv.Itoa(pr.Index+1), "right", strconv.Itoa(pr.Results.Score()))
	case pr.IsExtra:
		c.ProgressText = texts.Get("practice.extra")
	case pr.Current != nil:
		c.ProgressText = texts.Get("practice.progress", "n", strconv.Itoa(pr.Index+1), "all", strconv.Itoa(pr.Total()))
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
	c.Title, c.NextLabel, c.CanGoNext = texts.Get("practice.ask."+kind), texts.Get("practice.check"), pr.CanAdvance()
	c.addParagraph(texts.Get("practice.given."+kind, "ballot", string(consensus.AppendTerm(nil, asked.Ballot, consensus.TermBallot))))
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
	kind := lesson.ProblemKinds[pr.Current.Problem.Kind]
	c.Practice.Lesson, c.Practice.LessonLabel = kind.Lesson, texts.Get("practice.lesson."+kind.Name)
}

func (c *Card) fillScore(pr *course.Practice) {
	c.Title = texts.Get("practice.score", "n", strconv.Itoa(pr.Results.Score()), "all", strconv.Itoa(pr.Total()))
	if pr.Homework != nil {
		c.Submission = &Submission{pr.Homework}
		return
	}
	if pr.Results.Score() == pr.Total() {
		c.addParagraph(texts.Get("practice.perfect"))
	} else {
		c.addParagraph(texts.Get("practice.improve"))
	}
	c.ExitURL, c.ExitLabel, c.Practice.OffersTopics = "learn#continue", texts.Get("learn.resume"), true
}
