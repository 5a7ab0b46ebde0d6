package view

import "parley/consensus/sim/trace"

// IsEffect reports whether a step can produce events of a kind.
func IsEffect(k trace.Kind) bool {
	return k.IsNote() || k == trace.TimerSet || k == trace.TimerCancel || k == trace.Send
}

// mayContinueStep reports whether events of a kind can be in the same step as the event before them.
func mayContinueStep(k trace.Kind) bool { return IsEffect(k) || k.IsReport() }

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

// IsInterception reports whether events of a kind can happen to a message as it leaves, as with "drop next" in a script.
func IsInterception(k trace.Kind) bool {
	return k == trace.Loss || k == trace.Delay || k == trace.Duplicate || k == trace.Lie
}

// skipInterceptions returns the first event from i on that is not an interception, going forward if dir is 1 and backward
// if it is -1. It stops at the ends of the trace.
func skipInterceptions(run *Run, i, dir int) *trace.Event {
	const skippedMax = 16 // a damaged trace may have any number
	for range skippedMax {
		if !IsInterception(run.Event(i).Kind) || i+dir < 0 || i+dir >= run.Len() {
			break
		}
		i += dir
	}
	return run.Event(i)
}

// ContinuesWholeStep is like [ContinuesStep], but an interception between two sends of a node does not end its step.
func ContinuesWholeStep(run *Run, i int) bool {
	if i <= 0 || i >= run.Len() {
		return false
	}
	if ContinuesStep(run, i) {
		return true
	}

	before := skipInterceptions(run, i-1, -1)
	if before.Kind != trace.Send {
		return false
	}
	after := skipInterceptions(run, i, 1)
	return after.Kind == trace.Send && after.Node == before.Node && after.T == before.T
}

// StepEvents returns the range of the events of the step that has event i; see [ContinuesStep]. An event outside any
// step forms a range of its own.
func (run *Run) StepEvents(i int) (first, end int) { return run.rangeAround(i, ContinuesStep) }

// WholeStepEvents is like [Run.StepEvents], but keeps a broadcast together; see [ContinuesWholeStep].
func (run *Run) WholeStepEvents(i int) (first, end int) {
	return run.rangeAround(i, ContinuesWholeStep)
}

func (run *Run) rangeAround(i int, continues func(*Run, int) bool) (first, end int) {
	if i < 0 || i >= run.Len() {
		return 0, 0
	}
	first, end = i, i+1
	for continues(run, first) {
		first--
	}
	for continues(run, end) {
		end++
	}
	return first, end
}
