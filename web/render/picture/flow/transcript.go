package flow

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// A Statement is an arrow, a label or a band of the message flow, without its geometry.
type Statement struct {
	At              consensus.Time
	From            consensus.NodeID // the sender of an arrow, or the node of a label; None for a band
	To              consensus.NodeID // None except for an arrow
	Text            string
	IsReply, IsLost bool
}

// Transcript returns the steps of a time range for formats that have their own layout. Their arrows take no time, so
// a message appears where it ends. If there are more than limit statements, it returns the last ones, and isWhole is false.
func Transcript(run *view.Run, from, until consensus.Time, limit int) (statements []Statement, isWhole bool) {
	d := sequence.Diagram{Words: wordsOf}
	eventCount := run.CountEventsUntil(until)
	firstEvent := run.CountEventsUntil(from - 1)

	// All steps of a long run would take more memory than its events. Few steps lack a statement, so those kept are plenty.
	const eventsPerStatement, stepsPerStatement = 256, 16
	for next := 0; next < eventCount; {
		d.Forget(stepsPerStatement * (limit + 1))
		next = min(next+eventsPerStatement*(limit+1), eventCount)
		d.Update(run, next, consensus.None)
	}

	first := d.CountAt(firstEvent)
	end := d.CountAt(eventCount)
	for i := end - 1; i >= first && len(statements) <= limit; i-- {
		statements = append(statementsOf(run, &d, &d.Steps[i], end), statements...)
	}
	return statements[max(0, len(statements)-limit):], len(statements) <= limit
}

// statementsOf returns the message that ends at one of the first stepCount steps, its label, and its replies to clients.
func statementsOf(run *view.Run, d *sequence.Diagram, s *sequence.Step, stepCount int) (statements []Statement) {
	at := run.Event(s.ShownAt).T
	addArrow := func(message uint32) {
		if sent, _ := run.MessageEvents(message); sent >= 0 {
			e := run.Event(sent)
			statements = append(statements, Statement{
				At: at, From: e.Node, To: e.Peer, Text: wording.SentLabel(run, message).Text,
				IsReply: e.Flags&consensus.FlagReply != 0 || e.Peer.IsClient(), IsLost: s.Kind == sequence.Loss,
			})
		}
	}
	addArrow(s.Cause)

	if s.IsReplaced(stepCount) {
		s = s.WithoutCount()
	}
	c := captionOf(run, d, s)
	words := wordsOf(run, d, s)
	for _, message := range c.messages {
		if to := d.Arrow(message).To; to != sequence.NoStep && to < stepCount { // its arrow has the label
			words = slices.DeleteFunc(words, func(text string) bool { return text == wording.SentLabel(run, message).Text })
		}
	}
	if len(words) > 0 && !s.IsSilent(stepCount) {
		statements = append(statements, Statement{At: at, From: s.Column, Text: run.Lang.Clauses(words[0], words[1:]...)})
	}

	if c.reply.text != "" {
		for i, end := run.WholeStepEvents(s.Event); i < end; i++ {
			if e := run.Event(i); e.Kind == trace.Send && e.Peer.IsClient() {
				addArrow(e.ID)
			}
		}
	}
	return statements
}
