package workspace

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/app/player"
	"parley/web/render/model/view"
)

// StartLying makes the popover's node lie to the nodes that are chosen in the popover.
func (ac *Actions) StartLying(lie spec.Lie) {
	if ac.ws.Popover.Kind != PopoverLie { // a second click, before the popover has left the screen
		return
	}
	audience := ac.ws.Popover.ChosenNodes
	if lie == spec.Invent {
		audience = consensus.NodeSet{}
	}
	ac.Act(scenario.NewByzantine(ac.ws.Popover.Node, lie, audience))
}

// hasByzantineNodes reports whether a node of a side lies at the moment that is shown.
func hasByzantineNodes(s *player.Side) bool { return view.ByzantineNodes(s.State()).Len() > 0 }

// The smallest clusters that tolerate one fault.
const (
	nodesToTolerateCrash         = 3
	nodesToTolerateByzantineNode = 4
)
