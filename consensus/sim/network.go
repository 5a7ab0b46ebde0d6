package sim

import (
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// link is one direction between two endpoints.
type link struct {
	last    consensus.Time // when the last message arrives that others may not overtake
	count   uint32         // number of messages sent
	dialSet uint16         // index of its dials in World.dialSets
	cut     bool
}

// dialSet has the values of all dials for some links and nodes. A link or node with a value of its own has its own set.
type dialSet struct {
	dials  scenario.Dials
	client bool // for links of clients
}

// The first places of World.dialSets.
const (
	nodeLinks   = 0 // links between nodes, and disks; also the dials of the whole run
	clientLinks = 1 // links of clients
)

// flight is a message in flight. Its slot is its index in World.flights, which later messages use again.
type flight struct {
	id       uint32 // send number; 0: the slot is free
	key      uint32 // the seq of its key in the queue
	sent     consensus.Time
	due      consensus.Time // when it arrives if nothing stops it
	term     consensus.Term
	from, to consensus.NodeID
	kind     consensus.MessageKind
	flags    consensus.MessageFlags
	lie      consensus.Lie // the lie that produced the message, or Honest
	cause    trace.Cause   // why it will be lost halfway; 0: it will arrive
	arrived  bool          // it has arrived and is in the inbox
	data     []byte        // see fill
}

// copiedDataMax is the largest size of data that is copied into the memory of a slot, in bytes. Larger data
// never changes. So copies, broadcasts and clones of the World share it.
const copiedDataMax = 1 << 10

// keptSlots is the number of slots that keep their memory for the next message.
const keptSlots = 4096

// fill sets the data of a new message. Data that is larger than copiedDataMax must not change any more.
func (f *flight) fill(data []byte) {
	if len(data) > copiedDataMax {
		f.data = data
		return
	}
	f.data = append(f.data, data...)
}

func (f *flight) message() consensus.Message {
	return consensus.Message{From: f.from, To: f.to, Kind: f.kind, Flags: f.flags, Term: f.term, Data: f.data}
}

// halfway returns when the message has covered half of its way.
func (f *flight) halfway() consensus.Time { return f.sent + (f.due-f.sent)/2 }

// seeds has a seed for the random numbers of each part of the World.
type seeds struct{ network, disk, client, load, node, copy uint64 }

func seedsOf(seed uint64) seeds {
	r := consensus.Rand(seed)
	return seeds{r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64()}
}

// The purposes of random numbers for a message or a crash.
const (
	drawJitter = iota + 1
	drawLoss
	drawCopy
	drawReorder
	drawDelay
	drawCopyJitter
	drawCopyLoss
	drawCopyReorder
	drawCopyDelay
	drawSize
)

// drawFor returns the random number for a purpose. base identifies the message or crash.
func drawFor(base, purpose uint64) uint64 {
	const goldenRatio = 0x9e3779b97f4a7c15 // the increment of SplitMix64
	return consensus.Mix(base + purpose*goldenRatio)
}

// below scales a random number to the range from 0 to n-1.
func below(draw uint64, n int64) int64 {
	hi, _ := bits.Mul64(draw, uint64(n))
	return int64(hi)
}

// chance returns true for share parts per million of all random numbers.
func chance(draw uint64, share int64) bool {
	return share > 0 && (draw>>32)*scenario.Million>>32 < uint64(share)
}

func (w *World) initNetwork(d scenario.Dials) {
	w.dialSets = []dialSet{{dials: d}, {dials: d, client: true}}
	w.dialSets[clientLinks].dials[scenario.LossRate] = 0
	w.dialSets[clientLinks].dials[scenario.Copies] = 0
	w.links = w.newLinks()
}

// newLinks returns the links between all endpoints, with the dials that links have unless they get their own.
func (w *World) newLinks() []link {
	links := make([]link, w.endpoints*w.endpoints)
	for i := range links {
		if i/w.endpoints >= len(w.nodes) || i%w.endpoints >= len(w.nodes) {
			links[i].dialSet = clientLinks
		}
	}
	return links
}

// link returns the link from one endpoint to another. Both must exist.
func (w *World) link(from, to consensus.NodeID) *link {
	return &w.links[w.endpointIndex(from)*w.endpoints+w.endpointIndex(to)]
}

// endpointIndex returns the index of an endpoint in the network: first the nodes, then the clients, then the service.
func (w *World) endpointIndex(id consensus.NodeID) int {
	if id == consensus.Service {
		return w.endpoints - 1
	}
	if id >= consensus.ClientFirst {
		return len(w.nodes) + int(id-consensus.ClientFirst)
	}
	return int(id) - 1
}

// send sends a message of a node. hash is the low half of the Hash of its data. Large data must not change afterwards,
// see flight.fill.
func (w *World) send(from consensus.NodeID, m *consensus.Message, hash uint32) {
	if !m.To.IsNode() || m.To == from || m.Kind < consensus.KindEngine || len(m.Data) > consensus.MessageMax {
		panic("sim: " + w.checkEffects(from, &consensus.Effects{Messages: []consensus.Message{*m}}).Error())
	}
	if !w.isNode(m.To) {
		return // a configuration on a disk of the setup can name a machine that does not exist
	}
	slot := w.newFlight(from, m.To, m.Kind, m.Flags, m.Term)
	w.flights[slot].fill(m.Data)
	w.sendFlight(slot, hash)
}

// newFlight takes a slot for a new message and returns it. The caller adds the data and calls sendFlight.
func (w *World) newFlight(from, to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, term consensus.Term) uint32 {
	var slot uint32
	if k := len(w.free); k > 0 {
		slot = w.free[k-1]
		w.free = w.free[:k-1]
	} else {
		slot = uint32(len(w.flights))
		w.flights = append(w.flights, flight{})
	}
	w.sent++
	f := &w.flights[slot]
	f.id, f.key, f.sent, f.due, f.data = w.sent, 0, w.now, 0, f.data[:0]
	f.from, f.to, f.kind, f.flags, f.term = from, to, kind, flags, term
	f.lie, f.cause, f.arrived = consensus.Honest, 0, false
	return slot
}

// sendFlight decides when a message arrives and whether it is lost, and adds its Send event. All random
// numbers follow from the link and the number of messages sent on it before.
func (w *World) sendFlight(slot, hash uint32) {
	f := &w.flights[slot]
	w.heldBytes += flightSize + len(f.data)
	l := w.link(f.from, f.to)
	dials := &w.dialSets[l.dialSet].dials
	base := consensus.Mix(w.seeds.network ^ uint64(f.from)<<40 ^ uint64(f.to)<<32 ^ uint64(l.count))
	l.count++
	duration, reordered := transitTime(dials, base, drawJitter, drawReorder, drawDelay)
	f.due = w.departure(f) + duration
	if !reordered {
		f.due = max(f.due, l.last)
		l.last = f.due
	}
	f.cause = w.lossCause(l, f, drawFor(base, drawLoss))
	e := w.events.add(w.now, trace.Send)
	e.Node, e.Peer, e.Rule = f.from, f.to, consensus.RuleID(f.lie)
	e.A, e.B = trace.Halves(int64(f.due))
	e.C, e.D = uint32(len(f.data)), hash
	w.observeMessage(f, e)
	w.scheduleArrival(slot)
	if chance(drawFor(base, drawCopy), dials[scenario.Copies]) {
		w.duplicate(slot, base)
	}
	if len(w.waiting) > 0 {
		w.doWaitingActions(w.flights[slot])
	}
}

// transitTime returns how long a message is in flight, and whether others may overtake it. jitter, reorder and delay
// are the purposes of its three random numbers.
func transitTime(dials *scenario.Dials, base, jitter, reorder, delay uint64) (consensus.Duration, bool) {
	duration := dials[scenario.Latency]
	if j := dials[scenario.Jitter]; j > 0 {
		duration += below(drawFor(base, jitter), j+1)
	}
	reordered := chance(drawFor(base, reorder), dials[scenario.Reorder])
	if reordered {
		duration += 1 + below(drawFor(base, delay), reorderSpan*(dials[scenario.Latency]+dials[scenario.Jitter])+1)
	}
	return max(consensus.Duration(duration), FlightMin), reordered
}

// reorderSpan bounds the additional delay of a message that may be overtaken, as a multiple of the
// longest time of other messages.
const reorderSpan = 3

// duplicate makes a copy of a message. The copy starts now and has its own delay. It may overtake
// others and may be lost.
func (w *World) duplicate(slot uint32, base uint64) {
	m := w.flights[slot].message()
	l := w.link(m.From, m.To)
	dials := &w.dialSets[l.dialSet].dials
	duration, _ := transitTime(dials, base, drawCopyJitter, drawCopyReorder, drawCopyDelay)
	copySlot := w.newFlight(m.From, m.To, m.Kind, m.Flags, m.Term)
	c := &w.flights[copySlot]
	c.fill(m.Data)
	w.heldBytes += flightSize + len(c.data)
	c.due = w.now + duration
	c.cause = w.lossCause(l, c, drawFor(base, drawCopyLoss))
	e := w.events.add(w.now, trace.Duplicate)
	e.Node, e.Peer, e.A = c.from, c.to, w.flights[slot].id
	e.B, e.C = trace.Halves(int64(c.due))
	w.observeMessage(c, e)
	w.scheduleArrival(copySlot)
}

// scheduleArrival puts the arrival of a message into the queue, or its loss halfway.
func (w *World) scheduleArrival(slot uint32) {
	f := &w.flights[slot]
	at := f.due
	if f.cause != 0 {
		at = max(w.now, f.halfway())
	}
	f.key = w.queue.push(at, refMessage|slot)
}

// lossCause returns why a new message will be lost on its link, or 0 if it will arrive.
func (w *World) lossCause(l *link, f *flight, draw uint64) trace.Cause {
	cause := w.blockedBy(l, f.from, f.to)
	if cause == 0 && chance(draw, w.dialSets[l.dialSet].dials[scenario.LossRate]) {
		return trace.CauseLoss
	}
	return cause
}

// blockedBy returns why a link is closed now, 0 if it is open.
func (w *World) blockedBy(l *link, from, to consensus.NodeID) trace.Cause {
	switch {
	case l.cut:
		return trace.CauseCut
	case w.partitioned && from.IsNode() && to.IsNode() && w.group[from-1] != w.group[to-1]:
		return trace.CausePartition
	case from.IsNode() && w.node(from).lies.To(to) == consensus.Silent:
		return trace.CauseSilent
	}
	return 0
}

// blockFlights applies a new cut or partition to the messages in flight: those in the first half of their
// way will be lost.
func (w *World) blockFlights() {
	for i := range w.flights {
		f := &w.flights[i]
		if f.id == 0 || f.arrived || f.cause != 0 || f.halfway() <= w.now {
			continue
		}
		if f.cause = w.blockedBy(w.link(f.from, f.to), f.from, f.to); f.cause != 0 {
			w.scheduleArrival(uint32(i))
		}
	}
}

// handleFlightKey handles the key of a message: it has reached its receiver, or it is lost halfway.
func (w *World) handleFlightKey(slot uint32) {
	f := &w.flights[slot]
	switch {
	case f.cause != 0:
		w.lose(slot, f.cause)
	case f.to.IsClient():
		if c := &w.clients[f.to-consensus.ClientFirst]; c.paused {
			f.arrived, f.key = true, 0
			c.inbox = append(c.inbox, slot)
			return
		}
		w.deliverToClient(slot)
	case f.to == consensus.Service:
		w.serve(slot)
	default:
		n := w.node(f.to)
		switch {
		case !n.up:
			w.lose(slot, trace.CauseDown)
		case !n.blocked(): // the inbox is empty, see takeReady
			w.deliverToNode(n, slot)
		case len(n.inbox) >= InboxMax:
			w.lose(slot, trace.CauseFull)
		default:
			f.arrived, f.key = true, 0
			n.inbox = append(n.inbox, item{ref: itemMessage | slot})
			w.makeReady(n)
		}
	}
}

// deliverToClient gives a message to a client.
func (w *World) deliverToClient(slot uint32) {
	w.addDeliverEvent(slot)
	w.handleReply(w.flights[slot].message())
	w.freeFlight(slot)
}

// deliverToNode gives a message to a node as its input.
func (w *World) deliverToNode(n *node, slot uint32) {
	f := &w.flights[slot]
	f.input(w.beginWork(n, f.inputKind(), slot, 0))
}

// inputKind returns the kind of input that the message is for its receiver.
func (f *flight) inputKind() consensus.InputKind {
	if f.kind == consensus.KindRequest {
		return consensus.InputRequest
	}
	return consensus.InputMessage
}

// input fills in the fields of an input for the message.
func (f *flight) input(in *consensus.Input) {
	in.Kind = f.inputKind()
	if in.Kind == consensus.InputRequest {
		r := &in.Request
		r.Client = f.from
		r.Seq, r.Command = decodeRequest(f.data)
		return
	}
	m := &in.Message
	m.From, m.To, m.Kind, m.Flags, m.Term, m.Data = f.from, f.to, f.kind, f.flags, f.term, f.data
}

// addDeliverEvent adds the Deliver event of a message.
func (w *World) addDeliverEvent(slot uint32) {
	f := &w.flights[slot]
	e := w.events.add(w.now, trace.Deliver)
	e.Node, e.Peer = f.to, f.from
	w.observeMessage(f, e)
}

// lose adds the Loss event of a message and frees its slot.
func (w *World) lose(slot uint32, cause trace.Cause) {
	f := &w.flights[slot]
	e := w.events.add(w.now, trace.Loss)
	e.Node, e.Peer, e.Rule = f.to, f.from, consensus.RuleID(cause)
	w.observeMessage(f, e)
	w.freeFlight(slot)
}

// observeMessage completes the event of a message and shows it to the watcher.
func (w *World) observeMessage(f *flight, e *trace.Event) {
	e.ID, e.Sub, e.Flags, e.Term = f.id, uint8(f.kind), f.flags, f.term
	w.observe(e)
}

// freeFlight frees the slot of a message.
func (w *World) freeFlight(slot uint32) {
	f := &w.flights[slot]
	w.heldBytes -= flightSize + len(f.data)
	f.id, f.key = 0, 0
	if len(f.data) > copiedDataMax || slot >= keptSlots {
		f.data = nil
	}
	w.free = append(w.free, slot)
}

// findFlight returns the slot of the message with that send number.
func (w *World) findFlight(id uint32) (uint32, bool) {
	for i := range w.flights {
		if id != 0 && w.flights[i].id == id {
			return uint32(i), true
		}
	}
	return 0, false
}

// cloneFlights copies all flights. It shares large data, and copies the rest into one piece of memory.
func cloneFlights(from []flight) []flight {
	size := 0
	for i := range from {
		if n := len(from[i].data); from[i].id != 0 && n <= copiedDataMax {
			size += n
		}
	}
	data := make([]byte, 0, size)
	to := slices.Clone(from)
	for i := range to {
		f := &to[i]
		switch {
		case f.id == 0:
			f.data = nil
			continue
		case len(f.data) > copiedDataMax:
			continue
		}
		at := len(data)
		data = append(data, f.data...)
		f.data = data[at:len(data):len(data)]
	}
	return to
}
