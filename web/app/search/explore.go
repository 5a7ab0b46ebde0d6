package search

import (
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
)

// exploredNodes is the size of the cluster that an Explorer explores.
const exploredNodes = 3

// Explorer tries every order of events in a small cluster. It finds the shortest run that breaks a promise, or shows
// that there is none.
type Explorer struct {
	*Workers
	exploration Exploration
}

// Exploration is the progress of an Explorer.
type Exploration struct {
	Running bool
	frame.Explored
	script string // the script that is explored; "" before the first start
}

// HasFoundRun reports whether the exploration has found a run that violates an invariant.
func (e *Exploration) HasFoundRun() bool { return e.Script != "" }

// startScript returns the script to explore: a small cluster with the current rules and options. It returns "" if
// this run cannot be explored.
func (x *Explorer) startScript() string {
	s := x.player.Side()
	if !s.HasRun() || !x.isOwnRun() || !s.Run.Protocol.IsExplorable() {
		return ""
	}
	setup, defaults := s.Setup(), scenario.Defaults()
	setup.Seed = 1
	setup.Nodes = exploredNodes
	setup.Disks = nil
	setup.Clients, setup.Dials = defaults.Clients, defaults.Dials
	return setup.Text()
}

// Exploration returns the results for the current rules, or nil if this run cannot be explored.
func (x *Explorer) Exploration() *Exploration {
	switch x.startScript() {
	case "":
		return nil
	case x.exploration.script:
		return &x.exploration
	}
	return &Exploration{}
}

// Start begins an exploration with the current rules, or continues the one that was stopped.
func (x *Explorer) Start() {
	current := x.Exploration()
	if current == nil || current.Running || current.Done || x.player.Phase != player.Running {
		return
	}
	script := ""
	if current.script == "" || x.task != x {
		x.beginTask(x, 1)
		script = x.startScript()
		x.exploration = Exploration{script: script}
	}
	x.exploration.Running = true
	x.player.NeedsRenderNow = true
	x.requestStates(script)
}

// Stop stops the exploration, and keeps its result so far.
func (x *Explorer) Stop() { x.exploration.Running = false }

func (x *Explorer) reset() { x.exploration = Exploration{} }

// requestStates asks the worker to explore more states. A script starts a new exploration; "" continues the last one.
func (x *Explorer) requestStates(script string) {
	askWorker(x.Workers, 0, frame.Explore{Script: script}, func(f frame.Explored) {
		x.exploration.Explored = f
		switch {
		case f.Done:
			x.endTask()
		case x.startScript() != x.exploration.script: // The rules have changed, so the result would not be shown.
			x.Stop()
		case x.exploration.Running:
			x.requestStates("")
		}
	})
}

// Open shows the run that breaks a promise.
func (x *Explorer) Open() {
	x.showRun(Found{Script: x.exploration.Script, End: x.exploration.At, BreaksPromise: true})
}
