package runner

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/live/frame"
)

// Mirror repeats the run of a live room. The World of the room is at the relay, so the Mirror
// answers the questions of the page about any moment. It runs only when there is a question.
//
// The room reports its progress in heads (frame.Head): a time, a number of events and their digest. The Mirror runs
// at most up to the last head. It compares its own digest with those of the heads, and refuses to answer if they differ.
type Mirror struct {
	nodeCount int // the number of nodes after the last action
	answers   responseChecker
	script    string

	run            *run
	pendingActions []scenario.Action
	pendingHeads   []frame.Head   // not compared yet, in order
	quietUntil     consensus.Time // of the last head
	comparedEvents int
	comparedUntil  consensus.Time // the time of the last head that was compared
	err            error          // why the mirror cannot answer, or nil
}

// headSpacing is the smallest number of events between two stored heads. Before it answers, the mirror
// runs to the next stored head, to compare the digests.
const headSpacing = 512

// NewMirror returns the mirror of a room that begins with this script.
func NewMirror(script string) *Mirror {
	return &Mirror{script: script}
}

// AddAction adds an action of the room, as a line of a script.
func (m *Mirror) AddAction(line string) {
	if !m.ensureRun() {
		return
	}
	setup := m.run.script.Setup
	setup.IncludeAddedNodes(m.run.script.Actions)
	setup.Nodes = max(setup.Nodes, m.nodeCount)
	a, err := scenario.ParseAction(line, &setup)
	if err != nil {
		m.err = phrase.Errorf("the room sent an unknown action: {1}", err)
		return
	}
	setup.IncludeAddedNodes([]scenario.Action{a})
	m.pendingActions = append(m.pendingActions, a)
	m.nodeCount = setup.Nodes
}

// AddHead adds a Head of the room. All actions before it must have been added.
func (m *Mirror) AddHead(h frame.Head) {
	if h.EventCount == 0 { // the run has not begun, so the room has not even sent the events of its setup
		return
	}
	m.quietUntil = h.QuietUntil
	n := len(m.pendingHeads)
	hasNoNewEvents := n > 0 && m.pendingHeads[n-1].EventCount == h.EventCount
	isTooClose := n > 1 && h.EventCount < m.pendingHeads[n-2].EventCount+headSpacing
	if hasNoNewEvents || isTooClose {
		m.pendingHeads[n-1] = h
	} else {
		m.pendingHeads = append(m.pendingHeads, h)
	}
}

// Answer answers Inspect, GetLink, CheckLogs and CheckResponses.
func (m *Mirror) Answer(f frame.Frame) frame.Frame {
	answer, err := m.answerOrFail(f)
	if err != nil {
		return Refusal(err)
	}
	return answer
}

func (m *Mirror) answerOrFail(f frame.Frame) (frame.Frame, error) {
	if f, ok := f.(frame.CheckResponses); ok {
		return m.answers.check(f)
	}
	if m.ensureRun() {
		if f, ok := f.(frame.Inspect); ok {
			m.runToEvent(int(f.AfterEvents))
		} else {
			m.runToEvent(math.MaxInt)
			m.finishMoment()
		}
		m.run.quietUntil = m.quietUntil
	}
	if m.err != nil {
		return nil, m.err
	}
	return m.run.answer(f)
}

// ensureRun creates the run if there is none yet. It returns false if the mirror has an error.
func (m *Mirror) ensureRun() bool {
	if m.run == nil && m.err == nil {
		m.run, m.err = newRun(m.script)
	}
	return m.err == nil
}

// runToEvent continues the run to the first head with at least that many events, or to the last head.
func (m *Mirror) runToEvent(eventCount int) {
	for m.err == nil && len(m.pendingHeads) > 0 && m.comparedEvents < eventCount {
		head := m.pendingHeads[0]
		m.pendingHeads = m.pendingHeads[1:]
		m.replayToHead(head)
		if m.err == nil {
			m.compareDigest(head)
		}
		m.comparedEvents = int(head.EventCount)
		m.comparedUntil = head.Time
	}
}

// replayToHead continues the run, with the actions of the room, until it has as many events as the head. It stops
// earlier if an action fails, or if nothing more happens.
func (m *Mirror) replayToHead(head frame.Head) {
	for m.err == nil && m.replayedEvents() < int(head.EventCount) {
		eventsBefore := m.replayedEvents()
		hasAction := m.hasActionDueBy(head.Time)
		until := head.Time
		if hasAction {
			until = m.pendingActions[0].At
		}
		reachedTime := m.run.history.RunUntil(until, int(head.EventCount)-eventsBefore)
		if reachedTime && hasAction {
			m.applyNextAction()
		} else if reachedTime || m.replayedEvents() == eventsBefore {
			return
		}
	}
}

func (m *Mirror) replayedEvents() int { return m.run.history.Head().EventCount() }

// hasActionDueBy reports whether an action is pending at or before time t.
func (m *Mirror) hasActionDueBy(t consensus.Time) bool {
	return len(m.pendingActions) > 0 && m.pendingActions[0].At <= t
}

// compareDigest sets m.err if the run differs from that of the room at a head.
func (m *Mirror) compareDigest(head frame.Head) {
	w := m.run.history.Seek(int(head.EventCount))
	if w.EventCount() != int(head.EventCount) || w.Digest() != trace.Digest(head.Digest) {
		m.err = phrase.Errorf("details are not available: this browser's replay differs from the room's run at {1}",
			scenario.FormatSpan(head.Time))
	}
}

// finishMoment applies the remaining actions at the time of the last head, and runs the remaining events of that time.
// The room has already reported these actions, even if they have caused no events yet.
func (m *Mirror) finishMoment() {
	for m.err == nil && m.hasActionDueBy(m.comparedUntil) {
		m.applyNextAction()
	}
	m.run.history.RunUntil(m.comparedUntil, noEventLimit)
}

// applyNextAction inserts the first pending action into the run. If that fails, it sets m.err.
func (m *Mirror) applyNextAction() {
	if err := m.run.history.Insert(m.pendingActions[0]); err != nil {
		m.err = phrase.Errorf("an action from the room is impossible here: {1}", err)
		return
	}
	m.pendingActions = m.pendingActions[1:]
}
