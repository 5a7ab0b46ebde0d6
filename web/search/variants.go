package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
)

// VariantSeeds is how many seeds each variant is tried with: 1, 2, 3 and so on.
const VariantSeeds = 10

// Variants tries variants of the algorithms under the faults of partial connectivity.
type Variants struct {
	Fault scenario.PartialFault // the fault that is shown

	tried   [len(scenario.PartialFaults)][]frame.VariantsTried // by fault and seed
	request uint32
}

// Show chooses a fault, and lets the worker of a side try the seeds that are missing, one after the other.
func (v *Variants) Show(s *player.Side, fault scenario.PartialFault) {
	v.Fault = fault
	done := len(v.tried[fault])
	if done == VariantSeeds || s.IsPending(v.request) {
		return
	}
	v.request = player.Ask(s, frame.TryVariants{Fault: fault, Seed: uint64(done + 1)}, func(f frame.VariantsTried) {
		v.tried[fault], v.request = append(v.tried[fault][:done], f), 0
		v.Show(s, v.Fault)
	}, nil)
}

// VariantResult sums up the runs of one variant.
type VariantResult struct {
	First       frame.VariantRun   // the run of the first seed
	At          consensus.Time     // when the fault begins
	Serves, All int                // in how many runs clients are served in the end, and the number of runs
	Outage      consensus.Duration // the median
	Leaders     uint32             // the median
}

// Results returns the results so far for the fault that is shown, by variant.
func (v *Variants) Results() (all []VariantResult) {
	tried := v.tried[v.Fault]
	if len(tried) == 0 {
		return nil
	}
	for i := range tried[0].Runs {
		r := VariantResult{First: tried[0].Runs[i], At: tried[0].At, All: len(tried)}
		var outages []consensus.Duration
		var leaders []uint32
		for _, seed := range tried {
			run := seed.Runs[i]
			outages, leaders = append(outages, run.Outage), append(leaders, run.Leaders)
			if run.Serves {
				r.Serves++
			}
		}
		slices.Sort(outages)
		slices.Sort(leaders)
		r.Outage, r.Leaders = outages[r.All/2], leaders[r.All/2]
		all = append(all, r)
	}
	return all
}
