package lesson

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Values are the numbers and names from a run that fill the placeholders of a text.
type Values struct {
	Run           *view.Run
	Since, Now    consensus.Time            // the period that {elapsed} and {messages} are about; all other values are taken at Now
	Node          consensus.NodeID          // the node that {node} names
	Actions, Best int                       // the actions with which the reader has solved a task, and the fewest known
	Steps         map[string]consensus.Time // when the steps of the run begin
}

// ValuesAt returns the values for the text of a step. If answered is set, it returns those for the explanations
// that follow the answer. steps and places belong to run.
func ValuesAt(run *view.Run, steps []Step, places []Place, step int, answered bool) Values {
	p := &places[step]
	v := Values{Run: run, Since: p.From, Now: p.At, Node: p.nodeBefore, Steps: map[string]consensus.Time{}}
	if answered {
		v.Since, v.Now, v.Node = p.At, p.Until, p.nodeAfter
	}
	for i := range places[:step+1] {
		v.Steps[steps[i].ID] = places[i].At
	}
	return v
}

// Fill replaces the placeholders in a text. Unknown ones stay as they are and are returned.
func (v *Values) Fill(text string) (filled string, unknown []string) {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, "{")
		name, after, closed := strings.Cut(rest, "}")
		if !found || !closed {
			return b.String() + text, unknown
		}
		b.WriteString(before)
		value, ok := v.value(name)
		if !ok {
			value = "{" + name + "}"
			unknown = append(unknown, name)
		}
		b.WriteString(value)
		text = after
	}
}

// BlankPlaceholders replaces each placeholder in a text with an ellipsis. The page shows that until the run is loaded.
func BlankPlaceholders(text string) string {
	for {
		before, rest, found := strings.Cut(text, "{")
		_, after, closed := strings.Cut(rest, "}")
		if !found || !closed {
			return text
		}
		text = before + "…" + after
	}
}

// value returns the value of a placeholder.
func (v *Values) value(name string) (string, bool) {
	n := v.Run.Before(v.Now)
	st := v.Run.State(n)
	term, leader := v.Run.Leader(st)
	switch name {
	case "node":
		return v.Node.String(), v.Node != consensus.None
	case "leader":
		return leader.String(), leader != consensus.None
	case "term":
		return v.Run.TermText(term), true
	case "time":
		return formatSpan(v.Now), true
	case "elapsed":
		return formatSpan(v.Now - v.Since), true
	case "nodes":
		return strconv.Itoa(len(st.Nodes)), true
	case "majority":
		return strconv.Itoa(v.Run.Members(st).Voters.Len()/2 + 1), true
	case "messages":
		sent := 0
		for i := v.Run.Before(v.Since); i < n; i++ {
			if e := v.Run.Event(i); e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode() {
				sent++
			}
		}
		return strconv.Itoa(sent), true
	case "answer":
		for i := n - 1; i >= 0; i-- {
			if e := v.Run.Event(i); e.Kind == trace.Answer {
				return texts.Answer(v.Run.Text(e.D)), true
			}
		}
		return "", false
	case "actions":
		return strconv.Itoa(v.Actions), v.Best > 0
	case "best":
		return strconv.Itoa(v.Best), v.Best > 0
	}
	if id, ok := strings.CutPrefix(name, "since "); ok {
		at, known := v.Steps[id]
		return formatSpan(v.Now - at), known
	}
	if i := v.Run.OptionNamed(name); i >= 0 {
		return v.Run.FormatOption(i, v.Run.Option(st, i)), true
	}
	return "", false
}

// formatSpan writes a duration in whole milliseconds, or with a tenth below 10 ms.
func formatSpan(d consensus.Duration) string {
	unit := consensus.Millisecond
	if d < 10*consensus.Millisecond {
		unit /= 10
	}
	return view.FormatSpan((d + unit/2) / unit * unit)
}
