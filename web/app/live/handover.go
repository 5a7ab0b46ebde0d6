package live

import (
	"slices"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/model/playback"
)

// Handover carries a run from the playground into a new room, and one of its nodes into a new tab. The room replays the
// recording, and the run plays on once the tab has joined.
type Handover struct {
	Script string
	At     consensus.Time // the moment from which the run continues
	Speed  playback.Speed
	// Ready is called once: with true when the new tab can join, or with false if the handover has failed.
	Ready func(ok bool)
	// OnDelay gets the reason why the new tab has to keep waiting.
	OnDelay func(why string)
	// OnRefusal gets the reason why the room cannot continue the run.
	OnRefusal func(why string)

	isRequested bool // the room was asked to load the run
}

// advanceHandover takes the next step that the state of the room allows.
func (r *Room) advanceHandover() {
	hasNodeInTab := slices.ContainsFunc(r.Status.Seats, func(s frame.Seat) bool { return s.Member != 0 })
	switch h := r.Handover; {
	case r.Status.State == frame.Lobby:
		if !h.isRequested {
			h.isRequested = true
			player.Ask(r.Side(), frame.Load{Script: h.Script, Continues: true, At: h.At}, func(frame.Room) {}, h.OnRefusal)
		}
	case h.Ready != nil:
		h.Ready(true)
		h.Ready = nil
	case hasNodeInTab || len(r.Status.Members) > 1: // the new tab may have to ask the visitor for a restart
		r.Handover = nil
		r.SetPace(h.Speed)
		r.SetPlaying(true)
	}
}

// IsPersonal reports whether the room holds one person's playground: it continues a run from there, all its members are
// owners, and it has no lesson and asks no questions.
func (r *Room) IsPersonal() bool {
	hasGuests := slices.ContainsFunc(r.Status.Members, func(m frame.Member) bool { return !m.Owner })
	return r.Status.Continues && !hasGuests && r.Status.Lesson == "" && r.Questions.Mode == frame.AsksNever
}

// MissingNode returns the node that this tab was opened for, if the present run has no such node. Otherwise it returns None.
func (r *Room) MissingNode() consensus.NodeID {
	if r.Purpose == ForNode && int(r.lastNode) > len(r.Status.Seats) {
		return r.lastNode
	}
	return consensus.None
}

func (r *Room) cancelHandover() {
	if h := r.Handover; h != nil && h.Ready != nil {
		h.Ready(false)
	}
	r.Handover = nil
}

// hasTab reports whether a tab runs a seat's node, awake or not. The relay can't tell a lost connection from a tab that was
// closed while the relay was down. A student keeps such a seat, but one's own node may as well be opened again.
func (r *Room) hasTab(seat frame.Seat) bool {
	if seat.State == frame.SeatAway && r.IsPersonal() {
		holder := r.findMember(seat.Member)
		return holder != nil && holder.Connected
	}
	return seat.State == frame.SeatInTab || seat.State == frame.SeatAway
}

// NodeForNewTab returns the node that another tab of this browser would run. Among the nodes without a tab it prefers
// wanted (which may be None), then one whose tab was closed, then the leader. It returns None if all nodes have tabs, or
// if the browser lacks the key with which that tab joins.
func (r *Room) NodeForNewTab(wanted consensus.NodeID) consensus.NodeID {
	if r.OwnerKey == "" {
		return consensus.None
	}
	var closed, free []consensus.NodeID
	side := r.Side()
	for i, seat := range r.Status.Seats {
		switch id := consensus.NodeID(i + 1); {
		case r.hasTab(seat), side.State().Removed.Has(id):
		case id == wanted:
			return id
		case seat.State != frame.SeatRelay:
			closed = append(closed, id)
		case id == side.Leader() && !side.Run.HidesSlots(): // in a single decision, nobody leads for long
			free = slices.Insert(free, 0, id)
		default:
			free = append(free, id)
		}
	}
	if nodes := append(closed, free...); len(nodes) > 0 {
		return nodes[0]
	}
	return consensus.None
}
