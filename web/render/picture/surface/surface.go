package surface

import "parley/web/render/model/view"

// lastScene is the scene that a surface was last told to draw.
type lastScene struct {
	Scene     view.Scene
	forkCount int // Run.Forks at that time
}

func (l *lastScene) setScene(s view.Scene) {
	l.Scene = s
	l.forkCount = s.Run.Forks()
}

// IsCurrent reports whether there is a scene, and its run has not forked or been replaced since. A run changes in
// place, so an older scene and its drawing can name events that no longer exist.
func (l *lastScene) IsCurrent() bool { return l.Scene.Run != nil && l.Scene.Run.Forks() == l.forkCount }
