package components

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/web/lesson"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
)

// Card shows a step of a lesson, or a question of the quiz or of a live room.
type Card struct {
	*page.Page
	Open       bool
	Moving     bool   // the run is playing to the next step or to an answer
	ContentKey string // identifies the content, so that a change of it can be detected

	// The header.
	Heading    string   // names the lesson and its part
	LeaveLabel string   // the label of the button that leaves a story; "" in other lessons
	Progress   string   // the current step and the number of steps, as a sentence
	StepStates []string // for each step: "done", "now" or ""

	// The text and the question.
	Title        string
	Paragraphs   [][]Span
	RoomURL      string // on the wall, before the run: the address of the room
	Question     string
	Table        [][3]string // the facts for a question, or the answers of a class
	Settings     []Setting   // the lie that the traitor of a game tells each node
	Answers      []Answer
	AwaitsAnswer bool // a question waits for its answer

	// The task.
	HasTask, HasMoreHints bool
	CanRestart, CanSolve  bool
	Hints                 []string
	ResultText            []Span // the text after the task is solved, or the number of answers
	Verdict               string // compares the solution of a challenge with the shortest known one
	CopyLabel             string // the label of the button that copies a link to the solution

	// The end of a lesson or a story.
	ReadMore, Link     string // a suggestion for further reading, and its address if it has one
	DecisiveMomentText string // describes the moment that decided the run of a story; "" if that is not known
	DecidedAt          consensus.Time
	CompareLabel       string // the label of the button that compares with all rules on; "" hides it

	// The buttons at the bottom.
	BackLabel, NextLabel string
	CanGoBack, CanGoNext bool
	HidesNext            bool
}

// Span is a part of a paragraph that has one style.
type Span struct{ Text, Class string }

// Answer is an answer that can be chosen.
type Answer struct {
	Key, Text        string
	Why              []Span
	State            string // "right" or "wrong" once the run has shown it, otherwise ""
	Chosen, Disabled bool
	Count, Total     int // the members who gave this answer, and all who answered; Total is 0 while that is hidden
}

// adaptToLesson adapts the screen to a lesson.
func (c *Screen) adaptToLesson(p *page.Page, l *page.Lesson) {
	c.Mode = "lesson"
	if l.HasTask() {
		c.Mode = "task"
	}
	c.Card = Card{Page: p, Open: true, Title: l.Failure, Heading: texts.Get("learn.title"), BackLabel: texts.Get("learn.back"), NextLabel: texts.Get("learn.on")}
	card := &c.Card
	if l.Plan == nil {
		return
	}
	c.Top.Headline = l.Plan.Text.Title
	card.fillLesson(p, l)
	if l.Failure == "" && l.Current < len(l.Plan.Steps) {
		c.Acts.TaskButtons = strings.Join(l.Plan.Steps[l.Current].Buttons, " ")
		card.fillStep(l, &l.Plan.Steps[l.Current])
	}
}

// fillLesson fills in the fields that all steps share, and the summary after the last step.
func (c *Card) fillLesson(p *page.Page, l *page.Lesson) {
	plan, n := l.Plan, len(l.Plan.Steps)
	key := "learn.lesson"
	if plan.Challenge {
		key = "learn.challenge"
	}
	c.Heading = texts.Get(key, "n", strconv.Itoa(plan.Number), "part", texts.Get("learn.part."+plan.Part))
	if l.Name == "" {
		c.LeaveLabel = texts.Get("story.back")
	}
	c.ContentKey = strconv.Itoa(l.Current) + " " + strconv.FormatBool(l.Revealed)
	c.Progress = texts.Get("learn.progress", "n", strconv.Itoa(min(l.Current+1, n)), "all", strconv.Itoa(n))
	for i := range n {
		state := ""
		switch {
		case i < l.Current:
			state = "done"
		case i == l.Current:
			state = "now"
		}
		c.StepStates = append(c.StepStates, state)
	}
	c.CanGoNext = l.Phase == player.Running
	c.CanGoBack = c.CanGoNext && l.Current > 0
	c.Moving, c.AwaitsAnswer = l.IsMoving(), l.AwaitsAnswer()
	if c.Moving {
		c.NextLabel = texts.Get("learn.skip")
	} else if c.AwaitsAnswer {
		c.NextLabel = texts.Get("learn.show")
	}
	if tolerant := l.TolerantAlgorithm(); tolerant != "" && l.Current >= n-1 && !c.Moving {
		c.CompareLabel = texts.Get("story.compare.liar", "algorithm", player.AlgorithmTitle(tolerant))
	}
	if off := l.RulesOff(); off > 0 && l.Current >= n-1 && !c.Moving {
		c.CompareLabel = texts.Get("story.compare")
		if off > 1 {
			c.CompareLabel = texts.Get("story.compare.all")
		}
	}
	if l.Current == n {
		c.fillSummary(p, l)
	}
}

// fillSummary fills in the card after the last step.
func (c *Card) fillSummary(p *page.Page, l *page.Lesson) {
	plan := l.Plan
	c.Title, c.Paragraphs = texts.Get("learn.end"), [][]Span{parseSpans(plan.Text.Learned)}
	if c.DecisiveMomentText, c.DecidedAt = p.Futures.DecisiveMoment(); c.DecisiveMomentText != "" {
		c.addParagraph(c.DecisiveMomentText)
	}
	if plan.Text.Read != "" {
		c.ReadMore, c.Link = texts.Get("learn.read", "section", plan.Text.Read), plan.Read
	}
	_, next := l.NextLesson()
	c.NextLabel, c.HidesNext = texts.Get("learn.next", "title", next), next == "" && l.Name != ""
	if c.LeaveLabel != "" {
		c.NextLabel = c.LeaveLabel
	}
}

// fillStep fills in the text, the question or the task of the current step.
func (c *Card) fillStep(l *page.Lesson, s *lesson.Step) {
	text := &s.Text
	c.Title = l.Fill(text.Title)
	for _, paragraph := range text.Paragraphs {
		c.addParagraph(l.Fill(paragraph))
	}
	if l.Place() == nil {
		return
	}
	switch s.Kind {
	case lesson.Predict, lesson.Decide:
		c.fillQuestion(l.Question(), l.Chosen[l.Current], !l.Revealed && !c.Moving)
	case lesson.Do:
		c.fillTask(l, s)
	}
}

// fillTask fills in the hints and the buttons of a task, and the verdict once it is solved.
func (c *Card) fillTask(l *page.Lesson, s *lesson.Step) {
	text := &s.Text
	c.HasTask, c.HasMoreHints = true, l.Hints < len(text.Hints) && !l.Revealed
	for _, h := range text.Hints[:l.Hints] {
		c.Hints = append(c.Hints, l.Fill(h))
	}
	if !l.Revealed && !c.Moving {
		c.NextLabel, c.AwaitsAnswer = texts.Get("learn.skip-task"), true
	}
	c.CanRestart = l.Revealed || l.Actions > 0
	c.CanSolve = !c.HasMoreHints && !l.Revealed || l.Solution != ""
	if l.Revealed {
		c.ResultText = parseSpans(l.Explain(text.Done))
	}
	if l.Revealed && l.Plan.Challenge {
		c.fillVerdict(l.Actions, len(s.Solution))
		c.CopyLabel = texts.Get("learn.copy")
		if l.Copied {
			c.CopyLabel = texts.Get("share.copied")
		}
	}
}

// fillVerdict compares the number of actions of a solution with that of the shortest one that is known.
func (c *Card) fillVerdict(actions, best int) {
	key := "learn.best.same"
	switch {
	case actions > best:
		key = "learn.best.longer"
	case actions < best:
		key = "learn.best.shorter"
	}
	c.Verdict = texts.Join(texts.Count("learn.actions", actions), texts.Get(key, "n", strconv.Itoa(best)))
}

// fillQuestion shows a question. chosen is the key of the visitor's answer, and open is true while they can still answer. Once
// the right answer is known, the card explains the chosen answer, or the right one if none was chosen.
func (c *Card) fillQuestion(q lesson.Question, chosen string, open bool) {
	c.Question, c.Table = q.Text, q.Facts
	explained := cmp.Or(q.Option(chosen).Key, q.Right)
	for _, o := range q.Options {
		a := Answer{Key: o.Key, Text: o.Text, Chosen: o.Key == chosen, Disabled: !open}
		if q.Right != "" && o.Key == explained {
			a.State, a.Why = "wrong", parseSpans(o.Why)
		}
		if o.Key == q.Right {
			a.State = "right"
		}
		if o.Key == q.Right && a.Chosen && o.Why != "" {
			a.Why = parseSpans(texts.Join("**"+texts.Get("learn.right")+"**", o.Why))
		}
		c.Answers = append(c.Answers, a)
	}
}

// adaptToQuiz shows the question of the quiz.
func (c *Screen) adaptToQuiz(p *page.Page, q *page.Quiz) {
	c.Quiz = true
	c.Card = Card{
		Page: p, Open: true,
		Heading: texts.Get("learn.title"), Title: texts.Get("quiz.title"),
		CanGoBack: true, BackLabel: texts.Get("quiz.end"),
		CanGoNext: q.Revealed, NextLabel: texts.Get("quiz.next"),
		ContentKey: strconv.Itoa(q.All) + " " + strconv.FormatBool(q.Asking) + strconv.FormatBool(q.Revealed),
	}
	card := &c.Card
	if q.All > 0 {
		card.Title = texts.Get("quiz.score", "n", strconv.Itoa(q.Right), "all", strconv.Itoa(q.All))
	}
	if !q.Asking {
		card.Paragraphs = [][]Span{parseSpans(texts.Get("quiz.wait"))}
		return
	}
	card.Moving = q.Chosen != "" && !q.Revealed
	card.fillQuestion(q.Request.Question(&p.Side().Run, "", q.Revealed), q.Chosen, q.Chosen == "")
}

// addParagraph adds a paragraph. Its parts between ** are bold.
func (c *Card) addParagraph(text string) { c.Paragraphs = append(c.Paragraphs, parseSpans(text)) }

// parseSpans returns the parts of a paragraph. Those between ** are bold.
func parseSpans(text string) (parts []Span) {
	for i, part := range strings.Split(text, "**") {
		class := ""
		if i%2 == 1 {
			class = "bold"
		}
		if part != "" {
			parts = append(parts, Span{part, class})
		}
	}
	return parts
}
