package sim

import (
	"math/bits"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/threshold"
)

// Bounds of a History.
const (
	// firstCheckpointDistance is the number of events between two checkpoints of a short run.
	firstCheckpointDistance = 1024
	// checkpointsMax is the largest number of checkpoints. After that, every second one is dropped
	// and the distance between two of them doubles.
	checkpointsMax = 256
	// checkpointBytesMax bounds the sum of World.HeldBytes over all checkpoints. They need much less memory than that,
	// because they share most of their data.
	checkpointBytesMax = 4 * HeldMax
)

// History is a run with all its moments. It keeps clones of the World at checkpoints. For any
// other moment it clones the checkpoint before it and runs the clone forward. The setup and the
// actions determine the run, so this gives the same events again.
type History struct {
	head               *World
	checkpoints        []*World       // in the order of time; the first is the World before the first step
	checkpointBytes    int            // the sum of their World.HeldBytes
	checkpointDistance int            // events between two checkpoints
	stepStarts         bitset         // the events that begin a step
	actionDigests      []trace.Digest // see ActionDigests

	// cursor is the World that Seek returned last, or nil. Continuing from it makes it cheap to
	// look at one moment after the other.
	cursor *World
}

// NewHistory begins a run with recorded actions. The error can be shown to the user.
func NewHistory(c Config, actions []scenario.Action) (*History, error) {
	w, err := New(c)
	if err != nil {
		return nil, err
	}
	if err := w.Schedule(actions); err != nil {
		return nil, err
	}
	h := &History{head: w, checkpointDistance: threshold.Of(firstCheckpointDistance, 16)}
	h.stepStarts.set(0)
	h.addCheckpoint()
	return h, nil
}

// Head returns the World at the end of the run. You may read and drain it. Only the History may
// change it.
func (h *History) Head() *World { return h.head }

// Actions returns all actions of the run, past and future. The slice must not be changed.
func (h *History) Actions() []scenario.Action { return h.head.actions }

// ActionDigests returns a digest for each action that has happened: the digest of all events up to the end
// of that action. The slice must not be changed, and is valid until the next action.
func (h *History) ActionDigests() []trace.Digest { return h.actionDigests }

// RunUntil advances the head; see World.RunUntil.
func (h *History) RunUntil(until consensus.Time, maxEvents int) bool {
	w := h.head
	eventLimit := w.EventCount() + maxEvents
	for maxEvents <= 0 || w.EventCount() < eventLimit {
		eventsBefore := w.EventCount()
		if !w.StepUntil(until) {
			return w.advanceTime(until)
		}
		h.recordStep(eventsBefore)
	}
	return false
}

// recordStep records a step of the head. eventsBefore is the number of events when the step began.
func (h *History) recordStep(eventsBefore int) {
	if h.head.actionsDone > len(h.actionDigests) {
		h.actionDigests = append(h.actionDigests, h.head.Digest())
	}
	if h.head.EventCount() > eventsBefore {
		h.stepStarts.set(eventsBefore)
	}
	for h.isCheckpointDue() && h.areCheckpointsFull() {
		h.thinCheckpoints()
	}
	if h.isCheckpointDue() {
		h.addCheckpoint()
	}
}

func (h *History) isCheckpointDue() bool {
	return h.head.EventCount() >= h.checkpoints[len(h.checkpoints)-1].EventCount()+h.checkpointDistance
}

// areCheckpointsFull reports whether another checkpoint would exceed the bounds.
func (h *History) areCheckpointsFull() bool {
	tooLarge := len(h.checkpoints) > 1 && h.checkpointBytes+h.head.heldBytes > checkpointBytesMax
	return len(h.checkpoints) > threshold.Of(checkpointsMax, 16) || tooLarge
}

// thinCheckpoints drops every second checkpoint.
func (h *History) thinCheckpoints() {
	kept := h.checkpoints[:0]
	for i, checkpoint := range h.checkpoints {
		if i%2 == 0 {
			kept = append(kept, checkpoint)
		} else {
			h.checkpointBytes -= checkpoint.heldBytes
		}
	}
	clear(h.checkpoints[len(kept):])
	h.checkpoints = kept
	h.checkpointDistance *= 2
}

func (h *History) addCheckpoint() {
	checkpoint := h.head.Clone()
	checkpoint.Mute()
	h.checkpoints = append(h.checkpoints, checkpoint)
	h.checkpointBytes += checkpoint.heldBytes
}

// Seek returns the World after the first n events. If event n-1 is in the middle of a step, it
// returns the World before that step. The World belongs to the History: do not change it, and
// clone it if you need it after the next call of a method.
func (h *History) Seek(n int) *World {
	if n >= h.head.EventCount() {
		return h.head
	}
	n = max(h.stepStarts.largestUpTo(max(n, 0)), h.checkpoints[0].EventCount()) // a setup can cause events itself
	w := h.rewindCursor(func(w *World) bool { return w.EventCount() <= n })
	for w.EventCount() < n {
		if !w.Step() {
			break
		}
	}
	if w.EventCount() != n {
		panic("sim: the same actions produced a different run")
	}
	return w
}

// SeekTime returns the World at time t, after everything that happened then, including actions.
// As with Seek, the World belongs to the History.
func (h *History) SeekTime(t consensus.Time) *World {
	if t >= h.head.now {
		return h.head
	}
	w := h.rewindCursor(func(w *World) bool { return w.now <= t })
	w.RunUntil(t, 0)
	return w
}

// rewindCursor sets the cursor to the latest known World for which isEarlyEnough is true, and returns it.
func (h *History) rewindCursor(isEarlyEnough func(*World) bool) *World {
	// isEarlyEnough is always true for the first checkpoint.
	latest := sort.Search(len(h.checkpoints)-1, func(i int) bool { return !isEarlyEnough(h.checkpoints[i+1]) })
	checkpoint := h.checkpoints[latest]
	c := h.cursor
	cursorIsUsable := c != nil && isEarlyEnough(c) && c.EventCount() >= checkpoint.EventCount() && c.now >= checkpoint.now
	if !cursorIsUsable {
		h.cursor = checkpoint.Clone()
		h.cursor.Mute()
	}
	h.cursor.actions = h.head.actions // a checkpoint has only the actions that were known when it was made
	return h.cursor
}

// Act does an action at a.At and records it. It drops all later actions. If a.At is before the head, this is a fork,
// which also drops all later events. If a.At is after the head, Act first runs to that time. That can take long, so
// a caller that must not block should first get there with several calls of RunUntil.
//
// Act returns how many events it has kept, and whether it has dropped anything. The error can be shown to the user.
// After an error the run is the same, except that the head may be further ahead.
func (h *History) Act(a scenario.Action) (keptEvents int, forked bool, err error) {
	base := h.head // the World in which the action happens
	if a.At >= base.now {
		h.RunUntil(a.At, 0)
	} else {
		base = h.SeekTime(max(a.At, 0)).Clone()
	}
	keptEvents = base.EventCount()
	forked = keptEvents < h.head.EventCount() || base.actionsDone < len(h.head.actions)
	if err := tryOnClone(base, a); err != nil {
		return 0, false, err
	}
	if base != h.head {
		h.replaceHead(base)
	}
	base.dropFutureActions()
	if err := base.Act(a); err != nil {
		panic("sim: the same actions gave another run: " + err.Error())
	}
	h.recordStep(keptEvents)
	return keptEvents, forked, nil
}

// tryOnClone returns an error if the action is impossible in a World. It leaves that World unchanged.
func tryOnClone(w *World, a scenario.Action) error {
	clone := w.Clone()
	clone.dropFutureActions()
	return clone.Act(a)
}

// Insert runs forward to a.At and does an action there. Unlike Act, it keeps the later actions, and it
// does not fork. Errors are handled as in Act.
func (h *History) Insert(a scenario.Action) error {
	if a.At < h.head.now {
		return phrase.Errorf("the run is already at {1}, after {2}", h.head.formatTime(h.head.now), h.head.formatTime(a.At))
	}
	h.RunUntil(a.At, 0)
	eventsBefore := h.head.EventCount()
	if err := h.head.Act(a); err != nil {
		return err
	}
	h.recordStep(eventsBefore)
	return nil
}

// replaceHead makes a World of the past the head, and drops all that was recorded after it.
func (h *History) replaceHead(past *World) {
	past.events.clear()
	past.events.prepend(&h.head.events) // keep the events that were not drained yet
	h.head, h.cursor = past, nil
	h.actionDigests = h.actionDigests[:past.actionsDone]
	h.stepStarts.removeFrom(past.EventCount())
	for k := len(h.checkpoints) - 1; h.checkpoints[k].EventCount() > past.EventCount(); k-- {
		h.checkpointBytes -= h.checkpoints[k].heldBytes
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

// largestUpTo returns the largest member up to i. 0 is always a member.
func (b bitset) largestUpTo(i int) int {
	k := min(i/64, len(b)-1)
	word := b[k]
	if k == i/64 {
		word &= 1<<(i%64)<<1 - 1 // keep the bits up to and including i
	}
	for word == 0 {
		k--
		word = b[k]
	}
	return k*64 + bits.Len64(word) - 1
}

// removeFrom removes i and all larger members, but never 0.
func (b *bitset) removeFrom(i int) {
	if i/64 < len(*b) {
		*b = (*b)[:i/64+1]
		(*b)[i/64] &= 1<<(i%64) - 1
	}
	b.set(0)
}
