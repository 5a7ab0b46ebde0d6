package poster

import (
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/render/text/narrate"
)

// Follow returns the run of a World that the caller advances. It must pass all events to [Run.AddEvents].
func Follow(w *sim.World) *Run {
	r := &Run{World: w}
	r.View.Open(w.Protocol(), w.Machine(), *w.Setup(), presenter.For)
	return r
}

// ViewOf returns the page's model of a trace that consists of the given events of w.
func ViewOf(w *sim.World, events []trace.Event) (*view.Run, error) {
	r := Follow(w)
	const firstEventIndex = 0
	return &r.View, r.AddEvents(firstEventIndex, events)
}

// LostGuarantees returns an English explanation for each guarantee of the algorithm that no longer applies in w.
// The texts are those that the page shows. events must include all events of w about actions, starts, roles and terms.
// If the run has failed, the last text may say that its initial logs are to blame.
func LostGuarantees(w *sim.World, events []trace.Event, hasFailed bool) (lost []string, err error) {
	run, err := ViewOf(w, events)
	if err != nil {
		return nil, err
	}
	now := run.CursorAt(w.Now())
	for _, guarantee := range narrate.LostGuarantees(run, now) {
		lost = append(lost, guarantee.Label+". "+guarantee.Why)
	}
	if why := narrate.UnreachableLogs(run, now); hasFailed && why != "" {
		lost = append(lost, why)
	}
	return lost, nil
}
