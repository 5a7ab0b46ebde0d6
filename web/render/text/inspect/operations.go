package inspect

import (
	"iter"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// OpState is the state of an operation. Style sheets and the keys of texts use its value.
type OpState string

// States of an operation.
const (
	OpWaiting OpState = "waiting" // the client waits for a response
	OpDone    OpState = "done"    // it was answered
	OpUnknown OpState = "unknown" // the client gave up: the command may have taken effect or not, or may still do so
	OpRefused OpState = "refused" // the command has certainly not taken effect
)

// Operation is a client's request together with its outcome, as a row of the list that the page shows.
type Operation struct {
	Client       consensus.NodeID
	Command      string
	State        OpState
	Outcome      string             // the response, or else State in words
	InvokedAt    consensus.Time     // when the client first sent it
	Duration     consensus.Duration // until its end, or until the cursor
	DurationText string             // Duration as text
	InvokeEvent  int                // an event number
	LastEvent    int                // the event that ended it, or else InvokeEvent
}

// Operations returns the last limit operations before the cursor, oldest first, with their states at the cursor.
func Operations(run *view.Run, at view.Cursor, limit int) []Operation {
	requests := run.Index.Requests
	end := sort.Search(len(requests), func(i int) bool { return int(requests[i].InvokeEvent) >= at.Events })
	begin := max(0, end-max(0, limit))
	rows := make([]Operation, 0, end-begin)
	for _, request := range requests[begin:end] {
		rows = append(rows, describeRequest(run, request, at))
	}
	return rows
}

// InvokedCommands yields the Invoke event number and command of each client request before the cursor.
func InvokedCommands(run *view.Run, at view.Cursor) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for _, request := range run.Index.Requests {
			event := int(request.InvokeEvent)
			if event >= at.Events || !yield(event, run.Text(run.Event(event).TextID())) {
				return
			}
		}
	}
}

// describeRequest describes a request as it is at the cursor.
func describeRequest(run *view.Run, request view.RequestRecord, at view.Cursor) Operation {
	e := run.Event(int(request.InvokeEvent))
	row := Operation{
		Client: request.Client, Command: run.Text(e.TextID()), State: OpWaiting, Outcome: run.Lang.Get("op.waiting"),
		InvokedAt: e.T, Duration: at.T - e.T, InvokeEvent: int(request.InvokeEvent), LastEvent: int(request.InvokeEvent),
	}

	if request.EndsBefore(at.Events) {
		row.LastEvent = int(request.EndEvent) - 1
		end := run.Event(row.LastEvent)
		row.Duration = end.T - e.T
		switch {
		case end.Kind == trace.Response:
			row.State = OpDone
			row.Outcome = run.TranslateResponse(run.Text(end.TextID()))
		case !end.IsRefusal():
			row.State = OpUnknown
			row.Outcome = run.Lang.Get("op.unknown")
		case end.Status() == consensus.StatusUnsupported:
			row.State = OpRefused
			row.Outcome = run.Lang.Get("op." + wording.UnsupportedKey(run, row.Command))
		case end.Status() == consensus.StatusUnavailable:
			row.State = OpRefused
			row.Outcome = run.Protocol.StatusText(end.Status())
		default:
			row.State = OpRefused
			row.Outcome = run.Lang.Get("op.refused")
		}
	}

	row.DurationText = wording.FormatDuration(wording.TruncateToMicros(row.Duration))
	return row
}
