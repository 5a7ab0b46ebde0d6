package availability

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// contestMin is how long two nodes may still contend after an election, on the fastest network.
const contestMin = 100 * consensus.Millisecond

// depositions finds the moments at which a working leader lost its office.
type depositions struct {
	list         []mark
	excusedUntil consensus.Time // an election is still being settled, or somebody has asked for one
	lost         trace.Event    // by which a working appointed leader has lost its role; it may get it back
}

// excuse keeps a change of the leader from counting for a while.
func (d *depositions) excuse(until consensus.Time) { d.excusedUntil = max(d.excusedUntil, until) }

// contest returns how long after a node's timeout or election the leader may still change without a new cause.
func (m *Meter) contest() consensus.Duration {
	return max(contestMin, outageLatencies*m.latency)
}

// observeRole notes a deposition. before are the usable leaders before the event, and m.usable those after it.
func (m *Meter) observeRole(e *trace.Event, before consensus.NodeSet) {
	d, role := &m.depositions, m.cluster.RoleInfo(e.Role())
	last := len(d.list) - 1

	switch {
	case !m.cluster.KeepsLeader():
	case role.CollectsVotes && !role.IsLeader:
		if last >= 0 && d.list[last].t == e.T { // A Paxos leader only renews its ballot.
			d.list = d.list[:last]
		}
	case before.Len() != 1 || e.T <= d.excusedUntil || m.isStuck():
	case m.usable.Len() == 0 && m.cluster.Protocol.Leadership == spec.LeaderAppointed: // Its lease may just be renewed.
		d.lost = *e
	case m.usable.Len() == 0, m.usable.Len() > 1 && m.state.Node(e.Node).UpOrDownSince < e.T: // A node that boots as a leader replaces none.
		d.list = append(d.list, mark{m.eventCount + 1, e.T})
	}

	if role.IsLeader {
		if d.lost.Node != consensus.None && d.lost.Node != e.Node {
			d.list = append(d.list, mark{m.eventCount + 1, d.lost.T})
		}
		d.excusedUntil, d.lost = e.T+m.contest(), trace.Event{}
	}
}

// isStuck reports whether requests have waited for so long that no leader can be said to work.
func (m *Meter) isStuck() bool {
	ps := m.writes.periods
	if !ps.isOpen() {
		return false
	}
	wait := ps[len(ps)-1].within(Window{To: m.now, Events: m.eventCount})
	return wait.Ongoing && wait.Duration() > m.contest()
}

// appendDepositions adds a finding for each deposition in a window.
func (m *Meter) appendDepositions(list Findings, w Window) Findings {
	for _, k := range m.depositions.list {
		if !k.isKnownAfter(w.Events) || k.t < w.From {
			continue
		}
		i := m.leaderless.firstIn(Window{From: k.t, Events: w.Events})
		isLeaderless := i < len(m.leaderless) && m.leaderless[i].begin.t <= k.t && !m.leaderless[i].end.isKnownAfter(w.Events)
		list = append(list, Finding{Kind: FoundDeposition, From: k.t, To: k.t, Ongoing: isLeaderless, IsLong: true})
	}
	return list
}
