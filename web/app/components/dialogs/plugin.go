package dialogs

import (
	"parley/consensus/sim/scenario"
	"parley/web/app/page"
	"parley/web/app/tools"
	"parley/web/app/workspace"
	"parley/web/texts"
)

// Loader is the dialog that loads a plugin: a WebAssembly file that the visitor has built.
type Loader struct {
	*workspace.Workspace
	EngineDialog *tools.EngineDialog

	Heading, Description string
	Status               string // reports that a file is being compiled, or that the run needs a different file
	RunOtherFileLabel    string // the label of the button that runs the script with that other file; "" for none
}

// NewLoader returns the dialog that loads a plugin.
func NewLoader(p *page.Page) Loader {
	c := Loader{Workspace: p.Workspace, EngineDialog: p.EngineDialog, Heading: texts.Get("own.title"), Description: texts.Get("own.says")}
	if needed := p.EngineDialog.Needed; needed != nil {
		c.Heading = texts.Get("own.needed")
		c.Description = texts.Get("own.needed.says", "digest", scenario.FormatFileDigest(needed.Digest))
		if needed.OtherDigest != 0 && p.EngineDialog.Problem == "" {
			name := p.Player.FileName(needed.OtherDigest)
			c.Status = texts.Get("own.other", "name", name, "digest", scenario.FormatFileDigest(needed.OtherDigest))
			c.RunOtherFileLabel = texts.Get("own.run-other")
		}
	}
	if p.EngineDialog.LoadingName != "" {
		c.Status = texts.Get("own.loading", "name", p.EngineDialog.LoadingName)
		c.RunOtherFileLabel = ""
	}
	return c
}
