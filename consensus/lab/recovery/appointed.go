package recovery

import (
	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// findReplicas is findQuorum for an appointed leader. Progress takes either the electors, an eligible replica and enough
// replicas for a write, or a leader that needs nothing from the electors.
func (m *Monitor) findReplicas() (group consensus.NodeSet, why string) {
	if m.cluster.Protocol.ElectsAppointer() {
		return m.findMonitored()
	}

	q := m.cluster.Quorums(m.state, m.members)
	running := m.state.NodesWhere(availability.IsRunning)
	sound := running.Minus(m.state.Wiped.Intersect(q.Electors)) // A replica can copy its data again.
	canAppoint := func(q spec.Quorums, s consensus.NodeSet) bool {
		return q.CanElect(s) && s.Intersect(q.Eligible).Len() > 0
	}

	group = m.findGroup(sound, func(q spec.Quorums, s consensus.NodeSet) bool {
		return canAppoint(q, s) && q.CanDecide(s)
	})
	if group.Len() > 0 {
		return group, ""
	}

	// A leader must ask the electors to stop waiting for a replica. Without them, every awaited replica has to follow it.
	for _, id := range m.leaders.Intersect(running).Members() {
		leader := m.state.Node(id)
		reachable := m.cluster.Reachable(m.state, id)
		following := m.state.NodesWhere(func(n *trace.Node) bool { return reachable.Has(n.ID) && n.Leader == id && n.Term == leader.Term })
		awaited := leader.Replicas[consensus.AwaitedReplicas]
		if q.CanDecide(leader.Replicas[consensus.InSyncReplicas]) && awaited.Minus(following).Len() == 0 {
			return awaited, ""
		}
	}

	switch {
	case !q.CanElect(running):
		why = phrase.Format("the leader and its replicas cannot change without {1}", q.Electors.Minus(running).String())
	case !q.CanElect(sound):
		why = phrase.Format("the cluster's metadata was lost with the disk of {1}", running.Minus(sound).String())
	case m.findGroup(sound, canAppoint).Len() == 0:
		why = phrase.Format("no eligible replica ({1}) is up and connected to {2}", q.Eligible.String(), q.Electors.String())
	default:
		why = phrase.Format("nothing can be committed, because a write needs {1} replicas and fewer are up and connected", q.DecisionSize)
	}
	return group, why
}

// sessionReason is timingReason for an appointed leader, whose replicas drop out if they are silent or behind for too long.
func (m *Monitor) sessionReason(group consensus.NodeSet) cause {
	d := m.delaysAmong(group)
	liveness := &m.cluster.Protocol.Liveness
	limits := []string{liveness.ElectionTimeoutMin, liveness.FailoverTimeout, liveness.ReplicaLag}
	if m.option(m.cluster.Protocol.Quorum.WaitOption) > 0 {
		limits = append(limits, liveness.WaitTimeout)
	}

	for _, name := range limits {
		if limit := consensus.Duration(m.option(name)); 0 < limit && limit < 2*d.roundTrip() {
			return cause{phrase.Format("{1}, which is too slow for {2} = {3}", d.describe(), name, rounded(limit)), m.speedUp(group, limit/2)}
		}
	}

	heartbeat := consensus.Duration(m.option(liveness.Heartbeat))
	session := consensus.Duration(m.option(liveness.ElectionTimeoutMin))
	if heartbeat > 0 && heartbeat+d.roundTrip() > session {
		why := phrase.Format("a heartbeat every {1} is too rare for {2} = {3}", rounded(heartbeat), liveness.ElectionTimeoutMin, rounded(session))
		return suspicion(why, m.setOption(liveness.Heartbeat, session/3))
	}
	return cause{}
}

// isDeposed reports whether the electors have replaced a primary. It will discard its writes when it finds out.
func (m *Monitor) isDeposed(id consensus.NodeID) bool {
	newest, backed := m.appointments.Latest()
	return newest != consensus.None && id != newest && id != backed
}

// findMonitored is findQuorum for a primary that electors watch from outside. A write takes a primary and enough replicas
// that follow it. One elector can send replicas to the primary that it knows, but only a quorum can promote another.
func (m *Monitor) findMonitored() (group consensus.NodeSet, why string) {
	q := m.cluster.Quorums(m.state, m.members)
	running := m.state.NodesWhere(availability.IsRunning)
	hasPrimary := func(q spec.Quorums, s consensus.NodeSet) bool {
		return m.anyNode(func(n *trace.Node) bool {
			keeps := s.Intersect(m.leaders).Has(n.Leader) && !m.isDeposed(n.Leader)
			promotes := q.CanElect(s) && s.Intersect(n.Replicas[consensus.EligibleReplicas]).Len() > 0
			return s.Intersect(q.Electors).Has(n.ID) && (keeps || promotes)
		})
	}

	group = m.findGroup(running, func(q spec.Quorums, s consensus.NodeSet) bool { return q.CanDecide(s) && hasPrimary(q, s) })
	if group.Len() > 0 {
		return group, ""
	}

	for _, id := range m.leaders.Intersect(running).Members() {
		reachable := m.cluster.Reachable(m.state, id).Intersect(q.Acceptors)
		following := m.state.NodesWhere(func(n *trace.Node) bool { return reachable.Has(n.ID) && n.Leader == id })
		if q.CanDecide(following) && !m.isDeposed(id) {
			return following, ""
		}
	}

	switch {
	case q.DecisionSize > 1 && (m.findGroup(running, spec.Quorums.CanDecide).Len() == 0 || m.findGroup(running, hasPrimary).Len() > 0):
		why = phrase.Format("a write needs the primary and {1} of its replicas, but fewer are up and connected", q.DecisionSize-1)
	case m.findGroup(running, spec.Quorums.CanElect).Len() == 0:
		why = phrase.Format("a failover needs {1} votes from {2}, but fewer are up and connected", q.ElectionSize, q.Electors.String())
	default:
		why = phrase.Format("no replica can be promoted: each is unreachable, has priority 0, or lost its primary too long ago")
	}
	return group, why
}
