package cutoff

import (
	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
)

const (
	// eventsPerAdvance is the work of one call of Advance.
	eventsPerAdvance = 4096
	// idleShare is the part of the limit after which a run without load has shown what an idle cluster costs.
	idleShare = scenario.Million / 100
	// targetShare is the part of the limit that a new pace aims for. The rest is for faults, and for what-if's time to settle.
	targetShare = scenario.Million * 9 / 10
	// trialsMax bounds the runs with a new pace, each of which may take as long as the run itself.
	trialsMax = 4
)

// search estimates a pace from the cost of an idle cluster and that of a request, and then runs the script with it. An
// estimate alone won't do, because nobody knows what the faults after the early end cost.
type search struct {
	config  sim.Config
	actions []scenario.Action

	failed, idle usage // of the latest run that did not fit, and of one without load
	trial        *sim.World
	trialCount   int

	pace           int64 // of the trial; 0 while the idle cluster is measured
	changesActions bool  // the trial has lowered the pace of an action
	isActive, fits bool
}

// usage is how much of its limits a run has used.
type usage struct {
	share    int64 // in parts per million
	micros   int64 // its virtual time
	requests int64
}

func usageOf(w *sim.World) usage {
	eventShare := int64(w.EventCount()) * scenario.Million / int64(sim.EventLimit())
	heldShare := int64(w.HeldBytes()) * scenario.Million / sim.HeldMax
	return usage{max(eventShare, heldShare), micros(w.Now()), int64(w.LoadCount())}
}

func micros(t consensus.Time) int64 { return max(int64(t/consensus.Microsecond), 1) }

// shareAt returns the share that the run would have used at another time.
func (u usage) shareAt(micros int64) int64 { return u.share * micros / u.micros }

// Advance simulates a few thousand events in search of a pace, and reports whether the search is over.
func (c *Cutoff) Advance() (isDone bool) {
	if !c.isActive {
		return true
	}
	if c.trial == nil {
		c.isActive = c.startTrial()
		return !c.isActive
	}

	w := c.trial
	hasEnded := w.RunUntil(c.end, min(eventsPerAdvance, sim.EventLimit()/8))
	w.Drain()

	used := usageOf(w)
	switch {
	case c.pace == 0 && (hasEnded || w.LimitReached() || used.share >= idleShare):
		c.idle = used
		c.nextTrial()
	case hasEnded && !w.HoldsTooMuch() && w.Now() >= c.end:
		c.trial, c.isActive, c.fits = nil, false, true
	case w.LimitReached():
		c.failed = used
		c.nextTrial()
	}
	return !c.isActive
}

// nextTrial chooses the next pace, or gives up if hardly any load would fit.
func (c *Cutoff) nextTrial() {
	const pacePeriod = int64(1000 * consensus.Second / consensus.Microsecond) // Pace counts the commands in 1000 seconds.
	failed, end := c.failed, micros(c.end)

	// A rate that was reached and did not fit is too high, whatever the estimate says.
	pace := failed.requests * pacePeriod / failed.micros
	if c.pace > 0 {
		pace = min(pace, c.pace-1)
	}
	if loadShare := failed.share - c.idle.shareAt(failed.micros); loadShare > 0 {
		requests := max(0, targetShare-c.idle.shareAt(end)) * failed.requests / loadShare
		pace = min(pace, min(requests, sim.EventsMax)*pacePeriod/end)
	}

	c.trial, c.pace = nil, roundDown(pace)
	c.trialCount++
	c.isActive = c.pace > 0 && c.trialCount <= trialsMax
}

// roundDown returns the largest of 1, 2, 5, 10, 20 and so on that is at most x, or 0.
func roundDown(x int64) (round int64) {
	for power := int64(1); power <= x; power *= 10 {
		for _, digit := range [...]int64{1, 2, 5} {
			if digit*power <= x {
				round = digit * power
			}
		}
	}
	return round
}

// startTrial starts the script with no pace above that of the trial. It reports whether it could.
func (s *search) startTrial() bool {
	config := s.config
	config.Setup.Parameters[scenario.Pace] = min(config.Setup.Parameters[scenario.Pace], s.pace)

	s.changesActions = false
	actions := append([]scenario.Action(nil), s.actions...)
	for i := range actions {
		if a := &actions[i]; a.Kind == scenario.SetParameter && a.Parameter == scenario.Pace && a.Value > s.pace {
			a.Value, s.changesActions = s.pace, true
		}
	}

	w, err := sim.New(config)
	s.trial = w
	return err == nil && w.Schedule(actions) == nil
}
