package runner

import (
	"math"

	"parley/consensus"
	"parley/consensus/check/jury"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Mirror repeats the run of a live room. The World of the room is at the relay, so the Mirror
// answers the questions of the page about any moment. It runs only when there is a question, and at
// most up to the last Head. It compares its digest with those of the room, and refuses to answer if
// they differ.
type Mirror struct {
	nodes  int // the number of machines after the last action
	jury   jury.Jury
	script string

	run      *run
	actions  []scenario.Action // the actions that the mirror has not reached yet
	heads    []frame.Head      // not compared yet, in order
	compared int               // the number of events that were compared
	now      consensus.Time    // the time of the last comparison
	err      error             // why the mirror cannot answer; nil: it can
}

// headSpacing is the smallest number of events between two stored heads. The run has to reach the
// next one before an answer, to compare the digests.
const headSpacing = 512

// NewMirror returns the mirror of a room that begins with this script.
func NewMirror(script string) *Mirror {
	return &Mirror{script: script}
}

// AddAction adds an action of the room, as a line of a script.
func (m *Mirror) AddAction(line string) {
	if !m.begin() {
		return
	}
	setup := m.run.script.Setup
	setup.Grow(m.run.script.Actions)
	setup.Nodes = max(setup.Nodes, m.nodes)
	a, err := scenario.ParseAction(line, &setup)
	if err != nil {
		m.err = phrase.Errorf("an action of the room is unknown: {1}", err)
		return
	}
	setup.Grow([]scenario.Action{a})
	m.actions, m.nodes = append(m.actions, a), setup.Nodes
}

// AddHead adds a Head of the room. All actions before it must have been added.
func (m *Mirror) AddHead(h frame.Head) {
	n := len(m.heads)
	switch {
	case n > 0 && m.heads[n-1].Events == h.Events, n > 1 && h.Events < m.heads[n-2].Events+headSpacing:
		m.heads[n-1] = h
	default:
		m.heads = append(m.heads, h)
	}
}

// Answer answers Inspect, GetLink and Judge.
func (m *Mirror) Answer(f frame.Frame) frame.Frame {
	answer, err := m.answerOrFail(f)
	if err != nil {
		return Refusal(err)
	}
	return answer
}

func (m *Mirror) answerOrFail(f frame.Frame) (frame.Frame, error) {
	if f, ok := f.(frame.Judge); ok {
		return m.jury.Hear(f)
	}
	if m.begin() {
		if f, ok := f.(frame.Inspect); ok {
			m.reach(int(f.After))
		} else {
			m.reach(math.MaxInt)
			m.finish()
		}
	}
	if m.err != nil {
		return nil, m.err
	}
	return m.run.answer(f)
}

// begin makes the run if there is none yet. It returns false if the mirror has an error.
func (m *Mirror) begin() bool {
	if m.run == nil && m.err == nil {
		m.run, m.err = newRun(m.script)
	}
	return m.err == nil
}

// reach continues the run to the first head with at least that many events, or to the last head.
func (m *Mirror) reach(events int) {
	for m.err == nil && len(m.heads) > 0 && m.compared < events {
		h := m.heads[0]
		m.heads = m.heads[1:]
		m.runTo(h)
		m.compared, m.now = int(h.Events), h.Time
	}
}

// runTo continues the run to a head and compares the digests.
func (m *Mirror) runTo(h frame.Head) {
	r := m.run.history
	for {
		events := r.Head().Events()
		if events >= int(h.Events) {
			break
		}
		until, acts := h.Time, len(m.actions) > 0 && m.actions[0].At <= h.Time
		if acts {
			until = m.actions[0].At
		}
		reached := r.RunUntil(until, int(h.Events)-events)
		if reached && acts {
			if !m.act() {
				return
			}
		} else if reached || r.Head().Events() == events {
			break // nothing more happens
		}
	}
	if w := r.Seek(int(h.Events)); w.Events() != int(h.Events) || w.Digest() != trace.Digest(h.Digest) {
		m.err = phrase.Errorf("details are not available: this browser gets another run than the room, at {1}", scenario.FormatSpan(h.Time))
	}
}

// finish completes the moment of the last head. The actions at that moment are known, even if they have no events
// yet.
func (m *Mirror) finish() {
	for m.err == nil && len(m.actions) > 0 && m.actions[0].At <= m.now {
		m.act()
	}
	m.run.history.RunUntil(m.now, 0)
}

// act does the next action at its time. If that fails, it sets err and returns false.
func (m *Mirror) act() bool {
	if err := m.run.history.Insert(m.actions[0]); err != nil {
		m.err = phrase.Errorf("an action of the room is impossible here: {1}", err)
		return false
	}
	m.actions = m.actions[1:]
	return true
}
