// Package standard presents any algorithm from its properties, including plugins.
package standard

import (
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

// Presenter combines the defaults of all layers. The presenters of particular systems embed it.
type Presenter struct {
	view.DefaultModel
	shape.DefaultShapes
	narrate.DefaultNarrator
	inspect.DefaultInspector
}

// StagesWithoutRing returns the default stages, with the rows in the ring's place.
func StagesWithoutRing(run *view.Run) []scenario.Stage {
	stages := []scenario.Stage{scenario.StageRows}
	for _, stage := range (Presenter{}).Stages(run) {
		if stage != scenario.StageRing && stage != scenario.StageRows {
			stages = append(stages, stage)
		}
	}
	return stages
}
