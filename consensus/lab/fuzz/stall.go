package fuzz

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// recoveryTimeMax is how long a run may continue after its faults. Most end much sooner; see calmTimeouts.
const recoveryTimeMax = 600 * consensus.Second

// checksRecovery reports whether a stall counts as a finding. It does not if the fuzzer is meant to show how a rule that
// is off, a lie or a wipe breaks an invariant.
func (s *Fuzzer) checksRecovery() bool {
	return s.seeksStalls || len(s.setup.RulesOff) == 0 && s.byzantineNodes.Count == 0 && !s.wipesDisks
}

// withCalm returns the run followed by a period without new faults, in which the network is fast enough and clients
// keep asking. In half of the runs some damage remains: nodes stay down, or the network stays divided.
func (s *Fuzzer) withCalm(run scenario.Script) scenario.Script {
	end := run.Duration
	run.Actions = slices.DeleteFunc(slices.Clone(run.Actions), func(a scenario.Action) bool { return a.At > end })

	// The repairs and the remaining damage must also cover the nodes that the run adds.
	grown := run
	grown.Setup.IncludeAddedNodes(run.Actions)
	add := func(a scenario.Action) {
		a.At = end
		run.Actions = append(run.Actions, a)
	}

	run.Actions = append(run.Actions, repairs(grown.Setup.Nodes, end)...)
	latency := min(run.Setup.Parameters[scenario.Latency], latencyMax)
	jitter := min(latency, scenario.ParameterTable[scenario.Jitter].Default)
	add(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Latency, Value: latency})
	add(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Jitter, Value: jitter})
	for _, p := range [...]scenario.Parameter{scenario.LossRate, scenario.Reorder, scenario.DiskTime, scenario.Patience} {
		add(scenario.Action{Kind: scenario.SetParameter, Parameter: p, Value: scenario.ParameterTable[p].Default})
	}
	add(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Pace, Value: 20_000}) // 20 commands a second

	var victims consensus.NodeSet
	for range 1 + s.rand.Below(int64(grown.Setup.Nodes+1)/2) {
		victims.Add(s.drawNode(&grown))
	}
	switch s.rand.Below(6) {
	case 0:
		add(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{victims}})
	case 1:
		for _, id := range victims.Members() {
			add(scenario.Action{Kind: s.drawWayDown(), Node: id})
		}
	case 2:
		for _, id := range victims.Members() {
			for _, other := range consensus.FirstNodes(grown.Setup.Nodes).Members() {
				if s.oneIn(2) {
					add(scenario.Action{Kind: scenario.Cut, Node: id, Peer: other})
				}
				if s.oneIn(2) {
					add(scenario.Action{Kind: scenario.Cut, Node: other, Peer: id})
				}
			}
		}
	}

	run.Duration = end + recoveryTimeMax
	normalizeActions(&run)
	return run
}

// repairs returns the actions that heal the network and restart all nodes that are down.
func repairs(nodeCount int, at consensus.Time) []scenario.Action {
	actions := []scenario.Action{{At: at, Kind: scenario.Heal}}
	for _, id := range consensus.FirstNodes(nodeCount).Members() {
		actions = append(actions, scenario.Action{At: at, Kind: scenario.Restart, Node: id})
	}
	return actions
}

// drawFaultsThenCalm replaces the faults and the load of a run in a stall campaign. The new faults begin in the first
// second, and all of them end.
func (s *Fuzzer) drawFaultsThenCalm(run *scenario.Script) {
	faultsEnd := s.drawTime(consensus.Second)
	run.Actions = run.Actions[:0]
	run.Setup.Parameters = scenario.Defaults().Parameters // On a slow or lossy network, progress is not promised.
	if !s.oneIn(4) {
		s.addFaultsBefore(run, faultsEnd)
	}
	if s.protocol.ChangesMembers() && s.oneIn(2) {
		s.removeMinority(run, faultsEnd)
	}
	faultsEnd = max(faultsEnd, endOfActions(run.Actions))
	run.Actions = append(run.Actions, scenario.Action{At: faultsEnd, Kind: scenario.Heal})
	if s.oneIn(2) { // lose messages from the start of the run until faultsEnd
		loss := scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.LossRate, Value: scenario.Million / 2 >> s.rand.Below(3)}
		run.Actions = append(run.Actions, loss, scenario.Action{At: faultsEnd, Kind: scenario.SetParameter, Parameter: scenario.LossRate})
	}
	run.Duration = faultsEnd + recoveryTimeMax
	s.drawStallSetup(&run.Setup)
}

// addFaultsBefore chooses some kinds of faults, and adds such faults at random times before end.
func (s *Fuzzer) addFaultsBefore(run *scenario.Script, end consensus.Time) {
	kindCount := int64(len(faultsWithoutClockSkew))
	faultMask := 1 + s.rand.Below(1<<kindCount-1) // bit i: this run has faults of kind i
	for at := consensus.Time(0); at < end; at += consensus.Time(1 + s.rand.Below(int64(200*ms))) {
		if i := s.rand.Below(kindCount); faultMask>>i&1 != 0 {
			faultsWithoutClockSkew[i](s, at, run)
		}
	}
}

// endOfActions returns when all actions have happened and all pauses are over.
func endOfActions(actions []scenario.Action) (end consensus.Time) {
	for _, a := range actions {
		end = max(end, a.At)
		if a.Kind == scenario.Pause {
			end = max(end, a.At+consensus.Time(a.Value))
		}
	}
	return end
}

// drawStallSetup draws a load and timeouts with which a cluster may stall.
func (s *Fuzzer) drawStallSetup(setup *scenario.Setup) {
	// The load is 20 to 160 commands a second.
	setup.Parameters[scenario.Pace] = 20_000 << s.rand.Below(4)
	if s.oneIn(2) { // without jitter, competing nodes keep acting at the same time
		setup.Parameters[scenario.Jitter] = 0
	}
	setup.Clients = 1 + int(s.rand.Below(6))
	for _, o := range s.protocol.Options { // the first timeouts of a round may be too short for the network
		isRoundTimeout := o.Name == s.protocol.Liveness.ProposeTimeout || o.Name == s.protocol.Liveness.VoteTimeout
		if isRoundTimeout && !hasOption(setup, o.Name) && s.oneIn(2) {
			setup.Options = append(setup.Options, scenario.Option{Name: o.Name, Value: o.Min})
		}
	}
}

// removeMinority removes up to a minority of the nodes permanently. It does so in the middle of an election, which leaves
// the remaining nodes in different states. Only algorithms whose members can change get this fault, because the quorums
// of other algorithms may need more than a majority.
func (s *Fuzzer) removeMinority(run *scenario.Script, at consensus.Time) {
	run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: s.drawNode(run)})
	for range (run.Setup.Nodes - 1) / 2 {
		run.Actions = append(run.Actions,
			scenario.Action{At: at + s.drawTime(80*ms), Kind: scenario.Remove, Node: s.drawNode(run)})
	}
}
