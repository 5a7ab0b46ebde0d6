package page

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/view"
)

// OpenLiePopover opens the popover in which the visitor chooses how a node lies.
func (p *Page) OpenLiePopover(id consensus.NodeID) {
	p.Popover = Popover{Kind: PopoverLie, X: noPosition, Y: noPosition, Node: id}
}

// StartLying makes the popover's node lie to the nodes that are chosen in the popover.
func (p *Page) StartLying(lie consensus.Lie) {
	if p.Popover.Kind != PopoverLie { // a second click, before the popover has left the screen
		return
	}
	audience := p.Popover.ChosenNodes
	if lie == consensus.Invent {
		audience = consensus.NodeSet{}
	}
	p.Act(scenario.NewByzantine(p.Popover.Node, lie, audience))
}

// hasByzantineNodes reports whether a node of a side lies at the moment that is shown.
func hasByzantineNodes(s *player.Side) bool { return view.ByzantineNodes(s.State()).Len() > 0 }

// The smallest clusters that tolerate one fault.
const (
	nodesToTolerateCrash         = 3
	nodesToTolerateByzantineNode = 4
)

// defaultNodes returns the size of a new cluster.
func (p *Page) defaultNodes(algorithm string) int {
	if algorithm == p.Player.ByzantineAlgorithm {
		return nodesToTolerateByzantineNode
	}
	return scenario.Defaults().Nodes
}

// scriptForComparison converts the script of a side for another algorithm. If only one of the two algorithms tolerates
// Byzantine nodes, the new cluster gets the size with which it tolerates as many faults: 3f+1 nodes against 2f+1.
func (p *Page) scriptForComparison(s *player.Side, algorithm string) string {
	script, nodes := player.WithAlgorithm(s.Script, algorithm), s.Run.Setup.Nodes
	switch tolerant := algorithm == p.Player.ByzantineAlgorithm; {
	case tolerant == s.Run.Protocol.IsByzantine() || nodes < nodesToTolerateCrash:
		return script
	case tolerant:
		faults := (nodes - 1) / 2
		return player.WithNodes(script, 3*faults+1)
	}
	return player.WithNodes(script, max(nodesToTolerateCrash, 2*consensus.ByzantineMax(nodes)+1))
}
