package flow

import (
	"cmp"
	"math"

	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// A viewport is how the visitor has moved the window. Only this file changes it. The zero value follows the cursor.
type viewport struct {
	mode       mode
	walkedStep int     // the step that has the keyboard's mark, from 1, or 0 for none; only modeScrolled has a mark
	left       float64 // pixels of the grid that are left of the window, in any mode

	selected view.Pick // in the last drawing; only a change of the selection affects the window
	isAtLine bool      // a line has moved the window, and the visitor has had something selected ever since
}

// A mode says what decides the picture's framing. These are all the transitions:
//
//	following -> frozen     a step or a message is selected (trackSelection)
//	frozen    -> following  it is deselected (trackSelection)
//	any       -> scrolled   the visitor scrolls, walks or opens a line (scrollTo)
//	any       -> following  the visitor returns to the end, or the run is rewound or replaced (Follow)
type mode uint8

const (
	modeFollowing mode = iota // each frame computes the framing from the cursor
	modeFrozen                // the framing stays as it was, fold included, so that the selection does not move
	modeScrolled              // nothing is folded, and the window stays where the visitor has put it
)

// Follow lets the picture follow the cursor again.
func (p *Picture) Follow() {
	p.viewport.mode = modeFollowing
	p.viewport.walkedStep = 0
}

// followAnew is Follow for a run that was rewound or replaced. What was selected along with that must not freeze the old
// framing, whose rows may be gone.
func (p *Picture) followAnew(selected view.Pick) {
	p.Follow()
	p.viewport.selected.Step = selected.Step
	p.viewport.selected.Message = selected.Message
}

// scrollTo unfolds all rows, and holds the window at a position, or at the end of the diagram.
func (p *Picture) scrollTo(top position) {
	if p.latest.isAbove(top) {
		top = p.latest
	}
	p.framing = framing{top: top}
	p.viewport.mode = modeScrolled
}

// panTo moves the window sideways, as far as the grid allows.
func (p *Picture) panTo(left float64) {
	p.viewport.left = display.Clamp(left, 0, p.grid.width-p.grid.surfaceWidth)
}

func (p *Picture) isScrolledBack() bool {
	return p.viewport.mode == modeScrolled && p.top.isAbove(p.latest)
}

// trackSelection reacts to what the visitor has selected or deselected since the last drawing.
func (p *Picture) trackSelection(selected view.Pick) {
	v := &p.viewport

	// A node does not freeze the picture, because it stays selected for as long as a visitor runs it.
	hasChanged := selected.Step != v.selected.Step || selected.Message != v.selected.Message
	isStepOrMessage := selected.Step != 0 || selected.Message != 0
	switch {
	case v.mode == modeFollowing && isStepOrMessage && hasChanged:
		v.mode = modeFrozen
	case v.mode == modeFrozen && !isStepOrMessage:
		p.Follow()
	}

	// Selecting a line in Lines shows its messages, and the visitor can go on to select one of them. Once nothing is
	// selected, the picture returns to the present.
	switch {
	case v.isNewLine(selected.Line) && p.stepCount > 0:
		stepCount := min(p.diagram.CountAt(selected.Line), p.stepCount)
		p.walkTo(max(0, stepCount-1))
		v.isAtLine = true
	case v.isAtLine && selected.Line == 0 && selected.Kind() == view.PickNothing:
		p.Follow()
		v.isAtLine = false
	}

	v.selected = selected
}

// isNewLine reports whether a view.Pick.Line names a line that was not selected in the last drawing.
func (v *viewport) isNewLine(line int) bool { return line > 0 && line != v.selected.Line }

// Scroll moves the window by some pixels, and reports whether it could move. Scrolling up opens the fold. At the end of
// the diagram, the window follows the cursor again.
func (p *Picture) Scroll(dx, dy float64) bool {
	if !p.diagram.IsCurrent() {
		return false
	}
	v := &p.viewport
	oldFraming, oldLeft := p.framing, v.left
	wasScrolled := v.mode == modeScrolled

	// A frozen picture may have newer rows below its window, so it opens in both directions.
	isVertical := math.Abs(dy) > math.Abs(dx)
	opensFold := isVertical && (dy < 0 || v.mode == modeFrozen)
	movesOpenRows := p.summaryHeight == 0 && dy != 0
	if opensFold || movesOpenRows {
		p.scrollTo(p.moved(p.top, rowGap-p.gap()-p.summaryHeight)) // the open rows stay where they are
		p.scrollTo(p.moved(p.top, dy))
		if !p.isScrolledBack() {
			p.Follow()
		}
	}
	p.panTo(v.left + dx)
	v.walkedStep = 0

	isScrolled := v.mode == modeScrolled
	return p.framing != oldFraming || v.left != oldLeft || isScrolled != wasScrolled
}

// Walk moves the keyboard's mark by some steps, and scrolls to it. Past the last step, the mark disappears.
func (p *Picture) Walk(steps int) {
	if !p.diagram.IsCurrent() {
		return
	}
	number := max(1, p.keyboardStep()+steps)
	if number > p.stepCount {
		p.Follow()
		return
	}
	p.walkTo(number - 1)
}

// keyboardStep returns the step that the keyboard is at, from 1. Without a mark, that is the last one.
func (p *Picture) keyboardStep() int { return cmp.Or(p.viewport.walkedStep, p.stepCount) }

// walkTo marks a step, given by its index, and holds it in view.
func (p *Picture) walkTo(step int) {
	const context = 40 // pixels above the step
	s := &p.diagram.Steps[step]
	p.scrollTo(p.moved(position{row: s.Row}, -context))
	p.panTo(p.grid.x(s.Column) - p.grid.surfaceWidth/2)
	p.viewport.walkedStep = step + 1
}
