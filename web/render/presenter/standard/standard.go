// Package standard presents any algorithm from its properties, including plugins and imported logs.
package standard

import (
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
