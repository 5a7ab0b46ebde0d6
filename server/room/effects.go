package room

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
)

// seatForFrame returns the seat that a frame of a tab is about, or nil if the frame is to be ignored. It closes a tab that
// has never held the seat.
func (r *Room) seatForFrame(c *conn, place hosting.Place) *seat {
	if !c.member.everHeldNodes.Has(place.Node) {
		r.closeConn(c, hosting.CloseWrongSeat, phrase.Format("this is not the tab of {1}", place.Node.String()))
		return nil
	}
	if place.Boot > 0 && place.Boot <= r.earlierBoots {
		return nil // the frame belongs to an earlier run
	}
	return r.seat(place.Node)
}

// handleDone handles the effects that a tab has sent for its work, or a part of them.
func (r *Room) handleDone(now RealTime, c *conn, part *hosting.Done, frameBytes int) {
	s := r.seatForFrame(c, part.Place)
	if s == nil {
		return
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
		r.closeConn(c, hosting.CloseWrongSeat, phrase.Format("{1} was never given that work", part.Node.String()))
	}
	// Anything else has arrived before, or belongs to an engine that has crashed.
}

// handleLateEffects lets a tab catch up when it has finished its overdue task. If the effects are wrong, it loses its node.
func (r *Room) handleLateEffects(now RealTime, c *conn, s *seat, t *task) {
	r.updateLatency(now, s, t)
	r.clearOverdue(s)
	r.stateChanged = true
	if caughtUp := r.catchUp(c, s, t.Place); !caughtUp {
		r.restartInTab(s)
	}
	if consensus.Hash(t.effects) != t.expectedHash {
		r.rejectTab(now, s)
	}
}

// collectPart keeps a part of a tab's effects. It reports whether they are complete now. Effects do not count against
// the rates of the connection, but the parts of long effects have a rate of their own.
func (r *Room) collectPart(c *conn, s *seat, t *task, part *hosting.Done, frameBytes int) bool {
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
		r.closeConn(c, hosting.CloseMalformed, "a part of an answer does not follow the one before")
		return false
	}
	r.stats.EffectParts++
	c.frameBucket.Refund(r.config.Limits.frameRate(), 1)
	c.byteBucket.Refund(r.config.Limits.byteRate(), frameBytes)
	t.effects = append(t.effects, part.Effects...)
	if total, largest := r.effectsBytes(); total > hosting.EffectsMax {
		r.discardEffects(largest)
	}
	return len(t.effects) == int(part.Size)
}

// allowPart counts a part of long effects, and reports whether their size and the rate of parts are allowed.
func (r *Room) allowPart(m *member, part *hosting.Done) bool {
	if part.Size > hosting.EffectsMax {
		return false
	}
	if len(part.Effects) >= int(part.Size) {
		return true // the effects have only this part
	}
	return m.partBucket.Take(int64(r.now), partRate, 1) == 0
}

// isContinuedBy reports whether a part has the next bytes of the task's effects.
func (t *task) isContinuedBy(part *hosting.Done) bool {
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

// startDisk returns the disk with which the node started at input seq, and whether that input is still kept.
func (s *seat) startDisk(seq uint32) ([]byte, bool) {
	for _, kept := range s.catchUpInputs {
		if kept.seq == seq {
			in := decodeWork(kept.frame).Input
			return in.Disk, in.Kind == consensus.InputStart
		}
	}
	return nil, false
}

// decodeWork decodes work that the room has encoded itself.
func decodeWork(b []byte) *hosting.Work {
	f, err := hosting.Decode(b)
	if err != nil {
		panic("room: " + err.Error())
	}
	return f.(*hosting.Work)
}

// handleWantDisk sends the work that starts a node again, this time with the bytes of its disk.
func (r *Room) handleWantDisk(c *conn, f hosting.WantDisk) {
	s := r.seatForFrame(c, f.Place)
	if s == nil {
		return
	}
	t := s.currentTask
	if s.overdueTask != nil {
		t = s.overdueTask
	}
	isOpenStart := t != nil && t.Place == f.Place && t.isStart && !t.hasAllEffects
	if s.tab() != c || !isOpenStart || t.diskSent {
		return // the request is out of date, or was handled before
	}
	t.diskSent = true
	work := decodeWork(t.frame)
	disk, known := r.world.Disk(s.node), true
	if t == s.overdueTask { // the relay's engine has continued without the tab, and may have changed the disk
		disk, known = s.startDisk(t.Seq)
	}
	if !known || len(disk) > hosting.DiskMax {
		r.markEngineLost(s, frame.SeatMoved) // the disk is not kept, or is too large for a frame, so the relay runs the node
		r.queueForNode(operation{kind: opMove, node: s.node})
		return
	}
	work.Disk.HasBytes = true
	work.Input.Disk = disk
	r.sendFrame(c, hosting.Append(nil, work))
}
