package main

import (
	"fmt"
	"io"

	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/server/poster"
)

// runNotes collects what is easy to miss among the many events of a run: operations that were refused, and promises
// that the algorithm no longer makes.
type runNotes struct {
	events []trace.Event // only those that these notes depend on
}

// observe keeps an event if the notes depend on it.
func (n *runNotes) observe(e *trace.Event) {
	switch e.Kind {
	case trace.Boot, trace.Crash, trace.Role, trace.Term, trace.Added, trace.Wipe, trace.Operate, trace.Option, trace.Clock, trace.Refused:
		n.events = append(n.events, *e)
	case trace.TimerFire:
		if e.ID != 0 { // an action has caused it
			n.events = append(n.events, *e)
		}
	}
}

// print prints a line for each note.
func (n *runNotes) print(w *sim.World, out io.Writer) error {
	for _, e := range n.events {
		if e.Kind == trace.Refused && w.Actions()[e.ID-1].Kind == scenario.Operate {
			fmt.Fprintf(out, "%q was refused: %s.\n", w.Actions()[e.ID-1], phrase.English(w.Text(e.D)))
		}
	}
	lost, err := poster.LostPromises(w, n.events)
	for _, sentences := range lost {
		fmt.Fprintln(out, sentences)
	}
	return err
}
