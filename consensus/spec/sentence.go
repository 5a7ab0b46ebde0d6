package spec

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
)

// SentenceValues has the values for the placeholders of a sentence.
type SentenceValues struct {
	Node, Peer  consensus.NodeID
	Term        consensus.Term
	A, B, C, D  uint32
	TermFormat  TermFormat
	Entry       string   // describes request B of client Peer; empty if its command is not known
	ClientNames []string // of the first clients
}

// FillSentence replaces the placeholders in a sentence that describes an event (Rule.Sentences, Invariant.Violation):
//
//	{node} {peer}   the node's and the peer's name: N1, C1, nobody
//	{term}          the term or ballot, as AppendTerm writes it: 7, or 2.N3
//	{entry}         the command of request B of client Peer, or a no-op
//	{a} {b} {c} {d} the numbers
//	{a:node} …      the name of the node with that number
//	{a:term} …      the term or ballot with that number
//	{a:next} …      that number plus 1
//	{range}         the numbers from A to B: 3–5, or just 3
//
// Unknown placeholders stay as they are. A counted noun becomes singular after the number 1, and before a range of one.
func FillSentence(template string, values SentenceValues) string {
	var b []byte
	for {
		before, name, after, found := consensus.CutPlaceholder(template)
		if name == "range" && values.A == values.B {
			before = singularAtEnd(before)
		}
		b = append(b, before...)
		if !found {
			return string(b)
		}

		start, ok := len(b), false
		if b, ok = values.appendValue(b, name); !ok {
			b = append(b, "{"+name+"}"...)
		}

		template = after
		if len(name) == 1 && string(b[start:]) == "1" {
			template = singularAtStart(after)
		}
	}
}

// singularAtStart makes the counted noun after the leading space of text singular, if there is one.
func singularAtStart(text string) string {
	for _, noun := range slices.Backward(countedNouns[:]) {
		if rest, ok := strings.CutPrefix(text, " "+noun[1]); ok {
			return " " + noun[0] + rest
		}
	}
	return text
}

// singularAtEnd makes the counted noun before the trailing space of text singular, if there is one.
func singularAtEnd(text string) string {
	for _, noun := range slices.Backward(countedNouns[:]) {
		if rest, ok := strings.CutSuffix(text, noun[1]+" "); ok {
			return rest + noun[0] + " "
		}
	}
	return text
}

// countedNouns has the singular and the plural of what sentences count. The last match wins.
var countedNouns = [...][2]string{
	{"acceptance", "acceptances"}, {"acceptor", "acceptors"}, {"ack", "acks"}, {"byte", "bytes"}, {"chosen value", "chosen values"},
	{"entry", "entries"}, {"node", "nodes"}, {"node agrees", "nodes agree"}, {"node has", "nodes have"}, {"node is", "nodes are"},
	{"promise", "promises"}, {"proposal or vote", "proposals and votes"}, {"request", "requests"}, {"request is", "requests are"},
	{"slot", "slots"}, {"time", "times"}, {"vote", "votes"}, {"voter", "voters"},
	{"old voter", "old voters"}, {"new voter", "new voters"}, {"that has", "that have"}, {"txid", "txids"},
}

// appendValue appends the value of a placeholder. It returns false if the placeholder is unknown.
func (v SentenceValues) appendValue(b []byte, name string) ([]byte, bool) {
	switch name {
	case "node":
		return append(b, v.name(v.Node)...), true
	case "peer":
		return append(b, v.name(v.Peer)...), true
	case "entry":
		return append(b, v.entryText()...), true
	case "term":
		return AppendTerm(b, v.Term, v.TermFormat), true
	case "range":
		if v.A != v.B {
			b = strconv.AppendUint(b, uint64(v.A), 10)
			b = append(b, "–"...)
		}
		return v.appendNumber(b, "b")
	}
	return v.appendNumber(b, name)
}

// name returns the name of a node or a client.
func (v SentenceValues) name(id consensus.NodeID) string {
	if id.IsClient() && int(id-consensus.ClientFirst) < len(v.ClientNames) {
		return v.ClientNames[id-consensus.ClientFirst]
	}
	return id.String()
}

// entryText returns the value of the placeholder {entry}.
func (v SentenceValues) entryText() string {
	switch {
	case v.Entry != "":
		return v.Entry
	case v.Peer != consensus.None:
		return v.name(v.Peer) + "'s request " + strconv.FormatUint(uint64(v.B), 10)
	case v.B == consensus.SeqRed: // A Byzantine node has invented the entry.
		return consensus.Red
	}
	return "a no-op"
}

// appendNumber is appendValue for the placeholders {a} to {d}, which may have the suffix ":node", ":term" or ":next".
func (v SentenceValues) appendNumber(b []byte, name string) ([]byte, bool) {
	if name == "" || name[0] < 'a' || name[0] > 'd' {
		return b, false
	}
	number := [...]uint32{v.A, v.B, v.C, v.D}[name[0]-'a']
	switch name[1:] {
	case "":
		return strconv.AppendUint(b, uint64(number), 10), true
	case ":node":
		if number > math.MaxUint8 { // not a NodeID
			return strconv.AppendUint(b, uint64(number), 10), true
		}
		return append(b, v.name(consensus.NodeID(number))...), true
	case ":next":
		return strconv.AppendUint(b, uint64(number)+1, 10), true
	case ":term":
		return AppendTerm(b, consensus.Term(number), v.TermFormat), true
	}
	return b, false
}
