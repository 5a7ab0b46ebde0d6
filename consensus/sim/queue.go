package sim

import "parley/consensus"

// key is one future event: its time, and a reference to what will happen (see refMessage and the
// constants after it). Keys are ordered by time and then by seq, a sequence number that is different for
// each key.
type key struct {
	at        consensus.Time
	seqAndRef uint64 // seq in the upper half, ref in the lower
}

func (k key) seq() uint32   { return uint32(k.seqAndRef >> 32) }
func (k key) ref() uint32   { return uint32(k.seqAndRef) }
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
// store its seq. A key is stale if its seq is not the stored one.
type queue struct {
	keys    []key
	lastSeq uint32
}

// oneIfBefore returns 1 if k comes before other, otherwise 0. It uses the sign of a difference instead of a
// branch: the processor cannot predict the order of two keys, and a wrong prediction is expensive.
// Times are not negative, so the difference does not overflow.
func oneIfBefore(k, other *key) int {
	d := k.at - other.at
	if d == 0 {
		d = consensus.Time(k.seqAndRef>>1) - consensus.Time(other.seqAndRef>>1)
	}
	return int(uint64(d) >> 63)
}

// push adds a key and returns its seq.
func (q *queue) push(at consensus.Time, ref uint32) uint32 {
	q.lastSeq++
	k := key{at, uint64(q.lastSeq)<<32 | uint64(ref)}
	q.keys = append(q.keys, k)
	q.siftUp(len(q.keys)-1, k)
	return q.lastSeq
}

// siftUp puts k at position i, or further up where it belongs.
func (q *queue) siftUp(i int, k key) {
	keys := q.keys
	for i > 0 {
		parent := (i - 1) >> 2
		if oneIfBefore(&k, &keys[parent]) == 0 {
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

	gap, child := 0, 1
	for child+3 < len(keys) {
		children := keys[child : child+4 : child+4]
		// Find the earlier child of each pair, and then the earlier of these two. "&3" avoids bounds checks.
		a := oneIfBefore(&children[1], &children[0])
		b := 2 + oneIfBefore(&children[3], &children[2])
		least := a + (b-a)*oneIfBefore(&children[b&3], &children[a&3])
		keys[gap] = children[least&3]
		gap = child + least
		child = gap<<2 + 1
	}

	// The last node on the way down may have fewer than four children.
	if child < len(keys) {
		least := child
		for c := child + 1; c < len(keys); c++ {
			least += (c - least) * oneIfBefore(&keys[c], &keys[least])
		}
		keys[gap] = keys[least]
		gap = least
	}

	if end > 0 {
		q.siftUp(gap, last)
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
	refStopLimit // node

	refShift  = 28
	refMask   = 1<<refShift - 1
	timerBits = 3 // enough for consensus.TimersMax
)
