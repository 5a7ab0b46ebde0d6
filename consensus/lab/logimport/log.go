package logimport

import (
	"math"
	"slices"

	"parley/consensus"
)

const (
	// keptEntryCount is the number of entries that remain in memory when a log has grown to twice this length.
	keptEntryCount = 4096
	// gapEntriesMax is the largest number of unknown entries that are drawn. A larger gap is drawn like a snapshot.
	gapEntriesMax = 256
	// dataCharsMax is the number of characters that are kept of an entry's data.
	dataCharsMax = 60
)

// logEntry is what is known about an entry. Its term and the hash of its data are 0 if they are unknown.
type logEntry struct {
	term consensus.Term
	hash uint32
	data string
}

// logTail is the last part of a node's log.
type logTail struct {
	isEndKnown    bool   // a record since the node's last start has given the end of the log
	snapshotIndex uint64 // the entries up to here are in a snapshot, or were never seen
	offset        uint64 // entries[0] has the index offset+1
	entries       []logEntry

	// The changes that the current record has made. An entry is updated when its term or its data becomes known.
	firstRemoved, firstUnknown, firstUpdated lowestIndex
}

// lowestIndex keeps the lowest index that was added. It stores math.MaxUint64 minus the index, so its zero value is empty.
type lowestIndex uint64

func (x *lowestIndex) add(i uint64) { *x = max(*x, lowestIndex(math.MaxUint64-i)) }

// get returns the lowest index, or math.MaxUint64 if none was added.
func (x lowestIndex) get() uint64 { return math.MaxUint64 - uint64(x) }

func (l *logTail) lastIndex() uint64 { return l.offset + uint64(len(l.entries)) }

// entryAt returns the entry at an index, or nil if it is not kept.
func (l *logTail) entryAt(i uint64) *logEntry {
	if i <= l.offset || i > l.lastIndex() {
		return nil
	}
	return &l.entries[i-l.offset-1]
}

func (l *logTail) resetChanges() { l.firstRemoved, l.firstUnknown, l.firstUpdated = 0, 0, 0 }

// truncate removes the entries from index i on. i is at least 1.
func (l *logTail) truncate(i uint64) {
	if i > l.lastIndex() {
		return
	}
	l.firstRemoved.add(i)
	l.offset, l.snapshotIndex = min(l.offset, i-1), min(l.snapshotIndex, i-1)
	l.entries = l.entries[:i-1-l.offset]
}

// extend adds entries of a term, which may be unknown, up to an index.
func (l *logTail) extend(lastIndex uint64, term consensus.Term) {
	if lastIndex-l.lastIndex() > gapEntriesMax {
		l.offset, l.snapshotIndex, l.entries = lastIndex-1, lastIndex-1, nil
	}
	for l.lastIndex() < lastIndex {
		l.entries = append(l.entries, logEntry{term: term})
	}
	if len(l.entries) >= 2*keptEntryCount {
		l.offset += uint64(len(l.entries) - keptEntryCount)
		l.entries = slices.Clone(l.entries[len(l.entries)-keptEntryCount:])
	}
}

// markUnknown clears the entries with the indexes after+1 to upTo, because they may have been replaced.
func (l *logTail) markUnknown(after, upTo uint64) {
	for i := max(after, l.offset) + 1; i <= upTo; i++ {
		if entry := l.entryAt(i); entry.term != 0 {
			*entry = logEntry{}
			l.firstUnknown.add(i)
		}
	}
}

// updateLog applies a record to a node's log. staysLeader is true if the node leads its term both before and after the
// record. Then it can only have appended entries of that term.
func (b *builder) updateLog(n *node, r *Record, staysLeader bool) {
	l := &n.log
	staysLeader = staysLeader && l.isEndKnown && n.isTermKnown
	if r.Snapshot > l.snapshotIndex {
		n.advanceSnapshot(r.Snapshot)
	}
	for _, e := range r.Entries {
		if e.Index > 0 {
			b.putEntry(n, e, staysLeader, fromEntries)
		}
	}
	if r.Last != nil {
		l.truncate(r.Last.Index + 1)
		if r.Last.Index > 0 {
			b.putEntry(n, *r.Last, staysLeader, fromLast)
		}
	}
	if len(r.Entries) > 0 || r.Last != nil {
		l.isEndKnown, b.has.logs = true, true
	}
}

func (n *node) advanceSnapshot(index uint64) {
	l := &n.log
	if index > l.lastIndex() {
		l.offset, l.entries = index, nil
	} else if n.role != leader { // the snapshot may be from the leader, with other entries
		l.markUnknown(n.commitIndex, index)
	}
	l.snapshotIndex = index
}

// The last argument of putEntry: the field of Record that the entry comes from.
const fromLast, fromEntries = true, false

// putEntry stores an entry in the log of a node. If isFromLast is true, the record gives only the end of the log, so
// earlier entries may have changed too.
func (b *builder) putEntry(n *node, e Entry, staysLeader, isFromLast bool) {
	b.has.entryTerms = b.has.entryTerms || e.Term != 0
	b.has.entryData = b.has.entryData || e.Data != ""
	l, entry := &n.log, newLogEntry(e)
	if old := l.entryAt(e.Index); old != nil && old.conflictsWith(entry) {
		l.truncate(e.Index)
	}
	if !b.has.entryTerms && !staysLeader { // a log of the same length may have other entries
		l.markUnknown(n.commitIndex, l.lastIndex())
	}
	if e.Index > l.lastIndex() {
		n.extendLog(e.Index, entry.term, staysLeader, isFromLast)
	}
	if old := l.entryAt(e.Index); old != nil {
		if changed := old.merge(entry); changed {
			l.firstUpdated.add(e.Index)
		}
	}
	b.fillUnknownEntries(n, e.Index)
}

// extendLog extends the log up to an entry with the given index and term. The new entries get a term if it can be
// inferred. Otherwise the uncommitted entries before them may have been replaced.
func (n *node) extendLog(index uint64, term consensus.Term, staysLeader, isFromLast bool) {
	l := &n.log
	var gapTerm consensus.Term
	switch lastEntry := valueOrZero(l.entryAt(l.lastIndex())); {
	case staysLeader:
		gapTerm = n.term
	case term != 0 && lastEntry.term == term: // terms in a log do not decrease
		gapTerm = term
	case isFromLast || index > l.lastIndex()+1:
		l.markUnknown(n.commitIndex, l.lastIndex())
	}
	l.extend(index, gapTerm)
}

func newLogEntry(e Entry) logEntry {
	entry := logEntry{term: consensus.Term(e.Term), data: clip(e.Data, dataCharsMax)}
	if e.Data != "" {
		entry.hash = uint32(consensus.Hash([]byte(e.Data))) | 1 // never 0, which means unknown
	}
	return entry
}

func (e *logEntry) conflictsWith(other logEntry) bool {
	return knownToDiffer(e.term, other.term) || knownToDiffer(e.hash, other.hash)
}

// knownToDiffer reports whether x and y are different, and neither is 0 (unknown).
func knownToDiffer[T ~uint32](x, y T) bool { return x != y && x != 0 && y != 0 }

// merge copies the known fields from another description of the same entry. It reports whether that changed anything.
func (e *logEntry) merge(other logEntry) bool {
	old := *e
	if other.term != 0 {
		e.term = other.term
	}
	if other.hash != 0 {
		e.hash, e.data = other.hash, other.data
	}
	return *e != old
}

// fillUnknownEntries copies the entries that n lacks before index from a node whose entry at index has the same term.
// By Log Matching, the two logs are equal up to there.
func (b *builder) fillUnknownEntries(n *node, index uint64) {
	anchor := valueOrZero(n.log.entryAt(index))
	for _, other := range b.nodes {
		if other == n || anchor.term == 0 || valueOrZero(other.log.entryAt(index)).term != anchor.term {
			continue
		}
		for i := index - 1; ; i-- {
			entry, source := n.log.entryAt(i), other.log.entryAt(i)
			canFill := entry != nil && entry.term == 0 && source != nil
			if !canFill {
				break
			}
			if changed := entry.merge(*source); !changed {
				break
			}
			n.log.firstUpdated.add(i)
		}
	}
}
