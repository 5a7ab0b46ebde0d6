package frame

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// ActLine is the command that does an action at the time At. If the run is already past that time, it forks: all later
// events are dropped. Text is the action as a line of a script, without its time: "crash n3". Clicks, lessons and
// figures all send this form.
type ActLine struct {
	At   consensus.Time
	Text string // at most TextMax bytes

	// SameClick is set if the click that caused the sender's previous command caused this one too. A room passes it on in
	// Did, so that all tabs undo both together.
	SameClick bool
}

// NewActLine returns the command that does an action.
func NewActLine(a scenario.Action) ActLine {
	return ActLine{At: a.At, Text: strings.TrimPrefix(a.String(), timePrefix(a.At))}
}

// Action parses and validates the action for a run with this setup and algorithm. The error is a sentence for the user.
func (f ActLine) Action(setup *scenario.Setup, p *spec.Protocol) (scenario.Action, error) {
	a, err := scenario.ParseActionFor(timePrefix(f.At)+f.Text, setup, p)
	if e, ok := err.(*scenario.Error); ok {
		err = phrase.Error(e.Why) // Do not quote the line: the user never wrote it in this form.
	}
	return a, err
}

// timePrefix returns the beginning of an action's line: "at 1s ".
func timePrefix(at consensus.Time) string { return "at " + scenario.FormatSpan(at) + " " }
