package fuzz

import (
	"flag"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/tier"
)

var firstSeed = flag.Uint64("first-seed", 1, "the seed of the first search in TestSampledRecovery")

// Under random faults, options and operators, no invariant breaks, and no stall is unexplained.
func TestSampledRecovery(t *testing.T) {
	full := tier.Scaled(t, 80, 1000)
	wanted, runsPerSeed := tier.Sample(30, full), min(full/10, 100)
	for _, p := range catalog.Known().Protocols {
		if !p.IsSafe() {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			var runs, recovered, allowed, unknown, events int
			for seed := *firstSeed; recovered < wanted; seed++ {
				h, err := NewCampaign(drawCluster(p.Name, seed), seed)
				if err != nil {
					t.Fatal(err)
				}
				h.usesWalker, h.durationMin = false, 400*ms
				for h.RunCount < runsPerSeed && h.lastFinding == nil || h.shrinker != nil {
					if err := h.Next(); err != nil {
						t.Fatal(err)
					}
				}
				if h.Best != nil {
					t.Errorf("seed %d: %s at %s:\n%s", seed, h.Best.Failure, h.Best.At, h.Best.Script.String())
				}
				if h.UnknownRuns > 0 {
					unknown += h.UnknownRuns
					t.Logf("seed %d: %d runs have no verdict: %s", seed, h.UnknownRuns, h.UnknownReason)
				}
				runs, recovered, events = runs+h.RunCount, recovered+h.WorkingRuns, events+h.EventCount
				allowed += h.AllowedStalls
				if runs > 2*wanted || unknown > 1+wanted/100 {
					t.Fatalf("only %d of %d runs work, and %d have no verdict", recovered, runs, unknown)
				}
			}
			t.Logf("%d runs with %d events; %d work; %d stalled, as their settings allow; %d have no verdict", runs, events, recovered, allowed, unknown)
		})
	}
}

// No stall is unexplained with an appointed leader either. Its settings may permit data loss, which would end the campaigns
// of TestSampledRecovery early, so these runs look only for stalls. Half of them keep damage that could explain one.
func TestExtendedRecoveryWithAppointedLeader(t *testing.T) {
	tier.Extended.Require(t)
	runs := tier.Scaled(t, 200, 10_000)
	for _, p := range catalog.Known().Protocols {
		if p.Leadership != spec.LeaderAppointed {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			outcomes := map[recovery.Outcome]int{}
			for seed := *firstSeed; seed < *firstSeed+uint64(runs); seed++ {
				s, err := New(drawCluster(p.Name, seed), seed)
				if err != nil {
					t.Fatal(err)
				}
				for _, name := range []string{p.Quorum.AcksOption, p.Quorum.DecisionOption, p.Quorum.UncleanOption, p.Quorum.ElectionOption, p.Quorum.WaitOption, p.Quorum.MinReplicasOption} {
					if i := p.OptionIndex(name); i >= 0 && !hasOption(&s.setup, name) && s.oneIn(2) {
						o := &p.Options[i]
						value := min(o.Min+s.rand.Below(3), o.Max)
						if len(o.Choices) > 0 {
							value = drawElement(s, o.Choices).Value
						}
						s.setup.Options = append(s.setup.Options, scenario.Option{Name: name, Value: value})
					}
				}
				result, err := runScript(s.withCalm(s.drawScript()), seekStalls|drawElement(s, []goal{0, repairIfNeeded}))
				if err != nil {
					t.Fatal(err)
				}
				if result.finding != nil {
					t.Fatalf("seed %d: %s\n%s", seed, result.recovery, result.finding.Script.String())
				}
				if result.recovery.Outcome == recovery.Unknown {
					t.Logf("seed %d has no verdict: %s", seed, result.recovery)
				}
				outcomes[result.recovery.Outcome]++
			}
			t.Logf("%s: %v", p.Name, outcomes)
			if outcomes[recovery.Works] < runs*3/4 || outcomes[recovery.Unknown] > runs/100 {
				t.Errorf("%s: too few of %d runs work or have a verdict", p.Name, runs)
			}
		})
	}
}

// drawCluster varies what the fuzzer takes as given: the size of the cluster, its state machine, presets, leases and
// timeouts.
func drawCluster(engine string, seed uint64) scenario.Setup {
	rand, machines := consensus.Rand(consensus.Mix(seed)), catalog.Known().Machines
	a, _ := catalog.Algorithm(engine)
	setup, p := scenario.Defaults(), a.Protocol
	machines = slices.DeleteFunc(machines, func(m *consensus.MachineInfo) bool { return scenario.CheckMachine(p, m) != nil })
	setup.Engine, setup.Nodes, setup.Machine = engine, p.NodesMin()+1+int(rand.Below(6)), machines[rand.Below(int64(len(machines)))].Name
	set := func(name string, value int64) {
		if p.OptionIndex(name) >= 0 && !hasOption(&setup, name) {
			setup.Options = append(setup.Options, scenario.Option{Name: name, Value: value})
		}
	}
	switch rand.Below(6) {
	case 0:
		if len(p.Presets) > 0 {
			for _, v := range p.Presets[rand.Below(int64(len(p.Presets)))].Values {
				set(v.Option, v.Value)
			}
		}
	case 1:
		set("leader-lease", 1)
		set("lease-reads", 1)
	case 2: // down to the limits below which a stall is allowed
		shortest := int64(82*ms) + rand.Below(int64(100*ms))
		set("election-timeout-min", shortest)
		set("election-timeout-max", shortest+int64(setup.Nodes/2+1)*int64(21*ms)+rand.Below(shortest))
		set("heartbeat", shortest/4+rand.Below(shortest/4))
	}
	return setup
}
