package foreign

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"time"
)

// etcdLine is a line of a log with an event for the TraceLogger of etcd's raft.
type etcdLine struct {
	Zap   loggerTime `json:"ts"`
	Slog  loggerTime `json:"time"`
	Event etcdEvent
}

// loggerTime is a time that a logging library has written. It stays zero if its form is unknown.
type loggerTime time.Time

func (t *loggerTime) UnmarshalJSON(b []byte) error {
	if (*lineTime)(t).UnmarshalJSON(b) != nil {
		parsed, _ := time.Parse(`"2006-01-02T15:04:05Z0700"`, string(b))
		*t = loggerTime(parsed)
	}
	return nil
}

// etcdEvent has the state of a node. That is the state before a received message is handled.
type etcdEvent struct {
	Name string
	Node string `json:"nid"`
	Role string
	Last uint64 `json:"log"`
	// Conf has the voters, and during a joint configuration also the old ones.
	Conf  [2][]string
	State struct {
		Term, Commit uint64
		Vote         string
	}
	Message *etcdMessage `json:"msg"`
}

type etcdMessage struct {
	Type, From, To                           string
	Term, Index, LogTerm, Commit, RejectHint uint64
	// Entries is the number of entries. For a snapshot, it is the last index.
	Entries uint64
	Reject  bool
}

var (
	etcdMark  = []byte(`"nid"`)
	etcdRoles = map[string]string{"StateFollower": Follower, "StatePreCandidate": PreCandidate, "StateCandidate": Candidate, "StateLeader": Leader}
	etcdKinds = map[string]string{
		"MsgVote": RequestVote, "MsgVoteResp": RequestVoteReply, "MsgSnap": InstallSnapshot,
		"MsgApp": AppendEntries, "MsgAppResp": AppendEntriesReply, "MsgHeartbeat": AppendEntries, "MsgHeartbeatResp": AppendEntriesReply,
	}
)

func recognizeEtcd(head []byte) bool {
	for line := range bytes.Lines(head) {
		var l etcdLine
		if bytes.Contains(line, etcdMark) && json.Unmarshal(line, &l) == nil && l.Event.Node != "" {
			return true
		}
	}
	return false
}

// readEtcd reads the trace of etcd's raft. It skips other lines of the same log.
//
// The trace has the length of each log, but no entries. Their terms follow from the protocol: what a leader appends has
// its term, and what a follower accepts is a part of its leader's log.
func readEtcd(r io.Reader, add func(Record) error) error {
	reader := etcdReader{nodes: map[string]*etcdNode{}, add: add}
	return EachLine(r, func(line []byte) error {
		var l etcdLine
		if !bytes.Contains(line, etcdMark) {
			return nil
		}
		if err := decodeLine(line, &l); err != nil || l.Event.Node == "" {
			return err
		}
		at := time.Time(l.Zap)
		if at.IsZero() {
			at = time.Time(l.Slog)
		}
		return reader.read(at, &l.Event)
	})
}

type etcdReader struct {
	nodes map[string]*etcdNode
	add   func(Record) error
}

type etcdNode struct {
	before etcdEvent // the last event
	log    termLog
	// handling is the last received message, until the node replies.
	handling *etcdMessage
	// starting says that the node has not read its term and vote yet.
	starting bool
}

// read adds the records for one event.
func (r *etcdReader) read(at time.Time, e *etcdEvent) error {
	n, err := nodeNamed(r.nodes, e.Node)
	if err != nil {
		return err
	}
	record := Record{Time: at, Node: e.Node}
	switch {
	case e.Name == "InitState": // The commit index of this event is that of the snapshot on the disk.
		n.log.resize(e.Last)
		n.starting, n.handling, n.before = true, nil, *e
		record.Start, record.Snapshot, record.Last = true, e.State.Commit, &Entry{Index: e.Last}
		return r.add(record)
	case n.starting && e.Name == "ApplyConfChange":
		return nil
	}

	kept, dropped := r.followLog(n, e, &record)
	if dropped {
		if err := r.add(Record{Time: at, Node: e.Node, Last: &Entry{Index: kept}}); err != nil {
			return err
		}
	}
	changed := n.starting || dropped || e.State != n.before.State || e.Role != n.before.Role || e.Last != n.before.Last
	if changed {
		record.Term, record.Commit, record.Role = new(e.State.Term), new(e.State.Commit), etcdRoles[e.Role]
		record.Vote, record.Last = new(e.State.Vote), &Entry{Index: e.Last}
		if e.State.Vote == "0" {
			record.Vote = new("")
		}
	}
	if e.Name == "ApplyConfChange" { // This event still has the old configuration.
		e.Conf = n.before.Conf
	} else if !slices.Equal(e.Conf[0], n.before.Conf[0]) {
		record.Voters, changed = e.Conf[0], true
	}
	n.followMessage(e, &record)
	n.before, n.starting = *e, false
	if !changed && record.Entries == nil && record.Sent == nil && record.Received == nil {
		return nil
	}
	return r.add(record)
}

// followMessage puts the message of an event into a record. Nodes send themselves messages too, which are left out.
func (n *etcdNode) followMessage(e *etcdEvent, record *Record) {
	m := e.Message
	if m == nil || m.From == m.To {
		return
	}
	message := &Message{Kind: etcdKinds[m.Type], Term: m.Term, Fields: map[string]any{"type": m.Type}}
	switch m.Type {
	case "MsgVote":
		message.Fields["index"], message.Fields["logTerm"] = m.Index, m.LogTerm
	case "MsgApp":
		message.Entries = int(min(m.Entries, inferredMax))
		message.Fields["index"], message.Fields["logTerm"], message.Fields["commit"] = m.Index, m.LogTerm, m.Commit
	case "MsgHeartbeat":
		message.Fields["commit"] = m.Commit
	case "MsgSnap":
		message.Fields["index"] = m.Entries
	case "MsgAppResp":
		message.OK, message.Fields["index"] = new(!m.Reject), m.Index
		if m.Reject {
			message.Fields["rejectHint"], message.Fields["logTerm"] = m.RejectHint, m.LogTerm
		}
	case "MsgVoteResp", "MsgHeartbeatResp":
		message.OK = new(!m.Reject)
	}
	if m.To == e.Node {
		message.From, record.Received, n.handling = m.From, message, m
		return
	}
	if message.Kind == AppendEntriesReply && n.handling != nil && n.handling.Term == m.Term {
		record.Leader = new(m.To)
	}
	message.To, record.Sent, n.handling = m.To, message, nil
}

// followLog infers how the log has changed since the node's last event, and puts that into a record. If the entries
// after an index were dropped for others that are unknown, it returns that index.
func (r *etcdReader) followLog(n *etcdNode, e *etcdEvent, record *Record) (kept uint64, dropped bool) {
	request := n.handling
	switch {
	case e.Role == "StateLeader" && n.before.Role == "StateLeader" && e.State.Term == n.before.State.Term:
		record.Entries = entriesOfTerm(n.log.last, e.Last, e.State.Term)

	case n.before.State.Term == 1 && n.before.Last == 0 && e.Name == "ApplyConfChange" && request == nil:
		record.Entries = entriesOfTerm(0, e.Last, 1) // a new cluster begins with an entry for each member

	case request == nil || request.Term != e.State.Term: // The node handles no message of its leader.

	case request.Type == "MsgSnap" && e.Name == "ApplyConfChange": // the node restores the snapshot
		record.Snapshot = request.Entries
		n.log = termLog{}

	case e.acceptsEntries(request) && request.Index >= n.before.State.Commit:
		record.Entries = r.entriesOf(request)
		kept = request.Index
		dropped = n.log.last > kept && (len(record.Entries) == 0 || record.Entries[0].Index > kept+1)
	}
	if dropped {
		n.log.resize(kept)
	}
	for _, entry := range record.Entries {
		n.log.put(entry)
	}
	n.log.resize(e.Last)
	return kept, dropped
}

// acceptsEntries reports whether the event sends a reply that accepts new entries of a request.
func (e *etcdEvent) acceptsEntries(request *etcdMessage) bool {
	reply := e.Message
	isReply := request.Type == "MsgApp" && reply != nil && reply.Type == "MsgAppResp" && reply.From == e.Node
	return isReply && !reply.Reject && reply.Index > request.Index
}

// entriesOf returns the last entries of a message, as far as their terms are known.
func (r *etcdReader) entriesOf(m *etcdMessage) []Entry {
	entries := entriesOfTerm(m.Index, m.Index+m.Entries, m.Term)
	if m.LogTerm == m.Term { // terms in a log do not decrease
		return entries
	}
	leader := r.nodes[m.From]
	if leader == nil || leader.before.State.Term != m.Term { // In a later term, the sender may have another log.
		return nil
	}
	for i := len(entries) - 1; i >= 0; i-- {
		if entries[i].Term = leader.log.term(entries[i].Index); entries[i].Term == 0 {
			return entries[i+1:]
		}
	}
	return entries
}
