package linearizability

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// World is the part of a sim.World that a Monitor needs.
type World interface {
	Protocol() *spec.Protocol
	MachineType() consensus.MachineType
	Setup() *scenario.Setup
	Text(uint32) string
}

// Monitor checks the trace of a World while it runs.
type Monitor struct {
	*Checker
	filter        Filter
	protocol      *spec.Protocol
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
