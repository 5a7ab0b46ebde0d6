// Package record is the format of an engine's disk: a log of records that never change. A
// record is
//
//	byte 0     kind
//	bytes 1-2  length of the payload, little-endian
//	byte 3     the engine's Mark xor the three bytes before
//	then       payload
//	4 bytes    low half of the Hash of all of the above
package record

import (
	"encoding/binary"
	"errors"
	"strconv"

	"parley/consensus"
)

// Mark distinguishes the records of one engine from those of another.
type Mark byte

// Sizes in bytes.
const (
	HeadSize     = 4  // before a payload
	ChecksumSize = 4  // after a payload
	PairSize     = 8  // the payload of AppendPair
	EntrySize    = 13 // the payload of AppendEntry, without the command
)

// Open starts a record with a payload of the given size.
func (m Mark) Open(b []byte, kind byte, size int) []byte {
	lo, hi := byte(size), byte(size>>8)
	return append(b, kind, lo, hi, byte(m)^kind^lo^hi)
}

// markOf returns the Mark with which the head of a record was written.
func markOf(head []byte) Mark { return Mark(head[0] ^ head[1] ^ head[2] ^ head[3]) }

// Close ends the record that begins at b[start]: it appends the checksum.
func Close(b []byte, start int) []byte {
	return binary.LittleEndian.AppendUint32(b, uint32(consensus.Hash(b[start:])))
}

// AppendPair appends a record of two numbers.
func (m Mark) AppendPair(b []byte, kind byte, first, second uint32) []byte {
	start := len(b)
	b = m.Open(b, kind, PairSize)
	b = binary.LittleEndian.AppendUint32(b, first)
	b = binary.LittleEndian.AppendUint32(b, second)
	return Close(b, start)
}

// AppendEntry appends a record of the entry at index i: index, term, client (1 byte), sequence
// number and command.
func (m Mark) AppendEntry(b []byte, kind byte, i consensus.Index, e *consensus.Entry) []byte {
	start := len(b)
	b = m.Open(b, kind, EntrySize+len(e.Command))
	b = binary.LittleEndian.AppendUint32(b, uint32(i))
	b = binary.LittleEndian.AppendUint32(b, uint32(e.Term))
	b = append(b, byte(e.Client))
	b = binary.LittleEndian.AppendUint32(b, e.Seq)
	b = append(b, e.Command...)
	return Close(b, start)
}

// DecodeEntry reads a payload that AppendEntry wrote, of at least EntrySize bytes. The command
// shares the payload's memory.
func DecodeEntry(payload []byte) (consensus.Index, consensus.Entry) {
	le := binary.LittleEndian
	return consensus.Index(le.Uint32(payload)), consensus.Entry{
		Term: consensus.Term(le.Uint32(payload[4:])), Client: consensus.NodeID(payload[8]),
		Seq: le.Uint32(payload[9:]), Command: payload[EntrySize:],
	}
}

// All engines use the kinds in this range for entries. Their other records of these kinds are shorter than EntrySize.
const firstEntryKind, lastEntryKind = 2, 4

// VisitEntries passes each entry on a disk to visit, whichever engine wrote the disk.
func VisitEntries(disk []byte, visit func(e consensus.Entry)) {
	if len(disk) < HeadSize {
		return
	}
	m := markOf(disk)
	_, _ = m.Read("disk", disk, func(kind byte, payload []byte) error { // the engine reports damage
		if kind >= firstEntryKind && kind <= lastEntryKind && len(payload) >= EntrySize {
			_, e := DecodeEntry(payload)
			visit(e)
		}
		return nil
	})
}

// Read passes each record in b to visit, which may keep the payload. It returns the number of bytes of valid records.
// It ignores an incomplete last record: a crash interrupted that write before the node sent anything that depends on
// it. Read stops at any other damage, or if visit returns an error. Its own error then has diskName and the position.
// The error of visit completes the sentence "the record ...".
func (m Mark) Read(diskName string, b []byte, visit func(kind byte, payload []byte) error) (validBytes int, err error) {
	damaged := func(problem string) (int, error) {
		return validBytes, errors.New(diskName + ": the record at byte " + strconv.Itoa(validBytes) + " " + problem)
	}

	b = append([]byte(nil), b...) // a copy, because visit may keep payloads
	for validBytes < len(b) {
		rest := b[validBytes:]
		if len(rest) < HeadSize {
			return validBytes, nil
		}
		if markOf(rest) != m {
			return damaged("is not a record")
		}

		payloadEnd := HeadSize + int(binary.LittleEndian.Uint16(rest[1:]))
		if len(rest) < payloadEnd+ChecksumSize {
			return validBytes, nil
		}

		if binary.LittleEndian.Uint32(rest[payloadEnd:]) != uint32(consensus.Hash(rest[:payloadEnd])) {
			if len(rest) == payloadEnd+ChecksumSize { // the last write was torn
				return validBytes, nil
			}
			return damaged("does not match its checksum")
		}

		if err := visit(rest[0], rest[HeadSize:payloadEnd:payloadEnd]); err != nil {
			return damaged(err.Error())
		}
		validBytes += payloadEnd + ChecksumSize
	}
	return validBytes, nil
}
