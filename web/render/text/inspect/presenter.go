package inspect

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// A Presenter is what this package needs of view.Run.Presenter.
type Presenter interface {
	// Compare implements [Request.Comparison].
	Compare(r Request) [][3]string
}

func presenterOf(run *view.Run) Presenter { return run.Presenter.(Presenter) }

// DefaultInspector is the Presenter that follows from an algorithm's properties.
type DefaultInspector struct{}

func (DefaultInspector) Compare(r Request) [][3]string {
	switch {
	case shape.Of(r.Run).Traits().HasChoices: // an acceptor compares only ballots
		return [][3]string{r.Terms()}
	case strings.EqualFold(r.Run.MessageInfo(r.Send.MessageKind()).Name, "RequestVote"):
		return [][3]string{r.Terms(), r.Votes(), r.logs()}
	}
	return [][3]string{r.Terms(), r.logs()}
}

// A Request is a message of the protocol that a node is about to grant or refuse.
type Request struct {
	Run              *view.Run
	Send             *trace.Event
	Receiver, Sender *trace.Node // just before it arrives
}

// Comparison returns what the answer depends on. Each row has a heading, the receiver's value and the sender's.
func (r Request) Comparison() [][3]string { return presenterOf(r.Run).Compare(r) }

// Terms returns the row with the terms of the receiver and the request.
func (r Request) Terms() [3]string {
	return [3]string{wording.Capitalize(r.Run.TermWord()), r.Run.TermText(r.Receiver.Term), r.Run.TermText(r.Send.Term)}
}

// Votes returns the row with the votes in the request's term.
func (r Request) Votes() [3]string {
	vote := func(n *trace.Node) string {
		if n.Vote == consensus.None || n.Term != r.Send.Term {
			return r.Run.Lang.Get("word.nobody")
		}
		return n.Vote.String()
	}
	return [3]string{r.Run.Lang.Get("decide.vote", "term", r.Run.TermText(r.Send.Term)), vote(r.Receiver), vote(r.Sender)}
}

func (r Request) logs() [3]string {
	lastEntry := func(n *trace.Node) string {
		index := n.LastIndex()
		if index == 0 {
			return r.Run.Lang.Get("decide.empty")
		}
		return r.Run.Lang.Get("decide.entry", "index", strconv.Itoa(int(index)), "term", r.Run.TermText(n.At(index).Term))
	}
	return [3]string{r.Run.Lang.Get("decide.log"), lastEntry(r.Receiver), lastEntry(r.Sender)}
}
