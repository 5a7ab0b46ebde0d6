package foreign

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"time"
)

const (
	// batchBytes bounds the memory for events that wait. A file often has all events of one host before those of the
	// next, so a message is found only if both its events are in the same batch.
	batchBytes = 64 << 20
	// eventBytes is about the size of an event without its clock and its text.
	eventBytes = 128
	// logicalStep is the time between an event and its causes in a log without times.
	logicalStep = 10 * time.Millisecond
)

// clocks turns events with vector clocks into records. An event has received a message if its clock has a higher count
// for another host than the clock of the previous event.
type clocks struct {
	hosts map[string]*host
	add   func(Record) error

	byNumber []*host
	bytes    int // the size of the events that wait
	depth    int // the largest depth of an event so far
}

type host struct {
	name    string
	number  int
	waiting []*clockEvent
	latest  vector // the clock of the last event that findSenders has handled
}

// vector is a vector clock, by the numbers of hosts.
type vector []uint32

func (v vector) at(host int) uint32 {
	if host < len(v) {
		return v[host]
	}
	return 0
}

type clockEvent struct {
	host        *host
	clock       vector
	text        string
	nanoseconds int64 // since 1970, or 0

	clockSum uint64        // the sum of the counts in clock; each cause has a smaller one
	depth    int           // the length of the longest chain of causes, as in a Lamport clock
	previous *clockEvent   // the event before it on the same host
	senders  []*clockEvent // the events whose messages it has received
	sentTo   []*host
}

// count returns the number of the event on its own host, from 1.
func (e *clockEvent) count() uint32 { return e.clock[e.host.number] }

// hold adds an event of the named host to the batch. The clock must have a count for that host.
func (c *clocks) hold(name string, clock map[string]uint32, text string, nanoseconds int64) error {
	e := &clockEvent{text: text, nanoseconds: nanoseconds}
	for _, other := range slices.Sorted(maps.Keys(clock)) {
		h, err := nodeNamed(c.hosts, other)
		if err != nil {
			return err
		}
		if len(c.hosts) > len(c.byNumber) {
			h.name, h.number, c.byNumber = other, len(c.byNumber), append(c.byNumber, h)
		}
	}
	e.host, e.clock = c.hosts[name], make(vector, len(c.hosts))
	for other, count := range clock {
		e.clock[c.hosts[other].number] = count
		e.clockSum += uint64(count)
	}
	e.host.waiting = append(e.host.waiting, e)
	if c.bytes += eventBytes + len(text) + 4*len(e.clock); c.bytes > batchBytes {
		return c.flush()
	}
	return nil
}

// flush adds the records of all events that wait. Each comes after its causes.
func (c *clocks) flush() error {
	var events []*clockEvent
	for _, h := range c.byNumber {
		slices.SortStableFunc(h.waiting, func(a, b *clockEvent) int { return cmp.Compare(a.count(), b.count()) })
		events = append(events, h.waiting...)
	}
	for i, e := range events {
		if i > 0 && events[i-1].host == e.host {
			e.previous = events[i-1]
		}
		c.findSenders(e)
	}
	for _, h := range c.byNumber {
		h.waiting = nil
	}
	c.bytes = 0

	c.sortByDepth(events)
	for _, e := range events {
		for _, record := range e.records() {
			if err := c.add(record); err != nil {
				return err
			}
		}
	}
	return nil
}

// sortByDepth computes the depth of each event of a batch, and sorts the events by it.
func (c *clocks) sortByDepth(events []*clockEvent) {
	slices.SortStableFunc(events, func(a, b *clockEvent) int { return cmp.Compare(a.clockSum, b.clockSum) })
	earlier := c.depth
	for _, e := range events {
		e.depth = earlier + 1
		if e.previous != nil {
			e.depth = max(e.depth, e.previous.depth+1)
		}
		for _, sender := range e.senders {
			e.depth = max(e.depth, sender.depth+1)
		}
		c.depth = max(c.depth, e.depth)
	}
	slices.SortStableFunc(events, func(a, b *clockEvent) int { return cmp.Compare(a.depth, b.depth) })
}

// findSenders finds the events from which e has received a message. An event is no sender if another sender has passed
// its count on.
func (c *clocks) findSenders(e *clockEvent) {
	var learned []*clockEvent
	for number, count := range e.clock {
		if other := c.byNumber[number]; other != e.host && count > e.host.latest.at(number) {
			i, found := slices.BinarySearchFunc(other.waiting, count, func(w *clockEvent, count uint32) int { return cmp.Compare(w.count(), count) })
			if found {
				learned = append(learned, other.waiting[i])
			}
		}
	}
	e.host.latest = e.clock
	for _, sender := range learned {
		passedOn := func(other *clockEvent) bool {
			return other != sender && other.clock.at(sender.host.number) >= sender.count()
		}
		if !slices.ContainsFunc(learned, passedOn) {
			e.senders, sender.sentTo = append(e.senders, sender), append(sender.sentTo, e.host)
		}
	}
}

// records returns one record for each message of the event, and one for its text.
func (e *clockEvent) records() (records []Record) {
	at := time.Unix(0, cmp.Or(e.nanoseconds, int64(e.depth)*int64(logicalStep))).UTC()
	for _, sender := range e.senders {
		m := sender.message()
		m.From = sender.host.name
		records = append(records, Record{Time: at, Node: e.host.name, Received: m})
	}
	records = append(records, Record{Time: at, logical: e.nanoseconds == 0, Node: e.host.name, Note: e.text})
	for _, receiver := range e.sentTo {
		m := e.message()
		m.To = receiver.name
		records = append(records, Record{Time: at, Node: e.host.name, Sent: m})
	}
	return records
}

// message describes what an event has sent.
func (e *clockEvent) message() *Message {
	return &Message{ID: strconv.FormatUint(uint64(e.count()), 10), Fields: map[string]any{"event": e.text}}
}
