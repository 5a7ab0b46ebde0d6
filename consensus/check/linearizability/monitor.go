package linearizability

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// World is the part of a sim.World that a Monitor needs.
type World interface {
	Protocol() *consensus.Protocol
	MachineType() consensus.MachineType
	Setup() *scenario.Setup
	Text(uint32) string
}

// Monitor checks the trace of a World while it runs.
type Monitor struct {
	*Checker
	filter        Filter
	protocol      *consensus.Protocol
	text          func(uint32) string
	responseTimes map[uint32]consensus.Time // by Event.Index
}

// NewMonitor returns a Monitor for a World that has just begun.
func NewMonitor(w World) *Monitor {
	m := &Monitor{Checker: New(w.MachineType()), protocol: w.Protocol(), text: w.Text, responseTimes: map[uint32]consensus.Time{}}
	m.filter = NewFilter(w.Protocol(), w.Setup())
	m.Add(InitialHistory(w.Setup())...)
	return m
}

// Observe takes the next event of the trace, which is at the given index.
func (m *Monitor) Observe(e *trace.Event, index uint32) {
	if event, ok := m.filter.Next(e, index, m.protocol, m.text); ok {
		m.Add(event)
		if e.Kind == trace.Response {
			m.responseTimes[index] = e.T
		}
	}
}

// ResponseTime returns the time of the response at an index of the trace.
func (m *Monitor) ResponseTime(index uint32) consensus.Time { return m.responseTimes[index] }

// Violation checks the responses so far. It returns the invariant that they violate, with the index and time of the first
// of the Violations. The invariant is nil if there is none, or if the algorithm does not list linearizability.
func (m *Monitor) Violation() (invariant *consensus.Invariant, index uint32, at consensus.Time) {
	m.CheckPending()
	if m.violationCount == 0 {
		return nil, 0, 0
	}
	index = m.Violations()[0].ResponseEvent
	for i := range m.protocol.Invariants {
		if invariant := &m.protocol.Invariants[i]; invariant.Kind == consensus.Linearizability {
			return invariant, index, m.responseTimes[index]
		}
	}
	return nil, index, m.responseTimes[index]
}

// Undecided checks the responses so far. If it can tell neither that they are linearizable nor that they are not, it
// returns a phrase that says why. Whoever reports that Violation found nothing must ask this too.
func (m *Monitor) Undecided() (reason string) {
	isListed := slices.ContainsFunc(m.protocol.Invariants, func(i consensus.Invariant) bool { return i.Kind == consensus.Linearizability })
	m.CheckPending()
	if m.violationCount > 0 || !isListed && len(m.protocol.Relaxations) == 0 {
		return ""
	}
	return m.UnknownReason
}
