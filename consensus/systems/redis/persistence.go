package redis

import "parley/consensus"

// files describes a server's data on disk. The snapshot and the append-only file are both prefixes of the dataset, so
// they share one list of writes.
type files struct {
	flushed                 uint32 // the length of that list
	snapshotID, snapshotEnd uint32 // the snapshot's replication ID and offset, or 0
	snapshotBeats           uint32
	lastSave                consensus.Time
}

// savePoints is Redis's default for save. A snapshot is due once both values of any point are reached.
var savePoints = [...]struct {
	age     consensus.Duration
	changes uint32
}{{3600 * second, 1}, {300 * second, 100}, {60 * second, 10000}}

// loadData restores the append-only file if that is enabled, and otherwise the snapshot. Only a snapshot has a
// replication ID.
func (s *server) loadData(disk []byte, out *consensus.Effects) {
	pairs, log, needsRewrite := s.load(disk)
	if id, end := pairs[recordSnapshot][0], pairs[recordSnapshot][1]; end <= uint32(len(log)) {
		s.snapshotID, s.snapshotEnd, s.snapshotBeats = id, end, pairs[recordBeats][0]
	}
	if !s.isOn(optAppendOnly) && s.snapshotEnd < uint32(len(log)) {
		log, needsRewrite = log[:s.snapshotEnd], true
	}
	out.NoteRecovered(consensus.Index(len(log)))
	for _, e := range log {
		s.apply(e, out)
	}
	s.flushed, s.lastSave = s.offset(), s.now
	if !s.isOn(optAppendOnly) {
		s.replID, s.beats = s.snapshotID, s.snapshotBeats
	}
	if needsRewrite {
		s.rewriteDisk(out)
	}
}

// persistenceCron implements appendfsync everysec and the save points.
func (s *server) persistenceCron(out *consensus.Effects) {
	s.fsync(out)
	for _, p := range savePoints {
		if s.now-s.lastSave >= s.period(p.age) && s.offset()-s.snapshotEnd >= p.changes {
			s.save(out)
		}
	}
}

// persist implements appendfsync always.
func (s *server) persist(out *consensus.Effects) {
	if s.options[optAppendFsync] == fsyncAlways {
		s.fsync(out)
	}
}

// fsync brings the append-only file up to date, if there is one.
func (s *server) fsync(out *consensus.Effects) {
	if s.isOn(optAppendOnly) {
		s.flushTo(s.offset(), out)
	}
}

// save takes a snapshot, if those are enabled.
func (s *server) save(out *consensus.Effects) {
	if s.isOn(optSave) {
		s.snapshotID = s.replID
		s.snapshotEnd = s.offset()
		s.snapshotBeats = s.beats
		s.lastSave = s.now
		s.writeSnapshot(out)
	}
}

func (s *server) writeSnapshot(out *consensus.Effects) {
	s.flushTo(s.snapshotEnd, out)
	out.Write = diskMark.AppendPair(out.Write, recordSnapshot, s.snapshotID, s.snapshotEnd)
	out.Write = diskMark.AppendPair(out.Write, recordBeats, s.snapshotBeats, 0)
}

func (s *server) flushTo(end uint32, out *consensus.Effects) {
	if s.flushed >= end {
		return
	}
	for ; s.flushed < end; s.flushed++ {
		out.Write = diskMark.AppendEntry(out.Write, recordEntry, consensus.Index(s.flushed+1), &s.log[s.flushed])
	}
	out.NoteFlush(consensus.Index(end))
}

func (s *server) rewriteDisk(out *consensus.Effects) {
	out.Write = diskMark.AppendPair(out.Write[:0], recordPrimary, uint32(s.primary), 0)
	out.Replace = true
	s.flushed = 0
	out.NoteFlush(0)
	s.writeSnapshot(out)
	s.fsync(out)
}
