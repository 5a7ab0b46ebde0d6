package sim

import (
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// link is one direction between two endpoints.
type link struct {
	lastOrderedArrival consensus.Time // later messages may not arrive before it, unless they are reordered
	sentCount          uint32
	parameterSetIndex  uint16 // in World.parameterSets
	cut                bool
}

// parameterSet has the values of all parameters. Links and nodes share a set, until an action sets a parameter for only
// one of them.
type parameterSet struct {
	parameters scenario.Parameters
	forClients bool
}

// The indexes of the shared sets in World.parameterSets.
const (
	nodeParameterSet   = 0 // links between nodes, and disks; also the parameters of the whole run
	clientParameterSet = 1 // links of clients
)

// flight is a message in flight. Its slot is its index in World.flights, which a later message reuses.
type flight struct {
	id        uint32 // send number; 0: the slot is free
	keySeq    uint32 // identifies its key in World.queue
	sentAt    consensus.Time
	dueAt     consensus.Time // when it arrives if nothing stops it
	version   uint64         // Request.Seen or Reply.Version; not in data, whose hash is part of every recording
	term      consensus.Term
	from, to  consensus.NodeID
	kind      consensus.MessageKind
	flags     consensus.MessageFlags
	lie       spec.Lie    // the lie that produced the message, or Honest
	lossCause trace.Cause // why it will be lost halfway; 0: it will arrive
	held      bool        // it waits for manual delivery
	arrived   bool        // it has arrived and is in the inbox
	data      []byte      // see setData
}

// copiedDataMax is the largest size of data that is copied into the memory of a slot, in bytes. Larger data
// never changes. So copies, broadcasts and clones of the World share it.
const copiedDataMax = 1 << 10

// bufferedSlotsMax is the number of slots that keep their memory for the next message.
const bufferedSlotsMax = 4096

// setData sets the data of a new message. Data that is larger than copiedDataMax must not change any more.
func (f *flight) setData(data []byte) {
	if len(data) > copiedDataMax {
		f.data = data
		return
	}
	f.data = append(f.data, data...)
}

func (f *flight) message() consensus.Message {
	return consensus.Message{From: f.from, To: f.to, Kind: f.kind, Flags: f.flags, Term: f.term, Data: f.data}
}

// isUnderWay reports whether the slot holds a message that has not arrived yet.
func (f *flight) isUnderWay() bool { return f.id != 0 && !f.arrived }

// halfwayTime returns when the message has covered half of its way.
func (f *flight) halfwayTime() consensus.Time { return f.sentAt + (f.dueAt-f.sentAt)/2 }

// seeds has a seed for the random numbers of each part of the World.
type seeds struct{ network, disk, client, load, node, copy uint64 }

func seedsOf(seed uint64) seeds {
	r := consensus.Rand(seed)
	return seeds{r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64(), r.Uint64()}
}

// The purposes of random numbers for a message or a crash. Each purpose gets an independent number, see drawFor.
const (
	purposeJitter = iota + 1
	purposeLoss
	purposeCopy
	purposeReorder
	purposeDelay
	purposeCopyJitter
	purposeCopyLoss
	purposeCopyReorder
	purposeCopyDelay
	purposeTailSize
)

// drawFor returns the random number for a purpose. base identifies the message or crash.
func drawFor(base, purpose uint64) uint64 {
	const goldenRatio = 0x9e3779b97f4a7c15 // the increment of SplitMix64
	return consensus.Mix(base + purpose*goldenRatio)
}

// scaleBelow scales a random number to the range from 0 to n-1.
func scaleBelow(draw uint64, n int64) int64 {
	hi, _ := bits.Mul64(draw, uint64(n))
	return int64(hi)
}

// hitsChance turns a random number into a decision that is true with a probability of perMillion in a million.
func hitsChance(draw uint64, perMillion int64) bool {
	return perMillion > 0 && (draw>>32)*scenario.Million>>32 < uint64(perMillion)
}

func (w *World) initNetwork(d scenario.Parameters) {
	w.parameterSets = []parameterSet{{parameters: d}, {parameters: d, forClients: true}}
	w.parameterSets[clientParameterSet].parameters[scenario.LossRate] = 0
	w.parameterSets[clientParameterSet].parameters[scenario.Copies] = 0
	w.links = w.newLinks()
}

// newLinks returns the links between all endpoints, with the parameters that links have unless they get their own.
func (w *World) newLinks() []link {
	links := make([]link, w.endpointCount*w.endpointCount)
	for i := range links {
		if i/w.endpointCount >= len(w.nodes) || i%w.endpointCount >= len(w.nodes) {
			links[i].parameterSetIndex = clientParameterSet
		}
	}
	return links
}

// link returns the link from one endpoint to another. Both must exist.
func (w *World) link(from, to consensus.NodeID) *link {
	return &w.links[w.endpointIndex(from)*w.endpointCount+w.endpointIndex(to)]
}

// endpointIndex returns the index of an endpoint in the network: first the nodes, then the clients, then the service.
func (w *World) endpointIndex(id consensus.NodeID) int {
	if id == consensus.Service {
		return w.endpointCount - 1
	}
	if id >= consensus.ClientFirst {
		return len(w.nodes) + int(id-consensus.ClientFirst)
	}
	return int(id) - 1
}

// sendMessage sends a message of a node. hash is the low half of the Hash of its data. Large data must not change
// afterwards, see flight.setData.
func (w *World) sendMessage(from consensus.NodeID, m *consensus.Message, hash uint32) {
	toOtherNode := m.To.IsNode() && m.To != from
	if !toOtherNode || m.Kind < consensus.KindEngine || len(m.Data) > consensus.MessageMax {
		panic("sim: " + w.checkEffects(from, &consensus.Effects{Messages: []consensus.Message{*m}}).Error())
	}
	if !w.isNode(m.To) {
		return // a configuration on a disk of the setup can name a node that does not exist
	}
	slot := w.newFlight(from, m.To, m.Kind, m.Flags, m.Term)
	w.flights[slot].setData(m.Data)
	w.sendFlight(slot, hash)
}

// newFlight takes a slot for a new message and returns it. The caller adds the data and calls sendFlight.
func (w *World) newFlight(
	from, to consensus.NodeID, kind consensus.MessageKind, flags consensus.MessageFlags, term consensus.Term,
) uint32 {
	var slot uint32
	if k := len(w.freeSlots); k > 0 {
		slot = w.freeSlots[k-1]
		w.freeSlots = w.freeSlots[:k-1]
	} else {
		slot = uint32(len(w.flights))
		w.flights = append(w.flights, flight{})
	}
	w.sentCount++
	f := &w.flights[slot]
	f.id, f.keySeq = w.sentCount, 0
	f.sentAt, f.dueAt = w.now, 0
	f.data, f.version = f.data[:0], 0
	f.from, f.to, f.kind, f.flags, f.term = from, to, kind, flags, term
	f.lie, f.lossCause, f.arrived = spec.Honest, 0, false
	return slot
}

// sendFlight puts a new message on its link. It decides when the message arrives, and whether it is lost or copied. Then
// it does the actions that have waited for the message. All random numbers follow from the link and the number of
// messages sent on it before.
func (w *World) sendFlight(slot, hash uint32) {
	f := &w.flights[slot]
	w.heldBytes += flightSize + len(f.data)
	l := w.link(f.from, f.to)
	parameters := &w.parameterSets[l.parameterSetIndex].parameters
	base := consensus.Mix(w.seeds.network ^ uint64(f.from)<<40 ^ uint64(f.to)<<32 ^ uint64(l.sentCount))
	l.sentCount++
	duration, reordered := transitTime(parameters, base, purposeJitter, purposeReorder, purposeDelay)
	f.dueAt = w.reserveBandwidth(f) + duration
	if !reordered {
		f.dueAt = max(f.dueAt, l.lastOrderedArrival)
		l.lastOrderedArrival = f.dueAt
	}
	f.lossCause = w.drawLossCause(l, f, drawFor(base, purposeLoss))
	w.holdIfManual(f)
	w.addSendEvent(f, hash)
	w.scheduleArrival(slot)
	if !f.held && hitsChance(drawFor(base, purposeCopy), parameters[scenario.Copies]) {
		w.duplicateFlight(slot, base)
	}
	if len(w.waitingActions) > 0 {
		w.doWaitingActions(w.flights[slot])
	}
}

func (w *World) addSendEvent(f *flight, hash uint32) {
	e := w.events.add(w.now, trace.Send)
	e.Node, e.Peer = f.from, f.to
	e.Rule = consensus.RuleNumber(f.lie)
	e.A, e.B = trace.Halves(int64(f.dueAt))
	e.C, e.D = uint32(len(f.data)), hash
	w.observeMessage(f, e)
}

// transitTime returns how long a message is in flight, and whether others may overtake it. jitter, reorder and delay
// are the purposes of its three random numbers, see drawFor.
func transitTime(parameters *scenario.Parameters, base, jitter, reorder, delay uint64) (consensus.Duration, bool) {
	duration := parameters[scenario.Latency]
	if j := parameters[scenario.Jitter]; j > 0 {
		duration += scaleBelow(drawFor(base, jitter), j+1)
	}
	reordered := hitsChance(drawFor(base, reorder), parameters[scenario.Reorder])
	if reordered {
		duration += 1 + scaleBelow(drawFor(base, delay), ReorderDelayFactor*(parameters[scenario.Latency]+parameters[scenario.Jitter])+1)
	}
	return max(consensus.Duration(duration), TransitTimeMin), reordered
}

// ReorderDelayFactor bounds the additional delay of a message that may be overtaken, as a multiple of the
// longest time of other messages.
const ReorderDelayFactor = 3

// duplicateFlight makes a copy of a message. The copy starts now and has its own delay. It may overtake
// others and may be lost.
func (w *World) duplicateFlight(slot uint32, base uint64) {
	m := w.flights[slot].message()
	l := w.link(m.From, m.To)
	parameters := &w.parameterSets[l.parameterSetIndex].parameters
	duration, _ := transitTime(parameters, base, purposeCopyJitter, purposeCopyReorder, purposeCopyDelay)
	copySlot := w.newFlight(m.From, m.To, m.Kind, m.Flags, m.Term)
	c := &w.flights[copySlot]
	c.setData(m.Data)
	c.version = w.flights[slot].version
	w.heldBytes += flightSize + len(c.data)
	c.dueAt = w.now + duration
	c.lossCause = w.drawLossCause(l, c, drawFor(base, purposeCopyLoss))
	w.holdIfManual(c)
	e := w.events.add(w.now, trace.Duplicate)
	e.Node, e.Peer, e.A = c.from, c.to, w.flights[slot].id
	e.B, e.C = trace.Halves(int64(c.dueAt))
	w.observeMessage(c, e)
	w.scheduleArrival(copySlot)
}

// scheduleArrival puts the arrival of a message into the queue, or its loss halfway.
func (w *World) scheduleArrival(slot uint32) {
	f := &w.flights[slot]
	if f.held {
		return
	}
	at := f.dueAt
	if f.lossCause != 0 {
		at = max(w.now, f.halfwayTime())
	}
	f.keySeq = w.queue.push(at, refMessage|slot)
}

// drawLossCause returns why a new message will be lost on its link, or 0 if it will arrive.
func (w *World) drawLossCause(l *link, f *flight, draw uint64) trace.Cause {
	cause := w.blockingCause(l, f.from, f.to)
	if cause == 0 && hitsChance(draw, w.parameterSets[l.parameterSetIndex].parameters[scenario.LossRate]) {
		return trace.CauseLoss
	}
	return cause
}

// blockingCause returns why a link is closed now, 0 if it is open.
func (w *World) blockingCause(l *link, from, to consensus.NodeID) trace.Cause {
	betweenNodes := from.IsNode() && to.IsNode()
	switch {
	case l.cut:
		return trace.CauseCut
	case w.partitioned && betweenNodes && w.partitionGroups[from-1] != w.partitionGroups[to-1]:
		return trace.CausePartition
	case from.IsNode() && w.node(from).lies.To(to) == spec.Silent:
		return trace.CauseSilent
	}
	return 0
}

// blockFlights applies a new cut or partition to the messages in flight: those in the first half of their
// way will be lost.
func (w *World) blockFlights() {
	for i := range w.flights {
		f := &w.flights[i]
		if !f.isUnderWay() || f.held || f.lossCause != 0 || f.halfwayTime() <= w.now {
			continue
		}
		if f.lossCause = w.blockingCause(w.link(f.from, f.to), f.from, f.to); f.lossCause != 0 {
			w.scheduleArrival(uint32(i))
		}
	}
}

// handleFlightKey handles the key of a message: it has reached its receiver, or it is lost halfway.
func (w *World) handleFlightKey(slot uint32) {
	f := &w.flights[slot]
	switch {
	case f.lossCause != 0:
		w.loseFlight(slot, f.lossCause)
	case f.to.IsClient():
		w.arriveAtClient(slot)
	case f.to == consensus.Service:
		w.serveWrite(slot)
	default:
		w.arriveAtNode(slot)
	}
}

// arriveAtClient delivers a message, or puts it into the inbox of a paused client.
func (w *World) arriveAtClient(slot uint32) {
	f := &w.flights[slot]
	if c := &w.clients[f.to-consensus.ClientFirst]; c.paused {
		f.arrived, f.keySeq = true, 0
		c.inbox = append(c.inbox, slot)
		return
	}
	w.deliverToClient(slot)
}

// arriveAtNode delivers a message, or puts it into the inbox of a blocked node. The message is lost if the node is down
// or its inbox is full.
func (w *World) arriveAtNode(slot uint32) {
	f := &w.flights[slot]
	n := w.node(f.to)
	switch {
	case !n.up:
		w.loseFlight(slot, trace.CauseDown)
	case !n.isBlocked(): // the inbox is empty, see takeReadyInput
		w.deliverToNode(n, slot)
	case len(n.inbox) >= InboxMax:
		w.loseFlight(slot, trace.CauseFull)
	default:
		f.arrived, f.keySeq = true, 0
		n.inbox = append(n.inbox, inboxItem{ref: itemMessage | slot})
		w.makeReady(n)
	}
}

// deliverToClient gives a message to a client.
func (w *World) deliverToClient(slot uint32) {
	w.addDeliverEvent(slot)
	w.handleReply(w.flights[slot].message(), w.flights[slot].version)
	w.freeFlight(slot)
}

// deliverToNode gives a message to a node as its input.
func (w *World) deliverToNode(n *node, slot uint32) {
	f := &w.flights[slot]
	f.fillInput(w.beginWork(n, f.inputKind(), slot, noAction))
}

// inputKind returns the kind of input that the message is for its receiver.
func (f *flight) inputKind() consensus.InputKind {
	if f.kind == consensus.KindRequest {
		return consensus.InputRequest
	}
	return consensus.InputMessage
}

// fillInput fills in the fields of an input for the message.
func (f *flight) fillInput(in *consensus.Input) {
	in.Kind = f.inputKind()
	if in.Kind == consensus.InputRequest {
		r := &in.Request
		r.Client, r.Seen = f.from, f.version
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

// loseFlight adds the Loss event of a message and frees its slot.
func (w *World) loseFlight(slot uint32, lossCause trace.Cause) {
	f := &w.flights[slot]
	e := w.events.add(w.now, trace.Loss)
	e.Node, e.Peer = f.to, f.from
	e.Rule = consensus.RuleNumber(lossCause)
	w.observeMessage(f, e)
	w.freeFlight(slot)
}

// observeMessage completes the event of a message and passes it to the watcher.
func (w *World) observeMessage(f *flight, e *trace.Event) {
	e.ID = f.id
	e.Sub = uint8(f.kind)
	e.Flags = f.flags
	e.Term = f.term
	w.observe(e)
}

func (w *World) freeFlight(slot uint32) {
	f := &w.flights[slot]
	w.heldBytes -= flightSize + len(f.data)
	f.id, f.keySeq = 0, 0
	if len(f.data) > copiedDataMax || slot >= bufferedSlotsMax {
		f.data = nil
	}
	w.freeSlots = append(w.freeSlots, slot)
}

// findFlight returns the slot of the message with that send number.
func (w *World) findFlight(id uint32) (slot uint32, ok bool) {
	for i := range w.flights {
		if id != 0 && w.flights[i].id == id {
			return uint32(i), true
		}
	}
	return 0, false
}

// cloneFlights copies all flights. It shares large data, and copies the rest into one piece of memory.
func cloneFlights(flights []flight) []flight {
	size := 0
	for i := range flights {
		if n := len(flights[i].data); flights[i].id != 0 && n <= copiedDataMax {
			size += n
		}
	}
	data := make([]byte, 0, size)
	clones := slices.Clone(flights)
	for i := range clones {
		f := &clones[i]
		switch {
		case f.id == 0:
			f.data = nil
			continue
		case len(f.data) > copiedDataMax:
			continue
		}
		start := len(data)
		data = append(data, f.data...)
		f.data = data[start:len(data):len(data)]
	}
	return clones
}
