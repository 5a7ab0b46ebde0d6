package fuzz

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// Under random faults, each algorithm shows only the anomalies that it declares for its options.
func TestOnlyDeclaredAnomaliesOccur(t *testing.T) {
	runs := tier.Scaled(t, uint64(20), 2000)
	for _, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			allowed, unknown := map[spec.AnomalyKind]int{}, uint64(0)
			runs := runs
			if p.Leadership == spec.LeaderAppointed { // Few faults last long enough for a failover.
				runs = max(runs, 150)
			}
			for seed := range runs {
				setup := catalogtest.Setup(p)
				s, err := newFuzzer(setup, seed)
				if err != nil {
					t.Fatal(err)
				}
				script := s.drawScript()
				if len(p.Relaxations) > 0 {
					script.Setup.Options = drawRelaxedOptions(p, script.Setup.Nodes, &s.rand)
					// Many impatient clients spread over the nodes, so that they can see the nodes disagree.
					d := &script.Setup.Parameters
					script.Setup.Clients, d[scenario.Pace], d[scenario.Patience] = max(script.Setup.Clients, 6), 150_000, int64(100*ms)
				}
				w, err := catalog.Start(script)
				if err != nil {
					t.Fatal(err)
				}
				w.RunUntil(script.Duration, runEventsMax)
				_, events := w.Drain()
				verdict := tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup())
				for _, a := range verdict.Anomalies {
					if allowed[a.Kind]++; !a.IsAllowed {
						t.Fatalf("seed %d: %+v\n%s", seed, a, script.String())
					}
				}
				if verdict.UnknownReason != "" {
					unknown++
				}
			}
			t.Logf("%d runs, %d without a verdict; allowed: %v", runs, unknown, allowed)
			if unknown > runs/20 || !p.IsSafe() && len(allowed) == 0 {
				t.Error("these runs prove little")
			}
		})
	}
}

// drawRelaxedOptions returns random values for the options on which an algorithm's guarantees depend.
func drawRelaxedOptions(p *spec.Protocol, nodes int, rand *consensus.Rand) (options []scenario.Option) {
	for _, o := range p.Options {
		matters := o.Name == p.Quorum.ElectionOption || o.Name == p.Quorum.DecisionOption
		for _, r := range p.Relaxations {
			matters = matters || r.Option == o.Name
		}
		if matters && rand.Below(3) > 0 {
			if value := o.Min + rand.Below(min(o.Max, int64(nodes))-o.Min+1); o.Accepts(value) {
				options = append(options, scenario.Option{Name: o.Name, Value: value})
			}
		}
	}
	return options
}
