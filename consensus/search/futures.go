package search

import (
	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// Bounds of a future.
const (
	futureSpan   = consensus.Second // how long it runs at most
	futureEvents = 3000             // how many events it has at most
)

// Futures runs a script up to a moment. Then it continues from there tries times, each time with other faults and other
// random numbers. It returns the number of these futures in which an invariant breaks. It does not judge the answers of
// clients. If an invariant is already broken at that moment, all futures count.
func Futures(x scenario.Script, at consensus.Time, tries int) (broken int, err error) {
	present, err := registry.Start(x)
	if err != nil {
		return 0, err
	}
	present.RunUntil(at, eventsMax)
	if drainViolation(present, &x) {
		return tries, nil
	}
	s := Search{rand: consensus.Rand(at), faults: faults[:]}
	for range tries {
		w := present.Clone()
		w.Reseed(s.rand.Uint64())
		future := scenario.Script{Setup: *present.PresentSetup(), For: futureSpan}
		s.addStages(&future)
		normalizeActions(&future)
		for i := range future.Actions {
			future.Actions[i].At += at
		}
		if err := w.Schedule(future.Actions); err != nil {
			return 0, err
		}
		w.RunUntil(at+futureSpan, futureEvents)
		if drainViolation(w, &x) {
			broken++
		}
	}
	return broken, nil
}

// drainViolation reports whether a promise broke since the last call.
func drainViolation(w *sim.World, x *scenario.Script) bool {
	_, events := w.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation && newFound(*x, w.Protocol(), int(e.Sub), e.T, i) != nil {
			return true
		}
	}
	return false
}
