package search

import (
	"parley/consensus/explore"
	"parley/consensus/scenario"
)

const (
	// shortEnoughSize is the Finding.Size up to which a shortened run ends the hunt.
	shortEnoughSize = 700
	// findingsMax is the number of runs that a hunt finds and shortens at most.
	findsMax = 4
)

// Hunt searches for failing runs, shortens each of them, and keeps the shortest.
type Hunt struct {
	Search
	Best           *Found // nil: nothing was found yet
	ShrinkAttempts int
	Done           bool

	lastFound *Found       // the last run that was found, before it is shortened
	way       *explore.Way // the order of its events; it is shortened first, because that needs no simulation
	shrinker  *Shrinker    // shortens the run after eventOrder has been shortened
	findCount int          // the number of runs that were found and shortened
}

// NewHunt begins a hunt. Its parameters and errors are those of New.
func NewHunt(setup scenario.Setup, seed uint64) (*Hunt, error) {
	s, err := New(setup, seed)
	if err != nil {
		return nil, err
	}
	return &Hunt{Search: *s}, nil
}

// Next does the next piece of work: it tries another run, or makes one attempt to shorten a run. It does nothing if the
// hunt is done.
func (h *Hunt) Next() (err error) {
	switch {
	case h.Done:
	case h.way != nil:
		h.ShrinkAttempts++
		h.Events += h.way.Len()
		if !h.way.Shorten() {
			err = h.beginShrinking()
		}
	case h.shrinker != nil:
		h.shrinkOnce()
	default:
		h.lastFound, h.way, err = h.Search.Next()
		if h.lastFound != nil && h.way == nil {
			h.shrinker = NewShrinker(*h.lastFound)
		}
	}
	return err
}

// beginShrinking turns the shortened eventOrder into a run, and gives it to a Shrinker. If that run does not fail (the
// failure may depend on timing) or is not smaller than lastFinding, the Shrinker gets lastFinding instead.
func (h *Hunt) beginShrinking() error {
	script, err := h.way.Script()
	h.way = nil
	if err == nil {
		var result runResult
		if result, err = runScript(script, seekViolations); err != nil {
			return err
		}
		if result.found != nil && (h.lastFound == nil || result.found.Size() < h.lastFound.Size()) {
			h.lastFound = result.found
		}
	}
	if h.lastFound != nil {
		h.shrinker = NewShrinker(*h.lastFound)
	}
	return nil
}

// shrinkOnce lets the Shrinker try one run, and keeps the best run so far.
func (h *Hunt) shrinkOnce() {
	eventsBefore := h.shrinker.Events
	more := h.shrinker.Next()
	h.ShrinkAttempts++
	h.Events += h.shrinker.Events - eventsBefore
	best := &h.shrinker.Best
	if h.Best == nil || best.Size() < h.Best.Size() {
		h.Best = best
	}
	if !more {
		h.shrinker = nil
		h.findCount++
		h.Done = h.seeksStalls || h.Best.Size() <= shortEnoughSize || h.findCount == findsMax
	}
}
