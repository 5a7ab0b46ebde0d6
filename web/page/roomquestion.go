package page

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/lesson"
	"parley/web/texts"
)

// A room that asks questions also asks those of its lesson. An owner's page notices that the run has reached such a
// step, and the relay then pauses the World. Each page finds the question in the lesson, and the right answer in the
// run.

// RoomQuestion puts a question of the room into words. The keys of its options are those of ChoiceKey.
func (p *Page) RoomQuestion(asked *frame.Question) lesson.Question {
	mode, run := p.Mode.(*roomMode), &p.Side().Run
	var q lesson.Question
	switch asked.Kind {
	case frame.OfLesson:
		return mode.stepQuestion(int(asked.Index), !asked.Open)
	case frame.ToNode:
		who := ""
		if !mode.live.Part().AnswersQuestions() {
			who = mode.live.NodeAndWho(asked.Node)
		}
		request, answered := lesson.RequestOf(run, asked.Message)
		q = request.Question(run, who, answered)
	case frame.WillSurvive:
		command := run.Command(asked.Client, asked.Seq)
		if command == "" { // the run has not arrived yet
			return q
		}
		q.Text = texts.Get("play.will-survive", "node", asked.Node.String(), "command", run.Machine.Short(command))
		q.Options = []lesson.Option{{Key: "yes", Text: texts.Get("play.survives")}, {Key: "no", Text: texts.Get("play.vanishes")}}
	case frame.WhoLeads:
		q = mode.whoLeads(asked.Term)
	case frame.WhoLies:
		q.Text = texts.Get("game.question")
		for i := range mode.live.Now.Seats {
			id := consensus.NodeID(i + 1)
			q.Options = append(q.Options, lesson.Option{Key: id.String(), Text: mode.live.NodeAndWho(id)})
		}
	}
	q.Right = ""
	if !asked.Open && asked.Right != frame.Moot { // the relay has the answer of the node's rules, even if the node lied
		q.Right = ChoiceKey(asked.Right)
	}
	return q
}

// whoLeads returns the question of which node will lead a term.
func (mode *roomMode) whoLeads(term consensus.Term) lesson.Question {
	run, key := &mode.live.Sides[0].Run, "play.who-leads"
	if run.Protocol.Leaderless {
		key = "play.who-proposes"
	}
	q := lesson.Question{Text: texts.Get(key, "termword", run.TermWord(), "term", run.TermText(term))}
	only := run.Protocol.Proposer(term) // a ballot has one proposer
	for i := range mode.live.Now.Seats {
		if id := consensus.NodeID(i + 1); only == consensus.None || id == only || run.Protocol.Leaderless {
			q.Options = append(q.Options, lesson.Option{Key: id.String(), Text: mode.live.NodeAndWho(id)})
		}
	}
	q.Options = append(q.Options, lesson.Option{Key: "no", Text: texts.Get("play.nobody")})
	return q
}

// stepQuestion returns the question of a step of the room's lesson, counted from 1. The answer is revealed when the
// question is closed and the run has shown it.
func (mode *roomMode) stepQuestion(number int, closed bool) lesson.Question {
	if !mode.hasQuestion(number) {
		return lesson.Question{}
	}
	s, steps := mode.live.Sides[0], mode.lesson.steps[:number]
	places, _ := lesson.Locate(steps, &s.Run, s.Head.Time)
	revealed := closed && len(places) == number
	if !revealed {
		places = mode.placesUpTo(number)
	}
	if len(places) < number {
		return lesson.Question{}
	}
	q := lesson.StepQuestion(&s.Run, steps, places, number-1, revealed)
	right := q.Right
	for i := range q.Options { // the relay identifies the answers by their numbers
		key := ChoiceKey(frame.Choice(i + 1))
		if q.Options[i].Key == right {
			q.Right = key
		}
		q.Options[i].Key = key
	}
	return q
}

// ChoiceKey returns the key of an answer: "yes", "no" or the name of a node; "" for no answer.
func ChoiceKey(c frame.Choice) string {
	switch c {
	case 0:
		return ""
	case frame.Yes:
		return "yes"
	case frame.No:
		return "no"
	}
	return consensus.NodeID(c).String()
}

// choiceOf is the opposite of ChoiceKey.
func choiceOf(key string) frame.Choice {
	switch key {
	case "yes":
		return frame.Yes
	case "no":
		return frame.No
	}
	n, _ := strconv.Atoi(strings.TrimPrefix(key, "N"))
	return frame.Choice(n)
}

// hasQuestion reports whether a step of the lesson has a question for everybody.
func (mode *roomMode) hasQuestion(number int) bool {
	return number >= 1 && number <= len(mode.lesson.steps) && mode.lesson.steps[number-1].Kind == lesson.Predict
}

// placesUpTo locates the first number steps, as far as the run has reached them. The run need not have shown the answer
// of the last one.
func (mode *roomMode) placesUpTo(number int) []lesson.Place {
	steps := slices.Clone(mode.lesson.steps[:number])
	steps[number-1].Kind = lesson.Tell
	places, _ := lesson.Locate(steps, &mode.live.Sides[0].Run, mode.live.Sides[0].Head.Time)
	return places
}

// poseQuestions asks the questions that the run has reached, and tells the relay when the next one is due. At that time
// the relay pauses the World and waits for this page, which may be slow.
func (mode *roomMode) poseQuestions() {
	progress := &mode.lesson
	due := consensus.Time(0)
	for next := max(progress.reached, progress.posed) + 1; next <= len(progress.steps); next++ {
		if !mode.hasQuestion(next) {
			continue
		}
		if len(mode.placesUpTo(next)) < next {
			due = progress.moments[next-1]
			break
		}
		progress.posed = next
		mode.live.SendRequest(frame.Conduct{Verb: frame.Pose, Value: uint64(next)})
	}
	if now := mode.live.Sides[0].Head.Time; due < now || due == now && mode.live.Questions.Left > 0 { // somebody has changed the run
		due = 0
	}
	if due != progress.questionDue {
		progress.questionDue = due
		mode.live.SendRequest(frame.Conduct{Verb: frame.Expect, Value: uint64(due)})
	}
}
