package room

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// removeConn removes a connection. If the tab has closed it (orderly), its nodes crash, unless the room runs
// a lesson or the member has made nodes crash too often. In all other cases the relay's engines continue, and the tab may
// catch up later.
func (r *Room) removeConn(now Moment, c *conn, orderly bool) {
	if r.peers[c.peer] != c {
		return
	}
	delete(r.peers, c.peer)
	r.conns = slices.DeleteFunc(slices.Clone(r.conns), func(other *conn) bool { return other == c }) // callers may iterate
	if len(r.conns) == 0 {
		r.emptySince = now
	}
	m := c.member
	if m == nil || m.conn != c {
		return
	}
	m.conn, m.left = nil, now
	r.stateChanged, r.dirty = true, true
	for i := range r.seats {
		s := &r.seats[i]
		if s.member != m && s.runner != m {
			continue
		}
		s.clearOverdue()
		if !orderly || r.inLesson() {
			continue
		}
		avoidableCrash := r.begun() && s.runner == m && !s.engineLost && !r.hasOwnEngines()
		if !avoidableCrash || r.allowCrash(m) {
			s.tabClosed = s.member == m
			r.loseEngine(s, frame.TabGone)
		}
	}
	r.unattended = !slices.ContainsFunc(r.members, func(m *member) bool { return m.conn != nil })
	if r.unattended {
		r.unattendedSince = now
		r.resetTarget()
	}
}

// loseEngine is called when the engine in a tab is lost. The relay's engine does the rest of the node's
// work until the node has crashed. In a lesson the node does not crash.
func (r *Room) loseEngine(s *seat, why frame.Reason) {
	s.instance, r.dirty = 0, true
	if r.inLesson() || s.engineLost || s.runner == nil || !r.begun() || !r.world.Up(s.node) {
		return
	}
	s.engineLost = true
	r.pending = append(r.pending, operation{kind: opCrash, node: s.node, why: why})
}

// takeOver moves a node from its tab to the relay.
func (r *Room) takeOver(s *seat, why frame.Reason) {
	if c := s.tab(); c != nil {
		r.sendFrame(c, forgetFrame(s.node))
	}
	moves := s.member == s.runner && !r.isMoving(s)
	r.loseEngine(s, why)
	if moves {
		r.pending = append(r.pending, operation{kind: opMove, node: s.node})
	}
}

// onCrash is called by the World when a node has crashed.
func (r *Room) onCrash(id consensus.NodeID) {
	s := r.seat(id)
	if s.sent != nil {
		panic("room: " + id.String() + " crashed while it was at work")
	}
	if c := s.tab(); c != nil {
		r.sendFrame(c, forgetFrame(id))
	}
	s.runner, s.engineLost, s.downWithTab, s.tabBehind = nil, false, false, false
	s.inputs, s.inputBytes = nil, 0
	s.clearOverdue()
}

// forgetFrame returns the frame that tells a tab to stop running a node.
func forgetFrame(id consensus.NodeID) []byte { return hosting.Append(nil, hosting.Forget{Node: id}) }

// resumeSeats calls resumeSeat for each node of the member who has connected again.
func (r *Room) resumeSeats(now Moment, c *conn, h *hosting.Hello) {
	for i := range r.seats {
		if s := &r.seats[i]; s.member == c.member || s.runner == c.member {
			r.resumeSeat(now, s, c, h)
		}
	}
}

// resumeSeat is called when the holder of a seat is connected again. The node continues if the tab can catch up.
// Otherwise it crashes and starts in the tab.
func (r *Room) resumeSeat(now Moment, s *seat, c *conn, h *hosting.Hello) {
	s.tabClosed = false
	if !r.begun() {
		return
	}
	at := hosting.Place{}
	for _, p := range h.Nodes {
		if p.Node == s.node && h.Instance == s.instance {
			at = p
		}
	}
	switch {
	case r.hasOwnEngines():
		r.resumeOwnSeat(now, s, c, at)
	case s.engineLost || s.downWithTab:
		r.pending = append(r.pending, operation{kind: opRestart, node: s.node, why: frame.TabBack})
	case s.runner != c.member: // the relay runs the node, or it is down
		r.sendFrame(c, forgetFrame(s.node))
	case s.sent != nil && s.sent.isStart && !s.sent.done:
		r.resendWork(now, s) // a start does not depend on earlier inputs
	case r.catchUp(c, s, at):
		if t := s.sent; t != nil {
			t.done = t.done && at == t.Place // otherwise another tab has answered
			r.resendWork(now, s)
		}
	default:
		r.restartInTab(s)
	}
}

// restartInTab moves a node to the tab of its member, which cannot catch up. Until the node starts there, the tab has no
// engine, and gets no work. If the member has made nodes crash too often, the relay gets the seat, and its engine continues.
func (r *Room) restartInTab(s *seat) {
	s.tabBehind = true
	if r.isMoving(s) {
		return
	}
	op := operation{kind: opMove, node: s.node, to: s.member}
	if op.to != nil && !r.inLesson() && !r.allowCrash(op.to) {
		op.to, op.withoutCrash = nil, true
	}
	r.pending = append(r.pending, op)
}
