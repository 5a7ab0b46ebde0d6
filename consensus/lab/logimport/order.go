package logimport

import (
	"cmp"
	"math"
	"slices"

	"parley/consensus"
)

// Bounds and times for ordering records.
const (
	// heldBytesMax is the largest size of the held records, in bytes of their file.
	heldBytesMax = 32 << 20
	// growingHoldTime is how long the records of a growing trace are held, by the clock of the trace.
	growingHoldTime = 200 * consensus.Millisecond
	// skewMax is the largest difference between two clocks that messages without an ID can reveal. With a larger bound,
	// equal heartbeats would be mistaken for each other.
	skewMax = 5 * consensus.Second
	// untimedStep is the time between two records in a trace without timestamps.
	untimedStep = 5 * consensus.Millisecond
)

// heldRecord is a record that waits until it is the next in the order.
type heldRecord struct {
	Record
	filePosition                   int            // counted in records
	bytesRead                      int64          // how much of the file had been read when the record was added
	timestamp                      consensus.Time // Record.Time; if that is zero, the timestamp of the previous record
	sentEnvelope, receivedEnvelope *envelope
}

// queue has the held records of one node, or those of all clients.
type queue struct {
	records     []*heldRecord
	clockOffset consensus.Duration // added to the timestamps, so that no message arrives before it was sent
}

// recordMerger merges the records of all nodes by time. A record that receives a message waits for the record that sends it.
type recordMerger struct {
	queues          []*queue
	queuesByName    map[string]*queue
	heldSends       map[messageKey][]*heldRecord // the held records that send each message
	totalCount      int
	heldCount       int
	latestTimestamp consensus.Time
	hasTimestamps   bool
}

// hold appends a record to the named queue.
func (m *recordMerger) hold(name string, h *heldRecord) {
	if !h.Time.IsZero() {
		seconds := min(max(h.Time.Unix(), 0), unixSecondsMax/2) // Half of the range is reserved for queue.clockOffset.
		m.latestTimestamp = consensus.Time(seconds)*consensus.Second + consensus.Time(h.Time.Nanosecond())
		m.hasTimestamps = true
	}
	h.filePosition, h.timestamp = m.totalCount, m.latestTimestamp
	m.totalCount++
	m.heldCount++
	q := m.queuesByName[name]
	if q == nil {
		q = new(queue)
		m.queuesByName[name] = q
		m.queues = append(m.queues, q)
	}
	q.records = append(q.records, h)
	if h.sentEnvelope != nil {
		m.heldSends[h.sentEnvelope.key] = append(m.heldSends[h.sentEnvelope.key], h)
	}
}

// earliestTimestamp returns the earliest of the first timestamps of all queues.
func (m *recordMerger) earliestTimestamp() consensus.Time {
	earliest := m.latestTimestamp
	for _, q := range m.queues {
		if i := slices.IndexFunc(q.records, func(h *heldRecord) bool { return !h.Time.IsZero() }); i >= 0 {
			earliest = min(earliest, q.records[i].timestamp)
		}
	}
	return earliest
}

// nextQueue returns the queue with the earliest first record. A queue that waits for a message to be sent is chosen only
// if all queues wait. isInFlight reports whether a message has been sent.
func (m *recordMerger) nextQueue(isInFlight func(messageKey) bool) *queue {
	var ready, blocked *queue
	for _, q := range m.queues {
		if len(q.records) == 0 {
			continue
		}
		best := &ready
		if h := q.records[0]; h.receivedEnvelope != nil && !isInFlight(h.receivedEnvelope.key) && m.willBeSent(h) {
			best = &blocked
		}
		if *best == nil || q.isBefore(*best) {
			*best = q
		}
	}
	return cmp.Or(ready, blocked)
}

// willBeSent reports whether another held record sends the message that h receives.
func (m *recordMerger) willBeSent(h *heldRecord) bool {
	senders := m.heldSends[h.receivedEnvelope.key]
	return len(senders) > 0 && (h.Received.ID != "" || senders[0].timestamp-h.timestamp <= skewMax)
}

// firstTime returns the corrected time of the first record.
func (q *queue) firstTime() consensus.Time { return q.records[0].timestamp + q.clockOffset }

func (q *queue) isBefore(other *queue) bool {
	if q.firstTime() != other.firstTime() {
		return q.firstTime() < other.firstTime()
	}
	return q.records[0].filePosition < other.records[0].filePosition
}

// takeFirst removes and returns the first record of a queue.
func (m *recordMerger) takeFirst(q *queue) *heldRecord {
	h := q.records[0]
	q.records[0], q.records = nil, q.records[1:]
	m.heldCount--
	if h.sentEnvelope != nil {
		removeAt(m.heldSends, h.sentEnvelope.key, 0)
	}
	return h
}

// advanceClock moves the clock of a queue forward. The bound keeps its times from overflowing.
func (q *queue) advanceClock(by consensus.Duration) {
	q.clockOffset = min(q.clockOffset+by, math.MaxInt64/4)
}

// removeAt removes element i of lists[key]. It is fast for the first element, and near the end of the list.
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
