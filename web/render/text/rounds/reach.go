package rounds

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// isQuorum reports whether some nodes are enough for a round.
func (r *round) isQuorum(nodes consensus.NodeSet) bool {
	if r.kind == Election {
		return r.voters.CanElect(nodes)
	}
	return r.voters.CanDecide(nodes)
}

// isCutOff reports whether the owner of a round is up, but cannot reach a quorum now.
func (d *reader) isCutOff(r *round) bool {
	return !d.grammar.HasInSyncSet && d.state.Node(r.owner).Up && !r.isQuorum(d.run.Cluster().Reachable(d.state, r.owner))
}

// watchReach finds the rounds that are no longer cut off. It waits for the end of a moment, because one change of the
// network can take several events.
func (d *reader) watchReach(e *trace.Event) {
	if d.mayReconnect && e.T > d.state.T {
		d.mayReconnect = false
		for _, r := range d.open {
			// A repair changes nothing for a round that the others have left behind in the meantime.
			if r.isOpen && r.isCutOff && r.isQuorum(d.run.Cluster().Reachable(d.state, r.owner).Minus(d.nodesPast(r))) {
				d.edit(r).isCutOff = false
				if d.run.Event(d.lastFault).T == d.state.T {
					r.repairedAt = d.lastFault
				}
			}
		}
	}
	switch e.Kind {
	case trace.Partition, trace.Heal, trace.Boot, trace.Wake, trace.Parameter, trace.Byzantine, trace.Members:
		d.mayReconnect = true
	}
}

// nodesPast returns the nodes that have moved on to a higher term or ballot than a round's.
func (d *reader) nodesPast(r *round) consensus.NodeSet {
	return d.state.NodesWhere(func(n *trace.Node) bool {
		if d.grammar.PreparesEachSlot {
			return n.At(r.slot).PromisedBallot > r.term
		}
		return n.Term > r.term
	})
}

// apartFrom returns the nodes that a partition separates from a node.
func (d *reader) apartFrom(n *trace.Node) consensus.NodeSet {
	return d.state.NodesWhere(func(other *trace.Node) bool { return d.state.Partitioned(n.ID, other.ID) })
}
