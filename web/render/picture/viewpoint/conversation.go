package viewpoint

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// A turn is one bubble of the conversation: consecutive messages that say the same in the same direction. A turn
// without an event stands for the heartbeats between two bubbles.
type turn struct {
	event *trace.Event // the first Send or Deliver
	index int          // of that event
	label wording.MessageLabel
	peers []consensus.NodeID
	count int // of messages
}

// conversation returns about the last count turns, in order.
func (k *knowledge) conversation(count int) (turns []turn) {
	const messagesMax = 128 // bounds the work per frame while a node keeps retransmitting
	run := k.moment.Run
	news := k.remembered(k.mail.News)
	beats := k.remembered(k.mail.Heartbeats)
	addHeartbeats := func(since int) {
		if n := len(beats) - view.CountBefore(beats, since); n > 0 {
			turns = append(turns, turn{count: n})
		}
	}
	if len(news) == 0 {
		addHeartbeats(0)
	}

	for _, i := range slices.Backward(news[max(0, len(news)-messagesMax):]) {
		e := run.Event(int(i))
		if run.IsHeartbeat(e.ID) { // with a plugin, that is known only at the end of the step
			continue
		}

		label := labelOf(run, e)
		if n := len(turns) - 1; n < 0 || turns[n].event.Kind != e.Kind || turns[n].event.Term != e.Term || turns[n].label.Text != label.Text {
			if len(turns) >= count {
				break
			}
			addHeartbeats(int(i))
			turns = append(turns, turn{label: label})
		}

		t := &turns[len(turns)-1]
		t.event, t.index = e, int(i)
		t.count++
		beats = beats[:view.CountBefore(beats, int(i))]
		if at, found := slices.BinarySearch(t.peers, e.Peer); !found {
			t.peers = slices.Insert(t.peers, at, e.Peer)
		}
	}

	slices.Reverse(turns)
	return turns
}

// labelOf returns the label of a message as it was sent or as it arrived.
func labelOf(run *view.Run, e *trace.Event) wording.MessageLabel {
	if e.Kind == trace.Send {
		return wording.SentLabel(run, e.ID)
	}
	return wording.FlightLabel(run, &trace.Flight{ID: e.ID, From: e.Peer, To: e.Node, Kind: e.MessageKind(), Flags: e.Flags})
}

// address names the senders or the receivers of a turn.
func (k *knowledge) address(t turn) string {
	var names []string
	for _, id := range t.peers {
		names = append(names, k.moment.Run.Name(id))
	}
	text := strings.Join(names, " ")
	if len(names) > 2 && slices.Equal(t.peers, k.peers.Members()) {
		text = k.say("all")
	}
	if t.event.Kind == trace.Send {
		text = k.say("to", "peer", text)
	}
	if len(names) == 1 && t.count > 1 {
		text += " ×" + strconv.Itoa(t.count)
	}
	return text
}

// reason explains the Send event i by a rule of its step: the last notable one, or else the last one.
func reason(run *view.Run, i int) string {
	first, end := run.StepEvents(i)
	rule, sent := -1, run.Event(i)
	for j := first; j < end; j++ {
		if rule >= 0 && sent.Flags&consensus.FlagYes != 0 && sent.Peer.IsNode() && run.Event(j).Kind == trace.Commit {
			break // the commit index that came with a request is not why the node accepted it
		}
		if run.Event(j).Kind == trace.Rule && (rule < 0 || run.InSynopsis(j) || !run.InSynopsis(rule)) {
			rule = j
		}
	}
	if rule < 0 {
		return ""
	}
	return narrate.Sentence(run, rule)
}

// drawConversation draws the latest turns that fit in a box: received messages on the left, and sent ones on the right.
func (d *drawing) drawConversation(b display.Box, turns []turn) {
	d.drawPanel(b)

	size := 12.
	row := 24.
	lineHeight := 14.
	linesMax := 2
	isCompact := b.H < 300 || b.H < 400 && b.W < 300 // the large format would fit only a few turns
	if isCompact {
		b = b.Grown(-7)
		turns = slices.DeleteFunc(slices.Clone(turns), func(t turn) bool { return t.event == nil })
	} else {
		b = b.Grown(-16)
		size = 14
		row = 38
		lineHeight = 17
		linesMax = 3
		d.write(bold(d.Text, 16, display.Start), b.X, b.Y+14, b.W, d.say("messages"))
		b.Y, b.H = b.Y+32, b.H-56
		d.drawSilence(b.Center().X, b.Y+b.H+20, b.W)
	}

	if len(turns) == 0 {
		d.write(plain(d.Dim, size, display.Middle), b.Center().X, b.Center().Y+4, b.W, d.say("no-messages"))
	}

	// The latest turns matter most, so the space is handed out from the end before anything is drawn from the top.
	reasons := make([][]string, len(turns))
	first := len(turns)
	previous := ""
	for free := b.H; first > 0; first-- {
		// A compact box explains only the last step, which leaves room for the replies before it.
		explains := !isCompact || first == len(turns)
		if t := turns[first-1]; explains && t.event != nil && t.event.Kind == trace.Send {
			if text := reason(d.Run, t.index); text != "" && text != previous {
				lines := display.Wrap(text, b.W-8, size-1, display.Sans)
				last := min(len(lines), linesMax) - 1
				reasons[first-1] = append(lines[:last], strings.Join(lines[last:], " "))
				previous = text
			}
		}
		free -= row + lineHeight*float64(len(reasons[first-1]))
		if free < 0 {
			break
		}
	}

	y := b.Y
	for i, t := range turns[first:] {
		middle := y + size
		y += row
		if t.event == nil {
			d.write(plain(d.Dim, 13, display.Middle), b.Center().X, middle+5, b.W, "·  "+d.Run.Lang.Count("viewpoint.heartbeats", t.count)+"  ·")
			continue
		}

		address := display.Shorten(d.address(t), b.W*.45, size-1, display.Sans)
		indent := display.TextWidth(address, size-1, display.Sans)*display.BoldWidthFactor + 6
		text := display.ShortenCommand(t.label.Text, (b.W-indent)/display.BoldWidthFactor-1.2*size, size)
		width := pillWidth(text, size)
		if t.event.Kind == trace.Send {
			d.Label(plain(d.Dim, size-1, display.End), b.X+b.W-width-8, middle+4, address)
			d.drawPill(t.event, t.label, text, display.Pt(b.X+b.W-width/2, middle), size)
		} else {
			d.Label(bold(d.Text, size-1, display.Start), b.X, middle+4, address)
			d.drawPill(t.event, t.label, text, display.Pt(b.X+indent+width/2, middle), size)
		}

		for _, line := range reasons[first+i] {
			d.write(plain(d.Dim, size-1, display.End), b.X+b.W, y-row+4*size-13, b.W, line)
			y += lineHeight
		}
	}
}

// drawSilence says for how long no peer has been heard, once that is longer than a few round trips.
func (d *drawing) drawSilence(x, y, width float64) {
	since := d.self.UpOrDownSince
	for _, id := range d.peers.Members() {
		if e := d.last(d.mail.HeardFrom[id]); e != nil {
			since = max(since, e.T)
		}
	}
	if silence := d.Scene.Cursor.T - since; d.self.Up && silence > 8*d.latency {
		d.write(bold(d.Dim, 14, display.Middle), x, y, width, d.say("silence", "time", roughly(silence)))
	}
}

func pillWidth(text string, size float64) float64 {
	return display.BoldWidthFactor*display.TextWidth(text, size, display.Sans) + 1.2*size
}

// drawPill draws a message around p, or a dot if text is empty. A request is filled, and a reply hollow.
func (d *drawing) drawPill(e *trace.Event, label wording.MessageLabel, text string, p display.Point, size float64) {
	sentAt := e.T
	if m := d.Run.Index.Message(e.ID); m != nil {
		sentAt = d.Run.Event(int(m.SendEvent) - 1).T
	}

	hue := label.Hue(d.Run, e.Term, sentAt)
	fill, ink := d.ColorsOfHue(hue)
	if hue == 0 && e.Peer.IsClient() {
		fill, ink = d.Text, d.Paper
	}
	style := display.Style{Fill: fill}
	if e.Flags&consensus.FlagReply != 0 {
		style = display.Style{Fill: d.panel, Stroke: fill, Width: 1.5}
		ink = d.TextOfHue(hue)
	}

	if text == "" {
		d.Circle(style, p, size*.4)
		return
	}
	b := display.BoxAround(p, display.Pt(pillWidth(text, size), 3*size-15))
	d.Rect(style, b.X, b.Y, b.W, b.H, b.H/2)
	d.Label(bold(ink, size, display.Middle), p.X, p.Y+size*.34, text)
}
