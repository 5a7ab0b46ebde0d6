package catalog_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/threshold"
	"parley/internal/tier"
)

// forRandomRuns calls test for some runs of an algorithm with random faults, random safe options and small thresholds.
func forRandomRuns(t *testing.T, p *spec.Protocol, seeds uint64, test func(*testing.T, sim.Config, scenario.Script)) {
	threshold.Shrink(t)
	seeds = tier.Scaled(t, seeds, 20*seeds)
	for seed := range seeds {
		t.Run(fmt.Sprint(p.Name, "/", seed), func(t *testing.T) {
			setup, r := catalogtest.Setup(p), consensus.Rand(seed)
			for _, o := range p.Options {
				isQuorum := o.Name == p.Quorum.ElectionOption || o.Name == p.Quorum.DecisionOption || p.MaskedDuties(o.Name)&spec.Acknowledges != 0
				if !isQuorum && o.BreaksInvariant == "" && !o.OnlyChoices && o.Unit != "ms" && o.Requires == "" && r.Below(2) == 0 {
					setup.Options = append(setup.Options, scenario.Option{Name: o.Name, Value: min(o.Min+1+r.Below(4), o.Max)})
				}
			}
			s, err := fuzz.RandomFaults(setup, seed)
			if err != nil {
				t.Fatal(err)
			}
			c, err := catalog.Config(s.Setup)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("the script, which ran with small thresholds:\n%s", s.String())
				}
			})
			test(t, c, s)
		})
	}
}

// A History seeks by cloning checkpoints, so this test fails if a clone of an engine shares state with the original.
func TestSeekingReachesTheSameWorldAsPlaying(t *testing.T) {
	type moment struct {
		events int
		digest trace.Digest
		nodes  string
	}
	for _, a := range catalog.Algorithms() {
		forRandomRuns(t, a.Protocol, 6, func(t *testing.T, c sim.Config, s scenario.Script) {
			momentOf := func(w *sim.World) moment {
				m := moment{events: w.EventCount(), digest: w.Digest()}
				for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
					m.nodes += fmt.Sprintln(w.Inspect(id))
				}
				return m
			}
			w, err := catalog.Start(s)
			if err != nil {
				t.Fatal(err)
			}
			const momentCount = 20
			var played [momentCount]moment
			timeOf := func(i int) consensus.Time { return s.Duration * consensus.Time(i) / momentCount }
			for i := range played {
				w.RunUntil(timeOf(i), 0)
				played[i] = momentOf(w)
			}
			h, err := sim.NewHistory(c, s.Actions)
			if err != nil {
				t.Fatal(err)
			}
			h.RunUntil(s.Duration, 0)
			for _, i := range rand.New(rand.NewPCG(s.Setup.Seed, 0)).Perm(momentCount) {
				if got := momentOf(h.SeekTime(timeOf(i))); got != played[i] {
					t.Fatalf("at %v, seeking gives\n%+v\nand playing gives\n%+v", timeOf(i), got, played[i])
				}
			}
		})
	}
}

// Nodes crash either before the first election, or at the moment of the request, when N1 already leads.
func TestAWriteNeedsExactlyAQuorum(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		for nodeCount := max(2, a.Protocol.NodesMin()); nodeCount <= 7; nodeCount++ {
			quorum := nodeCount/2 + 1
			if a.Protocol.IsByzantine() {
				quorum = 2*nodeCount/3 + 1
			}
			setup := fmt.Sprintf("engine %s\nmachine kv\nnodes %d\n", a.Protocol.Name, nodeCount)
			if a.Protocol.OptionIndex("copies") >= 0 {
				setup += fmt.Sprintf("option copies %d\n", quorum)
			}
			if a.Protocol.ElectsAppointer() { // The electors and the primary come first, and half of the replicas must confirm.
				replicas := (nodeCount - a.Protocol.NodesMin() + 1) / 2
				quorum = a.Protocol.NodesMin() + replicas
				setup += fmt.Sprintf("option %s %d\n", a.Protocol.Quorum.WaitOption, replicas)
			} else if a.Protocol.AllowsDuplicates() {
				quorum = 2 // the master and one replica
			} else if a.Protocol.Leadership == spec.LeaderAppointed { // N1 appoints, and the rest of the quorum stores.
				setup += fmt.Sprintf("option %s %d\n", a.Protocol.Quorum.DecisionOption, quorum-1)
			} else if a.Protocol.HasFixedTiers() { // Only the last tier counts.
				quorum = a.Protocol.NodesMin() + (nodeCount-a.Protocol.NodesMin()+1)/2
			}
			for _, crashTime := range []string{"0s", "1s"} {
				for _, upCount := range []int{quorum - 1, quorum} {
					script := setup + "at 0s timeout n1\n"
					for id := upCount + 1; id <= nodeCount; id++ {
						script += fmt.Sprintf("at %s crash n%d\n", crashTime, id)
					}
					script += "at 1s request c1 via n1: set x 1\n"
					s, err := scenario.ParseFor(script, catalog.Known())
					if err != nil {
						t.Fatal(err)
					}
					w, err := catalog.Start(s)
					if err != nil {
						t.Fatal(err)
					}
					w.RunUntil(3*consensus.Second, 0)
					_, events := w.Drain()
					if served := slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Response }); served != (upCount == quorum) {
						t.Errorf("with %d nodes up, served is %t:\n%s", upCount, served, script)
					}
				}
			}
		}
	}
}
