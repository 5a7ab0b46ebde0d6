package paxos

import (
	"encoding/binary"

	"parley/consensus"
)

// The kinds of messages of both algorithms. The ballot of a message is in Message.Term.
const (
	KindPrepare        = consensus.KindEngine + iota // phase 1a: a proposer asks for promises
	KindPromise                                      // phase 1b: an acceptor promises, and reports its accepted proposals
	KindAccept                                       // phase 2a: a proposer asks to accept a value
	KindAccepted                                     // phase 2b: an acceptor has accepted it
	KindNack                                         // an acceptor has promised a higher ballot
	KindLearn                                        // values that are chosen
	KindAsk                                          // a node asks for chosen values
	KindHeartbeat                                    // Multi-Paxos: the leader is alive
	KindHeartbeatReply                               // Multi-Paxos: an acceptor has promised no higher ballot
	KindSnapshot                                     // Multi-Paxos: a chunk of a snapshot
)

// The phases of a proposal. A nack contains phaseOne or phaseTwo.
const (
	phaseBackOff uint8 = iota // the proposer waits for its back-off to end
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
	// learnValuesMax and learnBytesMax limit the values, and the bytes of their commands, in one
	// message with chosen values. A node that is behind gets one such message per round trip. So without
	// snapshots, it never catches up while more than that is chosen in a round trip: 320 commands a
	// second, if a message takes 400 ms each way.
	learnValuesMax = 256
	learnBytesMax  = 64 << 10
	// chosenMaskBits is the number of slots that messageBody.chosenMask covers.
	chosenMaskBits = 64
)

// aheadMax is AheadMax, unless a test has shrunk it so that short runs reach it. Package threshold cannot do that for all
// tests, because it must be at least the option window: a leader has to learn what it gets chosen.
var aheadMax consensus.Index = AheadMax

// messageBody is the decoded body of a message of any kind. Numbers are little-endian; sizes are in bytes.
// The parts in brackets are present only if an option of Multi-Paxos needs them.
//
//	prepare    slot (4): Synod: this slot; Multi-Paxos: all slots from this one on
//	promise    slot (4) and commit (4), then votes, [fence: slot (4), ballot (4)]
//	accept     slot (4), commit (4), value, [ballot (4) of the fence in this slot]
//	accepted   slot (4), then the value if it goes to learners
//	nack       slot (4), the rejected ballot (4), its phase (1); the promised ballot is Message.Term
//	learn      commit (4), votes
//	ask        slot (4), highestSlot (4), chosenMask (8), [slot (4) of a snapshot, bytes received (4)]
//	heartbeat  commit (4), [round (4)]
//	its reply  round (4)
//	snapshot   slot (4), commit (4), offset (4), size (4), data
//	value      client (1), sequence number (4), length of the command (2), command
//	votes      count (2), then each vote, ascending by slot: slot (4), ballot (4), chosen (1), value
type messageBody struct {
	slot consensus.Index
	// commit is the sender's commit index: it knows that all slots up to this one are
	// chosen.
	commit consensus.Index
	// highestSlot is the highest slot that the sender has seen.
	highestSlot consensus.Index
	// chosenMask has bit i set if the sender knows that slot+i is chosen.
	chosenMask    uint64
	refusedBallot consensus.Term
	phase         byte            // the phase in which refusedBallot was rejected
	value         consensus.Entry // Term is not set
	hasValue      bool
	voteCount     int
	encodedVotes  []byte // see nextVote
	round         uint32 // of a heartbeat; 0: it needs no reply
	fence         Fence
	chunk         chunk // an ask has only its slot and offset
}

// chunk is a part of the snapshot up to a slot. offset and size, that of the whole snapshot, are in bytes.
type chunk struct {
	slot         consensus.Index
	offset, size uint32
	data         []byte
}

// chunkHeadSize is the number of bytes of a snapshot message before its data.
const chunkHeadSize = 16

// vote is a proposal that an acceptor has accepted in a slot, or the value that is chosen
// there.
type vote struct {
	slot   consensus.Index
	entry  consensus.Entry
	chosen bool
}

// valueHeadSize is the number of bytes of a value before its command.
const valueHeadSize = 7

func appendNumber(b []byte, n uint32) []byte { return binary.LittleEndian.AppendUint32(b, n) }

func appendIndex(b []byte, i consensus.Index) []byte { return appendNumber(b, uint32(i)) }

func appendEntryValue(b []byte, e consensus.Entry) []byte {
	b = append(b, byte(e.Client))
	b = binary.LittleEndian.AppendUint32(b, e.Seq)
	b = binary.LittleEndian.AppendUint16(b, uint16(len(e.Command)))
	return append(b, e.Command...)
}

func appendVote(b []byte, v vote) []byte {
	b = appendIndex(b, v.slot)
	b = binary.LittleEndian.AppendUint32(b, uint32(v.entry.Term))
	b = append(b, boolToByte(v.chosen))
	return appendEntryValue(b, v.entry)
}

// payloadFlag returns FlagPayload if e is a command, and 0 if it is a no-op.
func payloadFlag(e consensus.Entry) consensus.MessageFlags {
	if isNoop(e) {
		return 0
	}
	return consensus.FlagPayload
}

func boolToByte(yes bool) byte {
	if yes {
		return 1
	}
	return 0
}

// noCommit is the commit index in a message that does not report one.
const noCommit consensus.Index = 0

// The following functions encode bodies. appendPromise and appendLearn write a vote count of 0: append the votes
// afterwards, and call setVoteCount.

func appendPrepare(b []byte, slot consensus.Index) []byte { return appendIndex(b, slot) }

func appendPromise(b []byte, slot, commit consensus.Index) []byte {
	return append(appendIndex(appendIndex(b, slot), commit), 0, 0)
}

func appendLearn(b []byte, commit consensus.Index) []byte {
	return append(appendIndex(b, commit), 0, 0)
}

// appendDecision encodes a complete learn message with the chosen value of one slot.
func appendDecision(b []byte, commit, slot consensus.Index, e consensus.Entry) []byte {
	return setVoteCount(appendVote(appendLearn(b, commit), vote{slot: slot, entry: e, chosen: true}), KindLearn, 1)
}

// setVoteCount writes the number of votes into the body b.
func setVoteCount(b []byte, kind consensus.MessageKind, count int) []byte {
	offset := 4 // after commit
	if kind == KindPromise {
		offset = 8 // after slot and commit
	}
	binary.LittleEndian.PutUint16(b[offset:], uint16(count))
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

func appendAsk(b []byte, slot, highestSlot consensus.Index, chosenMask uint64) []byte {
	return binary.LittleEndian.AppendUint64(appendIndex(appendIndex(b, slot), highestSlot), chosenMask)
}

func appendHeartbeat(b []byte, commit consensus.Index) []byte { return appendIndex(b, commit) }

func appendChunk(b []byte, commit consensus.Index, c chunk) []byte {
	b = appendIndex(appendIndex(b, c.slot), commit)
	return append(appendNumber(appendNumber(b, c.offset), c.size), c.data...)
}

// reader decodes numbers from the front of rest. It sets invalid if there are too few bytes, or if a value is out of range.
type reader struct {
	rest    []byte
	invalid bool
}

func (r *reader) readBytes(n int) []byte {
	if len(r.rest) < n {
		r.invalid = true
		r.rest = nil
		return zeros[:n]
	}
	p := r.rest[:n:n]
	r.rest = r.rest[n:]
	return p
}

// zeros is what a reader returns after the end of its input.
var zeros [consensus.CommandMax]byte

func (r *reader) readNumber() uint32 { return binary.LittleEndian.Uint32(r.readBytes(4)) }

func (r *reader) readIndex() consensus.Index {
	i := consensus.Index(r.readNumber())
	if i > SlotMax {
		r.invalid = true
	}
	return i
}

// readSlot reads an index that must not be 0.
func (r *reader) readSlot() consensus.Index {
	i := r.readIndex()
	if i == 0 {
		r.invalid = true
	}
	return i
}

func (r *reader) readBallot() consensus.Term {
	b := consensus.Term(r.readNumber())
	if Round(b) == 0 || b >= BallotMax {
		r.invalid = true
	}
	return b
}

// readBool reads a byte that must be 0 or 1.
func (r *reader) readBool() bool {
	v := r.readBytes(1)[0]
	if v > 1 {
		r.invalid = true
	}
	return v == 1
}

// readValue reads an entry without its ballot. The command points into the message.
func (r *reader) readValue() consensus.Entry {
	head := r.readBytes(valueHeadSize)
	commandSize := int(binary.LittleEndian.Uint16(head[5:]))
	if commandSize > consensus.CommandMax {
		r.invalid = true
		return consensus.Entry{}
	}
	e := consensus.Entry{
		Client:  consensus.NodeID(head[0]),
		Seq:     binary.LittleEndian.Uint32(head[1:]),
		Command: r.readBytes(commandSize),
	}
	if !isWellFormed(e) {
		r.invalid = true
	}
	return e
}

func (r *reader) readVote() (v vote) {
	v.slot = r.readSlot()
	ballot := r.readBallot()
	v.chosen = r.readBool()
	v.entry = r.readValue()
	v.entry.Term = ballot
	return v
}

// decode decodes the body of a message and checks all of it, so that nextVote cannot fail
// later. It allocates nothing.
func decode(kind consensus.MessageKind, data []byte) (body messageBody, ok bool) {
	r := reader{rest: data}
	switch kind {
	case KindPrepare:
		body.slot = r.readSlot()
	case KindPromise:
		body.slot = r.readSlot()
		body.commit = r.readIndex()
		body.readVotes(&r)
		if len(r.rest) > 0 {
			body.fence = Fence{r.readSlot(), r.readBallot()}
		}
	case KindAccept:
		body.slot = r.readSlot()
		body.commit = r.readIndex()
		body.value, body.hasValue = r.readValue(), true
		if len(r.rest) > 0 {
			body.fence = Fence{body.slot, r.readBallot()}
		}
	case KindAccepted:
		body.slot = r.readSlot()
		if len(r.rest) > 0 {
			body.value, body.hasValue = r.readValue(), true
		}
	case KindNack:
		body.slot = r.readSlot()
		body.refusedBallot = r.readBallot()
		body.phase = r.readBytes(1)[0]
		r.invalid = r.invalid || body.phase != phaseOne && body.phase != phaseTwo
	case KindLearn:
		body.commit = r.readIndex()
		body.readVotes(&r)
	case KindAsk:
		body.slot = r.readSlot()
		body.highestSlot = r.readIndex()
		body.chosenMask = binary.LittleEndian.Uint64(r.readBytes(8))
		if len(r.rest) > 0 {
			body.chunk.slot = r.readSlot()
			body.chunk.offset = r.readNumber()
		}
	case KindHeartbeat:
		body.commit = r.readIndex()
		if len(r.rest) > 0 {
			body.round = r.readNumber()
			r.invalid = r.invalid || body.round == 0
		}
	case KindHeartbeatReply:
		body.round = r.readNumber()
	case KindSnapshot:
		c := &body.chunk
		c.slot = r.readSlot()
		body.commit = r.readIndex()
		c.offset = r.readNumber()
		c.size = r.readNumber()
		c.data = r.readBytes(len(r.rest))
		r.invalid = r.invalid || len(c.data) == 0 || uint64(c.offset)+uint64(len(c.data)) > uint64(c.size)
	default:
		return body, false
	}
	return body, !r.invalid && len(r.rest) == 0
}

// readVotes checks the votes of a body, and keeps their encoding for nextVote.
func (body *messageBody) readVotes(r *reader) {
	body.voteCount = int(binary.LittleEndian.Uint16(r.readBytes(2)))
	body.encodedVotes = r.rest
	previousSlot := consensus.Index(0)
	for range body.voteCount {
		v := r.readVote()
		if r.invalid || v.slot <= previousSlot {
			r.invalid = true
			return
		}
		previousSlot = v.slot
	}
}

// nextVote returns the next vote. Call it at most voteCount times.
func (body *messageBody) nextVote() vote {
	r := reader{rest: body.encodedVotes}
	v := r.readVote()
	body.encodedVotes = r.rest
	return v
}
