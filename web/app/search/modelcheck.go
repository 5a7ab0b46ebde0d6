package search

import (
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
)

// modelCheckNodes is the size of the cluster that a ModelChecker explores.
const modelCheckNodes = 3

// ModelChecker tries every order of events in a small cluster. It finds the shortest run that breaks a guarantee, or shows
// that there is none.
type ModelChecker struct {
	*Workers
	modelCheck ModelCheck
}

// ModelCheck is the progress of a ModelChecker.
type ModelCheck struct {
	Running bool
	frame.ModelChecked
	script string // the script that is explored; "" before the first start
}

// HasFoundRun reports whether the model check has found a run that violates an invariant.
func (e *ModelCheck) HasFoundRun() bool { return e.Script != "" }

// startScript returns the script to explore: a small cluster with the current rules and options. It returns "" if
// this run cannot be explored.
func (x *ModelChecker) startScript() string {
	s := x.player.Side()
	if !s.HasRun() || !x.isOwnRun() || !s.Run.Protocol.IsModelCheckable() {
		return ""
	}
	setup, defaults := s.Setup(), scenario.Defaults()
	setup.Seed = 1
	setup.Nodes = modelCheckNodes
	setup.Disks = nil
	setup.Clients, setup.Parameters = defaults.Clients, defaults.Parameters
	return setup.Text()
}

// ModelCheck returns the results for the current rules, or nil if this run cannot be explored.
func (x *ModelChecker) ModelCheck() *ModelCheck {
	switch x.startScript() {
	case "":
		return nil
	case x.modelCheck.script:
		return &x.modelCheck
	}
	return &ModelCheck{}
}

// Start begins a model check with the current rules, or continues the one that was stopped.
func (x *ModelChecker) Start() {
	current := x.ModelCheck()
	if current == nil || current.Running || current.Done || x.player.Phase != player.Running {
		return
	}
	script := ""
	if current.script == "" || x.task != x {
		x.beginTask(x, 1)
		script = x.startScript()
		x.modelCheck = ModelCheck{script: script}
	}
	x.modelCheck.Running = true
	x.player.NeedsRenderNow = true
	x.requestStates(script)
}

// Stop stops the model check, and keeps its result so far.
func (x *ModelChecker) Stop() { x.modelCheck.Running = false }

func (x *ModelChecker) reset() { x.modelCheck = ModelCheck{} }

// requestStates asks the worker to explore more states. A script starts a new model check; "" continues the last one.
func (x *ModelChecker) requestStates(script string) {
	askWorker(x.Workers, 0, frame.ModelCheck{Script: script}, func(f frame.ModelChecked) {
		x.modelCheck.ModelChecked = f
		switch {
		case f.Done:
			x.endTask()
		case x.startScript() != x.modelCheck.script: // The rules have changed, so the result would not be shown.
			x.Stop()
		case x.modelCheck.Running:
			x.requestStates("")
		}
	})
}

// Open shows the run that breaks a guarantee.
func (x *ModelChecker) Open() {
	x.showRun(Found{Script: x.modelCheck.Script, End: x.modelCheck.At, ViolatesInvariant: true})
}
