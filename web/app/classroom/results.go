package classroom

import (
	"slices"
	"strings"

	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// recordResults adds the closed questions of the room to its results, on the page of an owner.
func (mode *roomMode) recordResults() {
	room, archive := mode.room, &mode.class.archive
	if room.Purpose == live.ForProjector {
		return
	}
	for _, closed := range room.Closed {
		archive.Record(room.ID, closed.Run, closed.Total(), mode.takeResults(closed), mode.class.Platform.LocalTime)
		if archive.Class(room.ID).IsUnsaved {
			mode.ws.Player.Unsaved.Report(texts.Get("unsaved.results"))
		}
	}
}

// takeResults words the pending questions of a run, as far as the page can. Those that are complete are no longer pending.
func (mode *roomMode) takeResults(closed *live.ClosedQuestions) (results []live.Result) {
	presentRun := mode.room.Status.RunNumber
	hasRun := mode.ws.Player.Phase() == player.Running && mode.openedRun == presentRun
	awaitsLesson := mode.lesson.name != "" && len(mode.lesson.steps) == 0 && !mode.lesson.fetchFailed
	if !hasRun || awaitsLesson || closed.Run > presentRun {
		return nil
	}

	closed.Pending = slices.DeleteFunc(closed.Pending, func(q frame.Question) bool {
		// An interrupted run had the same script, but its events are gone. Only a question about an election needs none.
		if closed.Run < presentRun && q.Kind != frame.QuestionWhoLeads {
			return true
		}
		question := mode.wordForResults(&q)
		if question.Text == "" {
			return false
		}
		results = append(results, resultOf(closed, &q, &question))
		return q.Kind != frame.QuestionFromLesson || question.RightKey != "" // the room sends others again when it knows more
	})
	return results
}

// wordForResults words a question with the title of its run. Its text is "" until the events that it is about have arrived.
func (mode *roomMode) wordForResults(q *frame.Question) lesson.Question {
	question := mode.class.RoomQuestion(q)
	if q.Kind == frame.QuestionWillAccept {
		question.Text = mode.impersonalText(q)
	}
	if title := mode.class.RunTitle(mode.room.Status.Title); title != "" && question.Text != "" {
		question.Text = texts.Get("results.titled", "title", title, "question", question.Text)
	}
	return question
}

// impersonalText words a question to a node without "you", for the results.
func (mode *roomMode) impersonalText(q *frame.Question) string {
	run := &mode.room.Side().Run
	sendIndex, _ := run.MessageEvents(q.Message)
	if sendIndex < 0 {
		return ""
	}
	sendEvent := run.Event(sendIndex)
	return texts.Get("play.agrees", "node", q.Node.String(),
		"message", wording.MessageName(run, sendEvent.MessageKind()), "peer", sendEvent.Node.String(),
		"termword", run.TermWord(), "term", run.TermText(sendEvent.Term))
}

// resultOf returns a closed question and its answers in words, which it takes from wording.
func resultOf(closed *live.ClosedQuestions, q *frame.Question, wording *lesson.Question) live.Result {
	answerText := func(key string) string {
		if q.Kind == frame.QuestionWhoLeads && strings.HasPrefix(key, "N") { // the key is the name of a node
			return key // omit the member's name, which may change before the right answer is known
		}
		return wording.Option(key).Text
	}
	result := live.Result{
		Run: closed.Run, Number: q.Number,
		Question: wording.Text, RightAnswer: answerText(wording.RightKey),
	}
	for _, a := range q.Given {
		answer := live.Answer{Member: a.Member, Name: closed.Names[a.Member], Text: answerText(ChoiceKey(a.Choice))}
		result.Answers = append(result.Answers, answer)
	}
	for _, member := range q.Missed {
		result.Answers = append(result.Answers, live.Answer{Member: member, Name: closed.Names[member]})
	}
	return result
}

// Class returns the results of the room that the page is in.
func (c *Classroom) Class() *live.Class { return c.archive.Class(c.Room().ID) }

// HasResults reports whether this browser has results of the room that the page is in, or knows that it lacks some.
func (c *Classroom) HasResults() bool { return len(c.Class().Results) > 0 || c.Class().Lacking() > 0 }

// ShowResults opens the dialog of the room with the results of the class.
func (c *Classroom) ShowResults() {
	c.Dialog.show()
	c.Dialog.ShownClass = c.Class()
}

// ShowEarlierClasses opens the dialog with nothing but the list of earlier classes.
func (c *Classroom) ShowEarlierClasses() {
	c.ws.CloseDialogs()
	c.Dialog.show()
	c.Dialog.ShowsOnlyClasses = true
}

// SaveResults offers the results of a class as a file for a spreadsheet.
func (c *Classroom) SaveResults(class *live.Class) {
	name := strings.TrimSpace("parley-results " + strings.ReplaceAll(class.Date, ":", ""))
	c.Platform.SaveFile(strings.ReplaceAll(name, " ", "-")+".csv", "text/csv", class.Results.CSV())
}

// DeleteResults deletes the results of a class from this browser.
func (c *Classroom) DeleteResults(class *live.Class) {
	if r := c.Room(); r != nil && r.ID == class.RoomID {
		r.Closed = nil // or they would be recorded again
	}
	c.archive.Delete(class.RoomID)
	c.Dialog.listClasses()
}

// listClasses reads the classes that this browser keeps.
func (d *Dialog) listClasses() {
	current := ""
	if r := d.class.Room(); r != nil {
		current = r.ID
	}
	d.Classes = d.class.archive.List(current)
}
