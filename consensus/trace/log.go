package trace

import (
	"slices"
	"strconv"
)

// Log is an append-only list of events, with the texts that they refer to. The events are in chunks
// of fixed size, so a growing log never moves them. The zero value is an empty log.
type Log struct {
	chunks []*[chunkLen]Event
	n      int // the number of events
	texts  []string
}

// chunkLen is the number of events of a chunk: 160 KiB.
const chunkLen = 4096

// Len returns the number of events.
func (l *Log) Len() int { return l.n }

// Append adds events.
func (l *Log) Append(events ...Event) {
	for i := range events {
		if l.n%chunkLen == 0 && l.n/chunkLen == len(l.chunks) {
			l.chunks = append(l.chunks, new([chunkLen]Event))
		}
		l.chunks[l.n/chunkLen][l.n%chunkLen] = events[i]
		l.n++
	}
}

// At returns event i, from 0. It must not be changed. It is valid until Truncate removes it.
func (l *Log) At(i int) *Event {
	if uint(i) >= uint(l.n) {
		panic("trace: there is no event " + strconv.Itoa(i) + " of " + strconv.Itoa(l.n))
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

// Truncate shortens the log to n events and the given number of texts, for a fork. It panics if there are
// fewer.
func (l *Log) Truncate(n, texts int) {
	if n < 0 || n > l.n || texts < 0 || texts > len(l.texts) {
		panic("trace: cannot keep " + strconv.Itoa(n) + " events of " + strconv.Itoa(l.n) +
			" and " + strconv.Itoa(texts) + " texts of " + strconv.Itoa(len(l.texts)))
	}
	keep := (n + chunkLen - 1) / chunkLen
	clear(l.chunks[keep:])
	l.chunks = l.chunks[:keep]
	l.n = n
	clear(l.texts[texts:])
	l.texts = l.texts[:texts]
}

// Events returns a copy of the events from number from up to, but not including, number to.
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
