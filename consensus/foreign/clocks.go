package foreign

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"
)

const (
	// batchBytesMax bounds the memory of a batch. A file often has all events of one host before those of the
	// next, so a message is found only if both its events are in the same batch.
	batchBytesMax = 64 << 20
	// eventBaseBytes is about the size of an event without its clock and its text.
	eventBaseBytes = 128
	// counterBytes is the size of one element of a vectorClock.
	counterBytes = 4
	// logicalStep is the time between an event and its causes in a log without times.
	logicalStep = 10 * time.Millisecond
)

// eventBatch collects events with vector clocks and turns them into records. An event has received a message if the
// counter of another host is higher than in the previous event.
type eventBatch struct {
	hostsByName map[string]*host
	addRecord   func(Record) error

	hostsByNumber []*host
	sizeBytes     int
	highestDepth  int // over all batches so far
}

// host is ShiViz's word for a process that logs events. It becomes a node of the trace.
type host struct {
	name        string
	number      int
	events      []*clockEvent
	latestClock vectorClock // the clock of the last event that findSenders has handled
}

// vectorClock has one counter for each host, indexed by host.number.
type vectorClock []uint32

func (v vectorClock) counterOf(host int) uint32 {
	if host < len(v) {
		return v[host]
	}
	return 0
}

type clockEvent struct {
	host      *host
	clock     vectorClock
	text      string
	unixNanos int64 // 0: the log has no times

	clockSum  uint64        // the sum of the counters in clock; every cause of the event has a smaller sum
	depth     int           // the length of the longest chain of causes, as in a Lamport clock
	previous  *clockEvent   // the event before it on the same host
	senders   []*clockEvent // the events whose messages it has received
	receivers []*host
}

// ownCounter returns the number of the event on its own host, from 1.
func (e *clockEvent) ownCounter() uint32 { return e.clock[e.host.number] }

// addEvent adds an event of the named host to the batch. The clock must have a counter for that host.
func (batch *eventBatch) addEvent(name string, clock map[string]uint32, text string, unixNanos int64) error {
	if err := batch.registerHosts(clock); err != nil {
		return err
	}
	e := &clockEvent{host: batch.hostsByName[name], text: text, unixNanos: unixNanos}
	e.clock = make(vectorClock, len(batch.hostsByName))
	for other, counter := range clock {
		e.clock[batch.hostsByName[other].number] = counter
		e.clockSum += uint64(counter)
	}
	e.host.events = append(e.host.events, e)
	batch.sizeBytes += eventBaseBytes + len(text) + counterBytes*len(e.clock)
	if batch.sizeBytes > batchBytesMax {
		return batch.flush()
	}
	return nil
}

// registerHosts numbers the new hosts in a clock. It fails if there are too many hosts.
func (batch *eventBatch) registerHosts(clock map[string]uint32) error {
	for _, name := range slices.Sorted(maps.Keys(clock)) {
		h, err := findOrAddState(batch.hostsByName, name)
		if err != nil {
			return err
		}
		if isNew := len(batch.hostsByName) > len(batch.hostsByNumber); isNew {
			h.name, h.number = name, len(batch.hostsByNumber)
			batch.hostsByNumber = append(batch.hostsByNumber, h)
		}
	}
	return nil
}

// flush passes the records of all events to addRecord, and empties the batch. Each event comes after its causes.
func (batch *eventBatch) flush() error {
	events := batch.linkEvents()
	for _, h := range batch.hostsByNumber {
		h.events = nil
	}
	batch.sizeBytes = 0

	batch.sortByDepth(events)
	for _, e := range events {
		for _, record := range e.records() {
			if err := batch.addRecord(record); err != nil {
				return err
			}
		}
	}
	return nil
}

// linkEvents links each event to its causes: the previous event of its host, and its senders. It returns all events.
func (batch *eventBatch) linkEvents() (events []*clockEvent) {
	for _, h := range batch.hostsByNumber {
		slices.SortStableFunc(h.events, func(a, b *clockEvent) int { return cmp.Compare(a.ownCounter(), b.ownCounter()) })
		events = append(events, h.events...)
	}
	for i, e := range events {
		if i > 0 && events[i-1].host == e.host {
			e.previous = events[i-1]
		}
		batch.findSenders(e)
	}
	return events
}

// sortByDepth computes the depth of each event of a batch, and sorts the events by it.
func (batch *eventBatch) sortByDepth(events []*clockEvent) {
	slices.SortStableFunc(events, func(a, b *clockEvent) int { return cmp.Compare(a.clockSum, b.clockSum) })
	baseDepth := batch.highestDepth
	for _, e := range events {
		e.depth = baseDepth + 1
		if e.previous != nil {
			e.depth = max(e.depth, e.previous.depth+1)
		}
		for _, sender := range e.senders {
			e.depth = max(e.depth, sender.depth+1)
		}
		batch.highestDepth = max(batch.highestDepth, e.depth)
	}
	slices.SortStableFunc(events, func(a, b *clockEvent) int { return cmp.Compare(a.depth, b.depth) })
}

// findSenders finds the events from which e has received a message. It leaves out an event that e knows only
// indirectly, through the clock of another sender.
func (batch *eventBatch) findSenders(e *clockEvent) {
	var newCauses []*clockEvent
	for number, counter := range e.clock {
		if other := batch.hostsByNumber[number]; other != e.host && counter > e.host.latestClock.counterOf(number) {
			byCounter := func(w *clockEvent, counter uint32) int { return cmp.Compare(w.ownCounter(), counter) }
			if i, found := slices.BinarySearchFunc(other.events, counter, byCounter); found {
				newCauses = append(newCauses, other.events[i])
			}
		}
	}
	e.host.latestClock = e.clock
	for _, sender := range newCauses {
		knowsSender := func(other *clockEvent) bool {
			return other != sender && other.clock.counterOf(sender.host.number) >= sender.ownCounter()
		}
		if !slices.ContainsFunc(newCauses, knowsSender) {
			e.senders = append(e.senders, sender)
			sender.receivers = append(sender.receivers, e.host)
		}
	}
}

// records returns one record for each message of the event, and one for its text.
func (e *clockEvent) records() (records []Record) {
	timestamp := time.Unix(0, cmp.Or(e.unixNanos, int64(e.depth)*int64(logicalStep))).UTC()
	for _, sender := range e.senders {
		m := sender.sentMessage()
		m.From = sender.host.name
		records = append(records, Record{Time: timestamp, Node: e.host.name, Received: m})
	}
	records = append(records, Record{Time: timestamp, hasLogicalTime: e.unixNanos == 0, Node: e.host.name, Note: e.text})
	for _, receiver := range e.receivers {
		m := e.sentMessage()
		m.To = receiver.name
		records = append(records, Record{Time: timestamp, Node: e.host.name, Sent: m})
	}
	return records
}

// sentMessage returns the message that e has sent, without From and To.
func (e *clockEvent) sentMessage() *Message {
	return &Message{ID: strconv.FormatUint(uint64(e.ownCounter()), 10), Fields: map[string]any{"event": e.text}}
}
