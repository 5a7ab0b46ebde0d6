package workspace

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/texts"
)

// A figure is a run together with its look. Its exported page holds both, and so do a Version and a script with a line
// "figure".

// OpenFigure opens the run of an exported page as the visitor's own, and then the editor of figures. link and look are
// the content of the page's elements parley-recording and parley-look, or "" if it has none.
func (w *Workspace) OpenFigure(link, look string) {
	switch {
	case scenario.FigureParameter(look, "lesson") != "":
		w.Refuse(texts.Get("link.file.lesson"))
	case link == "":
		w.Refuse(texts.Get("link.file.no-figure"))
	case len(link)+len(look) > frame.RecordingMax:
		w.Refuse(texts.Get("link.file.large"))
	default:
		w.checkFile(link, func() { w.openFigure(link, look) })
	}
}

func (w *Workspace) openFigure(link, look string) {
	if !w.NeedsPlayground(func() { w.openFigure(link, look) }) && w.CheckCanReplace() {
		w.OpenOrigin(&share.Origin{Address: link, IsFile: true, Look: look, OpensEditor: true}, nil)
	}
}

// figureEnd returns how far the run of a script with a line "figure" is computed before it is shown, so that the editor has
// the whole figure. For any other origin it returns 0.
func figureEnd(origin *share.Origin) (end consensus.Time) {
	if origin.Look == "" {
		return 0
	}

	var setup scenario.Setup
	scenario.Edit(origin.Address, func(s *scenario.Script) { end, setup = s.Duration, s.Setup })
	if until, err := setup.ParseMoment(scenario.FigureParameter(origin.Look, "until")); err == nil {
		return max(end, until)
	}
	if from, err := setup.ParseMoment(scenario.FigureParameter(origin.Look, "t")); err == nil && from >= end {
		return from + consensus.Second
	}
	return end
}

// followFigure is followLink for the page of a figure. The run rests at its end, so that the figure keeps its length.
func (w *Workspace) followFigure(linked frame.Linked) arrival {
	w.Player.SetPlaying(false)
	w.Player.Retarget(&player.Goal{Cursor: linked.End, Frontier: linked.End})
	_, stage := scenario.SplitViews(scenario.FigureParameter(w.Share.Look, "view"))
	w.ChosenStage = cmp.Or(stage, scenario.StageRing)

	return arrival{then: func() {
		w.CloseDialogs()
		w.Share.SideIndex, w.Share.Stage, w.Share.IsInRoom = 0, w.Stage(w.Side()), false
		w.Share.ReopenFigure(w.linkEnd())
	}}
}

// followEditor returns a handler that makes each edit of the open run's figure the visitor's own run at once, so that a reload
// loses nothing. One Undo reverts all of them.
func (w *Workspace) followEditor() share.EditHandler {
	figure, isEdited := w.ShownVersion(), false
	return func(linkCode, look string) {
		rec, err := replay.ReadLink(linkCode)
		if err != nil || !w.Traits().CanSimulate { // Back can lead into a room behind the editor
			return
		}

		before := figure
		figure = figure.withCaptions(&rec)
		figure.look = look

		isInWalkthrough := w.Traits().IsNarrated
		if isInWalkthrough {
			w.Mode.Exit()
		}
		if !slices.Equal(w.Scripts(), before.Scripts) { // Back has changed the run behind the editor
			w.History.RememberRun()
		} else if !isEdited {
			w.History.SaveUndoPoint()
		}
		isEdited = true

		if isInWalkthrough || !slices.Equal(w.Scripts(), figure.Scripts) {
			w.OpenVersion(figure, nil)
		} else {
			w.Share.Look = figure.look
			w.Store.SaveRun()
		}
	}
}

// withCaptions returns the version, paused, with the title and the captions of a recording of its run.
func (v Version) withCaptions(rec *replay.Recording) Version {
	v.Goal = &player.Goal{Cursor: v.Goal.Cursor, Frontier: max(v.Goal.Frontier, rec.End), WholeRun: v.Goal.WholeRun}

	isChanged := false
	script := scenario.Edit(v.Scripts[0], func(s *scenario.Script) {
		isChanged = s.Title != rec.Script.Title || !slices.Equal(s.Markers, rec.Script.Markers)
		s.Title, s.Markers = rec.Script.Title, rec.Script.Markers
	})
	if isChanged {
		v.Scripts, v.Origin = []string{script}, nil
	}
	return v
}

// ScriptWithLength returns the script of the first run. That of a figure gets the figure's length, unless its line "for"
// covers all its lines, or the script is as its author wrote it.
func (w *Workspace) ScriptWithLength() string {
	script := w.Player.Sides[0].Script
	o := w.Share.Origin()
	if w.Share.Look == "" || o != nil && o.IsFile && !o.LinkInfo.IsRecording && o.Holds(script) {
		return script
	}
	return scenario.Edit(script, func(s *scenario.Script) {
		if s.Duration == 0 || s.Duration < s.LastLineTime() {
			s.Duration = w.linkEnd()
		}
	})
}

// OpenEditedScript is like OpenText, for a text from the script editor. A script cannot name the site that its figure links
// to, so that stays.
func (w *Workspace) OpenEditedScript(text string) {
	look := scenario.FigureOf(text)
	if site := scenario.FigureParameter(w.Share.Look, "site"); site != "" && look != "" {
		look += "&site=" + site
	}
	w.openText(text, nil, look)
}
