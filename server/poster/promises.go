package poster

import (
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// LostPromises returns an English explanation for each promise (a guarantee of the algorithm) that no longer applies in w.
// The texts are those that the page shows. events must include the events of w about actions, starts, roles and terms.
func LostPromises(w *sim.World, events []trace.Event) (lost []string, err error) {
	worldTexts := make([]string, w.TextCount())
	for i := range worldTexts {
		worldTexts[i] = w.Text(uint32(i))
	}
	var run view.Run
	run.Open(w.Protocol(), w.Machine(), *w.Setup())
	if err := run.Add(0, events, 0, worldTexts); err != nil {
		return nil, err
	}
	defer useLanguage(texts.English)()
	for _, promise := range run.LostPromises(run.Moment(w.Now())) {
		lost = append(lost, promise.Label+". "+promise.Why)
	}
	return lost, nil
}
