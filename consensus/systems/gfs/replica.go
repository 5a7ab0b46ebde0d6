package gfs

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
)

// offset is a position in the chunk, from 0. It counts records, not bytes.
type offset uint32

// recordsMax is the largest number of records in the chunk.
const recordsMax offset = 1 << 20

func (o offset) index() consensus.Index { return consensus.Index(o + 1) }

func isGap(e consensus.Entry) bool { return e.Client == consensus.None }

// reader is a state machine that has applied the records before an offset, duplicates included.
type reader struct {
	machine consensus.Machine
	next    offset
}

// catchUp applies the remaining records, and returns the response to the last.
func (r *reader) catchUp(records []consensus.Entry, out *consensus.Effects) (response []byte) {
	for ; int(r.next) < len(records); r.next++ {
		if m, ok := r.machine.(interface{ PadTo(offset uint32) }); ok {
			m.PadTo(uint32(r.next))
		}
		if e := records[r.next]; !isGap(e) {
			response = out.Metered(r.machine).Apply(e.Command)
		}
	}
	return response
}

func (c *chunkserver) end() offset { return offset(len(c.records)) }

// write stores a record or a gap at an offset, which is at most the end.
func (c *chunkserver) write(at offset, e consensus.Entry, out *consensus.Effects) {
	c.put(at, e)
	out.Write = diskMark.AppendEntry(out.Write, recordEntry, at.index(), &e)
	out.NoteEntry(consensus.NoteEntry, at.index(), &e)
}

// put is the part of write that changes memory.
func (c *chunkserver) put(at offset, e consensus.Entry) {
	if at == c.end() {
		c.records = append(c.records, e)
		return
	}
	if c.isShared {
		c.records, c.isShared = slices.Clone(c.records), false
	}
	c.records[at] = e
	if at < c.reader.next { // A state machine cannot undo a record.
		c.reader = reader{machine: c.emptyMachine.Clone()}
	}
}

func (c *chunkserver) storeVersion(out *consensus.Effects) {
	out.Write = diskMark.AppendPair(out.Write, recordVersion, uint32(c.version), 0)
}

// replace deletes the replica and stores another, in one atomic write.
func (c *chunkserver) replace(records []consensus.Entry, version consensus.Term, out *consensus.Effects) {
	c.setVersion(0, out)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: 1})
	c.records = records
	c.reader = reader{machine: c.emptyMachine.Clone()}
	c.noteReplica(version, out)
	c.rewriteDisk(out)
}

// noteReplica notes the version last. Otherwise the checker would see a current replica without its records.
func (c *chunkserver) noteReplica(version consensus.Term, out *consensus.Effects) {
	for at := range c.end() {
		out.NoteEntry(consensus.NoteEntry, at.index(), &c.records[at])
	}
	c.setVersion(version, out)
}

func (c *chunkserver) rewriteDisk(out *consensus.Effects) {
	out.Replace = true
	c.storeVersion(out)
	for at := range c.end() {
		out.Write = diskMark.AppendEntry(out.Write, recordEntry, at.index(), &c.records[at])
	}
}

func (c *chunkserver) restore(disk []byte, out *consensus.Effects) {
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		switch {
		case kind == recordVersion && len(payload) == record.PairSize:
			c.version = consensus.Term(binary.LittleEndian.Uint32(payload))
		case kind == recordEntry && len(payload) >= record.EntrySize:
			i, e := record.DecodeEntry(payload)
			if offset(i-1) > c.end() {
				return errors.New("has an invalid index")
			}
			c.put(offset(i-1), e)
		default:
			return errors.New("has an unknown kind")
		}
		return nil
	})
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Chunkserver})
	c.noteReplica(c.version, out)
	c.reader.catchUp(c.records, out)
	if validBytes < len(disk) { // Nothing can be appended after a torn record.
		c.rewriteDisk(out)
	}
	if c.version > 0 {
		c.fire(out, ruleRestart, restartReplica, consensus.None)
	}
}
