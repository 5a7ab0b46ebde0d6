package room

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// A class skips only the time in which no message is in flight. A room for one person also fast-forwards through
// heartbeats to the next beat, a moment at which the story of the run advances, as playback.Pacer does in the playground.
// The room decides this, because a page does not know the future and may be hidden.

const (
	// lingerTime is how long the room keeps its usual pace before the end of a quiet stretch, and after a beat.
	lingerTime = 200 * Millisecond
	// In a class, a quiet stretch takes classSkipTime, and as long again for each factor of e by which it is longer.
	classSkipTime = 350 * Millisecond
	// For one person, a skip takes skipTimeMin plus skipSlowdown times its virtual length, up to skipTimeMax.
	skipTimeMin, skipTimeMax, skipSlowdown = 200 * Millisecond, 1600 * Millisecond, 4
	// The search for the next beat ends after searchSpan, or after the effort of one slice.
	searchSpan = 4 * consensus.Second
	// searchBytesMax is the size of the largest World that is copied for a search.
	searchBytesMax = 1 << 20
)

// skip is the plan for a quiet stretch. The zero value means that there is none yet.
type skip struct {
	until      consensus.Time
	pace       uint64         // replaces the room's pace before until
	nextSearch consensus.Time // searching for a beat is pointless before this time
}

// isPlayground reports whether one person uses the room, outside a lesson. The tabs that a person opens for nodes are all
// owners.
func (r *Room) isPlayground() bool {
	return r.lesson == "" && !slices.ContainsFunc(r.members, func(m *member) bool { return !m.isOwner })
}

// skipsToBeats reports whether the room fast-forwards through heartbeats. A fast run has nothing to gain.
func (r *Room) skipsToBeats() bool {
	return r.skipsIdle && r.pace < uint64(consensus.Second/skipSlowdown) && r.isPlayground()
}

// planSkip starts a skip if the World is in a quiet stretch.
func (r *Room) planSkip() {
	now, toBeats := r.world.Now(), r.skipsToBeats()
	if pace, _ := r.quietStretch(); pace == 0 || !r.skipsIdle || now < r.skip.until || toBeats && now < r.busyUntil {
		return
	}

	quietEnd := now
	if r.world.InFlightCount() == 0 {
		quietEnd, _ = r.world.NextStepTime()
	}
	if r.lesson == "" && r.restsUntil(quietEnd) {
		return
	}

	if toBeats {
		r.skipToBeat(quietEnd)
	} else {
		r.skipToStep(quietEnd)
	}
}

// skipToStep skips to shortly before the World's next step, as in a class.
func (r *Room) skipToStep(nextStep consensus.Time) {
	end := r.clampToQuestion(nextStep)
	factor := max(1, float64(end-r.world.Now())/float64(r.virtualSpan(classSkipTime)))
	takes := RealTime(float64(classSkipTime) * (1 + math.Log(factor)))
	r.startSkip(end-r.virtualSpan(lingerTime), takes-lingerTime)
}

// skipToBeat skips to shortly before the next beat, or before quietEnd if none is found.
func (r *Room) skipToBeat(quietEnd consensus.Time) {
	now := r.world.Now()
	var beat consensus.Time
	if now >= r.skip.nextSearch && r.world.HeldBytes() <= searchBytesMax {
		beat, r.skip.nextSearch = r.findNextBeat()
	}
	until := r.clampToQuestion(max(quietEnd, beat)) - r.virtualSpan(lingerTime)
	r.startSkip(until, min(skipTimeMin+skipSlowdown*RealTime(until-now), skipTimeMax))
}

// startSkip makes the room reach a virtual time within a span of real time, unless its usual pace is faster.
func (r *Room) startSkip(until consensus.Time, takes RealTime) {
	if span := until - r.world.Now(); span > r.virtualSpan(takes) {
		r.skip.until = until
		r.skip.pace = uint64(float64(span) * float64(Second) / float64(takes))
	}
}

// restsUntil reports whether the next step, at time next, is a distant timer of an algorithm that decides single values.
// Such a run has no heartbeats, and hurrying from one poll to the next would bury the messages of the decision.
func (r *Room) restsUntil(next consensus.Time) bool {
	return r.protocol.SlotCommand != "" && next > r.world.Now()+searchSpan &&
		slices.ContainsFunc(r.world.Lookahead(nil, next), func(w sim.Work) bool { return w.Input.Kind == consensus.InputTimer })
}

// findNextBeat runs a copy of the World up to its next beat. It returns the time at which that beat begins, or 0 if it
// has begun or none is in sight, and when to search again.
func (r *Room) findNextBeat() (beat, nextSearch consensus.Time) {
	r.pastEffort += r.world.HeldBytes() / BytesPerEffort
	now, slice := r.world.Now(), r.beginSlice()
	future := r.world.Clone()
	sentAt := map[uint32]consensus.Time{}
	for !r.isSliceOver(slice) && future.StepUntil(now+searchSpan) {
		_, events := future.Drain()
		r.pastEffort += 1 + len(events)
		for i := range events {
			switch e := &events[i]; {
			case e.Kind == trace.Send:
				sentAt[e.ID] = e.T
				r.pastEffort += int(e.MessageSize()) / BytesPerEffort
			case !r.isBeat(e):
			case e.Kind == trace.Deliver:
				return sentAt[e.ID], e.T
			default:
				return e.T, e.T
			}
		}
	}
	return 0, (now + future.Now()) / 2
}

// isBeat reports whether an event advances the story of the run. A message counts when it is delivered, which leaves out
// retransmissions to a node that is down or cut off.
func (r *Room) isBeat(e *trace.Event) bool {
	switch e.Kind {
	case trace.Send, trace.Loss, trace.Duplicate, trace.Delay, trace.TimerFire, trace.Rule, trace.Flush:
		return false
	case trace.Deliver:
		isHeartbeat := func(m spec.MessageInfo) bool { return m.Kind == e.MessageKind() && m.IsHeartbeat }
		return e.IsClientMessage() || e.Flags&(consensus.FlagPayload|consensus.FlagNo) != 0 ||
			e.Flags&consensus.FlagReply == 0 && !slices.ContainsFunc(r.protocol.Messages, isHeartbeat)
	}
	return isNotable(e.Kind)
}

// trackBeats keeps the room at its usual pace after a beat, until the messages that were sent with it have arrived.
func (r *Room) trackBeats(e *trace.Event) {
	switch {
	case r.isBeat(e):
		linger := virtualAtPace(lingerTime, min(r.pace, PaceDefault)) // a fast run may be slowed down at any moment
		r.lastBeat = e.T
		r.busyUntil = max(r.busyUntil, e.T+linger)
		r.skip = skip{}
	case e.Kind == trace.Send && e.T == r.lastBeat:
		r.busyUntil = max(r.busyUntil, e.Arrival())
	}
}
