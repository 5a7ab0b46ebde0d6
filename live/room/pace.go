package room

import (
	"math/bits"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// A playing room sleeps between the World's steps. Each frame.Head tells the tabs how fast time passes and how long
// nothing will happen, and they advance their own clocks meanwhile.

const (
	// tickInterval is the shortest time for which a playing room sleeps, so a fast run sends its events in batches.
	tickInterval = 50 * Millisecond
	// sleepMax is the longest such time. It bounds how far a tab's clock runs on after a silent loss of its connection.
	sleepMax = 2 * Second
	// lagMax is how far the World may lag behind its pace, in real time. So it does not rush after a long wait.
	lagMax = 250 * Millisecond
	// A slow run has few events to replay, so its horizon leads by up to slowLeadFactor times Limits.HorizonLead, as long
	// as that is within slowLeadMax.
	slowLeadFactor, slowLeadMax = 10, 100 * consensus.Millisecond
)

// isRunning reports whether virtual time passes: the room plays, and a member is connected.
func (r *Room) isRunning() bool { return r.state == frame.Playing && !r.unattended }

// waitsForMove reports whether delivery is manual and nothing is left to happen by itself. This counts as a pause: time
// stands still and no deadline runs, because an owner can always make a move or switch back.
func (r *Room) waitsForMove() bool { return r.world.IsManual() && r.world.Idle() }

// finishMove advances an idle World to the moment at which the messages of the last move have come to rest on the screen.
func (r *Room) finishMove(now RealTime) {
	r.drainEvents()
	if rest := r.clampToQuestion(r.lastEventAt + trace.MoveTime); rest > r.world.Now() {
		r.stepWorld(now, rest)
		r.horizon, r.dirty = rest, true // a restart leaves the run where it is
	}
	r.resetTarget()
}

// virtualSpan returns how much virtual time passes in a span of real time, unless the room skips.
func (r *Room) virtualSpan(span RealTime) consensus.Duration { return virtualAtPace(span, r.pace) }

// virtualAtPace converts real time to virtual time, rounding down. A negative span counts as 0.
func virtualAtPace(span RealTime, pace uint64) consensus.Duration {
	hi, lo := bits.Mul64(uint64(max(span, 0)), pace)
	virtual, _ := bits.Div64(hi, lo, uint64(Second))
	return consensus.Duration(virtual)
}

// realAtPace is the inverse of virtualAtPace. It rounds up, so that a room never wakes just too early.
func realAtPace(span consensus.Duration, pace uint64) RealTime {
	hi, lo := bits.Mul64(uint64(max(span, 0)), uint64(Second))
	quotient, remainder := bits.Div64(hi, lo, pace)
	return RealTime(quotient + min(remainder, 1))
}

// timeAfter returns the virtual time that the room reaches a span of real time after t.
func (r *Room) timeAfter(t consensus.Time, span RealTime) consensus.Time {
	if t < r.skip.until {
		skipTime := realAtPace(r.skip.until-t, r.skip.pace)
		if span < skipTime {
			return t + virtualAtPace(span, r.skip.pace)
		}
		t, span = r.skip.until, span-skipTime
	}
	return t + r.virtualSpan(span)
}

// realTimeUntil returns how long the target takes to reach t, or 0 if it has.
func (r *Room) realTimeUntil(t consensus.Time) RealTime {
	if end := min(t, r.skip.until); r.targetTime < end {
		return realAtPace(end-r.targetTime, r.skip.pace) + realAtPace(t-end, r.pace)
	}
	return realAtPace(t-r.targetTime, r.pace)
}

// advanceClock moves the target, and lets the World catch up with the tabs' clocks without taking a step. Call it before
// handling anything else. Otherwise a pause or an action would take effect at the moment when the room fell asleep.
func (r *Room) advanceClock(now RealTime) {
	elapsed := now - r.targetUpdatedAt
	r.now, r.targetUpdatedAt = now, now

	// Without members, nobody can answer or read.
	if r.state == frame.Paused || r.unattended {
		r.questions.extendCountdown(elapsed)
	}
	if r.unattended && r.isReading() {
		r.questions.readingUntil += elapsed
	}

	if !r.isRunning() || elapsed <= 0 || r.skipsIdle && r.world.Idle() || r.waitsForMove() {
		return
	}
	worldTime := r.world.Now()
	r.targetTime = min(max(r.targetTime, worldTime), r.timeAfter(worldTime, lagMax))
	r.targetTime = r.timeAfter(r.targetTime, min(elapsed, r.realTimeUntil(r.head.QuietUntil)+lagMax))
	r.extendHorizon(r.clampToQuestion(r.timeAfter(r.targetTime, sendAheadTime)))
	if pace, until := r.quietStretch(); pace != 0 {
		r.stepWorld(now, min(r.targetTime, until))
	}
}

// quietStretch returns the present pace, and the last moment before the World takes a step or that pace may change.
// Both are 0 if the World is stopped or busy.
func (r *Room) quietStretch() (pace uint64, until consensus.Time) {
	if !r.isRunning() || len(r.pendingOps) > 0 || r.runIsOver() {
		return 0, 0
	}
	now := r.world.Now()
	next, more := r.world.NextStepTime()
	if next = r.clampToQuestion(next); !more || next <= now {
		return 0, 0
	}
	switch {
	case now < r.skip.until:
		return r.skip.pace, min(next, r.skip.until) - 1
	case now < r.busyUntil && r.skipsToBeats():
		next = min(next, r.busyUntil)
	}
	return r.pace, next - 1
}

// sleepTime returns how long a playing room can sleep: until the tabs need a new head, or one of them its next work.
func (r *Room) sleepTime() RealTime {
	sleep := r.realTimeUntil(r.head.QuietUntil + 1)
	if r.nextTabWork != 0 {
		sleep = min(sleep, r.realTimeUntil(r.nextTabWork)-sendAheadTime)
	}
	return max(sleep, tickInterval)
}

// resetTarget sets the target to the World's present time, so that the World does not try to make up for a delay.
func (r *Room) resetTarget() {
	r.targetTime = r.world.Now()
	r.skip = skip{}
}

// extendHorizon makes sure that the stored room is replayed at least up to t. So a restart never undoes what a member
// has seen.
func (r *Room) extendHorizon(t consensus.Time) {
	if t > r.horizon {
		lead := r.virtualSpan(r.config.Limits.HorizonLead)
		if r.isRunning() {
			lead = max(lead, min(slowLeadFactor*lead, slowLeadMax))
		}
		r.horizon, r.dirty = t+lead, true
	}
}
