package room

import (
	"parley/consensus"
	"parley/internal/phrase"
	"parley/live/frame"
)

// handleDone handles the effects that a tab has sent for its work, or a part of them.
func (r *Room) handleDone(now RealTime, c *conn, part *frame.Done, frameBytes int) {
	if !c.member.everHeldNodes.Has(part.Node) {
		r.closeConn(c, frame.CloseWrongSeat, phrase.Format("this tab does not run {1}", part.Node.String()))
		return
	}
	s := r.seat(part.Node)
	if s == nil || part.Boot > 0 && part.Boot <= r.earlierBoots {
		return // the frame belongs to an earlier run
	}
	runsNode := s.tab() == c
	isInvalid := part.Boot == 0 || part.Seq == 0
	isAhead := part.Boot > s.boot || runsNode && part.Boot == s.boot && part.Seq > s.seq
	switch {
	case runsNode && s.currentTask != nil && s.currentTask.Place == part.Place:
		t := s.currentTask
		if isComplete := r.collectPart(c, s, t, part, frameBytes); isComplete {
			t.hasAllEffects, t.completedAt = true, now
			r.updateLatency(now, s, t)
		}
	case runsNode && s.overdueTask != nil && s.overdueTask.Place == part.Place:
		t := s.overdueTask
		if isComplete := r.collectPart(c, s, t, part, frameBytes); isComplete {
			r.handleLateEffects(now, c, s, t)
		}
	case isInvalid || isAhead:
		r.closeConn(c, frame.CloseWrongSeat, phrase.Format("{1} was never given that work", part.Node.String()))
	}
	// Anything else has arrived before, or belongs to an engine that has crashed.
}

// handleLateEffects lets a tab catch up when it has finished its overdue task. If the effects are wrong, it loses its node.
func (r *Room) handleLateEffects(now RealTime, c *conn, s *seat, t *task) {
	r.updateLatency(now, s, t)
	r.clearOverdue(s)
	r.stateChanged = true
	if caughtUp := r.catchUp(c, s, t.Place); !caughtUp {
		r.replaceEngine(s, s.holder)
	}
	if consensus.Hash(t.effects) != t.expectedHash {
		r.rejectTab(now, s)
	}
}

// collectPart keeps a part of a tab's effects. It reports whether they are complete now. Effects do not count against
// the rates of the connection, but the parts of long effects have a rate of their own.
func (r *Room) collectPart(c *conn, s *seat, t *task, part *frame.Done, frameBytes int) bool {
	if t.hasAllEffects {
		return false
	}
	if part.Offset == 0 {
		t.effects = nil // the tab has connected again, and sends its effects from the beginning
	}
	if !r.allowPart(c.member, part) {
		r.discardEffects(s)
		return false
	}
	if !t.isContinuedBy(part) {
		r.closeConn(c, frame.CloseMalformed, "part of a response arrived out of order")
		return false
	}
	c.frameBucket.Refund(r.config.Limits.frameRate(), 1)
	c.byteBucket.Refund(r.config.Limits.byteRate(), frameBytes)
	t.effects = append(t.effects, part.Effects...)
	if total, largest := r.effectsBytes(); total > frame.EffectsMax {
		r.discardEffects(largest)
	}
	return len(t.effects) == int(part.Size)
}

// allowPart counts a part of long effects, and reports whether their size and the rate of parts are allowed.
func (r *Room) allowPart(m *member, part *frame.Done) bool {
	if part.Size > frame.EffectsMax {
		return false
	}
	if len(part.Effects) >= int(part.Size) {
		return true // the effects have only this part
	}
	return m.partBucket.Take(int64(r.now), partRate, 1) == 0
}

// isContinuedBy reports whether a part has the next bytes of the task's effects.
func (t *task) isContinuedBy(part *frame.Done) bool {
	received := len(t.effects)
	return int(part.Offset) == received && len(part.Effects) > 0 && received+len(part.Effects) <= int(part.Size)
}

// effectsBytes returns how many bytes the effects of all tabs take, and the seat whose effects take most.
func (r *Room) effectsBytes() (total int, largest *seat) {
	largestBytes := 0
	for i := range r.seats {
		bytes := 0
		for _, t := range r.seats[i].tasks() {
			bytes += len(t.effects)
		}
		total += bytes
		if bytes > largestBytes {
			largestBytes, largest = bytes, &r.seats[i]
		}
	}
	return total, largest
}

// discardEffects frees the effects of a tab that sends too much. The relay runs its node from now on.
func (r *Room) discardEffects(s *seat) {
	for _, t := range s.tasks() {
		t.effects, t.hasAllEffects = nil, false
	}
	r.takeOver(s, frame.SeatMoved)
}

// latencySmoothing sets how slowly the moving average follows: a new sample has the weight 1/latencySmoothing.
const latencySmoothing = 8

// updateLatency adds the time that the tab took for a task to the seat's moving average.
func (r *Room) updateLatency(now RealTime, s *seat, t *task) {
	if t.sentAt == 0 {
		return
	}
	const microsecond = Millisecond / 1000
	microseconds := uint32(min(max(now-t.sentAt, 0), Minute) / microsecond)
	if s.latencyMicros == 0 {
		s.latencyMicros = microseconds
	} else {
		s.latencyMicros = uint32(((latencySmoothing-1)*uint64(s.latencyMicros) + uint64(microseconds)) / latencySmoothing)
	}
	r.latenciesChanged = true
}
