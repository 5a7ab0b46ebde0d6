package sim

import (
	"math/bits"
	"sort"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Bounds of a History.
const (
	// checkpointEvery is the number of events between two checkpoints of a short run.
	checkpointEvery = 1024
	// checkpointsMax is the largest number of checkpoints. After that, every second one is dropped
	// and the distance between two of them doubles.
	checkpointsMax = 256
	// checkpointsHeldMax bounds the sum of World.Held over all checkpoints. They need much less memory than that,
	// because they share most of their data.
	checkpointsHeldMax = 4 * HeldMax
)

// History is a run with all its moments. It keeps clones of the World at checkpoints. For any
// other moment it clones the checkpoint before it and runs on. The setup and the actions decide
// everything, so this gives the same events again.
type History struct {
	head               *World
	checkpoints        []*World       // in the order of time; the first is the World before the first event
	held               int            // the sum of what the checkpoints hold
	checkpointDistance int            // events between two checkpoints
	stepStarts         bitset         // the events that begin a step
	checks             []trace.Digest // see Checks

	// cursor is the World that Seek returned last, or nil. Running on from it makes it cheap to
	// look at one moment after the other.
	cursor *World
}

// NewHistory begins a run with recorded actions. The error is a sentence.
func NewHistory(c Config, actions []scenario.Action) (*History, error) {
	w, err := New(c)
	if err != nil {
		return nil, err
	}
	if err := w.Schedule(actions); err != nil {
		return nil, err
	}
	h := &History{head: w, checkpointDistance: checkpointEvery}
	h.stepStarts.set(0)
	h.addCheckpoint()
	return h, nil
}

// Head returns the World at the end of the run. You may read and drain it. Only the History may
// change it.
func (h *History) Head() *World { return h.head }

// Actions returns all actions of the run, past and future. The slice must not be changed.
func (h *History) Actions() []scenario.Action { return h.head.plan }

// Checks returns a digest for each action that has happened: that of all events up to and including
// the action's own. The slice must not be changed, and is valid until the next action.
func (h *History) Checks() []trace.Digest { return h.checks }

// RunUntil moves the head on; see World.RunUntil.
func (h *History) RunUntil(until consensus.Time, maxEvents int) bool {
	w := h.head
	bound := w.Events() + maxEvents
	for maxEvents <= 0 || w.Events() < bound {
		before := w.Events()
		if !w.StepUntil(until) {
			return w.advanceTime(until)
		}
		h.recordStep(before)
	}
	return false
}

// recordStep records a step of the head. before is the number of events when the step began.
func (h *History) recordStep(before int) {
	if h.head.actionsDone > len(h.checks) {
		h.checks = append(h.checks, h.head.Digest())
	}
	if h.head.Events() > before {
		h.stepStarts.set(before)
	}
	for h.checkpointDue() && h.checkpointsFull() {
		h.thinCheckpoints()
	}
	if h.checkpointDue() {
		h.addCheckpoint()
	}
}

// checkpointDue reports whether it is time for another checkpoint.
func (h *History) checkpointDue() bool {
	return h.head.Events() >= h.checkpoints[len(h.checkpoints)-1].Events()+h.checkpointDistance
}

// checkpointsFull reports whether another checkpoint would exceed the bounds.
func (h *History) checkpointsFull() bool {
	return len(h.checkpoints) > checkpointsMax || len(h.checkpoints) > 1 && h.held+h.head.heldBytes > checkpointsHeldMax
}

// thinCheckpoints drops every second checkpoint.
func (h *History) thinCheckpoints() {
	kept := h.checkpoints[:0]
	for i, checkpoint := range h.checkpoints {
		if i%2 == 0 {
			kept = append(kept, checkpoint)
		} else {
			h.held -= checkpoint.heldBytes
		}
	}
	clear(h.checkpoints[len(kept):])
	h.checkpoints = kept
	h.checkpointDistance *= 2
}

func (h *History) addCheckpoint() {
	checkpoint := h.head.Clone()
	checkpoint.Mute(true)
	h.checkpoints = append(h.checkpoints, checkpoint)
	h.held += checkpoint.heldBytes
}

// Seek returns the World after the first n events. If event n-1 is in the middle of a step, it
// returns the World before that step. The World belongs to the History: do not change it, and
// clone it if you need it after the next call of a method.
func (h *History) Seek(n int) *World {
	if n >= h.head.Events() {
		return h.head
	}
	n = h.stepStarts.last(max(n, 0))
	w := h.rewindCursor(func(w *World) bool { return w.Events() <= n })
	for w.Events() < n {
		if !w.Step() {
			break
		}
	}
	if w.Events() != n {
		panic("sim: the same actions gave another run")
	}
	return w
}

// SeekTime returns the World at time t, after everything that happened then, including actions.
// Like that of Seek, this World belongs to the History.
func (h *History) SeekTime(t consensus.Time) *World {
	if t >= h.head.now {
		return h.head
	}
	w := h.rewindCursor(func(w *World) bool { return w.now <= t })
	w.RunUntil(t, 0)
	return w
}

// rewindCursor sets the cursor to the latest known World for which before is true, and returns it.
func (h *History) rewindCursor(before func(*World) bool) *World {
	// before is always true for the first checkpoint.
	checkpoint := h.checkpoints[sort.Search(len(h.checkpoints)-1, func(i int) bool { return !before(h.checkpoints[i+1]) })]
	if c := h.cursor; c == nil || !before(c) || c.Events() < checkpoint.Events() || c.now < checkpoint.now {
		h.cursor = checkpoint.Clone()
		h.cursor.Mute(true)
	}
	h.cursor.plan = h.head.plan // a checkpoint has only the actions that were known when it was made
	return h.cursor
}

// Act does an action at a.At and records it. It drops all later actions. If a.At is before the head, this is a fork,
// which also drops all later events. If a.At is after the head, Act first runs to that time. That can take long, so
// call RunUntil before to do it in pieces.
//
// Act returns how many events stay, and whether it has dropped anything. The error is a sentence. After an error the
// run is the same, except that the head may be further ahead.
func (h *History) Act(a scenario.Action) (kept int, forked bool, err error) {
	head := h.head
	if a.At >= head.now {
		h.RunUntil(a.At, 0)
	} else {
		head = h.SeekTime(max(a.At, 0)).Clone()
	}
	kept = head.Events()
	forked = kept < h.head.Events() || head.actionsDone < len(h.head.plan)
	trial := head.Clone() // an impossible action must not change the run
	trial.dropFutureActions()
	if err := trial.Act(a); err != nil {
		return 0, false, err
	}
	if head != h.head {
		h.adopt(head)
	}
	head.dropFutureActions()
	if err := head.Act(a); err != nil {
		panic("sim: the same actions gave another run: " + err.Error())
	}
	h.recordStep(kept)
	return kept, forked, nil
}

// Insert runs on to a.At and does an action there. Unlike Act, it keeps the later actions, and it
// does not fork. The error is a sentence; then the run is the same, except that the head may have
// moved on.
func (h *History) Insert(a scenario.Action) error {
	if a.At < h.head.now {
		return phrase.Errorf("the run is already at {1}, after {2}", formatTime(h.head.now), formatTime(a.At))
	}
	h.RunUntil(a.At, 0)
	before := h.head.Events()
	if err := h.head.Act(a); err != nil {
		return err
	}
	h.recordStep(before)
	return nil
}

// adopt replaces the head by a World of the past.
func (h *History) adopt(past *World) {
	past.events.clear()
	past.events.prepend(&h.head.events) // keep the events that were not drained yet
	h.head, h.cursor = past, nil
	h.checks = h.checks[:past.actionsDone]
	h.stepStarts.cut(past.Events())
	for k := len(h.checkpoints) - 1; h.checkpoints[k].Events() > past.Events(); k-- {
		h.held -= h.checkpoints[k].heldBytes
		h.checkpoints[k] = nil
		h.checkpoints = h.checkpoints[:k]
	}
}

// bitset is a set of numbers from 0.
type bitset []uint64

func (b *bitset) set(i int) {
	for len(*b) <= i/64 {
		*b = append(*b, 0)
	}
	(*b)[i/64] |= 1 << (i % 64)
}

// last returns the largest member up to i. 0 is always a member.
func (b bitset) last(i int) int {
	k := min(i/64, len(b)-1)
	word := b[k]
	if k == i/64 {
		word &= 1<<(i%64)<<1 - 1
	}
	for word == 0 {
		k--
		word = b[k]
	}
	return k*64 + bits.Len64(word) - 1
}

// cut removes i and all larger members.
func (b *bitset) cut(i int) {
	if i/64 < len(*b) {
		*b = (*b)[:i/64+1]
		(*b)[i/64] &= 1<<(i%64) - 1
	}
	b.set(0)
}
