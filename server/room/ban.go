package room

import (
	"errors"
	"slices"
	"strconv"

	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/server/limit"
)

// Visitor identifies where a connection comes from. It is 0 if the relay does not know the address. A class behind one router
// is one visitor.
type Visitor = limit.Visitor

// ban is what a room remembers about a member whom an owner has removed. Their token is no longer valid. For a while,
// newcomers from their network can only watch until an owner gives them a node. They are not refused, because a whole
// class may share the address. A ban covers a network, since one person can have many addresses in it.
// The fields are stored under these names, see roomRecord.
type ban struct {
	Secret tokenHash // the hash of the member's token
	From   Visitor   // the member's last address
	Until  RealTime  // when the restriction for newcomers ends
	Total  bool      // the member could only watch already, so newcomers from the network cannot enter at all
}

// bansMax is the largest number of bans that a room remembers.
const bansMax = 100

// removeMember removes and bans a member at an owner's request.
func (r *Room) removeMember(now RealTime, owner, m *member) error {
	switch {
	case m == nil:
		return errors.New("there is no such member in this room")
	case m == owner:
		return errors.New("you own this room: leave it if you want to go")
	}
	r.closeTabsOf(m)
	r.freeSeatsOf(m, owner)
	r.forgetMember(m)
	r.addBan(now, m)
	return nil
}

// closeTabsOf closes the connections of a member who is removed.
func (r *Room) closeTabsOf(m *member) {
	const reason = "the owner has sent you away"
	if c := r.secondTab(m); c != nil {
		r.closeConn(c, hosting.CloseRemoved, reason)
	}
	if m.conn != nil {
		r.closeConn(m.conn, hosting.CloseRemoved, reason)
	}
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
			r.assignSeat(s, initiator, nil)
		}
	}
	for i := range r.spareHolders {
		if r.spareHolders[i] == m {
			r.spareHolders[i] = nil
		}
	}
}

// addBan keeps a removed member from coming back. If there are too many bans, the oldest is dropped.
func (r *Room) addBan(now RealTime, m *member) {
	if m.isOwner {
		r.ownerKeyHash = tokenHash{} // the removed owner knows the key; no token has this hash
	}
	newBan := ban{Secret: m.tokenHash, From: m.visitor, Until: now + r.config.Limits.BanDuration, Total: m.watchOnly}
	r.bans = append(r.bans[max(0, len(r.bans)-bansMax+1):], newBan)
}

// checkBan reports whether newcomers from an address can only watch. If they cannot enter at all, it also returns the
// reason.
func (r *Room) checkBan(now RealTime, visitor Visitor) (watchOnly bool, refusal string) {
	for _, b := range r.bans {
		sameNetwork := visitor != 0 && b.From.Anonymized() == visitor.Anonymized()
		if !sameNetwork || now >= b.Until {
			continue
		}
		watchOnly = true
		if b.Total {
			minutes := strconv.Itoa(int((b.Until-now)/Minute) + 1)
			refusal = phrase.Format(
				"the owner has sent away somebody from your network: newcomers from there can come in again in {1} min", minutes)
		}
	}
	return watchOnly, refusal
}

// isBanned reports whether an owner has removed the member with that token.
func (r *Room) isBanned(token string) bool {
	hash := hashToken(token)
	return slices.ContainsFunc(r.bans, func(b ban) bool { return b.Secret == hash })
}
