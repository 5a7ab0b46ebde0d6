package paxos

import (
	"slices"

	"parley/consensus"
)

// slotLog holds, for each slot, the proposal that the node accepted last or the chosen value.
// Entry.Term is its ballot; 0 means an empty slot. The first slot is 1. Copies share chunks
// until one of them writes, so a copy is cheap.
type slotLog struct {
	chunks    []*[chunkSize]consensus.Entry
	ownsChunk []bool          // ownsChunk[i] is true if no copy shares chunks[i]
	base      consensus.Index // the slots up to here are compacted, and look empty
	lastSlot  consensus.Index // at least base
}

// chunkSize is the number of slots of a chunk. A write to a shared chunk copies this many.
const chunkSize = 64

// entryAt returns the entry of slot i, or an empty entry if there is none. Its command must not be changed.
func (s *slotLog) entryAt(i consensus.Index) consensus.Entry {
	if i <= s.base || i > s.lastSlot || s.chunks[(i-1)/chunkSize] == nil {
		return consensus.Entry{}
	}
	return s.chunks[(i-1)/chunkSize][(i-1)%chunkSize]
}

// set stores e in slot i. It does not copy the command.
func (s *slotLog) set(i consensus.Index, e consensus.Entry) {
	chunk := int(i-1) / chunkSize
	for len(s.chunks) <= chunk {
		s.chunks = append(s.chunks, nil)
		s.ownsChunk = append(s.ownsChunk, true)
	}

	if s.chunks[chunk] == nil {
		s.chunks[chunk] = new([chunkSize]consensus.Entry)
		s.ownsChunk[chunk] = true
	}
	if !s.ownsChunk[chunk] {
		copied := *s.chunks[chunk]
		s.chunks[chunk], s.ownsChunk[chunk] = &copied, true
	}

	s.chunks[chunk][(i-1)%chunkSize] = e
	s.lastSlot = max(s.lastSlot, i)
}

// compact discards the slots up to base, which may be beyond the last one.
func (s *slotLog) compact(base consensus.Index) {
	clear(s.chunks[:min(int(base)/chunkSize, len(s.chunks))])
	s.base, s.lastSlot = base, max(s.lastSlot, base)
}

// clone returns an independent copy. It shares all chunks with s until one of the two writes.
func (s *slotLog) clone() slotLog {
	clear(s.ownsChunk)
	return slotLog{
		chunks:    slices.Clone(s.chunks),
		ownsChunk: slices.Clone(s.ownsChunk),
		base:      s.base,
		lastSlot:  s.lastSlot,
	}
}

// entries returns the entries after base in one slice.
func (s *slotLog) entries() []consensus.Entry {
	all := make([]consensus.Entry, s.lastSlot-s.base)
	for i := range all {
		all[i] = s.entryAt(s.base + consensus.Index(i+1))
	}
	return all
}

// sameValue reports whether two entries have the same client, sequence number and command.
func sameValue(a, b consensus.Entry) bool {
	return a.Client == b.Client && a.Seq == b.Seq && string(a.Command) == string(b.Command)
}

// noop is the value that fills an unused slot. Its execution changes nothing (Paxos Made
// Simple, section 3).
var noop = consensus.Entry{}

// isNoop reports whether the entry's value is a no-op.
func isNoop(e consensus.Entry) bool { return e.Client == consensus.None }

// isWellFormed reports whether a value is valid: a client's command or a no-op.
func isWellFormed(e consensus.Entry) bool {
	if isNoop(e) {
		return e.Seq == 0 && len(e.Command) == 0
	}
	return e.Client.SendsCommands() && e.Seq > 0 && len(e.Command) <= consensus.CommandMax
}

// withCopiedCommand returns e with a copy of its command, which may point into a message.
func withCopiedCommand(e consensus.Entry) consensus.Entry {
	e.Command = append(make([]byte, 0, len(e.Command)), e.Command...)
	return e
}

// withBallot returns e as a proposal with ballot b.
func withBallot(e consensus.Entry, b consensus.Term) consensus.Entry {
	e.Term = b
	return e
}

// slotSet is a small ascending list of slots.
type slotSet []consensus.Index

func (s slotSet) has(i consensus.Index) bool {
	_, found := slices.BinarySearch(s, i)
	return found
}

func (s *slotSet) add(i consensus.Index) {
	if position, found := slices.BinarySearch(*s, i); !found {
		*s = slices.Insert(*s, position, i)
	}
}

// removeIfFirst removes the first element if it is i, and reports whether it did.
func (s *slotSet) removeIfFirst(i consensus.Index) bool {
	if len(*s) == 0 || (*s)[0] != i {
		return false
	}
	*s = slices.Delete(*s, 0, 1)
	return true
}
