package view

import "parley/consensus/sim/trace"

// IsEffect reports whether a step can produce events of a kind.
func IsEffect(k trace.Kind) bool {
	return k.IsNote() || k == trace.TimerSet || k == trace.TimerCancel || k == trace.Send
}

// ContinuesStep reports whether event i exists, and is in the same step as the event before it. A step consists of the
// effects of one input at one node, and the reports of the checks, which directly follow the effect that causes them.
func ContinuesStep(run *Run, i int) bool {
	const reportsMax = 256 // in a row; a damaged trace may have any number
	if i <= 0 || i >= run.Len() {
		return false
	}
	previous, e := run.Event(i-1), run.Event(i)
	for k := i - 2; k >= max(0, i-reportsMax) && previous.Kind.IsReport(); k-- {
		previous = run.Event(k)
	}
	if followsEffect := IsEffect(previous.Kind) && e.T == previous.T; !followsEffect {
		return false
	}
	return e.Kind.IsReport() || IsEffect(e.Kind) && e.Node == previous.Node
}

// StepEvents returns the range of the events of the step that has event i; see [ContinuesStep]. An event outside any
// step forms a range of its own.
func (run *Run) StepEvents(i int) (first, end int) {
	if i < 0 || i >= run.Len() {
		return 0, 0
	}
	first, end = i, i+1
	for ContinuesStep(run, first) {
		first--
	}
	for ContinuesStep(run, end) {
		end++
	}
	return first, end
}
