package runner

import (
	"errors"
	"slices"

	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
)

// eventsPerAnswer is the number of events after which a campaign answers, so that the worker can handle other commands.
const eventsPerAnswer = 20_000

// runCampaign searches for a run that violates an invariant or stalls. It begins a new campaign if the command has a
// script, and otherwise continues the current one.
func (r *Runner) runCampaign(f frame.Fuzz) (frame.Frame, error) {
	if f.Script != "" {
		if err := r.beginCampaign(f); err != nil {
			return nil, err
		}
	}
	h := r.currentCampaign
	if h == nil {
		return nil, errors.New("no search has begun")
	}
	for eventLimit := h.EventCount + eventsPerAnswer; !h.Done && h.EventCount < eventLimit; {
		if err := h.Next(); err != nil {
			return nil, err
		}
	}
	return campaignProgress(h), nil
}

// beginCampaign replaces the current campaign. The new one has the Byzantine nodes of the script, and wipes disks if
// the script does.
func (r *Runner) beginCampaign(f frame.Fuzz) error {
	script, err := scenario.ParseFor(f.Script, catalog.Known())
	if err != nil {
		return err
	}
	newCampaign := fuzz.NewCampaign
	if f.FindStalls {
		newCampaign = fuzz.NewStallCampaign
	}
	r.currentCampaign, err = newCampaign(script.Setup, script.Setup.Seed)
	if err != nil {
		return err
	}
	if err := r.currentCampaign.SetByzantineNodes(fuzz.ByzantineNodesOf(&script)); err != nil {
		return err
	}
	if slices.ContainsFunc(script.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Wipe }) {
		r.currentCampaign.AllowWipes()
	}
	return nil
}

// campaignProgress returns the counters of a campaign, and its best run so far.
func campaignProgress(h *fuzz.Campaign) frame.Fuzzed {
	answer := frame.Fuzzed{RunCount: uint64(h.RunCount), EventCount: uint64(h.EventCount), RulePairCount: uint64(h.CoveredPairs()), Done: h.Done}
	answer.UnknownReason = h.UnknownReason
	if best := h.Best; best != nil {
		answer.Script = best.Script.String()
		answer.ActionCount = uint32(len(best.Script.Actions))
		answer.BrokenInvariant, answer.At = best.InvariantNumber, best.At
		if best.IsStall() {
			answer.StallReason = best.Failure
		}
	}
	return answer
}
