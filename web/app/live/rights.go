package live

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/texts"
)

// The relay enforces who may do what (frame.Rights). The page checks too, so that it can give the reason in advance.

// WhyOwnersOnly returns the notice that only an owner may do something, or "" if this member is an owner.
func (r *Room) WhyOwnersOnly() string {
	if !r.IsOwner() {
		return texts.Get("room.owner-only", "who", r.NameOf(r.OwnerNumber()))
	}
	return ""
}

// WhyCannotPlay returns why this member may not play or pause the room, "" if they may.
func (r *Room) WhyCannotPlay() string {
	if !r.IsConnected() || (!r.IsOwner() && r.Status.State == frame.Lobby) {
		return r.StatusText()
	}
	return r.WhyOwnersOnly()
}

// WhyCannotAct returns why this member cannot act on the room's run at all now, or "" if they can. It also returns ""
// while the viewer watches the past, because an action then offers a fork and leaves the room's run alone.
func (r *Room) WhyCannotAct() string {
	lacksNodeToControl := r.Status.Rights == frame.MayControlNode && r.MyNode() == consensus.None
	mayOnlyWatch := r.Status.Rights == frame.MayWatch || lacksNodeToControl
	switch {
	case r.showsPast:
		return ""
	case !r.IsConnected():
		return r.StatusText()
	case !r.IsOwner() && r.Status.IsLessonRunning():
		return texts.Get("room.lesson-only", "who", r.NameOf(r.OwnerNumber()))
	case !r.IsOwner() && mayOnlyWatch:
		return texts.Get("room.not-allowed", "who", r.NameOf(r.OwnerNumber()))
	case r.Status.State == frame.Lobby:
		return texts.Get("room.not-started")
	}
	return ""
}

// WhyForbidden returns why this member may not do an action, "" if they may.
func (r *Room) WhyForbidden(a scenario.Action) string {
	heldFor := consensus.None
	if f := r.Side().State().Flight(a.Message); f != nil && f.Held {
		heldFor = f.To
	}
	switch myNodes := r.NodesOf(r.MyNumber); {
	case r.IsOwner() || r.Status.GuestRights().Allows(&a, myNodes, heldFor):
		return ""
	case r.Status.IsLessonRunning():
		return texts.Get("room.lesson-only", "who", r.NameOf(r.OwnerNumber()))
	case a.Kind == scenario.Manual || a.Kind == scenario.Automatic:
		return r.WhyOwnersOnly()
	case myNodes.Len() > 0 && r.Status.Rights >= frame.MayControlNode:
		return texts.Get("room.own-only", "who", r.NameOf(r.OwnerNumber()))
	}
	return texts.Get("room.not-allowed", "who", r.NameOf(r.OwnerNumber()))
}
