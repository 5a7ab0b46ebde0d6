package raft

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
	"parley/internal/threshold"
)

// Disk is the persistent state of a server (Figure 2). With it a server can crash at any
// moment and continue. The zero value is the disk of a server that never ran. Tests and
// scenarios use a Disk to start a server in any state.
//
// Term, Vote and Log are the paper's currentTerm, votedFor and log[]. Term is at most TermMax,
// and no entry of Log has a later term.
type Disk spec.Disk

// diskMark identifies the records that Raft wrote; see package record. The kinds of records have these payloads:
//
//	recordState     term (4 bytes), vote (1): replaces the earlier term and vote
//	recordEntry     index (4), term (4), client (1), sequence number (4), command: the next entry
//	recordTruncate  index (4): the entries from this index on are gone
//	recordSnapshot  the next bytes of a snapshot; all of them come before the first entry
const (
	diskMark record.Mark = 0xa5

	recordState    = 1
	recordEntry    = 2
	recordTruncate = 3
	recordSnapshot = 5

	// Sizes of payloads, in bytes.
	stateSize              = 5
	truncateSize           = 4
	snapshotRecordBytesMax = 32 << 10
)

// Encode returns the bytes of a disk that holds d.
func (d Disk) Encode() []byte { return (&diskContents{Disk: d}).append(nil) }

// diskContents is everything on a disk. The log follows the snapshot, if there is one.
type diskContents struct {
	Disk
	snapshot []byte // encoded as snapshot.data; empty if there is none
}

// baseIndex returns the index before the first entry of the log.
func (d *diskContents) baseIndex() consensus.Index { return snapshotOf(d.snapshot).index }

func (d *diskContents) append(b []byte) []byte {
	b = appendStateRecord(b, d.Term, d.Vote)
	for chunk := range slices.Chunk(d.snapshot, threshold.Of(snapshotRecordBytesMax, 16)) {
		b = record.Close(append(diskMark.Open(b, recordSnapshot, len(chunk)), chunk...), len(b))
	}
	for i := range d.Log {
		b = diskMark.AppendEntry(b, recordEntry, d.baseIndex()+consensus.Index(i+1), &d.Log[i])
	}
	return b
}

func appendStateRecord(b []byte, term consensus.Term, vote consensus.NodeID) []byte {
	start := len(b)
	b = diskMark.Open(b, recordState, stateSize)
	b = binary.LittleEndian.AppendUint32(b, uint32(term))
	b = append(b, byte(vote))
	return record.Close(b, start)
}

func appendTruncateRecord(b []byte, i consensus.Index) []byte {
	start := len(b)
	b = diskMark.Open(b, recordTruncate, truncateSize)
	b = binary.LittleEndian.AppendUint32(b, uint32(i))
	return record.Close(b, start)
}

// readDisk returns what a disk holds, and how many of its bytes are valid records. If the disk is damaged, it returns
// the state before the damage, and an error with the position. A write that a crash interrupted does not count as
// damage; see record.Mark.Read.
func readDisk(b []byte) (d diskContents, validBytes int, err error) {
	validBytes, err = diskMark.Read("raft disk", b, d.applyRecord)
	return d, validBytes, err
}

// applyRecord applies one record to d, or returns what is wrong with the record.
func (d *diskContents) applyRecord(kind byte, payload []byte) error {
	le := binary.LittleEndian
	switch {
	case kind == recordState && len(payload) == stateSize:
		term := consensus.Term(le.Uint32(payload))
		vote := consensus.NodeID(payload[4])
		validTerm := term >= d.Term && term <= TermMax
		validVote := vote == consensus.None || vote.IsNode()
		if !validTerm || !validVote {
			return errors.New("has an invalid term or vote")
		}
		d.Term, d.Vote = term, vote
	case kind == recordEntry && len(payload) >= record.EntrySize:
		i, e := record.DecodeEntry(payload)
		if int(i) != int(d.baseIndex())+len(d.Log)+1 || i > LogMax {
			return errors.New("has an entry with the wrong index")
		}
		if !isWellFormed(&e, d.Term) {
			return errors.New("has an invalid entry")
		}
		d.Log = append(d.Log, e)
	case kind == recordTruncate && len(payload) == truncateSize:
		i := int64(le.Uint32(payload)) - int64(d.baseIndex())
		if i <= 0 || i > int64(len(d.Log)) {
			return errors.New("removes missing entries")
		}
		d.Log = d.Log[:i-1]
	case kind == recordSnapshot && len(d.Log) == 0:
		d.snapshot = append(d.snapshot, payload...)
	default:
		return errors.New("has an unknown kind")
	}
	return nil
}

// start starts the server with the state on its disk (section 5.5).
func (r *Raft) start(disk []byte, out *consensus.Effects) {
	validBytes, err := r.loadDisk(disk)
	r.noteState(out)
	r.fireRestart(len(disk), validBytes, err, out)
	if validBytes < len(disk) { // nothing can be appended after a broken record
		r.rewriteDisk(out)
	}
	if r.opt.leaseReads && len(disk) > 0 { // the server may have confirmed a lease just before its crash
		r.recordLeaderContact()
	}
	r.resetElectionTimer(out)
}

// loadDisk restores the persistent state. Its results are like those of readDisk. If the snapshot is invalid, only the
// term and the vote are restored.
func (r *Raft) loadDisk(disk []byte) (validBytes int, err error) {
	contents, validBytes, err := readDisk(disk)
	r.term, r.vote = contents.Term, contents.Vote
	if len(contents.snapshot) > 0 {
		if s := snapshotOf(contents.snapshot); s.term > contents.Term || !r.restoreSnapshot(s) {
			return 0, errors.New("raft disk: the snapshot is invalid")
		}
	}
	for _, e := range contents.Log {
		r.log.add(&e)
		if e.Client == consensus.None {
			r.trackConfig(&e, r.log.lastIndex())
		}
	}
	return validBytes, err
}

// fireRestart fires ruleRestart, with the condition of the disk as the outcome.
func (r *Raft) fireRestart(diskBytes, validBytes int, damage error, out *consensus.Effects) {
	lastIndex := uint32(r.log.lastIndex())
	lostBytes := uint32(diskBytes - validBytes)
	switch {
	case damage != nil:
		r.fire(out, ruleRestart, restartDamaged, consensus.None, lastIndex, lostBytes)
	case validBytes < diskBytes:
		r.fire(out, ruleRestart, restartTorn, consensus.None, lastIndex, lostBytes)
	case r.snapshot.index > 0:
		r.fire(out, ruleRestart, restartSnapshot, consensus.None, lastIndex, uint32(r.snapshot.index))
	case diskBytes > 0:
		r.fire(out, ruleRestart, restartIntact, consensus.None, lastIndex)
	default:
		r.fire(out, ruleRestart, restartEmpty, consensus.None)
	}
}

// rewriteDisk replaces the contents of the disk by the server's present state.
func (r *Raft) rewriteDisk(out *consensus.Effects) {
	d := diskContents{Disk{Term: r.term, Vote: r.vote, Log: r.log.entriesAfter(r.snapshot.index)}, r.snapshot.data}
	out.Write, out.Replace = d.append(out.Write[:0]), true
	r.termOrVoteDirty = false
}

// saveTermAndVote writes the term and the vote if they changed. They go before the entries of the same
// step, so that no entry on the disk ever has a later term than the saved term.
func (r *Raft) saveTermAndVote(out *consensus.Effects) {
	if r.termOrVoteDirty {
		out.Write = appendStateRecord(out.Write, r.term, r.vote)
		r.termOrVoteDirty = false
	}
}

// persistBeforeReply ends each step: a server writes its state before it replies (Figure 2, persistent state). The host
// holds the messages back until the write is durable, unless the rule is off.
func (r *Raft) persistBeforeReply(termChanged bool, out *consensus.Effects) {
	r.saveTermAndVote(out)
	r.queueBehindSlowWrite(termChanged, out)
	if len(out.Write) == 0 {
		return
	}
	if r.rulesOff.Has(rulePersist) {
		out.AsyncWrite = true
		r.fire(out, rulePersist, persistOff, consensus.None, uint32(len(out.Write)))
		return
	}
	if r.writesInBackground() && r.startBackgroundWrite(termChanged, out) {
		return
	}
	r.fire(out, rulePersist, persistDone, consensus.None, uint32(len(out.Write)))
}
