package view

import (
	"parley/consensus"
	"parley/consensus/trace"
)

// Class says what a line of the feed is about. It decides the line's mark.
type Class uint8

// Classes of lines.
const (
	ClassDetail    Class = iota // routine
	ClassRule                   // a rule fired, and nothing changed that has a class of its own
	ClassElection               // roles, terms, votes, leaders
	ClassLog                    // entries
	ClassCommit                 // entries that are committed, chosen or applied
	ClassClient                 // requests and answers
	ClassLoss                   // messages that were lost, duplicated or delayed
	ClassFault                  // faults and repairs
	ClassSetting                // dials, options and rules that were changed
	ClassViolation              // a broken invariant
)

// String returns the name of the class for style sheets.
func (c Class) String() string {
	if int(c) < len(classNames) {
		return classNames[c]
	}
	return classNames[ClassDetail]
}

var classNames = [...]string{"detail", "rule", "election", "log", "commit", "client", "loss", "fault", "setting", "violation"}

// storyLine is an event that belongs to the story. The story is all events that change something, without routine
// such as heartbeats.
type storyLine struct {
	event   uint32
	repeats uint16 // how many equal lines come right before it; the feed shows them all as one
	class   Class
}

// block collects the events of one step of one node: notes, timers that it set, messages that it
// sent.
type block struct {
	isFirst  bool     // the node's first step after a Boot
	changed  bool     // something changed, was refused, or carries commands
	class    Class    // the class of the most important change
	pending  []uint32 // the events that get a line if something changed: Rule events, and Send events of lies
	fallback uint32   // the event+1 that gets a line if no rule fired; 0: none
	sends    []uint32 // send numbers

	previewed int // how many lines at the end of the story come from previewBlock
}

// inBlock reports whether events of that kind are part of a block.
func inBlock(k trace.Kind) bool {
	return k.IsNote() || k == trace.TimerSet || k == trace.TimerCancel || k == trace.Send
}

// continuesBlock reports whether event i is in the same block as the event before it.
func (s *Run) continuesBlock(i int) bool {
	if i <= 0 || i >= s.Len() {
		return false
	}
	a, b := s.Event(i-1), s.Event(i)
	return inBlock(a.Kind) && inBlock(b.Kind) && a.Node == b.Node && a.T == b.T
}

// classify decides whether event i belongs to the story.
func (x *index) classify(s *Run, i int, e *trace.Event) {
	b := &x.block
	x.story, b.previewed = x.story[:len(x.story)-b.previewed], 0
	if !inBlock(e.Kind) {
		x.closeBlock(s)
		if c := x.classOutsideBlock(s, i, e); c != ClassDetail {
			x.addLine(s, i, c)
			if c == ClassFault || c == ClassSetting {
				clear(x.attempts)
			}
		}
		return
	}
	if !s.continuesBlock(i) {
		x.closeBlock(s)
		b.isFirst = s.isFirstAfterBoot(i)
	}
	if s.Source.Real || s.hasOwnEngine() && !b.isFirst {
		if c := s.realClass(e); c != ClassDetail {
			x.addLine(s, i, c)
		}
	}
	switch e.Kind {
	case trace.Rule:
		b.pending = append(b.pending, uint32(i))
		b.changed = b.changed || b.isFirst || x.storyRules.Has(e.Rule) // the feed shows with which state a node starts
		b.changed = b.changed || x.mechanisms.Has(e.Rule) && !s.isRoutineRule(e)
	case trace.Role, trace.Term, trace.Vote, trace.Tally, trace.Leader:
		b.recordChange(ClassElection)
		if e.Kind == trace.Role || b.fallback == 0 {
			b.fallback = uint32(i) + 1
		}
	case trace.Entry, trace.Truncate, trace.Compact:
		b.recordChange(ClassLog)
		b.fallback = uint32(i) + 1
	case trace.Commit, trace.Chosen, trace.Apply:
		b.recordChange(ClassCommit)
		if e.Kind == trace.Commit {
			b.fallback = uint32(i) + 1
		}
	case trace.Send:
		b.sends = append(b.sends, e.ID)
		if e.Rule != 0 {
			b.pending = append(b.pending, uint32(i))
		}
		if e.Flags&(consensus.FlagNo|consensus.FlagPayload) != 0 || e.Sub < uint8(consensus.KindEngine) {
			b.changed = true
		}
	}
}

// isFirstAfterBoot reports whether the block that begins at event i is the first after its node's Boot.
func (s *Run) isFirstAfterBoot(i int) bool {
	for i--; i >= 0 && s.Event(i).Node == s.Event(i+1).Node; i-- {
		switch s.Event(i).Kind {
		case trace.Boot:
			return true
		case trace.Write, trace.Sync:
		default:
			return false
		}
	}
	return false
}

// recordChange notes that the step changed something of a class. Commits count more than elections, and
// elections more than logs.
func (b *block) recordChange(c Class) {
	b.changed = true
	if b.class < ClassElection || c == ClassCommit || c == ClassElection && b.class == ClassLog {
		b.class = c
	}
}

// closeBlock ends the block. Only now is it known whether its rules belong to the story.
func (x *index) closeBlock(s *Run) {
	b := &x.block
	x.tellBlock(s, b.changed && !x.repeatsAttempt(s, true))
	*b = block{pending: b.pending[:0], sends: b.sends[:0]}
}

// previewBlock adds the lines of the block with which the trace ends, because no further event may come to close it. The
// block may also go on, so the next event removes these lines again.
func (x *index) previewBlock(s *Run) {
	before := len(x.story)
	x.tellBlock(s, x.block.changed && !x.repeatsAttempt(s, false))
	x.block.previewed = len(x.story) - before
}

// tellBlock adds the lines of the block to the story if it is news. Otherwise it marks its messages as routine.
func (x *index) tellBlock(s *Run, isNews bool) {
	b := &x.block
	for _, id := range b.sends {
		if id > 0 && int64(id) <= int64(len(x.routine)) {
			x.routine[id-1] = !isNews
		}
	}
	if isNews {
		class := max(b.class, ClassRule)
		for _, i := range b.pending {
			// At time 0, one line says that all nodes start, so the restart rule gets none. Other rules that fire
			// during the start do get a line.
			if e := s.Event(int(i)); e.Kind == trace.Send {
				x.addLine(s, int(i), ClassFault)
			} else if !s.isRoutineRule(e) && (!b.isFirst || e.T > 0 || e.Rule != x.restartRule) {
				x.addLine(s, int(i), class)
			}
		}
		if len(b.pending) == 0 && b.fallback > 0 && !b.isFirst && !s.Source.Real && !s.hasOwnEngine() {
			x.addLine(s, int(b.fallback)-1, class)
		}
	}
}

// isRoutineRule reports whether the outcome of a rule is routine.
func (s *Run) isRoutineRule(e *trace.Event) bool {
	r := s.rule(e.Rule)
	return r != nil && r.Quiet>>e.Sub&1 == 1
}

// classOutsideBlock returns the class of an event outside blocks; ClassDetail for routine.
func (x *index) classOutsideBlock(s *Run, i int, e *trace.Event) Class {
	switch e.Kind {
	case trace.Loss:
		if trace.Cause(e.Rule) == trace.CauseDropped || x.sentBefore(e.ID, i) && !x.routine[e.ID-1] {
			return ClassLoss
		}
	case trace.Duplicate:
		// The network makes copies when a message is sent. A later copy was made by a person.
		if x.sentBefore(e.A, i) && s.Event(int(x.sent[e.A-1])-1).T != e.T {
			return ClassFault
		}
	case trace.Delay, trace.Lie, trace.Liar:
		return ClassFault
	case trace.Invoke, trace.Retry, trace.Answer, trace.Refuse, trace.GiveUp:
		return ClassClient
	case trace.Served:
		if e.Sub == trace.ServedLost {
			return ClassViolation
		}
		return ClassClient
	case trace.Boot:
		if e.T > 0 || i == 0 {
			return ClassFault
		}
	case trace.Crash, trace.Cut, trace.Heal, trace.WriteLost, trace.Refused, trace.Pause, trace.Wake, trace.Wipe, trace.Removed:
		return ClassFault
	case trace.Partition:
		if e.Sub == 0 {
			return ClassFault
		}
	case trace.Clock, trace.Dial, trace.Option, trace.Switch:
		if e.T > 0 || i > 0 && e.ID > 0 {
			return ClassSetting
		}
	case trace.Added, trace.Operate:
		return ClassSetting
	case trace.Violation:
		return ClassViolation
	case trace.Remark:
		return ClassRule
	}
	return ClassDetail
}

// repeatsMax bounds how many equal lines are shown as one.
const repeatsMax = 9999

// addLine adds event i to the story.
func (x *index) addLine(s *Run, i int, c Class) {
	line := storyLine{event: uint32(i), class: c}
	if n := len(x.story); n > 0 && s.isRepetition(s.Event(int(x.story[n-1].event)), s.Event(i)) && x.story[n-1].repeats < repeatsMax {
		line.repeats = x.story[n-1].repeats + 1
	}
	x.story = append(x.story, line)
}

// isRepetition reports whether the feed shows two neighbouring events as one line.
func (s *Run) isRepetition(a, b *trace.Event) bool {
	if a.Kind != b.Kind {
		return false
	}
	switch a.Kind {
	case trace.Rule:
		sameSlot := a.A == b.A || !s.Protocol.Slots
		return a.Rule == b.Rule && a.Sub == b.Sub && a.Node == b.Node && a.Peer == b.Peer && a.Term == b.Term && sameSlot
	case trace.Loss:
		return a.Rule == b.Rule && a.Peer == b.Peer
	case trace.Cut, trace.Heal:
		return a.T == b.T
	case trace.Retry, trace.Refuse:
		return a.Node == b.Node && a.Peer == b.Peer
	case trace.Violation:
		return a.Sub == b.Sub
	}
	return false
}

// Block returns the range of events that belong to the same step of a node as event i. An event
// outside blocks forms a range of its own.
func (s *Run) Block(i int) (first, end int) {
	if i < 0 || i >= s.Len() {
		return 0, 0
	}
	first, end = i, i+1
	for s.continuesBlock(first) {
		first--
	}
	for s.continuesBlock(end) {
		end++
	}
	return first, end
}
