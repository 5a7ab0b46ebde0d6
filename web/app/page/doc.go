// Package page holds the state of the page: the open runs, the selection, dialogs and forms. It is plain Go without a
// browser. Package components renders the state, and package browser passes the browser's events to it.
//
// Four things change the state: a frame from a worker ([Page.Receive]), time ([Page.Tick]), the visitor (the other
// methods), and the loss of a worker ([Page.LoseWorker]).
//
// [History], [Requests], [Traces], [Replay], [Quiz], [Tests], [RoomDialog] and [EngineDialog] are parts of the page with their own
// state and methods. [New] points each to the page, and none is ever replaced: a reset assigns only the fields of its state.
//
// The page is always in one [Mode]: the playground, a comparison, a figure in an article, a lesson or a live room. To
// add a mode, write a type that embeds playground, and override what is different.
//
// A control belongs to the [Situation] for which it was rendered. If the state changes before the next render, events of the
// old controls are ignored, so a handler in a room's dialog can rely on a room. Removing a field can still fire its change
// event, so a component that such a handler uses must have its Page even while it is hidden.
//
// An action in the past starts a new branch of the run. A branch is only a recording and a moment, so the page keeps many of
// them. The address bar holds the address of the run that is shown, or none.
//
//	mode.go      the interface, the playground and the comparison
//	figure*.go   the page inside an article
//	lesson*.go   the page as a lesson, its steps and its card
//	scenario.go  scenarios and other runs with captions, played as lessons
//	task.go      the tasks of a lesson, and their solutions as links
//	quiz.go      questions about the running cluster
//	room*.go     the page in a live room: its dialog, lessons, questions and results
//
//	page.go          the state, and frames from workers
//	window.go        the time range of the diagram, and what the scene shows
//	open.go          opening and replacing runs
//	newrun.go        new runs
//	link.go          runs from links and files
//	trace.go         traces from files, which have no World
//	address.go       the address bar, Back, and sharing
//	compare.go       a second run beside the first
//	partialfault.go  the faults of partial connectivity, and variants of algorithms under them
//	tests.go         the dialog that tests an algorithm; seeds.go: its sweep over many seeds
//	story.go         runs that a test has found, and their stories
//	replay.go        the same faults again with other rules
//	plugin.go     the files of plugins
//	undo.go          Undo, Redo and branches
//	storage.go       the state that survives a reload
//
//	act.go        actions on the cluster
//	request.go    requests of clients
//	operate.go    what an operator does: members, handovers, presets and cures
//	selection.go  what is selected, and the popover beside it
//	feed.go       which lines the feed shows
//	byzantine.go       nodes that lie
//	alarm.go      the notice of a broken invariant
//	rulelist.go   the list of rules
//	form.go       settings and commands that were typed
//	command.go    the commands of the Tools menu and the search
//	key.go        the keyboard
//	layout.go     tabs, folded parts, the theme
package page
