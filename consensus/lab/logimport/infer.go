package logimport

import (
	"sort"

	"parley/consensus"
	"parley/internal/phrase"
)

// This file helps the readers of formats to infer the entries that a trace leaves out.

const (
	inferredEntriesMax = 1024 // for one line of a trace
	spansMax           = 256  // for one termLog
)

// findOrAddState returns a reader's state for a node, and adds the node if it is new. It fails if there are too many nodes.
func findOrAddState[Node any](nodes map[string]*Node, name string) (*Node, error) {
	if nodes[name] == nil {
		if len(nodes) == consensus.NodesMax {
			return nil, phrase.Errorf("the trace has more than {1} nodes", consensus.NodesMax)
		}
		nodes[name] = new(Node)
	}
	return nodes[name], nil
}

// entriesOfTerm returns the entries with the indexes after+1 to last, or only the last inferredEntriesMax of them.
func entriesOfTerm(after, last, term uint64) []Entry {
	if last <= after {
		return nil
	}
	entries := make([]Entry, min(last-after, inferredEntriesMax))
	for i := range entries {
		entries[i] = Entry{Index: last - uint64(len(entries)-1-i), Term: term}
	}
	return entries
}

// termLog has the terms of the entries in a log. Term 0 is unknown.
type termLog struct {
	// A span is a sequence of entries with the same term. Entries before the first span are unknown.
	spanStarts []Entry
	lastIndex  uint64
}

// countSpansUpTo returns how many spans begin at or before index.
func (l *termLog) countSpansUpTo(index uint64) int {
	return sort.Search(len(l.spanStarts), func(i int) bool { return l.spanStarts[i].Index > index })
}

func (l *termLog) termAt(index uint64) uint64 {
	if n := l.countSpansUpTo(index); n > 0 && index <= l.lastIndex {
		return l.spanStarts[n-1].Term
	}
	return 0
}

// put stores an entry. If the entry is new, it becomes the last one of the log.
func (l *termLog) put(e Entry) {
	if l.termAt(e.Index) != e.Term {
		l.resize(e.Index - 1)
		l.extend(e.Index, e.Term)
	}
}

// resize removes entries or adds unknown ones, so that the log ends at index last.
func (l *termLog) resize(last uint64) {
	if last > l.lastIndex {
		l.extend(last, 0)
	} else {
		l.spanStarts, l.lastIndex = l.spanStarts[:l.countSpansUpTo(last)], last
	}
}

// extend appends entries of one term, up to a new last index.
func (l *termLog) extend(last, term uint64) {
	if l.termAt(l.lastIndex) != term {
		l.spanStarts = append(l.spanStarts, Entry{Index: l.lastIndex + 1, Term: term})
		l.spanStarts = l.spanStarts[max(0, len(l.spanStarts)-spansMax):]
	}
	l.lastIndex = last
}
