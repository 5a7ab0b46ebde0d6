package linearizability

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// disk holds the writes that a node stores, whether it is up or down.
type disk struct {
	writes    []*op // by log index, or by part.number for registers; nil for anything but a client's write
	compacted int   // writes[:compacted] are in a snapshot
	hints     []*op // once for each replica that is to get the write
}

// formerDisksMax bounds Checker.formerDisks.
const formerDisksMax = 32

// store applies an event that changes a disk.
func (c *Checker) store(e Event) {
	at := int(e.LogIndex)
	if e.LogIndex > min(c.lastLogIndex+trace.GapMax, trace.LogMax) {
		return
	}

	for len(c.disks) <= int(e.Node) {
		c.disks = append(c.disks, disk{})
	}
	c.lastLogIndex = max(c.lastLogIndex, e.LogIndex)

	d, w := &c.disks[e.Node], c.writes[requestID{e.Client, e.Seq}]
	switch e.Kind {
	case StoreEntry:
		d.put(at, w, c.now)
	case StoreValue, IgnoreValue:
		if w == nil {
			return
		}
		w.isForRegister = true
		if e.Kind == StoreValue {
			d.put(w.part.number, w, c.now)
		}
	case StoreHint:
		d.hints = append(d.hints, w)
		w.addCopies(1, c.now)
	case RemoveHint:
		if i := slices.Index(d.hints, w); i >= 0 {
			d.hints = slices.Delete(d.hints, i, i+1)
			w.addCopies(-1, c.now)
		}
	case ResetHints:
		d.removeHints(c.now)
	case Truncate:
		d.removeHints(c.now) // A disk with hints has no log, so it is being erased.

		// A response may depend on a write whose last copy is about to go, so fitsSomeLog needs the log as it was.
		if slices.ContainsFunc(d.writes[min(at, len(d.writes)):], func(w *op) bool { return w != nil && w.copies == 1 }) {
			c.formerDisks = append(c.formerDisks[max(len(c.formerDisks)+1-formerDisksMax, 0):], disk{writes: slices.Clone(d.writes)})
		}
		for i := at; i < len(d.writes); i++ {
			d.put(i, nil, c.now)
		}
		d.writes = d.writes[:min(at, len(d.writes))]
		d.compacted = min(at, d.compacted)
	case Compact: // The trace does not list the entries of a received snapshot, but another node has compacted them before.
		for ; d.compacted <= at; d.compacted++ {
			if i := d.compacted; i < len(d.writes) && d.writes[i] != nil {
				c.snapshotWrites[consensus.Index(i)] = d.writes[i]
			} else {
				d.put(i, c.snapshotWrites[consensus.Index(i)], c.now)
			}
		}
	}
}

// put replaces the write at position i.
func (d *disk) put(i int, w *op, now int) {
	for len(d.writes) <= i {
		d.writes = append(d.writes, nil)
	}
	w.addCopies(1, now)
	d.writes[i].addCopies(-1, now)
	d.writes[i] = w
}

func (d *disk) removeHints(now int) {
	for _, w := range d.hints {
		w.addCopies(-1, now)
	}
	d.hints = nil
}

// addCopies changes how often nodes store the write, which may be nil.
func (o *op) addCopies(change, now int) {
	if o == nil {
		return
	}
	if o.copies == 0 || o.copies+change == 0 {
		o.storedSpans = append(o.storedSpans, now)
	}
	o.copies += change
}

// isStored reports whether some node had the write at a moment.
func (o *op) isStored(at int) bool {
	changes, _ := slices.BinarySearch(o.storedSpans, at)
	return changes%2 == 1
}

// isGone reports whether the write was on no node at a moment. That is false if the history does not show where it went.
func (o *op) isGone(at int) bool {
	return !o.isStored(at) && (o.isForRegister || len(o.storedSpans) > 0 && o.storedSpans[0] < at)
}
