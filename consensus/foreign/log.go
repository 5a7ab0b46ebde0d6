package foreign

import (
	"math"
	"slices"

	"parley/consensus"
)

const (
	// cellsMax is the number of entries that remain when a log is shortened. That happens at twice this length.
	cellsMax = 4096
	// gapMax is the largest number of unknown entries that are drawn. A larger gap is drawn like a snapshot.
	gapMax = 256
	// dataMax is the number of characters that are kept of an entry's data.
	dataMax = 60
)

// cell is an entry of a log. Its term and the hash of its data are 0 if they are unknown.
type cell struct {
	term consensus.Term
	hash uint32
	data string
}

// log is the end of a node's log.
type log struct {
	known    bool   // the trace has said where the log ends, since the node started
	snapshot uint64 // the entries up to here are in a snapshot, or were never seen
	before   uint64 // the index before that of cells[0]
	cells    []cell

	// The first entries that the current record has removed, made unknown, and completed.
	removed, forgotten, changed lowestIndex
}

// lowestIndex keeps the lowest of some indexes. It counts down from math.MaxUint64, so its zero value has no index.
type lowestIndex uint64

func (x *lowestIndex) add(i uint64) { *x = max(*x, lowestIndex(math.MaxUint64-i)) }

// get returns the lowest index, or math.MaxUint64 if none was added.
func (x lowestIndex) get() uint64 { return math.MaxUint64 - uint64(x) }

func (l *log) last() uint64 { return l.before + uint64(len(l.cells)) }

// at returns the entry at an index, or nil if it is not kept.
func (l *log) at(i uint64) *cell {
	if i <= l.before || i > l.last() {
		return nil
	}
	return &l.cells[i-l.before-1]
}

func (l *log) forgetChanges() { l.removed, l.forgotten, l.changed = 0, 0, 0 }

// truncate removes the entries from index i on. i is at least 1.
func (l *log) truncate(i uint64) {
	if i > l.last() {
		return
	}
	l.removed.add(i)
	l.before, l.snapshot = min(l.before, i-1), min(l.snapshot, i-1)
	l.cells = l.cells[:i-1-l.before]
}

// extend adds entries of a term, which may be unknown, up to an index.
func (l *log) extend(to uint64, term consensus.Term) {
	if to-l.last() > gapMax {
		l.before, l.snapshot, l.cells = to-1, to-1, nil
	}
	for l.last() < to {
		l.cells = append(l.cells, cell{term: term})
	}
	if len(l.cells) >= 2*cellsMax {
		l.before += uint64(len(l.cells) - cellsMax)
		l.cells = slices.Clone(l.cells[len(l.cells)-cellsMax:])
	}
}

// forget makes the entries after one index and up to another unknown, because they may have been replaced.
func (l *log) forget(after, upTo uint64) {
	for i := max(after, l.before) + 1; i <= upTo; i++ {
		if c := l.at(i); c.term != 0 {
			*c = cell{}
			l.forgotten.add(i)
		}
	}
}

// updateLog changes a node's log as a record says. leading says that the node was the leader of its term before the record
// too, so that it has only appended entries of that term.
func (b *builder) updateLog(n *node, r *Record, leading bool) {
	l := &n.log
	leading = leading && l.known && n.termKnown
	if r.Snapshot > l.snapshot {
		if r.Snapshot > l.last() {
			l.before, l.cells = r.Snapshot, nil
		} else if n.role != leader { // the snapshot may be from the leader, with other entries
			l.forget(n.commit, r.Snapshot)
		}
		l.snapshot = r.Snapshot
	}
	for _, e := range r.Entries {
		if e.Index > 0 {
			b.put(n, e, leading, false)
		}
	}
	if r.Last != nil {
		if l.truncate(r.Last.Index + 1); r.Last.Index > 0 {
			b.put(n, *r.Last, leading, true)
		}
	}
	if len(r.Entries) > 0 || r.Last != nil {
		l.known, b.has.logs = true, true
	}
}

// put stores an entry in the log of a node. onlyLast says that the record has only the end of the log, so earlier entries
// may have changed unseen.
func (b *builder) put(n *node, e Entry, leading, onlyLast bool) {
	l, c := &n.log, cell{term: consensus.Term(e.Term), data: clip(e.Data, dataMax)}
	b.has.entryTerms, b.has.data = b.has.entryTerms || e.Term != 0, b.has.data || e.Data != ""
	if e.Data != "" {
		c.hash = uint32(consensus.Hash([]byte(e.Data))) | 1
	}
	if old := l.at(e.Index); old != nil && (differ(old.term, c.term) || differ(old.hash, c.hash)) {
		l.truncate(e.Index)
	}
	if !b.has.entryTerms && !leading { // a log of the same length may have other entries
		l.forget(n.commit, l.last())
	}
	if e.Index > l.last() {
		var between consensus.Term
		switch end := valueOf(l.at(l.last())); {
		case leading:
			between = n.term
		case c.term != 0 && end.term == c.term: // terms never fall in a log
			between = c.term
		case onlyLast || e.Index > l.last()+1:
			l.forget(n.commit, l.last())
		}
		l.extend(e.Index, between)
	}
	if old := l.at(e.Index); old != nil && old.learn(c) {
		l.changed.add(e.Index)
	}
	b.copyUnknown(n, e.Index)
}

// differ reports whether two values are known and different.
func differ[T ~uint32](x, y T) bool { return x != y && x != 0 && y != 0 }

// learn copies the known fields from another description of the same entry. It reports whether the cell has changed.
func (c *cell) learn(other cell) bool {
	old := *c
	if other.term != 0 {
		c.term = other.term
	}
	if other.hash != 0 {
		c.hash, c.data = other.hash, other.data
	}
	return *c != old
}

// copyUnknown fills the unknown entries before an index from a node that has the same entry there. By Log Matching they
// are the same.
func (b *builder) copyUnknown(n *node, index uint64) {
	own := valueOf(n.log.at(index))
	for _, other := range b.nodes {
		if other == n || own.term == 0 || valueOf(other.log.at(index)).term != own.term {
			continue
		}
		for i := index - 1; ; i-- {
			c, known := n.log.at(i), other.log.at(i)
			if c == nil || c.term != 0 || known == nil || !c.learn(*known) {
				break
			}
			n.log.changed.add(i)
		}
	}
}
