package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

// Shrinker makes a run shorter and simpler, as long as the same promise breaks. Make one with NewShrinker.
type Shrinker struct {
	Best   Found // the shortest run so far
	Events int   // the number of events in all runs that it has tried

	protocol *consensus.Protocol
	try      Try
	steps    []step
	next     int  // the next step
	improved bool // a step of this round has shortened the run
	rand     consensus.Rand
}

// step changes a run a little. It returns false if there is nothing to change.
type step func(x *scenario.Script) bool

// Try runs a script. It returns what went wrong, or nil, and the number of events.
type Try func(scenario.Script) (found *Found, events int, err error)

// NewShrinker returns a Shrinker for a run that a search has found.
func NewShrinker(f Found) *Shrinker {
	return NewShrinkerWith(f, func(x scenario.Script) (*Found, int, error) {
		t, err := runTrial(x, f.Number == 0)
		return t.found, t.events, err
	})
}

// NewShrinkerWith returns a Shrinker for a run in which try has found a fault. It keeps only runs in which try finds
// the same fault.
func NewShrinkerWith(f Found, try Try) *Shrinker {
	s := &Shrinker{Best: f, try: try}
	if a, err := registry.Algorithm(f.Script.Setup.Engine); err == nil { // otherwise there is no run to shrink
		s.protocol = a.Protocol
		s.planRound()
	}
	return s
}

// Next tries a simpler run. It returns false when nothing can be left out any more.
func (s *Shrinker) Next() bool {
	for s.next < len(s.steps) {
		x := s.Best.Script
		x.Actions, x.Setup.Options = slices.Clone(x.Actions), slices.Clone(x.Setup.Options)
		change := s.steps[s.next]
		s.next++
		if !change(&x) {
			continue
		}
		normalizeActions(&x)
		found, events, err := s.try(x)
		s.Events += events
		if err != nil {
			continue // such a run is not possible
		}
		if found != nil && found.Broke == s.Best.Broke && found.Size() <= s.Best.Size() {
			s.Best, s.improved = *found, true
			s.next-- // try the same step again
		}
		return true
	}
	if !s.improved {
		return false
	}
	s.planRound()
	return true
}

// planRound lists the steps of a round, with the large changes first.
func (s *Shrinker) planRound() {
	best := &s.Best.Script
	s.steps, s.next, s.improved = nil, 0, false
	s.add(s.dropEnd)
	s.planFewerNodes()
	s.add(dropClient)
	s.add(halvePace)
	s.planFewerActions()
	for i := range best.Actions {
		s.addForAction(i, func(x *scenario.Script) bool { return halveGap(x, i) })
	}
	for i := range best.Actions {
		s.addForAction(i, func(x *scenario.Script) bool { return dropOperation(&x.Actions[i], s.protocol, 0) })
		s.addForAction(i, func(x *scenario.Script) bool { return dropOperation(&x.Actions[i], s.protocol, 1) })
	}
	for i := range best.Setup.Options {
		s.add(func(x *scenario.Script) bool { return dropOption(x, i) })
	}
	for d := range best.Setup.Dials {
		s.add(func(x *scenario.Script) bool { return resetDial(x, scenario.Dial(d)) })
		s.add(func(x *scenario.Script) bool { return roundDown(&x.Setup.Dials[d]) })
	}
	for i := range best.Actions {
		s.addForAction(i, func(x *scenario.Script) bool { return roundDown((*int64)(&x.Actions[i].At)) })
	}
}

// add adds a step to the round.
func (s *Shrinker) add(change step) { s.steps = append(s.steps, change) }

// addForAction adds a step that changes action i. It is skipped if the run has become too short by then.
func (s *Shrinker) addForAction(i int, change step) {
	s.add(func(x *scenario.Script) bool { return i < len(x.Actions) && change(x) })
}

// planFewerNodes adds steps that drop one node: each machine that is added, and then the last of the first nodes.
func (s *Shrinker) planFewerNodes() {
	grown := s.Best.Script.Setup
	grown.Grow(s.Best.Script.Actions)
	for added := grown.Nodes - s.Best.Script.Setup.Nodes; added >= 0; added-- {
		s.add(func(x *scenario.Script) bool {
			gone, all, fewest := x.Setup.Nodes+added, x.Setup, fewestNodes(x)
			all.Grow(x.Actions)
			dropNode(x, s.protocol, consensus.NodeID(gone))
			return gone <= all.Nodes && all.Nodes > fewest
		})
	}
}

// planFewerActions adds steps that drop actions, many at a time first. Then it tries other seeds, with which fewer
// actions are often enough.
func (s *Shrinker) planFewerActions() {
	n := len(s.Best.Script.Actions)
	for size := n; size > 0; size /= 2 {
		for from := n - size; from > -size; from -= max(size/4, 1) {
			s.add(func(x *scenario.Script) bool { return leaveOut(x, from, from+size) })
		}
	}
	const seedsPerAction, seedsMax = 20, 400
	for range min(seedsPerAction*n, seedsMax) {
		s.add(func(x *scenario.Script) bool {
			x.Setup.Seed = uint64(1 + s.rand.Below(seedMax))
			from := int(s.rand.Below(int64(len(x.Actions))))
			return leaveOut(x, from, from+1+int(s.rand.Below(int64(len(x.Actions)/2))))
		})
	}
}

// dropEnd drops the part of the run after the broken promise.
func (s *Shrinker) dropEnd(x *scenario.Script) bool {
	end, actions := x.For, len(x.Actions)
	x.For = min(x.For, s.Best.At+1)
	x.Actions = slices.DeleteFunc(x.Actions, func(a scenario.Action) bool { return a.At > s.Best.At })
	return x.For != end || len(x.Actions) != actions
}

// dropClient removes the last client, unless it is the only one.
func dropClient(x *scenario.Script) bool {
	x.Setup.Clients--
	return x.Setup.Clients > 0
}

// halvePace halves the load, as long as more than one command a second remains.
func halvePace(x *scenario.Script) bool {
	x.Setup.Dials[scenario.Pace] /= 2
	return x.Setup.Dials[scenario.Pace] > 1000
}

// halveGap halves the time before action i. The later actions move with it.
func halveGap(x *scenario.Script, i int) bool {
	gap := x.Actions[i].At
	if i > 0 {
		gap -= x.Actions[i-1].At
	}
	for j := i; j < len(x.Actions); j++ {
		x.Actions[j].At -= gap / 2
	}
	return gap/2 > ms
}

// dropOption gives option i of the setup its default value.
func dropOption(x *scenario.Script, i int) bool {
	if i >= len(x.Setup.Options) {
		return false
	}
	x.Setup.Options = slices.Delete(x.Setup.Options, i, i+1)
	return true
}

// resetDial gives a dial its default value. The dials of the clients stay, because the run needs their requests.
func resetDial(x *scenario.Script, d scenario.Dial) bool {
	usual := scenario.DialTable[d].Default
	if x.Setup.Dials[d] == usual || d == scenario.Pace || d == scenario.Patience {
		return false
	}
	x.Setup.Dials[d] = usual
	return true
}

// leaveOut removes x.Actions[from:to], as far as they exist. It reports whether there were any.
func leaveOut(x *scenario.Script, from, to int) bool {
	from, to = min(max(from, 0), len(x.Actions)), min(to, len(x.Actions))
	if from >= to {
		return false
	}
	x.Actions = slices.Delete(x.Actions, from, to)
	return true
}

// dropOperation removes operation i from an action that has several.
func dropOperation(a *scenario.Action, p *consensus.Protocol, i int) bool {
	if a.Kind != scenario.Operate {
		return false
	}
	operations, _ := a.Operations(p) // the script has been played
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
