package room

import (
	"cmp"
	"errors"
	"slices"

	"parley/live/frame"
)

// Anybody who has the address of an open room can join it. A locked room lets in only its members and whoever has the
// owner key. Other newcomers knock: their connection stays open, without the members or the run, until an owner admits
// or refuses them.

// knocksPerClient is how many newcomers from one address may wait at the door: a class, but no flood.
const knocksPerClient = 30

// ownerPlaces is how many places a full room still has for owners, so that nobody can lock a teacher out by filling it.
const ownerPlaces = 5

const reasonRemoved = "the owner has removed you from this room"

var errNoMember = errors.New("this person is no longer in the room")

// handleNewcomer lets in a tab that is not a member yet, or makes it wait at the door.
func (r *Room) handleNewcomer(now RealTime, c *conn, hello *frame.Hello, isOwner bool) {
	if !r.locked || isOwner {
		r.admit(now, c, hello, isOwner)
		return
	}
	waiting := 0
	for _, other := range r.conns {
		if other.knock != nil && other.clientAddress == c.clientAddress {
			waiting++
		}
	}
	if c.clientAddress != 0 && waiting >= knocksPerClient {
		r.closeConn(c, closeTryAgainLater, "too many people from your network are waiting to be let in: try again later")
		return
	}
	c.knock = &frame.Hello{Name: cleanName(hello.Name), Instance: hello.Instance}
	c.deadline = now + r.config.Limits.KnockTimeout
	r.stateChanged = true
	r.sendFrame(c, frame.Append(nil, 0, frame.Knocked{PingMillis: r.config.Limits.pingMillis()}))
}

// admit makes a tab a member. If the room is full, it closes the connection instead and returns false.
func (r *Room) admit(now RealTime, c *conn, hello *frame.Hello, isOwner bool) bool {
	places := r.config.Limits.Members
	if isOwner {
		places += ownerPlaces
	}
	if len(r.members) >= min(places, frame.MembersMax) && !r.forgetAbsentMember(isOwner) {
		r.closeConn(c, closeTryAgainLater, "this room is full")
		return false
	}
	c.knock = nil
	hello.Token = NewToken()
	m := r.addMember(hashToken(hello.Token), hello.Name)
	m.isOwner = isOwner
	if !isOwner {
		r.keepForClass()
	}
	if isOwner && r.creatorNumber == 0 {
		r.creatorNumber = m.number
	}
	r.connectMember(now, c, m, hello)
	return true
}

// setLocked locks or unlocks the room. Unlocking admits everybody who is knocking.
func (r *Room) setLocked(now RealTime, locked bool) {
	r.locked = locked
	r.keepForClass()
	r.stats.AccessChanges++
	for _, c := range r.conns {
		if !locked && c.knock != nil {
			r.admit(now, c, c.knock, false)
		}
	}
}

// answerKnock handles the verbs frame.Admit and frame.Refuse.
func (r *Room) answerKnock(now RealTime, request *frame.Conduct) error {
	c := r.connByPeer[Peer(request.Member)]
	switch {
	case c == nil || c.knock == nil:
		return errors.New("this person is no longer waiting")
	case request.Verb == frame.Refuse:
		r.closeConn(c, frame.CloseRefused, "the owner did not let you in")
	case !r.admit(now, c, c.knock, false):
		return errors.New("this room is full")
	}
	return nil
}

// knocks lists those who wait at the door, the earliest first.
func (r *Room) knocks() (list []frame.Knock) {
	for _, c := range r.conns {
		if c.knock != nil {
			list = append(list, frame.Knock{Number: uint32(c.peer), Name: c.knock.Name})
		}
	}
	return list
}

// ChangeCode gives the room a new random short code. A relay calls it if another room already has the current one.
func (r *Room) ChangeCode() {
	r.code = frame.Code(NewID())
	r.stats.AccessChanges++
	r.stateChanged, r.dirty = true, true
}

// replaceOwnerKey gives the room a new key, and sends it to the creator. All other owners become guests in the same step:
// whoever had the old key may have joined many times, and could appoint accomplices faster than the creator removes them.
func (r *Room) replaceOwnerKey(c *conn) error {
	if c.member.number != r.creatorNumber {
		return errors.New("only the creator of a room can replace its owner link")
	}
	key := NewToken()
	r.ownerKeyHash = hashToken(key)
	for _, m := range r.members {
		m.isOwner = m == c.member
	}
	r.questions.changed = true // guests see less of them
	r.distinguishGuests()
	r.keepForClass()
	r.stats.AccessChanges++
	r.sendFrame(c, frame.Append(nil, 0, frame.OwnerKey{Key: key}))
	return nil
}

// keepForClass records that the room is meant for more than one person, so that it is never Stats.Disposable again.
func (r *Room) keepForClass() {
	if r.Stats().Disposable {
		r.stats.AccessChanges++
	}
	r.neverShared = false
}

// removeMember removes a member at an owner's request. It also locks the room, because they could otherwise reload the
// page and join as a newcomer. The owner key stays valid, because an owner's own tabs join with it.
func (r *Room) removeMember(owner, m *member) error {
	switch {
	case m == nil:
		return errNoMember
	case m == owner:
		return errors.New("you own this room: leave it if you want to go")
	case m.number == r.creatorNumber:
		return errors.New("the creator of a room cannot be removed")
	}
	if c := r.secondTab(m); c != nil {
		r.closeConn(c, frame.CloseRemoved, reasonRemoved)
	}
	if c := m.conn; c != nil { // closeConn would crash their nodes, which only move to the relay
		r.removeConn(r.now, c, Dropped)
		r.sendClose(c, frame.CloseRemoved, reasonRemoved)
	}
	r.freeSeatsOf(m, owner)
	r.forgetMember(m)
	r.setLocked(r.now, true)
	return nil
}

// freeSeatsOf gives the relay the seats that a member holds or would get later.
func (r *Room) freeSeatsOf(m, initiator *member) {
	for i := range r.pendingOps {
		if r.pendingOps[i].newHolder == m {
			r.pendingOps[i].newHolder = nil
		}
	}
	for i := range r.seats {
		if s := &r.seats[i]; s.holder == m && !r.hasPendingMove(s) {
			r.assignSeat(operation{kind: opMove, node: s.node, initiator: initiator})
		}
	}
	for i := range r.spareHolders {
		if r.spareHolders[i] == m {
			r.spareHolders[i] = nil
		}
	}
}

// forgetAbsentMember frees a place in a full room by forgetting the member without a seat who has been away longest.
// That may be an owner, since each tab that an owner opens is one, but never the creator. It reports whether there was one.
func (r *Room) forgetAbsentMember(forOwner bool) bool {
	guests := 0
	for _, m := range r.members {
		if !m.isOwner {
			guests++
		}
	}
	mayReplaceOwner := forOwner || guests < r.config.Limits.Members // guests never get the ownerPlaces

	absent := slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool {
		return m.conn != nil || r.hasSeat(m) || m.number == r.creatorNumber || m.isOwner && !mayReplaceOwner
	})
	if len(absent) == 0 {
		return false
	}
	r.forgetMember(slices.MinFunc(absent, func(a, b *member) int { return cmp.Compare(a.disconnectedAt, b.disconnectedAt) }))
	return true
}
