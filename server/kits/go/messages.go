package main

import "encoding/json"

// These are the messages of figures 2 and 13 of the paper. They travel as JSON, and the skeleton in Rust has the same
// ones. You can add fields: a receiver ignores those that it does not know, and reads missing ones as zero.

// Entry is an entry of the log. Client and Number name the request. An entry with Client 0 is a no-op.
type Entry struct {
	Term    int    `json:"term"`
	Client  int    `json:"client"`
	Number  int    `json:"number"`
	Command string `json:"command"`
}

// RequestVote asks for a vote.
type RequestVote struct {
	Term         int `json:"term"`
	CandidateID  int `json:"candidateId"`
	LastLogIndex int `json:"lastLogIndex"`
	LastLogTerm  int `json:"lastLogTerm"`
}

// RequestVoteReply answers RequestVote.
type RequestVoteReply struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"voteGranted"`
}

// AppendEntries replicates entries. Without entries it is a heartbeat.
type AppendEntries struct {
	Term         int     `json:"term"`
	LeaderID     int     `json:"leaderId"`
	PrevLogIndex int     `json:"prevLogIndex"`
	PrevLogTerm  int     `json:"prevLogTerm"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leaderCommit"`
}

// AppendEntriesReply answers AppendEntries. It has two more fields than in the paper, because a reply does not come
// with its request.
type AppendEntriesReply struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`
	// MatchIndex is PrevLogIndex plus the number of Entries, after a success.
	MatchIndex int `json:"matchIndex"`
	// ConflictIndex is the nextIndex that the follower suggests after a failure, or 0.
	ConflictIndex int `json:"conflictIndex"`
}

// InstallSnapshot carries a whole snapshot.
type InstallSnapshot struct {
	Term              int    `json:"term"`
	LeaderID          int    `json:"leaderId"`
	LastIncludedIndex int    `json:"lastIncludedIndex"`
	LastIncludedTerm  int    `json:"lastIncludedTerm"`
	Data              string `json:"data"`
}

// InstallSnapshotReply answers InstallSnapshot.
type InstallSnapshotReply struct {
	Term int `json:"term"`
	// MatchIndex is the LastIncludedIndex of the request, or 0 if its term was over.
	MatchIndex int `json:"matchIndex"`
}

// Message is one of the six messages. Parley draws it by its header.
type Message interface {
	header() (kind, term, flags int)
}

// The flags of a message.
const (
	flagReply   = 1
	flagYes     = 2
	flagNo      = 4
	flagPayload = 8
)

// The kinds are the numbers by which Parley knows the messages of Raft. 5 and 6 belong to PreVote.

func (m RequestVote) header() (kind, term, flags int)      { return 1, m.Term, 0 }
func (m RequestVoteReply) header() (kind, term, flags int) { return 2, m.Term, verdict(m.VoteGranted) }

func (m AppendEntries) header() (kind, term, flags int) {
	if len(m.Entries) > 0 {
		flags = flagPayload
	}
	return 3, m.Term, flags
}

func (m AppendEntriesReply) header() (kind, term, flags int)   { return 4, m.Term, verdict(m.Success) }
func (m InstallSnapshot) header() (kind, term, flags int)      { return 7, m.Term, flagPayload }
func (m InstallSnapshotReply) header() (kind, term, flags int) { return 8, m.Term, flagReply }

// verdict returns the flags of a reply that says yes or no.
func verdict(yes bool) (flags int) {
	if yes {
		return flagReply | flagYes
	}
	return flagReply | flagNo
}

// decode returns the message of a kind. It returns nil if the kind is unknown or the data is wrong.
func decode(kind int, data []byte) Message {
	switch kind {
	case 1:
		return decodeAs[RequestVote](data)
	case 2:
		return decodeAs[RequestVoteReply](data)
	case 3:
		return decodeAs[AppendEntries](data)
	case 4:
		return decodeAs[AppendEntriesReply](data)
	case 7:
		return decodeAs[InstallSnapshot](data)
	case 8:
		return decodeAs[InstallSnapshotReply](data)
	}
	return nil
}

func decodeAs[M Message](data []byte) Message {
	var m M
	if json.Unmarshal(data, &m) != nil {
		return nil
	}
	return m
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return data
}
