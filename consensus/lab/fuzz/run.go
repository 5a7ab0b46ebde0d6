package fuzz

import (
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// Finding is a run that breaks an invariant, or that stalls.
type Finding struct {
	Script          scenario.Script
	Failure         string // ID of the invariant, or the reason of a stall, such as NoLeader
	InvariantNumber uint8  // in the protocol's list, from 1; 0 for a stall
	At              consensus.Time
	EventCount      int // the number of events before the failure
	// UnrelatedInvariant is true if none of the rules that are off protects the broken guarantee.
	UnrelatedInvariant bool
}

// Size estimates how hard the run is to understand, in events. A smaller run is easier.
func (f *Finding) Size() int {
	const actionSize, unrelatedInvariantSize = 20, 500
	n := f.EventCount + actionSize*len(f.Script.Actions)
	if f.UnrelatedInvariant {
		n += unrelatedInvariantSize
	}
	return n
}

// newFinding describes a broken invariant of a script. It returns nil if the violation does not count: rules are off,
// none of them protects the invariant, and the algorithm does not guarantee it.
func newFinding(script scenario.Script, p *consensus.Protocol, invariant int, at consensus.Time, events int) *Finding {
	i := &p.Invariants[invariant]
	f := &Finding{Script: script, Failure: i.ID, InvariantNumber: uint8(invariant + 1), At: at, EventCount: events}
	f.UnrelatedInvariant = len(script.Setup.RulesOff) > 0 && !slices.ContainsFunc(p.Rules, func(r consensus.Rule) bool {
		return r.Protects == f.Failure && slices.Contains(script.Setup.RulesOff, r.ID)
	})
	if f.UnrelatedInvariant && i.NotGuaranteed {
		return nil
	}
	return f
}

// rulePair is two rules that fired one directly after the other on the same node.
type rulePair [2]consensus.RuleNumber

// pairLog records the rule pairs of a run. The zero value is empty and ready.
type pairLog struct {
	firstTimes map[rulePair]consensus.Time                  // when each pair first occurred
	lastRule   [consensus.NodesMax + 1]consensus.RuleNumber // by node
}

// add records the rule of an event of a node.
func (l *pairLog) add(e *trace.Event) {
	if l.firstTimes == nil {
		l.firstTimes = map[rulePair]consensus.Time{}
	}
	pair := rulePair{l.lastRule[e.Node], e.Rule}
	if _, ok := l.firstTimes[pair]; !ok {
		l.firstTimes[pair] = e.T
	}
	l.lastRule[e.Node] = e.Rule
}

// runResult is the result of one run.
type runResult struct {
	finding       *Finding
	eventCount    int
	unknownReason string           // why the linearizability of a run without a finding is unknown
	firedPairs    pairLog          // only pairs of rules that fired
	guidingPairs  pairLog          // also includes losses and lies; used to choose the next runs
	nearMissTimes []consensus.Time // when a rule that is off would have made a difference
	rulesOff      consensus.RuleSet
}

// observeRule records the rule of an event, if it has one, in the pairs and in nearMissTimes. Event.Rule also holds the cause
// of a Loss and the lie of a Send. These help to choose the next runs, but they do not count as rules that fired.
func (r *runResult) observeRule(e *trace.Event) {
	if e.Rule == 0 || !e.Node.IsNode() {
		return
	}
	if e.Kind == trace.Rule {
		r.firedPairs.add(e)
	}
	r.guidingPairs.add(e)
	if r.rulesOff.Has(e.Rule) && len(r.nearMissTimes) < nearMissesMax {
		r.nearMissTimes = append(r.nearMissTimes, e.T)
	}
}

// nearMissesMax bounds runResult.nearMissTimes.
const nearMissesMax = 32

const (
	// runEventsMax is the number of events after which a run stops.
	runEventsMax = 200_000
	// eventsPerCheck is the number of events after which the responses of clients are checked.
	eventsPerCheck = 4096
)

// seekViolations is the value of seeksStalls for a run that looks for broken guarantees.
const seekViolations = false

// runScript runs a script until a guarantee is broken. If seeksStalls is set, it ignores guarantees, and looks only for
// a lack of progress at the end.
func runScript(script scenario.Script, seeksStalls bool) (result runResult, err error) {
	world, err := catalog.Start(script)
	if err != nil {
		return result, err
	}
	for _, id := range script.Setup.RulesOff {
		if r, ok := world.Protocol().Rule(id); ok {
			result.rulesOff = result.rulesOff.With(r)
		}
	}
	if seeksStalls {
		result.finding = result.findStall(world, script)
	} else {
		result.finding = result.findViolation(world, script)
	}
	return result, nil
}

// findViolation runs the World until an invariant breaks or a client gets a wrong response. It returns nil if no guarantee
// is broken.
func (r *runResult) findViolation(world *sim.World, script scenario.Script) *Finding {
	checker := linearizability.NewMonitor(world)
	for {
		first, events, isLast := r.runBatch(world, script.Duration)
		for i := range events {
			e := &events[i]
			if e.Kind != trace.Violation {
				r.observeRule(e)
			} else if found := newFinding(script, world.Protocol(), e.Invariant(), e.T, first+i); found != nil {
				r.eventCount = first + i + 1
				return found
			}
			checker.Observe(e, uint32(first+i))
		}
		if violated, event, at := checker.Violation(); violated != nil {
			p := world.Protocol()
			invariant := slices.IndexFunc(p.Invariants, func(i consensus.Invariant) bool { return i.ID == violated.ID })
			if found := newFinding(script, p, invariant, at, int(event)); found != nil {
				return found
			}
		}
		if isLast {
			r.unknownReason = checker.Undecided()
			return nil
		}
	}
}

// findStall runs the World to the end of the script. It returns nil if the cluster makes progress after the last fault.
func (r *runResult) findStall(world *sim.World, script scenario.Script) *Finding {
	protocol := world.Protocol()
	progress := progressTracker{
		initialNodeCount: script.Setup.Nodes, isLeader: map[consensus.NodeID]bool{}, changedParameters: map[parameterKey]bool{},
	}
	for {
		_, events, isLast := r.runBatch(world, script.Duration)
		for i := range events {
			r.observeRule(&events[i])
			progress.observe(&events[i], protocol.Roles)
		}
		if world.ActionsDone() == len(world.Actions()) && progress.hasRecovered() {
			return nil
		}
		if isLast {
			break
		}
	}
	reason := progress.stallReason(world.Now(), protocol)
	if world.Now() < script.Duration || reason == "" {
		return nil
	}
	return &Finding{Script: script, Failure: reason, At: world.Now(), EventCount: r.eventCount}
}

// runBatch runs the World for about eventsPerCheck events, but not past time end. It returns the new events, the number
// of the first one, and whether the run ends after them.
func (r *runResult) runBatch(world *sim.World, end consensus.Time) (first int, events []trace.Event, isLast bool) {
	world.RunUntil(end, eventsPerCheck)
	first, events = world.Drain()
	r.eventCount = first + len(events)
	isLast = world.Now() >= end || r.eventCount > runEventsMax || len(events) == 0
	return first, events, isLast
}
