package tools

import (
	"cmp"

	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/texts"
)

// storageKeyTyped holds what was last typed into the editor in this tab, so that it survives a reload.
const storageKeyTyped = "run.typed"

// ScriptEditor is the dialog that shows the first run as a script, and runs what the visitor makes of it.
type ScriptEditor struct {
	Open        bool
	Text        string
	EarlierText string   // what the visitor had typed before the script of a run replaced it; "" for nothing
	IsEdited    bool     // Text has changes that have not been run
	Problem     string   // why Text cannot be run
	ProblemLine int      // from 1; 0 if the problem belongs to no line
	Warnings    []string // the actions that were skipped when Text was last run

	ws      *workspace.Workspace
	script  string // the figure and the run that Text belongs to. While they are open, Text keeps its comments and layout.
	request uint32 // the latest request for the text of a run
	running uint32 // the latest request to check Text before it is run

	typed string // what the visitor typed last on this page
}

// Toggle opens or closes the dialog.
func (e *ScriptEditor) Toggle() {
	if e.Open || !e.ws.Traits().CanEdit && !e.ws.CheckCanReplace() {
		if e.Open && e.IsChecking() {
			e.ws.Player.Notify(player.Notice{Text: texts.Get("script.running")})
		}
		e.Open = false
		return
	}
	e.ws.CloseDialogs()
	e.Open = true
	if e.script != e.openScript() && !e.IsChecking() {
		e.ShowRun()
	}
}

// IsChecking reports whether the worker is trying the text that is to be run, which can take seconds.
func (e *ScriptEditor) IsChecking() bool { return e.ws.Player.Sides[0].IsPending(e.running) }

// IsBusy reports whether a text is being checked, or a run is being opened.
func (e *ScriptEditor) IsBusy() bool { return e.IsChecking() || e.ws.Player.Phase() == player.Opening }

// openScript returns the line "figure" of the first run, if it has a look, and its recording.
func (e *ScriptEditor) openScript() string {
	return scenario.FigureLine(e.ws.Share.Look) + e.ws.Player.Sides[0].Script
}

// FollowRun updates the text if the run has changed, unless the visitor is editing it.
func (e *ScriptEditor) FollowRun() {
	if s := e.ws.Player.Sides[0]; e.Open && !e.IsEdited && e.script != e.openScript() && !s.IsPending(e.request) {
		e.ShowRun()
	}
}

// ShowRun replaces the text with the script of the run. Only the worker can turn disks into readable log lines.
func (e *ScriptEditor) ShowRun() {
	figure, script := scenario.FigureLine(e.ws.Share.Look), e.ws.Player.Sides[0].Script
	e.request = e.check(frame.CheckScript{Text: e.ws.ScriptWithLength()}, func(checked frame.ScriptChecked) {
		e.EarlierText = cmp.Or(e.typed, e.ws.Storage.Load(storageKeyTyped))
		e.Text, e.script, e.IsEdited = figure+checked.Readable, figure+script, false
	})
}

// Edit records what the visitor has typed. The problem stays for reference, but its line may have moved.
func (e *ScriptEditor) Edit(text string) {
	e.Text, e.IsEdited, e.ProblemLine = text, true, 0
	e.typed = text
	e.ws.Storage.Store(storageKeyTyped, text)
}

// Restore brings back EarlierText. If the visitor has typed the present text too, the two change places.
func (e *ScriptEditor) Restore() {
	earlier := e.EarlierText
	e.EarlierText = cmp.Or(e.typed, e.ws.Storage.Load(storageKeyTyped))
	e.Problem = ""
	e.Warnings = nil
	e.Edit(earlier)
}

// Run opens the text in place of the run. If the text has a problem, the run is left alone. The dialog may be
// closed in the meantime, and then comes back if it has something to say.
func (e *ScriptEditor) Run() {
	if len(e.Text) >= frame.RecordingMax {
		e.Problem = texts.Get("link.file.large")
		return
	}

	e.running = e.check(frame.CheckScript{Text: e.Text, ListsSkipped: true}, func(checked frame.ScriptChecked) {
		staysOpen := e.Open && !e.ws.Narrow // on a phone, the dialog would hide the run
		e.ws.Player.DropNotices(player.NoticeInfo)
		if checked.Why == "" {
			e.script, e.IsEdited = scenario.FigureLine(scenario.FigureOf(e.Text))+checked.Canonical, false
			e.ws.OpenEditedScript(e.Text)
		} else if !e.Open {
			e.ws.CloseDialogs()
		}
		e.Open = staysOpen || e.Problem != "" || len(e.Warnings) > 0
	})
}

// check has the worker read a text, and shows its problem or warnings. It ignores the answer if the visitor has typed
// something or gone on to another run in the meantime.
func (e *ScriptEditor) check(question frame.CheckScript, then func(frame.ScriptChecked)) (request uint32) {
	if e.ws.Player.Phase() != player.Running {
		return 0
	}
	shown, mode := e.Text, e.ws.Mode
	return player.Ask(e.ws.Player.Sides[0], question, func(checked frame.ScriptChecked) {
		hasMovedOn := !e.Open && (e.ws.Mode != mode || e.ws.Player.Phase() != player.Running)
		if hasMovedOn || e.Text != shown {
			return
		}
		e.Problem, e.ProblemLine = "", int(checked.Line)
		if checked.Why != "" {
			e.Problem = texts.Sentence(checked.Why)
		}

		e.Warnings = nil
		for _, warning := range checked.Warnings {
			e.Warnings = append(e.Warnings, texts.Sentence(warning))
		}
		then(checked)
	}, nil)
}
