package room

import (
	"errors"
	"slices"
	"strconv"

	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/server/limit"
)

// Visitor says where a connection comes from. It is 0 if the relay does not know the address. A class behind one router
// is one visitor.
type Visitor = limit.Visitor

// ban is what a room remembers about a member whom an owner has removed. Their token is void. For a while, newcomers
// from their network can only watch until an owner gives them a node. So a latecomer of a class that shares one address
// can still enter. The network is wider than a visitor, since one person can have many addresses in it.
type ban struct {
	Secret secret
	From   Visitor
	Until  Moment
	Total  bool // the member could only watch already, so newcomers from the network cannot enter at all
}

// bansMax is the largest number of bans that a room remembers.
const bansMax = 100

// removeMember removes a member because an owner wants it.
func (r *Room) removeMember(now Moment, by, m *member) error {
	switch {
	case m == nil:
		return errors.New("there is no such member in this room")
	case m == by:
		return errors.New("you own this room: leave it if you want to go")
	}
	const why = "the owner has sent you away"
	if c := r.secondTab(m); c != nil {
		r.closeConn(c, hosting.CloseRemoved, why)
	}
	if m.conn != nil {
		r.closeConn(m.conn, hosting.CloseRemoved, why)
	}
	for i := range r.pending {
		if r.pending[i].to == m {
			r.pending[i].to = nil
		}
	}
	for i := range r.seats {
		if s := &r.seats[i]; s.member == m && !r.isMoving(s) {
			r.assignSeat(s, by, nil)
		}
	}
	for i := range r.spare {
		if r.spare[i] == m {
			r.spare[i] = nil
		}
	}
	r.members = slices.DeleteFunc(r.members, func(o *member) bool { return o == m })
	if m.owner {
		r.key = secret{} // the removed owner knows the key; no token has this hash
	}
	r.bans = append(r.bans[max(0, len(r.bans)-bansMax+1):], ban{m.secret, m.from, now + r.config.Limits.Ban, m.watchOnly})
	return nil
}

// checkBan reports whether newcomers from an address can only watch. If they cannot enter at all, it also returns the
// reason.
func (r *Room) checkBan(now Moment, from Visitor) (watchOnly bool, why string) {
	for _, b := range r.bans {
		if from == 0 || b.From.Anonymous() != from.Anonymous() || now >= b.Until {
			continue
		}
		if watchOnly = true; b.Total {
			minutes := strconv.Itoa(int((b.Until-now)/Minute) + 1)
			why = phrase.Format("the owner has sent away somebody from your network: newcomers from there can come in again in {1} min", minutes)
		}
	}
	return watchOnly, why
}

// isBanned reports whether an owner has removed the member with that token.
func (r *Room) isBanned(token string) bool {
	s := secretOf(token)
	return slices.ContainsFunc(r.bans, func(b ban) bool { return b.Secret == s })
}
