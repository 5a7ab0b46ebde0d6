package view

import (
	"strings"

	"parley/consensus"
)

// Breach is a broken promise: a violated invariant, or an answer that is not linearizable.
type Breach struct {
	Event int
	T     consensus.Time
	Name  string // "Election Safety"
	Text  string // what happened
	Trap  Trap   // the crash of an own engine (one that a visitor supplies); empty for other breaches

	// Index and Nodes locate where two logs contradict each other. Index is 0 if the invariant is not about a position
	// in the log.
	Index consensus.Index
	Nodes [2]consensus.NodeID
}

// Violations returns the violations up to the cursor, at most limit, the latest first. It leaves out violations that
// only identify a lying node.
func (run *Run) Violations(at Cursor, limit int) []Breach {
	var all []Breach
	events := run.index.eventsByMark[MarkViolation]
	for k := len(events) - 1; k >= 0 && len(all) < limit; k-- {
		i := int(events[k])
		if i >= at.Events || run.blamesLiar(run.Event(i)) {
			continue
		}
		all = append(all, run.breachOfViolation(i))
	}
	return all
}

// breachOfViolation describes event i, which is a violation.
func (run *Run) breachOfViolation(i int) Breach {
	e := run.Event(i)
	name, _, text := run.describeViolation(e)
	b := Breach{Event: i, T: e.T, Name: name, Text: text}
	if trap, ok := run.LastTrap(i, e.Node); ok && trap.T == e.T {
		b.Trap = trap
	}
	p := run.protocol()
	isAboutLogIndex := e.Invariant() < len(p.Invariants) && strings.Contains(p.Invariants[e.Invariant()].Violation, p.IndexWord+" {a}")
	if isAboutLogIndex {
		b.Index = e.Index()
		b.Nodes = [2]consensus.NodeID{e.Node, e.Peer}
	}
	return b
}

// AlarmingBreach returns the last violation up to the cursor, and whether it deserves an alarm. A violation is harmless
// if the algorithm never promised the invariant and no fault or request came before it. For example, two nodes may both
// become the leader at the start.
func (run *Run) AlarmingBreach(at Cursor) (b Breach, isAlarming bool) {
	latest := run.Violations(at, 1)
	if len(latest) == 0 {
		return b, false
	}
	b = latest[0]
	invariants, invariantIndex := run.protocol().Invariants, run.Event(b.Event).Invariant()
	unpromised := invariantIndex < len(invariants) && invariants[invariantIndex].NotGuaranteed
	afterRequest := len(run.index.requests) > 0 && int(run.index.requests[0].invokeEvent) < b.Event
	afterFault := countBefore(run.index.eventsByMark[MarkFault], b.Event) > 0
	return b, !unpromised || afterRequest || afterFault
}

// FirstBreach returns the first broken promise in the known part of the run: a violated invariant, or an answer that is
// not linearizable.
func (run *Run) FirstBreach() (b Breach, ok bool) {
	for _, i := range run.index.eventsByMark[MarkViolation] {
		if !run.blamesLiar(run.Event(int(i))) {
			b, ok = run.breachOfViolation(int(i)), true
			break
		}
	}
	anomalies := run.answerCheck.Anomalies
	if len(anomalies) == 0 {
		return b, ok
	}
	i := int(anomalies[0].AnswerEvent)
	if ok && b.Event <= i {
		return b, true
	}
	return Breach{Event: i, T: run.Event(i).T, Name: run.Lang.Get("seen.promise"), Text: run.describeWrongAnswer(anomalies[0])}, true
}
