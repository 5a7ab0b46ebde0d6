package room

import (
	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/sim"
)

// inputsMax is how many bytes of inputs a seat keeps for a tab that is behind.
const inputsMax = 256 << 10

// catchUp sends a tab the work that it has missed since its engine's last input (at). It reports whether the
// tab can continue from there.
func (r *Room) catchUp(c *conn, s *seat, at hosting.Place) bool {
	done, missing := r.lastCompleted(s), s.inputs
	switch {
	case at.Boot == s.boot && at.Seq > done: // the tab has already taken the input that the World waits for
		if s.sent == nil || at.Seq != s.sent.Seq {
			return false
		}
		missing = nil
	case at.Boot == s.boot && at.Boot > 0: // the tab needs all inputs after its last one
		for len(missing) > 0 && missing[0].seq <= at.Seq {
			missing = missing[1:]
		}
		if uint32(len(missing)) != done-at.Seq {
			return false
		}
	case len(missing) == 0 || missing[0].seq != 1: // the tab needs a new engine, but the start is no longer kept
		return false
	}
	for _, in := range missing {
		r.sendFrame(c, in.frame)
	}
	s.tabBehind, s.instance, r.dirty = false, c.instance, true
	if !r.inLesson() {
		s.inputs, s.inputBytes = nil, 0
	}
	return true
}

// leaveBehind stops waiting for a tab. The relay's engine continues without it.
func (r *Room) leaveBehind(now Moment, s *seat) {
	if s.tab() != nil {
		s.overdue = s.sent
		r.chargeWait(now, s.sent)
	}
	s.tabBehind = true
}

// keepInput keeps an input for a tab that has missed it, or that takes the node over later.
func (r *Room) keepInput(s *seat, w *sim.Work) {
	f := hosting.Work{Place: hosting.Place{Node: s.node, Boot: s.boot, Seq: s.seq}, NoReply: true, At: w.At, Input: w.Input}
	if w.Input.Kind == consensus.InputStart {
		s.inputs, s.inputBytes = nil, 0
		if len(w.Input.Disk) > inputsMax {
			return // a tab that has missed this start has to wait for the next one
		}
		f.Config = r.configOf(w)
		f.Disk = hosting.Disk{Size: uint32(len(w.Input.Disk)), Hash: consensus.Hash(w.Input.Disk), Given: true}
	}
	b := hosting.Append(nil, &f)
	s.inputs = append(s.inputs, input{s.seq, b})
	s.inputBytes += len(b)
	for s.inputBytes > inputsMax {
		s.inputBytes -= len(s.inputs[0].frame)
		s.inputs = s.inputs[1:]
	}
}
