package tools

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/texts"
)

// A plugin is a consensus engine that the visitor has written and compiled to a WebAssembly file.

// EngineFiles stores the files of plugins in the browser, by their digests. It never sends them to a server.
type EngineFiles interface {
	// SendEngine sends a file to all workers of the page, also to those that start later.
	SendEngine(digest uint64, name string, file []byte)
	// StoreEngine stores a file that was passed to SendEngine, for later visits.
	StoreEngine(digest uint64)
	// FindEngine looks for a stored file, and sends it to all workers. The name is "" if there is none.
	FindEngine(digest uint64, done func(name string))
	// FetchExampleEngine fetches the engine that comes with the site. The file is empty if that fails.
	FetchExampleEngine(done func(name string, file []byte))
	// IsExample reports whether a digest is that of the example. FindEngine always finds that file.
	IsExample(digest uint64) bool
}

// EngineDialog is the dialog in which the visitor supplies the file of a plugin.
type EngineDialog struct {
	Open        bool
	LoadingName string      // the name of the file that is being compiled; "" for none
	Problem     string      // why the last file was refused
	Needed      *NeededFile // the file that the dialog asks for, until it closes; nil if any will do

	Platform EngineFiles // nil in figures

	ws            *workspace.Workspace
	tests         *Tests
	loadingDigest uint64 // of the file that is being compiled; 0: none

	searchedDigests [2]uint64 // by side: the file that was looked up in the browser for the run that it has asked for; 0: none
}

// NeededFile describes an engine file that the browser does not have, and the run that waits for it.
type NeededFile struct {
	Digest      uint64
	OtherDigest uint64 // the file that the visitor has given instead; 0: none

	Script  string
	RunEnd  consensus.Time // 0: not known
	OpenRun func()
}

// Toggle opens the dialog, or closes it. Closing it abandons a run that waits for its file.
func (d *EngineDialog) Toggle() {
	if d.Open {
		d.close()
		return
	}
	d.ws.CloseDialogs()
	d.Open = true
}

// close closes the dialog, and forgets what it showed.
func (d *EngineDialog) close() {
	d.Open, d.Problem, d.Needed = false, "", nil
	d.LoadingName, d.loadingDigest = "", 0
}

// OpenExample runs the engine that comes with the site.
func (d *EngineDialog) OpenExample() {
	d.Platform.FetchExampleEngine(func(name string, file []byte) {
		if len(file) == 0 {
			d.Problem = texts.Get("own.no-example")
			return
		}
		d.OpenFile(name, file)
	})
}

// RunsExampleEngine reports whether the first side runs the engine that comes with the site.
func (d *EngineDialog) RunsExampleEngine() bool {
	return d.Platform.IsExample(d.ws.Player.Sides[0].Run.Setup.File)
}

// OpenFile loads the file of a plugin. If a run waits for the file, that run is opened. If a plugin is already
// running, the file counts as a new build and replays the same script.
func (d *EngineDialog) OpenFile(name string, file []byte) {
	if d.ws.CheckCanReplace() && !d.ws.DeferChoice(func() { d.OpenFile(name, file) }, nil) {
		d.loadFile(name, file)
	}
}

// runLoadedFile opens a run with a file that has been compiled: the run that waits for it, a replay, or a new run.
func (d *EngineDialog) runLoadedFile(digest uint64) {
	w := d.ws
	w.Publish(workspace.PluginLoaded{})
	switch needed := d.Needed; {
	case needed != nil && needed.Digest == digest:
		needed.OpenRun()
	case needed != nil:
		needed.OtherDigest = digest
	case w.PluginSide() != nil:
		w.Replay.StartWithFile(w.Scripts(), w.PluginSide().Number, digest, w.Player.End())
	default:
		w.NewRuns.ChooseAlgorithm(scenario.PluginAlgorithm(digest))
		d.showEngineTab()
	}
}

// loadFile sends a file to all workers, and lets the first one compile it. If the file is an engine, it runs.
// Otherwise the dialog shows the reason.
func (d *EngineDialog) loadFile(name string, file []byte) {
	w := d.ws
	digest := consensus.FileDigest(file)
	d.Platform.SendEngine(digest, name, file)
	d.Open = true
	d.LoadingName, d.loadingDigest = name, digest
	d.Problem = ""
	w.Share.IsOpen = false
	d.tests.close()
	player.Ask(w.Player.Sides[0], frame.LoadFile{Digest: digest}, func(frame.LoadFile) {
		d.Platform.StoreEngine(digest)
		w.Player.AddFile(digest, name)
		if d.loadingDigest == digest { // otherwise the visitor has closed the dialog, or given another file
			d.Open = d.Needed != nil
			d.LoadingName, d.loadingDigest = "", 0
			d.runLoadedFile(digest)
		}
	}, func(why string) {
		if d.loadingDigest == digest {
			d.RefuseFile(name, why)
		}
	})
}

// RefuseFile shows in the dialog why a file is not an engine.
func (d *EngineDialog) RefuseFile(name, why string) {
	d.Open = true
	d.LoadingName, d.loadingDigest = "", 0
	d.Problem = texts.Get("own.refused", "name", name, "why", why)
}

// showEngineTab shows the tab about the plugin, except on a narrow screen, where it would cover other parts.
func (d *EngineDialog) showEngineTab() {
	if !d.ws.Narrow {
		d.ws.Tab = workspace.TabEngine
	}
}

// RunOtherFile runs the waiting script with the file that the visitor has supplied in place of the needed one.
func (d *EngineDialog) RunOtherFile() {
	if needed := d.Needed; needed != nil && needed.OtherDigest != 0 && d.ws.Player.Phase() == player.Running {
		d.ws.Replay.StartWithFile([]string{needed.Script}, 0, needed.OtherDigest, needed.RunEnd)
	}
}

// findFile handles the refusal of a run whose file the worker does not have. If the browser has stored the file, the
// request is sent again. Otherwise the dialog asks for the file.
func (d *EngineDialog) findFile(s *player.Side, refused frame.Refused, request player.Request) {
	w := d.ws
	digest := scenario.FileDigestOf(refused.Script)
	searchedDigest := &d.searchedDigests[s.Number]
	if *searchedDigest == digest {
		d.askForFile(refused, request)
		return
	}

	*searchedDigest = digest
	d.Platform.FindEngine(digest, func(name string) {
		hasOpenedAnotherRun := *searchedDigest != digest || s.IsBusy() || w.Player.Phase() == player.Running
		switch {
		case hasOpenedAnotherRun:
		case name == "":
			d.askForFile(refused, request)
		default:
			w.Player.AddFile(digest, name)
			s.Request(request)
		}
	})
}

// forgetSearch is called when a side asks for another run, whose file may have been stored since.
func (d *EngineDialog) forgetSearch(s *player.Side) { d.searchedDigests[s.Number] = 0 }

// askForFile cancels the request that opens a run, and asks the visitor for its file.
func (d *EngineDialog) askForFile(refused frame.Refused, request player.Request) {
	openRun := d.ws.ReopenFunc(refused.Script) // before Dispatch, which forgets the pending link and the goal
	needed := d.Needed
	request.Dispatch(refused)  // the page gives up this run, and returns to the previous one
	d.ws.Player.ClearNotices() // the dialog replaces them
	if needed == nil {         // otherwise that run lacks a file too, and the dialog keeps asking for the first one
		digest := scenario.FileDigestOf(refused.Script)
		needed = &NeededFile{Digest: digest, Script: refused.Script, RunEnd: refused.Until, OpenRun: openRun}
	}
	d.Open = true
	d.Needed = needed
	d.ws.Player.Pause()
}
