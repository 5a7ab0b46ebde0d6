package workspace

import (
	"slices"

	"parley/web/app/player"
	"parley/web/texts"
)

// A click takes effect once the run has settled: the previous click has its answer, and the run is neither being replayed
// nor moving between this tab and a room. So each click sees the result of the one before, and is undone by itself.

// clickQueue holds what the visitor has done while the run was not settled.
type clickQueue struct {
	waiting [][]func() // the steps of each click, the oldest click first

	// A click may have several steps, such as one action for each link of a node. It ends when the page next hears from a
	// worker or draws a frame. Until then, one of these is set.
	isQueuing, isApplying bool
}

// waitingClicksMax bounds clickQueue.waiting.
const waitingClicksMax = 99

// IsSettled reports whether the runs are open, and no change to them is under way.
func (w *Workspace) IsSettled() bool {
	if shared, ok := w.Mode.(SharedMode); ok && shared.IsRevising() {
		return false
	}
	hasPendingAction := slices.ContainsFunc(w.Player.Sides, (*player.Side).HasPendingAction)
	return w.Player.Phase() == player.Running && !w.Opening.IsHandover && !hasPendingAction
}

// WhenSettled calls step once the run has settled and all earlier clicks have had their turn, which may be at once.
func (w *Workspace) WhenSettled(step func()) {
	switch q := &w.clicks; {
	case q.isQueuing:
		last := &q.waiting[len(q.waiting)-1]
		*last = append(*last, step)
	case q.isApplying && w.Player.Phase() == player.Running, w.IsSettled() && len(q.waiting) == 0:
		q.isApplying = true
		step()
	case len(q.waiting) == waitingClicksMax:
		w.Player.Fail(texts.Get("room.tabs.busy"))
	default:
		q.waiting, q.isQueuing = append(q.waiting, []func(){step}), true
	}
}

// applyWaitingClicks ends the current click, and applies those that wait for as long as the run stays settled.
func (w *Workspace) applyWaitingClicks() {
	q := &w.clicks
	for len(q.waiting) > 0 && w.IsSettled() {
		steps := q.waiting[0]
		*q = clickQueue{waiting: q.waiting[1:], isApplying: true}
		for _, step := range steps {
			w.WhenSettled(step) // the step before may have replaced the run
		}
	}
	q.isQueuing, q.isApplying = false, false
	w.Requests.sendQueued()
	q.isApplying = false
}

// keepsClicks reports whether clicks wait for the run to settle. In a class they go to the relay at once, and in a lesson
// they belong to the step that was shown.
func (w *Workspace) keepsClicks() bool {
	t := w.Traits()
	return w.Opening.IsHandover || t.CanEdit && !t.IsNarrated && w.Side().HasRun() && w.Player.Phase() != player.Lost
}

// ApplyAct passes an act to the mode that the page is in once the run has settled.
func (w *Workspace) ApplyAct(a Act) {
	if w.keepsClicks() {
		w.WhenSettled(func() { w.Mode.ApplyAct(a) })
	} else {
		w.Mode.ApplyAct(a)
	}
}

// HandOver calls move, which begins to move the open run into a room or back. Unlike when another run is opened, the undo
// history and the waiting requests and clicks stay. The handover ends when the visitor can edit the run again.
func (w *Workspace) HandOver(move func()) {
	restoreHistory, clicks := w.History.Checkpoint(), w.clicks.waiting
	move()
	restoreHistory()
	w.clicks, w.Opening.IsHandover = clickQueue{waiting: clicks}, true
}
