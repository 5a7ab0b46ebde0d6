// Package workspace holds the open runs, and what a visitor does with them: actions, selection, undo and branches.
//
// A [Workspace] opens and replaces runs. Its parts, such as [Actions] and [History], have their own state and methods. [New]
// points each part to the workspace, so a part is reset field by field, and never replaced.
//
// Lessons, rooms, figures and tools extend the workspace in two ways. A [Mode] decides how frames and actions are handled: to
// add one, embed [Playground] and override what differs. A subscriber reacts to each [Event].
//
// Whatever should follow the opening of a run is passed to the call that opens it, and ends with that run. The player owns the
// opening's progress.
//
// An action in the past starts a new branch of the run. A branch is only a recording and a moment, so many can be kept. The
// address bar holds the address of the run that is shown, or none.
//
//	workspace.go     the state, and frames from workers
//	mode.go          the interface, the playground and the comparison
//	event.go         notifications for other packages
//
//	open.go          opening and replacing runs, and what waits for them
//	newrun.go        new runs
//	link.go          runs from links and files
//	figure.go        runs from exported pages, and the edits of their figures
//	address.go       the address bar and sharing
//	compare.go       a second run beside the first
//	replay.go        the same faults again with other settings
//	version.go       the description of the open run
//	undotext.go      the undo history as text, for a reload
//	undo.go          Undo, Redo and branches; tabs.go: the same while nodes are in tabs
//	storage.go       the state that survives a reload
//
//	act.go           actions on the cluster
//	clicks.go        clicks and choices that wait for the run to settle, and handovers
//	delivery.go      manual delivery
//	request.go       client requests; waiting.go: those that wait for a client
//	operate.go       membership changes, leadership transfers, presets and cures
//	partialfault.go  partial connectivity
//	byzantine.go     nodes that lie
//	form.go          typed settings
//
//	selection.go     the selection, and which popover it opens
//	popover.go       the state of the popover
//	end.go           where the open run ends
//	timeline.go      the time range of the timeline
//	feed.go          the position in the list of events
//	rulelist.go      the list of rules
//	source.go        the rule whose Go is shown
//	layout.go        tabs, collapsed panels, the theme
//	stage.go         which picture shows the cluster
package workspace
