package search

import (
	"slices"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Found is a run that breaks a promise.
type Found struct {
	Script scenario.Script
	Broke  string // ID of the invariant, or why nobody makes progress
	Number uint8  // the number of the invariant in the protocol's list, from 1; 0: nobody makes progress
	At     consensus.Time
	Events int // the number of events until then
	// Other says that none of the rules that are off protects the broken promise.
	Other bool
}

// Size estimates how hard the run is to understand, in events. A smaller run is easier.
func (f *Found) Size() int {
	const actionSize, otherPromiseSize = 20, 500
	n := f.Events + actionSize*len(f.Script.Actions)
	if f.Other {
		n += otherPromiseSize
	}
	return n
}

// newFound describes a broken invariant of a script. It returns nil if the violation does not count: rules are off,
// none of them protects the invariant, and the algorithm does not promise it.
func newFound(s scenario.Script, p *consensus.Protocol, invariant int, at consensus.Time, events int) *Found {
	i := &p.Invariants[invariant]
	f := &Found{Script: s, Broke: i.ID, Number: uint8(invariant + 1), At: at, Events: events}
	f.Other = len(s.Setup.Off) > 0 && !slices.ContainsFunc(p.Rules, func(r consensus.Rule) bool {
		return r.Protects == f.Broke && slices.Contains(s.Setup.Off, r.ID)
	})
	if f.Other && i.Unpromised {
		return nil
	}
	return f
}

// rulePair is two rules that followed each other on a node.
type rulePair [2]consensus.RuleID

// trial is what a run has shown.
type trial struct {
	found  *Found
	events int
	pairs  map[rulePair]consensus.Time // when they followed each other first
	missed []consensus.Time            // when a rule that is off would have made a difference

	off      consensus.RuleSet
	lastRule [consensus.NodesMax + 1]consensus.RuleID // by node
}

// observeRule records the rule of an event in pairs and missed. The cause of a Loss and the lie of a Send are in the
// same field, and count like rules. That only steers which runs are tried next.
func (t *trial) observeRule(e *trace.Event) {
	pair := rulePair{t.lastRule[e.Node], e.Rule}
	if _, ok := t.pairs[pair]; !ok {
		t.pairs[pair] = e.T
	}
	t.lastRule[e.Node] = e.Rule
	if t.off.Has(e.Rule) && len(t.missed) < missedMax {
		t.missed = append(t.missed, e.T)
	}
}

// missedMax bounds trial.missed.
const missedMax = 32

const (
	// eventsMax is the number of events after which a trial stops.
	eventsMax = 200_000
	// judgeEvery is the number of events after which the answers of clients are judged.
	judgeEvery = 4096
)

// runTrial runs a script until a promise is broken. If stalls is set, it ignores promises, and looks only for a lack of
// progress at the end.
func runTrial(s scenario.Script, stalls bool) (t trial, err error) {
	w, err := registry.Start(s)
	if err != nil {
		return t, err
	}
	t.pairs = map[rulePair]consensus.Time{}
	p := w.Protocol()
	j := NewJudge(w)
	for _, id := range s.Setup.Off {
		if r, ok := p.Rule(id); ok {
			t.off = t.off.With(r)
		}
	}
	liveness := progress{nodes: s.Setup.Nodes, leads: map[consensus.NodeID]bool{}, changedDials: map[dialPlace]bool{}}
	for {
		w.RunUntil(s.For, judgeEvery)
		first, events := w.Drain()
		for i := range events {
			e := &events[i]
			switch {
			case e.Kind == trace.Violation && !stalls:
				t.found = newFound(s, p, int(e.Sub), e.T, first+i)
			case e.Rule != 0 && e.Node.IsNode():
				t.observeRule(e)
			}
			if t.found != nil {
				t.events = first + i + 1
				return t, nil
			}
			if stalls {
				liveness.observe(e, p.Roles)
			} else {
				j.Observe(e, uint32(first+i))
			}
		}
		t.events = first + len(events)
		j.Run()
		if len(j.Anomalies) > 0 {
			if i := linearizabilityIndex(p); i >= 0 {
				t.found = newFound(s, p, i, j.times[j.Anomalies[0].Answer], int(j.Anomalies[0].Answer))
			}
			return t, nil
		}
		if stalls && w.Done() == len(w.Actions()) && liveness.recovered() {
			return t, nil
		}
		if why := liveness.stallReason(w.Now(), p); stalls && w.Now() >= s.For && why != "" {
			t.found = &Found{Script: s, Broke: why, At: w.Now(), Events: t.events}
		}
		if w.Now() >= s.For || t.events > eventsMax || len(events) == 0 {
			return t, nil
		}
	}
}
