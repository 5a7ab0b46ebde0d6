package main

import "encoding/json"

// These are the messages of figures 2 and 13 of the paper. They travel as JSON, and the skeleton in Rust has the same
// ones. You can add fields: a receiver ignores those that it does not know, and reads missing ones as zero.

// Entry is an entry of the log. Client and Number identify the request. An entry with Client 0 is a no-op.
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

// AppendEntriesReply answers AppendEntries. It has two more fields than in the paper, because the leader cannot see
// which request a reply belongs to.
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
	// MatchIndex is the LastIncludedIndex of the request, or 0 if the request's term was out of date.
	MatchIndex int `json:"matchIndex"`
}

// Message is one of the six messages. Parley uses the header to draw it.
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

// The numbers by which Parley identifies the messages of Raft. 5 and 6 belong to PreVote.
const (
	kindRequestVote          = 1
	kindRequestVoteReply     = 2
	kindAppendEntries        = 3
	kindAppendEntriesReply   = 4
	kindInstallSnapshot      = 7
	kindInstallSnapshotReply = 8
)

func (m RequestVote) header() (kind, term, flags int) { return kindRequestVote, m.Term, 0 }

func (m RequestVoteReply) header() (kind, term, flags int) {
	return kindRequestVoteReply, m.Term, replyFlags(m.VoteGranted)
}

func (m AppendEntries) header() (kind, term, flags int) {
	if len(m.Entries) > 0 {
		flags = flagPayload
	}
	return kindAppendEntries, m.Term, flags
}

func (m AppendEntriesReply) header() (kind, term, flags int) {
	return kindAppendEntriesReply, m.Term, replyFlags(m.Success)
}

func (m InstallSnapshot) header() (kind, term, flags int) {
	return kindInstallSnapshot, m.Term, flagPayload
}

func (m InstallSnapshotReply) header() (kind, term, flags int) {
	return kindInstallSnapshotReply, m.Term, flagReply
}

func replyFlags(yes bool) (flags int) {
	if yes {
		return flagReply | flagYes
	}
	return flagReply | flagNo
}

// decode returns the message of a kind. It returns nil if the kind is unknown or the data is wrong.
func decode(kind int, data []byte) Message {
	switch kind {
	case kindRequestVote:
		return decodeAs[RequestVote](data)
	case kindRequestVoteReply:
		return decodeAs[RequestVoteReply](data)
	case kindAppendEntries:
		return decodeAs[AppendEntries](data)
	case kindAppendEntriesReply:
		return decodeAs[AppendEntriesReply](data)
	case kindInstallSnapshot:
		return decodeAs[InstallSnapshot](data)
	case kindInstallSnapshotReply:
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
