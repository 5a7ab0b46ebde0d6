package logimport

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
)

// ccfLine is a line of CCF's log with the tag raft_trace.
type ccfLine struct {
	// Time is a date on real nodes, and a line number in CCF's test driver.
	Time  json.RawMessage `json:"h_ts"`
	Event ccfEvent        `json:"msg"`
}

// ccfEvent is a call of a function in CCF's raft.h. The functions that change the role log the state after the change.
// The other functions log the state before they do their work.
type ccfEvent struct {
	Function string
	State    struct {
		Node   string `json:"node_id"`
		Role   string `json:"leadership_state"`
		Term   uint64 `json:"current_view"`
		Last   uint64 `json:"last_idx"`
		Commit uint64 `json:"commit_idx"`
	}
	// Configurations has the active configurations, with the newest last.
	Configurations []struct{ Nodes map[string]struct{} }

	Packet *ccfPacket
	From   string `json:"from_node_id"`
	To     string `json:"to_node_id"`

	// CCF's function "commit" logs the new commit index in Index or in Args, depending on the release of CCF.
	Index uint64 `json:"idx"`
	Args  struct {
		Index uint64 `json:"idx"`
	}
}

type ccfPacket struct {
	Type string `json:"msg"`
	Term uint64

	// The entries of a request all have the same term.
	PreviousIndex uint64 `json:"prev_idx"`
	PreviousTerm  uint64 `json:"prev_term"`
	Index         uint64 `json:"idx"`
	EntriesTerm   uint64 `json:"term_of_idx"`
	Commit        uint64 `json:"leader_commit_idx"`

	Success      string
	LastLogIndex uint64 `json:"last_log_idx"`

	// An election compares the last signatures in the logs.
	SignedIndex uint64 `json:"last_committable_idx"`
	SignedTerm  uint64 `json:"term_of_last_committable_idx"`
	Granted     bool   `json:"vote_granted"`
}

var (
	ccfRoles = map[string]string{"PreVoteCandidate": PreCandidate, "Candidate": Candidate, "Leader": Leader}
	ccfKinds = map[string]string{
		"raft_append_entries": AppendEntries, "raft_append_entries_response": AppendEntriesReply,
		"raft_request_vote": RequestVote, "raft_request_vote_response": RequestVoteReply,
		"raft_request_pre_vote": PreVote, "raft_request_pre_vote_response": PreVoteReply,
		"raft_propose_request_vote": TimeoutNow,
	}
)

// isCCFEvent reports whether a line is an event of the trace. The commands of the test driver have the same tag.
func isCCFEvent(line []byte) bool {
	return bytes.Contains(line, []byte(`raft_trace"`)) && bytes.Contains(line, []byte(`"function"`))
}

func recognizeCCF(head []byte) bool {
	for line := range bytes.Lines(head) {
		if isCCFEvent(line) {
			return true
		}
	}
	return false
}

// readCCF reads the trace of the Confidential Consortium Framework. It skips other lines of the same log.
func readCCF(r io.Reader, add func(Record) error) error {
	nodes := map[string]*ccfNode{}
	return EachLine(r, func(line []byte) error {
		var parsed ccfLine
		if !isCCFEvent(line) {
			return nil
		}
		if err := decodeLine(line, &parsed); err != nil || parsed.Event.State.Node == "" {
			return err
		}
		n, err := findOrAddState(nodes, parsed.Event.State.Node)
		if err != nil {
			return err
		}
		var timestamp time.Time
		_ = timestamp.UnmarshalJSON(parsed.Time) // A line number leaves the time zero.
		for _, record := range n.applyEvent(&parsed.Event) {
			record.Time, record.Node = timestamp, parsed.Event.State.Node
			if err := add(record); err != nil {
				return err
			}
		}
		return nil
	})
}

// ccfNode is the state of a node after its last event.
type ccfNode struct {
	isLeader               bool
	lastIndex, commitIndex uint64
	lastRequest            ccfPacket // the last AppendEntries that the node has received
}

// applyEvent updates n and returns the records for the event. The caller sets their Time and Node.
func (n *ccfNode) applyEvent(event *ccfEvent) []Record {
	state := event.State
	role := cmp.Or(ccfRoles[state.Role], Follower)
	var records []Record
	if n.isLeader && role != Leader { // The node steps down before it drops its unsigned entries.
		records = append(records, Record{Role: role})
	}

	record := Record{Term: &state.Term, Role: role, Entries: n.newEntries(event), Last: &Entry{Index: state.Last}}
	n.commitIndex = max(n.commitIndex, state.Commit)
	switch event.Function {
	case "commit", "bootstrap":
		n.commitIndex = max(n.commitIndex, event.Index, event.Args.Index)
	case "become_candidate":
		record.Vote = &state.Node
	}
	record.Commit = new(n.commitIndex)
	if count := len(event.Configurations); count > 0 {
		record.Voters = slices.Sorted(maps.Keys(event.Configurations[count-1].Nodes))
	}
	n.isLeader = role == Leader
	n.lastIndex = state.Last
	n.recordMessage(event, &record)
	return append(records, record)
}

// recordMessage puts the message of an event into a record. It keeps a received AppendEntries in n.lastRequest.
func (n *ccfNode) recordMessage(event *ccfEvent, record *Record) {
	switch {
	case event.Packet == nil:
	case strings.HasPrefix(event.Function, "send_"):
		record.Sent = event.Packet.toMessage()
		record.Sent.To = event.To
		if event.Packet.Success == "OK" {
			record.Leader = &event.To
		}
	case strings.HasPrefix(event.Function, "recv_"):
		record.Received = event.Packet.toMessage()
		record.Received.From = event.From
		if record.Received.Kind == AppendEntries {
			n.lastRequest = *event.Packet
		}
	}
}

// newEntries returns the entries that the node has appended since its last event, as far as their terms are known.
func (n *ccfNode) newEntries(e *ccfEvent) []Entry {
	previousIndex := n.lastIndex
	switch {
	case n.isLeader, e.Function == "bootstrap": // CCF's scripts replace the first events of a cluster by "bootstrap".
		return entriesOfTerm(previousIndex, e.State.Last, e.State.Term)
	case e.Function == "add_configuration" && e.State.Last > 0:
		// The last entry is new and may replace another. CCF's scripts remove the event for that replacement.
		previousIndex = min(previousIndex, e.State.Last-1)
	}
	request := &n.lastRequest
	return entriesOfTerm(max(previousIndex, request.PreviousIndex), min(e.State.Last, request.Index), request.EntriesTerm)
}

func (p *ccfPacket) toMessage() *Message {
	m := &Message{Kind: ccfKinds[p.Type], Term: p.Term}
	switch m.Kind {
	case AppendEntries:
		m.Entries = int(min(p.Index-min(p.Index, p.PreviousIndex), inferredEntriesMax))
		m.Fields = map[string]any{
			"prev_idx": p.PreviousIndex, "prev_term": p.PreviousTerm,
			"idx": p.Index, "term_of_idx": p.EntriesTerm, "leader_commit_idx": p.Commit,
		}
	case AppendEntriesReply:
		m.OK = new(p.Success == "OK")
		m.Fields = map[string]any{"last_log_idx": p.LastLogIndex}
	case RequestVote, PreVote:
		m.Fields = map[string]any{"last_committable_idx": p.SignedIndex, "term_of_last_committable_idx": p.SignedTerm}
	case RequestVoteReply, PreVoteReply:
		m.OK = new(p.Granted)
	case "":
		m.Kind = p.Type
	}
	return m
}
