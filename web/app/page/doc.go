// Package page composes the interactive page from a workspace and the features built on it. It is plain Go without a
// browser: package components renders it, and package browser passes events to it.
//
// Package workspace holds the open runs. Packages course, classroom, figure and tools each add a feature. They import
// workspace, but neither page nor each other, so whatever involves two of them belongs here.
//
// Four things change the state: a frame from a worker ([Page.Receive]), time ([Page.Tick]), the visitor, and the loss of a
// worker ([Page.LoseWorker]). None of them requests a redraw: the browser compares one [Snapshot] with the next.
//
// A control belongs to the [Situation] for which it was rendered. If that changes before the next render, events of the old
// controls are ignored, so a handler in a room's dialog can rely on a room. Removing a field can still fire its change event,
// so a component with such a handler must keep its state even while it is hidden.
//
//	page.go          the parts, and the routing of frames and time
//	redraw.go        what needs to be drawn again
//	address.go       routing of addresses
//	history.go       Back and Forward
//	key.go           the keyboard
//	command.go       the commands of the Tools menu and the search
//	card.go          the buttons of the card, which a lesson, a room or practice fills
//	scene.go         what the pictures show
//	figure.go        captions and pseudocode in a figure
//	emphasis.go      when a caption points at nodes, and how that fades
//	report.go        what a screen reader hears after an action
//	alarm.go         the notice of a violated invariant
//	whatif.go        the offer to replay a run that went wrong
package page
