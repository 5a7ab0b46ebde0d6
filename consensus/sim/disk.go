package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// write is a write that is not durable yet. Its bytes are in node.unsynced.
type write struct {
	at      consensus.Time // when it is durable
	key     uint32         // the seq of its key in the queue
	bytes   int            // its size
	replace bool           // it replaces the whole disk, completely or not at all
	confirm bool           // the node gets an input when it is durable
}

// startWrite starts the write of the node's last step. It returns true if the node has to wait for it.
// Writes become durable in the order in which they started.
func (w *World) startWrite(n *node, fx *consensus.Effects) bool {
	at := w.now + consensus.Duration(w.dialSets[n.dialSet].dials[scenario.DiskTime])
	if k := len(n.writes); k > 0 {
		at = max(at, n.writes[k-1].at)
	}
	e := w.events.add(w.now, trace.Write)
	e.Node, e.A = n.id, uint32(len(fx.Write))
	e.B, e.C = trace.Halves(int64(at))
	w.observe(e)
	if at == w.now && len(n.writes) == 0 {
		w.store(n, fx.Write, fx.Replace, fx.Confirm)
		return false
	}
	n.writing = !fx.Loose || len(n.writes) >= WritesMax
	if n.writing {
		n.effectsSize = sizeOf(fx)
		w.heldBytes += n.effectsSize
	}
	w.heldBytes += len(fx.Write)
	n.unsynced = append(n.unsynced, fx.Write...)
	n.writes = append(n.writes, write{
		at: at, key: w.queue.push(at, refDisk|uint32(n.id)), bytes: len(fx.Write),
		replace: fx.Replace, confirm: fx.Confirm,
	})
	return n.writing
}

// store makes bytes durable. The fields of write explain replace and confirm.
func (w *World) store(n *node, b []byte, replace, confirm bool) {
	if confirm {
		n.inbox = append(n.inbox, item{ref: itemDurable})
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
	w.store(n, n.unsynced[:first.bytes], first.replace, first.confirm)
	w.heldBytes -= first.bytes
	n.unsynced = slices.Delete(n.unsynced, 0, first.bytes)
	n.writes = slices.Delete(n.writes, 0, 1)
	if len(n.writes) == 0 {
		n.unsynced = resetBuffer(n.unsynced)
	}
	w.release(n)
}

// release lets a node continue, unless it is paused. If the node has waited for a write that is durable now, release
// applies the effects of that step.
func (w *World) release(n *node) {
	if n.writing && len(n.writes) == 0 && n.wakeKey == 0 {
		n.writing = false
		w.heldBytes -= n.effectsSize
		w.applyEffects(n, &n.effects)
	}
	w.makeReady(n)
}

// loseWrites ends all unfinished writes when the node crashes. A part of the appended bytes may
// survive. A write that replaces the disk is atomic.
func (w *World) loseWrites(n *node) {
	if n.writing {
		w.heldBytes -= n.effectsSize
		n.effects.Reset()
		n.writing = false
	}
	if len(n.writes) == 0 {
		return
	}
	tail := int64(0) // the appended bytes before the first write that replaces the disk
	for _, x := range n.writes {
		if x.replace {
			break
		}
		tail += int64(x.bytes)
	}
	kept := int64(0)
	draw := consensus.Mix(w.seeds.disk ^ uint64(n.id)<<32 ^ uint64(n.crashes))
	if tail > 1 && chance(drawFor(draw, drawLoss), w.dialSets[n.dialSet].dials[scenario.TornTail]) {
		kept = 1 + below(drawFor(draw, drawSize), tail-1)
	}
	n.disk.append(n.unsynced[:kept])
	w.heldBytes += diskFactor*int(kept) - len(n.unsynced)
	w.emit(trace.Event{Kind: trace.WriteLost, Node: n.id, A: uint32(len(n.unsynced)), B: uint32(kept)})
	n.unsynced, n.writes = resetBuffer(n.unsynced), n.writes[:0]
}
