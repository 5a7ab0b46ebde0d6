package room

import (
	"slices"

	"parley/consensus/hosting"
	"parley/consensus/wire"
)

// An attachment is the state of a connection that a relay keeps while the room is not in memory. Cloudflare's Durable
// Objects hibernate with open sockets, and an instance of WebAssembly may be lost. After the relay has restored the
// room, it passes the attachments to Reattach, and the tabs do not notice. An attachment may be a little old: a tab
// drops events that it has already, and does no work twice. Only its number of actions must be exact, because a tab
// would record an action twice.
type attachment struct {
	kind                        connState
	from                        uint64 // the Visitor
	number                      uint32 // the number of the member
	instance                    uint64
	heard                       Moment
	run, events, texts, actions uint32 // the number of the run, and how much of its trace the tab has
	places                      []hosting.Place
}

// connState is the state of a connection: it has not said Hello, is a member, or waits as a member's second tab.
type connState byte

const (
	attachedSilent connState = 1 + iota
	attachedMember
	attachedSecondTab
)

// code encodes or decodes the attachment, depending on the coder.
func (a *attachment) code(coder *wire.Coder) {
	coder.Byte((*byte)(&a.kind))
	coder.Fixed(&a.from, 8)
	if a.kind != attachedMember {
		return
	}
	coder.Number(&a.number)
	coder.Fixed(&a.instance, 8)
	coder.Signed((*int64)(&a.heard))
	coder.Number(&a.run)
	coder.Number(&a.events)
	coder.Number(&a.texts)
	coder.Number(&a.actions)
	wire.List(coder, &a.places, NodesMax, func(coder *wire.Coder, p *hosting.Place) {
		coder.Byte((*byte)(&p.Node))
		coder.Number(&p.Boot)
		coder.Number(&p.Seq)
	})
}

// attachmentLagMax is how many events an attachment may be behind while the room plays.
const attachmentLagMax = 4096

// Attachment returns what the relay has to keep with a connection, at most 200 bytes. It returns nil if the last
// attachment is still good enough. The relay calls it after it has carried out the Outs.
func (r *Room) Attachment(p Peer) []byte {
	c := r.peers[p]
	if c == nil {
		return nil
	}
	a := attachment{kind: attachedSilent}
	switch {
	case c.waitingHello != nil:
		a.kind = attachedSecondTab
	case c.member != nil:
		a = attachment{
			kind: attachedMember, number: c.member.number, instance: c.instance, heard: c.lastHeard,
			run: r.number, events: uint32(c.events), texts: uint32(c.texts), actions: uint32(c.actions), places: r.placesOfTab(c),
		}
	}
	a.from = uint64(c.from)
	if r.running() && c.attached != nil && a.isCloseTo(c.attached) {
		return nil
	}
	coder := wire.Coder{}
	a.code(&coder)
	if c.attached != nil && string(coder.Out) == c.attachedBytes {
		return nil
	}
	c.attached, c.attachedBytes = &a, string(coder.Out)
	return coder.Out
}

// placesOfTab returns how far each node in a tab has come, once the tab has done all the work that was sent to it.
func (r *Room) placesOfTab(c *conn) (all []hosting.Place) {
	for i := range r.seats {
		s := &r.seats[i]
		switch t := s.sent; {
		case s.tab() != c:
		case s.overdue != nil:
			all = append(all, s.overdue.Place)
		case t != nil && t.sentAt != 0:
			all = append(all, t.Place)
		case s.boot > r.earlierBoots:
			all = append(all, hosting.Place{Node: s.node, Boot: s.boot, Seq: r.lastCompleted(s)})
		}
	}
	return all
}

// isCloseTo reports whether an earlier attachment is still good enough.
func (a *attachment) isCloseTo(old *attachment) bool {
	sameTab := a.kind == old.kind && a.number == old.number && a.instance == old.instance
	sameBoots := slices.EqualFunc(a.places, old.places, func(p, q hosting.Place) bool { return p.Node == q.Node && p.Boot == q.Boot })
	return sameTab && sameBoots && a.run == old.run && a.actions == old.actions && a.events-old.events <= attachmentLagMax
}

// Reattach takes back a connection that was open before the room was restored. If it returns false, the relay closes
// the connection with 1012, and the tab connects again.
func (r *Room) Reattach(now Moment, p Peer, b []byte) bool {
	a := attachment{}
	coder := wire.Coder{In: b, Reading: true}
	a.code(&coder)
	coder.End()
	if coder.Problem != "" || r.ended || r.peers[p] != nil {
		return false
	}
	if a.kind == attachedSilent {
		r.Connect(now, p, Visitor(a.from))
		return true
	}
	m := r.member(a.number)
	events, texts, actions := int(a.events), int(a.texts), int(a.actions)
	if a.kind != attachedMember || m == nil || m.conn != nil || !r.canResumeTrace(a.run, events, texts, actions) {
		return false
	}
	c := &conn{
		peer: p, from: Visitor(a.from), lastHeard: min(a.heard, now), member: m, instance: a.instance,
		events: events, texts: texts, actions: actions,
	}
	r.peers[p] = c
	r.conns = append(r.conns, c)
	r.noteArrival(now, m)
	m.conn, m.from = c, c.from
	r.stateChanged = true
	r.resumeSeats(now, c, &hosting.Hello{Instance: a.instance, Nodes: a.places})
	r.now = now
	return true
}

// noteArrival starts the clocks again if a member comes into an empty room.
func (r *Room) noteArrival(now Moment, m *member) {
	if !r.unattended {
		return
	}
	r.unattended, r.attendedSince, r.targetUpdated = false, now, now
	for _, other := range r.members {
		if other != m && other.conn == nil {
			other.left = max(other.left, now) // nobody could take their nodes meanwhile
		}
	}
}
