package lesson

import (
	"strings"

	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Question is a question in words, as a lesson and a live room ask it.
type Question struct {
	Text     string      // "" if the run has not reached the question
	Table    [][3]string // what the reader needs to know; the first row is the header
	Options  []Option
	RightKey string // the key of the right option; "" until the run has shown it
}

// Option is an answer that a question offers.
type Option struct {
	Key, Text string
	Why       string // why it is right or wrong, once the run has shown that
}

// Option returns the option with a key, or the zero value.
func (q *Question) Option(key string) Option {
	for _, o := range q.Options {
		if o.Key == key {
			return o
		}
	}
	return Option{}
}

// YesOrNo returns the options "yes" and "no", both with the same explanation.
func YesOrNo(lang *texts.Language, why string) []Option {
	return []Option{{"yes", lang.Get("decide.yes"), why}, {"no", lang.Get("decide.no"), why}}
}

// StepQuestion returns the question of a Predict or Decide step. The steps and places are those of its run. revealed
// is true once the run has shown the answer.
func StepQuestion(run *view.Run, steps []Step, places []Place, step int, revealed bool) Question {
	const beforeAnswer, afterAnswer = false, true
	fill := func(text string, answered bool) string {
		values := ValuesAt(run, steps, places, step, answered)
		text, _ = values.Fill(text)
		return text
	}
	text, place := &steps[step].Text, &places[step]
	if steps[step].Kind == Decide {
		q := place.Request.Question(run, "", revealed)
		if revealed && text.Why != "" {
			q.Options = YesOrNo(run.Lang, fill(text.Why, afterAnswer))
		}
		return q
	}
	q := Question{Text: fill(text.Question, beforeAnswer)}
	for _, a := range text.Answers {
		o := Option{Key: a.Key, Text: fill(a.Text, beforeAnswer)}
		if revealed {
			o.Why = fill(a.Why, afterAnswer)
			q.RightKey = place.RightKey
		}
		q.Options = append(q.Options, o)
	}
	return q
}

// Question returns a question about how the node answers the request. personName is the person who is asked, or ""
// for the reader. revealed is true once the run has shown the answer.
func (r *Request) Question(run *view.Run, personName string, revealed bool) Question {
	sendIndex, _ := run.MessageEvents(r.MessageID)
	if sendIndex < 0 || run.MessageInfo(run.Event(sendIndex).MessageKind()) == nil {
		return Question{}
	}

	e := run.Event(sendIndex)
	messageName, _, _ := strings.Cut(strings.ToLower(run.MessageInfo(e.MessageKind()).Name), " ")
	introduction := run.Lang.Get("decide.you", "node", r.Node.String())
	nodeHeading := run.Lang.Get("decide.mine")
	if personName != "" {
		introduction = run.Lang.Get("play.asked", "who", personName)
		nodeHeading = r.Node.String()
	}
	questionText := run.Lang.Or("decide."+run.Protocol.Name+"."+messageName, run.Lang.Get("decide.any"),
		"peer", r.Peer.String(), "message", wording.MessageName(run, e.MessageKind()), "term", run.TermText(e.Term))
	q := Question{Text: run.Lang.Join(introduction, questionText), Options: YesOrNo(run.Lang, "")}

	header := [3]string{run.Lang.Get("decide.node"), nodeHeading, r.Peer.String()}
	st := run.State(run.CountEventsUntil(r.JustBeforeArrival()))
	request := inspect.Request{Run: run, Send: e, Receiver: st.Node(r.Node), Sender: st.Node(r.Peer)}
	q.Table = append([][3]string{header}, request.Comparison()...)

	if revealed {
		q.Options = YesOrNo(run.Lang, r.Explanation(run))
		q.RightKey = r.RightKey()
	}
	return q
}
