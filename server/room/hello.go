package room

import (
	"slices"

	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/sim"
)

// handleHello lets a tab in, or closes its connection with the reason.
func (r *Room) handleHello(now RealTime, c *conn, hello *hosting.Hello) {
	if hello.Room != r.id {
		r.closeConn(c, hosting.CloseNoRoom, "there is no such room here")
		return
	}
	algorithm := hosting.Algorithm{Name: r.protocol.Name, Epoch: r.protocol.Epoch, WorldEpoch: sim.Epoch}
	if !slices.Contains(hello.Algorithms, algorithm) {
		reply := frame.Wanted{Engine: algorithm.Name, EngineEpoch: algorithm.Epoch, WorldEpoch: algorithm.WorldEpoch}
		r.sendFrame(c, frame.Append(nil, 0, reply))
		r.closeConn(c, closeNormal, "the room needs another engine")
		return
	}
	isOwner := hashToken(hello.Token) == r.ownerKeyHash
	known := r.memberByToken(hello.Token)
	isNeeded := isOwner || known != nil && (known.isOwner || r.hasSeat(known))
	switch {
	case !isNeeded && !r.allowGuestWrite(c.visitor):
		r.closeConn(c, closeTryAgainLater, tooMuchSent)
	case hello.Token == "" || isOwner:
		r.admitNewcomer(now, c, hello, isOwner)
	default:
		r.readmitMember(now, c, hello)
	}
}

// readmitMember connects a tab that has sent the token of a member, or closes its connection with the reason.
func (r *Room) readmitMember(now RealTime, c *conn, hello *hosting.Hello) {
	m := r.memberByToken(hello.Token)
	switch {
	case m == nil && r.isBanned(hello.Token):
		r.closeConn(c, hosting.CloseRemoved, "the owner has sent you away")
	case m == nil:
		r.closeConn(c, hosting.CloseUnknownToken, "nobody in this room has this token")
	case m.conn == nil:
		r.connectMember(now, c, m, hello)
	case m.conn.workerInstance == hello.Instance:
		old := m.conn
		r.removeConn(now, old, connBroken)
		r.sendClose(old, hosting.CloseDuplicateTab, "this tab has connected anew")
		r.connectMember(now, c, m, hello)
	case r.secondTab(m) != nil:
		r.closeConn(c, hosting.CloseDuplicateTab, "another tab sits here with the same token")
	default: // another tab uses the token; it keeps its place if it replies in time
		c.waitingHello = hello
		c.deadline = now + r.config.Limits.ProbeTimeout
		r.sendFrame(m.conn, hosting.Append(nil, hosting.Probe{}))
	}
}

// admitNewcomer makes a new member of a tab, or closes its connection with the reason.
func (r *Room) admitNewcomer(now RealTime, c *conn, hello *hosting.Hello, isOwner bool) {
	watchOnly, refusal := r.checkBan(now, c.visitor)
	if isOwner {
		watchOnly, refusal = false, ""
	}
	if refusal != "" {
		r.closeConn(c, hosting.CloseRemoved, refusal)
		return
	}
	wait := r.joinBuckets.Take(int64(now), c.visitor, visitorJoinRate, 1)
	if wait > 0 && c.visitor != 0 && !isOwner {
		seconds := int(RealTime(wait)/Second) + 1
		r.closeConn(c, closeTryAgainLater,
			phrase.Format("many people from your network have joined this room: try again in {1} s", seconds))
		return
	}
	privileged := isOwner || r.isOwnerAddress(c.visitor)
	hasSpace := r.makeSpaceForMember(c.visitor)
	if !hasSpace && privileged {
		hasSpace = r.evictStranger()
	}
	if !hasSpace {
		r.closeConn(c, closeTryAgainLater, "this room is full")
		return
	}
	hello.Token = NewToken()
	m := r.addMember(hashToken(hello.Token), hello.Name)
	m.isOwner = isOwner
	r.setMisses(m, r.missesOf(c.visitor))
	// A pupil who came early may have missed a question. The classmates inherit that miss, so they get the second chance too.
	m.hasSecondChance = m.missedQuestions == 1 && privileged
	m.watchOnly = watchOnly
	if watchOnly {
		m.name = defaultName
	}
	r.connectMember(now, c, m, hello)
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
		r.closeConn(second, hosting.CloseDuplicateTab, "another tab sits here with the same token")
	}
}

// connectMember connects a tab to its member, and sends it the room, the setup and its work. The trace follows.
func (r *Room) connectMember(now RealTime, c *conn, m *member, hello *hosting.Hello) {
	if m.name == defaultName && !m.watchOnly { // a member who comes back may have another name by now
		m.name = cleanName(hello.Name)
	}
	c.member = m
	c.workerInstance = hello.Instance
	c.deadline = 0
	m.conn, m.visitor = c, c.visitor
	c.isDownloading = !r.isOwnerAddress(c.visitor)
	if r.unattended && r.questions.deadline != 0 {
		r.questions.deadline += now - r.unattendedSince // nobody could answer meanwhile
		if r.questions.excusedDeadline != 0 {
			r.questions.excusedDeadline += now - r.unattendedSince
		}
	}
	if r.unattended && r.isReading() {
		r.questions.readingUntil += now - r.unattendedSince
	}
	r.resumeIfUnattended(now, m)
	r.stateChanged, r.dirty = true, true
	r.requestFlush(m)
	r.sendWelcome(c, hello.Token)
	if resumed := r.resumeTrace(c, hello); !resumed {
		r.sendSetup(c)
	}
	r.resumeSeats(now, c, hello)
}

// sendWelcome sends the first frames to a tab that has joined: its token, the state of the room, and the questions.
func (r *Room) sendWelcome(c *conn, token string) {
	r.sendFrame(c, frame.Append(nil, 0, frame.Joined{
		Room: r.id, Token: token, Member: c.member.number, PingMillis: uint32(r.config.Limits.PingInterval / Millisecond),
	}))
	c.roomRequests = append(c.roomRequests, 0) // the number 0 marks a frame that replies to no request
	r.replyWithRoom(c, r.roomState())
	if r.questionMode != frame.AsksNever || r.game.Stage != frame.NoGame || r.lesson != "" {
		r.sendFrame(c, frame.Append(nil, 0, r.questionsFor(c.member)))
	}
}
