package raft

import (
	"encoding/binary"

	"parley/consensus"
)

// The kinds of messages. The envelope of a message has its term and its sender, which is
// the paper's candidateId or leaderId.
const (
	KindRequestVote          = consensus.KindEngine + iota // a candidate asks for a vote
	KindRequestVoteReply                                   // a server grants or denies it
	KindAppendEntries                                      // a leader sends entries, or a heartbeat without any
	KindAppendEntriesReply                                 // a follower accepted or rejected them
	KindPreVote                                            // a server asks if it would get a vote in the message's term
	KindPreVoteReply                                       // a grant has the term of the PreVote, a refusal the sender's own term
	KindInstallSnapshot                                    // a leader sends a chunk of its snapshot
	KindInstallSnapshotReply                               // a follower reports how many bytes of the snapshot it has
	KindReadIndex                                          // a follower asks which index it must apply before a read
	KindReadIndexReply                                     // the leader names the index
	KindTimeoutNow                                         // a leader tells its successor to start an election
)

// Limits of valid messages.
const (
	// TermMax is the last term. A server of that term starts no election.
	TermMax consensus.Term = 1 << 31
	// LogMax is the largest number of entries of a log.
	LogMax consensus.Index = 1 << 20
)

// voteRequest is the body of a RequestVote or a PreVote: where the candidate's log ends.
type voteRequest struct {
	lastIndex  consensus.Index
	lastTerm   consensus.Term
	isTransfer bool // the leader has asked the candidate to start this election
}

// voteRequestSize is the size of a voteRequest in bytes. A transfer adds one byte.
const voteRequestSize = 8

func (q voteRequest) append(b []byte) []byte {
	b = appendNumbers(b, uint32(q.lastIndex), uint32(q.lastTerm))
	if q.isTransfer {
		b = append(b, 1)
	}
	return b
}

func decodeVoteRequest(b []byte) (request voteRequest, ok bool) {
	request.isTransfer = len(b) == voteRequestSize+1 && b[voteRequestSize] == 1
	if len(b) != voteRequestSize && !request.isTransfer {
		return request, false
	}
	request.lastIndex = consensus.Index(binary.LittleEndian.Uint32(b))
	request.lastTerm = consensus.Term(binary.LittleEndian.Uint32(b[4:]))
	return request, request.lastIndex <= LogMax && (request.lastIndex == 0) == (request.lastTerm == 0)
}

// voteReply is the body of a RequestVote's response.
type voteReply struct{ granted bool }

func (q voteReply) append(b []byte) []byte { return append(b, boolToByte(q.granted)) }

func decodeVoteReply(b []byte) (reply voteReply, ok bool) {
	if len(b) != 1 || b[0] > 1 {
		return reply, false
	}
	return voteReply{b[0] == 1}, true
}

// appendRequest is the body of an AppendEntries.
type appendRequest struct {
	prevIndex  consensus.Index // the index just before the entries
	prevTerm   consensus.Term  // the term of the leader's entry there
	commit     consensus.Index // the leader's commitIndex
	entryCount int
	entries    []byte // see encodeEntry
	round      uint32 // the leader's round of heartbeats, or 0; see read.go
}

// Sizes and offsets in bytes.
const (
	appendRequestSize = 14 // without entries
	entrySize         = 11 // without command
	commandSizeOffset = 9  // within an entry
)

// encodeHead writes the body up to the entries. Add them with encodeEntry.
func (q *appendRequest) encodeHead(b []byte) []byte {
	b = appendNumbers(b, uint32(q.prevIndex), uint32(q.prevTerm), uint32(q.commit))
	return binary.LittleEndian.AppendUint16(b, uint16(q.entryCount))
}

// encodeRound ends a body with the number of a round of heartbeats. It writes nothing for round 0.
func encodeRound(b []byte, round uint32) []byte {
	if round == 0 {
		return b
	}
	return binary.LittleEndian.AppendUint32(b, round)
}

// decodeRound reads what encodeRound wrote. It returns false if b holds anything else.
func decodeRound(b []byte) (round uint32, ok bool) {
	if len(b) == 4 {
		round = binary.LittleEndian.Uint32(b)
	}
	return round, len(b) == 0 || round != 0
}

// encodeEntry writes an entry: term, client, sequence number, length of the command, command.
func encodeEntry(b []byte, e *consensus.Entry) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(e.Term))
	b = append(b, byte(e.Client))
	b = binary.LittleEndian.AppendUint32(b, e.Seq)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(e.Command)))
	return append(b, e.Command...)
}

// decodeAppendRequest decodes an AppendEntries with the given term and checks all of it, so
// that decodeEntry cannot fail later. It allocates nothing.
func decodeAppendRequest(b []byte, term consensus.Term) (body appendRequest, ok bool) {
	if len(b) < appendRequestSize {
		return body, false
	}
	le := binary.LittleEndian
	body = appendRequest{
		prevIndex: consensus.Index(le.Uint32(b)), prevTerm: consensus.Term(le.Uint32(b[4:])),
		commit: consensus.Index(le.Uint32(b[8:])), entryCount: int(le.Uint16(b[12:])), entries: b[appendRequestSize:],
	}
	fitsInLog := body.prevIndex <= LogMax-consensus.Index(body.entryCount) && body.commit <= LogMax
	validPrev := (body.prevIndex == 0) == (body.prevTerm == 0)
	if !fitsInLog || !validPrev {
		return body, false
	}
	rest := body.entries
	for range body.entryCount {
		if len(rest) < entrySize || len(rest) < entrySize+int(le.Uint16(rest[commandSizeOffset:])) {
			return body, false
		}
		var e consensus.Entry
		rest = decodeEntry(rest, &e)
		if !isWellFormed(&e, term) {
			return body, false
		}
	}
	body.entries = body.entries[:len(body.entries)-len(rest)]
	body.round, ok = decodeRound(rest)
	return body, ok
}

// decodeEntry decodes the first entry of b into e. Its command points into b.
func decodeEntry(b []byte, e *consensus.Entry) (rest []byte) {
	le := binary.LittleEndian
	n := entrySize + int(le.Uint16(b[commandSizeOffset:]))
	e.Term = consensus.Term(le.Uint32(b))
	e.Client = consensus.NodeID(b[4])
	e.Seq = le.Uint32(b[5:])
	e.Command = b[entrySize:n:n]
	return b[n:]
}

// isWellFormed reports whether an entry is valid in the log of a server with the given
// current term: it has that term or an older one, and is a client's command, a no-op or a configuration.
func isWellFormed(e *consensus.Entry, term consensus.Term) bool {
	if e.Term == 0 || e.Term > term || len(e.Command) > consensus.CommandMax {
		return false
	}
	switch {
	case e.Client != consensus.None:
		return e.Client.SendsCommands() && e.Seq > 0
	case e.Seq == consensus.SeqNoOp:
		return len(e.Command) == 0
	}
	members, ok := consensus.DecodeMembership(e.Command)
	return ok && e.Seq == configSeq(&members)
}

// appendReply is the body of an AppendEntries' answer.
type appendReply struct {
	success bool
	// prevIndex is copied from the request, so that the leader can detect a late rejection.
	prevIndex consensus.Index
	// match is the last index up to which the follower's log matches the leader's; only
	// with success.
	match consensus.Index
	// conflictTerm is the term of the follower's entry at prevIndex, or 0 if it has none.
	// conflictIndex is the first index of that term in its log, or the index after its last
	// entry (section 5.3, the optimization at the end).
	conflictTerm  consensus.Term
	conflictIndex consensus.Index
	wiped         bool   // the follower's disk was erased at some time; only with a rejection
	round         uint32 // copied from the request
}

// appendReplySize is the size of an appendReply in bytes, without the round.
const appendReplySize = 13

// The bits of the first byte of an appendReply. At most one is set; other rejections have none.
const (
	replySuccessBit = 1
	replyWipedBit   = 2 // a rejection by a wiped follower
)

func (q *appendReply) append(b []byte) []byte {
	index, term := q.conflictIndex, q.conflictTerm
	if q.success {
		index, term = q.match, 0
	}
	b = append(b, boolToByte(q.success)*replySuccessBit|boolToByte(q.wiped)*replyWipedBit)
	b = appendNumbers(b, uint32(q.prevIndex), uint32(index), uint32(term))
	return encodeRound(b, q.round)
}

func decodeAppendReply(b []byte) (reply appendReply, ok bool) {
	if len(b) < appendReplySize || b[0] > replyWipedBit {
		return reply, false
	}

	le := binary.LittleEndian
	reply.success = b[0] == replySuccessBit
	reply.wiped = b[0] == replyWipedBit
	reply.prevIndex = consensus.Index(le.Uint32(b[1:]))
	index := consensus.Index(le.Uint32(b[5:]))
	term := consensus.Term(le.Uint32(b[9:]))
	reply.round, ok = decodeRound(b[appendReplySize:])
	if !ok || reply.prevIndex > LogMax || index > LogMax+1 {
		return reply, false
	}

	if reply.success {
		reply.match = index
		return reply, term == 0 && reply.match >= reply.prevIndex
	}
	reply.conflictIndex, reply.conflictTerm = index, term
	return reply, reply.conflictIndex >= 1 && reply.prevIndex >= 1
}

func boolToByte(yes bool) byte {
	if yes {
		return 1
	}
	return 0
}
