package logimport

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
	"time"
)

// etcdLine is a line that a TraceLogger of etcd's raft has written. The name of the time field depends on the logger.
type etcdLine struct {
	ZapTime  loggerTime `json:"ts"`
	SlogTime loggerTime `json:"time"`
	Event    etcdEvent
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

// etcdEvent has the state of a node. If the node receives a message, it is the state before the message is handled.
type etcdEvent struct {
	Name      string
	Node      string `json:"nid"`
	Role      string
	LastIndex uint64 `json:"log"`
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
	etcdNodeKey = []byte(`"nid"`)
	etcdRoles   = map[string]string{
		"StateFollower": Follower, "StatePreCandidate": PreCandidate, "StateCandidate": Candidate, "StateLeader": Leader,
	}
	etcdKinds = map[string]string{
		"MsgVote": RequestVote, "MsgVoteResp": RequestVoteReply, "MsgSnap": InstallSnapshot,
		"MsgApp": AppendEntries, "MsgAppResp": AppendEntriesReply,
		"MsgHeartbeat": AppendEntries, "MsgHeartbeatResp": AppendEntriesReply,
	}
)

func recognizeEtcd(head []byte) bool {
	for line := range bytes.Lines(head) {
		var l etcdLine
		if bytes.Contains(line, etcdNodeKey) && json.Unmarshal(line, &l) == nil && l.Event.Node != "" {
			return true
		}
	}
	return false
}

// readEtcd reads the trace of etcd's raft. It skips other lines of the same log.
//
// The trace has the length of each log, but no entries. Their terms follow from the protocol: a leader appends
// entries of its own term, and a follower accepts entries from its leader's log.
func readEtcd(r io.Reader, add func(Record) error) error {
	reader := etcdReader{nodes: map[string]*etcdNode{}, addRecord: add}
	return EachLine(r, func(line []byte) error {
		var parsed etcdLine
		if !bytes.Contains(line, etcdNodeKey) {
			return nil
		}
		if err := decodeLine(line, &parsed); err != nil || parsed.Event.Node == "" {
			return err
		}
		timestamp := time.Time(parsed.ZapTime)
		if timestamp.IsZero() {
			timestamp = time.Time(parsed.SlogTime)
		}
		return reader.readEvent(timestamp, &parsed.Event)
	})
}

type etcdReader struct {
	nodes     map[string]*etcdNode
	addRecord func(Record) error
}

type etcdNode struct {
	previousEvent etcdEvent
	log           termLog
	// unansweredMessage is the last received message. It is nil after the node has sent a message.
	unansweredMessage *etcdMessage
	// isStarting is true until the node has loaded its term and vote.
	isStarting bool
}

// readEvent adds the records for one event.
func (r *etcdReader) readEvent(timestamp time.Time, e *etcdEvent) error {
	node, err := findOrAddState(r.nodes, e.Node)
	if err != nil {
		return err
	}
	record := Record{Time: timestamp, Node: e.Node}
	switch {
	case e.Name == "InitState":
		node.recordStart(e, &record)
		return r.addRecord(record)
	case node.isStarting && e.Name == "ApplyConfChange":
		return nil
	}

	lastKept, truncated := r.inferLogChange(node, e, &record)
	if truncated {
		if err := r.addRecord(Record{Time: timestamp, Node: e.Node, Last: &Entry{Index: lastKept}}); err != nil {
			return err
		}
	}
	stateDiffers := e.State != node.previousEvent.State || e.Role != node.previousEvent.Role || e.LastIndex != node.previousEvent.LastIndex
	stateChanged := node.isStarting || truncated || stateDiffers
	if stateChanged {
		e.recordState(&record)
	}
	votersChanged := node.recordVoters(e, &record)
	node.recordMessage(e, &record)
	node.previousEvent = *e
	node.isStarting = false
	hasMessage := record.Sent != nil || record.Received != nil
	isWorthRecording := stateChanged || votersChanged || record.Entries != nil || hasMessage
	if !isWorthRecording {
		return nil
	}
	return r.addRecord(record)
}

// recordStart resets the node for an InitState event, and puts the start into a record.
func (n *etcdNode) recordStart(e *etcdEvent, record *Record) {
	n.log.resize(e.LastIndex)
	n.previousEvent = *e
	n.unansweredMessage = nil
	n.isStarting = true
	record.Start = true
	record.Snapshot = e.State.Commit // In this event, the commit index is that of the snapshot on the disk.
	record.Last = &Entry{Index: e.LastIndex}
}

// recordState puts the node's state at an event into a record.
func (e *etcdEvent) recordState(record *Record) {
	record.Term = new(e.State.Term)
	record.Commit = new(e.State.Commit)
	record.Role = etcdRoles[e.Role]
	record.Last = &Entry{Index: e.LastIndex}
	record.Vote = new(e.State.Vote)
	if e.State.Vote == "0" { // etcd's ID for nobody
		record.Vote = new("")
	}
}

// recordVoters puts the voters into a record if they have changed. An ApplyConfChange event still has the old
// configuration, so its Conf is replaced by that of the previous event.
func (n *etcdNode) recordVoters(e *etcdEvent, record *Record) (changed bool) {
	if e.Name == "ApplyConfChange" {
		e.Conf = n.previousEvent.Conf
	}
	if slices.Equal(e.Conf[0], n.previousEvent.Conf[0]) {
		return false
	}
	record.Voters = e.Conf[0]
	return true
}

// recordMessage puts the message of an event into a record. It skips a message that a node sends to itself.
func (n *etcdNode) recordMessage(e *etcdEvent, record *Record) {
	raw := e.Message
	if raw == nil || raw.From == raw.To {
		return
	}
	message := raw.toMessage()
	if raw.To == e.Node {
		message.From = raw.From
		record.Received = message
		n.unansweredMessage = raw
		return
	}
	if message.Kind == AppendEntriesReply && n.unansweredMessage != nil && n.unansweredMessage.Term == raw.Term {
		record.Leader = new(raw.To)
	}
	message.To = raw.To
	record.Sent = message
	n.unansweredMessage = nil
}

// toMessage converts a message, without From and To.
func (raw *etcdMessage) toMessage() *Message {
	message := &Message{Kind: etcdKinds[raw.Type], Term: raw.Term, Fields: map[string]any{"type": raw.Type}}
	switch raw.Type {
	case "MsgVote":
		message.Fields["index"], message.Fields["logTerm"] = raw.Index, raw.LogTerm
	case "MsgApp":
		message.Entries = int(min(raw.Entries, inferredEntriesMax))
		message.Fields["index"], message.Fields["logTerm"] = raw.Index, raw.LogTerm
		message.Fields["commit"] = raw.Commit
	case "MsgHeartbeat":
		message.Fields["commit"] = raw.Commit
	case "MsgSnap":
		message.Fields["index"] = raw.Entries
	case "MsgAppResp":
		message.OK = new(!raw.Reject)
		message.Fields["index"] = raw.Index
		if raw.Reject {
			message.Fields["rejectHint"], message.Fields["logTerm"] = raw.RejectHint, raw.LogTerm
		}
	case "MsgVoteResp", "MsgHeartbeatResp":
		message.OK = new(!raw.Reject)
	}
	return message
}

// inferLogChange works out how the log has changed since the node's previous event, and puts the change into the record
// and into n.log. If unknown entries have replaced the end of the log, truncated is true, and lastKept is the index of
// the last entry that remains.
func (r *etcdReader) inferLogChange(n *etcdNode, e *etcdEvent, record *Record) (lastKept uint64, truncated bool) {
	request := n.unansweredMessage
	isNewCluster := n.previousEvent.State.Term == 1 && n.previousEvent.LastIndex == 0
	switch {
	case e.Role == "StateLeader" && n.previousEvent.Role == "StateLeader" && e.State.Term == n.previousEvent.State.Term:
		record.Entries = entriesOfTerm(n.log.lastIndex, e.LastIndex, e.State.Term)

	case isNewCluster && e.Name == "ApplyConfChange" && request == nil:
		record.Entries = entriesOfTerm(0, e.LastIndex, 1) // a new cluster begins with an entry for each member

	case request == nil || request.Term != e.State.Term: // The node is not handling a message from its leader.

	case request.Type == "MsgSnap" && e.Name == "ApplyConfChange": // the node restores the snapshot
		record.Snapshot = request.Entries
		n.log = termLog{}

	case e.acceptsEntries(request) && request.Index >= n.previousEvent.State.Commit:
		record.Entries = r.knownEntries(request)
		lastKept = request.Index
		truncated = n.log.lastIndex > lastKept && (len(record.Entries) == 0 || record.Entries[0].Index > lastKept+1)
	}
	if truncated {
		n.log.resize(lastKept)
	}
	for _, entry := range record.Entries {
		n.log.put(entry)
	}
	n.log.resize(e.LastIndex)
	return lastKept, truncated
}

// acceptsEntries reports whether the event sends a reply that accepts new entries of a request.
func (e *etcdEvent) acceptsEntries(request *etcdMessage) bool {
	reply := e.Message
	isReply := request.Type == "MsgApp" && reply != nil && reply.Type == "MsgAppResp" && reply.From == e.Node
	return isReply && !reply.Reject && reply.Index > request.Index
}

// knownEntries returns the entries at the end of a message whose terms can be inferred.
func (r *etcdReader) knownEntries(m *etcdMessage) []Entry {
	entries := entriesOfTerm(m.Index, m.Index+m.Entries, m.Term)
	if m.LogTerm == m.Term { // terms in a log do not decrease
		return entries
	}
	leader := r.nodes[m.From]
	if leader == nil || leader.previousEvent.State.Term != m.Term { // In a later term, the sender may have another log.
		return nil
	}
	for i := len(entries) - 1; i >= 0; i-- {
		if entries[i].Term = leader.log.termAt(entries[i].Index); entries[i].Term == 0 {
			return entries[i+1:]
		}
	}
	return entries
}
