package room

import (
	"slices"

	"parley/consensus/sim"
	"parley/live/frame"
)

// handleHello lets a tab in, or closes its connection with the reason.
func (r *Room) handleHello(now RealTime, c *conn, hello *frame.Hello) {
	if hello.Room != r.id {
		r.closeConn(c, frame.CloseNoRoom, "there is no such room here")
		return
	}
	algorithm := frame.Algorithm{Name: r.protocol.Name, Epoch: r.protocol.Epoch, WorldEpoch: sim.Epoch}
	if !slices.Contains(hello.Algorithms, algorithm) {
		reply := frame.Wanted{Engine: algorithm.Name, EngineEpoch: algorithm.Epoch, WorldEpoch: algorithm.WorldEpoch}
		r.sendFrame(c, frame.Append(nil, 0, reply))
		r.closeConn(c, closeNormal, "the room uses a different engine")
		return
	}
	if isOwner := hashToken(hello.Token) == r.ownerKeyHash; isOwner || hello.Token == "" {
		r.handleNewcomer(now, c, hello, isOwner)
	} else {
		r.readmitMember(now, c, hello)
	}
}

// readmitMember connects a tab that has sent the token of a member, or closes its connection with the reason.
func (r *Room) readmitMember(now RealTime, c *conn, hello *frame.Hello) {
	m := r.memberByToken(hello.Token)
	if m == nil {
		r.closeConn(c, frame.CloseUnknownToken, "nobody in this room has this token")
		return
	}

	// A tab may replace its socket in the middle of a handshake, and the close frame may be lost. The abandoned socket must
	// not count as another tab, whether its Hello is still waiting or arrives only now.
	waiting := r.secondTab(m)
	if waiting != nil && waiting.waitingHello.Instance == hello.Instance && r.openedBefore(waiting, c) {
		r.closeConn(waiting, frame.CloseReconnect, "this tab has reconnected")
	}

	switch {
	case m.conn == nil:
		r.connectMember(now, c, m, hello)
	case m.conn.workerInstance == hello.Instance && r.openedBefore(c, m.conn):
		r.closeConn(c, frame.CloseReconnect, "this tab has reconnected")
	case m.conn.workerInstance == hello.Instance:
		old := m.conn
		r.removeConn(now, old, Dropped)
		r.sendClose(old, frame.CloseDuplicateTab, "this tab has reconnected")
		r.connectMember(now, c, m, hello)
	case r.secondTab(m) != nil:
		r.closeConn(c, frame.CloseDuplicateTab, "another tab is connected with the same token")
	default: // another tab uses the token; it keeps its place if it replies in time
		c.waitingHello = hello
		c.deadline = now + r.config.Limits.ProbeTimeout
		r.sendFrame(m.conn, frame.Append(nil, 0, frame.Probe{}))
	}
}

// openedBefore reports whether connection a is older than b.
func (r *Room) openedBefore(a, b *conn) bool {
	return slices.Index(r.conns, a) < slices.Index(r.conns, b)
}

// secondTab returns the connection that has come with the token of a connected member, or nil. That connection replaces
// the member's first tab unless the first tab replies within Limits.ProbeTimeout.
func (r *Room) secondTab(m *member) *conn {
	return find(r.conns, func(c *conn) bool {
		return c.waitingHello != nil && hashToken(c.waitingHello.Token) == m.tokenHash
	})
}

// rejectSecondTab closes a second tab that waits to replace c. It is called when c has sent something, and so is alive.
func (r *Room) rejectSecondTab(c *conn) {
	if second := r.secondTab(c.member); second != nil {
		r.closeConn(second, frame.CloseDuplicateTab, "another tab is connected with the same token")
	}
}

// connectMember connects a tab to its member, and sends it the room, the setup and its work. The trace follows.
func (r *Room) connectMember(now RealTime, c *conn, m *member, hello *frame.Hello) {
	if m.name == defaultName || m.name == numberedName(defaultName, m.number) { // they may have a name by now
		m.name = cleanName(hello.Name)
		r.distinguish(m, r.members)
	}
	r.distinguishGuests()
	if m.hungUpWorker != 0 && m.hungUpWorker != hello.Instance { // the page was reloaded
		r.handleClosedTab(m)
	}
	m.hungUpWorker = 0
	c.member = m
	c.workerInstance = hello.Instance
	c.deadline, c.frameBucket = 0, 0
	c.noteAlive(now)
	m.conn = c
	r.resumeIfUnattended(now)
	r.stateChanged, r.dirty = true, true
	r.requestFlush(m)
	r.sendWelcome(c, hello.Token)
	if resumed := r.resumeTrace(c, hello); !resumed {
		r.sendSetup(c)
	}
	r.sendAllResults(c)
	r.resumeSeats(now, c, hello)
}

// resumeIfUnattended lets the room's time pass again when the first member has connected.
func (r *Room) resumeIfUnattended(now RealTime) {
	if !r.unattended {
		return
	}
	r.unattended = false
	for _, m := range r.members {
		m.disconnectedAt = now // nobody could take their nodes meanwhile
	}
}

// sendWelcome sends the first frames to a tab that has joined: its token, the state of the room, and the questions.
func (r *Room) sendWelcome(c *conn, token string) {
	r.sendFrame(c, frame.Append(nil, 0, frame.Joined{
		Room: r.id, Token: token, Member: c.member.number, PingMillis: r.config.Limits.pingMillis(),
	}))
	c.roomRequests = append(c.roomRequests, noRequest)
	r.replyWithRoom(c, r.roomState())
	if r.questionMode != frame.AsksNever || r.lesson != "" {
		r.sendFrame(c, frame.Append(nil, 0, r.questionsFor(c.member)))
	}
}
