package zab_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/systems/zab"
	"parley/internal/tier"
)

// The fuzzer is satisfied once a majority serves clients. This test also requires that every node rejoins.
func TestRandomFaults(t *testing.T) {
	seeds := tier.Scaled(t, uint64(100), 20_000)
	options := [][]scenario.Option{nil, {{Name: "local-reads", Value: 0}}, {{Name: "sync-before-read", Value: 1}}}
	undecided := uint64(0)
	for seed := range seeds {
		setup := scenario.Defaults()
		setup.Engine, setup.Options = "zab", options[seed%3]
		s, err := fuzz.RandomFaults(setup, seed)
		if err != nil {
			t.Fatal(err)
		}
		lastWrite := addCalm(&s)
		r := runScript(t, s)
		verdict := tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup())
		if err := r.check(lastWrite); err != nil || len(verdict.Violations()) > 0 {
			t.Fatalf("seed %d: %v, %d wrong responses:\n%s", seed, err, len(verdict.Violations()), s.String())
		}
		if verdict.UnknownReason != "" {
			undecided++
		}
	}
	t.Logf("%d runs, %d with undecided linearizability", seeds, undecided)
	if undecided > seeds/20 {
		t.Error("too many runs are undecided")
	}
}

// Wiped disks and switched-off rules break the invariants, but must not make a node panic.
func TestNoPanicWithoutSafety(t *testing.T) {
	for seed := range uint64(60) {
		setup, random := scenario.Defaults(), consensus.Rand(seed)
		setup.Engine = "zab"
		for _, rule := range zab.Algorithm().Protocol.Rules {
			if rule.Switchable && random.Below(2) == 0 {
				setup.RulesOff = append(setup.RulesOff, rule.ID)
			}
		}
		s, err := fuzz.RandomFaults(setup, seed)
		if err != nil {
			t.Fatal(err)
		}
		for i, a := range s.Actions {
			if a.Kind == scenario.Timeout && random.Below(4) == 0 {
				s.Actions[i].Kind = scenario.Wipe
			}
		}
		if slices.ContainsFunc(runScript(t, s).events, func(e trace.Event) bool { return e.Kind == trace.Crash && e.IsTrap() }) {
			t.Fatalf("a node panicked:\n%s", s.String())
		}
	}
}

// addCalm ends a script's faults and its load. It adds one more write, and returns that command.
func addCalm(s *scenario.Script) string {
	calm := s.Duration
	for _, a := range s.Actions {
		calm = max(calm, a.At)
	}
	s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Heal})
	for _, p := range []scenario.Parameter{
		scenario.Latency, scenario.Jitter, scenario.LossRate, scenario.DiskTime, scenario.Patience, scenario.Pace,
	} {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.SetParameter, Parameter: p, Value: p.Info().Default})
	}
	for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
		s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Restart, Node: id})
	}
	s.Setup.Clients++
	write := scenario.Action{At: calm + 3*consensus.Second, Kind: scenario.Request, Node: consensus.Client(s.Setup.Clients), Text: "set calm 1"}
	s.Actions, s.Duration = append(s.Actions, write), calm+12*consensus.Second
	return write.Text
}

// check verifies that no invariant broke, and that all nodes have applied the same log, which includes lastWrite.
func (r run) check(lastWrite string) error {
	ignore, _ := r.Protocol().Rule("zab.ignore") // It would fire if a connection let a message through out of order.
	for i := range r.events {
		if e := &r.events[i]; e.Kind == trace.Violation || e.Kind == trace.Rule && e.Rule == ignore {
			return fmt.Errorf("unexpected event: %s", tracetest.Print(e, r.Protocol(), nil))
		}
	}
	first, _ := r.Inspect(1)
	for _, id := range consensus.FirstNodes(r.Setup().Nodes).Members() {
		n, _ := r.Inspect(id)
		if n.Role != zab.Leader && n.Role != zab.Follower || n.Leader != first.Leader {
			return fmt.Errorf("%v has not rejoined: %v", id, n.Fields)
		}
		if int(n.Applied) != len(n.Entries) || !reflect.DeepEqual(n.Entries, first.Entries) || !slices.Equal(n.Machine, first.Machine) {
			return fmt.Errorf("%v has not converged: %v", id, n.Fields)
		}
	}
	if !slices.ContainsFunc(first.Entries, func(e consensus.Entry) bool { return string(e.Command) == lastWrite }) {
		return fmt.Errorf("%q was not committed", lastWrite)
	}
	return nil
}
