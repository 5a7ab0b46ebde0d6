package main

import (
	"fmt"
	"io"

	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/server/picture/poster"
)

// runNotes collects what is easy to miss among the many events of a run: actions that were refused, and guarantees
// that no longer apply, for example after a wiped disk.
type runNotes struct {
	events []trace.Event // only those that these notes depend on
}

// observe keeps an event if the notes depend on it.
func (n *runNotes) observe(e *trace.Event) {
	switch e.Kind {
	case trace.Boot, trace.Crash, trace.Role, trace.Term, trace.Added,
		trace.Wipe, trace.Operate, trace.Option, trace.Clock, trace.Manual, trace.Refused,
		trace.Switch, trace.Byzantine, trace.Lie:
		n.events = append(n.events, *e)
	case trace.TimerFire:
		if e.ID != 0 { // an action of the script has fired the timer
			n.events = append(n.events, *e)
		}
	}
}

// print prints a line for each guarantee that no longer applies.
func (n *runNotes) print(world *sim.World, hasFailed bool, out io.Writer) error {
	lost, err := poster.LostGuarantees(world, n.events, hasFailed)
	for _, sentences := range lost {
		fmt.Fprintln(out, sentences)
	}
	return err
}
