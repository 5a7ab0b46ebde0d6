package fuzz

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

const ms = consensus.Millisecond

// To "draw" a value means to choose it at random.
// The probabilities and times in this file are heuristics. They change how soon a bug is found, not what counts as one.

// oneIn returns true with a probability of 1/n.
func (s *Fuzzer) oneIn(n int64) bool { return s.rand.Below(n) == 0 }

// drawElement returns a random element of a list, which must not be empty.
func drawElement[T any](s *Fuzzer, list []T) T { return list[s.rand.Below(int64(len(list)))] }

// drawNode returns a random node of the setup.
func (s *Fuzzer) drawNode(run *scenario.Script) consensus.NodeID {
	return consensus.NodeID(1 + s.rand.Below(int64(run.Setup.Nodes)))
}

// seedMax is the largest seed of a run, so that people can read and type it.
const seedMax = 999_999

func (s *Fuzzer) drawSeed() uint64 { return uint64(1 + s.rand.Below(seedMax)) }

// drawLink returns two different nodes.
func (s *Fuzzer) drawLink(run *scenario.Script) (from, to consensus.NodeID) {
	from, to = s.drawNode(run), s.drawNode(run)
	if from == to {
		to = nodeAfter(run, from)
	}
	return from, to
}

// nodeAfter returns the next node. After the last node comes the first.
func nodeAfter(run *scenario.Script, id consensus.NodeID) consensus.NodeID {
	return id%consensus.NodeID(run.Setup.Nodes) + 1
}

// drawTime returns a time below a bound. All such times are equally frequent.
func (s *Fuzzer) drawTime(bound consensus.Time) consensus.Time {
	return consensus.Time(s.rand.Below(int64(bound)))
}

// drawSpan returns a length of time up to a bound. Each order of magnitude is about equally frequent.
func (s *Fuzzer) drawSpan(longest consensus.Duration) consensus.Duration {
	return consensus.Duration(s.rand.Below(int64(longest) >> s.rand.Below(8)))
}

// drawScript returns the next run to try.
func (s *Fuzzer) drawScript() (run scenario.Script) {
	sources := [][]keptRun{nil, s.novelRuns, s.nearMisses, s.nearMisses} // nil: a new run instead of a mutation
	if list := drawElement(s, sources); len(list) > 0 && !s.seeksStalls {
		run = s.mutate(drawElement(s, list))
	} else {
		run = s.drawNewScript()
	}
	if s.setup.NeedsAccurateClocks(s.protocol) {
		run.Actions = slices.DeleteFunc(run.Actions, func(a scenario.Action) bool {
			return a.Kind == scenario.SetClock || a.Kind == scenario.Timeout && a.At > 0 // At the start, there is no lease to cut short.
		})
	}
	normalizeActions(&run)
	return run
}

// RandomFaults returns a run with random faults and a client load. It keeps the options of the setup, and has no membership
// changes and no clock skew.
func RandomFaults(setup scenario.Setup, seed uint64) (scenario.Script, error) {
	s, err := newFuzzer(setup, seed)
	if err != nil {
		return scenario.Script{}, err
	}
	s.faults, s.operationKinds, s.keepsScales = faultsWithoutClockSkew, nil, true
	run := s.drawScript()
	run.Setup.Options = setup.Options
	return run, nil
}

// drawNewScript returns a run that is not a mutation of an earlier one.
func (s *Fuzzer) drawNewScript() scenario.Script {
	run := scenario.Script{Setup: s.setup, Duration: consensus.Time(1+s.rand.Below(4)) * s.durationMin}
	s.drawSetup(&run.Setup)
	if s.variesScales() && s.oneIn(3) {
		s.drawTiming(&run)
	}

	if s.oneIn(2) {
		s.addStages(&run)
	} else {
		s.addScatteredFaults(&run)
	}
	if s.variesScales() && s.oneIn(4) {
		s.addStraggler(&run)
	}

	switch {
	case s.seeksStalls:
		s.drawFaultsThenCalm(&run)
	case s.protocol.IsByzantine() && s.oneIn(3):
		s.hideDecision(&run)
	case s.protocol.Gossips && !s.protocol.IsByzantine() && s.oneIn(4): // For other algorithms, the walker finds such crashes.
		s.interruptCatchUp(&run)
	case s.setup.NeedsAccurateClocks(s.protocol) && !s.keepsScales && s.oneIn(2):
		s.deposeLeaseholder(&run)
	case s.needsClients && !s.oneIn(4):
		s.drawImpatientClients(&run.Setup)
		if s.oneIn(2) {
			s.loseResponses(&run)
		}
		s.addRequests(&run, 200*ms, consensus.None, consensus.None)
	}

	s.addByzantineNodes(&run)
	if s.protocol.Liveness.ExitTimeout != "" && !s.seeksStalls {
		s.superviseLeaders(&run)
	}
	if len(s.operationKinds) > 0 && !s.seeksStalls && !s.oneIn(3) {
		s.addOperator(&run)
		s.startNodesLate(&run)
	}
	return run
}

// drawSetup draws the seed, the numbers of nodes and clients, the load, and some parameters and options.
func (s *Fuzzer) drawSetup(setup *scenario.Setup) {
	setup.Seed = s.drawSeed()
	setup.Nodes = s.drawNodeCount()
	setup.Clients = 1 + int(s.rand.Below(4))
	setup.Parameters[scenario.Pace] = 5_000 + s.rand.Below(100_000) // 5 to 105 commands a second
	setup.Parameters[scenario.Patience] = int64(5*ms + s.drawSpan(400*ms))
	if len(s.setup.RulesOff) == 0 && s.checksRecovery() {
		// A request that is given up stays open forever. With too many of them, linearizability cannot be decided.
		setup.Parameters[scenario.Patience] += int64(30 * ms)
	}
	if s.protocol.Store == spec.StoreRegisters && s.oneIn(2) { // proposers interfere only on the same key
		setup.Parameters[scenario.Contention] = scenario.Million
	}
	for i := range variedParameters {
		if s.oneIn(3) {
			s.drawParameter(&setup.Parameters, i)
		}
	}
	s.drawOptions(setup)
}

// variesScales reports whether latencies, intervals and sizes range over orders of magnitude. They do in a search for
// unknown bugs. A run that demonstrates a known defect is easier to follow with the usual values.
func (s *Fuzzer) variesScales() bool { return s.checksRecovery() && !s.seeksStalls && !s.keepsScales }

// latencyMax is about the highest latency at which two round trips fit into the default election timeout.
const latencyMax = int64(25 * ms)

// drawTiming draws the latency and the intervals of heartbeats, gossip and retransmissions, unless they are set already.
// Engines are sensitive to the ratio, which ranges from over 100 round trips per heartbeat to 50 heartbeats per round trip.
func (s *Fuzzer) drawTiming(run *scenario.Script) {
	if p := &run.Setup.Parameters; p[scenario.Latency] == scenario.ParameterTable[scenario.Latency].Default {
		if s.oneIn(2) {
			p[scenario.Latency] = latencyMax
			p[scenario.Patience] += 2 * latencyMax
		} else {
			halvings := s.rand.Below(8)
			p[scenario.Latency] >>= halvings
			p[scenario.Jitter] >>= halvings
		}
	}
	// Halving an interval doubles its messages, so runs with short intervals are rarer and end sooner.
	halvings := s.rand.Below(1 + s.rand.Below(7))
	run.Duration = max(run.Duration>>halvings, s.durationMin)
	liveness := &s.protocol.Liveness
	for _, o := range s.protocol.Options {
		isInterval := o.Name == liveness.Heartbeat || o.Name == liveness.Retry || o.Name == liveness.CatchUp
		if isInterval && !hasOption(&run.Setup, o.Name) {
			run.Setup.Options = append(run.Setup.Options, scenario.Option{Name: o.Name, Value: max(o.Min, o.Default>>halvings)})
		}
	}
}

// addScatteredFaults chooses some kinds of faults, and adds such faults at random times.
func (s *Fuzzer) addScatteredFaults(run *scenario.Script) {
	faultMask := 1 + s.rand.Below(1<<len(s.faults)-1) // bit i: this run has faults of kind i
	for at := s.drawTime(400 * ms); at < run.Duration; at += s.drawTime(500 * ms) {
		if i := s.rand.Below(int64(len(s.faults))); faultMask>>i&1 != 0 {
			s.faults[i](s, at, run)
		}
	}
}

// superviseLeaders keeps restarting the nodes that may have exited. Otherwise a run would end with its second failover.
func (s *Fuzzer) superviseLeaders(run *scenario.Script) {
	for _, id := range s.protocol.NodesWith(spec.Leads, run.Setup.Nodes, nil).Members() {
		for at := 300 * ms; at < run.Duration; at += 50*ms + s.drawTime(400*ms) {
			run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Restart, Node: id})
		}
	}
}

// addStraggler lets a node miss much of a run, and try to lead soon after it is back. Other faults are too short to leave
// a node far behind.
func (s *Fuzzer) addStraggler(run *scenario.Script) {
	id := s.drawNode(run)
	run.Actions = append(run.Actions,
		scenario.Action{At: s.drawTime(run.Duration / 2), Kind: s.drawWayDown(), Node: id},
		scenario.Action{At: run.Duration - s.drawTime(80*ms), Kind: scenario.Restart, Node: id},
		scenario.Action{At: run.Duration, Kind: scenario.Timeout, Node: id})
}

// addRequests adds requests from the given time on. All of them use the same part of the state, so the responses reveal
// a stale read or a request that was executed twice. If readVia and writeVia are nodes, the first client sends all reads
// to one, and the second all writes to the other. If they are None, any client asks the node of its choice.
func (s *Fuzzer) addRequests(run *scenario.Script, at consensus.Time, readVia, writeVia consensus.NodeID) {
	machine, err := catalog.Machine(run.Setup.Machine)
	if err != nil {
		return
	}
	if run.Setup.Parameters[scenario.Contention] > 0 {
		machine.Info = machine.Info.Contended()
	}
	part := "" // the part of the state that the first command uses
	gapMax := int64(5*ms) << s.rand.Below(4)
	for commandNumber := uint32(0); at < run.Duration; commandNumber++ {
		client := consensus.Client(1 + int(s.rand.Below(int64(run.Setup.Clients))))
		command := string(machine.Info.AppendLoadCommand(nil, commandNumber, client, s.rand.Uint64()))
		if part == "" {
			part = machine.Info.Part(command)
		}
		via := consensus.None
		if readVia != consensus.None {
			client, via = consensus.Client(2), writeVia
			if machine.Info.IsRead(command) {
				client, via = consensus.Client(1), readVia
			}
		}
		if machine.Info.Part(command) == part {
			run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Request, Node: client, Peer: via, Text: command})
			at += consensus.Time(s.rand.Below(gapMax))
		}
	}
}

// drawImpatientClients sets up a few clients that repeat their requests soon, and switches the built-in load off.
func (s *Fuzzer) drawImpatientClients(setup *scenario.Setup) {
	setup.Clients = 2 + int(s.rand.Below(3))
	setup.Parameters[scenario.Pace] = 0
	setup.Parameters[scenario.Patience] = int64(10*ms + s.drawSpan(80*ms))
	if s.protocol.LacksSessions { // A client cannot retry a write, so it would give up before any response.
		setup.Parameters[scenario.Patience] += int64(200 * ms)
	}
	if s.oneIn(2) { // copies of requests arrive late
		setup.Parameters[scenario.Copies] = scenario.Million / 4
		setup.Parameters[scenario.Jitter] = int64(10*ms + s.drawSpan(100*ms))
		setup.Parameters[scenario.Reorder] = scenario.Million / 2
	}
}

// hideDecision replaces the faults of a run with faults that hide a decision from most nodes. Gossip is slow. The second or
// third proposer gets no messages from the proposer before it. One node cannot send to any other while the first requests
// are decided. If nodes forward all messages, a decision stays hidden only when all of this happens together.
func (s *Fuzzer) hideDecision(run *scenario.Script) {
	run.Duration = consensus.Second
	run.Setup.Clients = 2
	run.Setup.Parameters = scenario.Defaults().Parameters
	run.Setup.Parameters[scenario.Pace] = 100_000 // 100 commands a second
	run.Setup.Options = slices.Clone(s.setup.Options)
	s.slowDownGossip(&run.Setup)

	proposer := consensus.NodeID(1 + s.rand.Below(2))
	nextProposer := nodeAfter(run, proposer)
	isolated := s.drawNode(run)
	at := s.drawTime(100 * ms)
	run.Actions = []scenario.Action{{Kind: scenario.Cut, Node: proposer, Peer: nextProposer}}
	for to := consensus.NodeID(1); int(to) <= run.Setup.Nodes; to++ {
		if to != isolated {
			run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Cut, Node: isolated, Peer: to})
		}
	}
	run.Actions = append(run.Actions, scenario.Action{At: at + 20*ms, Kind: scenario.Heal, Node: proposer, Peer: nextProposer})
}

// interruptCatchUp replaces the faults of a run. A node with a slow disk misses some writes, and is then needed for a
// majority. The power fails while it catches up, and the nodes that have been helping it stay down for a while.
func (s *Fuzzer) interruptCatchUp(run *scenario.Script) {
	const diskTime = 150 * ms
	straggler := s.drawNode(run)
	rejoin := 400*ms + s.drawTime(200*ms)
	outage := rejoin + 2*diskTime + s.drawTime(2*diskTime)

	run.Setup.Options = slices.Clone(s.setup.Options) // These times suit the default timeouts.
	run.Duration = outage + consensus.Second
	run.Actions = []scenario.Action{{Kind: scenario.SetParameter, Parameter: scenario.DiskTime, Node: straggler, Value: int64(diskTime)}}

	down := func(id consensus.NodeID, from, until consensus.Time) {
		run.Actions = append(run.Actions,
			scenario.Action{At: from, Kind: scenario.Crash, Node: id}, scenario.Action{At: until, Kind: scenario.Restart, Node: id})
	}

	down(straggler, 0, rejoin)
	down(straggler, outage, outage)
	run.Actions = append(run.Actions,
		scenario.Action{At: outage, Kind: scenario.SetParameter, Parameter: scenario.DiskTime, Value: run.Setup.Parameters[scenario.DiskTime]})

	for i, id := 0, nodeAfter(run, straggler); id != straggler; i, id = i+1, nodeAfter(run, id) {
		if i < run.Setup.Nodes/2 {
			down(id, rejoin, rejoin)
			down(id, outage, run.Duration)
		} else {
			down(id, rejoin-s.drawTime(200*ms), outage)
		}
	}
}

// deposeLeaseholder replaces the faults and the load of a run. The leader's messages stop arriving, and a rival tries to
// take over, while clients read from the leader and write to the rival. A stale read needs an election, a write and a read
// within one lease, which independent faults almost never produce. Timers must not fire early under a lease, so the rival
// is paused until its election timer is overdue.
func (s *Fuzzer) deposeLeaseholder(run *scenario.Script) {
	timeout := consensus.Duration(run.Setup.OptionValue(s.protocol, s.protocol.Liveness.ElectionTimeoutMax))
	timeout = min(timeout, 2*consensus.Second) // A much longer run would exceed scenario.ActionsMax.

	leader, rival := s.drawLink(run)
	elected := timeout / 2
	silent := elected + timeout + s.drawTime(timeout)
	takeover := silent + s.drawTime(timeout>>s.rand.Below(4))

	run.Duration = takeover + timeout
	run.Setup.Clients = 2
	p := &run.Setup.Parameters
	*p = scenario.Defaults().Parameters
	p[scenario.Latency] >>= s.rand.Below(4)
	p[scenario.Jitter] = p[scenario.Latency]
	p[scenario.Patience] = int64(75 * ms)

	run.Actions = []scenario.Action{
		{Kind: scenario.Timeout, Node: leader},
		{At: elected, Kind: scenario.Cut, Node: leader, Peer: rival},
		{At: elected, Kind: scenario.Cut, Node: rival, Peer: leader},
		{At: elected + timeout/4, Kind: scenario.Pause, Node: rival, Value: int64(takeover - elected - timeout/4)},
	}

	// The nodes that have granted the lease may restart, and their last grants may arrive late.
	restarts := s.oneIn(2)
	repliesLate := s.oneIn(2)
	delay := s.drawTime(timeout)
	for _, id := range consensus.FirstNodes(run.Setup.Nodes).Minus(consensus.SetOf(leader, rival)).Members() {
		run.Actions = append(run.Actions, scenario.Action{At: silent, Kind: scenario.Cut, Node: leader, Peer: id})
		if restarts {
			run.Actions = append(run.Actions,
				scenario.Action{At: silent, Kind: scenario.Crash, Node: id}, scenario.Action{At: silent, Kind: scenario.Restart, Node: id})
		}
		if repliesLate {
			run.Actions = append(run.Actions,
				scenario.Action{At: elected, Kind: scenario.SetParameter, Parameter: scenario.Latency, Node: id, Peer: leader, Value: int64(delay)})
		}
	}

	s.addRequests(run, takeover, leader, rival)
}

// slowDownGossip sets the algorithm's catch-up interval to a second, unless the setup has a value for it.
func (s *Fuzzer) slowDownGossip(setup *scenario.Setup) {
	if name := s.protocol.Liveness.CatchUp; name != "" && !hasOption(setup, name) {
		setup.Options = append(setup.Options, scenario.Option{Name: name, Value: int64(consensus.Second)})
	}
}

func hasOption(setup *scenario.Setup, name string) bool {
	return slices.ContainsFunc(setup.Options, func(o scenario.Option) bool { return o.Name == name })
}

// loseResponses replaces the faults of a run. Again and again, no response reaches the first client for a while, so it
// repeats its request. Meanwhile all nodes restart, and only their disks record that the request was carried out.
func (s *Fuzzer) loseResponses(run *scenario.Script) {
	run.Actions = run.Actions[:0]
	// The client must not give up before there is a new leader.
	run.Setup.Parameters[scenario.Patience] = int64(100*ms) << s.rand.Below(2)
	for from := consensus.Time(300 * ms); from < run.Duration; from += 700 * ms {
		restart := from + s.drawTime(300*ms)
		for id := consensus.NodeID(1); int(id) <= run.Setup.Nodes; id++ {
			run.Actions = append(run.Actions,
				scenario.Action{At: from, Kind: scenario.Cut, Node: id, Peer: consensus.Client(1)},
				scenario.Action{At: restart, Kind: scenario.Crash, Node: id},
				scenario.Action{At: restart, Kind: scenario.Restart, Node: id})
		}
		run.Actions = append(run.Actions, scenario.Action{At: restart, Kind: scenario.Heal})
	}
}

// addStages divides a run into short stages. In each stage, another group of nodes can reach each other, and one of
// them tries to lead. So leaders change before they have finished their work.
func (s *Fuzzer) addStages(run *scenario.Script) {
	stageSpanMax := int64(20*ms) << s.rand.Below(5)
	kind := s.rand.Below(int64(len(s.faults))) // The run also has faults of this one kind.
	for at := s.drawTime(100 * ms); at < run.Duration; at += 5*ms + consensus.Time(s.rand.Below(stageSpanMax)) {
		var group []consensus.NodeID
		for n := consensus.NodeID(1); int(n) <= run.Setup.Nodes; n++ {
			if !s.oneIn(3) {
				group = append(group, n)
			}
		}
		if len(group) == 0 {
			continue
		}
		run.Actions = append(run.Actions,
			scenario.Action{At: at, Kind: scenario.Heal},
			scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(group...)}},
			scenario.Action{At: at, Kind: scenario.Timeout, Node: drawElement(s, group)})
		if s.oneIn(3) { // two nodes try at the same time
			run.Actions = append(run.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: drawElement(s, group)})
		}
		if s.oneIn(3) {
			s.faults[kind](s, at+s.drawSpan(80*ms), run)
		}
	}
}

// drawOptions gives some options a random value. It prefers small values, which reveal more bugs.
func (s *Fuzzer) drawOptions(setup *scenario.Setup) {
	p := s.protocol
	varyOthers, varyQuorums := s.oneIn(2), s.oneIn(2)
	overlapRuleOff := slices.Contains(setup.RulesOff, p.Quorum.OverlapRule)
	electionQuorum := 1 + s.rand.Below(1+s.rand.Below(int64(setup.Nodes)))

	setup.Options = slices.Clone(setup.Options)
	for _, option := range p.Options {
		isQuorumSize := option.Name == p.Quorum.ElectionOption || option.Name == p.Quorum.DecisionOption
		varies := varyOthers
		if isQuorumSize {
			varies = overlapRuleOff || varyQuorums
		}
		if !varies || s.isOptionFixed(setup, &option) {
			continue
		}

		value := option.Min + s.rand.Below(min(option.Max-option.Min, 3)+1)
		switch {
		case option.Name == p.Liveness.BlockPause: // none, or up to 240 ms, so that a run still has many blocks
			value *= int64(5*consensus.Millisecond) << s.rand.Below(5)
		case option.Unit == "ms": // from a fifth of the default to about 25 times the default
			value = max(option.Min, min(option.Default/5<<s.rand.Below(8), option.Max))
		case isQuorumSize && overlapRuleOff:
			value = 1 + s.rand.Below(int64(setup.Nodes))
		case option.Name == p.Quorum.ElectionOption:
			value = electionQuorum
		case isQuorumSize: // these quorums overlap in one node
			value = int64(setup.Nodes) + 1 - electionQuorum
		case option.Default > value && value > 0 && s.variesScales() && s.oneIn(3): // the size of a chunk, batch or window
			value = min(value<<s.rand.Below(11), option.Max)
		}
		setup.Options = append(setup.Options, scenario.Option{Name: option.Name, Value: value})
	}
}

// isOptionFixed reports whether drawOptions must leave an option as it is.
func (s *Fuzzer) isOptionFixed(setup *scenario.Setup, o *spec.OptionInfo) bool {
	// Times vary only if nodes gossip, because gossip repairs most faults before they matter, unless it is much
	// slower than the timeouts.
	timesVary := s.protocol.Gossips && !s.seeksStalls
	if o.Unit == "ms" && !timesVary {
		return true
	}
	return hasOption(setup, o.Name) || s.protocol.MaskedDuties(o.Name)&spec.Acknowledges != 0 || !s.mayDrawOption(o)
}

// variedParameters are the parameters that some runs change, each with its largest value.
var variedParameters = [...]struct {
	parameter scenario.Parameter
	maxValue  int64
}{
	{scenario.Jitter, int64(600 * ms)}, {scenario.LossRate, scenario.Million / 2}, {scenario.Copies, scenario.Million / 4},
	{scenario.Reorder, scenario.Million}, {scenario.DiskTime, int64(40 * ms)}, {scenario.TornTail, scenario.Million},
}

// drawParameter gives the parameter variedParameters[i] a random value.
func (s *Fuzzer) drawParameter(parameters *scenario.Parameters, i int) {
	varied := &variedParameters[i]
	parameters[varied.parameter] = s.rand.Below(varied.maxValue >> s.rand.Below(4))
	if varied.parameter == scenario.Reorder && s.oneIn(2) {
		parameters[varied.parameter] = varied.maxValue // Then any message can be late without delaying others.
	}
}

// mutate returns a copy of a run with another seed, or with faults that were moved, added or left out.
func (s *Fuzzer) mutate(original keptRun) scenario.Script {
	run := original.Script
	run.Actions = slices.Clone(run.Actions)
	run.Setup.IncludeAddedNodes(run.Actions) // faults can hit the nodes that are added
	if s.oneIn(2) {
		run.Setup.Seed = s.drawSeed()
	}
	if s.oneIn(3) {
		s.drawParameter(&run.Setup.Parameters, int(s.rand.Below(int64(len(variedParameters)))))
	}
	for range 1 + s.rand.Below(3) {
		s.mutateActions(&run, original.notableTimes)
	}
	run.Setup.Nodes = original.Setup.Nodes
	return run
}

// mutateActions makes one change: it adds a fault, usually near one of the given times, or deletes or moves an action.
func (s *Fuzzer) mutateActions(run *scenario.Script, times []consensus.Time) {
	i := int(s.rand.Below(int64(len(run.Actions))))
	switch {
	case len(run.Actions) == 0 || s.oneIn(3):
		at := s.drawTime(run.Duration)
		if !s.oneIn(4) {
			at = max(0, drawElement(s, times)+s.drawSpan(80*ms)-s.drawSpan(40*ms))
		}
		addFault := drawElement(s, s.faults)
		addFault(s, at, run)
	case s.oneIn(2):
		run.Actions = slices.Delete(run.Actions, i, i+1)
	default:
		run.Actions[i].At = max(0, run.Actions[i].At+s.drawTime(100*ms)-50*ms)
	}
}
