package view

import (
	"strings"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// SkippedAction returns the action of a Refused event as a script has it, without its time: "crash n2". It returns "" if
// Script lacks it. Actions that are added to an open run are never skipped: they are done or rejected at once.
func (run *Run) SkippedAction(e *trace.Event) string {
	if run.actions == nil {
		script, _ := scenario.ParseCanonical(run.Script)
		run.actions = script.Actions
	}
	if e.ID == 0 || int(e.ID) > len(run.actions) {
		return ""
	}

	a := &run.actions[e.ID-1]
	if a.At != e.T || a.Node != e.Node || a.Peer != e.Peer { // actions that were added have shifted the numbers
		return ""
	}
	return strings.TrimPrefix(a.StringFor(run.Protocol), "at "+scenario.FormatSpan(a.At)+" ")
}
