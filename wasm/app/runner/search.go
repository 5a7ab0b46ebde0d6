package runner

import (
	"errors"
	"slices"

	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
)

// eventsPerAnswer is the number of events after which a hunt answers, so that the worker can handle other commands.
const eventsPerAnswer = 20_000

// hunt searches for a run that violates an invariant or stalls. It begins a new hunt if the command has a script, and
// otherwise continues the current one.
func (r *Runner) hunt(f frame.Hunt) (frame.Frame, error) {
	if f.Script != "" {
		if err := r.beginHunt(f); err != nil {
			return nil, err
		}
	}
	h := r.currentHunt
	if h == nil {
		return nil, errors.New("no search has begun")
	}
	for eventLimit := h.EventCount + eventsPerAnswer; !h.Done && h.EventCount < eventLimit; {
		if err := h.Next(); err != nil {
			return nil, err
		}
	}
	return huntProgress(h), nil
}

// beginHunt replaces the current hunt. The new one has the Byzantine nodes (liars) of the script, and wipes disks if
// the script does.
func (r *Runner) beginHunt(f frame.Hunt) error {
	script, err := scenario.ParseFor(f.Script, catalog.Known())
	if err != nil {
		return err
	}
	newHunt := fuzz.NewHunt
	if f.FindStalls {
		newHunt = fuzz.NewStallHunt
	}
	r.currentHunt, err = newHunt(script.Setup, script.Setup.Seed)
	if err != nil {
		return err
	}
	if err := r.currentHunt.SetLiars(fuzz.LiarsOf(&script)); err != nil {
		return err
	}
	if slices.ContainsFunc(script.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Wipe }) {
		r.currentHunt.AllowWipes()
	}
	return nil
}

// huntProgress returns the counters of a hunt, and its best run so far.
func huntProgress(h *fuzz.Hunt) frame.Hunted {
	answer := frame.Hunted{RunCount: uint64(h.RunCount), EventCount: uint64(h.EventCount), RulePairCount: uint64(h.CoveredPairs()), Done: h.Done}
	if best := h.Best; best != nil {
		answer.Script = best.Script.String()
		answer.ActionCount = uint32(len(best.Script.Actions))
		answer.BrokenInvariant, answer.At = best.InvariantNumber, best.At
		if best.InvariantNumber == 0 { // no invariant is violated, so the run stalls
			answer.StallReason = best.Failure
		}
	}
	return answer
}
