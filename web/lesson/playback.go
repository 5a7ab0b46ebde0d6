package lesson

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// How a run is played between two steps.
const (
	// WaitMax is how long a reader waits for the next step at most.
	WaitMax = 6 * consensus.Second
	// slowdown is how many times slower messages move on the screen than in the run. One that takes 10 ms is visible for a
	// second.
	slowdown = 100
	// speedupMax is the largest factor by which playback may be faster than usual. A reader cannot follow anything faster.
	speedupMax = 4
	// skimTime is the longest real time for a stretch without changes.
	skimTime = 300 * consensus.Millisecond
	// lingerTime is how long an event other than a message stays visible, in the time of the run.
	lingerTime = 3 * consensus.Millisecond
)

// Leg is a stretch of a run that is played at the same speed.
type Leg struct {
	From, To consensus.Time
	Real     consensus.Duration // how long it takes on the screen
}

// PlayLegs plays legs from moment t for a span of real time. It returns the moment reached and the legs that are left.
func PlayLegs(legs []Leg, t consensus.Time, real consensus.Duration) (consensus.Time, []Leg) {
	for len(legs) > 0 {
		leg := legs[0]
		slower := float64(leg.Real) / float64(leg.To-leg.From)
		left := consensus.Duration(float64(leg.To-t) * slower)
		// A leg ends when less than a nanosecond of it is left, so the caller continues from its exact end.
		if missing := consensus.Duration(float64(left-real) / slower); missing > 0 {
			return leg.To - missing, legs
		}
		t, real, legs = leg.To, max(0, real-left), legs[1:]
	}
	return t, nil
}

// busy is the value of Leg.Real for a stretch in which something happens, until its real time is known.
const busy = -1

// PlanLegs returns how to play a run from one moment to another within WaitMax. Stretches without events, or with
// only heartbeats, pass quickly. ok is false if the playback is too fast for a reader to follow.
func PlanLegs(run *view.Run, from, to consensus.Time) (legs []Leg, ok bool) {
	legs = splitIntoLegs(run, from, to)
	var busyTime, quietTime consensus.Duration // the virtual time of the busy legs, and the real time of the quiet ones
	for _, l := range legs {
		if l.Real == busy {
			busyTime += l.To - l.From
		} else {
			quietTime += l.Real
		}
	}
	rest := WaitMax - min(quietTime, WaitMax/2)
	pace := consensus.Duration(slowdown)
	for busyTime*pace > rest && pace > 1 {
		pace--
	}
	for i := range legs {
		if l := &legs[i]; l.Real == busy {
			l.Real = (l.To - l.From) * pace
		} else if quietTime > WaitMax/2 {
			l.Real = l.Real * (WaitMax / 2) / quietTime
		}
	}
	shortenLegs(legs)
	return legs, pace >= slowdown/speedupMax && quietTime <= WaitMax/2
}

// splitIntoLegs splits a part of a run into quiet legs and busy ones.
func splitIntoLegs(run *view.Run, from, to consensus.Time) (legs []Leg) {
	t := from
	addQuietLeg := func(until consensus.Time) {
		if until > t {
			legs = append(legs, Leg{t, until, min(skimTime, slowdown*(until-t))})
			t = until
		}
	}
	addBusyLeg := func(begin, end consensus.Time) {
		addQuietLeg(min(begin, to))
		if end = min(end, to); end > t {
			legs = append(legs, Leg{t, end, busy})
			t = end
		}
	}
	first := run.Before(from)
	for _, f := range run.State(first).Messages {
		if !run.IsRoutine(f.ID) {
			addBusyLeg(from, f.Due)
		}
	}
	for i := first; i < run.Len() && run.Event(i).T <= to; i++ {
		switch e := run.Event(i); {
		case e.Kind == trace.Send && !run.IsRoutine(e.ID):
			addBusyLeg(e.T, consensus.Time(trace.Wide(e.A, e.B)))
		case run.InStory(i):
			addBusyLeg(e.T, e.T+lingerTime)
		}
	}
	addQuietLeg(to)
	return legs
}

// shortenLegs scales the legs down to WaitMax. They can take longer even when messages move as fast as in
// the run.
func shortenLegs(legs []Leg) {
	total := consensus.Duration(0)
	for _, l := range legs {
		total += l.Real
	}
	if total <= WaitMax {
		return
	}
	for i := range legs {
		legs[i].Real = consensus.Duration(float64(legs[i].Real) * float64(WaitMax) / float64(total))
	}
}
