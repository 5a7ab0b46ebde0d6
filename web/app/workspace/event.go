package workspace

import (
	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
)

// An Event tells the packages built on the workspace about a change. It has one of the types below.
type Event any

type (
	// ModeChanged follows a change of the [Mode].
	ModeChanged struct{}
	// RunLeft precedes the opening of something unrelated: a link, a trace, a lesson or a room.
	RunLeft struct{}
	// RunReplaced precedes the opening of a new run, or of another version of this one.
	RunReplaced struct{}
	// RunRequested precedes each request to the worker of a side for a run.
	RunRequested struct{ Side *player.Side }
	// RunOpened reports that a worker has accepted a run. Its events have not arrived yet.
	RunOpened struct{}
	// RunShown reports that an opening has ended, and that the visitor has not chosen another run in the meantime.
	RunShown struct{}
	// LinkShown reports that the run of an ordinary link is ready, so its captions can be played.
	LinkShown struct{}
	// Acted reports that a worker has applied an action. Everything after At may have changed.
	Acted struct{ At consensus.Time }
	// Rewound reports an action that reopens the run instead of adding to it, such as Undo. Text describes it.
	Rewound struct{ Text string }
	// DialogsClosed asks every dialog to close.
	DialogsClosed struct{}
	// PluginLoaded reports that a plugin has been compiled, and is about to run.
	PluginLoaded struct{}
	// PluginMissing reports that a worker lacks the plugin of a run. The subscriber must repeat or fail the request.
	PluginMissing struct {
		Side    *player.Side
		Refused frame.Refused
		Request player.Request
	}
)

// Subscribe registers a function that receives every later event.
func (w *Workspace) Subscribe(handle func(Event)) { w.subscribers = append(w.subscribers, handle) }

// Publish calls the subscribers synchronously, in the order of registration.
func (w *Workspace) Publish(e Event) {
	for _, handle := range w.subscribers {
		handle(e)
	}
}

// CloseDialogs closes the popover and all dialogs.
func (w *Workspace) CloseDialogs() {
	w.Share.IsOpen, w.awaitsShare = false, false
	w.Popover.Close()
	w.Publish(DialogsClosed{})
}
