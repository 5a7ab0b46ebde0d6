package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// hidingPlaces are where a node can have a write without having noted it.
type hidingPlaces struct {
	input         flight // the message of a step whose effects have not appeared
	isWriting     bool   // that step writes to the disk
	wasCutShort   bool   // a crash has ended such a step, so the disk may have its input, or more of the log
	diskLags      bool   // the node has dropped a write that its disk may still have
	pendingWrites int

	requests        vector[uint32, attempt] // by client: the one that it has not finished, if there are no sessions
	collectingSince moment                  // since when it has been gathering other nodes' values in memory, or 0

	sentPayloadAt, gotPayloadAt moment
}

// attempt describes the request in a client's message.
type attempt struct {
	seq     uint32
	part    partID
	beganAt moment
	isRead  bool
}

// flight is a message that has been sent to a node. The zero value is none.
type flight struct {
	id         uint32
	sentAt     moment // of the original, if it is a duplicate; 0 once it has ended
	term       consensus.Term
	request    attempt // if it is from a client
	from       consensus.NodeID
	payload    spec.PayloadKind
	hasPayload bool
}

// flights is the set of messages in flight.
type flights struct {
	list  []flight // ascending by ID
	ended int      // how many of them are no longer in flight
}

// find returns a message, or nil. The search is written out because it runs for each message of a run.
func (f *flights) find(id uint32) *flight {
	low, high := 0, len(f.list)
	for low < high {
		if middle := (low + high) / 2; f.list[middle].id < id {
			low = middle + 1
		} else {
			high = middle
		}
	}
	if low == len(f.list) || f.list[low].id != id {
		return nil
	}
	return &f.list[low]
}

// take removes a message and returns it.
func (f *flights) take(id uint32) (taken flight) {
	if found := f.find(id); found != nil {
		taken, found.sentAt = *found, 0
		if f.ended++; f.ended > 4+len(f.list)/2 {
			f.list = slices.DeleteFunc(f.list, func(m flight) bool { return m.sentAt == 0 })
			f.ended = 0
		}
	}
	return taken
}

// observeMessage handles a Send, Duplicate, Deliver or Loss.
func (a *Account) observeMessage(e *trace.Event) {
	switch n := a.node(e.Node); {
	case e.Kind == trace.Send:
		a.send(e)
	case e.Kind == trace.Duplicate:
		if original := a.flights.find(e.OriginalID()); original != nil {
			duplicate := *original
			duplicate.id = e.ID
			a.flights.list = append(a.flights.list, duplicate)
		}
	case e.Kind == trace.Loss:
		a.forget(a.flights.take(e.ID))
	case n != nil:
		if n.input = a.flights.take(e.ID); n.input.hasPayload {
			n.gotPayloadAt = a.now
		}
		if a.protocol.Leadership == spec.LeaderNone && n.input.from.IsClient() {
			a.takeRequest(e.Node, n)
		}
	}
}

// takeRequest records that a node works on its input. Without a leader, it goes on even if its client turns elsewhere.
func (a *Account) takeRequest(id consensus.NodeID, n *holder) {
	client, r := n.input.from, n.input.request
	switch {
	case !a.protocol.LacksSessions:
		w := a.write(a.find(client, r.seq))
		w.proposers.Add(id)
		w.requestedAt = a.now
	case r.seq >= n.requests.get(uint32(client)).seq:
		*n.requests.writable(a.vectorOwner, uint32(client)) = r
		a.changes |= hidingPlaceGone
	}
}

// finishRequest is the reverse of takeRequest, for an Apply.
func (a *Account) finishRequest(n *holder, e *trace.Event) {
	a.write(a.find(e.Peer, e.Seq())).proposers.Remove(e.Node)
	if e.Seq() != 0 && n.requests.get(uint32(e.Peer)).seq == e.Seq() {
		*n.requests.writable(a.vectorOwner, uint32(e.Peer)) = attempt{}
		a.changes |= hidingPlaceGone
	}
}

// mayWriteBack reports whether a node has an unfinished read that may have found a write. One that has timed out can resume.
func (n *holder) mayWriteBack(w *clientWrite) (may bool) {
	n.requests.each(func(_ uint32, r attempt) { may = may || r.isRead && r.part == w.part && r.beganAt <= w.droppedAt })
	return may
}

func (a *Account) send(e *trace.Event) {
	f := flight{id: e.ID, sentAt: a.now, term: e.Term, from: e.Node, hasPayload: e.Flags&consensus.FlagPayload != 0}
	for i := range a.protocol.Messages {
		if m := &a.protocol.Messages[i]; m.Kind == e.MessageKind() {
			f.payload = m.Payload
			f.hasPayload = f.hasPayload || m.Payload != 0 && m.Payload != spec.PayloadEntries && m.Payload != spec.PayloadVote
			break
		}
	}
	f.hasPayload = f.hasPayload || a.protocol.Store == spec.StoreBlocks // Gossip carries blocks without saying so.
	switch n := a.node(e.Node); {
	case a.node(e.Peer) == nil:
		return
	case e.Node.IsClient():
		f.request = a.writer(e.Node).last
	case n == nil:
	case f.hasPayload:
		n.sentPayloadAt = a.now
	case e.Flags&consensus.FlagReply != 0 || e.Peer == n.follows || !a.protocol.HasDuty(e.Peer, spec.Stores):
		return // It is not part of a stream of entries.
	}
	a.flights.list = append(a.flights.list, f)
}

// forget records that a message can have no further effect.
func (a *Account) forget(f flight) {
	if f.sentAt != 0 && (f.sentAt <= a.hiddenUntil || a.protocol.Store != spec.StoreLog) {
		a.changes |= hidingPlaceGone
	}
}

// observeDisk handles a Write, Sync, Crash or WriteLost.
func (a *Account) observeDisk(n *holder, e *trace.Event) {
	switch e.Kind {
	case trace.Write:
		n.pendingWrites++
		n.isWriting = true
	case trace.Sync:
		if n.pendingWrites--; n.pendingWrites == 0 && n.diskLags && !n.isStarting {
			n.diskLags = false
			a.changes |= hidingPlaceGone
		}
	case trace.Crash:
		n.pendingWrites = 0
		n.wasCutShort = n.wasCutShort || n.isWriting
		n.crashedAt, n.collectingSince, n.requests = a.now, 0, vector[uint32, attempt]{}
		a.changes |= hidingPlaceGone
	case trace.WriteLost:
		if e.TornBytes() == 0 && !n.isStarting {
			n.input, n.wasCutShort = flight{}, false
			a.changes |= hidingPlaceGone
		}
	}
}

// revealStep records that the trace has shown all effects of a node's step. Those of a start show what was on its disk.
func (a *Account) revealStep(n *holder) {
	a.forget(n.input)
	if n.input.hasPayload {
		n.collectingSince = min(n.collectingSince, n.input.sentAt) // A wiped node can mistake an old reply for a new one.
	}
	n.input, n.isWriting = flight{}, false
	if n.isStarting {
		n.isStarting, n.wasCutShort, n.diskLags = false, false, false
		a.changes |= hidingPlaceGone
	}
}

// setCollecting records whether a node gathers replies. Votes for the leader of a log carry no values.
func (a *Account) setCollecting(n *holder, isCollecting bool) {
	switch {
	case a.protocol.Store == spec.StoreLog:
	case isCollecting && n.collectingSince == 0:
		n.collectingSince = a.now
	case !isCollecting && n.collectingSince != 0:
		n.collectingSince = 0
		a.changes |= hidingPlaceGone
	}
}

// mayBeHidden reports whether a write that no node has could come back. A trace omits the contents of messages, of disk
// writes and of a proposer's memory, so this errs toward true until those are gone.
func (a *Account) mayBeHidden(w *clientWrite) bool {
	for i := range a.nodes {
		n := &a.nodes[i]
		hadIt := w.formerHolders.Has(consensus.NodeID(i + 1))
		// A node keeps every proposed block, but notes only the one that it supports.
		remembers := a.protocol.Store == spec.StoreBlocks || n.collectingSince != 0 && n.collectingSince <= w.droppedAt || n.mayWriteBack(w)
		mayHaveHeard := n.gotPayloadAt > w.beganAt
		mayPropose := w.proposers.Has(consensus.NodeID(i+1)) && n.crashedAt < w.requestedAt
		if remembers && mayHaveHeard || mayPropose || hadIt && (n.wasCutShort || n.diskLags) || a.mayBring(n.input, w) {
			return true
		}
	}
	return slices.ContainsFunc(a.flights.list, func(f flight) bool { return a.mayBring(f, w) })
}

// mayBring reports whether a message could make its receiver store a write. It need not contain the write: on an ordered
// connection, it can fill the gap before a message that does.
func (a *Account) mayBring(f flight, w *clientWrite) bool {
	switch {
	case f.sentAt == 0:
		return false
	case f.from.IsClient():
		return f.from == w.client && f.request.seq == w.seq
	case a.protocol.Store == spec.StoreBlocks:
		return f.hasPayload && w.beganAt <= f.sentAt
	case a.protocol.TermFormat == spec.TermTimestamp:
		return f.hasPayload && f.term == w.timestamp
	case f.payload == spec.PayloadRequest:
		return w.beganAt <= f.sentAt && f.sentAt <= w.droppedAt
	}
	return f.sentAt <= w.droppedAt && w.formerHolders.Has(f.from) && a.node(f.from).sentPayloadAt > w.beganAt
}
