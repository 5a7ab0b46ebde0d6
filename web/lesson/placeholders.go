package lesson

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Values are the numbers and names from a run that fill the placeholders of a text.
type Values struct {
	Run             *view.Run
	Since, Now      consensus.Time            // the period of {elapsed} and {messages}; other values are taken at Now
	Node            consensus.NodeID          // the node that {node} names
	ActionCount     int                       // the actions with which the reader has solved a task
	BestActionCount int                       // the actions of the shortest known solution
	StepStarts      map[string]consensus.Time // by Step.ID
}

// ValuesAt returns the values for the text of a step. If answered is set, it returns those for the explanations
// that follow the answer. steps and places belong to run.
func ValuesAt(run *view.Run, steps []Step, places []Place, step int, answered bool) Values {
	p := &places[step]
	v := Values{Run: run, Since: p.PreviousEnd, Now: p.Start, Node: p.nodeBeforeAnswer}
	if answered {
		v.Since, v.Now, v.Node = p.Start, p.End, p.nodeAfterAnswer
	}
	v.StepStarts = map[string]consensus.Time{}
	for i := range places[:step+1] {
		v.StepStarts[steps[i].ID] = places[i].Start
	}
	return v
}

// SetSolved sets the values for the text of a task that the reader has solved with a number of actions.
func (v *Values) SetSolved(task *Step, outcome TaskOutcome, actionCount int) {
	v.Now, v.Node = outcome.At, outcome.Actor
	v.ActionCount = actionCount
	v.BestActionCount = len(task.Solution)
}

// blank stands for a value that is not available.
const blank = "…"

// Fill replaces the placeholders in a text. It returns those that have no value. If the run merely lacks one, such as a
// leader, an ellipsis takes its place. Other words in braces stay, because a caption may contain a set.
func (v *Values) Fill(text string) (filled string, unknown []string) {
	filled = texts.Expand(text, func(name string) string {
		if value, ok := v.lookup(name); ok {
			return value
		}
		unknown = append(unknown, name)
		if name == "node" || name == "leader" || name == "answer" {
			return blank
		}
		return "{" + name + "}"
	})
	return filled, unknown
}

// BlankPlaceholders replaces each placeholder in a text with an ellipsis. The page shows the result until the run is loaded.
func BlankPlaceholders(text string) string {
	return texts.Expand(text, func(string) string { return blank })
}

// lookup returns the value of a placeholder, and whether it has one.
func (v *Values) lookup(name string) (string, bool) {
	eventCount := v.Run.CountEventsUntil(v.Now)
	st := v.Run.State(eventCount)
	term, leader := v.Run.Leader(st)

	switch name {
	case "node":
		return v.Node.String(), v.Node != consensus.None
	case "leader":
		return leader.String(), leader != consensus.None
	case "term":
		return v.Run.TermText(term), true
	case "time":
		return formatRoundedSpan(v.Now), true
	case "elapsed":
		return formatRoundedSpan(v.Now - v.Since), true
	case "nodes":
		return strconv.Itoa(len(st.Nodes)), true
	case "majority":
		return strconv.Itoa(v.Run.Members(st).Voters.Len()/2 + 1), true
	case "messages":
		return strconv.Itoa(countNodeMessages(v.Run, v.Run.CountEventsUntil(v.Since), eventCount)), true
	case "answer":
		return lastClientResponse(v.Run, eventCount)
	case "actions":
		return strconv.Itoa(v.ActionCount), v.BestActionCount > 0
	case "best":
		return strconv.Itoa(v.BestActionCount), v.BestActionCount > 0
	}

	if id, ok := strings.CutPrefix(name, "since "); ok {
		at, known := v.StepStarts[id]
		return formatRoundedSpan(v.Now - at), known
	}
	if i := v.Run.OptionIndex(name); i >= 0 {
		return wording.FormatOption(v.Run, i, v.Run.Option(st, i)), true
	}
	return "", false
}

// countNodeMessages counts the messages that nodes send to nodes, in the events from first to just before end.
func countNodeMessages(run *view.Run, first, end int) (count int) {
	for i := first; i < end; i++ {
		if e := run.Event(i); e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode() {
			count++
		}
	}
	return count
}

// lastClientResponse returns the last answer that a client got in the first eventCount events, if there is one.
func lastClientResponse(run *view.Run, eventCount int) (string, bool) {
	for i := eventCount - 1; i >= 0; i-- {
		if e := run.Event(i); e.Kind == trace.Response {
			return run.TranslateResponse(run.Text(e.TextID())), true
		}
	}
	return "", false
}

// formatRoundedSpan formats a duration, rounded to whole milliseconds. Below 10 ms, it keeps one decimal.
func formatRoundedSpan(d consensus.Duration) string {
	unit := consensus.Millisecond
	if d < 10*consensus.Millisecond {
		unit /= 10
	}
	return wording.FormatDuration((d + unit/2) / unit * unit)
}
