package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/trace"
)

// node is what the World knows about one node. The Host has its engine.
type node struct {
	id      consensus.NodeID
	up      bool
	writing bool   // it waits for its disk, and its effects wait too
	queued  bool   // it is in World.ready
	wiped   bool   // its disk was erased at some time
	removed bool   // the machine is gone for good
	wakeKey uint32 // the seq of the key that ends its pause; 0: it is not paused
	dialSet uint16 // the index of its dials in World.dialSets
	clock   clock
	timers  [consensus.TimersMax]timer
	inbox   []item // inputs that wait while the node is busy, in order
	boots   uint32 // number of starts
	crashes uint32 // number of crashes

	lies *consensus.Lies // nil: it is honest

	processorKey uint32         // the seq of the key that frees its processor; 0: the processor is free
	sendingUntil consensus.Time // when all messages that it has sent have left it

	effects     consensus.Effects // the effects of its last step, while they wait for the disk
	effectsSize int               // their size, see sizeOf
	cacheSize   int               // see countCache

	disk     storage // the durable bytes
	unsynced []byte  // the bytes of all unfinished writes
	writes   []write // the unfinished writes, in order
}

// item is an input in an inbox.
type item struct {
	ref   uint32 // its kind in the upper four bits, and an index in the others
	cause uint32 // the number of the action that caused it, or 0
}

func (i item) kind() uint32  { return i.ref &^ refMask }
func (i item) index() uint32 { return i.ref & refMask }

// The kinds of items.
const (
	itemStart   = iota << refShift
	itemMessage // the index is the slot of the flight
	itemTimer   // the index is the TimerID
	itemConfigure
	itemDurable
	itemOperate // the action that caused it has the operations
)

// blocked reports whether the node takes no input now, because it waits for its disk or its processor, or is paused.
func (n *node) blocked() bool { return n.writing || n.wakeKey != 0 || n.processorKey != 0 }

// timer is a timer of an engine. When it is reset to a later time, its key stays in the queue. The
// key then comes out too early and is pushed again.
type timer struct {
	at      consensus.Time // when it expires; never: it does not run
	queued  consensus.Time // time of its key in the queue; never: it has no key
	key     uint32         // the seq of that key
	pending bool           // it has expired, and the input waits in the inbox
}

func newNode(id consensus.NodeID, disk []byte) node {
	n := node{id: id, disk: storageOf(disk)}
	for i := range n.timers {
		n.timers[i] = timer{at: never, queued: never}
	}
	return n
}

// detach makes a copy of a node independent of the original.
func (n *node) detach() {
	n.inbox = slices.Clone(n.inbox)
	n.disk = n.disk.clone()
	n.unsynced = slices.Clone(n.unsynced)
	n.writes = slices.Clone(n.writes)
	original := n.effects
	n.effects = consensus.Effects{}
	if n.writing {
		n.effects.CopyFrom(&original)
	}
}

// start starts a node. Its start is the only input in the inbox. cause is the action's number.
func (w *World) start(n *node, cause uint32) {
	n.up = true
	n.inbox = append(n.inbox[:0], item{itemStart, cause})
	w.makeReady(n)
}

// makeReady makes the node ready if it can take an input from its inbox.
func (w *World) makeReady(n *node) {
	if n.up && !n.blocked() && !n.queued && len(n.inbox) > 0 {
		n.queued = true
		w.ready = append(w.ready, n.id)
	}
}

// takeReady gives the first ready node the first input of its inbox. This happens before the next key of
// the queue. So when a key comes out of the queue, the inbox of every free node is empty.
func (w *World) takeReady() {
	n := w.node(w.ready[0])
	w.ready = append(w.ready[:0], w.ready[1:]...)
	n.queued = false
	if len(n.inbox) == 0 {
		return
	}
	i := n.inbox[0]
	n.inbox = append(n.inbox[:0], n.inbox[1:]...)
	place := i.index()
	switch i.kind() {
	case itemStart:
		n.boots++
		w.work.Config = w.configOf(n, n.boots)
		w.beginWork(n, consensus.InputStart, 0, i.cause).Disk = n.disk.bytes()
	case itemMessage:
		w.deliverToNode(n, place)
	case itemTimer:
		t := &n.timers[place]
		if !t.pending { // the node has reset or cancelled it since then
			w.makeReady(n)
			return
		}
		w.fireTimer(n, consensus.TimerID(place), i.cause)
	case itemConfigure:
		w.beginWork(n, consensus.InputConfigure, 0, i.cause).Settings = w.settings
	case itemDurable:
		w.beginWork(n, consensus.InputDurable, 0, 0)
	case itemOperate:
		w.beginWork(n, consensus.InputOperations, 0, i.cause).Operations = w.operationsOf(i.cause)
	}
}

// configOf returns the Config of a node's engine for its start number boot.
func (w *World) configOf(n *node, boot uint32) consensus.Config {
	return consensus.Config{
		ID: n.id, Nodes: consensus.FirstNodes(w.config.Setup.Nodes), Wiped: n.wiped, Settings: w.settings, Info: w.config.Machine.Info,
		Seed: consensus.Mix(w.seeds.node ^ uint64(n.id)<<32 ^ uint64(boot)),
	}
}

// handleTimerKey handles the key of a timer: the timer expires now, or when the node is free.
func (w *World) handleTimerKey(n *node, id consensus.TimerID) {
	n.timers[id].queued = never
	if n.blocked() {
		w.queueTimer(n, id, 0)
		return
	}
	w.fireTimer(n, id, 0)
}

// queueTimer puts an expired timer into the inbox.
func (w *World) queueTimer(n *node, id consensus.TimerID, cause uint32) {
	n.timers[id].pending = true
	n.inbox = append(n.inbox, item{itemTimer | uint32(id), cause})
	w.makeReady(n)
}

// fireTimer gives an expired timer to the node as its input.
func (w *World) fireTimer(n *node, id consensus.TimerID, cause uint32) {
	n.timers[id].at, n.timers[id].pending = never, false
	w.beginWork(n, consensus.InputTimer, 0, cause).Timer = id
}

// applyEffects carries out the effects of a step: notes, timers, messages and replies, in that order. Then
// it resets them for the next step.
func (w *World) applyEffects(n *node, fx *consensus.Effects) {
	w.useProcessor(n, 1+len(fx.Messages)+len(fx.Replies))
	for i := range fx.Own {
		q := &fx.Own[i]
		w.emit(trace.Event{Kind: trace.Invoke, Node: q.Client, Peer: n.id, B: q.Seq, D: w.addText(q.Command)})
	}
	w.addNotes(n, fx.Notes)
	for _, c := range fx.Timers {
		w.changeTimer(n, c)
	}
	w.sendMessages(n, fx.Messages)
	for i := range fx.Replies {
		w.reply(n.id, &fx.Replies[i])
	}
	fx.Reset()
}

// sendMessages sends the messages of a step. It hashes and copies the data of a broadcast only once.
func (w *World) sendMessages(n *node, messages []consensus.Message) {
	var last []byte // the data of the last message, in the memory of the engine
	var data []byte // the same, or a copy if it is so large that flights keep it
	var hash uint32
	for i := range messages {
		m := &messages[i]
		if !sameMemory(m.Data, last) {
			last, data, hash = m.Data, m.Data, uint32(consensus.Hash(m.Data))
			if len(data) > copiedDataMax {
				data = slices.Clone(data)
			}
		}
		m.Data = data
		if n.lies == nil || !w.sendLie(n, *m) {
			w.send(n.id, m, hash)
		}
	}
}

// sameMemory reports whether two slices are the same bytes in memory, and are not empty.
func sameMemory(a, b []byte) bool { return len(a) > 0 && len(a) == len(b) && &a[0] == &b[0] }

// addNotes adds an event for each note of an engine. If there is a watcher, it gets one event after the
// other, because its reports follow the event that they are about.
func (w *World) addNotes(n *node, notes []consensus.Note) {
	for w.watch != nil && len(notes) > 1 {
		w.addNotes(n, notes[:1])
		notes = notes[1:]
	}
	events := w.events.addMany(len(notes))
	for i := range events {
		e, t := &events[i], &notes[i]
		e.T, e.ID, e.Flags = w.now, 0, 0
		e.Kind = trace.KindOfNote(t.Kind)
		e.Node, e.Peer, e.Sub, e.Rule, e.Term = n.id, t.Peer, t.Sub, t.Rule, t.Term
		e.A, e.B, e.C, e.D = t.A, t.B, t.C, t.D
	}
	if w.watch != nil && len(events) > 0 {
		w.callWatcher(&events[0])
	}
}

// spanMax is the longest time of a timer: longer than any run, and short enough for the
// calculations of a clock.
const spanMax = 2 * 3600 * consensus.Second

// changeTimer sets or cancels a timer.
func (w *World) changeTimer(n *node, c consensus.TimerChange) {
	t := &n.timers[c.Timer]
	t.pending = false
	if c.After < 0 {
		if t.at != never {
			t.at = never
			w.emit(trace.Event{Kind: trace.TimerCancel, Node: n.id, Sub: uint8(c.Timer)})
		}
		return
	}
	span := n.clock.toWorld(min(max(c.After, consensus.Microsecond), spanMax))
	w.setTimer(n, c.Timer, w.now+span, span)
}

// setTimer starts a timer that expires at time at, after span.
func (w *World) setTimer(n *node, id consensus.TimerID, at consensus.Time, span consensus.Duration) {
	t := &n.timers[id]
	t.at = at
	if t.queued == never || at < t.queued {
		t.queued = at
		t.key = w.queue.push(at, refTimer|uint32(n.id)<<timerBits|uint32(id))
	}
	e := w.events.add(w.now, trace.TimerSet)
	e.Node, e.Sub = n.id, uint8(id)
	e.A, e.B = trace.Halves(int64(at))
	e.C, e.D = trace.Halves(int64(span))
	w.observe(e)
}

// checkEffects returns an error for effects that no engine may have.
func (w *World) checkEffects(id consensus.NodeID, fx *consensus.Effects) error {
	if len(fx.Write) > HeldMax {
		return phrase.Errorf("{1} writes more than a disk can hold", id.String())
	}
	for i := range fx.Messages {
		m := &fx.Messages[i]
		switch {
		case !m.To.IsNode() || m.To == id:
			return phrase.Errorf("{1} sends a message to {2}, which is not another node", id.String(), m.To.String())
		case m.Kind < consensus.KindEngine:
			return phrase.Errorf("{1} sends a message of a kind that belongs to the World", id.String())
		case len(m.Data) > consensus.MessageMax:
			return phrase.Errorf("{1} sends a message that is too long", id.String())
		}
	}
	for _, c := range fx.Timers {
		if int(c.Timer) >= len(w.protocol.Timers) || c.Timer >= consensus.TimersMax {
			return phrase.Errorf("{1} sets a timer that does not exist", id.String())
		}
	}
	for i := range fx.Replies {
		if r := &fx.Replies[i]; len(r.Result) > consensus.MessageMax {
			return phrase.Errorf("{1} answers with a result that is too long", id.String())
		}
	}
	for i := range fx.Notes {
		if !fx.Notes[i].Kind.Valid() {
			return phrase.Errorf("{1} sends a note of an unknown kind", id.String())
		}
	}
	return nil
}
