package copying

import (
	"encoding/binary"
	"errors"

	"parley/consensus"
	"parley/consensus/record"
)

// The records of a disk; see package record.
const (
	mark record.Mark = 0xc0

	recordTakeover  = 1 // takeover, 0: replaces the one before
	recordEntry     = 2 // the next entry
	recordRemove    = 3 // index, 0: the entries from this index on are gone
	recordWatermark = 4 // index, 0: the high watermark
)

// encodeDisk is Algorithm.Disk. It fails for a vote or a no-op, because this design has neither.
func encodeDisk(d consensus.Disk) ([]byte, error) {
	if d.Vote != consensus.None {
		return nil, errors.New("this design stores no votes")
	}
	b := mark.AppendPair(nil, recordTakeover, uint32(d.Term), 0)
	for i := range d.Log {
		if !wellFormed(&d.Log[i]) {
			return nil, errors.New("this design has no entries without a command")
		}
		b = mark.AppendEntry(b, recordEntry, consensus.Index(i+1), &d.Log[i])
	}
	return b, nil
}

// replay applies one record of the disk, or says what is wrong with it.
func (n *Node) replay(kind byte, payload []byte) (problem string) {
	switch {
	case kind == recordEntry && len(payload) >= record.EntrySize:
		i, e := record.Entry(payload)
		if i != n.lastIndex()+1 || i > LogMax || !wellFormed(&e) {
			return "holds an entry that cannot follow the one before"
		}
		n.log = append(n.log, e)
	case kind == recordTakeover && len(payload) == record.PairSize:
		n.takeover = consensus.Term(binary.LittleEndian.Uint32(payload))
	case kind == recordRemove && len(payload) == record.PairSize:
		i := consensus.Index(binary.LittleEndian.Uint32(payload))
		if i == 0 || i > n.lastIndex() {
			return "removes entries that are not there"
		}
		n.log, n.watermark = n.log[:i-1], min(n.watermark, i-1)
	case kind == recordWatermark && len(payload) == record.PairSize:
		n.watermark = min(consensus.Index(binary.LittleEndian.Uint32(payload)), n.lastIndex())
	default:
		return "is of no known kind"
	}
	return ""
}

// start starts the node as a backup with what its disk holds.
func (n *Node) start(disk []byte, out *consensus.Effects) {
	validBytes, _ := mark.Read("disk", disk, n.replay)
	out.Note(consensus.Note{Kind: consensus.NoteRole})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: n.takeover})
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(n.lastIndex()) + 1})
	for i := range n.log {
		out.Note(n.log[i].Note(consensus.NoteEntry, consensus.Index(i+1)))
	}
	if validBytes < len(disk) { // nothing can be appended after a broken record
		out.Replace = true
		whole, _ := encodeDisk(consensus.Disk{Term: n.takeover, Log: n.log}) // replay has checked the entries
		out.Write = append(out.Write, whole...)
		n.saveWatermark(out)
	}
	outcome := restartEmpty
	if len(disk) > 0 {
		outcome = restartFull
	}
	n.fire(out, ruleRestart, outcome, consensus.None, uint32(n.lastIndex()))
	n.truncateToWatermark(out)
	n.applyTo(n.lastIndex(), out)
	n.resetTakeoverTimer(out)
	n.lastContact = n.now // before the crash it may have agreed to a takeover
	if len(disk) == 0 {
		n.lastContact -= n.opt.takeover // a new node may agree at once
	}
}
