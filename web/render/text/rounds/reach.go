package rounds

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// isQuorum reports whether some nodes are enough for a round.
func (r *record) isQuorum(nodes consensus.NodeSet) bool {
	if r.kind == Election {
		return r.voters.CanElect(nodes)
	}
	return r.voters.CanDecide(nodes)
}

// isCutOff reports whether the owner of a round is up, but cannot reach a quorum now.
func (d *reader) isCutOff(r *round) bool {
	return !d.grammar.HasInSyncSet && d.state.Node(r.owner).Up && !r.isQuorum(d.run.Cluster().Reachable(d.state, r.owner))
}

// watchReach finds the rounds that get a quorum within reach without a repair: the nodes start, or the members change.
// It waits for the end of a moment, because that can take several events. A line above a band tells of the time before
// it, so a repair leaves the line alone.
func (d *reader) watchReach(e *trace.Event) {
	if d.mayReconnect && e.T > d.state.T {
		d.mayReconnect = false
		for _, r := range d.open {
			if r.isOpen && r.first > d.lastFault {
				d.reconnect(r)
			}
		}
	}
	if e.Kind == trace.Boot || e.Kind == trace.Members {
		d.mayReconnect = true
	}
}

// watchReplies notices if a repair has come in time for the replies to a round, so that the fault has cost it nothing.
func (d *reader) watchReplies(r *round, n *trace.Node) {
	isWaiting := r != nil && r.isCutOff && r.isOpen
	if !isWaiting || r.owner != n.ID || d.followsFault(r, n) {
		return
	}
	if r.isQuorum(r.nodes.Union(r.supporters).Union(r.refusers)) {
		d.reconnect(r)
	}
}

// reconnect ends a round's lack of a quorum, if its owner can reach one now.
func (d *reader) reconnect(r *round) {
	if r.isCutOff && r.isQuorum(d.run.Cluster().Reachable(d.state, r.owner)) {
		d.edit(r).isCutOff = false
	}
}

// apartFrom returns the nodes that a partition separates from a node.
func (d *reader) apartFrom(n *trace.Node) consensus.NodeSet {
	return d.state.NodesWhere(func(other *trace.Node) bool { return d.state.Partitioned(n.ID, other.ID) })
}
