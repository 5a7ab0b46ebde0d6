package runner

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

// The times and the load of the runs of variants.
const (
	variantFaultAt        = 500 * consensus.Millisecond
	variantLag            = 80 * consensus.Millisecond // between two cuts: enough for a write, less than an election timeout
	variantTimeAfterFault = 6 * consensus.Second       // how long a run continues after the fault
	variantPace           = 50_000                     // thousandths of commands per second
	variantClients        = 2
)

// The positions of the algorithms in catalog.Known().Protocols.
const raftIndex, multiPaxosIndex = 0, 1

// variants are the algorithms that are compared under a partial partition.
var variants = [...]struct {
	protocolIndex  int
	enabledOptions []consensus.Purpose
}{
	{raftIndex, nil},
	{raftIndex, []consensus.Purpose{consensus.PurposePreventDisruption}},
	{raftIndex, []consensus.Purpose{consensus.PurposeCheckQuorum}},
	{raftIndex, []consensus.Purpose{consensus.PurposePreventDisruption, consensus.PurposeCheckQuorum}},
	{multiPaxosIndex, nil},
}

// tryVariants runs all variants under the partial partition that the command names.
func tryVariants(f frame.TryVariants) (frame.Frame, error) {
	answer := frame.VariantsTried{At: variantFaultAt}
	for _, v := range variants {
		protocol := catalog.Known().Protocols[v.protocolIndex]
		s := partialFaultScript(protocol.Name, f)
		var run frame.VariantRun
		for _, purpose := range v.enabledOptions {
			option := &protocol.Options[protocol.OptionIndexByPurpose(purpose)]
			s.Setup.Options = append(s.Setup.Options, scenario.Option{Name: option.Name, Value: 1})
			run.Options = append(run.Options, option.Label)
		}
		if err := measureOutage(&s, &run); err != nil {
			return nil, err
		}
		answer.Runs = append(answer.Runs, run)
	}
	return answer, nil
}

// partialFaultScript returns a script that runs an engine under a partial partition. As in the Omni-Paxos paper, the cluster
// has three nodes for the chained fault, and five for the others.
func partialFaultScript(engine string, f frame.TryVariants) scenario.Script {
	s := scenario.Script{Setup: scenario.Defaults(), Duration: variantFaultAt + variantTimeAfterFault}
	s.Setup.Engine = engine
	s.Setup.Seed = f.Seed
	s.Setup.Clients, s.Setup.Parameters[scenario.Pace] = variantClients, variantPace
	if f.Fault == scenario.Chained {
		s.Setup.Nodes = 3
	}
	const leader = 1 // times out first, and so wins the first election
	s.Actions = []scenario.Action{{At: consensus.Millisecond, Kind: scenario.Timeout, Node: leader}}
	s.Actions = append(s.Actions, f.Fault.Cuts(consensus.FirstNodes(s.Setup.Nodes), leader, variantFaultAt, variantLag)...)
	return s
}

// measureOutage runs a script. It stores in run the longest time without an answer after the fault, the number of new
// leaders, and whether the cluster still serves clients at the end.
func measureOutage(s *scenario.Script, run *frame.VariantRun) error {
	w, err := catalog.Start(*s)
	if err != nil {
		return err
	}
	w.RunUntil(variantFaultAt, noEventLimit)
	w.Drain() // discards the events before the fault
	w.RunUntil(s.Duration, noEventLimit)
	_, events := w.Drain()
	lastResponseAt := variantFaultAt
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == trace.Response:
			run.Outage = max(run.Outage, e.T-lastResponseAt)
			lastResponseAt = e.T
		case e.Kind == trace.Role && w.Protocol().Roles[e.Role()].IsLeader:
			run.LeaderChanges++
		}
	}
	run.Script = s.String()
	run.Outage = max(run.Outage, s.Duration-lastResponseAt)
	lastThirdStart := s.Duration - variantTimeAfterFault/3
	run.StillServes = lastResponseAt > lastThirdStart
	return nil
}
