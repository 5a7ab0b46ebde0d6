package page

import (
	"cmp"
	"strings"

	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
)

// showParts shows the parts of the page that the steps so far have asked for.
func (l *Lesson) showParts() {
	p, shown := l.page, []string(nil)
	for i := range l.Plan.Steps[:min(l.Current+1, len(l.Plan.Steps))] {
		if s := l.Plan.Steps[i].Show; s != nil || p.Narrow && !l.isStory() { // a narrow screen has room for them in this step only
			shown = s
		}
	}
	if p.Narrow && l.Current == len(l.Plan.Steps) {
		shown = nil
	}
	p.Fold = lessonFolds
	for _, part := range shown {
		switch part {
		case "logs":
			p.Fold.Logs = false
		case "diagram":
			p.Fold.Diagram = false
		case "nothing":
		default:
			p.Fold.Panels, p.Tab = false, Tab(part)
		}
	}
}

// speak announces the new events and the text of the step to a screen reader.
func (l *Lesson) speak() {
	s := l.Sides[0]
	speech := ""
	if l.Phase == player.Running && l.spokenUpTo < s.Cursor.Events {
		speech = s.Run.Announcement(l.spokenUpTo, s.Cursor.Events) + " "
	}
	l.spokenUpTo = s.Cursor.Events
	if l.Current < len(l.Plan.Steps) {
		text := &l.Plan.Steps[l.Current].Text
		speech += l.Fill(strings.Join(append([]string{text.Title + "."}, append(text.Paragraphs, text.Question)...), " "))
	}
	l.Spoken = strings.ReplaceAll(speech, "**", "")
}

// Fill replaces the placeholders in a text of this step by what was true when the step began.
func (l *Lesson) Fill(text string) string { return l.fill(text, false) }

// Explain is Fill for a text that is read once the answer can be seen, or the task is solved.
func (l *Lesson) Explain(text string) string { return l.fill(text, true) }

// fill replaces the placeholders in a text. after selects the values from after the answer or the solution.
func (l *Lesson) fill(text string, after bool) string {
	if l.Place() == nil {
		return lesson.BlankPlaceholders(text)
	}
	steps := l.Plan.Steps[l.firstStep : l.firstStep+len(l.places)]
	v := lesson.ValuesAt(&l.Sides[0].Run, steps, l.places, l.Current-l.firstStep, after)
	if l.task != nil && after {
		v.Now, v.Node, v.Actions, v.Best = l.T(), l.task.judge.Who, l.Actions, len(steps[l.Current-l.firstStep].Solution)
	}
	filled, _ := v.Fill(text)
	return filled
}

// IsPlain reports whether the ring labels nodes with their names instead of their terms.
func (l *Lesson) IsPlain() bool {
	return l.Plan != nil && l.Plan.Steps[min(l.Current, len(l.Plan.Steps)-1)].Plain
}

// NextLesson returns the name and the title of the next lesson, "" if there is none.
func (l *Lesson) NextLesson() (name, title string) {
	name, title, _ = strings.Cut(strings.TrimSpace(l.files[lesson.NextFile]), "\n")
	return name, title
}

// AwaitsAnswer reports whether the step waits for an answer.
func (l *Lesson) AwaitsAnswer() bool {
	if l.Place() == nil || l.Revealed || l.IsMoving() {
		return false
	}
	kind := l.Plan.Steps[l.Current].Kind
	return kind == lesson.Predict || kind == lesson.Decide
}

// answer records the reader's answer. The run then plays on and shows which answer is right.
func (l *Lesson) answer(key string) {
	if l.Phase != player.Running || l.legs != nil || l.Revealed {
		return
	}
	l.Chosen[l.Current] = key
	l.playTo(l.place(l.Current).Until, func() {
		l.Revealed, l.Urgent = true, true
		q := l.Question()
		verdict := texts.Get("learn.right")
		if key != q.Right {
			verdict = texts.Get("learn.answer", "answer", q.Option(q.Right).Text)
		}
		l.Spoken = texts.Join(verdict, cmp.Or(q.Option(key).Why, q.Option(q.Right).Why))
	})
}

// Question returns the question of this step.
func (l *Lesson) Question() lesson.Question {
	return lesson.StepQuestion(&l.Sides[0].Run, l.Plan.Steps[l.firstStep:], l.places, l.Current-l.firstStep, l.Revealed)
}
