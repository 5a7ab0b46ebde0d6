package zab

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
)

// logMax is the largest number of entries in a log.
const logMax consensus.Index = 1 << 20

// The records of a disk; see package record.
const (
	diskMark record.Mark = 0x2a

	recordEpochs   = 1 // the pair (acceptedEpoch, currentEpoch)
	recordEntry    = 2 // the next entry
	recordTruncate = 3 // the pair (index, 0): the entries after this index are gone
)

// zxid identifies a proposal. The high half is its epoch, and the low half counts that epoch's proposals from 1.
type zxid uint64

func (z zxid) epoch() consensus.Term { return consensus.Term(z >> 32) }
func (z zxid) counter() uint32       { return uint32(z) }

// String returns the epoch and the counter: "(2, 1)".
func (z zxid) String() string {
	return "(" + strconv.FormatUint(uint64(z.epoch()), 10) + ", " + strconv.FormatUint(uint64(z.counter()), 10) + ")"
}

func (n *node) lastIndex() consensus.Index { return consensus.Index(len(n.log)) }

// zxidAt returns the zxid of the entry at index i, or 0 for index 0.
func (n *node) zxidAt(i consensus.Index) zxid {
	if i == 0 {
		return 0
	}
	epoch := n.log[i-1].Term
	earlier, _ := slices.BinarySearchFunc(n.log[:i], epoch, func(e consensus.Entry, t consensus.Term) int { return cmp.Compare(e.Term, t) })
	return zxid(epoch)<<32 | zxid(int(i)-earlier)
}

func (n *node) setEpochs(accepted, current consensus.Term, out *consensus.Effects) {
	if accepted != n.acceptedEpoch {
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: accepted})
	} else if current == n.currentEpoch {
		return
	}
	n.acceptedEpoch, n.currentEpoch = accepted, current
	out.Write = diskMark.AppendPair(out.Write, recordEpochs, uint32(accepted), uint32(current))
}

func (n *node) appendEntry(e consensus.Entry, out *consensus.Effects) {
	n.log = append(n.log, e)
	out.Write = diskMark.AppendEntry(out.Write, recordEntry, n.lastIndex(), &e)
	out.NoteEntry(consensus.NoteEntry, n.lastIndex(), &e)
}

// truncate removes the entries after an index.
func (n *node) truncate(last consensus.Index, out *consensus.Effects) {
	n.log = slices.Clip(n.log[:last])
	out.Write = diskMark.AppendPair(out.Write, recordTruncate, uint32(last), 0)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(last) + 1})
	if n.commit > last { // A rule is off, or a disk was wiped. Like ZooKeeper, rebuild the state from what is left.
		n.commit = 0
		n.machine = n.emptyMachine.Clone()
		n.sessions = consensus.Sessions{}
		out.Note(consensus.Note{Kind: consensus.NoteCommit})
		out.Note(consensus.Note{Kind: consensus.NoteApply, Sub: consensus.ApplyRebuilt})
	}
}

// restore loads the node's disk.
func (n *node) restore(disk []byte, out *consensus.Effects) {
	validBytes, _ := diskMark.Read("disk", disk, n.replayRecord)
	if validBytes < len(disk) {
		// Nothing can be appended after a torn record.
		out.Write = appendDisk(out.Write, n.acceptedEpoch, n.currentEpoch, n.log)
		out.Replace = true
	}

	out.Note(consensus.Note{Kind: consensus.NoteRole})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: n.acceptedEpoch})
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(n.lastIndex()) + 1})
	for i := range n.log {
		out.NoteEntry(consensus.NoteEntry, consensus.Index(i+1), &n.log[i])
	}

	if len(disk) > 0 {
		last := n.zxidAt(n.lastIndex())
		n.fire(out, ruleRestart, onlyOutcome, consensus.None, uint32(n.currentEpoch), uint32(last.epoch()), last.counter())
	}
}

func (n *node) replayRecord(kind byte, payload []byte) error {
	switch {
	case kind == recordEntry && len(payload) >= record.EntrySize:
		i, e := record.DecodeEntry(payload)
		if i != n.lastIndex()+1 || i > logMax || !isWellFormed(&e) {
			return errors.New("holds an entry that cannot follow the one before")
		}
		e.Command = slices.Clone(e.Command)
		n.log = append(n.log, e)
	case kind == recordEpochs && len(payload) == record.PairSize:
		n.acceptedEpoch = consensus.Term(binary.LittleEndian.Uint32(payload))
		n.currentEpoch = consensus.Term(binary.LittleEndian.Uint32(payload[4:]))
	case kind == recordTruncate && len(payload) == record.PairSize:
		n.log = n.log[:min(consensus.Index(binary.LittleEndian.Uint32(payload)), n.lastIndex())]
	default:
		return errors.New("has an unknown kind")
	}
	return nil
}

func appendDisk(b []byte, accepted, current consensus.Term, log []consensus.Entry) []byte {
	b = diskMark.AppendPair(b, recordEpochs, uint32(accepted), uint32(current))
	for i := range log {
		b = diskMark.AppendEntry(b, recordEntry, consensus.Index(i+1), &log[i])
	}
	return b
}

// encodeDisk implements Algorithm.EncodeDisk.
func encodeDisk(d spec.Disk) ([]byte, error) {
	if d.Vote != consensus.None {
		return nil, errors.New("this design stores no votes")
	}
	if slices.ContainsFunc(d.Log, func(e consensus.Entry) bool { return !isWellFormed(&e) }) {
		return nil, errors.New("this design has no entries without a command")
	}
	return appendDisk(nil, d.Term, d.Term-d.SyncLag, d.Log), nil
}

func isWellFormed(e *consensus.Entry) bool {
	return e.Client.SendsCommands() && e.Term > 0 && e.Seq > 0 && len(e.Command) <= consensus.CommandMax
}
