package runner

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

// The times of a measurement.
const (
	earliestCrash   = consensus.Second           // when the node crashes, or later if no client has had an answer yet
	failoverTimeout = 10 * consensus.Second      // how long the meter waits for an answer, before the crash and after it
	failoverStep    = 10 * consensus.Millisecond // the time of the crash is a multiple of this
	failoverTail    = consensus.Second           // how long the resulting script continues after the answer
)

// notYet is the value of a measured time until its event has happened.
const notYet = -1

// failoverMeter measures how long clients wait after a crash. It crashes the node that answered a client last.
type failoverMeter struct {
	frame.Failover
	protocol           *consensus.Protocol
	lastServer         consensus.NodeID // the node that answered last
	leaders            consensus.NodeSet
	lastAppliedRequest [consensus.ClientsMax + 1]uint32         // by client: the number of its last applied request
	lastSentAt         [consensus.ClientsMax + 1]consensus.Time // by client: when it last sent or resent a request
	invokedAfterCrash  [consensus.ClientsMax + 1]bool           // by client
	appliedAfterCrash  [consensus.ClientsMax + 1]bool           // by client
}

// measureFailover returns the measured times, and a script that repeats the run. It takes some tens of milliseconds.
func measureFailover(f frame.MeasureFailover) (frame.Frame, error) {
	script, err := scenario.ParseFor(f.Script, catalog.Known())
	if err != nil {
		return nil, err
	}
	world, err := catalog.Start(scenario.Script{Setup: script.Setup})
	if err != nil {
		return nil, err
	}
	m := failoverMeter{
		Failover: frame.Failover{
			CrashAt: notYet, UntilElection: notYet, UntilLeader: notYet, UntilRequest: notYet, UntilResponse: notYet,
		},
		protocol: world.Protocol(),
	}
	for at := earliestCrash; at <= failoverTimeout && m.lastServer == consensus.None; at += failoverStep {
		m.runUntil(world, at)
	}
	if m.lastServer == consensus.None {
		m.Script = script.String()
		return m.Failover, nil
	}
	crash := scenario.Action{At: world.Now(), Kind: scenario.Crash, Node: m.nodeToCrash()}
	m.CrashAt = crash.At
	if err := world.Act(crash); err != nil {
		return nil, err
	}
	for at := m.CrashAt + failoverStep; at <= m.CrashAt+failoverTimeout && m.UntilResponse == notYet; at += failoverStep {
		m.runUntil(world, at)
	}
	script.Actions = []scenario.Action{crash}
	script.Duration = m.CrashAt + m.UntilResponse + failoverTail
	if m.UntilResponse == notYet {
		script.Duration = m.CrashAt + failoverTimeout
	}
	m.Script = script.String()
	return m.Failover, nil
}

// nodeToCrash returns the node that answered last. If that node does not lead and another one does, it returns the leader
// instead. That happens in algorithms in which every node answers clients.
func (m *failoverMeter) nodeToCrash() consensus.NodeID {
	if m.leaders.Len() > 0 && !m.leaders.Has(m.lastServer) {
		return m.leaders.Members()[0]
	}
	return m.lastServer
}

// runUntil runs the World up to a moment, and observes its events.
func (m *failoverMeter) runUntil(w *sim.World, until consensus.Time) {
	w.RunUntil(until, noEventLimit)
	_, events := w.Drain()
	for i := range events {
		m.observe(&events[i])
	}
}

// observe handles the next event. The measurement ends with the first answer to a request that was invoked or
// applied after the crash.
func (m *failoverMeter) observe(e *trace.Event) {
	if m.UntilResponse != notYet {
		return
	}
	sinceCrash := consensus.Duration(notYet) // negative before the crash
	if m.CrashAt != notYet {
		sinceCrash = e.T - m.CrashAt
	}
	switch e.Kind {
	case trace.Crash:
		m.leaders.Remove(e.Node)
		if sinceCrash >= 0 && m.leaders.Len() > 0 { // Another node leads already.
			m.UntilElection, m.UntilLeader = 0, 0
		}
	case trace.Role:
		m.observeRole(e, sinceCrash)
	case trace.Invoke, trace.Retry:
		if e.Node.IsClient() {
			client := e.Node - consensus.ClientFirst
			m.lastSentAt[client] = e.T
			if e.Kind == trace.Invoke && sinceCrash > 0 {
				m.invokedAfterCrash[client] = true
			}
		}
	case trace.Apply:
		client := e.Peer - consensus.ClientFirst
		if e.Peer.IsClient() && e.Seq() > m.lastAppliedRequest[client] {
			m.lastAppliedRequest[client] = e.Seq()
			m.appliedAfterCrash[client] = sinceCrash >= 0
		}
	case trace.Response:
		if sinceCrash < 0 {
			m.lastServer = e.Peer
		} else if client := e.Node - consensus.ClientFirst; m.appliedAfterCrash[client] || m.invokedAfterCrash[client] {
			m.UntilRequest = max(0, m.lastSentAt[client]-m.CrashAt)
			m.UntilResponse = sinceCrash
		}
	}
}

// observeRole tracks the leaders, and records when the first candidate and the first leader appear after the crash.
// It ignores algorithms without a leader.
func (m *failoverMeter) observeRole(e *trace.Event, sinceCrash consensus.Duration) {
	if m.protocol.Leaderless || int(e.Role()) >= len(m.protocol.Roles) {
		return
	}
	role := &m.protocol.Roles[e.Role()]
	m.leaders.Remove(e.Node)
	if role.IsLeader {
		m.leaders.Add(e.Node)
	}
	if sinceCrash >= 0 && m.UntilElection == notYet && (role.IsLeader || role.CollectsVotes) {
		m.UntilElection = sinceCrash
	}
	if sinceCrash >= 0 && m.UntilLeader == notYet && role.IsLeader {
		m.UntilLeader = sinceCrash
	}
}
