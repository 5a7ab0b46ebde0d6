// Package tracer writes what the nodes of a Raft cluster do, in the format that `parley open` and Parley's page read.
// Copy this file into your project. It needs only the standard library.
//
//	trace := tracer.New(file)
//	node := trace.Node("a")
//	node.Role(tracer.Candidate, 2)
//	node.Vote(2, "a")
//	node.Sent("b", tracer.Message{Kind: tracer.RequestVote, Term: 2})
//
// Every call is optional: Parley shows and checks what it gets. Call a method right after the change that it reports,
// and before the node sends a message about the change. All methods are safe for concurrent use.
package tracer

import (
	"encoding/json"
	"hash/fnv"
	"io"
	"strconv"
	"sync"
	"time"
)

// The roles.
const (
	Follower     = "follower"
	PreCandidate = "pre-candidate"
	Candidate    = "candidate"
	Leader       = "leader"
)

// The kinds of messages that Parley knows. A message may also have any other kind.
const (
	RequestVote          = "RequestVote"
	RequestVoteReply     = "RequestVote reply"
	PreVote              = "PreVote"
	PreVoteReply         = "PreVote reply"
	AppendEntries        = "AppendEntries"
	AppendEntriesReply   = "AppendEntries reply"
	InstallSnapshot      = "InstallSnapshot"
	InstallSnapshotReply = "InstallSnapshot reply"
	TimeoutNow           = "TimeoutNow"
)

// Message describes a message. Its sender and its receiver must describe it identically, so that Parley can pair them.
type Message struct {
	Kind    string         `json:"kind"`
	Term    uint64         `json:"term,omitempty"`
	OK      *bool          `json:"ok,omitempty"`      // whether a reply accepts the request; nil in a request
	Entries int            `json:"entries,omitempty"` // the number of log entries in the message
	Fields  map[string]any `json:"fields,omitempty"`  // anything else that you want to see
}

// Tracer writes one line of JSON for each call.
type Tracer struct {
	// Now is the clock. A simulation replaces it before the first call.
	Now func() time.Time

	mutex sync.Mutex
	out   *json.Encoder // nil after Stop
	err   error
}

// New returns a tracer that writes each line to w with one call of Write.
func New(w io.Writer) *Tracer { return &Tracer{Now: time.Now, out: json.NewEncoder(w)} }

// Stop ends the trace, so that its file can be closed while nodes still run. It returns the first write error.
func (t *Tracer) Stop() error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.out = nil
	return t.err
}

// Partition reports that only the nodes within each group can reach each other. Without groups, the partition ends.
func (t *Tracer) Partition(groups ...[]string) {
	t.write(line{"partition": append([][]string{}, groups...)})
}

// line holds the fields of one line of JSON.
type line map[string]any

// write reads the clock under the lock, so that the lines are in the order of their times.
func (t *Tracer) write(l line) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.out != nil && t.err == nil {
		l["time"] = t.Now()
		t.err = t.out.Encode(l)
	}
}

// Node reports the changes and messages of one node.
type Node struct {
	tracer *Tracer
	name   string
}

// Node returns the reporter for the node with this name.
func (t *Tracer) Node(name string) Node { return Node{t, name} }

func (n Node) write(l line) {
	l["node"] = n.name
	n.tracer.write(l)
}

// Start reports that the node has started as a follower. Report what it has read from its disk next.
func (n Node) Start() { n.write(line{"start": true}) }

// Crash reports that the node has stopped.
func (n Node) Crash() { n.write(line{"crash": true}) }

// Role reports the role of the node, and the term in which it has that role.
func (n Node) Role(role string, term uint64) { n.write(line{"role": role, "term": term}) }

// Term reports the current term of the node.
func (n Node) Term(term uint64) { n.write(line{"term": term}) }

// Vote reports the current term, and the candidate that the node has voted for in that term, or "".
func (n Node) Vote(term uint64, candidate string) { n.write(line{"term": term, "vote": candidate}) }

// Voters reports the nodes that this node counts for a majority.
func (n Node) Voters(names ...string) { n.write(line{"voters": names}) }

// Entry reports that an entry is in the log. If it differs from the one at its index, it replaces that one and all
// after it. The trace gets only a hash of the command.
func (n Node) Entry(index, term uint64, command []byte) {
	hash := fnv.New32a()
	hash.Write(command)
	n.write(line{"entries": []line{{"index": index, "term": term, "data": strconv.FormatUint(uint64(hash.Sum32()), 16)}}})
}

// Truncate reports that the log now ends at this index.
func (n Node) Truncate(last uint64) { n.write(line{"last": line{"index": last}}) }

// Snapshot reports that a snapshot has replaced the entries up to this index.
func (n Node) Snapshot(index uint64) { n.write(line{"snapshot": index}) }

// Commit reports the commit index.
func (n Node) Commit(index uint64) { n.write(line{"commit": index}) }

// Sent reports a message before it leaves the node. A message that nobody receives is shown as lost.
func (n Node) Sent(to string, m Message) { n.write(line{"sent": addressed{To: to, Message: m}}) }

// Received reports a message before the node handles it.
func (n Node) Received(from string, m Message) {
	n.write(line{"received": addressed{From: from, Message: m}})
}

// addressed is a message with its receiver or its sender.
type addressed struct {
	To   string `json:"to,omitempty"`
	From string `json:"from,omitempty"`
	Message
}
