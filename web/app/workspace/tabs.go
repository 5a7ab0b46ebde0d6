package workspace

import (
	"slices"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// While the nodes are in the visitor's tabs, the World is in a room, which cannot rewind. It replays a recording instead.
// The room may refuse that, so the history changes only once it has accepted.

// Revision is a run that takes the place of the one in the visitor's tabs.
type Revision struct {
	Script  string         // a script or an address
	At      consensus.Time // the moment from which the run continues
	Events  int            // the number of events up to At
	Playing bool

	OnAccepted func() // is called while the old run is still open
	Retry      func() // makes the same change in the playground; may be nil
}

// OfferPlayground says why something cannot be done in tabs, and offers to bring the nodes back. then, unless it is nil, is
// called once they are back.
func (w *Workspace) OfferPlayground(why string, then func()) {
	shared := w.Mode.(SharedMode)
	w.Popover.Close()
	w.Player.Notify(player.Notice{Kind: player.NoticeError, Text: why, Label: texts.Get("room.bring-back"), OnClick: func() {
		shared.Leave(then)
	}})
}

// NeedsPlayground reports whether the nodes are in the visitor's tabs. If so, it calls OfferPlayground.
func (w *Workspace) NeedsPlayground(then func()) bool {
	isInTabs := w.Traits().CanEdit && !w.Traits().CanSimulate
	if isInTabs {
		w.OfferPlayground(texts.Get("room.tabs.needs-playground"), then)
	}
	return isInTabs
}

// reviseTo is openVersion for a run in tabs.
func (h *History) reviseTo(v Version, a arrival, commit func()) {
	w := h.ws
	retry := func() { h.openVersion(v, a, commit) }
	if len(v.Scripts) > 1 {
		w.OfferPlayground(texts.Get("room.tabs.comparison"), retry)
		return
	}
	w.Mode.(SharedMode).Revise(Revision{
		Script: v.Scripts[0], At: v.Goal.Cursor, Events: v.Events, Playing: v.Goal.Playing, Retry: retry,
		OnAccepted: func() {
			w.expectRun(a)
			commit()
			h.branch, w.Share.Look = v.branch, v.look
		},
	})
}

// NoteAction saves an undo point for an action at the room's time, before the script has it.
func (h *History) NoteAction(at consensus.Time) {
	h.ws.Replay.cancel()
	h.SaveUndoPoint()
	v := &h.undoStack[len(h.undoStack)-1] // the cursor of a hidden tab stands still
	v.Goal = &player.Goal{Cursor: at, Frontier: at}
	v.Events = h.ws.Side().Run.Len()
}

// NoteRevision is called before the run is replaced with a script from another tab. If that tab has returned to a version
// that this one knows, the history moves there too.
//
// An action in the past begins with the same replay as an Undo. If the same click turns out to have an action, call
// treatAsFork, so that one Undo leads back to the replaced run.
func (h *History) NoteRevision(script string) (treatAsFork func()) {
	restore := h.Checkpoint()
	h.RememberRun()
	treatAsFork = h.Checkpoint()
	restore()
	for _, stacks := range [...][2]*[]Version{{&h.undoStack, &h.redoStack}, {&h.redoStack, &h.undoStack}} {
		from, to := stacks[0], stacks[1]
		for i, v := range slices.Backward(*from) {
			if slices.Equal(v.Scripts, []string{script}) {
				*to = append(*to, h.saveTip())
				*from, h.branch = (*from)[:i], v.branch
				h.ws.Share.Look = v.look
				return treatAsFork
			}
		}
	}
	treatAsFork()
	h.ws.Share.Look = "" // the script may be any other run
	return treatAsFork
}

// NoteFork begins a new branch and offers to undo an action, if it lies before the latest moment that the visitor has
// seen. It reports whether it does.
func (h *History) NoteFork(at consensus.Time) bool {
	isFork := h.forkIfPastChanged(at)
	if isFork {
		menu := texts.Get("acts.branches")
		if h.ws.Traits().HasSidePanel {
			menu = texts.Get("top.tools") + " → " + menu
		}
		h.ws.Player.Notify(player.Notice{
			Kind: player.NoticeFork, Text: texts.Get("notice.fork", "time", wording.FormatTime(&h.ws.Side().Run, at), "menu", menu),
			Label: texts.Get("notice.undo"), OnClick: h.Undo,
		})
	}
	return isFork
}
