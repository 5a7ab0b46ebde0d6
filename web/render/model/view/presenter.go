package view

import "parley/consensus/sim/trace"

// A Presenter holds what is particular to the algorithm of one run. This is the part that a Run needs; higher layers
// declare their own. Package presenter chooses the implementation.
type Presenter interface {
	// Reset forgets all events. It is called when the run is opened, and when it forks.
	Reset(run *Run)
	// Observe is called with every event and its number, in order. The run's Head already includes the event.
	Observe(run *Run, i int, e *trace.Event)
}

// DefaultModel is the Presenter that follows from an algorithm's properties.
type DefaultModel struct{}

func (DefaultModel) Reset(*Run) {}

func (DefaultModel) Observe(*Run, int, *trace.Event) {}
