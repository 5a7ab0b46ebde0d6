package foreign

import (
	"time"

	"parley/consensus/phrase"
)

// Record is what one node did or knew at one moment. Its parts happen in the order of the fields. A part that is
// left out is unknown or unchanged, and a part that repeats what is known does nothing.
//
// The records of one node must be in order. Those of different nodes may be out of order by up to HeldMax records.
type Record struct {
	// Time is the time on the node's clock, or zero if it is unknown.
	Time time.Time `json:"time,omitzero"`
	// logical says that Time was made up from the order of the records.
	logical bool
	// Node is any name. It is the name of a client if the record has Request or Answer.
	Node string `json:"node,omitempty"`

	// About describes the whole trace. It belongs in the first record.
	About *About `json:"about,omitempty"`
	// Partition has the groups of nodes that can reach each other from now on. An empty list ends the partition.
	Partition *[][]string `json:"partition,omitempty"`

	// Start says that the node has started. It keeps its term, vote and log. A node is also up when it has any record.
	Start    bool     `json:"start,omitempty"`
	Received *Message `json:"received,omitempty"`

	Term *uint64 `json:"term,omitempty"`
	// Vote is the node that has this node's vote in its term, or "" for nobody.
	Vote *string `json:"vote,omitempty"`
	// Voters are the nodes that this node counts for a majority.
	Voters []string `json:"voters,omitempty"`
	// Snapshot says that the entries up to this index are in a snapshot.
	Snapshot uint64 `json:"snapshot,omitempty"`
	// Entries are now in the log, in ascending order. An entry that differs from the one at its index replaces it and
	// all entries after it.
	Entries []Entry `json:"entries,omitempty"`
	// Last is the end of the log. It removes the entries after it, and adds unknown entries before it.
	Last *Entry `json:"last,omitempty"`
	// Role is Follower, PreCandidate, Candidate or Leader. Every other role is shown as a follower.
	Role string `json:"role,omitempty"`
	// Leader is the node that this node takes for the leader, or "" for nobody.
	Leader *string `json:"leader,omitempty"`
	Commit *uint64 `json:"commit,omitempty"`

	// Note is a line for the feed.
	Note string   `json:"note,omitempty"`
	Sent *Message `json:"sent,omitempty"`
	// Pause says that the node's process is suspended for this many seconds. Wake says that it continues.
	Pause float64 `json:"pause,omitempty"`
	Wake  bool    `json:"wake,omitempty"`
	// Crash says that the node has stopped.
	Crash bool `json:"crash,omitempty"`

	// A client has one request at a time. A new request gives up the one before.
	Request *Request `json:"request,omitempty"`
	Answer  *Answer  `json:"answer,omitempty"`
}

// The roles.
const (
	Follower     = "follower"
	PreCandidate = "pre-candidate"
	Candidate    = "candidate"
	Leader       = "leader"
)

// About describes a trace.
type About struct {
	Title string `json:"title,omitempty"`
	// Note is a sentence that the page shows with the trace.
	Note string `json:"note,omitempty"`
	// Nodes and Clients are the names in the order in which they are drawn. Others are added when they appear.
	Nodes   []string `json:"nodes,omitempty"`
	Clients []string `json:"clients,omitempty"`
	// Services are the names of processes that the nodes use, such as a store. They are drawn when they first appear,
	// and count in no majority.
	Services []string `json:"services,omitempty"`
	// Machine names the state machine of Parley whose commands and results the clients use, such as "kv". Then their
	// answers are judged.
	Machine string `json:"machine,omitempty"`
	// Guessed says that roles, terms and logs are guesses. They are drawn, but not checked.
	Guessed bool `json:"guessed,omitempty"`
}

// NoteUnrepeatable is a note for About that the page can translate.
var NoteUnrepeatable = phrase.Format("Real processes in real time: you can look at this run again, but it cannot be repeated.")

// Entry is an entry of a log.
type Entry struct {
	Index uint64 `json:"index"`
	// Term is 0 if it is unknown.
	Term uint64 `json:"term,omitempty"`
	// Data is the command or a hash of it, or "" if it is unknown.
	Data string `json:"data,omitempty"`
}

// Message is a message that a node has sent or received. A received message belongs to the sent one with the same ends
// and the same ID. Without an ID, the kind, term, verdict and fields must be the same. A message that nobody receives
// is lost.
type Message struct {
	To   string `json:"to,omitempty"`   // of a sent message
	From string `json:"from,omitempty"` // of a received message
	ID   string `json:"id,omitempty"`
	// Kind is one of the constants below, or any other name.
	Kind string `json:"kind,omitempty"`
	Term uint64 `json:"term,omitempty"`
	// OK is the verdict of a reply: it grants or accepts, or it does not.
	OK *bool `json:"ok,omitempty"`
	// Entries is the number of entries that it carries.
	Entries int `json:"entries,omitempty"`
	// Fields are shown when somebody selects the message. Values are anything that JSON can hold.
	Fields map[string]any `json:"fields,omitempty"`
}

// The kinds of messages that Parley knows. A RequestVoteReply that is OK counts as a vote.
const (
	RequestVote          = "RequestVote"
	RequestVoteReply     = "RequestVote reply"
	AppendEntries        = "AppendEntries"
	AppendEntriesReply   = "AppendEntries reply"
	PreVote              = "PreVote"
	PreVoteReply         = "PreVote reply"
	InstallSnapshot      = "InstallSnapshot"
	InstallSnapshotReply = "InstallSnapshot reply"
	TimeoutNow           = "TimeoutNow"
)

// Request is a command of a client.
type Request struct {
	To      string `json:"to,omitempty"` // the node that it asks
	Command string `json:"command"`
}

// Answer ends the request of a client.
type Answer struct {
	From   string `json:"from,omitempty"` // the node that has answered; "": the one that was asked
	Result string `json:"result,omitempty"`
	// Unknown says that the client has no result. The command may or may not have been carried out.
	Unknown bool `json:"unknown,omitempty"`
	// Refused says that the command was certainly not carried out.
	Refused bool `json:"refused,omitempty"`
}
