package search

import (
	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// Bounds of a future, which is one random continuation of a run.
const (
	futureSpanMax   = consensus.Second
	futureEventsMax = 3000
)

// Futures runs a script up to a moment. Then it tries several futures from there, each with other faults and other
// random numbers. It returns the number of these futures in which an invariant breaks. It does not judge the answers of
// clients. If an invariant is already broken at that moment, all futures count.
func Futures(run scenario.Script, at consensus.Time, tries int) (broken int, err error) {
	present, err := registry.Start(run)
	if err != nil {
		return 0, err
	}
	present.RunUntil(at, trialEventsMax)
	if drainViolation(present, &run) {
		return tries, nil
	}
	s := Search{rand: consensus.Rand(at), faults: commonFaults[:]}
	for range tries {
		world := present.Clone()
		world.Reseed(s.rand.Uint64())
		future := scenario.Script{Setup: *present.PresentSetup(), Duration: futureSpanMax}
		s.addStages(&future)
		normalizeActions(&future)
		for i := range future.Actions {
			future.Actions[i].At += at
		}
		if err := world.Schedule(future.Actions); err != nil {
			return 0, err
		}
		world.RunUntil(at+futureSpanMax, futureEventsMax)
		if drainViolation(world, &run) {
			broken++
		}
	}
	return broken, nil
}

// drainViolation reports whether a promise broke since the last call.
func drainViolation(w *sim.World, run *scenario.Script) bool {
	_, events := w.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation && newFound(*run, w.Protocol(), int(e.Sub), e.T, i) != nil {
			return true
		}
	}
	return false
}
