package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Up to these numbers of messages in flight, messages have labels, are large, or are of medium
// size.
const (
	labelsMax = 24
	largeMax  = 60
	mediumMax = 160
)

// messageSize returns the scale of messages: the more there are, the smaller they are drawn.
func messageSize(count int, nodeRadius float64) float64 {
	scale := clamp(nodeRadius/28, .72, 1.1)
	switch {
	case count > mediumMax:
		return .5 * scale
	case count > largeMax:
		return .72 * scale
	}
	return scale
}

// messageRadius returns the radius of a message at scale 1.
func messageRadius(m consensus.MessageFlags, client bool) float64 {
	switch {
	case m&consensus.FlagPayload != 0:
		return 8.5
	case client:
		return 6
	}
	return 6.5
}

// drawMessages draws the messages in flight. The trails come first, so that no trail covers a
// message.
func (d *ring) drawMessages() {
	count := len(d.state.Messages)
	size := messageSize(count, d.R)
	if count <= mediumMax {
		for i := range d.state.Messages {
			d.drawTrail(&d.state.Messages[i], size)
		}
	}
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			d.drawMessage(f, l.at(d.placeNow(f)), size, count <= largeMax)
		}
	}
	if count <= labelsMax && d.labels != brief && d.labels != tight && !d.scene.Plain {
		d.drawMessageLabels(size)
	}
}

// drawTrail draws where a message came from: a wedge that grows as the message moves.
func (d *ring) drawTrail(f *trace.Flight, size float64) {
	l, ok := d.Lane(f.From, f.To)
	if !ok {
		return
	}
	place := d.placeNow(f)
	const length, steps = .2, 6 // the share of the lane that a trail covers, and its number of pieces
	from := max(0, place-length)
	if place-from < .01 {
		return
	}
	fill, _ := d.termColours(f.Term)
	if f.Lie != consensus.Honest {
		fill = d.Danger
	}
	half := messageRadius(f.Flags, false) * size * .55
	var points [2*steps + 1]Point
	for i := range steps + 1 {
		g := float64(i) / steps
		at := from + (place-from)*g
		side := l.directionAt(at).turnRight().times(half * g)
		p := l.at(at)
		points[i] = p.add(side)
		if i > 0 {
			points[2*steps+1-i] = p.sub(side)
		}
	}
	d.Poly(Style{Fill: fill.withAlpha(.28)}, true, points[:]...)
}

// drawMessage draws one message. A request is filled and a reply hollow, with a sign for yes or no. A
// drawMessage with commands is larger, and a client's message is square.
func (d *ring) drawMessage(f *trace.Flight, p Point, size float64, detail bool) {
	fill, ink := d.termColours(f.Term)
	client := f.From.IsClient() || f.To.IsClient()
	if client {
		fill, ink = d.Dim, d.Paper
	}
	r := messageRadius(f.Flags, client) * size
	isReply := f.Flags&consensus.FlagReply != 0
	style := Style{Fill: fill, Stroke: d.Paper, Width: 1.5}
	if isReply {
		style = Style{Fill: d.Paper, Stroke: fill, Width: float32(clamp(1.9*size, 1.2, 2))}
	} else if !detail {
		style = Style{Fill: fill}
	}
	if d.scene.Selected.Message == f.ID || d.scene.Hover.Message == f.ID {
		alpha := 1.
		if d.scene.Selected.Message != f.ID {
			alpha = .5
		}
		d.Circle(Style{Stroke: d.Accent.withAlpha(alpha), Width: 2}, p, r+4.5)
	}
	switch {
	case f.Lie != consensus.Honest:
		d.drawLie(p, r)
		return
	case client:
		r *= .86
		d.Rect(style, p.X-r, p.Y-r, 2*r, 2*r, 2*size)
	case d.isSnapshot(f): // a stack of two cards
		d.Rect(style, p.X-r*1.1, p.Y-r*1.5, 2.6*r, 2.2*r, 2*size)
		d.Rect(style, p.X-r*1.4, p.Y-r*1.1, 2.6*r, 2.2*r, 2*size)
		return
	default:
		d.Circle(style, p, r)
	}
	if !detail {
		return
	}
	sign := ink
	if isReply {
		sign = fill
	}
	w := r * .46
	mark := Style{Stroke: sign, Width: float32(1.8 * size)}
	switch {
	case f.Flags&consensus.FlagYes != 0:
		d.Line(mark, p.X-w, p.Y, p.X+w, p.Y)
		d.Line(mark, p.X, p.Y-w, p.X, p.Y+w)
	case f.Flags&consensus.FlagNo != 0:
		d.Line(mark, p.X-w, p.Y, p.X+w, p.Y)
	case f.Flags&consensus.FlagPayload != 0 && !isReply: // lines, like the entries of a log
		for i := -1.; i <= 1; i++ {
			d.Line(mark, p.X-w, p.Y+i*w*.85, p.X+w, p.Y+i*w*.85)
		}
	}
}

// isSnapshot reports whether a message carries a piece of a snapshot.
func (d *ring) isSnapshot(f *trace.Flight) bool {
	info := d.run.MessageInfo(f.Kind)
	return info != nil && info.Snapshot
}

// drawMessageLabels writes the kind of each message beside it, unless a node, a client or another message is
// in the way.
func (d *ring) drawMessageLabels(size float64) {
	obstacles := make([]obstacle, 0, labelsMax+32)
	var lanes [labelsMax]Lane
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			lanes[i] = l
			obstacles = append(obstacles, obstacle{l.at(d.placeNow(f)), messageRadius(f.Flags, false) * size, i})
		}
	}
	messages := len(obstacles)
	for _, p := range d.Nodes {
		obstacles = append(obstacles, obstacle{p, d.R + ringGap, -1})
	}
	for _, p := range d.Clients {
		obstacles = append(obstacles, obstacle{p, d.C, -1})
	}
	for _, m := range obstacles[:messages] {
		d.drawMessageLabel(m, lanes[m.message], obstacles)
	}
}

// obstacle is a disc that no label may cover. message is the index of the message that it belongs
// to, or -1.
type obstacle struct {
	Point
	r       float64
	message int
}

// drawMessageLabel writes the kind of one message. The nearer the label is to an obstacle, the fainter it is.
func (d *ring) drawMessageLabel(m obstacle, l Lane, obstacles []obstacle) {
	f := &d.state.Messages[m.message]
	name := shortName(d.run, f.Kind)
	if name == "" {
		return
	}
	half := textWidth(name, 10, true) / 2
	side := l.directionAt(d.placeNow(f)).turnRight()
	p := m.Point.add(side.times(m.r + 9))
	p.X += side.X * half * .6
	clearance := math.Inf(1)
	for _, o := range obstacles {
		if o.message != m.message {
			away := math.Hypot(max(math.Abs(o.X-p.X)-half, 0), max(math.Abs(o.Y-p.Y)-4, 0))
			clearance = min(clearance, away-o.r)
		}
	}
	alpha := math.Round(smooth(clearance, 0, 6)*16) / 16 // sixteen levels
	if alpha == 0 {
		return
	}
	d.Alpha(alpha)
	d.Label(Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, Size: 10, Mono: true, Align: Middle}, p.X, p.Y+3.5, name)
	d.Alpha(1)
}

// drawLosses draws the messages that were lost a moment ago: a cross at the place of the loss, and a
// ring that grows and fades with the time since.
func (d *ring) drawLosses() {
	size := messageSize(len(d.state.Messages), d.R)
	for i := range d.state.Lost {
		f := &d.state.Lost[i]
		age, life := d.t-f.At, lossDuration(f)
		l, ok := d.Lane(f.From, f.To)
		if !ok || age < 0 || age >= life {
			continue
		}
		faded := float64(age) / float64(life)
		p := l.at(d.lossPlace(d.state, f))
		fill, _ := d.termColours(f.Term)
		r := messageRadius(f.Flags, false) * size
		if faded < .6 {
			d.Alpha(.8 * (1 - faded/.6))
			d.Circle(Style{Stroke: fill, Width: 1.5}, p, r*(1+1.6*faded))
		}
		d.Alpha(1 - smooth(faded, .5, 1))
		d.drawLossCross(p, r, size)
		d.Alpha(1)
	}
}

// drawLossCross draws the cross of a lost message of radius r.
func (d *ring) drawLossCross(p Point, r, size float64) {
	d.Cross(Style{Stroke: d.Danger, Width: float32(clamp(2.2*size, 1.4, 2.4)), Round: true}, p, r*.62)
}

// lossDuration returns how long the cross of a lost message stays: about as long as the message would
// have needed for the rest of its path.
func lossDuration(f *trace.LostFlight) consensus.Time {
	return max((f.Due-f.Sent)*3/4, consensus.Millisecond)
}

// placeNow returns where on its lane a message is, from 0 to 1.
func (d *ring) placeNow(f *trace.Flight) float64 { return d.place(d.state, f, progress(f, d.t)) }

// lossPlace returns where on its lane a message was lost, from 0 to 1.
func (l *Layout) lossPlace(st *trace.State, f *trace.LostFlight) float64 {
	return l.place(st, &f.Flight, float64(f.Where)/trace.Whole)
}

// shortName returns the abbreviation of a kind of message.
func shortName(run *view.Run, kind uint8) string {
	if m := run.MessageInfo(kind); m != nil {
		return m.Short
	}
	return ""
}
