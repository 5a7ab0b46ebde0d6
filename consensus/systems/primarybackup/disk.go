package primarybackup

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
)

// The records of a disk; see package record.
const (
	diskMark record.Mark = 0xc0

	recordView   = 1 // the pair (view, 0): replaces the earlier view
	recordEntry  = 2 // the next entry
	recordRemove = 3 // the pair (index, 0): the entries from this index on are gone
)

// encodeDisk implements Algorithm.EncodeDisk. It fails for a vote or a no-op, because this design has neither.
func encodeDisk(d spec.Disk) ([]byte, error) {
	if d.Vote != consensus.None {
		return nil, errors.New("this design stores no votes")
	}
	b := diskMark.AppendPair(nil, recordView, uint32(d.Term), 0)
	for i := range d.Log {
		if !isWellFormed(&d.Log[i]) {
			return nil, errors.New("this design has no entries without a command")
		}
		b = diskMark.AppendEntry(b, recordEntry, consensus.Index(i+1), &d.Log[i])
	}
	return b, nil
}

// replayRecord applies one record of the disk. It fails if the record is invalid.
func (n *Node) replayRecord(kind byte, payload []byte) error {
	switch {
	case kind == recordEntry && len(payload) >= record.EntrySize:
		i, e := record.DecodeEntry(payload)
		if i != n.lastIndex()+1 || i > LogMax || !isWellFormed(&e) {
			return errors.New("holds an entry that cannot follow the one before")
		}
		e.Command = slices.Clone(e.Command) // a part of the disk would keep all of it in memory
		n.log = append(n.log, e)
	case kind == recordView && len(payload) == record.PairSize:
		n.term = consensus.Term(binary.LittleEndian.Uint32(payload))
	case kind == recordRemove && len(payload) == record.PairSize:
		i := consensus.Index(binary.LittleEndian.Uint32(payload))
		if i == 0 || i > n.lastIndex() {
			return errors.New("removes entries that are not there")
		}
		n.log = n.log[:i-1]
	default:
		return errors.New("has an unknown kind")
	}
	return nil
}

// start starts the node as a backup with what its disk holds.
func (n *Node) start(disk []byte, out *consensus.Effects) {
	validBytes, _ := diskMark.Read("disk", disk, n.replayRecord)
	n.noteRestoredState(out)
	if validBytes < len(disk) { // nothing can be appended after a broken record
		n.rewriteDisk(out)
	}
	outcome := restartEmpty
	if len(disk) > 0 {
		outcome = restartWithData
	}
	n.fireRule(out, ruleRestart, outcome, consensus.None, uint32(n.lastIndex()))
	n.applyUpTo(n.lastIndex(), out)
	n.resetViewChangeTimer(out)
	n.lastContact = n.now // before the crash it may have agreed to a view
	if len(disk) == 0 {
		n.lastContact -= n.opt.viewChangeTimeout // a new node may agree at once
	}
}

func (n *Node) noteRestoredState(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: n.term})
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(n.lastIndex()) + 1})
	for i := range n.log {
		out.Note(n.log[i].Note(consensus.NoteEntry, consensus.Index(i+1)))
	}
}

// rewriteDisk replaces the contents of the disk with the node's current state.
func (n *Node) rewriteDisk(out *consensus.Effects) {
	out.Replace = true
	rewritten, _ := encodeDisk(spec.Disk{Term: n.term, Log: n.log}) // replayRecord has checked the entries
	out.Write = append(out.Write, rewritten...)
}
