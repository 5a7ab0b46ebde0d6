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

// openingStage returns the preferred picture until one is chosen. Comparisons, classes and traces prefer the ring,
// which looks the same for all algorithms.
func (w *Workspace) openingStage(s *player.Side) scenario.Stage {
	if w.Player.IsComparing() || !w.Traits().CanEdit || s.IsTrace {
		return scenario.StageRing
	}
	if slices.Contains(w.Stages(s), scenario.StageCache) { // no other picture shows what the clients hold
		return scenario.StageCache
	}
	return presenter.IntroductionOf(s.Run.Setup.Engine).Stage
}

// ChooseStage shows one of Stages.
func (w *Workspace) ChooseStage(stage scenario.Stage) {
	w.ChosenStage, w.Popover = stage, Popover{}
	w.Store.SaveRun()
}
