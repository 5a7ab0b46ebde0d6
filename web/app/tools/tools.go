package tools

import (
	"parley/web/app/jobs"
	"parley/web/app/player"
	"parley/web/app/workspace"
)

// New returns the dialogs, all closed. The ports from [jobs.FirstWorker] on lead to the workers that run tests.
func New(w *workspace.Workspace, ports []player.Port) (*Tests, *EngineDialog, *ScriptEditor, *LogEditor) {
	t := &Tests{ws: w}
	t.Jobs = jobs.NewPool(ports, t.handleProgress)
	d := &EngineDialog{ws: w, tests: t}
	editor, logs := &ScriptEditor{ws: w}, &LogEditor{ws: w}
	w.AwaitsPlugin = func() bool { return d.Needed != nil }
	w.Subscribe(func(e workspace.Event) {
		switch e := e.(type) {
		case workspace.RunLeft, workspace.RunReplaced, workspace.DialogsClosed:
			d.close()
			t.close()
			logs.Open = false
			editor.Open = editor.Open && e == workspace.RunReplaced{} // it follows Undo and new runs
		case workspace.RunRequested:
			d.forgetSearch(e.Side)
		case workspace.PluginMissing:
			editor.Open = false
			d.findFile(e.Side, e.Refused, e.Request)
		}
	})
	return t, d, editor, logs
}
