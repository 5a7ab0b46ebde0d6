// Package spans draws leases, pauses and promises over time.
package spans

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/sketch"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Spans draws shape.Tenures. Time runs from left to right, in order but not to scale: long waits shrink, and short
// spans grow until their labels fit. The past scrolls out on the left.
type Spans struct {
	picture.Targets
	tenures shape.Tenures
}

// drawing is one drawing of Spans.
type drawing struct {
	*sketch.Drawing
	*shape.Tenures
	x                 map[consensus.Time]float64
	y                 map[consensus.NodeID]float64
	left, right       float64
	unit, barH, pitch float64 // the width of a label, the height of a span, and the distance between lanes
}

// Draw appends the picture to an open display list.
func (p *Spans) Draw(l *display.List, w, h float64, s *view.Scene) {
	base, m := sketch.New(l, w, h, s)
	p.tenures.Seek(m)
	d := drawing{Drawing: base, Tenures: &p.tenures, y: map[consensus.NodeID]float64{}}
	if !d.Lanes[0].ID.IsClient() {
		d.DrawClients()
		h = d.H
	}

	margin := max(3, 3*(d.Em-11))
	d.left = margin + 6.2*d.Em
	d.right = max(w-margin, margin+7*d.Em)
	height := min(h, d.Em*float64(5+8*max(3, len(d.Lanes))))
	top := (h-height)/2 + 3*d.Em + margin/2
	footer := (h+height)/2 - 1.3*d.Em - margin/2
	bottom := footer - 3.6*d.Em - margin
	if d.Lanes[0].ID.IsNode() { // a proposer's lane has no spans to make room for
		top -= 1.5 * d.Em
		bottom += d.Em
	}
	hasLeases := d.Lanes[0].ID.IsClient()
	if hasLeases { // for the time axis
		bottom -= 1.6 * d.Em
	}

	d.pitch = max(1, (bottom-top)/float64(max(2, len(d.Lanes)-1)))
	d.barH = min(2.9*d.Em, .58*d.pitch)
	for i, lane := range d.Lanes {
		y := top + float64(i)*d.pitch
		d.y[lane.ID] = y
		d.Line(display.Style{Stroke: d.Faint, Width: 1.5}, d.left, y, d.right, y)
		b := display.Box{X: margin, Y: y - d.barH/2, W: 5.8 * d.Em, H: d.barH}
		if n := d.State.Node(lane.ID); n != nil {
			d.DrawNode(n, b.Center(), min(1.3*d.Em, d.pitch/2), lane.Hue, true)
		} else if lane.ID == consensus.None {
			d.Card(b, display.Style{}, d.Text, lane.Name, "")
		} else {
			d.AddTarget(lane.ID, b, lane.Detail, func() { d.Card(b, d.Outline(d.Faint, false), d.Text, lane.Name, lane.Detail) })
		}
	}

	d.drawCluster(margin, footer)
	d.placeTimes()
	if hasLeases {
		d.drawAxis(bottom + d.barH/2 + .45*d.Em)
	}

	d.Clip(d.left-1, 0, max(0, w-d.left), h)
	for _, a := range d.Arrows {
		d.drawArrow(a)
	}
	for _, span := range slices.Backward(d.Spans) { // newer labels take precedence
		d.drawSpan(span)
	}
	for _, a := range slices.Backward(d.Arrows) {
		d.drawPill(a)
	}
	d.Unclip()

	p.Targets = d.Finish()
}

// widthOf returns the least width of a span, in units.
func widthOf(s *shape.Span) float64 {
	switch {
	case s.Kind == shape.Holding && s.Lane.IsClient():
		return 1.25
	case s.Kind == shape.Holding || s.Kind == shape.Record:
		return 1
	}
	return 0
}

// placeTimes gives an x to every moment at which something begins or ends.
func (d *drawing) placeTimes() {
	const gapMax = .8
	now := d.Scene.Cursor.T
	times := []consensus.Time{now}
	for _, s := range d.Spans {
		times = append(times, s.From, min(s.To, now))
	}
	for _, a := range d.Arrows {
		times = append(times, a.Sent, a.Due)
	}
	slices.Sort(times)

	d.x = map[consensus.Time]float64{}
	x, end := .08, 0.
	for i, t := range times {
		x += min(gapMax, float64(t-times[max(0, i-1)])/float64(d.Pace))
		for _, s := range d.Spans {
			if s.To == t && s.From < t {
				x = max(x, d.x[s.From]+widthOf(s))
			} else if s.From == t {
				end = max(end, x+widthOf(s))
			}
		}
		d.x[t] = x
	}
	d.x[shape.Ongoing] = max(end, d.x[now])
	end = max(end, d.x[now]+1)

	unitMin := 7.8 * d.Em
	d.unit = display.Clamp((d.right-d.left)/end, unitMin, 1.25*unitMin)
	for t, x := range d.x {
		d.x[t] = min(d.left, d.right-end*d.unit) + x*d.unit
	}
}

// drawCluster draws the nodes without a lane in a row, with a wall where a partition separates two neighbors.
func (d *drawing) drawCluster(x, y float64) {
	start := x
	previous := consensus.None
	r := 1.1 * d.Em
	x += display.TextWidth(d.Cluster, d.Em, display.Sans) + d.Em
	step := min(4*d.Em, (d.W-x)/float64(len(d.State.Nodes)))

	for i := range d.State.Nodes {
		n := &d.State.Nodes[i]
		if _, hasLane := d.y[n.ID]; hasLane {
			continue
		}
		if previous == consensus.None {
			d.Label(display.Style{Fill: d.Dim, FontSize: uint8(d.Em)}, start, y+.35*d.Em, d.Cluster)
		} else if d.State.Partitioned(previous, n.ID) {
			d.Line(display.Style{Stroke: d.Danger, Width: 3, DashOn: 6, DashOff: 3}, x, y-1.7*r, x, y+1.1*r)
		}

		leads := d.Run.Leaders(d.State).Has(n.ID)
		d.DrawNode(n, display.Pt(x+step/2, y), r, 0, leads)
		if leads {
			d.DrawCrown(display.BoxAround(display.Pt(x+step/2, y-1.5*r), display.Pt(1.1*r, .7*r)), d.Dim)
		}
		x += step
		previous = n.ID
	}
}

// drawAxis marks the times at which leases begin and end and writes arrive. Even ticks would suggest a scale.
func (d *drawing) drawAxis(y float64) {
	line := display.Style{Stroke: d.Dim, Width: 1}
	size := .9 * d.Em
	d.Line(line, d.left, y, d.right, y)
	d.Arrowhead(d.Dim, display.Pt(d.right, y), display.Pt(1, 0))

	for _, s := range d.Spans {
		const precision = 10 * consensus.Millisecond
		x := d.x[s.From]
		text := wording.FormatDecimal(int64(s.From/precision), int64(consensus.Second/precision)) + wording.ThinSpace + "s"
		if d.Run.Setup.HasStart || s.From >= scenario.MinutesFrom {
			text = d.Run.Setup.FormatInstant(s.From, 2)
		}
		b := display.BoxAround(display.Pt(x, y+.8*d.Em), display.Pt(display.TextWidth(text, size, display.Sans)+2, size))
		deservesTick := s.Kind != shape.Asking && !s.Lane.IsNode()
		fits := x >= d.left && b.X+b.W <= d.W
		if deservesTick && fits && d.Claim(b) {
			d.Line(line, x, y-3, x, y+3)
			d.Write(text, b.Center(), b.W, size, display.Style{Fill: d.Dim})
		}
	}
}

// note writes a small label that begins at x, or as near to it as the edges allow.
func (d *drawing) note(text string, x, y float64, ink, background display.RGBA) {
	size := .9 * d.Em
	width := display.BoldWidthFactor * display.TextWidth(text, size, display.Sans)
	if b := (display.Box{X: display.Clamp(x, d.left, d.right-width), Y: y - size/2, W: width, H: size}); d.Claim(b) {
		if background != 0 {
			d.Rect(display.Style{Fill: background}, b.X, b.Y-2, b.W, b.H+4, 0)
		}
		d.Write(text, b.Center(), width, size, display.Style{Fill: ink, Bold: true})
	}
}

func (d *drawing) drawSpan(s *shape.Span) {
	y, hasLane := d.y[s.Lane]
	from, to := d.x[s.From], d.x[s.To]
	if s.Kind == shape.Record {
		from, to = from-.15*d.unit, from+.85*d.unit
	}
	if !hasLane || s.Title == "" || to < d.left+4 && s.To != shape.Ongoing {
		return
	}

	from = max(from, d.left)
	b := display.Box{X: from, Y: y - d.barH/2, W: max(3, to-from-2), H: d.barH}
	fill, ink := d.ColorsOfHue(s.Hue)
	dashed := display.Style{Stroke: d.Text, Width: 1.5, DashOn: 4, DashOff: 3}
	switch s.Kind {
	case shape.Holding, shape.Record:
		frame := display.Style{Fill: fill}
		if s.IsWrong {
			frame, ink = display.Style{Fill: d.Danger}, d.Paper
		} else if s.Kind == shape.Record || s.IsPromise {
			frame = d.Outline(fill, s.IsRefused)
			ink = d.TextOfHue(s.Hue)
		}
		if b.W < .8*d.unit || !d.Claim(b) {
			d.Card(b, display.Style{Fill: fill.WithAlpha(.3)}, ink, "", "")
		} else {
			d.Card(b, frame, ink, s.Title, s.Detail)
		}
	case shape.Idle, shape.Asking:
		if s.Lane.IsClient() {
			y = b.Y - .8*d.Em
		}
		if s.To == shape.Ongoing || s.Kind == shape.Asking {
			b.W = max(b.W, min(d.right-from, display.BoldWidthFactor*display.TextWidth(s.Title, d.Em, display.Sans)))
		}

		if !s.Lane.IsClient() {
			d.Rect(display.Style{Fill: d.Paper}, from, y-1, b.W, 2, 0) // hides the lane's line
		}
		d.Rect(display.Style{Fill: fill.WithAlpha(.25)}, from, y-.62*d.Em, b.W, 1.24*d.Em, min(4, b.W/2))
		if b.W < 2*d.Em {
			from += b.W
		}
		d.note(s.Title, from+2, y, d.Text, 0)
	case shape.Expiry:
		d.Line(dashed, from, b.Y, from, y+d.pitch+d.barH/2)
		d.note(s.Title, from+4, y, d.Text, d.Paper)
	case shape.Doubt:
		d.Line(dashed, from, b.Y+b.H, from, y+d.pitch+d.barH/2)
		d.note(s.Title, from-4-1.04*display.TextWidth(s.Title, d.Em, display.Sans), b.Y+b.H+.9*d.Em, d.Text, d.Paper)
	case shape.Conflict:
		top, bottom := min(y, d.y[s.Peer]), max(y, d.y[s.Peer])
		d.Rect(display.Style{Fill: d.Danger.WithAlpha(.14), Stroke: d.Danger, Width: 2}, from-3, top-b.H/2-3, b.W+6, bottom-top+b.H+6, d.Em/2)
		d.note(s.Title, to-4-1.04*display.TextWidth(s.Title, d.Em, display.Sans), top+d.pitch/2, d.Danger, 0)
	}
}

// path returns the ends of an arrow, and the share of it that the message has traveled.
func (d *drawing) path(a *shape.Arrow) (from, to display.Point, progress float64) {
	from = display.Pt(d.x[a.Sent], d.y[a.From])
	to = display.Pt(d.x[a.Due], d.y[a.To]-d.barH/2)
	if from.Y > to.Y {
		to.Y += d.barH
	}
	if a.IsLost {
		return from, to, .85
	}

	progress = display.Clamp(float64(d.Scene.Cursor.T-a.Sent)/float64(max(1, a.Due-a.Sent)), 0, 1)
	if a.IsWaiting {
		progress = min(progress, .5)
	}
	return from, to, progress
}

func (d *drawing) drawArrow(a *shape.Arrow) {
	from, to, progress := d.path(a)
	color, _ := d.ColorsOfHue(a.Hue)
	if a.IsWrong {
		color = d.Danger
	}

	tip := display.Lerp(from, to, progress)
	line := d.Outline(color, a.IsRefused)
	d.Line(d.Outline(color.WithAlpha(.25), false), tip.X, tip.Y, to.X, to.Y)
	d.Line(line, from.X, from.Y, tip.X, tip.Y)
	d.Circle(display.Style{Fill: color}, from, d.Em/4)

	direction := to.Sub(from).Unit()
	if a.IsLost || a.IsRefused {
		d.Cross(d.Outline(d.Danger, false), tip.Sub(direction.Times(.55*d.Em)), d.Em/3)
	} else {
		d.Arrowhead(color, tip, direction.Times(d.Em/8))
	}
}

// drawPill labels an arrow. Those with a value ride further along, because both phases are often in flight together.
func (d *drawing) drawPill(a *shape.Arrow) {
	from, to, _ := d.path(a)
	fill, ink := d.ColorsOfHue(a.Hue)
	frame := display.Style{Fill: fill}
	along := .28
	size := .9 * d.Em
	if a.ValueHue != 0 {
		frame = d.Outline(fill, a.IsRefused)
		ink = d.TextOfHue(a.ValueHue)
		along = .65
	}

	width := display.BoldWidthFactor*display.TextWidth(a.Label, size, display.Sans) + d.Em
	b := display.BoxAround(display.Lerp(from, to, along), display.Pt(width, display.Clamp(.26*d.pitch, 1.1*d.Em, 1.7*d.Em)))
	if a.Label == "" || b.Center().X < d.left {
		return
	}

	b.X = display.Clamp(b.X, d.left, d.right-b.W)
	if d.pitch > 3*d.Em && d.Claim(b) {
		d.Rect(frame, b.X, b.Y, b.W, b.H, b.H/2)
		d.Write(a.Label, b.Center(), b.W, size, display.Style{Fill: ink, Bold: true})
	}
}
