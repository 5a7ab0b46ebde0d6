package kafka

import (
	"encoding/binary"
	"errors"

	"parley/consensus"
	"parley/consensus/record"
	"parley/internal/wire"
)

// The records of a disk; see package record.
const (
	diskMark record.Mark = 0x6b

	recordCheckpoint    = 1  // the pair (log end offset, high watermark): any later entries are gone
	recordEntry         = 2  // the next entry
	recordMetadata      = 16 // the only record on the controller's disk
	recordCleanShutdown = 17 // the pair (broker epoch, 0)
)

func (b *broker) scheduleFlush(out *consensus.Effects) {
	if !b.isDirty {
		b.isDirty = true
		out.SetTimer(flushTimer, b.opt.flushInterval)
	}
}

// flush writes the log and the high watermark to disk. Until then, a power failure loses them.
func (b *broker) flush(out *consensus.Effects) {
	if b.flushed < b.logEnd() {
		b.fire(out, ruleFlush, onlyOutcome, consensus.None, uint32(b.logEnd()-1))
	}
	b.isDirty = false
	b.checkpoint(out)
}

// checkpoint brings the disk up to date.
func (b *broker) checkpoint(out *consensus.Effects) {
	for i := b.flushed; i < b.logEnd(); i++ {
		out.Write = diskMark.AppendEntry(out.Write, recordEntry, consensus.Index(i+1), &b.log[i])
	}
	out.Write = diskMark.AppendPair(out.Write, recordCheckpoint, uint32(b.logEnd()), uint32(b.highWatermark))
	b.flushed, b.unflushedBytes = b.logEnd(), 0
	out.NoteFlush(consensus.Index(b.flushed))
}

// restore loads what the broker had flushed. Only after a clean shutdown does it know that nothing is missing.
func (b *broker) restore(disk []byte, out *consensus.Effects) {
	var watermark offset
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		switch {
		case kind == recordEntry && len(payload) >= record.EntrySize:
			_, e := record.DecodeEntry(payload)
			b.log = append(b.log, e)
		case kind == recordCheckpoint && len(payload) == record.PairSize:
			b.log = b.log[:min(offset(binary.LittleEndian.Uint32(payload)), b.logEnd())]
			watermark = min(offset(binary.LittleEndian.Uint32(payload[4:])), b.logEnd())
		case kind == recordCleanShutdown && len(payload) == record.PairSize:
			b.cleanEpoch = binary.LittleEndian.Uint32(payload)
		default:
			return errors.New("has an unknown kind")
		}
		return nil
	})
	b.leaderEpoch, b.flushed = b.lastEpoch(), b.logEnd()
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Starting})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: b.leaderEpoch})
	out.NoteRecovered(consensus.Index(b.flushed))
	for i := range b.log {
		out.NoteEntry(consensus.NoteEntry, consensus.Index(i+1), &b.log[i])
	}
	b.applyUpTo(watermark, out)
	if validBytes < len(disk) { // Nothing can be appended after a torn record.
		b.flushed, out.Replace = 0, true
		b.checkpoint(out)
		if b.cleanEpoch != 0 {
			out.Write = diskMark.AppendPair(out.Write, recordCleanShutdown, b.cleanEpoch, 0)
		}
	}
	if len(disk) > 0 {
		b.fire(out, ruleRestart, restartBroker, consensus.None, uint32(b.logEnd()), uint32(watermark))
	}
}

// store replaces the controller's disk with its metadata.
func (c *controller) store(out *consensus.Effects) {
	var coder wire.Coder
	c.code(&coder)
	head := diskMark.Open(out.Write[:0], recordMetadata, len(coder.Out))
	out.Write, out.Replace = record.Close(append(head, coder.Out...), 0), true
}

// load reads the metadata, and reports whether the disk had any.
func (c *controller) load(disk []byte) (found bool) {
	_, _ = diskMark.Read("disk", disk, func(kind byte, payload []byte) error { // A disk is replaced atomically.
		var m metadata
		coder := wire.Coder{In: payload, Reading: true}
		if m.code(&coder); kind == recordMetadata && coder.Problem == "" && len(m.brokers) == len(c.brokers) {
			c.metadata, found = m, true
		}
		return nil
	})
	return found
}
