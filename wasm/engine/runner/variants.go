package runner

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// The times and the load of the runs of variants.
const (
	variantFault = 500 * consensus.Millisecond
	variantLag   = 80 * consensus.Millisecond // enough for a write, and too short for an election timeout
	variantSpan  = 6 * consensus.Second       // after the fault
	variantPace  = 50_000                     // thousandths of commands per second
)

// variants are the algorithms that are compared under a partial partition. It has the place of each algorithm in the registry,
// and the purposes of the options that are on.
var variants = [...]struct {
	algorithm int
	on        []consensus.Purpose
}{
	{0, nil},
	{0, []consensus.Purpose{consensus.CuresDisruption}},
	{0, []consensus.Purpose{consensus.CuresStuckLeader}},
	{0, []consensus.Purpose{consensus.CuresDisruption, consensus.CuresStuckLeader}},
	{1, nil},
}

// tryVariants runs all variants under a fault. N1 times out first, so that it leads in each of them. As in the paper,
// the chained cluster has three nodes, and the others have five.
func tryVariants(f frame.TryVariants) (frame.Frame, error) {
	answer := frame.VariantsTried{At: variantFault}
	for _, v := range variants {
		protocol := registry.Known().Protocols[v.algorithm]
		s := scenario.Script{Setup: scenario.Defaults(), For: variantFault + variantSpan}
		s.Setup.Engine, s.Setup.Seed, s.Setup.Clients, s.Setup.Dials[scenario.Pace] = protocol.Name, f.Seed, 2, variantPace
		if f.Fault == scenario.Chained {
			s.Setup.Nodes = 3
		}
		var run frame.VariantRun
		for _, purpose := range v.on {
			option := &protocol.Options[protocol.OptionFor(purpose)]
			s.Setup.Options, run.Options = append(s.Setup.Options, scenario.Option{Name: option.Name, Value: 1}), append(run.Options, option.Label)
		}
		s.Actions = []scenario.Action{{At: consensus.Millisecond, Kind: scenario.Timeout, Node: 1}}
		s.Actions = append(s.Actions, f.Fault.Cuts(consensus.FirstNodes(s.Setup.Nodes), 1, variantFault, variantLag)...)
		if err := measure(&s, &run); err != nil {
			return nil, err
		}
		answer.Runs = append(answer.Runs, run)
	}
	return answer, nil
}

// measure runs a script, and notes what clients see after the fault.
func measure(s *scenario.Script, run *frame.VariantRun) error {
	w, err := registry.Start(*s)
	if err != nil {
		return err
	}
	w.RunUntil(variantFault, 0)
	w.Drain()
	w.RunUntil(s.For, 0)
	_, events := w.Drain()
	lastAnswer := variantFault
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == trace.Answer:
			run.Outage, lastAnswer = max(run.Outage, e.T-lastAnswer), e.T
		case e.Kind == trace.Role && w.Protocol().Roles[e.Sub].Leads:
			run.Leaders++
		}
	}
	run.Script, run.Outage = s.String(), max(run.Outage, s.For-lastAnswer)
	run.Serves = lastAnswer > s.For-variantSpan/3 // A client got an answer in the last third.
	return nil
}
