package recovery

import (
	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/check/availability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

const (
	// idleTimeoutMax bounds the timeouts of a failover while nobody is waiting for them. A real system's are minutes.
	idleTimeoutMax = 3 * consensus.Second
	// roundTripsPerTimeout leaves room for the client's round trip and two phases.
	roundTripsPerTimeout = 4
	// A response makes up for failuresPerResponse requests that clients gave up, of the last failuresMax. Even a livelock
	// lets a stray request through.
	failuresPerResponse = 20
	failuresMax         = 100
)

// Monitor remembers what a probe needs to know about a run: its faults, settings and timers.
type Monitor struct {
	// FixedTimeout replaces the longest timer in WaitUnit if it is not 0. Set it for an engine whose timers cannot be trusted.
	FixedTimeout consensus.Duration
	// CalmAt is when the last disturbance ended, along with the messages and writes that it may have delayed.
	CalmAt consensus.Time

	world   *sim.World
	cluster availability.Cluster
	state   *trace.State // has only the disturbances, and what nodes know about appointments

	wasForced    bool                 // an operator has done something unsafe
	liars        consensus.NodeSet    // the nodes that have been Byzantine while they were up
	members      consensus.Membership // the latest committed configuration
	membersIndex consensus.Index
	lastIndex    consensus.Index // the highest index in any log
	leaders      consensus.NodeSet
	reportsRoles bool
	appointments check.Appointments

	busyUntil    consensus.Time // when all messages so far will have arrived, and all writes will be durable
	longestTimer consensus.Duration
	wasDisputed  bool               // a probe has had to wait for a failover, so its timeout must not shrink afterward
	roundTrip    consensus.Duration // cached until the next disturbance; 0 if it is not known

	violation trace.Event // the first one of an invariant that the algorithm guarantees

	wasAsked              bool
	isWaiting             bool           // a request was sent after the last response
	failures              int            // abandoned requests that no response has made up for
	respondedAt, gaveUpAt consensus.Time // the last time for any client
}

// NewMonitor returns a Monitor for a World that has just begun.
func NewMonitor(w *sim.World) *Monitor {
	m := &Monitor{world: w, cluster: availability.Cluster{Protocol: w.Protocol(), Setup: w.Setup()}}
	m.state = m.cluster.NewState()
	m.members.Voters = m.state.InitialNodes
	return m
}

// Observe takes the next event of the run.
func (m *Monitor) Observe(e *trace.Event) {
	p := m.cluster.Protocol
	switch e.Kind {
	case trace.Send:
		if e.Arrival() > m.busyUntil && !m.isDown(e.Peer) {
			m.busyUntil = e.Arrival()
		}
	case trace.Write:
		m.busyUntil = max(m.busyUntil, e.DurableAt())
	case trace.Entry:
		m.lastIndex = max(m.lastIndex, e.Index())
	case trace.Commit:
		if n := m.state.Node(e.Node); m.membersIndex < n.MembersIndex && n.MembersIndex <= e.Index() {
			m.members, m.membersIndex = n.Members, n.MembersIndex
		}
	case trace.TimerSet:
		if e.Timeout() > m.longestTimer && int(e.Timer()) < len(p.Timers) && !p.Timers[e.Timer()].IsChore {
			m.longestTimer = e.Timeout()
		}
	case trace.Role:
		m.reportsRoles = true
		m.leaders.Remove(e.Node)
		if m.cluster.RoleInfo(e.Role()).IsLeader {
			m.leaders.Add(e.Node)
		}
	case trace.Replicas, trace.Leader, trace.Term:
		if m.isAppointed() { // These are the algorithm's own doing, so they are no disturbance.
			m.state.Apply(e)
			m.appointments.Observe(e, p)
		}
	case trace.Invoke:
		m.wasAsked, m.isWaiting = true, true
	case trace.Response:
		if e.Peer.IsNode() {
			m.respondedAt, m.isWaiting = e.T, false
			m.failures = max(m.failures-failuresPerResponse, 0)
		}
	case trace.GiveUp:
		m.gaveUpAt, m.failures = e.T, min(m.failures+1, failuresMax)
	case trace.Violation:
		if m.violation.Kind != trace.Violation && !p.Invariants[e.Invariant()].NotGuaranteed {
			m.violation = *e
		}
	case trace.TimerFire:
		if e.ID != 0 { // an action has fired the timer
			m.disturb(e)
		}
	case trace.Loss:
		if availability.IsFault(e) {
			m.disturb(e)
		}
	case trace.Crash:
		m.leaders.Remove(e.Node)
		if !e.IsTrap() { // An engine's own panic is no excuse.
			m.disturb(e)
		}
	case trace.Delay:
		m.busyUntil = max(m.busyUntil, e.Arrival())
		m.disturb(e)
	case trace.Operate:
		m.wasForced = m.wasForced || p.Operations[e.Operation()].Unsafe
		m.disturb(e)
	case trace.Clock, trace.Parameter, trace.Cut, trace.Heal, trace.Byzantine, trace.Wipe:
		if m.isDown(e.Node) || m.isDown(e.Peer) {
			m.state.Apply(e) // It matters only after a restart.
		} else {
			m.disturb(e)
		}
	case trace.Boot, trace.Pause, trace.Wake, trace.Added, trace.Removed, trace.Partition, trace.Lie, trace.Option,
		trace.Switch, trace.Members, trace.Manual, trace.Automatic, trace.Signal:
		m.disturb(e)
	}
}

func (m *Monitor) isDown(id consensus.NodeID) bool {
	n := m.state.Node(id)
	return n != nil && !n.Up
}

func (m *Monitor) disturb(e *trace.Event) {
	m.state.Apply(e)
	if n := m.state.Node(e.Node); n != nil && (n.Up && n.Lies != nil || e.Kind == trace.Lie) {
		m.liars.Add(n.ID)
	}
	m.CalmAt, m.roundTrip = max(e.T, m.busyUntil), 0
	if m.state.NodesWhere((*trace.Node).IsShuttingDown).Len() > 0 { // The halt is still to come.
		m.CalmAt += m.cluster.Protocol.StopLimitWith(func(i int) int64 { return m.cluster.Option(m.state, i) })
	}
}

// forgetDamage makes the Monitor take the nodes that were wiped, or that lied earlier, for sound.
func (m *Monitor) forgetDamage() {
	m.state = m.state.Clone()
	m.state.Wiped = consensus.NodeSet{}
	m.liars = m.liars.Intersect(m.state.NodesWhere(func(n *trace.Node) bool { return n.Lies != nil }))
}

// WaitUnit returns the unit in which a probe waits: the longest timer that a node has set, chores aside, but at least 300 ms,
// any failover timeout, and four round trips between the nodes that are up. See also idleTimeoutMax. It errs on the long side, so
// that no slow recovery is called a stall, whereas the meter's timeout is one that a failover really waits for.
func (m *Monitor) WaitUnit() consensus.Duration {
	if m.roundTrip == 0 {
		up := m.state.NodesWhere(func(n *trace.Node) bool { return n.Up })
		toClient := m.cluster.Parameter(m.state, scenario.Latency, consensus.None, consensus.None)
		m.roundTrip = max(m.delaysAmong(up).roundTrip(), 2*consensus.Duration(toClient), sim.TransitTimeMin)
	}
	timer := m.FixedTimeout
	if timer == 0 {
		timer = max(availability.TimeoutMin, m.longestTimer, consensus.Duration(m.option(m.cluster.Protocol.Liveness.FailoverTimeout)))
		if timer > idleTimeoutMax && !m.wasDisputed && m.hasUndisputedLeader() {
			liveness := &m.cluster.Protocol.Liveness
			timer = min(timer, max(idleTimeoutMax, consensus.Duration(max(m.option(liveness.WaitTimeout), m.option(liveness.ReplicaLag)))))
		}
	}
	return max(timer, roundTripsPerTimeout*m.roundTrip)
}

// hasUndisputedLeader reports whether electors that watch the leader from outside have nothing to do: it reaches a quorum
// of them, and every node that it reaches follows it.
func (m *Monitor) hasUndisputedLeader() bool {
	if !m.cluster.Protocol.ElectsAppointer() {
		return false
	}

	q := m.cluster.Quorums(m.state, m.members)
	running := m.state.NodesWhere(availability.IsRunning)
	for _, id := range m.leaders.Intersect(running).Members() {
		reachable := m.cluster.Reachable(m.state, id).Intersect(running)
		if q.CanElect(reachable) && !m.anyNode(func(n *trace.Node) bool { return reachable.Has(n.ID) && n.Leader != id }) {
			return true
		}
	}
	return false
}

// Latency returns the present latency of a link, or the common one if both nodes are None.
func (m *Monitor) Latency(from, to consensus.NodeID) consensus.Duration {
	return consensus.Duration(m.cluster.Parameter(m.state, scenario.Latency, from, to))
}

// ReactionTime returns how long after CalmAt a leader may still serve as if nothing had happened.
func (m *Monitor) ReactionTime() consensus.Duration {
	if p := m.cluster.Protocol; m.option(p.Quorum.MinReplicasOption) > 0 { // A leader counts a lost replica for a while.
		return m.WaitUnit() + consensus.Duration(m.option(p.Liveness.ReplicaLag))
	}
	return m.WaitUnit()
}

// HasLoad reports whether the built-in load is on.
func (m *Monitor) HasLoad() bool {
	return m.cluster.Parameter(m.state, scenario.Pace, consensus.None, consensus.None) > 0
}

// Leaders returns the nodes that consider themselves the leader. It is empty if the algorithm keeps no leader.
func (m *Monitor) Leaders() consensus.NodeSet {
	if !m.needsLeader() {
		return consensus.NodeSet{}
	}
	return m.leaders
}

// IsServing reports whether one of the script's clients got a response more than a timeout after the last disturbance.
// Earlier responses may come from a leader that is about to be deposed.
func (m *Monitor) IsServing() bool { return m.respondedAt > m.CalmAt+m.WaitUnit() }

// QuorumRemains reports whether the nodes that have not been removed are a quorum, in the committed configuration and in
// any newer one that a node has.
func (m *Monitor) QuorumRemains() bool {
	remaining := m.state.NodesWhere(func(n *trace.Node) bool { return !m.state.Removed.Has(n.ID) })
	suffice := func(members consensus.Membership) bool {
		return canElectAndDecide(m.cluster.Quorums(m.state, members), remaining)
	}
	return suffice(m.members) && !m.anyNode(func(n *trace.Node) bool { return n.MembersIndex > m.membersIndex && !suffice(n.Members) })
}

// needsLeader reports whether the algorithm keeps a leader even while it is idle.
func (m *Monitor) needsLeader() bool {
	return m.cluster.Protocol.Leadership == spec.LeaderElected || m.isAppointed()
}

func (m *Monitor) isAppointed() bool {
	return m.cluster.Protocol.Leadership == spec.LeaderAppointed
}

// delays are the parts of the slowest round trip within a group of nodes.
type delays struct{ network, disk, cpu consensus.Duration }

func (d delays) roundTrip() consensus.Duration { return d.network + d.disk + d.cpu }

func (m *Monitor) delaysAmong(nodes consensus.NodeSet) delays {
	oneWay := m.worst(scenario.Latency, nodes) + m.worst(scenario.Jitter, nodes)
	// Reordered messages are late, which matters in proportion to their share.
	oneWay += oneWay * sim.ReorderDelayFactor * m.worst(scenario.Reorder, nodes) / scenario.Million
	return delays{
		network: 2 * consensus.Duration(oneWay),
		disk:    2 * consensus.Duration(m.worst(scenario.DiskTime, nodes)),
		cpu:     2 * consensus.Duration(m.worst(scenario.Processor, nodes)*int64(nodes.Len())),
	}
}

// worst returns the highest value that a parameter has at some nodes, or on the links between them.
func (m *Monitor) worst(p scenario.Parameter, nodes consensus.NodeSet) (value int64) {
	ids := nodes.Members()
	for _, from := range ids {
		if p.Info().Scope == scenario.PerNode {
			value = max(value, m.cluster.Parameter(m.state, p, from, consensus.None))
			continue
		}
		for _, to := range ids {
			if to != from {
				value = max(value, m.cluster.Parameter(m.state, p, from, to))
			}
		}
	}
	return value
}
