// Package figure is the mode of a workspace that is embedded in an article. [Enter] starts it.
//
// A figure opens the author's run, moves to its start, and then restores a saved state if there is one. A seek from the
// article may arrive at any time, and wins over both. Each piece of state lasts as long as its purpose: a startup until
// the first moment is reached, a seek until it arrives, and the authorRun, unchanged, from when it is first shown.
//
//	figure.go        the mode, and the reader's changes
//	startup.go       the stages from Enter to the first moment
//	author.go        the author's run: its start, stop and layout
//	seek.go          moving to a moment that may not be computed yet
//	pace.go          playing from caption to caption
//	messages.go      commands from the article, and reports to it
//	restore.go       the state that survives while the article has unloaded the figure
package figure
