// Package flow draws the message flow: a sequence diagram with a column for each node, which follows playback.
//
// Package sequence puts the steps into rows. The height of a row depends only on its own texts, so only the rows near
// the screen are ever laid out, and the cost of a frame does not grow with the run.
//
//	flow.go     the picture, scrolling and picking
//	caption.go  what is said about a step
//	layout.go   columns, and the texts within a row
//	draw.go     lifelines and steps; heads.go: nodes; arrows.go: messages; route.go: their way around labels
//	moves.go    the messages and timers that wait for manual delivery
package flow

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/texts"
)

// Picture draws the message flow. The zero value follows the cursor. It indexes the run, so reuse it for every frame.
type Picture struct {
	diagram sequence.Diagram
	grid    grid
	rows    map[int]*row // a cache, valid for grid and key
	key     textKey
	seats   []cluster.SeatStatus

	// The last drawing.
	stepCount, rowCount int
	latest              position // the top of the window that shows the last row
	targets             []target

	// What the visitor has changed.
	focus      consensus.NodeID // see focusOf
	top        position
	isScrolled bool // top stays in place
	left       float64
	walkedStep int // the step that the keyboard is at, from 1; 0: the last one, without a mark
	movePages  [consensus.NodesMax + 1]int
}

// SetSeats says who runs each node, N1 first. seats is nil outside live rooms.
func (p *Picture) SetSeats(seats []cluster.SeatStatus) { p.seats = seats }

// textKey holds what the texts and hues of all rows depend on.
type textKey struct {
	run              *view.Run
	lang             *texts.Language
	isColoredByValue bool
}

// A position is a height in the diagram, in pixels below the top of a row.
type position struct {
	row    int
	offset float64
}

func (a position) isAbove(b position) bool {
	return a.row < b.row || a.row == b.row && a.offset < b.offset
}

// A target is an area that reacts to a tap: with an action within the picture, or else with a pick.
type target struct {
	display.Box
	pick   view.Pick
	action func()
}

// focusOf returns the only node whose exchanges are shown, or None if all messages can be labeled.
func focusOf(s *view.Scene, previous consensus.NodeID) consensus.NodeID {
	const nodesMax, paceMax = 7, 20_000 // in thousandths of a request per second
	st := s.Run.State(s.Cursor.Events)
	switch {
	case len(st.Nodes) <= nodesMax && s.Run.Parameter(st, scenario.Pace, consensus.None, consensus.None) <= paceMax:
		return consensus.None
	case st.Node(s.Selected.Node) != nil:
		return s.Selected.Node
	case st.Node(previous) != nil: // selecting one of its steps deselects the node
		return previous
	}
	return 1
}

// focusNotice returns the band that says whose exchanges are shown. It is empty if all are.
func (p *Picture) focusNotice() (c cell) {
	if run := p.key.run; p.focus != consensus.None {
		c.title = run.Lang.Get("flow.focus", "node", run.Name(p.focus))
		c.placeBand(&p.grid)
	}
	return c
}

// Size returns the size at which a still picture shows all nodes, and the rows from a moment to the scene's cursor. The
// width is at least widthMin. It stops measuring once the height exceeds heightMax.
func Size(s *view.Scene, from consensus.Time, widthMin, heightMax float64) (w, h float64) {
	var p Picture
	w = newGrid(widthMin, s.Run.NodesAfter(s.Cursor.Events)).width
	p.update(s, w)
	h = headerHeight + p.focusNotice().bottom + rowGap + edgeHeight
	if first := p.diagram.CountAt(s.Run.CountEventsUntil(from - 1)); first < p.stepCount {
		for i := p.diagram.Steps[first].Row; i < p.rowCount && h <= heightMax; i++ {
			h += p.row(i).height
		}
	}
	return w, h
}

// update brings the diagram up to a scene, and drops what no longer applies.
func (p *Picture) update(s *view.Scene, w float64) {
	p.focus = focusOf(s, p.focus)
	p.diagram.Words = wordsOf
	isNew := p.diagram.Update(s.Run, s.Cursor.Events, p.focus)
	g, key := newGrid(w, s.Run.NodesAfter(s.Cursor.Events)), textKey{s.Run, s.Run.Lang, s.Run.IsColoredByValue()}
	if isNew || g != p.grid || key != p.key {
		p.grid, p.key, p.rows = g, key, map[int]*row{}
	}
	count := p.diagram.CountAt(s.Cursor.Events)
	if isNew || count < p.stepCount {
		p.follow()
	}
	p.stepCount, p.rowCount = count, 0
	if count > 0 {
		p.rowCount = p.diagram.Steps[count-1].Row + 1
	}
	p.left = min(p.left, g.width-w)
	p.targets = p.targets[:0]
}

func (p *Picture) follow() { p.isScrolled, p.walkedStep = false, 0 }

func (p *Picture) isScrolledBack() bool { return p.isScrolled && p.top.isAbove(p.latest) }

// moved returns the position dy pixels further down, but not above the first row.
func (p *Picture) moved(at position, dy float64) position {
	at.offset += dy
	for at.offset < 0 && at.row > 0 {
		at.row--
		at.offset += p.row(at.row).height
	}
	for at.row < p.rowCount && at.offset >= p.row(at.row).height {
		at.offset -= p.row(at.row).height
		at.row++
	}
	at.offset = max(at.offset, 0)
	return at
}

// scrollTo moves the top of the window. At the end of the diagram, it follows the cursor again.
func (p *Picture) scrollTo(top position) {
	p.top, p.isScrolled = top, top.isAbove(p.latest)
	if !p.isScrolled {
		p.top = p.latest
	}
}

// Scroll moves the window by some pixels, and reports whether it could move.
func (p *Picture) Scroll(dx, dy float64) bool {
	if !p.diagram.IsCurrent() {
		return false
	}
	top, left := p.top, p.left
	p.scrollTo(p.moved(top, dy))
	p.left = display.Clamp(left+dx, 0, p.grid.width-p.grid.surfaceWidth)
	p.walkedStep = 0
	return p.top != top || p.left != left
}

// Walk moves the keyboard's mark by some steps, and scrolls to it. Past the last step, the mark disappears.
func (p *Picture) Walk(steps int) {
	const context = 40 // pixels above the step
	if !p.diagram.IsCurrent() {
		return
	}
	if p.walkedStep == 0 {
		p.walkedStep = p.stepCount
	}
	p.walkedStep = max(1, p.walkedStep+steps)
	if p.walkedStep > p.stepCount {
		p.follow()
		return
	}
	s := &p.diagram.Steps[p.walkedStep-1]
	p.scrollTo(p.moved(position{row: s.Row}, -context))
	p.isScrolled = true // playback must not carry the step away
	p.left = display.Clamp(p.grid.x(s.Column)-p.grid.surfaceWidth/2, 0, p.grid.width-p.grid.surfaceWidth)
}

// targetAt returns the nearest target within reach. Of overlapping ones, it returns the one that was drawn last.
func (p *Picture) targetAt(at display.Point, reach float64) (nearest target) {
	for _, t := range p.targets {
		if distance := t.DistanceTo(at); distance <= reach {
			nearest, reach = t, distance
		}
	}
	return nearest
}

// Tap presses the picture's own button at a point, and reports whether there is one.
func (p *Picture) Tap(at display.Point) bool {
	const reach = 4
	t := p.targetAt(at, reach)
	if t.action != nil {
		t.action()
	}
	return t.action != nil
}

// Pick returns the node, step, message or move within reach of a point in the last drawing.
func (p *Picture) Pick(at display.Point, reach float64) view.Pick {
	pick := p.targetAt(at, reach).pick
	pick.T = picture.NoTime
	return pick
}
