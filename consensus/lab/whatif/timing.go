package whatif

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
)

const (
	// countedMin is the number of timings that must count for a cure to be confirmed.
	countedMin = result.Timings / 2
	// shiftMin is how far a timing may move even the shortest latency.
	shiftMin = 3 * consensus.Millisecond
	// variedLinksMax is about how many links a timing varies in a large cluster. Each takes a line of the script.
	variedLinksMax = 100
)

// timing is a variation of a run that keeps its faults. The zero value is the run's own timing.
//
// Every timing varies the latencies, because without jitter another seed may change nothing.
type timing struct {
	number     int // from 1
	hasNewSeed bool
}

// confirmation is the progress of replaying an apparent cure with other timings.
type confirmation struct {
	row int // its index in Table.Rows

	tried, counted int
	otherHarm      []harm // the first of each kind that the original run did not have
}

// nextTiming prefers new seeds, which expose more. But they may elect another leader, which the faults then miss, so it
// keeps the seed once a few timings have not counted.
func (c *confirmation) nextTiming() timing {
	const keptSeedEvery, uncountedMax = 5, 3
	return timing{number: c.tried + 1, hasNewSeed: c.tried%keptSeedEvery != 0 && c.tried-c.counted < uncountedMax}
}

// record updates the row of a cure with the replay of another timing, and reports whether the row is final.
func (c *confirmation) record(cure *result.Row, r *replay) (isFinal bool) {
	c.tried++
	switch row, hasDiverged := r.row(); {
	case hasDiverged || row.Effect == result.Unknown: // It does not count.
	case r.repeatsHarm():
		row.Effect, row.Price, row.DiffersAt = result.Lucky, cure.Price, r.harmedAt
		*cure = row
		return true
	default:
		if row.Effect.Helps() { // Otherwise a check is incomplete, and may have missed the original harm.
			c.counted++
		}
		for _, h := range r.harm {
			if !h.isAmong(c.otherHarm) {
				c.otherHarm = append(c.otherHarm, h)
			}
		}
	}
	switch {
	case c.tried < result.Timings:
		return false
	case c.counted < countedMin:
		cure.Effect = result.Helped
	default:
		cure.Effect = result.Prevents
	}
	cure.OtherHarm = linesOf(c.otherHarm)
	return true
}

// isFault reports whether an action does more than set up the run or use the cluster.
func isFault(a scenario.Action) bool {
	return a.Kind != scenario.Request && a.Kind != scenario.Timeout && a.Kind != scenario.SetOption && !a.SwitchesRule()
}

// firstFault returns the index of a script's first fault, or -1.
func firstFault(s *scenario.Script) int { return slices.IndexFunc(s.Actions, isFault) }

// varyLatencies moves the latency of each link between nodes up or down, by at most three quarters of the common latency.
// It does nothing for the run's own timing.
func (r *replay) varyLatencies() {
	if r.timing.number == 0 {
		return
	}

	r.observeEvents()
	cluster := r.checks.Cluster
	random := consensus.Rand(r.timing.number)
	shiftMax := max(shiftMin, cluster.Latency(consensus.None, consensus.None)*3/4)
	nodes := consensus.FirstNodes(r.world.CurrentSetup().Nodes).Members()

	for _, from := range nodes {
		for _, to := range nodes {
			if from == to || random.Below(int64(len(nodes)*len(nodes))) >= variedLinksMax {
				continue
			}

			shift := consensus.Duration(random.Below(int64(2*shiftMax))) - shiftMax
			latency := min(max(cluster.Latency(from, to)+shift-shift%consensus.Microsecond, 0), scenario.LatencyMax)
			a := scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Latency, Node: from, Peer: to, Value: int64(latency)}

			// The script's own actions must still fit. Without the room for all, this is not another timing.
			if len(r.done)+len(r.script.Actions)-r.nextAction >= scenario.ActionsMax || r.world.Act(a) != nil {
				r.isUnvaried = true
				return
			}
			r.done = append(r.done, &target{})
		}
	}
}
