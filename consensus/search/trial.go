package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Found is a run that breaks a promise, or that stalls.
type Found struct {
	Script          scenario.Script
	Failure         string // ID of the invariant, or the reason of a stall, such as NoLeader
	InvariantNumber uint8  // in the protocol's list, from 1; 0 for a stall
	At              consensus.Time
	Events          int // the number of events before the failure
	// UnrelatedPromise is true if none of the rules that are off protects the broken promise.
	UnrelatedPromise bool
}

// Size estimates how hard the run is to understand, in events. A smaller run is easier.
func (f *Found) Size() int {
	const actionSize, otherPromiseSize = 20, 500
	n := f.Events + actionSize*len(f.Script.Actions)
	if f.UnrelatedPromise {
		n += otherPromiseSize
	}
	return n
}

// newFound describes a broken invariant of a script. It returns nil if the violation does not count: rules are off,
// none of them protects the invariant, and the algorithm does not promise it.
func newFound(script scenario.Script, p *consensus.Protocol, invariant int, at consensus.Time, events int) *Found {
	i := &p.Invariants[invariant]
	f := &Found{Script: script, Failure: i.ID, InvariantNumber: uint8(invariant + 1), At: at, Events: events}
	f.UnrelatedPromise = len(script.Setup.RulesOff) > 0 && !slices.ContainsFunc(p.Rules, func(r consensus.Rule) bool {
		return r.Protects == f.Failure && slices.Contains(script.Setup.RulesOff, r.ID)
	})
	if f.UnrelatedPromise && i.Unpromised {
		return nil
	}
	return f
}

// rulePair is two rules that followed each other on a node.
type rulePair [2]consensus.RuleID

// trial is the result of one run.
type trial struct {
	found         *Found
	eventCount    int
	pairTimes     map[rulePair]consensus.Time // when each pair first occurred
	nearMissTimes []consensus.Time            // when a rule that is off would have made a difference

	rulesOff consensus.RuleSet
	lastRule [consensus.NodesMax + 1]consensus.RuleID // by node
}

// observeRule records the rule of an event in pairTimes and nearMissTimes. Event.Rule also holds the cause of a Loss
// and the lie of a Send, so these count as rules. That is harmless: it only affects which runs are tried next.
func (t *trial) observeRule(e *trace.Event) {
	pair := rulePair{t.lastRule[e.Node], e.Rule}
	if _, ok := t.pairTimes[pair]; !ok {
		t.pairTimes[pair] = e.T
	}
	t.lastRule[e.Node] = e.Rule
	if t.rulesOff.Has(e.Rule) && len(t.nearMissTimes) < nearMissesMax {
		t.nearMissTimes = append(t.nearMissTimes, e.T)
	}
}

// nearMissesMax bounds trial.nearMissTimes.
const nearMissesMax = 32

const (
	// trialEventsMax is the number of events after which a trial stops.
	trialEventsMax = 200_000
	// eventsPerJudging is the number of events after which the answers of clients are judged.
	eventsPerJudging = 4096
)

// seekViolations is the value of seeksStalls for a trial that looks for broken promises.
const seekViolations = false

// runTrial runs a script until a promise is broken. If seeksStalls is set, it ignores promises, and looks only for a lack
// of progress at the end.
func runTrial(script scenario.Script, seeksStalls bool) (result trial, err error) {
	world, err := registry.Start(script)
	if err != nil {
		return result, err
	}
	result.pairTimes = map[rulePair]consensus.Time{}
	protocol := world.Protocol()
	judge := NewJudge(world)
	for _, id := range script.Setup.RulesOff {
		if r, ok := protocol.Rule(id); ok {
			result.rulesOff = result.rulesOff.With(r)
		}
	}
	liveness := progressTracker{
		initialNodes: script.Setup.Nodes, isLeader: map[consensus.NodeID]bool{}, changedDials: map[dialPlace]bool{},
	}
	for {
		world.RunUntil(script.Duration, eventsPerJudging)
		first, events := world.Drain()
		for i := range events {
			e := &events[i]
			switch {
			case e.Kind == trace.Violation && !seeksStalls:
				result.found = newFound(script, protocol, int(e.Sub), e.T, first+i)
			case e.Rule != 0 && e.Node.IsNode():
				result.observeRule(e)
			}
			if result.found != nil {
				result.eventCount = first + i + 1
				return result, nil
			}
			if seeksStalls {
				liveness.observe(e, protocol.Roles)
			} else {
				judge.Observe(e, uint32(first+i))
			}
		}
		result.eventCount = first + len(events)
		judge.Run()
		if len(judge.Anomalies) > 0 {
			if i := linearizabilityIndex(protocol); i >= 0 {
				wrongAnswer := judge.Anomalies[0].AnswerEvent
				result.found = newFound(script, protocol, i, judge.answerTimes[wrongAnswer], int(wrongAnswer))
			}
			return result, nil
		}
		if seeksStalls && world.ActionsDone() == len(world.Actions()) && liveness.hasRecovered() {
			return result, nil
		}
		why := liveness.stallReason(world.Now(), protocol)
		if seeksStalls && world.Now() >= script.Duration && why != "" {
			result.found = &Found{Script: script, Failure: why, At: world.Now(), Events: result.eventCount}
		}
		if world.Now() >= script.Duration || result.eventCount > trialEventsMax || len(events) == 0 {
			return result, nil
		}
	}
}
