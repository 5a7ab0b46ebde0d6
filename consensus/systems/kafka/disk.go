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
	recordPageCache     = 18 // the pair (offset, milliseconds): entries from there on count as unflushed until then
)

func (b *broker) scheduleFlush(after consensus.Duration, out *consensus.Effects) {
	if !b.isDirty {
		b.isDirty, b.flushAt = true, b.now+after
		out.SetTimer(flushTimer, after)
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

// keepPageCache lets the unflushed records outlive the process. A host keeps nothing but the disk, so they wait there.
func (b *broker) keepPageCache(out *consensus.Effects) {
	from, until := b.flushed, b.lastReading+b.flushAt-b.now
	b.checkpoint(out)
	if from < b.logEnd() {
		out.Write = diskMark.AppendPair(out.Write, recordPageCache, uint32(from), uint32(until/consensus.Millisecond))
	}
}

// restorePageCache takes those records off the disk again. Kafka does not flush the log that it recovers, so a power
// failure can still lose them.
func (b *broker) restorePageCache(from offset, timeLeft consensus.Duration, out *consensus.Effects) {
	b.flushed = from
	for i := from; i < b.logEnd(); i++ {
		b.unflushedBytes += cachedSize(&b.log[i])
	}
	out.Write = diskMark.AppendPair(out.Write, recordCheckpoint, uint32(from), uint32(b.highWatermark))
	out.NoteFlush(consensus.Index(from))
	b.scheduleFlush(min(timeLeft, b.opt.flushInterval), out)
}

// restore loads what has survived. Only after a clean shutdown does the broker know that nothing is missing.
func (b *broker) restore(disk []byte, out *consensus.Effects) {
	var watermark, cachedFrom offset
	var cachedFor consensus.Duration
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		switch {
		case kind == recordEntry && len(payload) >= record.EntrySize:
			_, e := record.DecodeEntry(payload)
			b.log = append(b.log, e)
		case kind == recordCheckpoint && len(payload) == record.PairSize:
			b.log = b.log[:min(offset(binary.LittleEndian.Uint32(payload)), b.logEnd())]
			watermark = min(offset(binary.LittleEndian.Uint32(payload[4:])), b.logEnd())
			cachedFor = 0
		case kind == recordPageCache && len(payload) == record.PairSize:
			cachedFrom = min(offset(binary.LittleEndian.Uint32(payload)), b.logEnd())
			cachedFor = consensus.Time(int32(binary.LittleEndian.Uint32(payload[4:])))*consensus.Millisecond - b.lastReading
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

	// Nothing can be appended after a torn record.
	if validBytes < len(disk) {
		b.flushed, out.Replace = 0, true
		b.checkpoint(out)
		if b.cleanEpoch != 0 {
			out.Write = diskMark.AppendPair(out.Write, recordCleanShutdown, b.cleanEpoch, 0)
		}
	} else if cachedFor > 0 {
		b.restorePageCache(cachedFrom, cachedFor, out)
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
	out.Write = record.Close(append(head, coder.Out...), 0)
	out.Replace = true
}

// load reads the metadata, and reports whether the disk had any.
func (c *controller) load(disk []byte) (found bool) {
	_, _ = diskMark.Read("disk", disk, func(kind byte, payload []byte) error { // A disk is replaced atomically.
		var m metadata
		coder := wire.Coder{In: payload, Reading: true}
		m.code(&coder)
		if kind == recordMetadata && coder.Problem == "" && len(m.brokers) == len(c.brokers) {
			c.metadata, found = m, true
		}
		return nil
	})
	return found
}
