package maelstrom

import (
	"maps"
	"slices"
	"strings"

	"parley/consensus/foreign"
)

// Bounds of what is kept of messages.
const (
	fieldsMax     = 12      // fields of a message in the trace
	entriesMax    = 256     // new entries in a record
	unansweredMax = 64      // AppendEntries that a node has received and not answered
	numberMax     = 100_000 // terms and indexes; larger ones mean something else, such as a time
)

// raftKinds has the kinds of Raft's requests and their replies, by their usual types after normalize. A type with
// more letters after these, such as request_vote_res, is the reply.
var raftKinds = map[string]struct{ request, reply string }{
	"requestvote":     {foreign.RequestVote, foreign.RequestVoteReply},
	"appendentries":   {foreign.AppendEntries, foreign.AppendEntriesReply},
	"prevote":         {foreign.PreVote, foreign.PreVoteReply},
	"installsnapshot": {foreign.InstallSnapshot, foreign.InstallSnapshotReply},
}

// normalize returns the same name for vote_granted, voteGranted and vote-granted.
func normalize(name string) string {
	return strings.ToLower(strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", ""))
}

// field returns the value of the field with a normalized name, or nil.
func field(body any, name string) any {
	fields, _ := body.(object)
	for other, value := range fields {
		if normalize(other) == name {
			return value
		}
	}
	return nil
}

// smallNumber returns the field with a term or an index, and whether there is one.
func smallNumber(body any, name string) (uint64, bool) {
	if n, ok := wholeNumber(field(body, name)); ok && n <= numberMax {
		return n, true
	}
	return 0, false
}

// describe returns a message as the trace has it.
func describe(m *message) *foreign.Message {
	d := &foreign.Message{To: m.Dest, Kind: guessKind(m), Fields: object{}}
	for _, name := range slices.Sorted(maps.Keys(m.Body)) {
		value := m.Body[name]
		if written := toJSON(value); len(written) > clipMax {
			value = clip(written)
		}
		if name != "type" && len(d.Fields) < fieldsMax {
			d.Fields[clip(name)] = value
		}
	}
	d.Term, _ = smallNumber(m.Body, "term")
	for _, name := range []string{"votegranted", "granted", "success"} {
		if ok, found := field(m.Body, name).(bool); found {
			d.OK = &ok
		}
	}
	entries, _ := field(m.Body, "entries").([]any)
	d.Entries = len(entries)
	return d
}

// guessKind returns the kind of Raft's message that the type of a message names. Other types are returned as they are.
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
	if kind == foreign.RequestVote && field(m.Body, "prevote") == true {
		return foreign.PreVote
	}
	return kind
}

// raftGuess is the state of a node as its messages suggest it. The page draws that state, but no check uses it.
type raftGuess struct {
	term, commit uint64
	leads        bool
	logTerms     []uint64 // the terms of the entries in the trace, from index 1; 0 is unknown
	unanswered   map[call]*appendEntries
}

// call names a request by its sender and the JSON of its msg_id.
type call struct{ from, id string }

// appendEntries is what an AppendEntries says about the log of its sender, and of a node that accepts it.
type appendEntries struct {
	entries []foreign.Entry
	commit  uint64
}

// noteReceived keeps an AppendEntries until the node replies. Its entries count only if the reply accepts them.
func (g *raftGuess) noteReceived(from string, m *message) {
	if field(m.Body, "prevlogindex") == nil {
		return
	}
	if g.unanswered == nil || len(g.unanswered) == unansweredMax {
		g.unanswered = map[call]*appendEntries{}
	}
	g.unanswered[call{from, clip(toJSON(m.Body["msg_id"]))}] = g.readEntries(m)
}

// recordOfSent returns the record of a message that the node has sent, with the state that the message implies.
func (g *raftGuess) recordOfSent(node string, m *message) foreign.Record {
	d := describe(m)
	r := foreign.Record{Node: node, Sent: d}
	accepts := d.OK != nil && *d.OK
	switch {
	case d.Term == 0 || d.Term < g.term: // The threads of a node may write their messages out of order.
		return r
	case d.Kind == foreign.RequestVote && (d.Term > g.term || !g.leads):
		r.Role, r.Vote = foreign.Candidate, &node
	case d.Kind == foreign.AppendEntries:
		r.Role, r.Leader = foreign.Leader, &node
		g.learn(&r, g.readEntries(m))
	case d.Kind == foreign.RequestVoteReply && accepts:
		r.Role, r.Vote = foreign.Follower, &d.To
	case d.Kind == foreign.AppendEntriesReply && accepts:
		r.Role, r.Leader = foreign.Follower, &d.To
		request := call{m.Dest, clip(toJSON(m.Body["in_reply_to"]))}
		g.learn(&r, g.unanswered[request])
		delete(g.unanswered, request)
	case d.Term > g.term && (d.Kind == foreign.RequestVoteReply || d.Kind == foreign.AppendEntriesReply):
		r.Role = foreign.Follower
	default:
		return r
	}
	r.Term, g.term, g.leads = &d.Term, d.Term, r.Role == foreign.Leader
	return r
}

// readEntries reads an AppendEntries. It leaves out the entries at the beginning that the trace has already, and
// returns nil if the message does not say where its entries belong.
func (g *raftGuess) readEntries(m *message) *appendEntries {
	index, ok := smallNumber(m.Body, "prevlogindex")
	if !ok {
		return nil
	}
	a := new(appendEntries)
	add := func(term uint64, entry any) {
		if index > 0 && (len(a.entries) > 0 || !g.has(index, term)) {
			a.entries = append(a.entries, foreign.Entry{Index: index, Term: term, Data: commandIn(entry, 2)})
		}
	}
	term, _ := smallNumber(m.Body, "prevlogterm")
	add(term, nil)
	entries, _ := field(m.Body, "entries").([]any)
	for _, entry := range entries {
		if len(a.entries) == entriesMax || index == numberMax {
			break
		}
		index++
		term, _ := smallNumber(entry, "term")
		add(term, entry)
	}
	a.commit, _ = smallNumber(m.Body, "leadercommit")
	a.commit = min(a.commit, index)
	return a
}

// has reports whether the trace has an entry in the node's log.
func (g *raftGuess) has(index, term uint64) bool {
	return index <= uint64(len(g.logTerms)) && g.logTerms[index-1] == term
}

// learn adds the entries and the commit index of an AppendEntries to a record. a may be nil.
func (g *raftGuess) learn(r *foreign.Record, a *appendEntries) {
	if a == nil {
		return
	}
	for _, e := range a.entries {
		if !g.has(e.Index, e.Term) {
			before := make([]uint64, max(0, int(e.Index)-1-len(g.logTerms)))
			g.logTerms = append(append(g.logTerms, before...)[:e.Index-1], e.Term)
		}
	}
	r.Entries = a.entries
	if a.commit > g.commit {
		r.Commit, g.commit = &a.commit, a.commit
	}
}

// commandIn returns the request of a client that an entry holds at most depth objects deep, as a command of the
// machine kv. It returns "" if it finds none.
func commandIn(entry any, depth int) string {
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
			if command := commandIn(inner, depth-1); command != "" {
				return command
			}
		}
	}
	return ""
}
