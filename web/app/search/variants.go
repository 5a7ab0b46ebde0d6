package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
)

// VariantSeeds is how many seeds each variant is tried with: 1, 2, 3 and so on.
const VariantSeeds = 10

// Variants tries variants of the algorithms under the faults of partial connectivity.
type Variants struct {
	Fault scenario.PartialFault // the fault that is shown

	runsByFault [len(scenario.PartialFaultNames)][]frame.VariantsTried // one element for each seed
	lastRequest uint32
}

// Show chooses a fault, and lets the worker of a side try the seeds that are missing, one after the other.
func (v *Variants) Show(s *player.Side, fault scenario.PartialFault) {
	v.Fault = fault
	seedsDone := len(v.runsByFault[fault])
	if seedsDone == VariantSeeds || s.IsPending(v.lastRequest) {
		return
	}
	v.lastRequest = player.Ask(s, frame.TryVariants{Fault: fault, Seed: uint64(seedsDone + 1)}, func(f frame.VariantsTried) {
		v.runsByFault[fault] = append(v.runsByFault[fault], f)
		v.Show(s, v.Fault)
	}, nil)
}

// VariantResult sums up the runs of one variant.
type VariantResult struct {
	FirstRun        frame.VariantRun // the run of the first seed
	FaultTime       consensus.Time
	ServingRuns     int // the runs in which clients get answers in the end
	TotalRuns       int
	MedianOutage    consensus.Duration
	MedianElections uint32 // counts the elections that were won after the fault
}

// Results returns the results so far for the fault that is shown, by variant.
func (v *Variants) Results() (all []VariantResult) {
	bySeed := v.runsByFault[v.Fault]
	if len(bySeed) == 0 {
		return nil
	}
	for i := range bySeed[0].Runs {
		r := VariantResult{FirstRun: bySeed[0].Runs[i], FaultTime: bySeed[0].At, TotalRuns: len(bySeed)}
		var outages []consensus.Duration
		var elections []uint32
		for _, seed := range bySeed {
			run := seed.Runs[i]
			outages = append(outages, run.Outage)
			elections = append(elections, run.LeaderChanges)
			if run.StillServes {
				r.ServingRuns++
			}
		}
		slices.Sort(outages)
		slices.Sort(elections)
		r.MedianOutage, r.MedianElections = outages[r.TotalRuns/2], elections[r.TotalRuns/2]
		all = append(all, r)
	}
	return all
}
