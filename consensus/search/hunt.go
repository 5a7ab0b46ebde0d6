package search

import (
	"parley/consensus/explore"
	"parley/consensus/scenario"
)

const (
	// shortEnough is the Found.Size up to which a run ends the hunt. After a larger run, the hunt looks for others.
	shortEnough = 700
	// findsMax is the number of runs that a hunt finds and shortens at most.
	findsMax = 4
)

// Hunt searches, shortens what it finds, and keeps the shortest run.
type Hunt struct {
	Search
	Best  *Found // nil: nothing was found yet
	Tries int    // the number of attempts to shorten a run
	Done  bool   // the hunt has ended

	found    *Found       // the last run that was found, before it is shortened
	way      *explore.Way // its order of events; it is shortened first, because that needs no World
	shrinker *Shrinker    // shortens the run after that
	finds    int          // the number of runs that were found and shortened
}

// NewHunt begins a hunt. Its parameters and errors are those of New.
func NewHunt(setup scenario.Setup, seed uint64) (*Hunt, error) {
	s, err := New(setup, seed)
	if err != nil {
		return nil, err
	}
	return &Hunt{Search: *s}, nil
}

// Shortening reports whether a run was found and is being shortened.
func (h *Hunt) Shortening() bool { return h.way != nil || h.shrinker != nil }

// Next does the next piece of work: it tries another run, or an attempt to shorten one. It does nothing if the hunt is
// done.
func (h *Hunt) Next() (err error) {
	switch {
	case h.Done:
	case h.way != nil:
		h.Tries++
		h.Events += h.way.Len()
		if !h.way.Shorten() {
			err = h.beginShrinking()
		}
	case h.shrinker != nil:
		h.shrink()
	default:
		h.found, h.way, err = h.Search.Next()
		if h.found != nil && h.way == nil {
			h.shrinker = NewShrinker(*h.found)
		}
	}
	return err
}

// beginShrinking turns the shortened way into a run, and gives it to a Shrinker. That run may show no fault, because
// the fault depends on timing. Then the Shrinker gets the run that was found.
func (h *Hunt) beginShrinking() error {
	script, err := h.way.Script()
	h.way = nil
	if err == nil {
		var t trial
		if t, err = runTrial(script, false); err != nil {
			return err
		}
		if t.found != nil && (h.found == nil || t.found.Size() < h.found.Size()) {
			h.found = t.found
		}
	}
	if h.found != nil {
		h.shrinker = NewShrinker(*h.found)
	}
	return nil
}

// shrink lets the Shrinker try one run, and keeps the best run so far.
func (h *Hunt) shrink() {
	before := h.shrinker.Events
	more := h.shrinker.Next()
	h.Tries++
	h.Events += h.shrinker.Events - before
	best := &h.shrinker.Best
	if h.Best == nil || best.Size() < h.Best.Size() {
		h.Best = best
	}
	if !more {
		h.shrinker = nil
		h.finds++
		h.Done = h.stalls || h.Best.Size() <= shortEnough || h.finds == findsMax
	}
}
