package sim

import (
	"cmp"
	"errors"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// During manual delivery, messages between nodes are held until an action releases them, and timers and the load are
// suspended. None of them has a valid key in the queue. Time still passes, so disk writes complete, pauses end, and
// clients' messages arrive.

// IsManual reports whether delivery is manual.
func (w *World) IsManual() bool { return w.manual }

// HeldFor returns the receiver of the message with that send number, or None unless it waits to be delivered by hand.
func (w *World) HeldFor(message uint32) consensus.NodeID {
	if slot, ok := w.findFlight(message); ok && w.flights[slot].held {
		return w.flights[slot].to
	}
	return consensus.None
}

// prepareManualAction prepares a Manual, Automatic, DeliverAll or Retry.
func (w *World) prepareManualAction(a *scenario.Action) (performer, error) {
	switch {
	case a.Kind == scenario.Manual && w.manual:
		return nil, errors.New("delivery is already manual")
	case a.Kind == scenario.Manual:
		return w.beginManual, nil
	case !w.manual:
		return nil, errAutomatic
	case a.Kind == scenario.Automatic:
		return w.endManual, nil
	case a.Kind == scenario.DeliverAll:
		return func(uint32) { w.releaseAll() }, nil
	}
	c := &w.clients[a.Node-consensus.ClientFirst]
	if c.waitEnd == never || c.paused {
		return nil, phrase.Errorf("{1} is not waiting for a response", a.Node.String())
	}
	return func(uint32) { w.retryCommand(c) }, nil
}

var errAutomatic = errors.New("delivery is automatic; switch to manual first")

func (w *World) beginManual(cause uint32) {
	w.manual, w.manualSince = true, w.now
	for i := range w.nodes {
		for id := range w.nodes[i].timers {
			if t := &w.nodes[i].timers[id]; !t.inInbox {
				t.wasSuspended = true
			}
		}
	}
	for i := range w.flights {
		if f := &w.flights[i]; f.isUnderWay() {
			w.holdIfManual(f)
		}
	}
	w.restartLoad()
	w.emit(trace.Event{Kind: trace.Manual, ID: cause})
}

// endManual releases all messages, and resumes each timer with the time that it had left.
func (w *World) endManual(cause uint32) {
	w.releaseAll()
	w.emit(trace.Event{Kind: trace.Automatic, ID: cause})
	for i := range w.nodes {
		n := &w.nodes[i]
		if s := &n.shutdown; s.keySeq != 0 {
			w.setStopLimit(n, w.resumedDeadline(s.setAt, s.dueAt))
		}
		for id, t := range n.timers {
			if t.expiresAt != never && !t.inInbox {
				w.setTimer(n, consensus.TimerID(id), w.resumedDeadline(t.setAt, t.expiresAt), t.span)
			}
		}
	}
	for i := range w.clients {
		if c := &w.clients[i]; c.paused {
			c.savedWaitEnd = w.resumedDeadline(c.waitStart, c.savedWaitEnd)
		} else {
			w.setWaitEnd(c, w.resumedDeadline(c.waitStart, c.waitEnd))
		}
	}
	w.manual = false
	w.restartLoad()
}

// resumedDeadline returns when a timer expires if it runs from now on. Manual delivery since setAt postpones it.
func (w *World) resumedDeadline(setAt, expiresAt consensus.Time) consensus.Time {
	if !w.manual || expiresAt == never {
		return expiresAt
	}
	return expiresAt + w.now - max(setAt, w.manualSince)
}

// holdIfManual holds a message between nodes if delivery is manual. Such a message is never lost at random.
func (w *World) holdIfManual(f *flight) {
	if f.held = w.manual && f.from.IsNode() && f.to.IsNode(); f.held {
		f.keySeq, f.lossCause = 0, 0
		f.dueAt = w.now + 2*trace.MoveTime // where a drawing aims; it stops halfway
	}
}

// release sends a held message on to its receiver. It is lost if its link is closed at this moment.
func (w *World) release(slot uint32) {
	f := &w.flights[slot]
	l := w.link(f.from, f.to)
	if cause := w.blockingCause(l, f.from, f.to); cause != 0 {
		w.loseFlight(slot, cause)
		return
	}
	f.held, f.dueAt = false, w.now
	w.delayFlight(slot, trace.MoveTime)
	l.lastOrderedArrival = f.dueAt
}

// releaseAll releases the held messages in the order in which they were sent.
func (w *World) releaseAll() {
	var slots []uint32
	for i := range w.flights {
		if f := &w.flights[i]; f.isUnderWay() && f.held {
			slots = append(slots, uint32(i))
		}
	}
	sorting.Func(slots, func(a, b uint32) int { return cmp.Compare(w.flights[a].id, w.flights[b].id) })
	for _, slot := range slots {
		w.release(slot)
	}
}
