package availability

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Restartable returns the nodes that can crash and restart in the same instant without disturbing the cluster: the leader
// stays, no data is lost, and no client that is being served has to ask again. That holds for any number of them together.
// Where in doubt, it leaves a node out.
func (c Cluster) Restartable(st *trace.State) consensus.NodeSet {
	if st.RulesOff != 0 { // a rule may be what makes a restart safe
		return consensus.NodeSet{}
	}

	idle := st.NodesWhere(func(n *trace.Node) bool { return c.isIdle(st, n) && c.resumesFromDisk(n.ID) })
	if c.Protocol.Leadership == spec.LeaderNone {
		return st.NodesWhere(func(n *trace.Node) bool { return idle.Has(n.ID) && c.CanDecide(st, n) })
	}

	// A restart resets a node's timers, which could change the outcome of an election. It also breaks the node's connections,
	// and a leader that depends on them may step down at once.
	leader := c.settledLeader(st)
	if leader == nil || c.RoleInfo(leader.Role).ChecksQuorum {
		return consensus.NodeSet{}
	}
	return idle.Intersect(c.Reachable(st, leader.ID))
}

// settledLeader returns the only usable leader. It returns nil if there is none, or if the cluster may be about to react to a fault.
func (c Cluster) settledLeader(st *trace.State) *trace.Node {
	leaders := c.UsableLeaders(st).Members()
	if len(leaders) != 1 {
		return nil
	}

	leader := st.Node(leaders[0])
	reachable := c.Reachable(st, leader.ID)
	for i := range st.Nodes {
		n := &st.Nodes[i]
		isRival := n != leader && (c.RoleInfo(n.Role).CollectsVotes || n.Term > leader.Term)
		if isRival && reachable.Has(n.ID) {
			return nil
		}

		// The state does not say when such a node has recovered.
		hasFailed := n.BootCount > 1 || !reachable.Has(n.ID)
		if hasFailed && !c.resumesFromDisk(n.ID) {
			return nil
		}
	}
	return leader
}

// isIdle reports whether a node runs, and is in the middle of nothing that a crash would cut short.
func (c Cluster) isIdle(st *trace.State, n *trace.Node) bool {
	role := c.RoleInfo(n.Role)
	isInCharge := role.IsLeader || role.CollectsVotes || role.Appoints

	// Where leaders take turns, every node counts the votes on a request, in memory.
	sharesRequests := c.Protocol.Leadership == spec.LeaderRotating
	isAsked := slices.ContainsFunc(st.Clients, func(client trace.ClientState) bool {
		return client.HasRequest && (client.AskedNode == n.ID || sharesRequests)
	})
	return IsRunning(n) && !n.Writing && !isInCharge && !isAsked
}

// resumesFromDisk reports whether a node's disk is all that it needs to carry on with its duties.
func (c Cluster) resumesFromDisk(id consensus.NodeID) bool {
	p := c.Protocol
	losesEntries := p.VolatileLog && p.HasDuty(id, spec.Stores)

	// A node that directs clients must first find out who leads.
	directsClients := p.ContactDuty() == spec.Locates && p.HasDuty(id, spec.Locates)

	// A leader stops writing to mere storage that has failed once.
	isMereStorage := p.HasDuty(id, spec.Acknowledges) && !p.HasDuty(id, spec.Leads)
	return !losesEntries && !directsClients && !isMereStorage
}
