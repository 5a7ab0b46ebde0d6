package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// The more messages are in flight, the less detail each one gets. These are the limits on their number.
const (
	labelledMessagesMax = 24  // above this, messages have no labels
	largeMessagesMax    = 60  // above this, they are smaller and have no signs
	mediumMessagesMax   = 160 // above this, they are smallest and have no trails
)

// messageScale returns the scale of messages: the more there are, the smaller they are drawn.
func messageScale(count int, nodeRadius float64) float64 {
	scale := clamp(nodeRadius/28, .72, 1.1)
	switch {
	case count > mediumMessagesMax:
		return .5 * scale
	case count > largeMessagesMax:
		return .72 * scale
	}
	return scale
}

// messageRadius returns the radius of a message at scale 1.
func messageRadius(flags consensus.MessageFlags, isClientMessage bool) float64 {
	switch {
	case flags&consensus.FlagPayload != 0:
		return 8.5
	case isClientMessage:
		return 6
	}
	return 6.5
}

// flightRadius returns the radius of a message at a scale. It treats a client's message like one between nodes.
func flightRadius(f *trace.Flight, scale float64) float64 {
	const isClientMessage = false
	return messageRadius(f.Flags, isClientMessage) * scale
}

// drawMessages draws the messages in flight. The trails come first, so that no trail covers a
// message.
func (d *ring) drawMessages() {
	count := len(d.state.Messages)
	scale := messageScale(count, d.NodeRadius)
	if count <= mediumMessagesMax {
		for i := range d.state.Messages {
			d.drawTrail(&d.state.Messages[i], scale)
		}
	}
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			d.drawMessage(f, l.pointAt(d.laneFractionNow(f)), scale, count <= largeMessagesMax)
		}
	}
	hasSpace := d.labels != labelsNameOnly && d.labels != labelsNameBelow
	if count <= labelledMessagesMax && hasSpace && !d.scene.Simplified {
		d.drawMessageLabels(scale)
	}
}

// drawTrail draws where a message came from: a wedge that grows as the message moves.
func (d *ring) drawTrail(f *trace.Flight, scale float64) {
	l, ok := d.Lane(f.From, f.To)
	if !ok {
		return
	}
	head := d.laneFractionNow(f)
	const length, steps = .2, 6 // a trail covers this share of the lane, in this many pieces
	tail := max(0, head-length)
	if head-tail < .01 {
		return
	}
	fill, _ := d.termColours(f.Term)
	if f.Lie != consensus.Honest {
		fill = d.Danger
	}
	halfWidth := flightRadius(f, scale) * .55
	var points [2*steps + 1]Point
	for i := range steps + 1 {
		progressAlong := float64(i) / steps
		at := tail + (head-tail)*progressAlong
		side := l.directionAt(at).turnRight().times(halfWidth * progressAlong)
		p := l.pointAt(at)
		points[i] = p.add(side)
		if i > 0 {
			points[2*steps+1-i] = p.sub(side)
		}
	}
	d.Poly(Style{Fill: fill.withAlpha(.28)}, closedPoly, points[:]...)
}

// drawMessage draws one message. A request is filled and a reply hollow, with a sign for yes or no. A
// message with commands is larger, and a client's message is square.
func (d *ring) drawMessage(flight *trace.Flight, p Point, scale float64, withDetail bool) {
	fill, ink := d.termColours(flight.Term)
	isClientMessage := flight.From.IsClient() || flight.To.IsClient()
	if isClientMessage {
		fill, ink = d.Dim, d.Paper
	}
	radius := messageRadius(flight.Flags, isClientMessage) * scale
	isReply := flight.Flags&consensus.FlagReply != 0
	style := Style{Fill: fill, Stroke: d.Paper, Width: 1.5}
	if isReply {
		style = Style{Fill: d.Paper, Stroke: fill, Width: float32(clamp(1.9*scale, 1.2, 2))}
	} else if !withDetail {
		style = Style{Fill: fill}
	}
	if d.scene.Selected.Message == flight.ID || d.scene.Hover.Message == flight.ID {
		alpha := 1.
		if d.scene.Selected.Message != flight.ID {
			alpha = .5
		}
		d.Circle(Style{Stroke: d.Accent.withAlpha(alpha), Width: 2}, p, radius+4.5)
	}
	switch {
	case flight.Lie != consensus.Honest:
		d.drawLie(p, radius)
		return
	case isClientMessage:
		radius *= .86
		d.Rect(style, p.X-radius, p.Y-radius, 2*radius, 2*radius, 2*scale)
	case d.isSnapshot(flight): // a stack of two cards
		d.Rect(style, p.X-radius*1.1, p.Y-radius*1.5, 2.6*radius, 2.2*radius, 2*scale)
		d.Rect(style, p.X-radius*1.4, p.Y-radius*1.1, 2.6*radius, 2.2*radius, 2*scale)
		return
	default:
		d.Circle(style, p, radius)
	}
	if !withDetail {
		return
	}
	signColour := ink
	if isReply {
		signColour = fill
	}
	w := radius * .46
	signStyle := Style{Stroke: signColour, Width: float32(1.8 * scale)}
	switch {
	case flight.Flags&consensus.FlagYes != 0:
		d.Line(signStyle, p.X-w, p.Y, p.X+w, p.Y)
		d.Line(signStyle, p.X, p.Y-w, p.X, p.Y+w)
	case flight.Flags&consensus.FlagNo != 0:
		d.Line(signStyle, p.X-w, p.Y, p.X+w, p.Y)
	case flight.Flags&consensus.FlagPayload != 0 && !isReply: // lines, like the entries of a log
		for i := -1.; i <= 1; i++ {
			d.Line(signStyle, p.X-w, p.Y+i*w*.85, p.X+w, p.Y+i*w*.85)
		}
	}
}

// isSnapshot reports whether a message carries a piece of a snapshot.
func (d *ring) isSnapshot(f *trace.Flight) bool {
	info := d.run.MessageInfo(f.Kind)
	return info != nil && info.CarriesSnapshot
}

// drawMessageLabels writes the kind of each message beside it, unless a node, a client or another message is
// in the way.
func (d *ring) drawMessageLabels(scale float64) {
	obstacles := make([]obstacle, 0, labelledMessagesMax+32)
	var lanes [labelledMessagesMax]Lane
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			lanes[i] = l
			obstacles = append(obstacles, obstacle{l.pointAt(d.laneFractionNow(f)), flightRadius(f, scale), i})
		}
	}
	messageCount := len(obstacles)
	for _, p := range d.Nodes {
		obstacles = append(obstacles, obstacle{p, d.NodeRadius + ringGap, noMessageIndex})
	}
	for _, p := range d.Clients {
		obstacles = append(obstacles, obstacle{p, d.ClientHalfSide, noMessageIndex})
	}
	for _, m := range obstacles[:messageCount] {
		d.drawMessageLabel(m, lanes[m.messageIndex], obstacles)
	}
}

const noMessageIndex = -1

// obstacle is a disc that no label may cover.
type obstacle struct {
	Point
	radius       float64
	messageIndex int // into State.Messages; noMessageIndex for a node or client
}

// drawMessageLabel writes the kind of one message. The nearer the label is to an obstacle, the fainter it is.
func (d *ring) drawMessageLabel(m obstacle, l Lane, obstacles []obstacle) {
	f := &d.state.Messages[m.messageIndex]
	name := shortMessageName(d.run, f.Kind)
	if name == "" {
		return
	}
	halfWidth := textWidth(name, 10, monoFont) / 2
	side := l.directionAt(d.laneFractionNow(f)).turnRight()
	p := m.Point.add(side.times(m.radius + 9))
	p.X += side.X * halfWidth * .6
	clearance := math.Inf(1)
	for _, o := range obstacles {
		if o.messageIndex != m.messageIndex {
			distance := math.Hypot(max(math.Abs(o.X-p.X)-halfWidth, 0), max(math.Abs(o.Y-p.Y)-4, 0))
			clearance = min(clearance, distance-o.radius)
		}
	}
	alpha := math.Round(smoothstep(clearance, 0, 6)*16) / 16 // rounded, so that the display list changes less often
	if alpha == 0 {
		return
	}
	d.Alpha(alpha)
	d.Label(Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, FontSize: 10, Mono: true, Align: Middle}, p.X, p.Y+3.5, name)
	d.Alpha(1)
}

// drawLosses draws the messages that were lost a moment ago: a cross at the place of the loss, and a
// ring that grows and fades with the time since.
func (d *ring) drawLosses() {
	scale := messageScale(len(d.state.Messages), d.NodeRadius)
	for i := range d.state.LostMessages {
		f := &d.state.LostMessages[i]
		age, lifetime := d.now-f.LostAt, lossDuration(f)
		l, ok := d.Lane(f.From, f.To)
		if !ok || age < 0 || age >= lifetime {
			continue
		}
		ageFraction := float64(age) / float64(lifetime)
		p := l.pointAt(d.laneFractionOfLoss(d.state, f))
		fill, _ := d.termColours(f.Term)
		r := flightRadius(&f.Flight, scale)
		if ageFraction < .6 {
			d.Alpha(.8 * (1 - ageFraction/.6))
			d.Circle(Style{Stroke: fill, Width: 1.5}, p, r*(1+1.6*ageFraction))
		}
		d.Alpha(1 - smoothstep(ageFraction, .5, 1))
		d.drawLossCross(p, r, scale)
		d.Alpha(1)
	}
}

// drawLossCross draws the cross of a lost message of radius r.
func (d *ring) drawLossCross(p Point, r, scale float64) {
	d.Cross(Style{Stroke: d.Danger, Width: float32(clamp(2.2*scale, 1.4, 2.4)), RoundEnds: true}, p, r*.62)
}

// lossDuration returns how long the cross of a lost message stays: about as long as the message would
// have needed for the rest of its path.
func lossDuration(f *trace.LostFlight) consensus.Time {
	return max((f.Due-f.SentAt)*3/4, consensus.Millisecond)
}

// laneFractionNow returns where on its lane a message is, from 0 to 1.
func (d *ring) laneFractionNow(f *trace.Flight) float64 {
	return d.laneFraction(d.state, f, flightProgress(f, d.now))
}

// laneFractionOfLoss returns where on its lane a message was lost, from 0 to 1.
func (l *Layout) laneFractionOfLoss(st *trace.State, f *trace.LostFlight) float64 {
	return l.laneFraction(st, &f.Flight, float64(f.LostPlace)/trace.Whole)
}

// shortMessageName returns the abbreviation of a kind of message.
func shortMessageName(run *view.Run, kind uint8) string {
	if m := run.MessageInfo(kind); m != nil {
		return m.Short
	}
	return ""
}
