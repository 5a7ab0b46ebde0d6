package sim

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// eventBuffer is the end of a World's trace: the events that were not drained yet, and the number and
// digest of all events. The zero value is empty.
type eventBuffer struct {
	undrained     []trace.Event
	firstNumber   int  // the number of undrained[0] in the trace
	muted         bool // events are dropped as soon as the digest includes them
	digestedCount int  // how many of the undrained events runningDigest includes
	runningDigest trace.Digest
}

// eventsPerBlock is the number of events after which an eventBuffer grows and updates its digest. Both are cheaper for many
// events at once.
const (
	eventsPerBlock = 1 << blockBits
	blockBits      = 6
)

// len returns the number of all events so far.
func (b *eventBuffer) len() int { return b.firstNumber + len(b.undrained) }

// add adds an event. The caller fills in its fields in place. That is faster than copying a
// complete struct: the copy reads whole words, and has to wait until the small fields are written.
func (b *eventBuffer) add(at consensus.Time, kind trace.Kind) *trace.Event {
	n := len(b.undrained)
	if n&(eventsPerBlock-1) == 0 {
		n = b.grow(1)
	}
	b.undrained = b.undrained[:n+1]
	e := &b.undrained[n]
	*e = trace.Event{}
	e.T, e.Kind = at, kind
	return e
}

// addMany adds count events. The caller must set all their fields.
func (b *eventBuffer) addMany(count int) []trace.Event {
	n := len(b.undrained)
	startsBlock := n&(eventsPerBlock-1) == 0
	crossesBlock := n>>blockBits != (n+count)>>blockBits
	if startsBlock || crossesBlock {
		n = b.grow(count)
	}
	b.undrained = b.undrained[:n+count]
	return b.undrained[n:]
}

// grow makes space for count more events and the rest of their block. It returns the number of
// undrained events.
func (b *eventBuffer) grow(count int) int {
	b.digest()
	if b.muted {
		b.clear()
	}
	b.undrained = slices.Grow(b.undrained, count+eventsPerBlock)
	return len(b.undrained)
}

// digest returns the digest of all events so far.
func (b *eventBuffer) digest() trace.Digest {
	b.runningDigest = b.runningDigest.AddAll(b.undrained[b.digestedCount:])
	b.digestedCount = len(b.undrained)
	return b.runningDigest
}

// clear drops the undrained events. The number and the digest still include them.
func (b *eventBuffer) clear() {
	b.digest()
	b.firstNumber += len(b.undrained)
	b.undrained, b.digestedCount = b.undrained[:0], 0
}

// fork returns the buffer for a clone: the same number and digest, but no events to drain.
func (b *eventBuffer) fork() eventBuffer {
	return eventBuffer{firstNumber: b.len(), runningDigest: b.digest()}
}

// prepend takes over the undrained events of old that come before the first event of this buffer, which must be empty.
func (b *eventBuffer) prepend(old *eventBuffer) {
	b.muted = old.muted
	if n := b.firstNumber - old.firstNumber; n > 0 && !old.muted {
		b.undrained = append(slices.Grow([]trace.Event(nil), n+len(b.undrained)+eventsPerBlock), old.undrained[:n]...)
		b.firstNumber, b.digestedCount = old.firstNumber, n
	}
}
