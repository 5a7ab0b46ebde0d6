package poster

import (
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
)

// LostPromises returns an English explanation for each promise (a guarantee of the algorithm) that no longer applies in w.
// The texts are those that the page shows. events must include all events of w about actions, starts, roles and terms.
func LostPromises(w *sim.World, events []trace.Event) (lost []string, err error) {
	r := Run{World: w}
	r.View.Open(w.Protocol(), w.Machine(), *w.Setup())
	const firstEventIndex = 0
	if err := r.addEvents(firstEventIndex, events); err != nil {
		return nil, err
	}
	for _, promise := range r.View.LostPromises(r.View.CursorAt(w.Now())) {
		lost = append(lost, promise.Label+". "+promise.Why)
	}
	return lost, nil
}
