package room

import (
	"slices"

	"parley/internal/wire"
	"parley/live/frame"
)

// An attachment is the state of a connection that a relay keeps while the room is not in memory. Cloudflare's Durable
// Objects hibernate with open sockets, and an instance of WebAssembly may be lost. After the relay has restored the
// room, it passes the attachments to Reattach, and the tabs do not notice. An attachment may be a little old: a tab
// drops events that it has already, and does no work twice. Its number of actions must be exact, because a tab
// would add an action twice. So must its probe, which decides whether a question counts as missed.
type attachment struct {
	state          connState
	clientAddress  uint64
	memberNumber   uint32
	workerInstance uint64
	lastReceivedAt RealTime
	probedAt       RealTime
	runNumber      uint32

	eventsSent, textsSent, actionsSent uint32        // how much of the trace the tab has
	places                             []frame.Place // see placesOfTab

	// Only for attachedKnocking.
	name     string
	deadline RealTime
}

// connState is the state of a connection: it has not sent Hello, is a member, waits as a member's second tab, or knocks.
type connState byte

const (
	attachedBeforeHello connState = 1 + iota
	attachedMember
	attachedSecondTab
	attachedKnocking
)

// code encodes or decodes the attachment, depending on the coder.
func (a *attachment) code(coder *wire.Coder) {
	const uint64Bytes = 8
	coder.Byte((*byte)(&a.state))
	coder.Fixed(&a.clientAddress, uint64Bytes)
	if a.state == attachedKnocking {
		coder.Text(&a.name, frame.NameMax)
		coder.Fixed(&a.workerInstance, uint64Bytes)
		coder.Int64((*int64)(&a.deadline))
	}
	if a.state != attachedMember {
		return
	}
	coder.Uint32(&a.memberNumber)
	coder.Fixed(&a.workerInstance, uint64Bytes)
	coder.Int64((*int64)(&a.lastReceivedAt))
	coder.Int64((*int64)(&a.probedAt))
	coder.Uint32(&a.runNumber)
	coder.Uint32(&a.eventsSent)
	coder.Uint32(&a.textsSent)
	coder.Uint32(&a.actionsSent)
	wire.List(coder, &a.places, NodesMax, func(coder *wire.Coder, p *frame.Place) {
		coder.Byte((*byte)(&p.Node))
		coder.Uint32(&p.Boot)
		coder.Uint32(&p.Seq)
	})
}

// attachmentLagMax is how many events an attachment may be behind while the room plays.
const attachmentLagMax = 4096

// Attachment returns what the relay has to keep with a connection, at most 200 bytes. It returns nil if the last
// attachment is still good enough. The relay calls it after it has carried out the Outs.
func (r *Room) Attachment(p Peer) []byte {
	c := r.connByPeer[p]
	if c == nil {
		return nil
	}

	a := r.attachmentOf(c)
	if r.isRunning() && c.lastAttachment != nil && a.differsLittleFrom(c.lastAttachment) {
		return nil
	}

	coder := wire.Coder{}
	a.code(&coder)
	if c.lastAttachment != nil && string(coder.Out) == c.encodedAttachment {
		return nil
	}

	c.lastAttachment = &a
	c.encodedAttachment = string(coder.Out)
	return coder.Out
}

// attachmentOf returns the present state of a connection.
func (r *Room) attachmentOf(c *conn) attachment {
	clientAddress := uint64(c.clientAddress)
	switch {
	case c.waitingHello != nil:
		return attachment{state: attachedSecondTab, clientAddress: clientAddress}
	case c.knock != nil:
		return attachment{state: attachedKnocking, clientAddress: clientAddress, name: c.knock.Name, workerInstance: c.knock.Instance, deadline: c.deadline}
	case c.member == nil:
		return attachment{state: attachedBeforeHello, clientAddress: clientAddress}
	}
	return attachment{
		state: attachedMember, clientAddress: clientAddress, memberNumber: c.member.number, workerInstance: c.workerInstance,
		lastReceivedAt: c.lastReceivedAt, probedAt: c.probedAt, runNumber: r.number,
		places:     r.placesOfTab(c),
		eventsSent: uint32(c.eventsSent), textsSent: uint32(c.textsSent), actionsSent: uint32(c.actionsSent),
	}
}

// placesOfTab returns, for each node in a tab, the place of the last work that was sent to the tab.
func (r *Room) placesOfTab(c *conn) (places []frame.Place) {
	for i := range r.seats {
		s := &r.seats[i]
		switch t := s.currentTask; {
		case s.tab() != c:
		case s.overdueTask != nil:
			places = append(places, s.overdueTask.Place)
		case t != nil && t.sentAt != 0:
			places = append(places, t.Place)
		case s.boot > r.earlierBoots:
			places = append(places, frame.Place{Node: s.node, Boot: s.boot, Seq: r.lastCompletedSeq(s)})
		}
	}
	return places
}

// differsLittleFrom reports whether the relay may keep the old attachment instead of a.
func (a *attachment) differsLittleFrom(old *attachment) bool {
	sameTab := a.state == old.state && a.memberNumber == old.memberNumber && a.workerInstance == old.workerInstance
	sameBoots := slices.EqualFunc(a.places, old.places, func(p, q frame.Place) bool {
		return p.Node == q.Node && p.Boot == q.Boot
	})
	sameTrace := a.runNumber == old.runNumber && a.actionsSent == old.actionsSent
	return sameTab && sameBoots && sameTrace && a.probedAt == old.probedAt && a.eventsSent-old.eventsSent <= attachmentLagMax
}

// Reattach takes back a connection that was open before the room was restored. If it returns false, the relay closes
// the connection with CloseRestart, and the tab connects again. The relay restores the room at the time at which it stored
// the record, reattaches all connections, and then calls Tick.
func (r *Room) Reattach(now RealTime, p Peer, encoded []byte) bool {
	// The room was not empty until now, even if this connection cannot continue.
	r.emptySince = now

	a := attachment{}
	coder := wire.Coder{In: encoded, Reading: true}
	a.code(&coder)
	coder.End()
	if coder.Problem != "" || r.endedByOwner || r.connByPeer[p] != nil {
		return false
	}

	if a.state == attachedBeforeHello {
		// Connect would advance the clock, before the room knows whether members are connected.
		r.addConn(&conn{peer: p, clientAddress: ClientAddress(a.clientAddress), lastReceivedAt: now, deadline: now + r.config.Limits.HelloTimeout})
		return true
	}
	if a.state == attachedKnocking {
		r.addConn(&conn{
			peer: p, clientAddress: ClientAddress(a.clientAddress), deadline: a.deadline, knock: &frame.Hello{Name: a.name, Instance: a.workerInstance},
		})
		return true
	}

	m := r.memberByNumber(a.memberNumber)
	events := int(a.eventsSent)
	texts := int(a.textsSent)
	actions := int(a.actionsSent)
	isAbsentMember := a.state == attachedMember && m != nil && m.conn == nil
	hasSameTrace := r.isTracePrefix(a.runNumber, events, texts, actions)
	if !isAbsentMember || !hasSameTrace {
		return false
	}

	c := &conn{
		peer: p, clientAddress: ClientAddress(a.clientAddress), lastReceivedAt: min(a.lastReceivedAt, now),
		member: m, workerInstance: a.workerInstance, probedAt: a.probedAt,
		eventsSent: events, textsSent: texts, actionsSent: actions,
	}
	r.addConn(c)

	if r.unattended {
		r.resumeAfterHibernation(now)
	}
	m.conn = c
	r.stateChanged = true
	r.resumeSeats(now, c, &frame.Hello{Instance: a.workerInstance, LastPlaces: a.places})
	r.now = now
	return true
}

// resumeAfterHibernation accounts for the time since the record, when the first member is reattached. That member was
// connected all along, so the time counts as it would have in memory: only a pause stops the countdown.
func (r *Room) resumeAfterHibernation(now RealTime) {
	if r.state == frame.Paused {
		r.questions.extendCountdown(now - r.targetUpdatedAt)
	}
	r.unattended, r.targetUpdatedAt = false, now

	for _, m := range r.members {
		m.disconnectedAt = min(m.disconnectedAt, now) // see connectedInRecord
	}
}
