package raft

import (
	"slices"

	"parley/consensus"
)

// log is a server's log in memory; the first index is 1 (Figure 2). It is a list of full segments, which never change,
// and a tail that grows. Copies share this memory, so a copy costs the same for every length. The original keeps
// appending to the shared tail. A copy, or a log that was truncated, allocates its own tail when it grows.
//
// A segment holds its entries without pointers, so that the garbage collector need not scan
// them.
type log struct {
	fullSegments []segment // each has exactly segmentSize entries
	tail         segment   // has fewer than segmentSize entries

	segmentsBase consensus.Index // the index before the first entry of the segments; at most base
	base         consensus.Index // the entries up to here were compacted (§7)
	baseTerm     consensus.Term  // the term of the entry at base
}

// segmentSize is the number of entries of a segment. An append to a copy copies at most this
// many.
const segmentSize = 64

// segment holds consecutive entries; their commands follow one another in one slice.
type segment struct {
	entries  []storedEntry
	commands []byte
}

// storedEntry is an entry without pointers. Its command is in segment.commands, from the commandEnd of the previous
// entry up to its own commandEnd.
type storedEntry struct {
	term       consensus.Term
	seq        uint32
	commandEnd uint32
	client     consensus.NodeID
}

// commandStart returns where the command of entry n begins.
func (seg *segment) commandStart(n int) uint32 {
	if n == 0 {
		return 0
	}
	return seg.entries[n-1].commandEnd
}

func (seg *segment) add(e *consensus.Entry) {
	seg.commands = append(seg.commands, e.Command...)
	seg.entries = append(seg.entries, storedEntry{e.Term, e.Seq, uint32(len(seg.commands)), e.Client})
}

// prefix returns the first n entries. It has no spare capacity, so an append to it cannot overwrite the original.
func (seg *segment) prefix(n int) segment {
	end := seg.commandStart(n)
	return segment{seg.entries[:n:n], seg.commands[:end:end]}
}

// find returns the segment that holds index i, and the position in it. The index must be in
// the log.
func (l *log) find(i consensus.Index) (*segment, int) {
	n := int(i - 1 - l.segmentsBase)
	if segmentIndex := n / segmentSize; segmentIndex < len(l.fullSegments) {
		return &l.fullSegments[segmentIndex], n % segmentSize
	}
	return &l.tail, n - len(l.fullSegments)*segmentSize
}

// lastIndex returns the index of the last entry, 0 when the log is empty.
func (l *log) lastIndex() consensus.Index {
	return l.segmentsBase + consensus.Index(len(l.fullSegments)*segmentSize+len(l.tail.entries))
}

// entryAt returns the entry at index i, which must be in the log. Its command is shared and must
// not be changed.
func (l *log) entryAt(i consensus.Index) (e consensus.Entry) {
	l.readEntry(i, &e)
	return e
}

// readEntry is like entryAt, but fills in e. Loops over many entries use it, because it saves a slow copy.
func (l *log) readEntry(i consensus.Index, e *consensus.Entry) {
	seg, n := l.find(i)
	stored := &seg.entries[n]
	e.Term, e.Client, e.Seq, e.Command = stored.term, stored.client, stored.seq, nil
	if start := seg.commandStart(n); start < stored.commandEnd {
		e.Command = seg.commands[start:stored.commandEnd:stored.commandEnd]
	}
}

// commandSize returns the number of bytes of the command at index i.
func (l *log) commandSize(i consensus.Index) int {
	seg, n := l.find(i)
	return int(seg.entries[n].commandEnd - seg.commandStart(n))
}

// term returns the term of the entry at index i; 0 for index 0, before base and beyond the end.
func (l *log) term(i consensus.Index) consensus.Term {
	if i == l.base {
		return l.baseTerm
	}
	if i < l.base || i > l.lastIndex() {
		return 0
	}
	seg, n := l.find(i)
	return seg.entries[n].term
}

// lastTerm returns the term of the last entry, 0 when the log is empty.
func (l *log) lastTerm() consensus.Term { return l.term(l.lastIndex()) }

// add appends an entry. Its command is copied.
func (l *log) add(e *consensus.Entry) {
	tail := &l.tail
	if len(tail.entries) == cap(tail.entries) {
		tail.entries = append(make([]storedEntry, 0, segmentSize), tail.entries...)
		if k := len(l.fullSegments); k > 0 && tail.commands == nil {
			// Expect as many bytes as in the last segment, plus one for each entry.
			tail.commands = make([]byte, 0, len(l.fullSegments[k-1].commands)+segmentSize)
		}
	}
	tail.add(e)
	if len(tail.entries) == segmentSize {
		l.fullSegments = append(l.fullSegments, *tail)
		*tail = segment{}
	}
}

// truncate removes the entries from index i on, which must be after base.
func (l *log) truncate(i consensus.Index) {
	seg, n := l.find(i)
	l.tail = seg.prefix(n)
	if keptSegments := int(i-1-l.segmentsBase) / segmentSize; keptSegments < len(l.fullSegments) {
		l.fullSegments = l.fullSegments[:keptSegments:keptSegments]
	}
}

// compact removes the entries up to index i, which must be in the log.
func (l *log) compact(i consensus.Index) {
	l.base, l.baseTerm = i, l.term(i)
	if removedSegments := int(i-l.segmentsBase) / segmentSize; removedSegments > 0 {
		l.fullSegments = slices.Clone(l.fullSegments[removedSegments:])
		l.segmentsBase += consensus.Index(removedSegments * segmentSize)
	}
}

// bytesUpTo returns the size of the commands in the full segments up to index i, which must be in the log.
func (l *log) bytesUpTo(i consensus.Index) (bytes int) {
	for k := range int(i-l.segmentsBase) / segmentSize {
		bytes += len(l.fullSegments[k].commands)
	}
	return bytes
}

// logAfter returns an empty log that follows a snapshot.
func logAfter(s *snapshot) log { return log{segmentsBase: s.index, base: s.index, baseTerm: s.term} }

// sharedCopy returns a copy that shares the memory of the entries. Neither log overwrites that memory.
func (l *log) sharedCopy() log {
	c := *l
	c.fullSegments = slices.Clip(l.fullSegments)
	c.tail = l.tail.prefix(len(l.tail.entries))
	return c
}

// entriesAfter returns the entries after index i in one slice.
func (l *log) entriesAfter(i consensus.Index) []consensus.Entry {
	all := make([]consensus.Entry, 0, int(l.lastIndex())-int(i))
	for i++; i <= l.lastIndex(); i++ {
		all = append(all, l.entryAt(i))
	}
	return all
}
