package fuzz

import (
	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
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
	Best           *Finding // nil: nothing was found yet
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
		h.ShrinkAttempts++
		h.EventCount += h.eventOrder.Len()
		if !h.eventOrder.Shorten() {
			err = h.beginShrinking()
		}
	case h.shrinker != nil:
		h.shrinkOnce()
	default:
		h.lastFinding, h.eventOrder, err = h.Fuzzer.Next()
		if h.lastFinding != nil && h.eventOrder == nil {
			h.shrinker = NewShrinker(*h.lastFinding)
		}
	}
	return err
}

// beginShrinking turns the shortened eventOrder into a run, and gives it to a Shrinker. If that run does not fail (the
// failure may depend on timing) or is not smaller than lastFinding, the Shrinker gets lastFinding instead.
func (h *Campaign) beginShrinking() error {
	script, err := h.eventOrder.Script()
	h.eventOrder = nil
	if err == nil {
		var result runResult
		if result, err = runScript(script, seekViolations); err != nil {
			return err
		}
		if result.finding != nil && (h.lastFinding == nil || result.finding.Size() < h.lastFinding.Size()) {
			h.lastFinding = result.finding
		}
	}
	if h.lastFinding != nil {
		h.shrinker = NewShrinker(*h.lastFinding)
	}
	return nil
}

// shrinkOnce lets the Shrinker try one run, and keeps the best run so far.
func (h *Campaign) shrinkOnce() {
	eventsBefore := h.shrinker.EventCount
	more := h.shrinker.Next()
	h.ShrinkAttempts++
	h.EventCount += h.shrinker.EventCount - eventsBefore
	best := &h.shrinker.Best
	if h.Best == nil || best.Size() < h.Best.Size() {
		h.Best = best
	}
	if !more {
		h.shrinker = nil
		h.findingCount++
		h.Done = h.Best.IsStall() || h.Best.Size() <= shortEnoughSize || h.findingCount == findingsMax
	}
}
