package tendermint_test

import (
	"cmp"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/tier"
)

const (
	ms = consensus.Millisecond
	// calm is when all faults of a run but its Byzantine nodes end.
	calm = 3 * consensus.Second
	// terminates is how long the cluster may take for a decision after that, while a client waits. The timeouts of a
	// height have grown during the faults, and f proposers in a row can lie.
	terminates = 6 * consensus.Second
)

// faultyRun returns a run with all faults of the World, and with Byzantine nodes that change their lies and their audiences.
func faultyRun(seed uint64, nodes, byzantineNodes int) (scenario.Script, consensus.NodeSet) {
	r := consensus.Rand(seed)
	span := func(most consensus.Duration) consensus.Duration {
		return consensus.Duration(r.Below(int64(most) >> r.Below(5)))
	}
	node := func() consensus.NodeID { return consensus.NodeID(1 + r.Below(int64(nodes))) }
	machines := catalog.Known().Machines
	s := scenario.Script{Setup: scenario.Defaults(), Duration: calm + terminates + consensus.Second}
	s.Setup.Engine, s.Setup.Machine, s.Setup.Seed = "tendermint", machines[r.Below(int64(len(machines)))].Name, seed
	s.Setup.Nodes, s.Setup.Clients = nodes, 1+int(r.Below(4))
	s.Setup.Options = []scenario.Option{{Name: "block-size", Value: 1 + r.Below(4)}}
	d := &s.Setup.Parameters
	d[scenario.Pace], d[scenario.Patience], d[scenario.TornTail] = 5_000+r.Below(20_000), int64(100*ms+span(400*ms)), 500_000
	add := func(at consensus.Time, a scenario.Action) {
		a.At = min(at, calm)
		s.Actions = append(s.Actions, a)
	}
	for parameter, most := range []int64{scenario.Jitter: int64(200 * ms), scenario.LossRate: 400_000, scenario.Copies: 200_000, scenario.Reorder: 900_000, scenario.DiskTime: int64(30 * ms)} {
		if most > 0 && r.Below(2) == 0 {
			add(calm, scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Parameter(parameter), Value: d[parameter]})
			d[parameter] = r.Below(most)
		}
	}
	var lying, audience consensus.NodeSet
	for lying.Len() < byzantineNodes {
		lying.Add(node())
	}
	for at := consensus.Time(0); at < calm; at += span(600 * ms) {
		id, other, later := node(), node(), at+span(consensus.Second)
		switch r.Below(9) {
		case 0:
			add(at, scenario.Action{Kind: scenario.Crash, Node: id})
			add(later, scenario.Action{Kind: scenario.Restart, Node: id})
		case 1:
			add(at, scenario.Action{Kind: scenario.Timeout, Node: id, Timer: consensus.TimerID(r.Below(3))})
		case 2:
			add(at, scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(id, other)}})
			add(later, scenario.Action{Kind: scenario.Heal})
		case 3:
			add(at, scenario.Action{Kind: scenario.Cut, Node: id, Peer: id%consensus.NodeID(nodes) + 1})
		case 4:
			add(at, scenario.Action{Kind: scenario.SetClock, Node: id, Value: int64(span(consensus.Second)), Drift: int32(r.Below(100_000)) - 50_000})
		case 5:
			add(at, scenario.Action{Kind: scenario.Pause, Node: id, Value: int64(1 + min(later, calm) - at)})
		case 6:
			if lying.Has(id) { // a node without its disk is as bad as a Byzantine node
				add(at, scenario.Action{Kind: scenario.Wipe, Node: id})
			}
		default: // the Byzantine nodes agree on their next lie
			lie := spec.Lie(r.Below(int64(len(spec.LieNames))))
			audience = consensus.NodeSet{}
			for range r.Below(int64(nodes)) {
				if to := node(); !lying.Has(to) && lie != spec.Invent {
					audience.Add(to)
				}
			}
			for _, byzantineNode := range lying.Members() {
				add(at, scenario.NewByzantine(byzantineNode, lie, audience))
			}
		}
	}
	add(calm, scenario.Action{Kind: scenario.Heal})
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s, lying
}

// play runs a script, and passes each event to observe until that returns false. It returns the checker of the responses.
func play(t *testing.T, s scenario.Script, observe func(*trace.Event, *spec.Protocol) bool) *linearizability.Monitor {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	checker := linearizability.NewMonitor(w)
	for done := false; !done; {
		done = w.RunUntil(s.Duration, 4096) || w.LimitReached()
		first, events := w.Drain()
		for i := range events {
			checker.Observe(&events[i], uint32(first+i))
			if !observe(&events[i], w.Protocol()) {
				return checker
			}
		}
	}
	return checker
}

// With up to f Byzantine nodes, agreement and validity hold after every event, clients get the responses of one
// machine, and no honest node is accused. After the faults, every honest node goes on deciding.
func TestSampledRandomFaults(t *testing.T) {
	wanted := tier.Scaled(t, tier.Sample(600_000, 2_000_000), 100_000_000)
	var runs, events, lies, proofs, decisions int
	var longest consensus.Duration
	for seed := uint64(1); events < wanted; seed++ {
		nodes := []int{4, 4, 4, 5, 4, 7, 4, 6, 4, 7, 4, 10}[seed%12]
		s, byzantineNodes := faultyRun(seed, nodes, spec.ByzantineMax(nodes)-int(seed%7/6))
		fail := func(why string) { t.Fatalf("seed %d: %s\n%s", seed, why, s.String()) }
		decided := make([]consensus.Time, nodes+1) // by node: its last decision, or when a client began to wait
		waiting, enough := 0, s.Duration
		checker := play(t, s, func(e *trace.Event, p *spec.Protocol) bool {
			events++
			switch {
			case e.Kind == trace.Violation:
				fail(e.Sentence(p))
			case e.Kind == trace.Send && e.Rule != 0:
				lies++
			case e.Kind == trace.Rule && p.Rules[e.Rule-1].ID == p.Byzantine.EvidenceRule:
				if proofs++; !byzantineNodes.Has(e.Peer) {
					fail(e.Sentence(p))
				}
			case e.Kind == trace.Commit:
				decisions++
				longest = max(longest, e.T-max(decided[e.Node], calm))
				decided[e.Node] = e.T
			case e.Kind == trace.Invoke && e.Node.IsClient():
				if waiting++; waiting == 1 {
					for i := range decided {
						decided[i] = e.T
					}
				}
			case e.Kind == trace.Response, e.Kind == trace.GiveUp:
				if waiting--; e.Kind == trace.Response && e.T > calm+consensus.Second/2 && slices.Min(decided[1:]) > calm {
					enough = e.T
				}
			}
			for id := consensus.NodeID(1); int(id) <= nodes && waiting > 0 && e.T > calm+terminates; id++ {
				if !byzantineNodes.Has(id) && e.T > decided[id]+terminates {
					fail(id.String() + " decides nothing any more")
				}
			}
			return e.T <= enough
		})
		checker.CheckPending()
		if len(checker.Violations()) > 0 {
			fail("clients got answers that no single machine gives")
		}
		if checker.UnknownReason != "" {
			fail("the linearizability check ran out of budget")
		}
		runs++
	}
	t.Logf("%d runs, %d events, %d decisions, %d lies, %d proofs; the longest wait after a storm was %v", runs, events, decisions, lies, proofs, longest)
	if decisions < 20*runs || lies < runs || proofs < runs/4 {
		t.Error("that proves little")
	}
}

// With f+1 Byzantine nodes agreement can break. Then the votes of all nodes prove f+1 nodes guilty, and no honest one.
func TestSampledMoreByzantineNodesAreFoundOut(t *testing.T) {
	for _, nodes := range []int{4, 7} {
		broken, wanted := 0, tier.Scaled(t, tier.Sample(1, 3), 30)
		for seed := uint64(1); broken < wanted; seed++ {
			if seed > 300*uint64(wanted) {
				t.Fatalf("%d nodes: agreement broke only %d times", nodes, broken)
			}
			s, byzantineNodes := faultyRun(seed, nodes, spec.ByzantineMax(nodes)+1)
			s.Duration = calm
			var guilty consensus.NodeSet
			disagree := false
			play(t, s, func(e *trace.Event, p *spec.Protocol) bool {
				if e.Kind == trace.Violation && p.Invariants[e.Sub].IdentifiesByzantineNode {
					guilty.Add(e.Node)
				}
				disagree = disagree || e.Kind == trace.Violation
				return !disagree || e.Kind == trace.Violation
			})
			if disagree && guilty != byzantineNodes {
				t.Fatalf("seed %d: %v lie, and %v are proven guilty\n%s", seed, byzantineNodes, guilty, s.String())
			} else if disagree {
				broken++
			}
		}
	}
}

// Each of these runs stops without a rule, and goes on with it. The search finds such runs too, also for the valid value
// (fuzz.TestExtendedStalls).
func TestProgressNeedsItsRules(t *testing.T) {
	for rule, script := range map[string]string{
		// N1 shows its block to N2 and N3 only, and then falls silent. N4 never gets the block, and is needed from now on.
		"tendermint.gossip": "at 0s lie n1 silent to n4\nat 0s request c1 via n1: set x 1\nat 200ms lie n1 silent\nat 200ms request c1 via n2: set x 2",
		// Every proposal comes after its timeout.
		"tendermint.growing-timeouts": "latency 200ms\nat 0s request c1 via n2: set x 1\nat 0s request c1 via n2: set x 2",
	} {
		for _, off := range []string{"", "off " + rule + "\n"} {
			s, err := scenario.ParseFor("engine tendermint\nnodes 4\nclients 2\njitter 0s patience 2s\nfor 8s\n"+off+script, catalog.Known())
			if err != nil {
				t.Fatal(err)
			}
			responses := 0
			play(t, s, func(e *trace.Event, _ *spec.Protocol) bool {
				if e.Kind == trace.Response {
					responses++
				}
				return true
			})
			if (responses == 2) != (off == "") {
				t.Errorf("%s: %d of 2 requests are answered with %q", rule, responses, off)
			}
		}
	}
}

// The others decide more than futureHeightsKept heights during each round trip to N7.
func TestADistantNodeCatchesUpUnderLoad(t *testing.T) {
	s, err := scenario.ParseFor(`engine tendermint
nodes 7
clients 2
latency 1ms jitter 0s pace 200/s
for 5s
at 0s crash n7
at 0s latency n7 400ms
at 2s restart n7`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	var got, want consensus.Index
	play(t, s, func(e *trace.Event, _ *spec.Protocol) bool {
		if e.Kind == trace.Commit && e.Node == 7 {
			got = e.Index()
		} else if e.Kind == trace.Commit && e.T < s.Duration-consensus.Second {
			want = e.Index()
		}
		return true
	})
	if got < want {
		t.Errorf("N7 is at index %d, but the others were at %d a second ago", got, want)
	}
}
