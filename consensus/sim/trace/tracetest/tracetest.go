// Package tracetest prints and checks traces for tests.
package tracetest

import (
	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Print returns one event as a line without a newline. p may be nil.
func Print(e *trace.Event, p *spec.Protocol, texts []string) string {
	printer := trace.Printer{Protocol: p, Texts: texts}
	return string(printer.Append(nil, e))
}

// CheckLinearizability checks the whole trace of a run with the setup s. text looks up its texts.
func CheckLinearizability(
	events []trace.Event, p *spec.Protocol, m consensus.MachineType, text func(uint32) string, s *scenario.Setup,
) linearizability.Verdict {
	filter := linearizability.NewFilter(p, s)
	c := linearizability.New(m)
	c.Add(linearizability.InitialHistory(s)...)

	for i := range events {
		if e, ok := filter.Next(&events[i], uint32(i), p, text); ok {
			c.Add(e)
		}
	}
	c.CheckPending()
	return c.Verdict
}
