package panels

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/tools"
	"parley/web/app/workspace"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Engine is the panel about a plugin. It replaces the rules and the pseudocode.
type Engine struct {
	*workspace.Workspace
	Tests        *tools.Tests
	Name, Digest string
	HaltReason   string       // why the engine has ended the run; "" if it has not
	Trap         narrate.Trap // the last crash up to the moment that is shown; its Report is "" if there is none

	NewBuildHint string // explains the button that loads a new build; "" hides the button
}

// NewEngine returns the panel about the plugin of the focused side.
func NewEngine(w *workspace.Workspace, tests *tools.Tests) Engine {
	s := w.Side()
	c := Engine{
		Workspace: w, Tests: tests, Name: s.Title(), Digest: texts.Get("own.digest", "digest", scenario.FormatFileDigest(s.Run.Setup.File)),
	}
	if w.Traits().CanSimulate {
		c.NewBuildHint = texts.Get("own.new-build.says")
	}
	c.Trap, _ = narrate.LastTrap(&s.Run, s.Cursor.Events, consensus.None)
	if s.Cursor.T >= s.Head.Time {
		c.HaltReason = s.HaltReason()
	}
	return c
}
