package foreign

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
)

// Bounds and times for ordering records.
const (
	// heldBytesMax is the largest size of the records that wait, in bytes of their file.
	heldBytesMax = 32 << 20
	// heldGrowing is how long the records of a growing trace wait, by the clock of the trace.
	heldGrowing = 200 * consensus.Millisecond
	// skewMax is the largest difference between two clocks that is found by messages without an ID. Equal heartbeats
	// would be confused beyond it.
	skewMax = 5 * consensus.Second
	// stepUntimed is the time between two records that have none.
	stepUntimed = 5 * consensus.Millisecond
)

// heldRecord is a record that waits until it is the next in the order.
type heldRecord struct {
	Record
	number         int            // its place in the file
	bytes          int64          // how much of the file had been read
	clock          consensus.Time // its time, or that of the record before it in the file
	sent, received *envelope
}

// queue has the waiting records of one node or client.
type queue struct {
	records []*heldRecord
	shift   consensus.Duration // is added to its clock, so that it receives no message before that was sent
}

// order merges the records of all nodes by time. A record that receives a message waits for the record that sends it.
type order struct {
	queues  []*queue
	byName  map[string]*queue
	sending map[messageKey][]*heldRecord // the waiting records that send a message
	count   int                          // the number of all records so far
	waiting int                          // the number of records in the queues
	clock   consensus.Time               // the time of the last record that was read
	timed   bool                         // a record had a time
	logical bool                         // a time was made up
}

// add lets a record wait in the queue with a name.
func (o *order) add(name string, h *heldRecord) {
	if !h.Time.IsZero() {
		seconds := min(max(h.Time.Unix(), 0), secondsMax/2) // The other half is room for queue.shift.
		o.clock = consensus.Time(seconds)*consensus.Second + consensus.Time(h.Time.Nanosecond())
		o.timed = true
	}
	o.logical = o.logical || h.logical
	h.number, h.clock = o.count, o.clock
	o.count++
	o.waiting++
	q := o.byName[name]
	if q == nil {
		q = new(queue)
		o.byName[name], o.queues = q, append(o.queues, q)
	}
	q.records = append(q.records, h)
	if h.sent != nil {
		o.sending[h.sent.key] = append(o.sending[h.sent.key], h)
	}
}

// next returns the queue whose first record is the next. inFlight reports whether a message has been sent.
func (o *order) next(inFlight func(messageKey) bool) *queue {
	var ready, blocked *queue
	for _, q := range o.queues {
		if len(q.records) == 0 {
			continue
		}
		best := &ready
		if h := q.records[0]; h.received != nil && !inFlight(h.received.key) && o.willBeSent(h) {
			best = &blocked
		}
		if *best == nil || q.isBefore(*best) {
			*best = q
		}
	}
	return cmp.Or(ready, blocked)
}

// willBeSent reports whether a waiting record sends the message that h receives.
func (o *order) willBeSent(h *heldRecord) bool {
	senders := o.sending[h.received.key]
	return len(senders) > 0 && (h.Received.ID != "" || senders[0].clock-h.clock <= skewMax)
}

// time returns the corrected time of the first record.
func (q *queue) time() consensus.Time { return q.records[0].clock + q.shift }

func (q *queue) isBefore(other *queue) bool {
	return cmp.Or(cmp.Compare(q.time(), other.time()), cmp.Compare(q.records[0].number, other.records[0].number)) < 0
}

// take removes the first record of a queue.
func (o *order) take(q *queue) *heldRecord {
	h := q.records[0]
	q.records[0], q.records = nil, q.records[1:]
	o.waiting--
	if h.sent != nil {
		removeAt(o.sending, h.sent.key, 0)
	}
	return h
}

// correct moves the clock of a queue forward. The bound keeps its times from overflowing.
func (q *queue) correct(by consensus.Duration) { q.shift = min(q.shift+by, math.MaxInt64/4) }

// removeAt removes element i of the list for a message. That is quick near both ends of the list.
func removeAt[T any](lists map[messageKey][]*T, key messageKey, i int) {
	switch list := lists[key]; {
	case len(list) == 1:
		delete(lists, key)
	case i == 0:
		list[0], lists[key] = nil, list[1:]
	default:
		lists[key] = slices.Delete(list, i, i+1)
	}
}
