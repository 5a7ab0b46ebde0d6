package panels

import (
	"slices"
	"strconv"

	"parley/consensus/lab/verdict"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Clients shows what clients saw: each request with its answer, and whether a single machine could
// have answered like this.
type Clients struct {
	*workspace.Workspace
	Verdict, State   string // State: "fine", "stale", "wrong" or "unknown"
	Numbers          []Number
	SuspectResponses []inspect.WrongResponse
	LanesCaption     string
	Lanes            []Lane
	Ops              []Operation
}

// Number is a number with its name.
type Number struct{ Value, Name, Description, State string }

// Lane shows the operations of one client as bars.
type Lane struct {
	Client string
	Bars   []OpBar
}

// OpBar is an operation in a lane. X and Width are percentages of the lane's width, such as "12.5%".
type OpBar struct {
	X, Width, State, Description string
	Event                        int // the event to which a click jumps
}

// Operation is an operation of a client.
type Operation struct {
	inspect.Operation
	Aside string
}

// How many items the panels show at most.
const (
	maxLaneBars         = 32
	maxOpsBelowLanes    = 12
	maxSuspectResponses = 6
)

// NewClients returns the clients' history at the cursor. The focused side must have a run.
func NewClients(w *workspace.Workspace) Clients {
	s := w.Side()
	history := inspect.History(&s.Run, s.Cursor, maxLaneBars)
	c := Clients{Workspace: w, Verdict: history.Verdict, State: "fine", Ops: lastOperations(w)}
	c.SuspectResponses = history.Anomalies[:min(len(history.Anomalies), maxSuspectResponses)]
	if history.Check.IsViolation {
		c.State = "wrong"
	} else if history.Check.Status == verdict.Unknown {
		c.State = "unknown"
	} else if history.Check.Status == verdict.Failed {
		c.State = "stale"
	}
	c.Numbers = clientTotals(&history)
	if history.Lanes != nil {
		c.LanesCaption = texts.Get("seen.lanes", "span", wording.FormatDurationTruncated(history.Span))
	}
	for _, l := range history.Lanes {
		lane := Lane{Client: s.Run.Name(l.Client)}
		for i := range l.Bars {
			lane.Bars = append(lane.Bars, opBar(&s.Run, &l.Bars[i]))
		}
		c.Lanes = append(c.Lanes, lane)
	}
	return c
}

// clientTotals returns the numbers above the lanes.
func clientTotals(history *inspect.ClientHistory) []Number {
	lostState := ""
	if history.LostWrites > 0 {
		lostState = "wrong"
	}
	totals := []Number{
		{wording.FormatInt(int64(history.Answered)), texts.Get("seen.answered"), texts.Get("metric.done.says"), ""},
		{wording.FormatInt(int64(history.LostWrites)), texts.Get("seen.gone"), texts.Get("metric.gone.says"), lostState},
		{wording.FormatInt(int64(history.GivenUp)), texts.Get("seen.unanswered"), texts.Get("metric.given-up.says"), ""},
		{wording.FormatDurationTruncated(history.LongestOutage), texts.Get("seen.outage"), texts.Get("metric.outage.says"), ""},
	}
	if n := int64(history.MissingWrites); n > 0 {
		totals = slices.Insert(totals, 1, Number{wording.FormatInt(n), texts.Get("seen.missing"), texts.Get("metric.missing.says"), "wrong"})
	}
	return totals
}

// opBar returns the bar of an operation.
func opBar(run *view.Run, b *inspect.Bar) OpBar {
	const minWidth = 0.01 // of the lane, so that a very short operation is visible
	bar := OpBar{
		X: formatPercent(b.From), Width: formatPercent(max(b.To-b.From, minWidth)),
		Event: b.LastEvent, State: string(b.State),
		Description: texts.Get("seen.bar", "client", run.Name(b.Client), "command", b.Command,
			"result", b.Outcome, "latency", b.DurationText),
	}
	switch {
	case b.Incorrect:
		bar.State = "odd"
	case b.Stale:
		bar.State = "stale"
	case view.IsAbsent(b.Fate):
		bar.State = "lost"
		bar.Description = texts.Clauses(bar.Description, texts.Get("label."+b.Fate.String()))
	}
	return bar
}

// formatPercent formats a fraction from 0 to 1 as a length for SVG.
func formatPercent(fraction float64) string {
	return strconv.FormatFloat(100*fraction, 'f', 2, 64) + "%"
}

// lastOperations returns the last operations, the latest first.
func lastOperations(w *workspace.Workspace) (list []Operation) {
	s := w.Side()
	for _, o := range slices.Backward(inspect.Operations(&s.Run, s.Cursor, maxOpsBelowLanes)) {
		list = append(list, Operation{o, texts.Clauses(s.Run.Name(o.Client), o.DurationText)})
	}
	return list
}
