package trace

import (
	"encoding/binary"
	"errors"

	"parley/consensus"
)

// EventSize is the number of bytes of an encoded event.
const EventSize = 40

// ErrEvent is the error for bytes that are not an event of this version.
var ErrEvent = errors.New("not an event: unknown kind or wrong length")

// Append adds the encoding of e to b: EventSize bytes, little-endian.
func (e *Event) Append(b []byte) []byte {
	b = append(b, make([]byte, EventSize)...)
	e.Encode((*[EventSize]byte)(b[len(b)-EventSize:]))
	return b
}

// Encode is like Append, but writes to a given place, which is faster.
func (e *Event) Encode(b *[EventSize]byte) {
	le := binary.LittleEndian
	le.PutUint64(b[0:], uint64(e.T))
	le.PutUint32(b[8:], uint32(e.Term))
	le.PutUint32(b[12:], e.ID)
	le.PutUint32(b[16:], e.A)
	le.PutUint32(b[20:], e.B)
	le.PutUint32(b[24:], e.C)
	le.PutUint32(b[28:], e.D)
	b[32], b[33], b[34], b[35] = byte(e.Kind), byte(e.Node), byte(e.Peer), e.Sub
	le.PutUint16(b[36:], uint16(e.Rule))
	b[38], b[39] = byte(e.Flags), 0
}

// Decode reads the event at the beginning of b. It returns ErrEvent for an unknown kind, a time
// before 0, a padding byte that is not 0, or too few bytes.
func (e *Event) Decode(b []byte) error {
	if len(b) < EventSize {
		return ErrEvent
	}
	le := binary.LittleEndian
	*e = Event{
		T: consensus.Time(le.Uint64(b)), Term: consensus.Term(le.Uint32(b[8:])), ID: le.Uint32(b[12:]),
		A: le.Uint32(b[16:]), B: le.Uint32(b[20:]), C: le.Uint32(b[24:]), D: le.Uint32(b[28:]),
		Kind: Kind(b[32]), Node: consensus.NodeID(b[33]), Peer: consensus.NodeID(b[34]), Sub: b[35],
		Rule: consensus.RuleNumber(le.Uint16(b[36:])), Flags: consensus.MessageFlags(b[38]),
	}
	isKnownKind := e.Kind != None && e.Kind < kindCount
	padding := b[39]
	if !isKnownKind || e.T < 0 || padding != 0 {
		return ErrEvent
	}
	return nil
}
