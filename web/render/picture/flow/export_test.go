package flow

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
