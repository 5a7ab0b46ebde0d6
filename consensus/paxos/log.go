package paxos

import (
	"slices"

	"parley/consensus"
)

// slots holds, for each slot, the proposal that the node accepted last or the chosen value.
// Entry.Term is its ballot; 0 means an empty slot. The first slot is 1. Copies share chunks
// until one of them writes, so a copy is cheap.
type slots struct {
	chunks    []*[chunkSize]consensus.Entry
	exclusive []bool // for each chunk: no copy shares it
	last      consensus.Index
}

// chunkSize is the number of slots of a chunk. A write to a shared chunk copies this many.
const chunkSize = 64

// at returns the entry of slot i, empty after the last slot. Its command must not be
// changed.
func (s *slots) at(i consensus.Index) consensus.Entry {
	if i == 0 || i > s.last || s.chunks[(i-1)/chunkSize] == nil {
		return consensus.Entry{}
	}
	return s.chunks[(i-1)/chunkSize][(i-1)%chunkSize]
}

// set stores e in slot i and keeps its command.
func (s *slots) set(i consensus.Index, e consensus.Entry) {
	c := int(i-1) / chunkSize
	for len(s.chunks) <= c {
		s.chunks = append(s.chunks, nil)
		s.exclusive = append(s.exclusive, true)
	}
	if s.chunks[c] == nil {
		s.chunks[c], s.exclusive[c] = new([chunkSize]consensus.Entry), true
	}
	if !s.exclusive[c] {
		copied := *s.chunks[c]
		s.chunks[c], s.exclusive[c] = &copied, true
	}
	s.chunks[c][(i-1)%chunkSize] = e
	s.last = max(s.last, i)
}

// share returns an independent copy.
func (s *slots) share() slots {
	clear(s.exclusive)
	return slots{
		chunks:    slices.Clone(s.chunks),
		exclusive: slices.Clone(s.exclusive),
		last:      s.last,
	}
}

// entries returns all entries in one slice.
func (s *slots) entries() []consensus.Entry {
	all := make([]consensus.Entry, s.last)
	for i, chunk := range s.chunks {
		if chunk != nil {
			copy(all[i*chunkSize:], chunk[:])
		}
	}
	return all
}

// sameValue reports whether two entries have the same client, number and command.
func sameValue(a, b consensus.Entry) bool {
	return a.Client == b.Client && a.Seq == b.Seq && string(a.Command) == string(b.Command)
}

// noop is the value that fills an unused slot. Its execution changes nothing (Paxos Made
// Simple, section 3).
var noop = consensus.Entry{}

// isNoop reports whether the entry's value is a no-op.
func isNoop(e consensus.Entry) bool { return e.Client == consensus.None }

// wellFormed reports whether a value is valid: a client's command or a no-op.
func wellFormed(e consensus.Entry) bool {
	if isNoop(e) {
		return e.Seq == 0 && len(e.Command) == 0
	}
	return (e.Client.IsClient() || e.Client == consensus.Clock) && e.Seq > 0 && len(e.Command) <= consensus.CommandMax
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

// indexSet is a small ascending list of slots.
type indexSet []consensus.Index

func (s indexSet) has(i consensus.Index) bool {
	_, found := slices.BinarySearch(s, i)
	return found
}

func (s *indexSet) add(i consensus.Index) {
	if at, found := slices.BinarySearch(*s, i); !found {
		*s = slices.Insert(*s, at, i)
	}
}

// takeFirst removes the first element if it is i, and reports whether it did.
func (s *indexSet) takeFirst(i consensus.Index) bool {
	if len(*s) == 0 || (*s)[0] != i {
		return false
	}
	*s = slices.Delete(*s, 0, 1)
	return true
}
