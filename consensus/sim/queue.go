package sim

import "parley/consensus"

// key is one future event: its time, and a reference to what will happen (see refMessage and the
// following). Keys are ordered by time and then by seq. Each key has another seq, so the order is
// unique.
type key struct {
	at  consensus.Time
	tag uint64 // seq in the upper half, ref in the lower
}

func (k key) seq() uint32   { return uint32(k.tag >> 32) }
func (k key) ref() uint32   { return uint32(k.tag) }
func (k key) kind() uint32  { return k.ref() &^ refMask }
func (k key) index() uint32 { return k.ref() & refMask }

// node returns the node of a key whose index is a NodeID.
func (k key) node() consensus.NodeID { return consensus.NodeID(k.index()) }

// timer returns the node and the timer of a key of the kind refTimer.
func (k key) timer() (consensus.NodeID, consensus.TimerID) {
	return consensus.NodeID(k.index() >> timerBits), consensus.TimerID(k.index() & (1<<timerBits - 1))
}

// queue is a heap of keys in which each parent has four children. It is half as deep as a binary
// heap, and the four children are next to each other in memory.
//
// You cannot remove a key from the middle. To change the time of an event, push another key and
// store its seq. A key is void if its seq is not the stored one.
type queue struct {
	keys []key
	seq  uint32
}

// first returns 1 if k comes before o, otherwise 0. It uses the sign of a difference instead of a
// branch: the processor cannot predict the order of two keys, and a wrong prediction is expensive.
// Times are not negative, so the difference does not overflow.
func first(k, o *key) int {
	d := k.at - o.at
	if d == 0 {
		d = consensus.Time(k.tag>>1) - consensus.Time(o.tag>>1)
	}
	return int(uint64(d) >> 63)
}

// push adds a key and returns its seq.
func (q *queue) push(at consensus.Time, ref uint32) uint32 {
	q.seq++
	k := key{at, uint64(q.seq)<<32 | uint64(ref)}
	q.keys = append(q.keys, k)
	q.siftUp(len(q.keys)-1, k)
	return q.seq
}

// siftUp puts k at position i, or further up where it belongs.
func (q *queue) siftUp(i int, k key) {
	keys := q.keys
	for i > 0 {
		parent := (i - 1) >> 2
		if first(&k, &keys[parent]) == 0 {
			break
		}
		keys[i] = keys[parent]
		i = parent
	}
	keys[i] = k
}

// pop removes the first key. The queue must not be empty. The gap moves down to the bottom, and the
// last key fills it. That key is usually late, so it rarely has to move up again.
func (q *queue) pop() key {
	top := q.keys[0]
	end := len(q.keys) - 1
	last := q.keys[end]
	keys := q.keys[:end]
	q.keys = keys
	i, child := 0, 1
	for child+3 < len(keys) {
		four := keys[child : child+4 : child+4]
		a := first(&four[1], &four[0])
		b := 2 + first(&four[3], &four[2])
		least := a + (b-a)*first(&four[b&3], &four[a&3])
		keys[i] = four[least&3]
		i = child + least
		child = i<<2 + 1
	}
	if child < len(keys) {
		least := child
		for c := child + 1; c < len(keys); c++ {
			least += (c - least) * first(&keys[c], &keys[least])
		}
		keys[i] = keys[least]
		i = least
	}
	if end > 0 {
		q.siftUp(i, last)
	}
	return top
}

// The kinds of references. The upper four bits of a reference are its kind. The other bits are an index, whose meaning
// is next to each kind.
const (
	refMessage = iota << refShift // slot of the flight
	refTimer                      // node<<timerBits | timer
	refDisk                       // node
	refClient                     // index of the client
	refLoad
	refWake      // node
	refProcessor // node

	refShift  = 28
	refMask   = 1<<refShift - 1
	timerBits = 3 // enough for consensus.TimersMax
)
