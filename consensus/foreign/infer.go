package foreign

import (
	"sort"

	"parley/consensus"
	"parley/consensus/phrase"
)

// This file helps the readers of formats to infer the entries that a trace leaves out.

// Bounds of inferring.
const (
	inferredMax = 1024 // entries from one line
	spansMax    = 256  // terms of one log
)

// nodeNamed returns a reader's state for a node, and adds the node if it is new. It fails if there are too many nodes.
func nodeNamed[Node any](nodes map[string]*Node, name string) (*Node, error) {
	if nodes[name] == nil {
		if len(nodes) == consensus.NodesMax {
			return nil, phrase.Errorf("the trace has more than {1} nodes", consensus.NodesMax)
		}
		nodes[name] = new(Node)
	}
	return nodes[name], nil
}

// entriesOfTerm returns the entries after one index and up to another, or the last inferredMax of them.
func entriesOfTerm(after, last, term uint64) []Entry {
	if last <= after {
		return nil
	}
	entries := make([]Entry, min(last-after, inferredMax))
	for i := range entries {
		entries[i] = Entry{Index: last - uint64(len(entries)-1-i), Term: term}
	}
	return entries
}

// termLog has the terms of the entries in a log. Term 0 is unknown.
type termLog struct {
	// spans has the first entry of each run of entries with the same term. Entries before them are unknown.
	spans []Entry
	last  uint64
}

// spansUpTo returns how many spans begin at an index or before it.
func (l *termLog) spansUpTo(index uint64) int {
	return sort.Search(len(l.spans), func(i int) bool { return l.spans[i].Index > index })
}

func (l *termLog) term(index uint64) uint64 {
	if n := l.spansUpTo(index); n > 0 && index <= l.last {
		return l.spans[n-1].Term
	}
	return 0
}

// put stores an entry. If the entry is new, it becomes the last one of the log.
func (l *termLog) put(e Entry) {
	if l.term(e.Index) != e.Term {
		l.resize(e.Index - 1)
		l.extend(e.Index, e.Term)
	}
}

// resize removes entries, or adds unknown ones.
func (l *termLog) resize(last uint64) {
	if last > l.last {
		l.extend(last, 0)
	} else {
		l.spans, l.last = l.spans[:l.spansUpTo(last)], last
	}
}

// extend appends entries of one term, up to a new last index.
func (l *termLog) extend(last, term uint64) {
	if l.term(l.last) != term {
		l.spans = append(l.spans, Entry{Index: l.last + 1, Term: term})
		l.spans = l.spans[max(0, len(l.spans)-spansMax):]
	}
	l.last = last
}
