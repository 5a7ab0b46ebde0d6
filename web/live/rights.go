package live

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/texts"
)

// The relay enforces who may do what (frame.Rights). The page says beforehand why something is not allowed.

// member returns a member, nil if there is none with that number.
func (r *Room) member(number uint32) *frame.Member {
	for i := range r.Now.Members {
		if r.Now.Members[i].Number == number {
			return &r.Now.Members[i]
		}
	}
	return nil
}

// IsOwner reports whether this tab's member is an owner.
func (r *Room) IsOwner() bool {
	m := r.member(r.Me)
	return r.Synced && m != nil && m.Owner
}

// Owner returns the number of the owner whom the page names to others. It prefers an owner who is connected.
func (r *Room) Owner() (number uint32) {
	for _, m := range r.Now.Members {
		if m.Owner && m.Here {
			return m.Number
		}
		if m.Owner && number == 0 {
			number = m.Number
		}
	}
	return number
}

// WhyOwnersOnly says why only an owner may do something, or "" if this member is an owner.
func (r *Room) WhyOwnersOnly() string {
	if !r.IsOwner() {
		return texts.Get("room.owner-only", "who", r.NameOf(r.Owner()))
	}
	return ""
}

// WhyCannotPlay says why this member may not play or pause the room, "" if they may.
func (r *Room) WhyCannotPlay() string {
	if !r.IsConnected() || !r.IsOwner() && r.Now.State == frame.Lobby {
		return r.StatusText()
	}
	return r.WhyOwnersOnly()
}

// WhyCannotAct says why this member cannot act on the room's run at all now, or "" if they can. It also returns "" while
// the viewer looks back, because an action then offers a fork and leaves the room's run alone.
func (r *Room) WhyCannotAct() string {
	switch {
	case r.Now.Game.Secret():
		return texts.Get("game.no-acts")
	case r.LooksBack:
		return ""
	case !r.IsConnected():
		return r.StatusText()
	case !r.IsOwner() && (r.Now.Rights == frame.MayWatch || r.Now.Rights == frame.MayNode && r.Seat() == consensus.None):
		return texts.Get("room.not-allowed", "who", r.NameOf(r.Owner()))
	case r.Now.State == frame.Lobby:
		return texts.Get("room.not-started")
	}
	return ""
}

// WhyForbidden says why this member may not do an action, "" if they may.
func (r *Room) WhyForbidden(a scenario.Action) string {
	switch own := r.Seats(r.Me); {
	case r.IsOwner() || r.Now.Rights.Allows(&a, own):
		return ""
	case own.Len() > 0 && r.Now.Rights >= frame.MayNode:
		return texts.Get("room.own-only", "who", r.NameOf(r.Owner()))
	}
	return texts.Get("room.not-allowed", "who", r.NameOf(r.Owner()))
}
