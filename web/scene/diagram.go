package scene

import (
	"math"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Diagram is Lamport's space-time diagram: a lane for each node and client, time from left to
// right, and a line for each message from where it was sent to where it arrived or was lost
// (Lamport, "Time, clocks, and the ordering of events in a distributed system", 1978).
type Diagram struct {
	Title string // in the corner; "" for none
	Bare  bool   // without a time axis, because a diagram of the same time range is below it
	Marks []Milestone
	Index *Index // must not be nil; diagrams of the same run may share it

	axes       axes
	lines      []messageLine // messages that can be pointed at
	eventMarks []eventMark
	bands      []band // kept between drawings to reuse their memory
}

// eventMark is an event with its position.
type eventMark struct {
	event int
	at    Point
}

// Bounds of one drawing, so that it costs the same however much happened. Above linesMax only
// every second, fourth, … message is drawn; above eventsMax only the lanes are drawn, without the
// marks of events.
const (
	linesMax  = 3000
	eventsMax = 24_000
	bandsMax  = 64 // styles whose lines are collected
)

// diagram is one drawing of a Diagram.
type diagram struct {
	drawing
	*axes
	*Diagram
	end     consensus.Time // nothing later is shown
	detail  bool           // there is space for arrowheads and labels
	dense   bool           // messages are bundled
	commits []commitMarks  // by NodeID-1
}

// commitMarks is the right end of the last commit mark on a lane, and of the last label of one.
type commitMarks struct{ tick, label float64 }

// Draw adds the diagram to a list that was begun.
func (g *Diagram) Draw(l *List, w, h float64, s *view.Scene) {
	g.Index.Follow(s.Run)
	st := s.Run.State(s.Cursor.Events)
	g.axes = g.newAxes(w, h, s, st)
	g.lines, g.eventMarks = g.lines[:0], g.eventMarks[:0]
	if len(g.bands) > bandsMax {
		g.bands = nil
	}
	for i := range g.bands {
		g.bands[i].lines = g.bands[i].lines[:0]
	}
	d := diagram{
		drawing: drawing{l, panelTheme(s.Dark), s, s.Run}, axes: &g.axes, Diagram: g,
		end: latestSeen(s),
	}
	for range st.Nodes {
		d.commits = append(d.commits, commitMarks{math.Inf(-1), math.Inf(-1)})
	}
	l.Layer(0)
	d.drawTicks()
	l.Clip(d.gutter, 0, w-d.gutter, h)
	d.drawMessages()
	d.drawHighlight(s.Hover.Message, d.Accent.withAlpha(.5))
	d.drawHighlight(s.Selected.Message, d.Accent)
	for i := range st.Nodes {
		d.drawNodeLane(consensus.NodeID(i + 1))
	}
	for i := range d.clients {
		d.drawClientLane(consensus.Client(i + 1))
	}
	if y, ok := d.y(consensus.Service); ok {
		d.Line(Style{Stroke: d.Faint, Width: 4}, d.x(max(0, d.Left)), y, d.x(d.right()), y)
	}
	d.drawPauses()
	if first, end := s.Run.Before(d.Left-1), s.Run.Before(d.right()); end-first <= eventsMax {
		for i := first; i < end; i++ {
			d.drawEvent(i, s.Run.Event(i))
		}
	}
	d.drawMilestones()
	d.drawCursor()
	l.Unclip()
	d.drawNames(st)
	if g.Title != "" {
		l.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 3, Size: 11, Bold: true}, 6, 12, shorten(g.Title, w/3, 11, false))
	}
}

// right returns the latest moment that is drawn.
func (d *diagram) right() consensus.Time { return min(d.end, d.Left+d.Span) }

// drawClientLane draws the lane of a client. The lane is thick while the client waits for an answer.
func (d *diagram) drawClientLane(id consensus.NodeID) {
	y, _ := d.y(id)
	d.Line(Style{Stroke: d.Faint, Width: 1.5}, d.x(max(0, d.Left)), y, d.x(d.right()), y)
	for _, w := range d.run.Waits(id, d.Left, d.right()) {
		ink := d.Faint
		if w.Incorrect {
			ink = d.Danger
		}
		d.Line(Style{Stroke: ink, Width: 6}, d.x(w.From), y, d.x(w.To), y)
	}
}

// drawTicks draws the time axis.
func (d *diagram) drawTicks() {
	step := tickStep(d.Span, d.w-d.gutter, 84)
	rule := Style{Stroke: d.Faint.withAlpha(.6), Width: 1}
	label := Style{Fill: d.Dim, Size: 10, Mono: true, Align: Middle}
	floor := d.h - d.floor
	for t := tickFrom(d.run, max(0, d.Left), step); t <= d.Left+d.Span; t += step {
		x := math.Round(d.x(t)) + .5
		if t < d.Left || x < d.gutter {
			continue
		}
		d.Line(rule, x, 0, x, floor+4)
		if d.Bare {
			continue
		}
		text := runTickLabel(d.run, t, step)
		if half := textWidth(text, 10, true) / 2; x-half > d.gutter && x+half < d.w {
			d.Label(label, x, d.h-6, text)
		}
	}
	if d.Bare {
		return
	}
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter, floor+.5, d.w, floor+.5)
	if d.run.Source.Date == "" {
		d.Label(Style{Fill: d.Dim, Size: 10, Align: End}, d.gutter-6, d.h-6, "ms")
	}
}

// drawNames writes the lanes' names in the gutter.
func (d *diagram) drawNames(st *trace.State) {
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter-.5, 0, d.gutter-.5, d.h)
	for i := range st.Nodes {
		n := &st.Nodes[i]
		y, _ := d.y(n.ID)
		d.drawRowName(n, Point{(d.gutter - d.nameRoom) * .26, y}, d.gap, d.w)
	}
	for i := range d.clients {
		id := consensus.Client(i + 1)
		y, _ := d.y(id)
		d.Rect(Style{Stroke: d.Dim, Width: 1.25}, (d.gutter-d.nameRoom)*.26-3.5, y-3.5, 7, 7, 1)
		d.Label(Style{Fill: d.Dim, Size: 12}, (d.gutter-d.nameRoom)*.26+10, y+4, rowLabel(d.run, id, d.w))
	}
	if y, ok := d.y(consensus.Service); ok {
		first, rest, _ := strings.Cut(d.run.ServiceName(), " ")
		ink := Style{Fill: d.Dim, Size: 10}
		if rest != "" {
			d.Label(ink, 4, y+9, rest)
			y -= 5
		}
		d.Label(ink, 4, y+4, first)
	}
}

// drawNodeLane draws a node's lane in the colour of its term: thick while the node leads, dashed while it
// asks for votes, with a gap while it is down.
func (d *diagram) drawNodeLane(id consensus.NodeID) {
	y, _ := d.y(id)
	changes := d.Index.lanes[id-1]
	right := d.right()
	labelEnd := math.Inf(-1) // the right end of the last label
	for i := max(0, d.Index.changeAt(id, d.Left)); i < len(changes) && changes[i].t <= right; i++ {
		c := changes[i]
		until := right
		if i+1 < len(changes) {
			until = min(until, changes[i+1].t)
		}
		from := d.x(max(c.t, d.Left))
		to := d.x(until)
		if !c.up {
			if i > 0 && changes[i-1].up && c.t >= d.Left {
				d.Cross(Style{Stroke: d.Danger, Width: 1.75, Round: true}, Point{from, y}, 4)
			}
			d.Line(Style{Stroke: d.Dim.withAlpha(.45), Width: 1, DashOn: 1, DashOff: 6, Round: true}, from+8, y, to, y)
			continue
		}
		fill, _ := d.termColours(c.term)
		s := Style{Stroke: fill, Width: 2}
		switch {
		case d.run.Role(c.role).Leads:
			s.Width = 6
		case d.run.Role(c.role).Seeks:
			s.Width, s.DashOn, s.DashOff = 4, 3, 3
		}
		if to > from {
			d.Line(s, from, y, to, y)
		}
		if c.t < d.Left { // the marks of this change are outside the window
			continue
		}
		ledBefore := i > 0 && changes[i-1].up && d.run.Role(changes[i-1].role).Leads
		if d.run.Role(c.role).Leads && !ledBefore {
			d.Circle(Style{Fill: fill}, Point{from, y}, 5)
		}
		isNewTerm := i == 0 || changes[i-1].term != c.term
		if isNewTerm && c.term > 0 && d.gap >= 22 && from > labelEnd {
			text := d.run.ShortTermText(c.term)
			d.Label(Style{Fill: fill, Stroke: d.Paper, Width: 3, Size: 10, Mono: true, Bold: true}, from+3, y-5, text)
			labelEnd = from + 4 + textWidth(text, 10, true)
		}
		if i > 0 && !changes[i-1].up { // a restart
			d.Circle(Style{Fill: d.Paper, Stroke: fill, Width: 1.75}, Point{from, y}, 3.5)
		}
	}
}

// drawEvent draws the mark of an event, if that kind of event has one.
func (d *diagram) drawEvent(i int, e *trace.Event) {
	y, ok := d.y(e.Node)
	if !ok || d.dense && e.Kind != trace.Violation {
		return
	}
	p := Point{d.x(e.T), y}
	size := clamp(d.gap/4, 3, 6)
	switch e.Kind {
	case trace.Commit, trace.Chosen:
		if !d.drawCommit(e, p, size) {
			return
		}
	case trace.TimerFire:
		if int(e.Sub) >= len(d.run.Protocol.Timers) || !d.run.Protocol.Timers[e.Sub].Arc {
			return
		}
		d.Circle(Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}, p, min(size, 4))
		d.Line(Style{Stroke: d.Text, Width: 1.25}, p.X, y, p.X, y-min(size, 4)+1)
	case trace.Invoke:
		d.Rect(Style{Fill: d.Text}, p.X-3, y-3, 6, 6, 1)
	case trace.Answer:
		d.Rect(Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}, p.X-3, y-3, 6, 6, 1)
	case trace.Served:
		d.drawServed(e, p)
	case trace.GiveUp:
		d.Cross(Style{Stroke: d.Danger, Width: 1.5}, p, 3)
	case trace.Violation:
		d.Line(Style{Stroke: d.Danger, Width: 2}, p.X, 0, p.X, d.h-d.floor)
	case trace.Wipe:
		d.Cross(Style{Stroke: d.Danger, Width: 2.5}, p, size+1)
	case trace.Crash, trace.Boot, trace.Role, trace.Term:
		// drawNodeLane has drawn these
	default:
		return
	}
	d.eventMarks = append(d.eventMarks, eventMark{i, p})
	if d.scene.Selected.Event == i+1 {
		d.Circle(Style{Stroke: d.Accent, Width: 2}, p, 8)
	}
}

// drawCommit draws the mark of a commit, with its index if there is space. It draws nothing and
// returns false when the mark would cover the one before.
func (d *diagram) drawCommit(e *trace.Event, p Point, size float64) bool {
	if !e.Node.IsNode() {
		return false
	}
	before := &d.commits[e.Node-1]
	tick := Style{Stroke: d.Text, Width: 2}
	if !d.detail {
		tick, size = Style{Stroke: d.Dim, Width: 1}, size*.7
		if p.X-before.tick < 3 {
			return false
		}
	}
	before.tick = p.X
	d.Line(tick, p.X, p.Y+1, p.X, p.Y+1+size)
	text := indexLabel(d.run, consensus.Index(e.A))
	half := textWidth(text, 9, true) / 2
	if d.detail && d.gap >= 24 && p.X-half > before.label+2 {
		before.label = p.X + half
		d.Label(Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, Size: 9, Mono: true, Align: Middle}, p.X, p.Y+10+size, text)
	}
	return true
}

// drawCursor draws the current moment, and fades what comes after it.
func (d *diagram) drawCursor() {
	x := d.x(d.scene.Cursor.T)
	if x < d.w && d.end > d.scene.Cursor.T {
		from := max(x, d.gutter)
		d.Rect(Style{Fill: d.Paper.withAlpha(.62)}, from, 0, d.w-from, d.h-d.floor, 0)
	}
	if x >= d.gutter-1 && x <= d.w {
		d.Line(Style{Stroke: d.Accent, Width: 1.5}, x, 0, x, d.h-d.floor+3)
		if d.Bare {
			return
		}
		d.Poly(Style{Fill: d.Accent}, true,
			Point{x - 5, d.h - d.floor + 7}, Point{x + 5, d.h - d.floor + 7}, Point{x, d.h - d.floor})
	}
}

// Pick returns what is at a point: an event or a message within reach, or else the moment.
func (g *Diagram) Pick(p Point, reach float64, s *view.Scene) view.Pick {
	pick := view.Pick{T: -1}
	if p.X < g.axes.gutter {
		for i := range g.axes.nodes {
			if y, _ := g.axes.y(consensus.NodeID(i + 1)); math.Abs(p.Y-y) <= g.axes.gap/2 {
				pick.Node = consensus.NodeID(i + 1)
			}
		}
		return pick
	}
	markDistance, mark := reach, -1
	for i := len(g.eventMarks) - 1; i >= 0; i-- {
		if d := p.distanceTo(g.eventMarks[i].at); d < markDistance {
			markDistance, mark = d, i
		}
	}
	lineDistance, line := reach, -1
	for i := range g.lines {
		if d := distanceToSegment(p, g.lines[i].a, g.lines[i].b); d < lineDistance {
			lineDistance, line = d, i
		}
	}
	switch {
	case line >= 0 && (mark < 0 || markDistance > 8 && lineDistance < markDistance): // a mark has priority over the lines that end at it
		// The end of the line that is nearer to the pointer selects the event.
		l := g.lines[line]
		pick.Message = l.id
		e, ended := s.Run.Message(l.id)
		if ended >= 0 && p.distanceTo(l.b) < p.distanceTo(l.a) && s.Run.Event(ended).T <= s.Frontier {
			e = ended
		}
		if e >= 0 {
			pick.Event, pick.T = e+1, s.Run.Event(e).T
		}
	case mark >= 0:
		e := g.eventMarks[mark].event
		pick.Event, pick.T, pick.Node = e+1, s.Run.Event(e).T, s.Run.Event(e).Node
	case p.Y <= g.axes.h:
		pick.T = max(0, min(g.axes.t(p.X), latestSeen(s)))
	}
	return pick
}
