package foreign

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Bounds of the part that is shown. It ends when it reaches one of them.
const (
	// EventsMax is the largest number of events. The events of its last moment may exceed it.
	EventsMax = 400_000
	// textBytesMax is the largest size of all texts.
	textBytesMax = 16 << 20
)

// shiftFrom is the highest first index of a part that needs no mirror.shift.
const shiftFrom = 10_000

// pendingMax is the largest number of events that wait for the fate of a message before them.
const pendingMax = 200_000

// part is the part of the trace that is shown. A Send has the time at which its message arrives. So events wait until
// all earlier messages have arrived or count as lost.
type part struct {
	show        func(frame.Frame) // nil: nothing is shown
	from, until consensus.Time
	begun, cut  bool // cut: the part has reached a bound before the end of the trace
	founders    int  // the number of members at its beginning
	mirror      mirror
	topIndex    uint64 // the highest index so far

	events   int    // how many were made
	messages uint32 // the ID of the last Send
	pending  []*pendingEvent
	ends     []trace.Event // the Deliver or Loss of each expired message, by time
	ready    []trace.Event // the events for the next flush
	sender   sender
	shown    consensus.Time // the time of the last event that was ready

	texts     []string
	numbers   map[string]uint32 // the place of each text in texts
	textBytes int
}

// pendingEvent is an event that waits for the arrival or loss of a message.
type pendingEvent struct {
	trace.Event
	lacksArrival bool       // it is a Send whose time of arrival is not known yet
	end          trace.Kind // how an expired message ends: Deliver, Loss, or None if it stays in flight
	cause        trace.Cause
}

func (p *pendingEvent) setArrival(t consensus.Time) {
	p.A, p.B = trace.Halves(int64(t))
	p.lacksArrival = false
}

// endEvent returns the Deliver or the Loss of a message.
func (p *pendingEvent) endEvent(kind trace.Kind) trace.Event {
	return trace.Event{Kind: kind, ID: p.ID, Node: p.Peer, Peer: p.Node, Sub: p.Sub, Flags: p.Flags, Term: p.Term, Rule: consensus.RuleID(p.cause)}
}

// isOpen reports whether the current moment is in the part.
func (p *part) isOpen() bool { return p.begun && !p.cut }

// textNumber returns the number of a text, and adds the text if it is new. Outside the part, a new text gets 0.
func (p *part) textNumber(text string) uint32 {
	n, known := p.numbers[text]
	if !known && p.isOpen() {
		n = uint32(len(p.texts))
		p.numbers[text], p.texts, p.textBytes = n, append(p.texts, text), p.textBytes+len(text)
	}
	return n
}

// enterPart begins or ends the part, before a record with the time t.
func (b *builder) enterPart(t consensus.Time) {
	p := &b.part
	if p.show != nil && !p.begun && t >= p.from && len(b.nodes) > 0 {
		b.beginPart()
	}
	if p.isOpen() {
		p.until = min(t, p.from+scenario.RunMax-2*skewMax)
		p.cut = p.until < t || t > b.now && (p.events >= EventsMax || p.textBytes >= textBytesMax)
	}
}

// beginPart opens the run, and shows the state of all nodes.
func (b *builder) beginPart() {
	p := &b.part
	p.begun, p.founders, b.now = true, len(b.nodes), p.from
	if i := slices.IndexFunc(b.names[:len(b.nodes)], b.isService); i > 0 {
		p.founders = i
	}
	p.textNumber("")
	opened := frame.Opened{Protocol: traceProtocol(), Title: b.source.Title, Setup: scenario.Defaults()}
	opened.Setup.Nodes, opened.Setup.Clients = p.founders, len(b.clients.places)
	if b.clients.machine != nil && p.from == 0 { // the page judges the answers too, from an empty machine
		opened.Machine = *b.clients.machine
	}
	p.show(opened)
	highest := slices.MaxFunc(b.nodes, func(x, y *node) int { return cmp.Compare(x.log.last(), y.log.last()) })
	b.makeRoomForIndexes(highest)
	for _, n := range b.nodes[:p.founders] {
		b.show(n)
	}
	for _, n := range b.nodes[p.founders:] {
		b.showAdded(n)
	}
	if len(b.groups) > 0 {
		b.showPartition()
	}
}

// makeRoomForIndexes chooses mirror.shift when the part gets its first index. If a later index is too large for a
// trace.State, it ends the part and returns false.
func (b *builder) makeRoomForIndexes(n *node) bool {
	p, index := &b.part, max(n.log.last(), n.commit)
	switch m := &p.mirror; {
	case index <= p.topIndex:
		return true
	case p.topIndex == 0 && index > shiftFrom:
		m.shift = (index - shiftFrom/2) / 1000 * 1000
	case index-m.shift > uint64(trace.LogMax) || n.log.before > p.topIndex+uint64(trace.GapMax):
		p.cut, p.until = true, max(b.now, p.from+1)
		return false
	}
	p.topIndex = index
	return true
}

// emit adds an event that happens now.
func (b *builder) emit(e trace.Event) { b.emitPending(&pendingEvent{Event: e}) }

func (b *builder) emitPending(e *pendingEvent) *pendingEvent {
	p := &b.part
	if p.isOpen() && (p.events >= 2*EventsMax || p.textBytes >= 2*textBytesMax) { // enterPart cuts only between two moments.
		p.cut, p.until = true, b.now+1
	}
	if !p.isOpen() {
		return nil
	}
	e.T = b.now - p.from
	p.events++
	p.pending = append(p.pending, e)
	return e
}

// emitSend adds a Send without a time of arrival. It returns nil outside the part.
func (b *builder) emitSend(e trace.Event) *pendingEvent {
	if !b.part.isOpen() {
		return nil
	}
	b.part.messages++
	e.Kind, e.ID = trace.Send, b.part.messages
	return b.emitPending(&pendingEvent{Event: e, lacksArrival: true})
}

// deliver shows that a message arrives now. send may be nil.
func (b *builder) deliver(send *pendingEvent) {
	if send != nil {
		send.setArrival(b.now - b.part.from)
		b.emit(send.endEvent(trace.Deliver))
	}
}

// drain moves events from pending to ready, up to the first Send without a time of arrival.
func (p *part) drain() {
	for ; len(p.pending) > 0 && !p.pending[0].lacksArrival; p.pending = p.pending[1:] {
		e := p.pending[0]
		p.pending[0] = nil
		p.endBefore(e.T)
		p.ready, p.shown = append(p.ready, e.Event), e.T
		if e.end == trace.None {
			continue
		}
		end := e.endEvent(e.end)
		if end.T = consensus.Time(trace.Wide(e.A, e.B)); e.end == trace.Loss { // it is lost half way
			end.T = (e.T + end.T) / 2
		}
		i, _ := slices.BinarySearchFunc(p.ends, end.T+1, func(e trace.Event, t consensus.Time) int { return cmp.Compare(e.T, t) })
		p.ends = slices.Insert(p.ends, i, end)
	}
}

// endBefore moves the events before time t from ends to ready.
func (p *part) endBefore(t consensus.Time) {
	for ; len(p.ends) > 0 && p.ends[0].T < t; p.ends = p.ends[1:] {
		p.ready, p.shown = append(p.ready, p.ends[0]), p.ends[0].T
	}
}

// flush shows the events that are ready, and how far the trace was read.
func (b *builder) flush() {
	p := &b.part
	if p.show == nil || b.bytes == b.bytesShown && len(p.ready) == 0 && !b.source.Done {
		return
	}
	b.bytesShown = b.bytes
	if b.source.Done && !p.begun { // the trace ends before the part
		p.from = b.now
		b.enterPart(b.now)
		p.drain()
	}
	head := frame.Head{State: frame.Going}
	if p.begun && len(p.pending) == 0 && (p.cut || b.source.Done) {
		p.endBefore(scenario.RunMax)
		head.State = frame.Idle
	}
	p.show(b.describe())
	if p.begun {
		p.sender.send(p.show, p.ready, p.texts)
		p.ready, head.Time, head.Events = nil, p.shown, uint32(p.sender.events)
		p.show(head)
	}
}

// sender shows events and texts as frames.
type sender struct{ events, texts int } // how many it has sent

// send shows more events. texts are all texts so far.
func (s *sender) send(show func(frame.Frame), events []trace.Event, texts []string) {
	for s.texts < len(texts) {
		first, size := s.texts, 0
		for ; s.texts < len(texts) && s.texts-first < frame.EventsMax && size < frame.SizeMax/2; s.texts++ {
			size += len(texts[s.texts])
		}
		show(frame.Events{First: uint32(s.events), FirstText: uint32(first), Texts: texts[first:s.texts]})
	}
	for some := range slices.Chunk(events, frame.EventsMax) {
		show(frame.Events{First: uint32(s.events), Events: some, FirstText: uint32(s.texts)})
		s.events += len(some)
	}
}
