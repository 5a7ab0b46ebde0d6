package workspace

import (
	"parley/consensus"
	"parley/web/app/player"
	"parley/web/texts"
)

// A click takes effect once the run has settled: the previous click has its answer, and the run is neither being replayed
// nor moving between this tab and a room. So each click sees the result of the one before, and is undone by itself.

// clickQueue holds what the visitor has done while the run was not settled. Only this file changes it.
type clickQueue struct {
	waiting    []click // the oldest first
	isHandling bool    // a handler is running, so whatever it does belongs to its click
	choice     *choice // the latest choice of another run, made while one was being opened; see DeferChoice
	isHandover bool    // the open run is moving into a room, or back; see HandOver
}

// clear drops all that waits, because it was meant for a run that the visitor has left.
func (q *clickQueue) clear() { *q = clickQueue{isHandling: q.isHandling} }

// click is something that the visitor has asked for.
type click struct {
	handle   func()
	isAction bool // Undo cancels it for as long as it waits
	isSeek   bool // the next seek replaces it, so that a drag does not fill the queue
}

// waitingClicksMax bounds clickQueue.waiting.
const waitingClicksMax = 99

// IsSettled reports whether the runs are open, and no change to them is under way.
func (w *Workspace) IsSettled() bool {
	if shared, ok := w.Mode.(SharedMode); ok && shared.IsRevising() {
		return false
	}
	return w.Player.Phase() == player.Running && !w.clicks.isHandover && !w.Player.IsActing()
}

// InTurn calls the handler of an action when its turn comes, which may be at once. The handler must read the run itself,
// because earlier clicks may still change it. But what the visitor has selected or typed must be read before.
func (w *Workspace) InTurn(handle func()) { w.submit(click{handle: handle, isAction: true}) }

// WhenSettled is like InTurn, for a handler that Undo must not cancel.
func (w *Workspace) WhenSettled(handle func()) { w.submit(click{handle: handle}) }

// Seek shows the moment that the visitor has chosen. It waits for its turn, because an action applies at the moment that
// is shown.
func (w *Workspace) Seek(t consensus.Time) {
	q := &w.clicks
	if last := len(q.waiting) - 1; last >= 0 && q.waiting[last].isSeek {
		q.waiting = q.waiting[:last]
	}
	w.submit(click{handle: func() { w.jumpInScript(t) }, isSeek: true})
}

// Step moves by n steps, back if n is negative. Like Seek, it waits for its turn.
func (w *Workspace) Step(n int) { w.WhenSettled(func() { w.Playback.Step(n) }) }

// inTurnOfAlgorithm is like InTurn, for a handler that names an option, a rule or an operation by its number. It is dropped
// if another algorithm is shown by then.
func (w *Workspace) inTurnOfAlgorithm(handle func()) {
	shown := w.Side().Run.Setup // the script may already be that of the next run
	w.InTurn(func() {
		if now := w.Side().Run.Setup; now.Engine == shown.Engine && now.File == shown.File {
			handle()
		}
	})
}

// submit handles a click, or queues it until the run has settled and all earlier clicks have had their turn.
func (w *Workspace) submit(c click) {
	switch q := &w.clicks; {
	case q.isHandling || !w.keepsClicks():
		c.handle()
	case w.IsSettled() && len(q.waiting) == 0:
		q.run(c)
	case len(q.waiting) == waitingClicksMax:
		w.Player.Fail(texts.Get("room.tabs.busy"))
	default:
		q.waiting = append(q.waiting, c)
	}
}

// run calls the handler of a click whose turn has come.
func (q *clickQueue) run(c click) {
	q.isHandling = true
	c.handle()
	q.isHandling = false
}

// cancelLastAction drops the latest click that waits, provided that it is an action. It reports whether it did.
func (q *clickQueue) cancelLastAction() bool {
	last := len(q.waiting) - 1
	if last < 0 || !q.waiting[last].isAction {
		return false
	}
	q.waiting = q.waiting[:last]
	return true
}

// applyWaitingClicks handles the clicks that wait, for as long as the run stays settled.
func (w *Workspace) applyWaitingClicks() {
	for q := &w.clicks; len(q.waiting) > 0 && w.IsSettled(); {
		next := q.waiting[0]
		q.waiting = q.waiting[1:]
		q.run(next)
	}
	w.Requests.sendQueued()
}

// keepsClicks reports whether clicks wait for the run to settle. In a class they go to the relay at once, and in a lesson
// they belong to the step that was shown.
func (w *Workspace) keepsClicks() bool {
	if w.clicks.isHandover {
		return true
	}
	t := w.Traits()
	isFreePlay := t.CanEdit && !t.IsNarrated
	return isFreePlay && w.Side().HasRun() && w.Player.Phase() != player.Lost
}

// ApplyAct passes an act to the mode that the page is in once the run has settled.
func (w *Workspace) ApplyAct(a Act) { w.InTurn(func() { w.Mode.ApplyAct(a) }) }

// HandOver calls move, which begins to move the open run into a room or back. Unlike when another run is opened, the undo
// history, the look, and the waiting requests and clicks stay. The handover ends when the visitor can edit the run again.
func (w *Workspace) HandOver(move func()) {
	restoreHistory := w.History.Checkpoint()
	clicks, look := w.clicks, w.Share.Look
	move()
	restoreHistory()
	w.clicks, w.Share.Look = clicks, look
	w.clicks.isHandover = true
}

// EndHandover is called when the run has arrived, or will not.
func (w *Workspace) EndHandover() { w.clicks.isHandover = false }

// A choice waits for the run that is being opened; see DeferChoice.
type choice struct {
	choose func()
	isMet  func() bool
}

// DeferChoice reports whether the visitor's choice of an algorithm, a state machine or a plugin must wait for the run that is
// being opened. If so, choose is called when that run is shown, before the clicks that wait. Only the latest choice counts.
// It is dropped if isMet, which may be nil, then reports that the run already is what the visitor chose.
func (w *Workspace) DeferChoice(choose func(), isMet func() bool) bool {
	isOpening := w.Player.Phase() != player.Running && w.Traits().CanEdit
	if !isOpening && !w.clicks.isHandover {
		return false
	}
	w.clicks.choice = &choice{choose, isMet}
	return true
}

// takeChoice removes the choice that waits, and returns it. It returns nil if there is nothing left to do.
func (q *clickQueue) takeChoice() (choose func()) {
	c := q.choice
	q.choice = nil
	if c == nil || c.isMet != nil && c.isMet() {
		return nil
	}
	return c.choose
}
