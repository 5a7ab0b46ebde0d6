package sim

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// never is the time of something that will not happen.
const never consensus.Time = -1

// Step does the next step, whenever that is, with the World's Host. It returns false if there is
// none: the run is idle or full.
func (w *World) Step() bool {
	if w.StepUntil(scenario.RunMax) {
		return true
	}
	if !w.Idle() {
		w.advanceTime(scenario.RunMax) // all other events are after the largest time of a run
	}
	return false
}

// StepUntil is like Step, but does nothing that happens after time until.
func (w *World) StepUntil(until consensus.Time) bool {
	if !w.advance(until) {
		return false
	}
	if w.busy {
		fx := &w.node(w.work.Node).effects
		w.host.Step(&w.work, fx)
		w.finishWork(fx)
	}
	return true
}

// RunUntil does everything up to and including time until. It stops earlier if the run is full,
// or after maxEvents more events (0: no limit); the last step is always complete. It returns true
// if it has reached until, which is then Now.
func (w *World) RunUntil(until consensus.Time, maxEvents int) bool {
	bound := w.events.len() + maxEvents
	for maxEvents <= 0 || w.events.len() < bound {
		if !w.StepUntil(until) {
			return w.advanceTime(until)
		}
	}
	return false
}

// advanceTime sets the time to until, after everything before that time has happened.
func (w *World) advanceTime(until consensus.Time) bool {
	if w.Full() || w.busy {
		return false
	}
	w.now = max(w.now, min(until, scenario.RunMax))
	return w.now >= until
}

// Next runs on, at most to time until, up to the first input for an engine, and returns that
// input. It returns false if there is none, or if Complete was not called for the last one. The
// Work belongs to the World and is valid until Complete.
func (w *World) Next(until consensus.Time) (work *Work, more bool) {
	for more = true; more && work == nil; {
		work, more = w.NextStep(until)
	}
	return work, more
}

// NextStep is like Next, but does one step only. The Work is nil if that step needs no engine. Millions of such steps
// can follow one another, for example while all nodes are down.
func (w *World) NextStep(until consensus.Time) (work *Work, more bool) {
	switch {
	case !w.advance(until):
		w.advanceTime(until)
		return nil, false
	case w.busy:
		return &w.work, true
	}
	return nil, true
}

// Complete takes the effects of the work that Next returned. It returns an error, a sentence, for
// effects that no engine may have, such as a message to a node that does not exist, an unknown timer or too many
// bytes. Then nothing has changed, and Complete must be called again.
func (w *World) Complete(k *Work, fx *consensus.Effects) error {
	if !w.busy || k != &w.work {
		panic("sim: Complete without the work of Next")
	}
	if err := w.checkEffects(k.Node, fx); err != nil {
		return err
	}
	own := &w.node(k.Node).effects
	if fx != own {
		copyEffects(own, fx)
	}
	w.finishWork(own)
	return nil
}

// advance does the next step up to time until, except for the part of the engine: if the step
// needs one, it sets work and busy. It returns false if there is no step.
func (w *World) advance(until consensus.Time) bool {
	if w.busy || w.Full() {
		return false
	}
	until = min(until, scenario.RunMax-1)
	if len(w.ready) > 0 && w.now <= until {
		w.takeReady()
		return true
	}
	k, more := w.nextKey()
	if w.done < len(w.plan) {
		if a := &w.plan[w.done]; !more || a.At < k.at {
			if a.At > until {
				return false
			}
			w.now = max(w.now, a.At)
			w.done++
			w.doAction(uint32(w.done))
			return true
		}
	}
	if !more || k.at > until {
		return false
	}
	w.queue.pop()
	w.now = k.at
	w.handleKey(k)
	return true
}

// handleKey does what a key of the queue stands for.
func (w *World) handleKey(k key) {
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
		w.resumeNode(w.node(k.node()), 0)
	case refProcessor:
		n := w.node(k.node())
		n.processorKey = 0
		w.makeReady(n)
	}
}

// nextKey returns the first valid key of the queue, and removes the void keys before it. If a timer or the wait of a
// client was extended, its key is too early, and nextKey pushes it again with the new time.
func (w *World) nextKey() (key, bool) {
	for len(w.queue.keys) > 0 {
		k := w.queue.keys[0]
		switch k.kind() {
		case refMessage:
			if w.flights[k.index()].key == k.seq() {
				return k, true
			}
		case refTimer:
			id, timerID := k.timer()
			t := &w.node(id).timers[timerID]
			switch {
			case t.key != k.seq():
			case t.at == never || t.pending:
				t.queued = never
			case t.at == k.at:
				return k, true
			default:
				w.queue.pop()
				t.key, t.queued = w.queue.push(t.at, k.ref()), t.at
				continue
			}
		case refDisk:
			if n := w.node(k.node()); len(n.writes) > 0 && n.writes[0].key == k.seq() {
				return k, true
			}
		case refClient:
			c := &w.clients[k.index()]
			switch {
			case c.key != k.seq():
			case c.wake == never:
				c.queued = never
			case c.wake == k.at:
				return k, true
			default:
				w.queue.pop()
				c.key, c.queued = w.queue.push(c.wake, k.ref()), c.wake
				continue
			}
		case refLoad:
			if w.load.key == k.seq() {
				return k, true
			}
		case refProcessor:
			if w.node(k.node()).processorKey == k.seq() {
				return k, true
			}
		case refWake:
			if w.node(k.node()).wakeKey == k.seq() {
				return k, true
			}
		}
		w.queue.pop()
	}
	return key{}, false
}

// beginWork prepares work for a node. The caller fills in the fields of the input that belong to its
// kind. Nothing else happens before that work is done.
func (w *World) beginWork(n *node, kind consensus.InputKind, slot, cause uint32) *consensus.Input {
	k := &w.work
	k.Node, k.At, k.slot, k.cause = n.id, w.now, slot, cause
	k.Input.Kind, k.Input.Now = kind, n.clock.read(w.now)
	w.busy = true
	return &k.Input
}

// finishWork takes the effects of the current work. fx must be the field effects of its node.
func (w *World) finishWork(fx *consensus.Effects) {
	w.busy = false
	k := &w.work
	n := w.node(k.Node)
	w.countCache(n)
	if fx.Failure.Kind == consensus.Halted {
		w.halted = cmp.Or(fx.Failure.Text, "an engine has stopped the run")
		fx.Reset()
		return
	}
	switch k.Input.Kind {
	case consensus.InputStart:
		used := uint8(0)
		if n.disk.size > 0 {
			used = 1
		}
		w.emit(trace.Event{Kind: trace.Boot, Node: n.id, ID: k.cause, Sub: used, A: uint32(n.disk.size)})
	case consensus.InputTimer:
		w.emit(trace.Event{Kind: trace.TimerFire, Node: n.id, ID: k.cause, Sub: uint8(k.Input.Timer)})
	case consensus.InputMessage, consensus.InputRequest:
		w.addDeliverEvent(k.slot)
		w.freeFlight(k.slot)
	}
	if fx.Failure.Kind == consensus.Trapped {
		w.held += consensus.FailureTextMax // The real length of the text differs between programs.
		w.stopNode(n, trace.Event{Kind: trace.Crash, Node: n.id, Sub: trace.CrashTrapped, D: w.texts.add([]byte(fx.Failure.Text))})
		fx.Reset()
		return
	}
	if fx.Failure.Kind == consensus.Absent {
		w.crash(n, 0)
		fx.Reset()
		return
	}
	if (len(fx.Write) > 0 || fx.Replace) && w.startWrite(n, fx) {
		return // finishWrite applies the effects
	}
	w.applyEffects(n, fx)
	w.makeReady(n)
}
