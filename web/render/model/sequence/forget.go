package sequence

import "slices"

// Forget drops the oldest rows as far as stepCount steps remain, and numbers the rest from 0. It is for those who read only
// the end of a long run, between calls of Update.
//
// An arrow's end at a dropped step gets an index below NoStep.
func (d *Diagram) Forget(stepCount int) {
	if len(d.Steps) <= stepCount {
		return
	}
	rows := d.Steps[len(d.Steps)-max(1, stepCount)].Row
	steps := d.rowStarts[rows]

	d.Steps = slices.Delete(d.Steps, 0, steps)
	for i := range d.Steps {
		s := &d.Steps[i]
		s.Row -= rows
		s.ReplacedBy = max(0, s.ReplacedBy-steps)
	}
	d.rowStarts = slices.Delete(d.rowStarts, 0, rows)
	for i := range d.rowStarts {
		d.rowStarts[i] -= steps
	}
	for node, step := range d.counting {
		d.counting[node] = max(0, step-steps)
	}

	// Dropped steps stay distinct, because lost messages share a cross only if one step has sent them.
	renumber := func(step int) int {
		switch {
		case step == NoStep:
			return NoStep
		case 0 <= step && step < steps:
			return step - steps + NoStep
		}
		return step - steps
	}
	for i := range d.arrows {
		a := &d.arrows[i]
		a.From, a.To = renumber(a.From), renumber(a.To)
	}
}
