package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// pendingWrite is a write that is not durable yet. Its bytes are in node.unsynced.
type pendingWrite struct {
	durableAt         consensus.Time
	keySeq            uint32 // identifies its key in World.queue
	size              int    // in bytes
	replacesDisk      bool   // it atomically replaces the contents of the disk
	needsConfirmation bool   // the node gets an input when it is durable
}

// startWrite starts the write of the node's last step. It reports whether the node has to wait for it.
// Writes become durable in the order in which they started.
func (w *World) startWrite(n *node, fx *consensus.Effects) (mustWait bool) {
	durableAt := w.now + consensus.Duration(w.parameterSets[n.parameterSetIndex].parameters[scenario.DiskTime])
	if k := len(n.writes); k > 0 {
		durableAt = max(durableAt, n.writes[k-1].durableAt)
	}
	e := w.events.add(w.now, trace.Write)
	e.Node, e.A = n.id, uint32(len(fx.Write))
	e.B, e.C = trace.Halves(int64(durableAt))
	w.observe(e)
	if durableAt == w.now && len(n.writes) == 0 {
		w.makeDurable(n, fx.Write, fx.Replace, fx.Confirm)
		return false
	}
	mustWait = !fx.AsyncWrite || len(n.writes) >= WritesMax
	w.heldBytes += len(fx.Write)
	n.unsynced = append(n.unsynced, fx.Write...)
	n.writes = append(n.writes, pendingWrite{
		durableAt: durableAt, keySeq: w.queue.push(durableAt, refDisk|uint32(n.id)), size: len(fx.Write),
		replacesDisk: fx.Replace, needsConfirmation: fx.Confirm,
	})
	return mustWait
}

// makeDurable appends bytes to a node's disk. With replace, they replace its contents. With confirm, the node gets an
// input that reports the write.
func (w *World) makeDurable(n *node, b []byte, replace, confirm bool) {
	if confirm {
		n.inbox = append(n.inbox, inboxItem{ref: itemDurable})
	}
	if replace {
		w.heldBytes -= diskFactor * n.disk.size
		n.disk = storage{} // clones still use the old one
	}
	n.disk.append(b)
	w.heldBytes += diskFactor * len(b)
	e := w.events.add(w.now, trace.Sync)
	e.Node, e.A = n.id, uint32(len(b))
	w.observe(e)
}

// finishWrite makes the first unfinished write durable and releases the effects that waited for it.
func (w *World) finishWrite(n *node) {
	first := n.writes[0]
	w.makeDurable(n, n.unsynced[:first.size], first.replacesDisk, first.needsConfirmation)
	w.heldBytes -= first.size
	n.unsynced = slices.Delete(n.unsynced, 0, first.size)
	n.writes = slices.Delete(n.writes, 0, 1)
	if cap(n.unsynced) > max(2*len(n.unsynced), chunkBytesMax) { // Free the spare capacity, which HeldBytes does not count.
		n.unsynced = append([]byte(nil), n.unsynced...)
	}
	w.unblockNode(n)
}

// unblockNode lets a node continue, unless it is paused. If the node has waited for a write that is durable now,
// it applies the effects of that step.
func (w *World) unblockNode(n *node) {
	if n.awaitsDisk && len(n.writes) == 0 && !n.isPaused() {
		n.awaitsDisk = false
		w.heldBytes -= n.effectsSize
		w.applyEffects(n, &n.effects)
	}
	w.makeReady(n)
}

// showSurvivingStep is called just before a crash. The step that waits for the disk can survive it, and the checks must
// know what the node may find on its disk. The step's messages, replies and timers are lost in any case.
func (w *World) showSurvivingStep(n *node) {
	if !n.awaitsDisk {
		return
	}

	switch fx := &n.effects; {
	case len(n.writes) == 0: // The write has become durable during a pause.
		fx.Notes = slices.DeleteFunc(fx.Notes, w.isExplanation) // They would say that the node sends or responds.
		w.showStep(n, fx)
		w.endStep(n)
	case w.drawTornTail(n) > 0: // The next start shows which entries have survived.
		w.showSelfProposed(n, fx.SelfProposed)
	}
}

// isExplanation reports whether a note only explains a step. The other notes record a variable, a signed statement or a
// decision.
func (w *World) isExplanation(note consensus.Note) bool {
	statement, _ := w.protocol.Rule(w.protocol.Byzantine.StatementRule)
	decision, _ := w.protocol.Rule(w.protocol.Byzantine.DecisionRule)
	return note.Kind == consensus.NoteRule && note.Rule != statement && note.Rule != decision
}

// loseWrites ends all unfinished writes when the node crashes. A part of the appended bytes may
// survive. A write that replaces the disk is atomic.
func (w *World) loseWrites(n *node) {
	if n.awaitsDisk {
		w.heldBytes -= n.effectsSize
		n.effects.Reset()
		n.awaitsDisk = false
	}
	if len(n.writes) == 0 {
		return
	}
	survivingBytes := w.drawTornTail(n)
	n.disk.append(n.unsynced[:survivingBytes])
	w.heldBytes += diskFactor*int(survivingBytes) - len(n.unsynced)
	w.emit(trace.Event{Kind: trace.WriteLost, Node: n.id, A: uint32(len(n.unsynced)), B: uint32(survivingBytes)})
	n.unsynced, n.writes = resetBuffer(n.unsynced), n.writes[:0]
}

// drawTornTail returns how many of a node's unsynced bytes survive its crash.
func (w *World) drawTornTail(n *node) int64 {
	tailBytes := int64(0) // the appended bytes before the first write that replaces the disk
	for _, pending := range n.writes {
		if pending.replacesDisk {
			break
		}
		tailBytes += int64(pending.size)
	}
	draw := consensus.Mix(w.seeds.disk ^ uint64(n.id)<<32 ^ uint64(n.crashCount))
	if tailBytes > 1 && hitsChance(drawFor(draw, purposeLoss), w.parameterSets[n.parameterSetIndex].parameters[scenario.TornTail]) {
		return 1 + scaleBelow(drawFor(draw, purposeTailSize), tailBytes-1)
	}
	return 0
}
