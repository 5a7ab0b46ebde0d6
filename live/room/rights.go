package room

import (
	"cmp"
	"errors"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"
)

// Owners may do everything. An owner has come with the room's key, or was appointed by another owner. The key is in the
// link that a teacher opens on another device, and it is valid until the creator replaces it. The others may do what the
// owners allow (frame.Rights), but they never play or pause the run, and do not act while a lesson runs. None of this
// changes while an owner is away.

// nodesOf returns the nodes whose seats a member holds.
func (r *Room) nodesOf(m *member) (nodes consensus.NodeSet) {
	for i := range r.seats {
		if r.seats[i].holder == m {
			nodes.Add(r.seats[i].node)
		}
	}
	return nodes
}

// rightsError returns the refusal for an action that the room's rights do not allow.
func (r *Room) rightsError(a *scenario.Action) error {
	owner := r.ownerName()
	switch {
	case a.Kind == scenario.Manual || a.Kind == scenario.Automatic:
		return r.ownersOnlyError()
	case r.rights == frame.MayWatch:
		return phrase.Errorf("only the owner can act in this room, and that is {1}", owner)
	case r.world.IsManual() && a.Kind.Has(scenario.FieldMessage):
		return errors.New("you can only deliver, drop or duplicate a message that is waiting for your own node")
	case a.Node.IsClient() && !a.Kind.Has(scenario.FieldLink):
		return phrase.Errorf("only the owner can act for clients in this room, and that is {1}", owner)
	}
	return phrase.Errorf("you can do this only to your own node: {1} controls the others", owner)
}

// ownersOnlyError returns the refusal for a request that only owners may make.
func (r *Room) ownersOnlyError() error {
	return phrase.Errorf("only the owner can do that, and that is {1}", r.ownerName())
}

// ownerName returns the name of an owner who is connected, or else of the first owner.
func (r *Room) ownerName() string {
	present := find(r.members, func(m *member) bool { return m.isOwner && m.conn != nil })
	if m := cmp.Or(present, find(r.members, func(m *member) bool { return m.isOwner })); m != nil {
		return m.name
	}
	return "not here yet"
}
