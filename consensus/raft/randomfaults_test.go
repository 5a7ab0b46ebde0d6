package raft_test

import (
	"cmp"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

const ms = consensus.Millisecond

// faultyRun draws the faults of a run.
type faultyRun struct {
	scenario.Script
	rand  consensus.Rand
	calm  consensus.Time // all faults have ended then
	unit  consensus.Duration
	nodes int // with the nodes that were added so far

	exactClocks bool // leases need them
}

// newFaultyRun returns a run with one to nine servers, three busy clients and a bad network. unit is the shortest
// election timeout.
func newFaultyRun(seed uint64, unit consensus.Duration) *faultyRun {
	s := &faultyRun{Script: scenario.Script{Setup: scenario.Defaults()}, rand: consensus.Rand(seed), unit: unit, calm: 12 * unit}
	s.nodes = 1 + int(s.rand.Below(9))
	s.Setup.Seed, s.Setup.Nodes, s.Setup.Clients = s.rand.Uint64(), s.nodes, 3
	d := &s.Setup.Parameters
	d[scenario.Latency], d[scenario.Jitter], d[scenario.DiskTime] = s.upTo(unit/15), s.upTo(unit/2), s.upTo(unit/8)
	d[scenario.LossRate], d[scenario.Copies] = s.upTo(scenario.Million/4), s.upTo(scenario.Million/4)
	d[scenario.Reorder], d[scenario.TornTail] = s.upTo(scenario.Million), s.upTo(scenario.Million)
	d[scenario.Patience], d[scenario.Pace] = int64(unit/3)+s.upTo(unit), (4000+s.upTo(10_000))*int64(consensus.Second)/int64(unit)
	return s
}

// upTo returns a number below a bound; small ones are more likely.
func (s *faultyRun) upTo(most consensus.Duration) int64 {
	return s.rand.Below(int64(most)) >> s.rand.Below(4)
}

func (s *faultyRun) node() consensus.NodeID {
	return consensus.NodeID(1 + s.rand.Below(int64(s.nodes)))
}

// drawOption returns a value for an option that keeps all guarantees, and false for an option that stays as it is.
func (s *faultyRun) drawOption(o *spec.OptionInfo) (scenario.Option, bool) {
	value := o.Min + s.rand.Below(min(o.Max-o.Min, 5)+1)
	return scenario.Option{Name: o.Name, Value: value}, o.Unit != "ms" && o.Name != "lease-drift" && (o.BreaksInvariant == "" || o.AssumesBoundedClockDrift && s.exactClocks)
}

// addFaults adds faults of all kinds but wiped disks, and requests of an operator, until the calm begins.
func (s *faultyRun) addFaults(changesOptions bool) {
	p := raft.Algorithm().Protocol
	for at := consensus.Time(0); at < s.calm; at += consensus.Time(1 + s.upTo(s.unit)) {
		add := func(a scenario.Action) { a.At = at; s.Actions = append(s.Actions, a) }
		end := min(at+1+consensus.Time(s.upTo(4*s.unit)), s.calm)
		undo := func(a scenario.Action) { a.At = end; s.Actions = append(s.Actions, a) }
		switch id, other := s.node(), s.node(); s.rand.Below(14) {
		case 0:
			add(scenario.Action{Kind: scenario.Crash, Node: id})
			undo(scenario.Action{Kind: scenario.Restart, Node: id})
		case 1:
			add(scenario.Action{Kind: scenario.Pause, Node: id, Value: int64(end - at)})
		case 2:
			if other != id {
				add(scenario.Action{Kind: scenario.Cut, Node: id, Peer: other})
			}
		case 3:
			add(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(id, other)}})
			undo(scenario.Action{Kind: scenario.Heal})
		case 4:
			if !s.exactClocks {
				add(scenario.Action{Kind: scenario.Timeout, Node: id})
				add(scenario.Action{Kind: scenario.SetClock, Node: other, Value: s.upTo(s.unit), Drift: int32(s.rand.Below(100_000)) - 50_000})
			}
		case 5:
			if s.nodes < scenario.GrownNodesMax {
				s.nodes++
				add(scenario.Action{Kind: scenario.Add, Node: consensus.NodeID(s.nodes)})
			}
		case 6:
			if o, ok := s.drawOption(&p.Options[s.rand.Below(int64(len(p.Options)))]); ok && changesOptions {
				add(scenario.Action{Kind: scenario.SetOption, Text: o.Name, Value: o.Value})
			}
		case 7:
			add(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.DiskTime, Node: id, Value: int64(end - at)})
			undo(scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.DiskTime, Node: id})
		default:
			add(s.drawOperations(p))
		}
	}
	s.Actions = append(s.Actions, scenario.Action{At: s.calm, Kind: scenario.Heal})
	for _, parameter := range []scenario.Parameter{scenario.Jitter, scenario.LossRate, scenario.Copies, scenario.Reorder, scenario.DiskTime} {
		s.Actions = append(s.Actions, scenario.Action{At: s.calm, Kind: scenario.SetParameter, Parameter: parameter})
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
}

// drawOperations returns one or two operations. Many of them make no sense, and are refused.
func (s *faultyRun) drawOperations(p *spec.Protocol) scenario.Action {
	var operations []consensus.Operation
	for n := 1 + int(s.rand.Below(3)/2); len(operations) < n; {
		o := consensus.Operation{Kind: uint8(s.rand.Below(int64(len(p.Operations))))}
		info := &p.Operations[o.Kind]
		if len(info.AppliesTo) > 0 {
			o.Node = s.node()
		}
		if !info.Unsafe {
			operations = append(operations, o)
		}
	}
	return scenario.NewOperate(p, operations...)
}

// run plays the faulty run. It fails the test if an invariant breaks or the clients' history is not linearizable.
func (s *faultyRun) run(t *testing.T, observe func(*trace.Event)) {
	t.Helper()
	w := world(t, s.Script)
	var clients oracle.History
	for there := false; !there && !w.LimitReached(); {
		there = w.RunUntil(s.Duration, 10_000)
		_, events := w.Drain()
		for i := range events {
			e := &events[i]
			clients.Observe(e, w)
			observe(e)
			if e.Kind == trace.Violation {
				t.Fatalf("%s\nThe script:\n%s", tracetest.Print(e, w.Protocol(), nil), s.String())
			}
		}
	}
	if v := oracle.Check(clients.Ops(), oracle.ModelOf(kv.Type())); v.Outcome != oracle.Linearizable {
		t.Fatalf("the history of %q is not known to be linearizable (%s)\nThe script:\n%s", v.Key, v.Outcome, s.String())
	}
}

// All guarantees hold with any options, operations and faults. That includes reads with ReadIndex, at followers, and
// under leases. Each rule of a mechanism fires in these runs.
func TestMechanismsUnderRandomFaults(t *testing.T) {
	p, seeds := raft.Algorithm().Protocol, tier.Scaled(t, uint64(400), 20_000)
	fired := map[string]bool{"raft.malformed-ignored": true, "raft.time-through-log": true, "raft.lost-log": true, "raft.force-new-cluster": true, "raft.local-read": true}
	for seed := range seeds {
		s := newFaultyRun(seed, 150*ms)
		s.Duration, s.exactClocks = s.calm+2*s.unit, seed%2 == 0
		for i := range p.Options {
			if o, ok := s.drawOption(&p.Options[i]); ok && s.rand.Below(3) > 0 {
				s.Setup.Options = append(s.Setup.Options, o)
			}
		}
		s.addFaults(true)
		s.run(t, func(e *trace.Event) {
			if e.Kind == trace.Rule {
				fired[p.Rules[e.Rule-1].ID] = true
			}
		})
	}
	for _, r := range p.Rules {
		if !fired[r.ID] && !r.Switchable {
			t.Errorf("%s never fired; call Raft.fire for it, and make sure that drawOption and addFaults can lead there", r.ID)
		}
	}
}

// recoveryTimeouts is the number of longest election timeouts within which a cluster commits again after its last
// fault, in 99.9 % of the seeds. docs/fuzzing.md names it too.
const recoveryTimeouts = 3

func TestPresetsRecover(t *testing.T) {
	p, seeds := raft.Algorithm().Protocol, tier.Scaled(t, uint64(100), 10_000)
	for _, preset := range p.Presets {
		var options []scenario.Option
		shortest := consensus.Duration(p.Options[0].Default)
		for _, v := range preset.Values {
			if options = append(options, scenario.Option{Name: v.Option, Value: v.Value}); v.Option == p.Options[0].Name {
				shortest = consensus.Duration(v.Value)
			}
		}
		var timeouts []float64 // that each run needed
		for seed := range seeds {
			s := newFaultyRun(seed, shortest)
			s.Setup.Options, s.Duration = options, s.calm+(recoveryTimeouts+1)*2*shortest
			s.addFaults(false)
			recovered := s.Duration
			s.run(t, func(e *trace.Event) {
				if e.Kind == trace.Rule && e.T > s.calm && p.Rules[e.Rule-1].ID == "raft.answer-after-apply" && e.T < recovered {
					recovered, s.Duration = e.T, e.T
				}
			})
			timeouts = append(timeouts, float64(recovered-s.calm)/float64(2*shortest))
			if timeouts[seed] > recoveryTimeouts {
				t.Logf("%s, seed %d does not recover:\n%s", preset.Name, seed, s.String())
			}
		}
		slices.Sort(timeouts)
		most := timeouts[len(timeouts)*999/1000]
		t.Logf("%s: half of the runs commit within %.1f timeouts, 99.9 %% within %.1f", preset.Name, timeouts[len(timeouts)/2], most)
		if most > recoveryTimeouts {
			t.Errorf("%s needs more than %d election timeouts", preset.Name, recoveryTimeouts)
		}
	}
}
