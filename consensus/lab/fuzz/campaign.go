package fuzz

import (
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

const (
	// shortEnoughSize is the Finding.Size up to which a shortened run ends the campaign.
	shortEnoughSize = 700
	// findingsMax is the number of runs that a campaign finds and shortens at most.
	findingsMax = 4
)

// Campaign searches for failing runs, shortens each of them, and keeps the shortest.
type Campaign struct {
	Fuzzer
	Best           *Finding // set as soon as a run fails, because the caller may stop at any time
	ShrinkAttempts int
	Done           bool

	lastFinding  *Finding             // the last run that was found, before it is shortened
	eventOrder   *modelcheck.Schedule // the order of its events; it is shortened first, because that needs no simulation
	shrinker     *Shrinker            // shortens the run after eventOrder has been shortened
	findingCount int                  // the number of runs that were found and shortened
}

// NewCampaign begins a campaign. Its parameters and errors are those of New.
func NewCampaign(setup scenario.Setup, seed uint64) (*Campaign, error) {
	s, err := New(setup, seed)
	if err != nil {
		return nil, err
	}
	return &Campaign{Fuzzer: *s}, nil
}

// Next does the next piece of work: it tries another run, or makes one attempt to shorten a run. It does nothing if the
// campaign is done.
func (h *Campaign) Next() (err error) {
	switch {
	case h.Done:
	case h.eventOrder != nil:
		h.shortenEventOrder()
	case h.shrinker != nil:
		h.shrinkOnce()
	default:
		h.lastFinding, h.eventOrder, err = h.Fuzzer.Next()
		if h.lastFinding == nil && h.eventOrder != nil {
			h.confirmWalk()
		}
		h.keepIfBest(h.lastFinding)
		if h.lastFinding != nil && h.eventOrder == nil {
			h.shrinker = NewShrinker(*h.lastFinding)
		}
	}
	return err
}

// confirmWalk replays a violation that the walker has found. If the replay does not show it, the run counts as unknown:
// shortening often helps, but the campaign must not look clean if it doesn't.
func (h *Campaign) confirmWalk() {
	played := h.replayEventOrder()
	if h.lastFinding == nil {
		h.UnknownRuns++
		h.UnknownScript = played
		h.UnknownReason = phrase.Format("an order of events violated an invariant, but the replay does not show it")
	}
}

// shortenEventOrder makes one attempt to shorten eventOrder. After the last one, it gives lastFinding to a Shrinker.
func (h *Campaign) shortenEventOrder() {
	length := h.eventOrder.Len()
	h.ShrinkAttempts++
	h.EventCount += length
	more := h.eventOrder.Shorten()
	mayReplayNow := h.lastFinding == nil && h.eventOrder.Len() < length
	if !more || mayReplayNow {
		h.replayEventOrder()
		h.keepIfBest(h.lastFinding)
	}
	if more {
		return
	}
	h.eventOrder = nil
	if h.lastFinding != nil {
		h.shrinker = NewShrinker(*h.lastFinding)
	}
}

// replayEventOrder turns eventOrder into a run, which replaces lastFinding if it fails and is smaller. Not every order
// makes a valid script, and the failure may depend on timing. It returns the run, or only the setup if there is none.
func (h *Campaign) replayEventOrder() scenario.Script {
	script, err := h.eventOrder.Script()
	if err != nil {
		return scenario.Script{Setup: h.setup}
	}
	result, err := runScript(script, seekViolations)
	if err != nil {
		return scenario.Script{Setup: h.setup}
	}
	if result.finding != nil && (h.lastFinding == nil || result.finding.Size() < h.lastFinding.Size()) {
		h.lastFinding = result.finding
	}
	return script
}

// keepIfBest keeps a finding, which may be nil. It wins a tie, because a Shrinker also simplifies what Size does not count.
func (h *Campaign) keepIfBest(f *Finding) {
	if f != nil && (h.Best == nil || f.Size() <= h.Best.Size()) {
		h.Best = f
	}
}

// shrinkOnce lets the Shrinker try one run, and keeps the best run so far.
func (h *Campaign) shrinkOnce() {
	eventsBefore := h.shrinker.EventCount
	more := h.shrinker.Next()
	h.ShrinkAttempts++
	h.EventCount += h.shrinker.EventCount - eventsBefore
	h.keepIfBest(&h.shrinker.Best)
	if !more {
		h.shrinker = nil
		h.findingCount++
		h.Done = h.Best.IsStall() || h.Best.Size() <= shortEnoughSize || h.findingCount == findingsMax
	}
}
