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
	// EventsMax is the number of its events.
	EventsMax = 400_000
	// textBytesMax is the size of its texts.
	textBytesMax = 16 << 20
	// shiftFrom is the index from which the indexes are shown smaller than they are.
	shiftFrom = 10_000
)

// pendingMax is the largest number of events that wait for the fate of a message before them.
const pendingMax = 200_000

// part is the part of the trace that is shown. Its events wait until all messages before them have arrived or are given
// up, because a Send says when its message arrives.
type part struct {
	show        func(frame.Frame) // nil: nothing is shown
	from, until consensus.Time
	begun, cut  bool
	founders    int // the number of nodes at its beginning
	mirror      mirror
	topIndex    uint64 // the highest index so far

	events   int // how many were made
	messages uint32
	pending  []*pending
	ends     []trace.Event // of messages that were given up, by time
	ready    []trace.Event
	sender   sender
	shown    consensus.Time // the time of the last event that was ready

	texts     []string
	numbers   map[string]uint32 // of the texts
	textBytes int
}

// pending is an event that waits.
type pending struct {
	trace.Event
	open  bool       // it is a Send that does not say yet when it arrives
	end   trace.Kind // of a message that was given up: Deliver, Loss, or None if it stays in flight
	cause trace.Cause
}

func (p *pending) arrives(t consensus.Time) {
	p.A, p.B = trace.Halves(int64(t))
	p.open = false
}

// ending returns the Deliver or the Loss of a message.
func (p *pending) ending(kind trace.Kind) trace.Event {
	return trace.Event{Kind: kind, ID: p.ID, Node: p.Peer, Peer: p.Node, Sub: p.Sub, Flags: p.Flags, Term: p.Term, Rule: consensus.RuleID(p.cause)}
}

// open reports whether what happens now is shown.
func (p *part) open() bool { return p.begun && !p.cut }

// text returns the number of a text.
func (p *part) text(text string) uint32 {
	n, known := p.numbers[text]
	if !known && p.open() {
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
	if p.open() {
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
	p.text("")
	opened := frame.Opened{Protocol: protocol(), Title: b.source.Title, Setup: scenario.Defaults()}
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

// makeRoomForIndexes chooses what is subtracted from the indexes, when the part gets its first one. It ends the part, and
// returns false, if a later index is too far away for a trace.State.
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
func (b *builder) emit(e trace.Event) { b.emitPending(&pending{Event: e}) }

func (b *builder) emitPending(e *pending) *pending {
	p := &b.part
	if p.open() && (p.events >= 2*EventsMax || p.textBytes >= 2*textBytesMax) { // all of them at one moment
		p.cut, p.until = true, b.now+1
	}
	if !p.open() {
		return nil
	}
	e.T = b.now - p.from
	p.events++
	p.pending = append(p.pending, e)
	return e
}

// emitSend adds a Send whose arrival is open. It returns nil if that is not shown.
func (b *builder) emitSend(e trace.Event) *pending {
	if !b.part.open() {
		return nil
	}
	b.part.messages++
	e.Kind, e.ID = trace.Send, b.part.messages
	return b.emitPending(&pending{Event: e, open: true})
}

// deliver shows that a message arrives now. send may be nil.
func (b *builder) deliver(send *pending) {
	if send != nil {
		send.arrives(b.now - b.part.from)
		b.emit(send.ending(trace.Deliver))
	}
}

// drain makes the events ready that wait for nothing.
func (p *part) drain() {
	for ; len(p.pending) > 0 && !p.pending[0].open; p.pending = p.pending[1:] {
		e := p.pending[0]
		p.pending[0] = nil
		p.endBefore(e.T)
		p.ready, p.shown = append(p.ready, e.Event), e.T
		if e.end == trace.None {
			continue
		}
		end := e.ending(e.end)
		if end.T = consensus.Time(trace.Wide(e.A, e.B)); e.end == trace.Loss { // it is lost half way
			end.T = (e.T + end.T) / 2
		}
		i, _ := slices.BinarySearchFunc(p.ends, end.T+1, func(e trace.Event, t consensus.Time) int { return cmp.Compare(e.T, t) })
		p.ends = slices.Insert(p.ends, i, end)
	}
}

// endBefore makes the ends of messages ready that come before a time.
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
