package flow

import (
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// Progress says how far the last drawing has moved through the run.
type Progress struct {
	Fold      int // the first open row
	TopStep   int // where the oldest line begins
	LastEvent int // of the latest step
}

func (p *Picture) Progress() Progress {
	progress := Progress{Fold: p.fold}
	if s := p.shownSummary(); len(s) > 0 {
		progress.TopStep = s[0].firstStep
	}
	if p.stepCount > 0 {
		progress.LastEvent = p.diagram.Steps[p.stepCount-1].ShownAt
	}
	return progress
}

// An Arrow is a message as it is drawn.
type Arrow struct {
	Message uint32
	Points  []display.Point
}

// Geometry draws a scene, and returns its arrows and the frames of its labels.
func Geometry(w, h float64, s *view.Scene) (arrows []Arrow, labels []display.Box) {
	var l display.List
	l.Begin()
	d := new(Picture).draw(&l, w, h, s)
	for _, a := range d.arrows() {
		arrows = append(arrows, Arrow{a.message, a.points(a.progress)})
	}
	for _, r := range d.placed {
		for i := range r.cells {
			if step := r.firstStep + i; r.cells[i].title != "" && !d.diagram.Steps[step].IsBand() {
				labels = append(labels, d.boxOf(step))
			}
		}
	}
	return arrows, labels
}
