package availability

import (
	"slices"

	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Impact is what a fault has cost a cluster. The same action can have a different impact on two runs.
type Impact uint8

// The impacts.
const (
	Spared     Impact = iota // the leader can still decide; without leaders, so can every node that a client uses
	LeaderLost               // it cannot, but another node could
	QuorumLost               // no node can decide
)

// Fault describes what was done to a cluster.
type Fault struct {
	Impact       Impact
	IsFirstCrash bool // it is a crash, and nothing had failed before
}

// LastFault describes the last fault among the first events of the run. Without one, it returns the zero value.
func (m *Meter) LastFault(events int) Fault {
	if f := m.lastFailover(events); f != nil {
		return f.Fault
	}
	return Fault{}
}

// observeFault describes the fault that an event begins or continues. Call it after the state was updated.
func (m *Meter) observeFault(f *failover, e *trace.Event) {
	continuesPartition := e.Kind == trace.Partition && e.Group() > 0
	if IsFault(e) || continuesPartition {
		isCrash := e.Kind == trace.Crash || e.Kind == trace.WriteLost
		f.Fault = Fault{Impact: m.impact(), IsFirstCrash: isCrash && e.T == m.failovers[0].fault.t}
	}
}

// impact returns what the cluster lacks now.
func (m *Meter) impact() Impact {
	canDecide := func(n trace.Node) bool { return m.cluster.CanDecide(m.state, &n) }
	isStranded := func(c client) bool {
		n := m.state.Node(c.node)
		return n != nil && !canDecide(*n)
	}

	switch {
	case !m.leaderless.isOpen():
		return Spared
	case !slices.ContainsFunc(m.state.Nodes, canDecide):
		return QuorumLost
	case m.cluster.Protocol.Leadership == spec.LeaderNone && !slices.ContainsFunc(m.clients[:], isStranded):
		return Spared
	}
	return LeaderLost
}
