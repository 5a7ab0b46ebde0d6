package sim

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// never is the time of something that will not happen.
const never consensus.Time = -1

const (
	noAction = 0 // the cause of an input or event that no action has caused
	noSlot   = 0 // the flight slot of an input that is not a message
)

// Step runs the next step, and lets the Host run the engine. It returns false if the run is idle or full.
func (w *World) Step() bool {
	if w.StepUntil(w.timeLimit) {
		return true
	}
	if !w.Idle() {
		w.advanceTime(w.timeLimit) // all other events are after the largest time of a run
	}
	return false
}

// StepUntil is like Step, but does nothing that happens after time until.
func (w *World) StepUntil(until consensus.Time) bool {
	if !w.beginStep(until) {
		return false
	}
	if w.workInProgress {
		fx := &w.node(w.currentWork.Node).effects
		w.host.Step(&w.currentWork, fx)
		w.finishWork(fx)
	}
	return true
}

// RunUntil does everything up to and including time until. It stops earlier if the run is full,
// or after maxEvents more events (0: no limit); the last step is always complete. It returns true
// if it has reached until, which is then Now.
func (w *World) RunUntil(until consensus.Time, maxEvents int) bool {
	eventLimit := w.events.len() + maxEvents
	for maxEvents <= 0 || w.events.len() < eventLimit {
		if !w.StepUntil(until) {
			return w.advanceTime(until)
		}
	}
	return false
}

// advanceTime sets the time to until, after everything before that time has happened. It reports whether the time
// has reached until.
func (w *World) advanceTime(until consensus.Time) bool {
	if w.LimitReached() || w.workInProgress {
		return false
	}
	w.now = max(w.now, min(until, w.timeLimit))
	return w.now >= until
}

// NextWork runs steps until an engine needs an input, and returns that input. It does not run past
// time until. It returns false if there is no input, or if Complete was not called for the last one.
// The Work belongs to the World and is valid until Complete.
func (w *World) NextWork(until consensus.Time) (work *Work, more bool) {
	for more = true; more && work == nil; {
		work, more = w.StepOnce(until)
	}
	return work, more
}

// StepOnce is like NextWork, but does one step only. The Work is nil if that step needs no engine. Millions of such steps
// can follow one another, for example while all nodes are down.
func (w *World) StepOnce(until consensus.Time) (work *Work, more bool) {
	switch {
	case !w.beginStep(until):
		w.advanceTime(until)
		return nil, false
	case w.workInProgress:
		return &w.currentWork, true
	}
	return nil, true
}

// Complete applies the effects of the work that NextWork returned. It returns an error if the
// effects are invalid, such as a message to a node that does not exist, an unknown timer or too many
// bytes. Then nothing has changed, and Complete must be called again.
func (w *World) Complete(work *Work, fx *consensus.Effects) error {
	if !w.workInProgress || work != &w.currentWork {
		panic("sim: Complete without the work of NextWork")
	}
	if err := w.checkEffects(work.Node, fx); err != nil {
		return err
	}
	nodeEffects := &w.node(work.Node).effects
	if fx != nodeEffects {
		nodeEffects.CopyFrom(fx)
	}
	w.finishWork(nodeEffects)
	return nil
}

// beginStep does the next step up to time until, but does not run an engine. If the step needs one,
// it calls beginWork, and the caller runs the engine. It returns false if there is no step.
func (w *World) beginStep(until consensus.Time) bool {
	if w.workInProgress || w.LimitReached() {
		return false
	}
	until = min(until, w.timeLimit-1)
	if len(w.readyNodes) > 0 && w.now <= until {
		w.takeReadyInput()
		return true
	}
	k, more := w.nextKey()
	if w.actionsDone < len(w.actions) {
		if a := &w.actions[w.actionsDone]; !more || a.At < k.at {
			if a.At > until {
				return false
			}
			w.now = max(w.now, a.At)
			w.actionsDone++
			w.doAction(uint32(w.actionsDone))
			return true
		}
	}
	if !more || k.at > until {
		return false
	}
	w.queue.pop()
	w.now = k.at
	w.dispatchKey(k)
	return true
}

// dispatchKey handles a key of the queue that is due.
func (w *World) dispatchKey(k key) {
	switch k.kind() {
	case refMessage:
		w.handleFlightKey(k.index())
	case refTimer:
		id, timerID := k.timer()
		w.handleTimerKey(w.node(id), timerID)
	case refDisk:
		w.finishWrite(w.node(k.node()))
	case refClient:
		w.endClientWait(&w.clients[k.index()])
	case refLoad:
		w.handleLoadKey()
	case refWake:
		w.resumeNode(w.node(k.node()), noAction)
	case refStopLimit:
		w.killNode(w.node(k.node()), noAction)
	case refProcessor:
		n := w.node(k.node())
		n.processorKeySeq = 0
		w.makeReady(n)
	}
}

// nextKey returns the first valid key of the queue, and removes the stale keys before it. If a timer or the wait of a
// client was extended, its key is too early, and nextKey pushes it again with the new time.
func (w *World) nextKey() (key, bool) {
	for len(w.queue.keys) > 0 {
		k := w.queue.keys[0]
		isValid := false
		switch k.kind() {
		case refMessage:
			isValid = w.flights[k.index()].keySeq == k.seq()
		case refTimer:
			id, timerID := k.timer()
			t := &w.node(id).timers[timerID]
			switch {
			case t.keySeq != k.seq(): // stale: a newer key has replaced it
			case t.expiresAt == never || t.inInbox || w.manual:
				t.keyTime = never
			case t.expiresAt == k.at:
				isValid = true
			default:
				w.queue.pop()
				t.keySeq = w.queue.push(t.expiresAt, k.ref())
				t.keyTime = t.expiresAt
				continue
			}
		case refDisk:
			n := w.node(k.node())
			isValid = len(n.writes) > 0 && n.writes[0].keySeq == k.seq()
		case refClient:
			c := &w.clients[k.index()]
			switch {
			case c.keySeq != k.seq(): // stale, as above
			case c.waitEnd == never || w.manual && !c.paused:
				c.keyTime = never
			case c.waitEnd == k.at:
				isValid = true
			default:
				w.queue.pop()
				c.keySeq = w.queue.push(c.waitEnd, k.ref())
				c.keyTime = c.waitEnd
				continue
			}
		case refLoad:
			isValid = w.load.keySeq == k.seq()
		case refProcessor:
			isValid = w.node(k.node()).processorKeySeq == k.seq()
		case refStopLimit:
			isValid = w.node(k.node()).shutdown.keySeq == k.seq() && !w.manual
		case refWake:
			isValid = w.node(k.node()).wakeKeySeq == k.seq()
		}

		if isValid {
			return k, true
		}
		w.queue.pop()
	}
	return key{}, false
}

// beginWork prepares work for a node. The caller fills in the fields of the input that belong to its
// kind. slot is the flight slot of a message, or noSlot. cause is the number of the action that caused the
// input, or noAction. Nothing else happens before that work is done.
func (w *World) beginWork(n *node, kind consensus.InputKind, slot, cause uint32) *consensus.Input {
	work := &w.currentWork
	work.Node, work.At, work.flightSlot, work.cause = n.id, w.now, slot, cause
	work.Input.Kind, work.Input.Now = kind, n.clock.read(w.now)
	w.workInProgress = true
	return &work.Input
}

// finishWork applies the effects of the current work. fx must point to node.effects.
func (w *World) finishWork(fx *consensus.Effects) {
	w.workInProgress = false
	work := &w.currentWork
	n := w.node(work.Node)
	w.recountCachedBytes(n)
	if fx.Failure.Kind == consensus.Halted {
		w.haltReason = cmp.Or(fx.Failure.Text, "an engine has stopped the run")
		fx.Reset()
		return
	}
	w.recordInput(n, work)
	if fx.Failure.Kind == consensus.Trapped {
		w.stopTrappedNode(n, fx.Failure.Text)
		fx.Reset()
		return
	}
	if work.Input.Kind == consensus.InputKill {
		n.shutdown.handledKill = true
		fx.Halt()
	}
	mustWait := (len(fx.Write) > 0 || fx.Replace) && w.startWrite(n, fx)
	if mustWait || fx.Halts && len(n.writes) > 0 {
		n.awaitsDisk, n.effectsSize = true, sizeOfEffects(fx)
		w.heldBytes += n.effectsSize
		return // finishWrite applies the effects
	}
	w.applyEffects(n, fx)
	w.makeReady(n)
}

// recordInput adds the event for the input that a node has handled. If that is a message, it also frees its slot.
func (w *World) recordInput(n *node, work *Work) {
	switch work.Input.Kind {
	case consensus.InputStart:
		bootKind := uint8(0)
		if n.disk.size > 0 {
			bootKind = trace.BootFromDisk
		}
		w.emit(trace.Event{Kind: trace.Boot, Node: n.id, ID: work.cause, Sub: bootKind, A: uint32(n.disk.size)})
	case consensus.InputTimer:
		w.emit(trace.Event{Kind: trace.TimerFire, Node: n.id, ID: work.cause, Sub: uint8(work.Input.Timer)})
	case consensus.InputMessage, consensus.InputRequest:
		w.addDeliverEvent(work.flightSlot)
		w.freeFlight(work.flightSlot)
	}
}

// stopTrappedNode crashes a node because of a mistake in its engine.
func (w *World) stopTrappedNode(n *node, reason string) {
	w.heldBytes += consensus.FailureTextMax // Not the real length, which differs between hosts.
	textID := w.texts.add([]byte(reason))
	w.takeDown(n, trace.Event{Kind: trace.Crash, Node: n.id, Sub: trace.CrashTrapped, D: textID})
}
