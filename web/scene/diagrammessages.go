package scene

import (
	"math"

	"parley/consensus"
	"parley/consensus/trace"
)

// messageLine is a message with the ends of its line.
type messageLine struct {
	id   uint32
	a, b Point
}

// band holds the lines of one style, which are drawn together.
type band struct {
	style Style
	lines []messageLine
}

// opaqueLinesMax is the number of lines above which they are transparent, so that crowded places look darker.
const opaqueLinesMax = 300

// drawMessages draws the messages of the window, grouped by style.
func (d *diagram) drawMessages() {
	first, end := d.Index.sendsBetween(d.Left, d.right())
	stride := uint32(1)
	for (end-first)/stride > linesMax {
		stride *= 2
	}
	count := (end - first) / stride
	d.detail = float64(count) < (d.w-d.gutter)/6
	d.dense = d.w-d.gutter > 10*bundleWidth && float64(end-first) > (d.w-d.gutter)*bundleLines
	if d.dense {
		d.drawBundles()
		return
	}
	for id := (first + stride - 1) / stride * stride; id < end; id += stride {
		d.addMessage(id)
	}
	for i := range d.bands {
		b := &d.bands[i]
		if len(b.lines) == 0 {
			continue
		}
		if count > opaqueLinesMax {
			d.Alpha(clamp(opaqueLinesMax/float64(count), .3, 1))
		}
		for _, l := range b.lines {
			d.Line(b.style, l.a.X, l.a.Y, l.b.X, l.b.Y)
		}
		d.Alpha(1)
	}
	if d.detail {
		d.drawLabels()
	}
}

// lineOf returns the line of a message, the event that sent it and the event that ended it (nil
// while the message is in flight). It returns false for a message that is not in the window.
func (d *diagram) lineOf(id uint32) (l messageLine, send, ended *trace.Event, ok bool) {
	sentAt, endedAt := d.run.Message(id)
	if sentAt < 0 {
		return l, nil, nil, false
	}
	send = d.run.Event(sentAt)
	ya, okA := d.y(send.Node)
	yb, okB := d.y(send.Peer)
	if !okA || !okB || send.T > d.end || send.T > d.Left+d.Span {
		return l, nil, nil, false
	}
	stop, arrival := d.end, due(send)
	if endedAt >= 0 && d.run.Event(endedAt).T <= d.end {
		ended = d.run.Event(endedAt)
		stop = ended.T
		if ended.Kind == trace.Deliver {
			arrival = stop
		}
	}
	if stop < d.Left {
		return l, nil, nil, false
	}
	l.id = id
	l.a = Point{d.x(send.T), ya}
	l.b = Point{d.x(arrival), yb}
	if stop < arrival {
		l.b = mix(l.a, l.b, float64(stop-send.T)/float64(arrival-send.T))
	} else if ended == nil && arrival < d.end { // delayed, or waiting at a busy node
		l.b.X = d.x(stop)
	}
	return l, send, ended, true
}

// addMessage adds the line of a message to its band, with a cross if it was lost or an arrowhead if it arrived.
func (d *diagram) addMessage(id uint32) {
	l, send, ended, ok := d.lineOf(id)
	if !ok {
		return
	}
	d.lines = append(d.lines, l)
	fill, _ := d.termColours(send.Term)
	s := Style{Stroke: fill.withAlpha(.85), Width: 1.25}
	if send.Flags&consensus.FlagReply != 0 {
		s.Stroke, s.Width = fill.withAlpha(.6), 1
	}
	if send.Flags&consensus.FlagPayload != 0 {
		s.Stroke, s.Width = fill, 1.75
	}
	if send.Node.IsClient() || send.Peer.IsClient() {
		s.Stroke = d.Dim.withAlpha(.8)
	}
	if ended == nil {
		s.DashOn, s.DashOff = 2, 3
	}
	d.addToBand(s, l)
	if ended != nil && ended.Kind == trace.Loss {
		r := 3.5
		if !d.detail {
			r = 2.5
		}
		s := Style{Stroke: d.Danger, Width: 1.5, Round: true}
		d.addToBand(s, messageLine{a: Point{l.b.X - r, l.b.Y - r}, b: Point{l.b.X + r, l.b.Y + r}})
		d.addToBand(s, messageLine{a: Point{l.b.X - r, l.b.Y + r}, b: Point{l.b.X + r, l.b.Y - r}})
	} else if ended != nil && d.detail {
		along := l.b.sub(l.a).unit()
		d.Arrowhead(s.Stroke, l.b.sub(along.times(3)), along)
	}
}

// addToBand adds a line to those of the same style.
func (d *diagram) addToBand(s Style, l messageLine) {
	for i := range d.bands {
		if d.bands[i].style == s {
			d.bands[i].lines = append(d.bands[i].lines, l)
			return
		}
	}
	d.bands = append(d.bands, band{s, []messageLine{l}})
}

// drawLabels writes the kinds of messages where there is space.
func (d *diagram) drawLabels() {
	if d.gap < 18 || len(d.lines) > 40 {
		return
	}
	ink := Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, Size: 10, Mono: true, Align: Middle}
	var taken []Point
	for _, l := range d.lines {
		i, _ := d.run.Message(l.id)
		name := shortName(d.run, d.run.Event(i).Sub)
		p := mix(l.a, l.b, .3)
		free := name != "" && l.a.distanceTo(l.b) > 40 && p.X > d.gutter+8
		for _, q := range taken {
			free = free && (math.Abs(p.X-q.X) > 22 || math.Abs(p.Y-q.Y) > 11)
		}
		if free {
			taken = append(taken, p)
			d.Label(ink, p.X, p.Y+3.5, name)
		}
	}
}

// drawHighlight draws one message again, above the others.
func (d *diagram) drawHighlight(id uint32, c RGBA) {
	if l, _, _, ok := d.lineOf(id); id != 0 && ok {
		d.Line(Style{Stroke: c, Width: 2.5}, l.a.X, l.a.Y, l.b.X, l.b.Y)
		d.Arrowhead(c, l.b, l.b.sub(l.a).unit())
		d.Circle(Style{Fill: c}, l.a, 3)
	}
}
