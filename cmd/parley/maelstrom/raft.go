package maelstrom

import (
	"maps"
	"slices"
	"strings"

	"parley/consensus/lab/logimport"
)

// Bounds on the data that is taken from messages.
const (
	fieldsMax      = 12      // fields of a message in the trace
	entriesMax     = 256     // new entries in a record
	unansweredMax  = 64      // AppendEntries that a node has received and not answered
	termOrIndexMax = 100_000 // larger numbers mean something else, such as a time
)

// commandDepthMax is how many levels of nested objects in a log entry are searched for a command.
const commandDepthMax = 2

// raftKinds maps the usual message types, normalized, to the kinds of Raft's requests and their replies. A type with
// a suffix, such as request_vote_res, is the reply, unless the suffix means "request" (see guessKind).
var raftKinds = map[string]struct{ request, reply string }{
	"requestvote":     {logimport.RequestVote, logimport.RequestVoteReply},
	"appendentries":   {logimport.AppendEntries, logimport.AppendEntriesReply},
	"prevote":         {logimport.PreVote, logimport.PreVoteReply},
	"installsnapshot": {logimport.InstallSnapshot, logimport.InstallSnapshotReply},
}

// normalize returns the same name for vote_granted, voteGranted and vote-granted.
func normalize(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", ""))
}

// fieldValue returns the value of the field with a normalized name, or nil.
func fieldValue(body any, name string) any {
	fields, _ := body.(object)
	for fieldName, value := range fields {
		if normalize(fieldName) == name {
			return value
		}
	}
	return nil
}

// termOrIndex returns the value of a field, and whether it is a plausible term or index.
func termOrIndex(body any, name string) (uint64, bool) {
	if n, ok := wholeNumber(fieldValue(body, name)); ok && n <= termOrIndexMax {
		return n, true
	}
	return 0, false
}

// traceMessage converts a message to its form in the trace.
func traceMessage(m *message) *logimport.Message {
	traced := &logimport.Message{To: m.Dest, Kind: guessKind(m), Fields: clippedFields(m.Body)}
	traced.Term, _ = termOrIndex(m.Body, "term")
	for _, name := range []string{"votegranted", "granted", "success"} {
		if ok, found := fieldValue(m.Body, name).(bool); found {
			traced.OK = &ok
		}
	}
	entries, _ := fieldValue(m.Body, "entries").([]any)
	traced.Entries = len(entries)
	return traced
}

// clippedFields returns at most fieldsMax fields of a body, without its type. Long names and values are cut off.
func clippedFields(body object) object {
	fields := object{}
	for _, name := range slices.Sorted(maps.Keys(body)) {
		value := body[name]
		if encoded := toJSON(value); len(encoded) > clipBytesMax {
			value = clip(encoded)
		}
		if name != "type" && len(fields) < fieldsMax {
			fields[clip(name)] = value
		}
	}
	return fields
}

// guessKind maps the type of a message to one of Raft's kinds of messages. Other types are returned as they are.
func guessKind(m *message) string {
	kind := clip(m.kind())
	for prefix, kinds := range raftKinds {
		switch rest, found := strings.CutPrefix(normalize(m.kind()), prefix); {
		case !found:
		case slices.Contains([]string{"", "req", "request", "args", "rpc"}, rest):
			kind = kinds.request
		default:
			kind = kinds.reply
		}
	}
	if kind == logimport.RequestVote && fieldValue(m.Body, "prevote") == true {
		return logimport.PreVote
	}
	return kind
}

// raftGuess is the state of a node as its messages suggest it. The page draws that state, but no check uses it.
type raftGuess struct {
	term, commitIndex uint64
	isLeader          bool
	logTerms          []uint64 // the terms of the entries in the trace, from index 1; 0 is unknown
	unansweredAppends map[requestID]*appendEntries
}

// requestID names a request by its sender and the JSON of its msg_id.
type requestID struct{ sender, msgID string }

// appendEntries is the content of an AppendEntries. It describes the log of the sender, and of a node that accepts it.
type appendEntries struct {
	entries     []logimport.Entry
	commitIndex uint64
}

// observeReceived keeps an AppendEntries until the node replies. Its entries count only if the reply accepts them.
func (g *raftGuess) observeReceived(from string, m *message) {
	if fieldValue(m.Body, "prevlogindex") == nil {
		return
	}
	if g.unansweredAppends == nil || len(g.unansweredAppends) == unansweredMax {
		g.unansweredAppends = map[requestID]*appendEntries{}
	}
	g.unansweredAppends[requestID{from, clip(toJSON(m.Body["msg_id"]))}] = g.readEntries(m)
}

// observeSent updates the guess to the state that a message from the node implies. It returns the trace record for the
// message and that state.
func (g *raftGuess) observeSent(node string, m *message) logimport.Record {
	sent := traceMessage(m)
	record := logimport.Record{Node: node, Sent: sent}
	accepts := sent.OK != nil && *sent.OK
	switch {
	case sent.Term == 0 || sent.Term < g.term: // The threads of a node may write their messages out of order.
		return record
	case sent.Kind == logimport.RequestVote && (sent.Term > g.term || !g.isLeader):
		record.Role, record.Vote = logimport.Candidate, &node
	case sent.Kind == logimport.AppendEntries:
		record.Role, record.Leader = logimport.Leader, &node
		g.applyAppendEntries(&record, g.readEntries(m))
	case sent.Kind == logimport.RequestVoteReply && accepts:
		record.Role, record.Vote = logimport.Follower, &sent.To
	case sent.Kind == logimport.AppendEntriesReply && accepts:
		record.Role, record.Leader = logimport.Follower, &sent.To
		request := requestID{m.Dest, clip(toJSON(m.Body["in_reply_to"]))}
		g.applyAppendEntries(&record, g.unansweredAppends[request])
		delete(g.unansweredAppends, request)
	case sent.Term > g.term && (sent.Kind == logimport.RequestVoteReply || sent.Kind == logimport.AppendEntriesReply):
		record.Role = logimport.Follower
	default:
		return record
	}
	record.Term = &sent.Term
	g.term = sent.Term
	g.isLeader = record.Role == logimport.Leader
	return record
}

// readEntries reads an AppendEntries. It leaves out the entries at the beginning that the trace has already, and
// returns nil if the message has no valid prevLogIndex.
func (g *raftGuess) readEntries(m *message) *appendEntries {
	index, ok := termOrIndex(m.Body, "prevlogindex")
	if !ok {
		return nil
	}
	request := new(appendEntries)
	add := func(term uint64, entry any) {
		if index > 0 && (len(request.entries) > 0 || !g.hasEntry(index, term)) { // after the first new entry, all are added
			command := findCommand(entry, commandDepthMax)
			request.entries = append(request.entries, logimport.Entry{Index: index, Term: term, Data: command})
		}
	}
	term, _ := termOrIndex(m.Body, "prevlogterm")
	add(term, nil)
	entries, _ := fieldValue(m.Body, "entries").([]any)
	for _, entry := range entries {
		if len(request.entries) == entriesMax || index == termOrIndexMax {
			break
		}
		index++
		term, _ := termOrIndex(entry, "term")
		add(term, entry)
	}
	request.commitIndex, _ = termOrIndex(m.Body, "leadercommit")
	request.commitIndex = min(request.commitIndex, index)
	return request
}

// hasEntry reports whether the trace already shows this entry in the node's log. index must be at least 1.
func (g *raftGuess) hasEntry(index, term uint64) bool {
	return index <= uint64(len(g.logTerms)) && g.logTerms[index-1] == term
}

// applyAppendEntries adds the entries and the commit index of an AppendEntries to a record. request may be nil.
func (g *raftGuess) applyAppendEntries(record *logimport.Record, request *appendEntries) {
	if request == nil {
		return
	}
	for _, e := range request.entries {
		if !g.hasEntry(e.Index, e.Term) {
			gap := make([]uint64, max(0, int(e.Index)-1-len(g.logTerms)))
			padded := append(g.logTerms, gap...)
			g.logTerms = append(padded[:e.Index-1], e.Term)
		}
	}
	record.Entries = request.entries
	if request.commitIndex > g.commitIndex {
		g.commitIndex = request.commitIndex
		record.Commit = &request.commitIndex
	}
}

// findCommand searches a log entry for a client's request, through at most depth levels of nested objects. It returns
// the request as a command of the machine kv, or "" if it finds none.
func findCommand(entry any, depth int) string {
	fields, _ := entry.(object)
	key := "k" + toJSON(fields["key"])
	switch fields["type"] {
	case "read":
		return clip("get " + key)
	case "write":
		return clip("set " + key + " " + toJSON(fields["value"]))
	case "cas":
		return clip("cas " + key + " " + toJSON(fields["from"]) + " " + toJSON(fields["to"]))
	}
	for _, inner := range fields {
		if _, isObject := inner.(object); isObject && depth > 0 {
			if command := findCommand(inner, depth-1); command != "" {
				return command
			}
		}
	}
	return ""
}
