package hdfs

import (
	"errors"
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/record"
	"parley/internal/wire"
)

// The records of a disk; see package record.
const (
	diskMark record.Mark = 0x68

	recordEdit   = 2  // counts only once a recordUpdate follows, which makes an update atomic
	recordUpdate = 16 // a journal's epochs and serial numbers, and the segment that has changed, if any
	recordLock   = 17 // the pair (holder, session): the only record on ZooKeeper's disk
)

// segment describes one copy of a part of the log. The zero value means that there is none.
type segment struct {
	first, last txid
	author      consensus.Term // the epoch in which it was started
	acceptedIn  consensus.Term // the epoch of the last recovery that chose this copy, or 0
	isFinalized bool
}

func (s segment) length() int {
	if s.first == 0 || s.last < s.first {
		return 0
	}
	return int(s.last-s.first) + 1
}

// hasSameEdits reports whether two copies are identical. Hadoop compares only their lengths, since all but one author's
// copies end at the start marker. Our markers show their epoch, so those copies differ too.
func (s segment) hasSameEdits(other segment) bool {
	return s.first == other.first && s.last == other.last && s.author == other.author
}

func (s *segment) code(c *wire.Coder) {
	c.Uint32((*uint32)(&s.first))
	c.Uint32((*uint32)(&s.last))
	c.Uint32((*uint32)(&s.author))
	c.Uint32((*uint32)(&s.acceptedIn))
	c.Flag(&s.isFinalized)
}

// countUpTo returns the number of segments that begin at or before a txid.
func (j *journal) countUpTo(id txid) int {
	return sort.Search(len(j.segments), func(i int) bool { return j.segments[i].first > id })
}

// latestUpTo returns the last segment that begins at or before a txid, if any.
func (j *journal) latestUpTo(id txid) segment {
	if count := j.countUpTo(id); count > 0 {
		return j.segments[count-1]
	}
	return segment{}
}

// segmentAt returns the segment that begins at a txid, if any.
func (j *journal) segmentAt(first txid) segment {
	if s := j.latestUpTo(first); s.first == first {
		return s
	}
	return segment{}
}

// put replaces whatever overlaps a segment, and stores some of its edits. An empty segment only clears the way. Hadoop
// keeps the overlapping tail of an older, unfinished segment, but never reads it again.
func (j *journal) put(s segment, from txid, edits []consensus.Entry) {
	before := j.countUpTo(s.first - 1)
	after := j.countUpTo(max(s.first, s.last))
	if after == len(j.segments) && int(s.last) < len(j.log) {
		j.log = slices.Clip(j.log[:s.last])
	}
	if before > 0 {
		j.segments[before-1].last = min(j.segments[before-1].last, s.first-1)
	}
	j.segments = slices.Delete(j.segments, before, after)
	if s.length() > 0 {
		j.segments = slices.Insert(j.segments, before, s)
	}
	if len(edits) == 0 {
		return
	}

	// The log is shared with clones, so it is copied before any edit is overwritten.
	if int(from) <= len(j.log) {
		j.log = slices.Clone(j.log)
	}
	j.log = append(j.log, make([]consensus.Entry, max(int(s.last)-len(j.log), 0))...)
	copy(j.log[from-1:], edits)
}

// store is put, for the disk and the trace as well.
func (j *journal) store(s segment, from txid, edits []consensus.Entry, out *consensus.Effects) {
	oldLength := len(j.log)
	j.put(s, from, edits)
	if len(j.log) < oldLength {
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(len(j.log)) + 1})
	}
	for i := range edits {
		out.Write = diskMark.AppendEntry(out.Write, recordEdit, from+txid(i), &edits[i])
		out.NoteEntry(consensus.NoteEntry, from+txid(i), &edits[i])
	}
	s.noteIfFinalized(out)
	j.writeUpdate(s, out)
}

func (s segment) noteIfFinalized(out *consensus.Effects) {
	for id := s.first; s.isFinalized && id <= s.last; id++ {
		out.Note(consensus.Note{Kind: consensus.NoteChosen, A: uint32(id)})
	}
}

func (j *journal) writeUpdate(s segment, out *consensus.Effects) {
	var c wire.Coder
	j.codeUpdate(&c, &s)
	head := diskMark.Open(out.Write, recordUpdate, len(c.Out))
	out.Write = record.Close(append(head, c.Out...), len(out.Write))
}

func (j *journal) codeUpdate(c *wire.Coder, s *segment) {
	c.Uint32((*uint32)(&j.epoch))
	c.Uint32((*uint32)(&j.writerEpoch))
	for i := range j.callers {
		c.Uint32((*uint32)(&j.callers[i].epoch))
		c.Uint32(&j.callers[i].serial)
	}
	s.code(c)
}

// restore loads all complete updates. No segment is open afterward.
func (j *journal) restore(disk []byte, out *consensus.Effects) {
	var edits []consensus.Entry
	var from txid
	var readBytes, validBytes int
	_, _ = diskMark.Read("disk", disk, func(kind byte, payload []byte) error { // Any damage counts as a torn write.
		readBytes += record.HeadSize + len(payload) + record.ChecksumSize
		switch {
		case kind == recordEdit && len(payload) >= record.EntrySize:
			id, edit := record.DecodeEntry(payload)
			from, edits = id-txid(len(edits)), append(edits, edit)
		case kind == recordUpdate:
			var s segment
			j.codeUpdate(&wire.Coder{In: payload, Reading: true}, &s)
			if s.first > 0 {
				j.put(s, from, edits)
			}

			// Edits count only once their update follows. So validBytes advances only here, and any later edits are cut off.
			edits, validBytes = edits[:0], readBytes
		default:
			return errors.New("has an unknown kind")
		}
		return nil
	})
	trimDisk(disk, validBytes, out)

	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Journal})
	j.setEpoch(j.epoch, out)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(len(j.log)) + 1})
	for _, s := range j.segments {
		for id := s.first; id <= s.last; id++ {
			out.NoteEntry(consensus.NoteEntry, id, &j.log[id-1])
		}
		s.noteIfFinalized(out)
	}
	if !j.isFormatted {
		j.fire(out, ruleRestart, restartUnformatted, consensus.None)
	} else if len(disk) > 0 {
		j.fire(out, ruleRestart, restartJournal, consensus.None)
	}
}

// trimDisk removes a torn write, which would hide all later ones.
func trimDisk(disk []byte, validBytes int, out *consensus.Effects) {
	if validBytes < len(disk) {
		out.Write = append(out.Write, disk[:validBytes]...)
		out.Replace = true
	}
}
