package timeline

import (
	"math"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// messageLine is a message with the ends of its line.
type messageLine struct {
	id       uint32
	from, to display.Point
}

// lineBatch holds the lines of one style, which are drawn together.
type lineBatch struct {
	style display.Style
	lines []messageLine
}

// opaqueLinesMax is the number of lines above which they are transparent, so that crowded places look darker.
const opaqueLinesMax = 300

// drawMessages draws the messages of the window, as lines or as bundles. Their number also decides showsDetail and
// isBundled for the rest of the drawing.
func (d *drawing) drawMessages() {
	ranges, count := d.sendsOutside(d.drawFolds())
	stride := uint32(1) // only messages whose send number is a multiple of it are drawn
	for count/stride > drawnLinesMax {
		stride *= 2
	}
	lineCount := count / stride
	const pixelsPerDetailedLine, barsMin = 6, 10
	width := d.w - d.gutter
	d.showsDetail = float64(lineCount) < width/pixelsPerDetailedLine
	d.isBundled = width > barsMin*barWidthMin && float64(count) > width*messagesPerPixelMax
	if d.isBundled {
		d.drawBundles()
		return
	}
	for _, r := range ranges {
		for id := (r[0] + stride - 1) / stride * stride; id < r[1]; id += stride {
			d.addMessage(id)
		}
	}
	d.drawBatches(lineCount)
}

// drawBatches draws the collected lines. The higher lineCount is, the more transparent they are.
func (d *drawing) drawBatches(lineCount uint32) {
	for i := range d.lineBatches {
		batch := &d.lineBatches[i]
		if len(batch.lines) == 0 {
			continue
		}
		if lineCount > opaqueLinesMax {
			d.Alpha(display.Clamp(opaqueLinesMax/float64(lineCount), .3, 1))
		}
		for _, l := range batch.lines {
			d.Line(batch.style, l.from.X, l.from.Y, l.to.X, l.to.Y)
		}
		d.Alpha(1)
	}
}

// lineOf returns the line of a message, the event that sent it and the event that ended it (nil
// while the message is in flight). It returns false for a message that is not in the window.
func (d *drawing) lineOf(id uint32) (line messageLine, send, ending *trace.Event, ok bool) {
	sendIndex, endIndex := d.Run.MessageEvents(id)
	if sendIndex < 0 {
		return line, nil, nil, false
	}
	send = d.Run.Event(sendIndex)
	senderY, senderHasLane := d.y(send.Node)
	receiverY, receiverHasLane := d.y(send.Peer)
	if !senderHasLane || !receiverHasLane || send.T > d.rightEdgeTime() {
		return line, nil, nil, false
	}

	drawnUntil, arrival := d.latestSeen, send.Arrival()
	if endIndex >= 0 && d.Run.Event(endIndex).T <= d.latestSeen {
		ending = d.Run.Event(endIndex)
		drawnUntil = ending.T
		if ending.Kind == trace.Deliver {
			arrival = drawnUntil
		}
	}
	if drawnUntil < d.Start {
		return line, nil, nil, false
	}

	line.id = id
	line.from = display.Pt(d.x(send.T), senderY)
	line.to = display.Pt(d.x(arrival), receiverY)
	if drawnUntil < arrival {
		line.to = display.Lerp(line.from, line.to, float64(drawnUntil-send.T)/float64(arrival-send.T))
	} else if ending == nil && arrival < d.latestSeen { // delayed, or waiting at a busy node
		line.to.X = d.x(drawnUntil)
	}

	if f := d.Run.Head().Flight(id); f != nil && f.Held { // it must not seem to have arrived
		line.to.Y = senderY + math.Copysign(d.laneHeight/2, receiverY-senderY)
	}
	if ending != nil && ending.Kind == trace.Loss && senderY != receiverY {
		// It ends between two lanes. On a lane, it would seem to have arrived there, or to have harmed that node.
		lanesPassed := min(math.Floor(math.Abs(line.to.Y-senderY)/d.laneHeight), math.Round(math.Abs(receiverY-senderY)/d.laneHeight)-1)
		line.to.Y = senderY + math.Copysign((lanesPassed+.5)*d.laneHeight, receiverY-senderY)
	}
	return line, send, ending, true
}

// addMessage adds the line of a message to its batch. The line of a lost message is dashed, and ends in a small circle.
func (d *drawing) addMessage(id uint32) {
	line, send, ending, ok := d.lineOf(id)
	if !ok {
		return
	}
	d.lines = append(d.lines, line)

	style := d.messageLineStyle(send)
	isHeartbeat := d.Run.IsHeartbeat(id)
	if isHeartbeat {
		style.Stroke = style.Stroke.WithAlpha(min(.26, 1.4/float64(d.nodeLaneCount)))
		style.Width = 1
	}

	const arrowLaneHeightMin = 24
	switch {
	case ending == nil:
	case ending.Kind == trace.Loss:
		if d.showsDetail && !isHeartbeat {
			d.Circle(style, line.to, 2.5)
		}
		style.DashOn, style.DashOff = 2, 3
	case d.showsDetail && !isHeartbeat && d.laneHeight >= arrowLaneHeightMin:
		direction := line.to.Sub(line.from).Unit()
		d.Arrowhead(style.Stroke, line.to.Sub(direction.Times(3)), direction)
	}
	d.addToBatch(style, line)
}

// messageLineStyle returns the style of a line: light for a reply, strong with a payload, gray for a client's message.
func (d *drawing) messageLineStyle(send *trace.Event) display.Style {
	fill, _ := d.TermColors(send.Term)
	if d.showsDetail && (d.Run.IsColoredByValue() || d.Run.IsVote(send.MessageKind())) {
		fill, _ = d.ColorsOfHue(wording.SentLabel(d.Run, send.ID).Hue(d.Run, send.Term, send.T))
	}
	style := display.Style{Stroke: fill.WithAlpha(.85), Width: 1.25}
	if send.Flags&consensus.FlagReply != 0 {
		style.Stroke, style.Width = fill.WithAlpha(.6), 1
	}
	if send.Flags&consensus.FlagPayload != 0 {
		style.Stroke = fill
	}
	if send.Node.IsClient() || send.Peer.IsClient() {
		style.Stroke = d.Dim.WithAlpha(.8)
	}
	if d.nodeLaneCount > 5 { // many lines leave each node at once
		style.Width *= .7
	}
	return style
}

// addToBatch adds a line to those of the same style.
func (d *drawing) addToBatch(s display.Style, l messageLine) {
	for i := range d.lineBatches {
		if d.lineBatches[i].style == s {
			d.lineBatches[i].lines = append(d.lineBatches[i].lines, l)
			return
		}
	}
	d.lineBatches = append(d.lineBatches, lineBatch{s, []messageLine{l}})
}

// drawHighlight draws one message again, above the others.
func (d *drawing) drawHighlight(id uint32, c display.RGBA) {
	if l, _, _, ok := d.lineOf(id); id != 0 && ok {
		d.Line(display.Style{Stroke: c, Width: 2.5}, l.from.X, l.from.Y, l.to.X, l.to.Y)
		d.Arrowhead(c, l.to, l.to.Sub(l.from).Unit())
		d.Circle(display.Style{Fill: c}, l.from, 3)
	}
}
