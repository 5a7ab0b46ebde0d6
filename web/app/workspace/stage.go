package workspace

import (
	"cmp"
	"slices"

	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// Stages returns the pictures that can show a side, at least one.
func (w *Workspace) Stages(s *player.Side) []scenario.Stage {
	stages := view.Stages(&s.Run)
	if w.Narrow && w.Player.IsComparing() { // the others don't fit half of a phone
		return stages[:1]
	}
	return stages
}

// Stage returns the picture that shows a side. It is one of Stages.
func (w *Workspace) Stage(s *player.Side) scenario.Stage {
	stages := w.Stages(s)
	if stage := cmp.Or(w.ChosenStage, w.openingStage(s)); slices.Contains(stages, stage) {
		return stage
	}
	return stages[0]
}

// PlaygroundStage returns the picture around which the page is laid out. It returns "" without a run, and in lessons and
// figures, whose authors choose the layout.
func (w *Workspace) PlaygroundStage() scenario.Stage {
	if !w.Traits().HasSidePanel || !w.Side().HasRun() {
		return ""
	}
	return w.Stage(w.Side())
}

// PickerStages returns those of Stages that get a button, beginning with the picture of the cluster. An algorithm that
// opens on rows needs only one such picture: the rows, or the ring while a link or a walkthrough asks for it.
func (w *Workspace) PickerStages(s *player.Side) []scenario.Stage {
	stages := slices.Clone(w.Stages(s))
	rows := slices.Index(stages, scenario.StageRows)
	if rows <= 0 || w.openingStage(s) != scenario.StageRows {
		return stages
	}
	if w.Stage(s) != scenario.StageRing {
		stages[0] = scenario.StageRows
	}
	return slices.Delete(stages, rows, rows+1)
}

// openingStage returns the preferred picture until one is chosen. Comparisons and classes prefer the ring,
// which looks the same for all algorithms.
func (w *Workspace) openingStage(s *player.Side) scenario.Stage {
	if w.Player.IsComparing() || !w.Traits().CanEdit {
		return scenario.StageRing
	}
	if slices.Contains(w.Stages(s), scenario.StageCache) { // no other picture shows what the clients hold
		return scenario.StageCache
	}
	return presenter.IntroductionOf(s.Run.Setup.Engine).Stage
}

// ChooseStage shows one of Stages.
func (w *Workspace) ChooseStage(stage scenario.Stage) {
	w.ChosenStage = stage
	w.Popover.Close()
	w.Side().Selected.Line = 0 // or the flow would open there again
	w.Store.SaveRun()
}
