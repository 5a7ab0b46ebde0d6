package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// eventBuffer is the end of a World's trace: the events that were not drained yet, and the number and
// digest of all events. The zero value is empty.
type eventBuffer struct {
	kept   []trace.Event
	first  int  // the number of kept[0]
	muted  bool // events are dropped when the digest includes them
	hashed int  // how many of the kept events the digest includes
	hash   trace.Digest
}

// block is the number of events after which an eventBuffer grows and updates its digest. Both are cheaper for many
// events at once.
const (
	block     = 1 << blockBits
	blockBits = 6
)

// len returns the number of all events so far.
func (b *eventBuffer) len() int { return b.first + len(b.kept) }

// add adds an event. The caller fills in its fields in place. That is faster than copying a
// complete struct: the copy reads whole words, and has to wait until the small fields are written.
func (b *eventBuffer) add(at consensus.Time, kind trace.Kind) *trace.Event {
	n := len(b.kept)
	if n&(block-1) == 0 {
		n = b.grow(1)
	}
	b.kept = b.kept[:n+1]
	e := &b.kept[n]
	*e = trace.Event{}
	e.T, e.Kind = at, kind
	return e
}

// addMany adds k events. The caller must set all their fields.
func (b *eventBuffer) addMany(k int) []trace.Event {
	n := len(b.kept)
	if n>>blockBits != (n+k)>>blockBits || n&(block-1) == 0 {
		n = b.grow(k)
	}
	b.kept = b.kept[:n+k]
	return b.kept[n:]
}

// grow makes space for k more events and the rest of their block. It returns the number of events
// that are kept.
func (b *eventBuffer) grow(k int) int {
	b.digest()
	if b.muted {
		b.clear()
	}
	b.kept = slices.Grow(b.kept, k+block)
	return len(b.kept)
}

// digest returns the digest of all events so far.
func (b *eventBuffer) digest() trace.Digest {
	b.hash = b.hash.AddAll(b.kept[b.hashed:])
	b.hashed = len(b.kept)
	return b.hash
}

// clear drops the events.
func (b *eventBuffer) clear() {
	b.digest()
	b.first += len(b.kept)
	b.kept, b.hashed = b.kept[:0], 0
}

// fork returns the buffer for a clone: the same number and digest, but no events to drain.
func (b *eventBuffer) fork() eventBuffer { return eventBuffer{first: b.len(), hash: b.digest()} }

// prepend takes over the undrained events of old that come before the first event of this buffer.
func (b *eventBuffer) prepend(old *eventBuffer) {
	b.muted = old.muted
	if n := b.first - old.first; n > 0 && !old.muted {
		b.kept = append(slices.Grow([]trace.Event(nil), n+len(b.kept)+block), old.kept[:n]...)
		b.first, b.hashed = old.first, n
	}
}
