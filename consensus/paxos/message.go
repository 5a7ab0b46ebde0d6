package paxos

import (
	"encoding/binary"

	"parley/consensus"
)

// The kinds of messages of both algorithms. The envelope of a message has its ballot as
// Term.
const (
	KindPrepare   = consensus.KindEngine + iota // phase 1a: a proposer asks for promises
	KindPromise                                 // phase 1b: an acceptor promises, and reports its accepted proposals
	KindAccept                                  // phase 2a: a proposer asks to accept a value
	KindAccepted                                // phase 2b: an acceptor has accepted it
	KindNack                                    // an acceptor has promised a higher ballot
	KindLearn                                   // values that are chosen
	KindAsk                                     // a node asks for chosen values
	KindHeartbeat                               // Multi-Paxos: the leader is alive
)

// The phases of a proposal. A nack contains phaseOne or phaseTwo.
const (
	phaseWaits uint8 = iota // the proposer waits for its back-off to end
	phaseOne
	phaseTwo
)

// Limits of valid messages.
const (
	// SlotMax is the last slot.
	SlotMax consensus.Index = 1 << 20
	// AheadMax is how far a slot may be beyond a node's commit index. The node ignores later slots. This limits the
	// memory of an acceptor and the size of a promise.
	AheadMax = 512
	// learnMax and learnBytes limit the values, and the bytes of their commands, in one
	// message with chosen values.
	learnMax   = 64
	learnBytes = 64 << 10
	// knownBits is the number of slots that messageBody.known covers.
	knownBits = 64
)

// messageBody is the decoded body of a message of any kind. All numbers are little-endian:
//
//	prepare    slot (4): Synod: this slot; Multi-Paxos: all slots from this one on
//	promise    slot (4) and commit (4), then votes
//	accept     slot (4), commit (4), value
//	accepted   slot (4), then the value if it goes to learners
//	nack       slot (4), the rejected ballot (4), its phase (1); the promise is Term
//	learn      commit (4), votes
//	ask        slot (4), top (4), known (8)
//	heartbeat  commit (4)
//
// A value is client (1), number (4), length of the command (2), command. Votes are
// their count (2), then for each slot (4), ballot (4), chosen (1), value, in ascending
// order of slots.
type messageBody struct {
	slot consensus.Index
	// commit is the sender's commit index: it knows that all slots up to this one are
	// chosen.
	commit consensus.Index
	// top is the highest slot that the sender has seen.
	top consensus.Index
	// known has bit i set if the sender knows that slot+i is chosen.
	known    uint64
	refused  consensus.Term // the rejected ballot, and its phase
	phase    byte
	value    consensus.Entry // Term is not set
	hasValue bool
	count    int    // the number of votes
	votes    []byte // their encoding
}

// vote is a proposal that an acceptor has accepted in a slot, or the value that is chosen
// there.
type vote struct {
	slot   consensus.Index
	entry  consensus.Entry
	chosen bool
}

// valueHeadSize is the number of bytes of a value before its command.
const valueHeadSize = 7

func appendIndex(b []byte, i consensus.Index) []byte {
	return binary.LittleEndian.AppendUint32(b, uint32(i))
}

func appendEntryValue(b []byte, e consensus.Entry) []byte {
	b = append(b, byte(e.Client))
	b = binary.LittleEndian.AppendUint32(b, e.Seq)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(e.Command)))
	return append(b, e.Command...)
}

func appendVote(b []byte, v vote) []byte {
	b = appendIndex(b, v.slot)
	b = binary.LittleEndian.AppendUint32(b, uint32(v.entry.Term))
	b = append(b, flag(v.chosen))
	return appendEntryValue(b, v.entry)
}

// payloadFlag is the flag of a message that carries a client's command.
func payloadFlag(e consensus.Entry) consensus.MessageFlags {
	if isNoop(e) {
		return 0
	}
	return consensus.FlagPayload
}

// flag returns 1 for true and 0 for false.
func flag(yes bool) byte {
	if yes {
		return 1
	}
	return 0
}

// Functions that encode a body. If it has votes, append them afterwards and call
// closeVotes, which writes their number.

func appendPrepare(b []byte, slot consensus.Index) []byte { return appendIndex(b, slot) }

func appendPromise(b []byte, slot, commit consensus.Index) []byte {
	return append(appendIndex(appendIndex(b, slot), commit), 0, 0)
}

func appendLearn(b []byte, commit consensus.Index) []byte {
	return append(appendIndex(b, commit), 0, 0)
}

// appendDecision encodes a complete learn message with the chosen value of one slot.
func appendDecision(b []byte, commit, slot consensus.Index, e consensus.Entry) []byte {
	return closeVotes(appendVote(appendLearn(b, commit), vote{slot: slot, entry: e, chosen: true}), KindLearn, 1)
}

// closeVotes writes the number of votes into the body b.
func closeVotes(b []byte, kind consensus.MessageKind, count int) []byte {
	at := 4 // after commit
	if kind == KindPromise {
		at = 8 // after slot and commit
	}
	binary.LittleEndian.PutUint16(b[at:], uint16(count))
	return b
}

func appendAccept(b []byte, slot, commit consensus.Index, e consensus.Entry) []byte {
	return appendEntryValue(appendIndex(appendIndex(b, slot), commit), e)
}

func appendAccepted(b []byte, slot consensus.Index) []byte { return appendIndex(b, slot) }

func appendAcceptedValue(b []byte, slot consensus.Index, e consensus.Entry) []byte {
	return appendEntryValue(appendIndex(b, slot), e)
}

func appendNack(b []byte, slot consensus.Index, refused consensus.Term, phase byte) []byte {
	b = binary.LittleEndian.AppendUint32(appendIndex(b, slot), uint32(refused))
	return append(b, phase)
}

func appendAsk(b []byte, slot, top consensus.Index, known uint64) []byte {
	return binary.LittleEndian.AppendUint64(appendIndex(appendIndex(b, slot), top), known)
}

func appendHeartbeat(b []byte, commit consensus.Index) []byte { return appendIndex(b, commit) }

// reader decodes numbers from the front of b. It sets invalid if there are too few bytes, or if a value is out of range.
type reader struct {
	b       []byte
	invalid bool
}

func (r *reader) bytes(n int) []byte {
	if len(r.b) < n {
		r.invalid = true
		r.b = nil
		return zeros[:n]
	}
	p := r.b[:n:n]
	r.b = r.b[n:]
	return p
}

// zeros is what a reader returns after the end of its input.
var zeros [consensus.CommandMax]byte

func (r *reader) index() consensus.Index {
	i := consensus.Index(binary.LittleEndian.Uint32(r.bytes(4)))
	if i > SlotMax {
		r.invalid = true
	}
	return i
}

// slot reads an index that must not be 0.
func (r *reader) slot() consensus.Index {
	i := r.index()
	if i == 0 {
		r.invalid = true
	}
	return i
}

func (r *reader) ballot() consensus.Term {
	b := consensus.Term(binary.LittleEndian.Uint32(r.bytes(4)))
	if Round(b) == 0 || b >= BallotMax {
		r.invalid = true
	}
	return b
}

// bit reads a byte that must be 0 or 1.
func (r *reader) bit() bool {
	v := r.bytes(1)[0]
	if v > 1 {
		r.invalid = true
	}
	return v == 1
}

// value reads an entry without its ballot. The command points into the message.
func (r *reader) value() consensus.Entry {
	head := r.bytes(valueHeadSize)
	n := int(binary.LittleEndian.Uint16(head[5:]))
	if n > consensus.CommandMax {
		r.invalid = true
		return consensus.Entry{}
	}
	e := consensus.Entry{Client: consensus.NodeID(head[0]), Seq: binary.LittleEndian.Uint32(head[1:]), Command: r.bytes(n)}
	if !wellFormed(e) {
		r.invalid = true
	}
	return e
}

func (r *reader) vote() (v vote) {
	v.slot = r.slot()
	ballot := r.ballot()
	v.chosen = r.bit()
	v.entry = r.value()
	v.entry.Term = ballot
	return v
}

// decode decodes the body of a message and checks all of it, so that nextVote cannot fail
// later. It allocates nothing.
func decode(kind consensus.MessageKind, data []byte) (body messageBody, ok bool) {
	r := reader{b: data}
	switch kind {
	case KindPrepare:
		body.slot = r.slot()
	case KindPromise:
		body.slot, body.commit = r.slot(), r.index()
		body.readVotes(&r)
	case KindAccept:
		body.slot, body.commit = r.slot(), r.index()
		body.value, body.hasValue = r.value(), true
	case KindAccepted:
		body.slot = r.slot()
		if len(r.b) > 0 {
			body.value, body.hasValue = r.value(), true
		}
	case KindNack:
		body.slot, body.refused = r.slot(), r.ballot()
		body.phase = r.bytes(1)[0]
		r.invalid = r.invalid || body.phase != phaseOne && body.phase != phaseTwo
	case KindLearn:
		body.commit = r.index()
		body.readVotes(&r)
	case KindAsk:
		body.slot, body.top = r.slot(), r.index()
		body.known = binary.LittleEndian.Uint64(r.bytes(8))
	case KindHeartbeat:
		body.commit = r.index()
	default:
		return body, false
	}
	return body, !r.invalid && len(r.b) == 0
}

// readVotes checks the votes of a body, and keeps their encoding for nextVote.
func (q *messageBody) readVotes(r *reader) {
	q.count = int(binary.LittleEndian.Uint16(r.bytes(2)))
	q.votes = r.b
	before := consensus.Index(0)
	for range q.count {
		v := r.vote()
		if r.invalid || v.slot <= before {
			r.invalid = true
			return
		}
		before = v.slot
	}
}

// nextVote returns the next vote. Call it at most count times.
func (q *messageBody) nextVote() vote {
	r := reader{b: q.votes}
	v := r.vote()
	q.votes = r.b
	return v
}
