package lesson

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Question is a question in words, as a lesson, the quiz and a live room ask it.
type Question struct {
	Text    string      // "" if the run has not come to the question
	Facts   [][3]string // a table of what the reader needs to know; the first row is the header
	Options []Option
	Right   string // the key of the right option; "" until the run has shown it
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
func YesOrNo(why string) []Option {
	return []Option{{"yes", texts.Get("decide.yes"), why}, {"no", texts.Get("decide.no"), why}}
}

// StepQuestion returns the question of a Predict or Decide step. The steps and places are those of its run. revealed
// says that the run has shown the answer.
func StepQuestion(run *view.Run, steps []Step, places []Place, step int, revealed bool) Question {
	fill := func(text string, after bool) string {
		values := ValuesAt(run, steps, places, step, after)
		text, _ = values.Fill(text)
		return text
	}
	text, place := &steps[step].Text, &places[step]
	if steps[step].Kind == Decide {
		q := place.Asked.Question(run, "", revealed)
		if revealed && text.Why != "" {
			q.Options = YesOrNo(fill(text.Why, true))
		}
		return q
	}
	q := Question{Text: fill(text.Question, false)}
	for _, a := range text.Answers { // not in the order of lesson.txt, which often begins with the right answer
		o := Option{Key: a.Key, Text: fill(a.Text, false)}
		if revealed {
			o.Why, q.Right = fill(a.Why, true), place.Right
		}
		q.Options = append(q.Options, o)
	}
	return q
}

// Question asks how the node answers the request. who is the name of the person who is asked, or ""
// for the reader. revealed says that the run has shown the answer.
func (r *Request) Question(run *view.Run, who string, revealed bool) Question {
	sent, _ := run.Message(r.Message)
	if sent < 0 || run.MessageInfo(run.Event(sent).Sub) == nil {
		return Question{}
	}
	e := run.Event(sent)
	kind, _, _ := strings.Cut(strings.ToLower(run.MessageInfo(e.Sub).Name), " ")
	address, column := texts.Get("decide.you", "node", r.Node.String()), texts.Get("decide.mine")
	if who != "" {
		address, column = texts.Get("play.asked", "who", who), r.Node.String()
	}
	asked := texts.Or("decide."+run.Protocol.Name+"."+kind, texts.Get("decide.any"),
		"peer", r.Peer.String(), "message", run.MessageName(e.Sub), "term", run.TermText(e.Term))
	q := Question{Text: texts.Join(address, asked), Options: YesOrNo("")}
	q.Facts = append([][3]string{{texts.Get("decide.node"), column, r.Peer.String()}}, r.facts(run, e, kind == "requestvote")...)
	if revealed {
		q.Options, q.Right = YesOrNo(r.Reasons(run)), r.Right()
	}
	return q
}

// facts compares the node with the sender of the request: their terms, their logs, and perhaps their votes.
func (r *Request) facts(run *view.Run, send *trace.Event, withVotes bool) [][3]string {
	st := run.State(run.Before(r.Before()))
	node, peer := st.Node(r.Node), st.Node(r.Peer)
	rows := [][3]string{{view.Label(run.TermWord()), run.TermText(node.Term), run.TermText(send.Term)}}
	if run.Protocol.Slots {
		return rows
	}
	vote := func(n *trace.Node) string {
		if n.Vote == consensus.None || n.Term != send.Term {
			return texts.Get("word.nobody")
		}
		return n.Vote.String()
	}
	lastEntry := func(n *trace.Node) string {
		if n.Last() == 0 {
			return texts.Get("decide.empty")
		}
		return texts.Get("decide.entry", "index", strconv.Itoa(int(n.Last())), "term", run.TermText(n.At(n.Last()).Term))
	}
	if withVotes {
		rows = append(rows, [3]string{texts.Get("decide.vote", "term", run.TermText(send.Term)), vote(node), vote(peer)})
	}
	return append(rows, [3]string{texts.Get("decide.log"), lastEntry(node), lastEntry(peer)})
}
