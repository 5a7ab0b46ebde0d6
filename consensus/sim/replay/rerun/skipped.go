package rerun

import (
	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// FindSkipped runs a script as far as its actions need, for about maxEvents events at most, and returns ListSkipped of
// that run.
func FindSkipped(script *scenario.Script, config sim.Config, lines []int, maxEvents int) ([]*scenario.Error, error) {
	w, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	if err := w.Schedule(script.Actions); err != nil {
		return nil, err
	}

	const eventsPerBatch = 1024
	end := script.End()
	isSettled := func() bool { return w.ActionsDone() == len(script.Actions) && len(w.WaitingActions()) == 0 }
	var refusals []trace.Event
	for more := true; more && !isSettled() && w.EventCount() < maxEvents; {
		eventsBefore := w.EventCount()
		reachedEnd := w.RunUntil(end, eventsPerBatch)
		more = !reachedEnd && w.EventCount() > eventsBefore

		_, events := w.Drain()
		for _, e := range events {
			if e.Kind == trace.Refused {
				refusals = append(refusals, e)
			}
		}
	}
	return ListSkipped(w, refusals, end, lines), nil
}

// ListSkipped returns a warning for each action of a run that could not happen, in the order of the script: it was
// impossible at its time, or its message was not sent by the end. events must include the run's Refused events.
// lines is the result of scenario.ActionLines, or nil if the script has no text.
func ListSkipped(w *sim.World, events []trace.Event, end consensus.Time, lines []int) (warnings []*scenario.Error) {
	type skipped struct {
		number uint32 // from 1
		reason string
	}
	var all []skipped
	for i := range events {
		if e := &events[i]; e.Kind == trace.Refused {
			all = append(all, skipped{e.ID, w.Text(e.TextID())})
		}
	}
	if w.Now() >= end {
		for _, number := range w.WaitingActions() {
			all = append(all, skipped{number, phrase.Format("no such message was sent by {1}", w.Setup().FormatExact(end))})
		}
	}
	sorting.Func(all, func(a, b skipped) int { return int(a.number) - int(b.number) })

	actions := w.Actions()
	for _, s := range all {
		warning := &scenario.Error{Text: actions[s.number-1].String(), Why: phrase.Format("skipped because {1}", s.reason)}
		if len(lines) == len(actions) {
			warning.Line = lines[s.number-1]
		}
		warnings = append(warnings, warning)
	}
	return warnings
}
