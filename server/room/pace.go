package room

import (
	"math/bits"

	"parley/consensus"
	"parley/consensus/frame"
)

const (
	// tickEvery is how often a playing room runs the World and sends events.
	tickEvery = 50 * Millisecond
	// lagMax is how far the World may lag behind its pace, in real time. So it does not rush after a long wait.
	lagMax = 250 * Millisecond
	// hurryTime is the real time in which a room that hurries skips most of a quiet stretch.
	hurryTime = 350 * Millisecond
	// hurryTick is the most real time that one tick counts for when the room hurries.
	hurryTick = 100 * Millisecond
)

// running reports whether time passes. It does not while nobody is connected.
func (r *Room) running() bool { return r.state == frame.Playing && !r.unattended }

// virtualSpan returns how much virtual time passes in a span of real time.
func (r *Room) virtualSpan(span Moment) consensus.Duration {
	hi, lo := bits.Mul64(uint64(max(span, 0)), r.pace)
	v, _ := bits.Div64(hi, lo, uint64(Second)) // no overflow: span is below a day, and pace below 2^37
	return consensus.Duration(v)
}

// updateTarget computes up to which time the World may run now.
func (r *Room) updateTarget(now Moment) {
	elapsed := min(now-r.targetUpdated, lagMax)
	r.targetUpdated = now
	if !r.running() || elapsed <= 0 {
		return
	}
	at := r.world.Now()
	r.target = min(max(r.target, at), at+r.virtualSpan(lagMax))
	gained := r.virtualSpan(elapsed)
	if r.hurry && r.work == nil && r.world.InFlight() == 0 {
		if next, more := r.world.Upcoming(); more {
			tick := consensus.Duration(min(elapsed, hurryTick) / Millisecond)
			gained = max(gained, (next-r.target)*tick/consensus.Duration(hurryTime/Millisecond))
		} else if len(r.pending) == 0 {
			gained = 0 // nothing is left to happen
		}
	}
	r.target += gained
	r.extendHorizon(r.stopAtQuestion(r.target + r.virtualSpan(sendAheadTime)))
}

// resetTarget drops the time that the World is behind, so that it continues from its present moment.
func (r *Room) resetTarget() { r.target = r.world.Now() }

// extendHorizon makes sure that the stored room is replayed at least up to t. So a restart never undoes what a member
// has seen.
func (r *Room) extendHorizon(t consensus.Time) {
	if t > r.horizon {
		r.horizon = t + r.virtualSpan(r.config.Limits.Lease)
		r.dirty = true
	}
}
