package kafka

import (
	"slices"

	"parley/consensus"
)

// offset is a position in the log, from 0. The record at offset n has consensus.Index n+1, so the log end offset and the
// high watermark, which are exclusive, equal the last index and the commit index.
type offset uint32

// logMax is the largest number of records in a log.
const logMax offset = 1 << 20

// state is the result of applying a prefix of the log.
type state struct {
	machine  consensus.Machine
	sessions consensus.Sessions // each producer's last sequence number and response
}

func (s *state) apply(e *consensus.Entry, out *consensus.Effects) (repeated bool) {
	_, repeated = s.sessions.Apply(out.Metered(s.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
	return repeated
}

func (s *state) clone() state { return state{s.machine.Clone(), s.sessions.Clone()} }

func (b *broker) logEnd() offset { return offset(len(b.log)) }

// lastEpoch returns the leader epoch of the last record, or 0 if the log is empty.
func (b *broker) lastEpoch() consensus.Term {
	if len(b.log) == 0 {
		return 0
	}
	return b.log[len(b.log)-1].Term
}

// endOfEpoch returns the highest epoch in the log that does not exceed the given one, and the offset after its last
// record. If there is none, it returns the given epoch and 0.
func (b *broker) endOfEpoch(epoch consensus.Term) (consensus.Term, offset) {
	for end := b.logEnd(); end > 0; end-- {
		if found := b.log[end-1].Term; found <= epoch {
			return found, end
		}
	}
	return epoch, 0
}

// appendRecord adds a record to the log, but only in memory.
func (b *broker) appendRecord(record consensus.Entry, out *consensus.Effects) {
	b.log = append(b.log, record)
	b.unflushedBytes += cachedSize(&record)
	out.NoteEntry(consensus.NoteEntry, consensus.Index(b.logEnd()), &record)
	b.scheduleFlush(b.opt.flushInterval, out)
}

// cachedSize returns an upper bound on the bytes that a record takes in memory.
func cachedSize(record *consensus.Entry) int {
	const overheadBytes = 40
	return overheadBytes + len(record.Command)
}

// truncate removes the records from an offset on.
func (b *broker) truncate(end offset, out *consensus.Effects) {
	b.log = slices.Clip(b.log[:end])
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(end) + 1})
	if b.highWatermark > end { // Committed records are lost. A state machine cannot undo them, so start over.
		b.highWatermark = 0
		b.committed = state{machine: b.emptyMachine.Clone()}
		out.Note(consensus.Note{Kind: consensus.NoteApply, Sub: consensus.ApplyRebuilt})
		b.applyUpTo(end, out)
	}
	if b.flushed > end {
		b.checkpoint(out)
	}
}

// commit raises the high watermark.
func (b *broker) commit(end offset, out *consensus.Effects) {
	b.applyUpTo(end, out)
	b.scheduleFlush(b.opt.flushInterval, out)
}

func (b *broker) applyUpTo(end offset, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(end)})
	for b.highWatermark < end {
		record := &b.log[b.highWatermark]
		b.highWatermark++
		repeated := b.committed.apply(record, out)
		if note := out.NoteEntry(consensus.NoteApply, consensus.Index(b.highWatermark), record); repeated {
			note.Sub = consensus.ApplyRepeated
		}
	}
}
