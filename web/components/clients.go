package components

import (
	"slices"
	"strconv"

	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// Requests lists the last requests of clients.
type Requests struct {
	*page.Page
	Ops []Operation
}

// Clients shows what clients saw: each request with its answer, and whether a single machine could
// have answered like this.
type Clients struct {
	*page.Page
	Verdict, State string // State: "fine" or "wrong"
	Numbers        []Number
	SuspectAnswers []view.SuspectAnswer
	Caption        string
	Lanes          []Lane
	Ops            []Operation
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
	Event                        int
}

// Operation is an operation of a client.
type Operation struct {
	State, Command, Result, Aside string
	Event                         int
}

// How many items the panels show at most.
const (
	barsShown     = 32 // operations in the lanes
	opsShown      = 12 // operations in the list below them
	opsFew        = 5  // operations below the form
	suspectsShown = 6  // answers that may be wrong
)

func newClients(p *page.Page) Clients {
	s := p.Side()
	history := s.Run.ClientHistory(s.Cursor, barsShown)
	c := Clients{Page: p, Verdict: history.Verdict, State: "fine", Ops: lastOperations(p, opsShown)}
	c.SuspectAnswers = history.SuspectAnswers[:min(len(history.SuspectAnswers), suspectsShown)]
	if s.Run.Source.Real && s.Run.Machine.Name == "" {
		c.Verdict = texts.Get("trace.not-judged")
	}
	goneState := ""
	if history.Incorrect {
		c.State = "wrong"
	}
	if history.Gone > 0 {
		goneState = "wrong"
	}
	c.Numbers = []Number{
		{view.FormatInt(int64(history.Answered)), texts.Get("seen.answered"), texts.Get("metric.done.says"), ""},
		{view.FormatInt(int64(history.Gone)), texts.Get("seen.gone"), texts.Get("metric.gone.says"), goneState},
		{view.FormatInt(int64(history.Unanswered)), texts.Get("seen.unanswered"), texts.Get("metric.given-up.says"), ""},
		{view.FormatMillis(history.Outage), texts.Get("seen.outage"), texts.Get("metric.outage.says"), ""},
	}
	if history.Lanes != nil {
		c.Caption = texts.Get("seen.lanes", "span", view.FormatMillis(history.Span))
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

// opBar returns the bar of an operation. A very short operation still gets 1% of the lane.
func opBar(run *view.Run, b *view.Bar) OpBar {
	result := b.Result
	if b.State != view.OpDone {
		result = b.Word
	}
	bar := OpBar{
		X: formatPercent(b.From), Width: formatPercent(max(b.To-b.From, 0.01)), Event: b.Invoked, State: opStates[b.State],
		Description: texts.Get("seen.bar", "client", run.Name(b.Client), "command", b.Command, "result", result, "latency", b.Latency),
	}
	if b.Ended >= 0 {
		bar.Event = b.Ended
	}
	switch {
	case b.Incorrect:
		bar.State = "odd"
	case b.Lost:
		bar.State = "lost"
	}
	return bar
}

// formatPercent formats a fraction from 0 to 1 as a length for SVG.
func formatPercent(part float64) string { return strconv.FormatFloat(100*part, 'f', 2, 64) + "%" }

// opStates are the names of the states of an operation, as the style sheet and the texts use them.
var opStates = [...]string{"waiting", "done", "unknown", "refused"}

// lastOperations returns the last operations, the latest first.
func lastOperations(p *page.Page, limit int) (list []Operation) {
	s := p.Side()
	for _, o := range slices.Backward(s.Run.Operations(s.Cursor, limit)) {
		row := Operation{State: opStates[o.State], Command: o.Command, Result: o.Result, Aside: texts.Clauses(s.Run.Name(o.Client), o.Latency), Event: o.Invoked}
		if o.State != view.OpDone {
			row.Result = o.Word
		}
		if o.Ended >= 0 {
			row.Event = o.Ended
		}
		list = append(list, row)
	}
	return list
}
