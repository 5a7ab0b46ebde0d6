package workspace

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/app/player"
	"parley/web/render/model/view"
)

// Delivery lets the visitor be the network, and choose which message arrives next.
type Delivery struct {
	ws *Workspace
	// Viewpoint returns the node whose knowledge fills the page, or None. It may be nil.
	Viewpoint func() consensus.NodeID
}

// Node returns the only node whose messages and timers are offered: the one that fills the page, or else a student's own.
// It returns None if the visitor moves for the whole cluster.
func (d *Delivery) Node() consensus.NodeID {
	if d.Viewpoint != nil && d.Viewpoint() != consensus.None {
		return d.Viewpoint()
	}
	if traits := d.ws.Traits(); traits.HidesClusterFaults {
		return traits.OwnNode
	}
	return consensus.None
}

// IsManual reports whether messages and timers wait for the visitor at the moment that is shown.
func (d *Delivery) IsManual() bool {
	return d.ws.Side().State().Manual && !d.ws.Traits().IsWatchOnly
}

// Movers returns the nodes of a side whose waiting messages and timers the visitor may move now.
func (d *Delivery) Movers(s *player.Side) consensus.NodeSet {
	switch {
	case !d.IsManual():
		return consensus.NodeSet{}
	case d.Node() != consensus.None:
		return consensus.SetOf(d.Node())
	}
	return consensus.FirstNodes(len(s.State().Nodes))
}

// move makes the move that the visitor has picked in a picture.
func (d *Delivery) move(pick view.Pick) {
	switch pick.Move {
	case view.MoveDeliver:
		d.ws.Actions.Act(scenario.Action{Kind: scenario.Deliver, Message: pick.Message})
	case view.MoveDrop:
		d.ws.Actions.DropMessage(pick.Message)
	case view.MoveFire:
		d.ws.Actions.Act(scenario.Action{Kind: scenario.Timeout, Node: pick.Node, Timer: pick.Timer})
	}
}

// CanSwitch reports whether the visitor chooses between manual and automatic delivery. In a lesson, the author does,
// and in a room, its owners.
func (d *Delivery) CanSwitch() bool {
	traits := d.ws.Traits()
	return !traits.IsPlayedByOthers && !traits.IsNarrated
}

// Toggle switches between manual and automatic delivery.
func (d *Delivery) Toggle() {
	d.ws.InTurn(func() {
		switch {
		case !d.CanSwitch():
		case d.IsManual():
			d.ws.Actions.Act(scenario.Action{Kind: scenario.Automatic})
		default:
			d.ws.IsSheetUp = false // it would cover the list of moves
			d.ws.Actions.Act(scenario.Action{Kind: scenario.Manual})
		}
	})
}

// Waiting returns the messages that wait on the focused side, the oldest first. See also [Delivery.Node].
func (d *Delivery) Waiting() []trace.Flight {
	node := d.Node()
	return slices.DeleteFunc(slices.Clone(d.ws.Side().State().Messages), func(f trace.Flight) bool {
		return !f.Held || node != consensus.None && f.To != node
	})
}

// DeliverNext delivers the selected message if it waits, and otherwise the oldest one that does.
func (d *Delivery) DeliverNext() {
	selected := d.ws.Side().Selected.Message
	d.ws.InTurn(func() {
		if waiting := d.Waiting(); len(waiting) > 0 {
			i := slices.IndexFunc(waiting, func(f trace.Flight) bool { return f.ID == selected })
			d.ws.Actions.Act(scenario.Action{Kind: scenario.Deliver, Message: waiting[max(i, 0)].ID})
		}
	})
}

// DeliverAll delivers the messages that wait now, but not the replies to them.
func (d *Delivery) DeliverAll() {
	d.ws.InTurn(func() {
		switch waiting := d.Waiting(); {
		case d.Node() != consensus.None:
			for _, f := range waiting {
				d.ws.Actions.Act(scenario.Action{Kind: scenario.Deliver, Message: f.ID})
			}
		case len(waiting) > 0:
			d.ws.Actions.Act(scenario.Action{Kind: scenario.DeliverAll})
		}
	})
}
