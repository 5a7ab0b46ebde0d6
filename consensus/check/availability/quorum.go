package availability

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// QuorumLoss describes the voters at a time when no node could reach a quorum.
type QuorumLoss struct {
	Voters, Running consensus.NodeSet
	AreTooFew       bool // otherwise enough voters were running, but could not reach each other
	Needed          int  // the size of the quorum, if that is more than a majority; otherwise 0
}

// quorumLoss is a period without a quorum.
type quorumLoss struct {
	QuorumLoss
	period
}

// observeQuorum notes whether any node can reach a quorum. A controller's appointments depend on more than a count, so an
// algorithm with those has no such cause.
func (m *Meter) observeQuorum(e *trace.Event) {
	if m.cluster.Protocol.Leadership == spec.LeaderAppointed {
		return
	}

	canDecide := func(n trace.Node) bool { return m.cluster.CanDecide(m.state, &n) }
	hasQuorum := m.usable.Len() > 0 || slices.ContainsFunc(m.state.Nodes, canDecide)
	now, last := mark{m.eventCount + 1, e.T}, len(m.quorumLosses)-1
	isOpen := last >= 0 && m.quorumLosses[last].end == mark{}

	switch {
	case hasQuorum && isOpen:
		m.quorumLosses[last].end = now
	case hasQuorum:
	case !isOpen && last >= 0 && m.quorumLosses[last].end.t == e.T: // A quorum for no time is none.
		m.quorumLosses[last].end = mark{}
	case !isOpen:
		m.quorumLosses = append(m.quorumLosses, quorumLoss{m.describeQuorumLoss(), period{begin: now}})
	case m.quorumLosses[last].begin.t == e.T: // Faults at the same time are one.
		m.quorumLosses[last].QuorumLoss = m.describeQuorumLoss()
	}
}

// describeQuorumLoss returns the voters of the latest configuration that any node knows.
func (m *Meter) describeQuorumLoss() QuorumLoss {
	latest := slices.MaxFunc(m.state.Nodes, func(a, b trace.Node) int { return int(a.MembersIndex) - int(b.MembersIndex) })
	quorums := m.cluster.Quorums(m.state, latest.Members)
	running := m.state.NodesWhere(IsRunning)

	loss := QuorumLoss{Voters: quorums.Voters(), Running: running.Intersect(quorums.Voters()), AreTooFew: !quorums.CanDecide(running)}
	if quorums.DecisionSize > quorums.Acceptors.Len()/2+1 {
		loss.Needed = quorums.DecisionSize
	}
	return loss
}

// appendQuorumLoss adds the loss of the quorum that covers at least half of an outage, if there is one.
func (m *Meter) appendQuorumLoss(list Findings, o Outage, w Window) Findings {
	for _, loss := range m.quorumLosses {
		span := loss.within(Window{To: w.To, Events: w.Events})
		if loss.begin.isKnownAfter(w.Events) && o.Duration() > 0 && 2*span.overlap(o) >= o.Duration() {
			return append(list, Finding{Kind: FoundNoQuorum, Outage: span, Quorum: loss.QuorumLoss})
		}
	}
	return list
}
