package view

import (
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/texts"
)

// Breach is a broken promise: a violated invariant, or an answer that is not linearizable.
type Breach struct {
	Event int
	T     consensus.Time
	Name  string // "Election Safety"
	Text  string // what happened
	Trap  Trap   // empty unless an own engine has crashed

	// Index and Nodes locate where two logs contradict each other. Index is 0 if the invariant is not about a position
	// in the log.
	Index consensus.Index
	Nodes [2]consensus.NodeID
}

// Violations returns the violations up to the cursor, at most limit, the latest first. It leaves out violations that
// only identify a lying node.
func (s *Run) Violations(at Cursor, limit int) []Breach {
	var all []Breach
	events := s.index.marks[MarkViolation]
	for k := len(events) - 1; k >= 0 && len(all) < limit; k-- {
		i := int(events[k])
		e := s.Event(i)
		if i >= at.Events || s.blamesLiar(e) {
			continue
		}
		name, _, text := s.describeViolation(e)
		b := Breach{Event: i, T: e.T, Name: name, Text: text}
		if trap, ok := s.LastTrap(i, e.Node); ok && trap.T == e.T {
			b.Trap = trap
		}
		p := s.protocol()
		isAboutLogIndex := int(e.Sub) < len(p.Invariants) && strings.Contains(p.Invariants[e.Sub].Violation, p.IndexWord+" {a}")
		if isAboutLogIndex {
			b.Index, b.Nodes = consensus.Index(e.A), [2]consensus.NodeID{e.Node, e.Peer}
		}
		all = append(all, b)
	}
	return all
}

// AlarmingBreach returns the last violation up to the cursor, and whether it deserves an alarm. A violation is harmless
// if the algorithm never promised the invariant and no fault or request came before it. For example, two nodes may both
// take over at the start. In a room with own engines, a trap no longer counts when its node is up again.
func (s *Run) AlarmingBreach(at Cursor) (b Breach, ok bool) {
	latest := s.Violations(at, 1)
	for len(latest) > 0 && s.isRecoveredTrap(at, latest[0]) {
		latest = s.Violations(s.At(latest[0].Event), 1)
	}
	if len(latest) == 0 {
		return b, false
	}
	b = latest[0]
	invariants, invariantIndex := s.protocol().Invariants, int(s.Event(b.Event).Sub)
	unpromised := invariantIndex < len(invariants) && invariants[invariantIndex].Unpromised
	afterRequest := len(s.index.requests) > 0 && int(s.index.requests[0].invokeEvent) < b.Event
	afterFault := countBefore(s.index.marks[MarkFault], b.Event) > 0
	return b, !unpromised || afterRequest || afterFault
}

// isRecoveredTrap reports whether a breach is the trap of an own engine in a room, and its node is up again at the cursor.
func (s *Run) isRecoveredTrap(at Cursor, b Breach) bool {
	if b.Trap.Headline == "" || s.Setup.File != scenario.FilesInTabs {
		return false
	}
	n := s.State(at.Events).Node(s.Event(b.Event).Node)
	return n != nil && n.Up
}

// FirstBreach returns the first broken promise in the known part of the run: a violated invariant, or an answer that is
// not linearizable.
func (s *Run) FirstBreach() (b Breach, ok bool) {
	if events := s.index.marks[MarkViolation]; len(events) > 0 {
		for _, first := range s.Violations(s.At(int(events[0])+1), 1) {
			b, ok = first, true
		}
	}
	if anomalies := s.judgement.Anomalies; len(anomalies) > 0 && (!ok || int(anomalies[0].AnswerEvent) < b.Event) {
		i := int(anomalies[0].AnswerEvent)
		b, ok = Breach{Event: i, T: s.Event(i).T, Name: texts.Get("seen.promise"), Text: s.describeWrongAnswer(anomalies[0])}, true
	}
	return b, ok
}
