package trace

import (
	"slices"
	"strconv"
)

// Log is an append-only list of events, with the texts that they refer to. The events are in chunks
// of fixed size, so a growing log never moves them. The zero value is an empty log.
type Log struct {
	chunks     []*[chunkLen]Event
	eventCount int
	texts      []string
}

// chunkLen is the number of events of a chunk, which then takes 40 KiB. It is small, because a server has a Log for
// each live room.
const chunkLen = 1024

// Len returns the number of events.
func (l *Log) Len() int { return l.eventCount }

// Append adds events.
func (l *Log) Append(events ...Event) {
	for i := range events {
		if l.eventCount%chunkLen == 0 && l.eventCount/chunkLen == len(l.chunks) {
			l.chunks = append(l.chunks, new([chunkLen]Event))
		}
		l.chunks[l.eventCount/chunkLen][l.eventCount%chunkLen] = events[i]
		l.eventCount++
	}
}

// At returns the event with index i. The caller must not change it. It is valid until Truncate removes it.
func (l *Log) At(i int) *Event {
	if uint(i) >= uint(l.eventCount) {
		panic("trace: there is no event " + strconv.Itoa(i) + " of " + strconv.Itoa(l.eventCount))
	}
	return &l.chunks[uint(i)/chunkLen][uint(i)%chunkLen]
}

// Texts returns the texts by number. The slice must not be changed.
func (l *Log) Texts() []string { return slices.Clip(l.texts) }

// Text returns the text with that number, or "".
func (l *Log) Text(i uint32) string {
	if uint64(i) < uint64(len(l.texts)) {
		return l.texts[i]
	}
	return ""
}

// AddText adds a text and returns its number, from 0.
func (l *Log) AddText(s string) uint32 {
	l.texts = append(l.texts, s)
	return uint32(len(l.texts) - 1)
}

// Truncate shortens the log to the given numbers of events and texts, so that a run can continue differently from
// that point. It panics if the log has fewer.
func (l *Log) Truncate(eventCount, textCount int) {
	if eventCount < 0 || eventCount > l.eventCount || textCount < 0 || textCount > len(l.texts) {
		panic("trace: cannot keep " + strconv.Itoa(eventCount) + " events of " + strconv.Itoa(l.eventCount) +
			" and " + strconv.Itoa(textCount) + " texts of " + strconv.Itoa(len(l.texts)))
	}
	chunkCount := (eventCount + chunkLen - 1) / chunkLen
	clear(l.chunks[chunkCount:])
	l.chunks = l.chunks[:chunkCount]
	l.eventCount = eventCount
	clear(l.texts[textCount:])
	l.texts = l.texts[:textCount]
}

// Events returns a copy of the events with the indexes in [from, to).
func (l *Log) Events(from, to int) []Event {
	events := make([]Event, to-from)
	for i := range events {
		events[i] = *l.At(from + i)
	}
	return events
}

// Digest returns the digest of the first n events.
func (l *Log) Digest(n int) Digest {
	var d Digest
	for i := range n {
		d = d.Add(l.At(i))
	}
	return d
}
