package room

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
)

// seatOf returns the seat that a frame of a tab is about, or nil if the frame is to be ignored. It closes a tab that
// has never held the seat.
func (r *Room) seatOf(c *conn, at hosting.Place) *seat {
	if !c.member.heldNodes.Has(at.Node) {
		r.closeConn(c, hosting.CloseSeat, phrase.Format("this is not the tab of {1}", at.Node.String()))
		return nil
	}
	if at.Boot > 0 && at.Boot <= r.earlierBoots {
		return nil // the frame belongs to an earlier run
	}
	return r.seat(at.Node)
}

// handleDone handles a tab's answer to its work, or a part of that answer. The frame had size bytes.
func (r *Room) handleDone(now Moment, c *conn, d *hosting.Done, size int) {
	s := r.seatOf(c, d.Place)
	if s == nil {
		return
	}
	runsNode := s.tab() == c
	switch {
	case runsNode && s.sent != nil && s.sent.Place == d.Place:
		if t := s.sent; r.collectPart(c, s, t, d, size) {
			t.done = true
			r.recordLatency(now, s, t)
		}
	case runsNode && s.overdue != nil && s.overdue.Place == d.Place:
		t := s.overdue
		if !r.collectPart(c, s, t, d, size) {
			return
		}
		r.recordLatency(now, s, t)
		s.clearOverdue()
		r.stateChanged = true
		if !r.catchUp(c, s, d.Place) {
			r.restartInTab(s)
		}
		if consensus.Hash(t.effects) != t.expectedHash {
			r.rejectTab(now, s)
		}
	case r.hasOwnEngines(): // the work may be unknown, since a killed relay forgets the steps that nobody has seen
	case d.Boot == 0 || d.Seq == 0 || d.Boot > s.boot,
		runsNode && d.Boot == s.boot && d.Seq > s.seq:
		r.closeConn(c, hosting.CloseSeat, phrase.Format("{1} was never given that work", d.Node.String()))
	}
	// Anything else was answered before, or belongs to an engine that has crashed.
}

// collectPart keeps a part of a tab's answer. It reports whether that completes the answer. Answers do not count for the
// limits of the connection, but the parts of long answers have a rate of their own.
func (r *Room) collectPart(c *conn, s *seat, t *task, d *hosting.Done, size int) bool {
	if t.done {
		return false
	}
	if d.First == 0 {
		t.effects = nil // the tab has connected again, and sends its answer from the beginning
	}
	m, isLong := c.member, len(d.Effects) < int(d.Size)
	switch {
	case d.Size > hosting.EffectsMax || isLong && !r.takeFromBoth(r.now, m, &m.parts, memberParts, &r.partRates, visitorParts, 1):
		r.discardAnswers(s)
		return false
	case int(d.First) != len(t.effects) || len(d.Effects) == 0 || int(d.Size) < len(t.effects)+len(d.Effects):
		r.closeConn(c, hosting.CloseMalformed, "a part of an answer does not follow the one before")
		return false
	}
	c.frames.Give(r.config.Limits.frames(), 1)
	c.bytes.Give(r.config.Limits.bytes(), size)
	t.effects = append(t.effects, d.Effects...)
	if total, largest := r.answerBytes(); total > hosting.EffectsMax {
		r.discardAnswers(largest)
	}
	return len(t.effects) == int(d.Size)
}

// answerBytes returns how many bytes the answers of all tabs take, and the seat whose answers take most.
func (r *Room) answerBytes() (total int, largest *seat) {
	most := 0
	for i := range r.seats {
		bytes := 0
		for _, t := range r.seats[i].tasks() {
			bytes += len(t.effects)
		}
		if total += bytes; bytes > most {
			most, largest = bytes, &r.seats[i]
		}
	}
	return total, largest
}

// discardAnswers frees the answers of a tab that sends too much. The relay runs its node from now on, or the node of
// an own engine crashes.
func (r *Room) discardAnswers(s *seat) {
	if r.hasOwnEngines() {
		s.sent.effects, s.sent.done = nil, true // refused by checkAnswer
		return
	}
	for _, t := range s.tasks() {
		t.effects, t.done = nil, false
	}
	r.takeOver(s, frame.SeatMoved)
}

// recordLatency adds the time that an answer took to the seat's moving average. It charges the room's credit if the
// World had to wait.
func (r *Room) recordLatency(now Moment, s *seat, t *task) {
	if t.sentAt == 0 {
		return
	}
	if t == s.sent && !r.hasOwnEngines() {
		r.chargeWait(now, t)
	}
	microseconds := uint32(min(max(now-t.sentAt, 0), Minute) / 1000)
	if s.latency == 0 {
		s.latency = microseconds
	} else {
		s.latency = uint32((7*uint64(s.latency) + uint64(microseconds)) / 8)
	}
	r.latenciesChanged = true
}

// startDisk returns the disk with which the node started at input seq, and whether that input is still kept.
func (s *seat) startDisk(seq uint32) ([]byte, bool) {
	for _, kept := range s.inputs {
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
	s := r.seatOf(c, f.Place)
	if s == nil {
		return
	}
	t := s.sent
	if s.overdue != nil {
		t = s.overdue
	}
	if s.tab() != c || t == nil || t.Place != f.Place || !t.isStart || t.done || t.diskSent {
		return // it was answered before
	}
	t.diskSent = true
	w := decodeWork(t.frame)
	disk, known := r.world.Disk(s.node), true
	if t == s.overdue { // the relay's engine has continued without the tab, and may have changed the disk
		disk, known = s.startDisk(t.Seq)
	}
	if !known || len(disk) > hosting.DiskMax {
		r.loseEngine(s, frame.SeatMoved) // the disk is not kept, or is too large for a frame, so the relay runs the node
		r.pending = append(r.pending, operation{kind: opMove, node: s.node})
		return
	}
	w.Disk.Given, w.Input.Disk = true, disk
	r.sendFrame(c, hosting.Append(nil, w))
}
