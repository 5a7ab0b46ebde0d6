package fuzz

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// Shrinker makes a run shorter and simpler, as long as the same guarantee breaks. Make one with NewShrinker.
type Shrinker struct {
	Best       Finding // the shortest run so far
	EventCount int     // of all runs that it has tried

	protocol      *spec.Protocol
	tryScript     RunFunc
	steps         []shrinkStep
	nextStep      int  // an index in steps
	roundImproved bool // a step of this round has shortened the run
	rand          consensus.Rand
}

// shrinkStep changes a run a little. It returns false if there is nothing to change.
type shrinkStep func(run *scenario.Script) bool

// RunFunc runs a script. It returns the failure, or nil, and the number of events.
type RunFunc func(scenario.Script) (found *Finding, events int, err error)

// NewShrinker returns a Shrinker for a run that a fuzzer has found.
func NewShrinker(f Finding) *Shrinker {
	return NewShrinkerWith(f, func(run scenario.Script) (*Finding, int, error) {
		goal := f.goal
		if !f.IsStall() {
			goal |= seekViolations
		}
		if goal&seekStalls != 0 { // A change to the run can change its timeouts.
			run.Duration += recoveryTimeMax
		}
		result, err := runScript(run, goal)
		return result.finding, result.eventCount, err
	})
}

// NewShrinkerWith returns a Shrinker for a run in which tryScript has found a failure. It keeps only runs in which
// tryScript finds the same failure.
func NewShrinkerWith(f Finding, tryScript RunFunc) *Shrinker {
	s := &Shrinker{Best: f, tryScript: tryScript}
	if a, err := catalog.Algorithm(f.Script.Setup.Engine); err == nil { // otherwise there is no run to shrink
		s.protocol = a.Protocol
		s.planRound()
	}
	return s
}

// Next tries a simpler run. It returns false when nothing can be left out any more.
func (s *Shrinker) Next() bool {
	for s.nextStep < len(s.steps) {
		run := s.Best.Script
		run.Actions = slices.Clone(run.Actions)
		run.Setup.Options = slices.Clone(run.Setup.Options)

		change := s.steps[s.nextStep]
		s.nextStep++
		if !change(&run) {
			continue
		}

		normalizeActions(&run)
		found, events, err := s.tryScript(run)
		s.EventCount += events
		if err != nil {
			continue // such a run is not possible
		}
		if found != nil && found.Failure == s.Best.Failure && found.Size() <= s.Best.Size() {
			s.Best = *found
			s.roundImproved = true
			s.nextStep-- // try the same step again
		}
		return true
	}

	if !s.roundImproved {
		return false
	}
	s.planRound()
	return true
}

// planRound lists the steps of a round, with the large changes first.
func (s *Shrinker) planRound() {
	best := &s.Best.Script
	s.steps, s.nextStep = nil, 0
	s.roundImproved = false
	s.addStep(s.dropEnd)
	s.planFewerNodes()
	s.addStep(dropClient)
	s.addStep(halvePace)
	s.planFewerActions()
	for i := range best.Actions {
		s.addActionStep(i, func(run *scenario.Script) bool { return halveGap(run, i) })
	}
	for i := range best.Actions {
		s.addActionStep(i, func(run *scenario.Script) bool { return dropOperation(&run.Actions[i], s.protocol, 0) })
		s.addActionStep(i, func(run *scenario.Script) bool { return dropOperation(&run.Actions[i], s.protocol, 1) })
	}
	for i := range best.Setup.Options {
		s.addStep(func(run *scenario.Script) bool { return dropOption(run, s.protocol, i) })
	}
	for d := range best.Setup.Parameters {
		s.addStep(func(run *scenario.Script) bool { return resetParameter(run, scenario.Parameter(d)) })
		s.addStep(func(run *scenario.Script) bool { return roundDown(&run.Setup.Parameters[d]) })
	}
	for i := range best.Actions {
		s.addActionStep(i, func(run *scenario.Script) bool { return roundDown((*int64)(&run.Actions[i].At)) })
	}
}

func (s *Shrinker) addStep(change shrinkStep) { s.steps = append(s.steps, change) }

// addActionStep adds a step that changes action i. It is skipped if the run has become too short by then.
func (s *Shrinker) addActionStep(i int, change shrinkStep) {
	s.addStep(func(run *scenario.Script) bool { return i < len(run.Actions) && change(run) })
}

// planFewerNodes adds steps that drop one node: each node that an action adds, and then the last initial node.
func (s *Shrinker) planFewerNodes() {
	grown := s.Best.Script.Setup
	grown.IncludeAddedNodes(s.Best.Script.Actions)
	for added := grown.Nodes - s.Best.Script.Setup.Nodes; added >= 0; added-- {
		s.addStep(func(run *scenario.Script) bool { return s.dropNodeIfAllowed(run, run.Setup.Nodes+added) })
	}
}

// dropNodeIfAllowed removes the node with that number, unless the run does not have it or would have too few nodes.
func (s *Shrinker) dropNodeIfAllowed(run *scenario.Script, number int) bool {
	grown := run.Setup
	grown.IncludeAddedNodes(run.Actions)
	if number > grown.Nodes || grown.Nodes <= max(nodeCountMin(run), s.protocol.NodesMin()+1) { // The last tier keeps two nodes.
		return false
	}
	dropNode(run, s.protocol, consensus.NodeID(number))
	return true
}

// planFewerActions adds steps that drop actions, many at a time first. Then it tries other seeds, with which fewer
// actions are often enough.
func (s *Shrinker) planFewerActions() {
	actionCount := len(s.Best.Script.Actions)
	for size := actionCount; size > 0; size /= 2 {
		for from := actionCount - size; from > -size; from -= max(size/4, 1) {
			s.addStep(func(run *scenario.Script) bool { return dropActions(run, from, from+size) })
		}
	}
	const seedsPerAction, seedsMax = 20, 400
	for range min(seedsPerAction*actionCount, seedsMax) {
		s.addStep(func(run *scenario.Script) bool {
			run.Setup.Seed = uint64(1 + s.rand.Below(seedMax))
			from := int(s.rand.Below(int64(len(run.Actions))))
			return dropActions(run, from, from+1+int(s.rand.Below(int64(len(run.Actions)/2))))
		})
	}
}

// dropEnd drops the part of the run after the broken guarantee.
func (s *Shrinker) dropEnd(run *scenario.Script) bool {
	oldDuration := run.Duration
	oldActionCount := len(run.Actions)
	endAfter(run, s.Best.At)
	return run.Duration != oldDuration || len(run.Actions) != oldActionCount
}

// dropClient removes the last client, unless it is the only one.
func dropClient(run *scenario.Script) bool {
	run.Setup.Clients--
	return run.Setup.Clients > 0
}

// halvePace halves the load, as long as more than one command a second remains.
func halvePace(run *scenario.Script) bool {
	run.Setup.Parameters[scenario.Pace] /= 2
	return run.Setup.Parameters[scenario.Pace] > 1000 // Pace counts the commands in 1000 seconds.
}

// halveGap halves the time before action i. The later actions move with it.
func halveGap(run *scenario.Script, i int) bool {
	gap := run.Actions[i].At
	if i > 0 {
		gap -= run.Actions[i-1].At
	}
	for j := i; j < len(run.Actions); j++ {
		run.Actions[j].At -= gap / 2
	}
	return gap/2 > ms
}

// dropOption removes option i from the setup, so that it has its default value. It keeps an option that an invariant
// needs, because the run could then fail for a different reason.
func dropOption(run *scenario.Script, p *spec.Protocol, i int) bool {
	if i >= len(run.Setup.Options) {
		return false
	}
	if p.IsNeededOption(run.Setup.Options[i].Name) {
		return false
	}
	run.Setup.Options = slices.Delete(run.Setup.Options, i, i+1)
	return true
}

// resetParameter gives a parameter its default value. Pace and Patience are never reset, because the run needs their
// requests.
func resetParameter(run *scenario.Script, d scenario.Parameter) bool {
	defaultValue := scenario.ParameterTable[d].Default
	if run.Setup.Parameters[d] == defaultValue || d == scenario.Pace || d == scenario.Patience {
		return false
	}
	run.Setup.Parameters[d] = defaultValue
	return true
}

// dropActions removes run.Actions[from:to], as far as they exist. It reports whether there were any.
func dropActions(run *scenario.Script, from, to int) bool {
	from = min(max(from, 0), len(run.Actions))
	to = min(to, len(run.Actions))
	if from >= to {
		return false
	}
	run.Actions = slices.Delete(run.Actions, from, to)
	return true
}

// dropOperation removes operation i from an action that has several.
func dropOperation(a *scenario.Action, p *spec.Protocol, i int) bool {
	if a.Kind != scenario.Operate {
		return false
	}
	operations, _ := a.Operations(p) // no error: the script has already run
	if len(operations) < 2 {
		return false
	}
	a.Text = scenario.NewOperate(p, slices.Delete(operations, i, i+1)...).Text
	return true
}

// roundDown sets the last non-zero digit of a number to 0, unless that is its first digit. So 10305 becomes 10300. It
// reports whether it has changed the number.
func roundDown(n *int64) bool {
	for unit := int64(10); unit <= *n; unit *= 10 {
		if *n%unit != 0 {
			*n -= *n % unit
			return true
		}
	}
	return false
}

// endAfter drops the part of a run that follows a moment. It does not affect other runs that share its actions.
func endAfter(run *scenario.Script, last consensus.Time) {
	run.Duration = min(run.Duration, last+1)
	run.Actions = slices.DeleteFunc(slices.Clone(run.Actions), func(a scenario.Action) bool { return a.At > last })
}
