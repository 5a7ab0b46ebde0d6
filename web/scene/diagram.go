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
	Title        string // in the corner; "" for none
	HideTimeAxis bool   // set it when a diagram of the same time range is below this one
	Milestones   []Milestone
	Index        *Index // must not be nil; diagrams of the same run may share it

	axes        axes
	lines       []messageLine // messages that can be pointed at
	eventMarks  []eventMark
	lineBatches []lineBatch // kept between drawings to reuse their memory
}

// eventMark is an event with its position.
type eventMark struct {
	event    int
	position Point
}

// Bounds of one drawing, so that it costs the same however much happened. Above drawnLinesMax only
// every second, fourth, … message is drawn; above drawnEventsMax the lanes are drawn without the
// marks of events.
const (
	drawnLinesMax  = 3000
	drawnEventsMax = 24_000
	lineBatchesMax = 64 // above it, the batches are not reused
)

// diagram is one drawing of a Diagram.
type diagram struct {
	drawing
	*axes
	*Diagram
	latestSeen      consensus.Time // nothing later is shown
	showsDetail     bool           // there is space for arrowheads and labels
	isBundled       bool
	lastCommitMarks []commitMark // by NodeID-1
}

// commitMark holds where the last commit tick on a lane is, and where the last commit label ends.
type commitMark struct{ tickX, labelEndX float64 }

// Draw adds the diagram to a list that was begun.
func (g *Diagram) Draw(l *List, w, h float64, s *view.Scene) {
	g.Index.Follow(s.Run)
	st := s.Run.State(s.Cursor.Events)
	g.axes = g.newAxes(w, h, s, st)
	g.lines, g.eventMarks = g.lines[:0], g.eventMarks[:0]
	if len(g.lineBatches) > lineBatchesMax {
		g.lineBatches = nil
	}
	for i := range g.lineBatches {
		g.lineBatches[i].lines = g.lineBatches[i].lines[:0]
	}
	d := diagram{
		drawing: drawing{l, panelTheme(s.Dark), s, s.Run}, axes: &g.axes, Diagram: g,
		latestSeen: latestSeen(s),
	}
	for range st.Nodes {
		d.lastCommitMarks = append(d.lastCommitMarks, commitMark{math.Inf(-1), math.Inf(-1)})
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
	for i := range d.clientLanes {
		d.drawClientLane(consensus.Client(i + 1))
	}
	if y, ok := d.y(consensus.Service); ok {
		d.Line(Style{Stroke: d.Faint, Width: 4}, d.x(max(0, d.Left)), y, d.x(d.rightEdgeTime()), y)
	}
	d.drawPauses()
	if first, end := s.Run.CountEventsUntil(d.Left-1), s.Run.CountEventsUntil(d.rightEdgeTime()); end-first <= drawnEventsMax {
		for i := first; i < end; i++ {
			d.drawEvent(i, s.Run.Event(i))
		}
	}
	d.drawMilestones()
	d.drawCursor()
	l.Unclip()
	d.drawNames(st)
	if g.Title != "" {
		l.Label(Style{Fill: d.Text, Stroke: d.Paper, Width: 3, FontSize: 11, Bold: true}, 6, 12, shorten(g.Title, w/3, 11, sansFont))
	}
}

// rightEdgeTime returns the latest moment that is drawn.
func (d *diagram) rightEdgeTime() consensus.Time { return min(d.latestSeen, d.Left+d.Span) }

// drawClientLane draws the lane of a client. The lane is thick while the client waits for an answer.
func (d *diagram) drawClientLane(id consensus.NodeID) {
	y, _ := d.y(id)
	d.Line(Style{Stroke: d.Faint, Width: 1.5}, d.x(max(0, d.Left)), y, d.x(d.rightEdgeTime()), y)
	for _, wait := range d.run.Waits(id, d.Left, d.rightEdgeTime()) {
		colour := d.Faint
		if wait.Incorrect {
			colour = d.Danger
		}
		d.Line(Style{Stroke: colour, Width: 6}, d.x(wait.From), y, d.x(wait.To), y)
	}
}

// drawTicks draws the time axis.
func (d *diagram) drawTicks() {
	const tickDistanceMin = 84 // in pixels
	step := tickStep(d.Span, d.w-d.gutter, tickDistanceMin)
	gridLine := Style{Stroke: d.Faint.withAlpha(.6), Width: 1}
	label := Style{Fill: d.Dim, FontSize: 10, Mono: true, Align: Middle}
	axisY := d.h - d.timeAxisHeight
	for t := firstTickFrom(d.run, max(0, d.Left), step); t <= d.Left+d.Span; t += step {
		x := math.Round(d.x(t)) + .5
		if t < d.Left || x < d.gutter {
			continue
		}
		d.Line(gridLine, x, 0, x, axisY+4)
		if d.HideTimeAxis {
			continue
		}
		text := runTickLabel(d.run, t, step)
		if half := textWidth(text, 10, monoFont) / 2; x-half > d.gutter && x+half < d.w {
			d.Label(label, x, d.h-6, text)
		}
	}
	if d.HideTimeAxis {
		return
	}
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter, axisY+.5, d.w, axisY+.5)
	if d.run.Source.Date == "" {
		d.Label(Style{Fill: d.Dim, FontSize: 10, Align: End}, d.gutter-6, d.h-6, "ms")
	}
}

// drawNames writes the lanes' names in the gutter.
func (d *diagram) drawNames(st *trace.State) {
	d.Line(Style{Stroke: d.Faint, Width: 1}, d.gutter-.5, 0, d.gutter-.5, d.h)
	iconX := (d.gutter - d.extraNameWidth) * .26
	for i := range st.Nodes {
		n := &st.Nodes[i]
		y, _ := d.y(n.ID)
		d.drawRowName(n, Point{iconX, y}, d.laneHeight, d.w)
	}
	for i := range d.clientLanes {
		id := consensus.Client(i + 1)
		y, _ := d.y(id)
		d.Rect(Style{Stroke: d.Dim, Width: 1.25}, iconX-3.5, y-3.5, 7, 7, 1)
		d.Label(Style{Fill: d.Dim, FontSize: 12}, iconX+10, y+4, rowLabel(d.run, id, d.w))
	}
	if y, ok := d.y(consensus.Service); ok {
		first, rest, _ := strings.Cut(d.run.ServiceName(), " ")
		style := Style{Fill: d.Dim, FontSize: 10}
		if rest != "" {
			d.Label(style, 4, y+9, rest)
			y -= 5
		}
		d.Label(style, 4, y+4, first)
	}
}

// drawNodeLane draws a node's lane in the colour of its term: thick while the node leads, dashed while it
// asks for votes, with a gap while it is down.
func (d *diagram) drawNodeLane(id consensus.NodeID) {
	y, _ := d.y(id)
	changes := d.Index.nodeChanges[id-1]
	right := d.rightEdgeTime()
	labelEnd := math.Inf(-1) // the right end of the last label
	for i := max(0, d.Index.changeAt(id, d.Left)); i < len(changes) && changes[i].since <= right; i++ {
		change := changes[i]
		until := right
		if i+1 < len(changes) {
			until = min(until, changes[i+1].since)
		}
		from := d.x(max(change.since, d.Left))
		to := d.x(until)
		if !change.isUp {
			if i > 0 && changes[i-1].isUp && change.since >= d.Left {
				d.Cross(Style{Stroke: d.Danger, Width: 1.75, RoundEnds: true}, Point{from, y}, 4)
			}
			d.Line(Style{Stroke: d.Dim.withAlpha(.45), Width: 1, DashOn: 1, DashOff: 6, RoundEnds: true}, from+8, y, to, y)
			continue
		}
		fill, _ := d.termColours(change.term)
		style := Style{Stroke: fill, Width: 2}
		switch {
		case d.run.Role(change.role).IsLeader:
			style.Width = 6
		case d.run.Role(change.role).CollectsVotes:
			style.Width, style.DashOn, style.DashOff = 4, 3, 3
		}
		if to > from {
			d.Line(style, from, y, to, y)
		}
		if change.since < d.Left { // the marks of this change are outside the window
			continue
		}
		ledBefore := i > 0 && changes[i-1].isUp && d.run.Role(changes[i-1].role).IsLeader
		if d.run.Role(change.role).IsLeader && !ledBefore {
			d.Circle(Style{Fill: fill}, Point{from, y}, 5)
		}
		isNewTerm := i == 0 || changes[i-1].term != change.term
		labelFits := d.laneHeight >= 22 && from > labelEnd
		if isNewTerm && change.term > 0 && labelFits {
			text := d.run.ShortTermText(change.term)
			d.Label(Style{Fill: fill, Stroke: d.Paper, Width: 3, FontSize: 10, Mono: true, Bold: true}, from+3, y-5, text)
			labelEnd = from + 4 + textWidth(text, 10, monoFont)
		}
		if i > 0 && !changes[i-1].isUp { // a restart
			d.Circle(Style{Fill: d.Paper, Stroke: fill, Width: 1.75}, Point{from, y}, 3.5)
		}
	}
}

// drawEvent draws the mark of an event, if that kind of event has one.
func (d *diagram) drawEvent(eventNumber int, e *trace.Event) {
	y, ok := d.y(e.Node)
	if !ok || d.isBundled && e.Kind != trace.Violation {
		return
	}
	p := Point{d.x(e.T), y}
	size := clamp(d.laneHeight/4, 3, 6)
	switch e.Kind {
	case trace.Commit, trace.Chosen:
		if !d.drawCommit(e, p, size) {
			return
		}
	case trace.TimerFire:
		if int(e.Sub) >= len(d.run.Protocol.Timers) || !d.run.Protocol.Timers[e.Sub].DrawnAsArc {
			return
		}
		d.Circle(Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}, p, min(size, 4))
		d.Line(Style{Stroke: d.Text, Width: 1.25}, p.X, y, p.X, y-min(size, 4)+1)
	case trace.Invoke:
		d.Rect(Style{Fill: d.Text}, p.X-3, y-3, 6, 6, 1)
	case trace.Answer:
		d.Rect(Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}, p.X-3, y-3, 6, 6, 1)
	case trace.Served:
		d.drawServiceWrite(e, p)
	case trace.GiveUp:
		d.Cross(Style{Stroke: d.Danger, Width: 1.5}, p, 3)
	case trace.Violation:
		d.Line(Style{Stroke: d.Danger, Width: 2}, p.X, 0, p.X, d.h-d.timeAxisHeight)
	case trace.Wipe:
		d.Cross(Style{Stroke: d.Danger, Width: 2.5}, p, size+1)
	case trace.Crash, trace.Boot, trace.Role, trace.Term:
		// drawNodeLane has drawn these
	default:
		return
	}
	d.eventMarks = append(d.eventMarks, eventMark{eventNumber, p})
	if d.scene.Selected.Event == eventNumber+1 {
		d.Circle(Style{Stroke: d.Accent, Width: 2}, p, 8)
	}
}

// drawCommit draws the mark of a commit, with its index if there is space. It draws nothing and
// returns false when the mark would cover the one before.
func (d *diagram) drawCommit(e *trace.Event, p Point, size float64) bool {
	if !e.Node.IsNode() {
		return false
	}
	previous := &d.lastCommitMarks[e.Node-1]
	tick := Style{Stroke: d.Text, Width: 2}
	if !d.showsDetail {
		tick, size = Style{Stroke: d.Dim, Width: 1}, size*.7
		if p.X-previous.tickX < 3 {
			return false
		}
	}
	previous.tickX = p.X
	d.Line(tick, p.X, p.Y+1, p.X, p.Y+1+size)
	text := indexLabel(d.run, consensus.Index(e.A))
	half := textWidth(text, 9, monoFont) / 2
	labelFits := d.laneHeight >= 24 && p.X-half > previous.labelEndX+2
	if d.showsDetail && labelFits {
		previous.labelEndX = p.X + half
		d.Label(Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, FontSize: 9, Mono: true, Align: Middle}, p.X, p.Y+10+size, text)
	}
	return true
}

// drawCursor draws the current moment, and fades what comes after it.
func (d *diagram) drawCursor() {
	x := d.x(d.scene.Cursor.T)
	if x < d.w && d.latestSeen > d.scene.Cursor.T {
		from := max(x, d.gutter)
		d.Rect(Style{Fill: d.Paper.withAlpha(.62)}, from, 0, d.w-from, d.h-d.timeAxisHeight, 0)
	}
	if x >= d.gutter-1 && x <= d.w {
		d.Line(Style{Stroke: d.Accent, Width: 1.5}, x, 0, x, d.h-d.timeAxisHeight+3)
		if d.HideTimeAxis {
			return
		}
		d.Poly(Style{Fill: d.Accent}, closedPoly,
			Point{x - 5, d.h - d.timeAxisHeight + 7}, Point{x + 5, d.h - d.timeAxisHeight + 7}, Point{x, d.h - d.timeAxisHeight})
	}
}

// Pick returns what is at a point: an event or a message within reach, or else the moment.
func (g *Diagram) Pick(p Point, reach float64, s *view.Scene) view.Pick {
	pick := view.Pick{T: -1}
	if p.X < g.axes.gutter {
		for i := range g.axes.nodeLanes {
			if y, _ := g.axes.y(consensus.NodeID(i + 1)); math.Abs(p.Y-y) <= g.axes.laneHeight/2 {
				pick.Node = consensus.NodeID(i + 1)
			}
		}
		return pick
	}
	markDistance, mark := reach, -1
	for i := len(g.eventMarks) - 1; i >= 0; i-- {
		if d := p.distanceTo(g.eventMarks[i].position); d < markDistance {
			markDistance, mark = d, i
		}
	}
	lineDistance, line := reach, -1
	for i := range g.lines {
		if d := distanceToSegment(p, g.lines[i].from, g.lines[i].to); d < lineDistance {
			lineDistance, line = d, i
		}
	}
	const markRadius = 8 // within it, a mark has priority over the lines that end at the mark
	prefersLine := mark < 0 || markDistance > markRadius && lineDistance < markDistance
	switch {
	case line >= 0 && prefersLine:
		// The end of the line that is nearer to the pointer selects the event.
		l := g.lines[line]
		pick.Message = l.id
		e, ended := s.Run.MessageEvents(l.id)
		if ended >= 0 && p.distanceTo(l.to) < p.distanceTo(l.from) && s.Run.Event(ended).T <= s.Frontier {
			e = ended
		}
		if e >= 0 {
			pick.Event, pick.T = e+1, s.Run.Event(e).T
		}
	case mark >= 0:
		e := g.eventMarks[mark].event
		pick.Event, pick.T, pick.Node = e+1, s.Run.Event(e).T, s.Run.Event(e).Node
	case p.Y <= g.axes.h:
		pick.T = max(0, min(g.axes.timeAt(p.X), latestSeen(s)))
	}
	return pick
}
