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

// CountFailingFutures runs a script up to time at. Then it tries several futures from there, each with different faults
// and random numbers. It returns the number of these futures in which an invariant breaks. It does not check the answers
// of clients. If an invariant is already broken at that time, all futures count.
func CountFailingFutures(run scenario.Script, at consensus.Time, tries int) (broken int, err error) {
	present, err := registry.Start(run)
	if err != nil {
		return 0, err
	}
	present.RunUntil(at, runEventsMax)
	if drainViolation(present, &run) {
		return tries, nil
	}
	s := Search{rand: consensus.Rand(at), faults: commonFaults[:]}
	for range tries {
		world := present.Clone()
		world.Reseed(s.rand.Uint64())
		if err := world.Schedule(s.drawFuture(present.CurrentSetup(), at)); err != nil {
			return 0, err
		}
		world.RunUntil(at+futureSpanMax, futureEventsMax)
		if drainViolation(world, &run) {
			broken++
		}
	}
	return broken, nil
}

// drawFuture returns the faults of a future that begins at time start.
func (s *Search) drawFuture(setup *scenario.Setup, start consensus.Time) []scenario.Action {
	future := scenario.Script{Setup: *setup, Duration: futureSpanMax}
	s.addStages(&future)
	normalizeActions(&future)
	for i := range future.Actions {
		future.Actions[i].At += start
	}
	return future.Actions
}

// drainViolation drains the events of a World, and reports whether an invariant breaks in them.
func drainViolation(w *sim.World, run *scenario.Script) bool {
	_, events := w.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation && newFinding(*run, w.Protocol(), int(e.Sub), e.T, i) != nil {
			return true
		}
	}
	return false
}
