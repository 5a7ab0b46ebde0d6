package room

import (
	"slices"

	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/sim"
)

// handleHello lets a tab in, or closes its connection with the reason.
func (r *Room) handleHello(now Moment, c *conn, h *hosting.Hello) {
	if h.Room != r.id {
		r.closeConn(c, hosting.CloseNoRoom, "there is no such room here")
		return
	}
	want := hosting.Engine{Name: r.protocol.Name, Epoch: r.protocol.Epoch, World: sim.Epoch}
	if !slices.Contains(h.Engines, want) {
		r.sendFrame(c, frame.Append(nil, 0, frame.Wanted{Engine: want.Name, Epoch: want.Epoch, World: want.World}))
		r.closeConn(c, closeLeft, "the room needs another engine")
		return
	}
	owner := secretOf(h.Token) == r.key
	if h.Token == "" || owner {
		r.admitNewcomer(now, c, h, owner)
		return
	}
	m := r.memberByToken(h.Token)
	switch {
	case m == nil && r.isBanned(h.Token):
		r.closeConn(c, hosting.CloseRemoved, "the owner has sent you away")
	case m == nil:
		r.closeConn(c, hosting.CloseToken, "nobody in this room has this token")
	case m.conn == nil:
		r.welcome(now, c, m, h)
	case m.conn.instance == h.Instance:
		old := m.conn
		r.removeConn(now, old, false)
		r.sendClose(old, hosting.CloseTwice, "this tab has connected anew")
		r.welcome(now, c, m, h)
	case r.secondTab(m) != nil:
		r.closeConn(c, hosting.CloseTwice, "another tab sits here with the same token")
	default:
		c.waitingHello, c.deadline = h, now+r.config.Limits.Probe
		r.sendFrame(m.conn, hosting.Append(nil, hosting.Ask{}))
	}
}

// admitNewcomer makes a new member of a tab, or closes its connection with the reason.
func (r *Room) admitNewcomer(now Moment, c *conn, h *hosting.Hello, owner bool) {
	watchOnly, why := r.checkBan(now, c.from)
	if owner {
		watchOnly, why = false, ""
	}
	if why != "" {
		r.closeConn(c, hosting.CloseRemoved, why)
		return
	}
	if wait := r.joinRates.Take(int64(now), c.from, visitorJoins, 1); wait > 0 && c.from != 0 && !owner {
		r.closeConn(c, closeFull, phrase.Format("many people from your network have joined this room: try again in {1} s", int(Moment(wait)/Second)+1))
		return
	}
	privileged := owner || r.isOwnerAddress(c.from)
	if hasSlot := r.freeMemberSlot(c.from) || privileged && r.displaceStranger(); !hasSlot {
		r.closeConn(c, closeFull, "this room is full")
		return
	}
	h.Token = NewToken()
	m := r.addMember(secretOf(h.Token), h.Name)
	m.owner = owner
	r.setMisses(m, r.misses.Of(c.from))
	if m.watchOnly = watchOnly; watchOnly {
		m.name = defaultName
	}
	r.welcome(now, c, m, h)
}

// secondTab returns the connection that has come with the token of a connected member, or nil. It waits to see whether
// the member's first tab still answers.
func (r *Room) secondTab(m *member) *conn {
	return find(r.conns, func(c *conn) bool { return c.waitingHello != nil && secretOf(c.waitingHello.Token) == m.secret })
}

// rejectSecondTab is called when a tab has sent something. It closes a second tab that waits to replace this one.
func (r *Room) rejectSecondTab(c *conn) {
	if late := r.secondTab(c.member); late != nil {
		r.closeConn(late, hosting.CloseTwice, "another tab sits here with the same token")
	}
}

// welcome connects a tab to its member, and sends it the room, the run and its work.
func (r *Room) welcome(now Moment, c *conn, m *member, h *hosting.Hello) {
	if m.name == defaultName && !m.watchOnly { // a member who comes back may have another name by now
		m.name = cleanName(h.Name)
	}
	c.member, c.instance, c.deadline = m, h.Instance, 0
	m.conn, m.from = c, c.from
	if r.unattended && r.questions.deadline != 0 {
		r.questions.deadline += now - r.unattendedSince // nobody could answer meanwhile
	}
	r.noteArrival(now, m)
	r.setFile(m, h.File)
	r.stateChanged, r.urgent, r.dirty = true, true, true
	r.sendFrame(c, frame.Append(nil, 0, frame.Joined{
		Room: r.id, Token: h.Token, Member: m.number, Ping: uint32(r.config.Limits.Ping / Millisecond),
	}))
	c.roomRequests = append(c.roomRequests, 0)
	r.replyWithRoom(c, r.roomState())
	if r.asking != frame.AsksNever || r.game.Stage != frame.NoGame {
		r.sendFrame(c, frame.Append(nil, 0, r.questionsFor(m)))
	}
	if !r.resumeTrace(c, h) {
		r.sendSetup(c)
	}
	r.resumeSeats(now, c, h)
	r.sendTrace(c)
}
