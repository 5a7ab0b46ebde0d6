package paxos

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/internal/threshold"
)

// Disk is the persistent state of a node: what an acceptor needs to keep its promises after
// a crash (Paxos Made Simple, section 2.5), and the chosen values that the node knows. The
// zero value is the disk of a node that never ran. Tests and scenarios use a Disk to start
// a node in any state. Both algorithms use the same format.
type Disk struct {
	// Promised is the highest ballot that a Multi-Paxos acceptor has promised for all
	// slots, or 0. Synod has a promise for each slot; see Slot.
	Promised consensus.Term
	// Acceptors, Phase1 and Phase2 are the acceptors and the sizes of the quorums with
	// which the cluster started. They never change: quorums of other sizes may not overlap
	// the earlier ones. If they are not set, the next start takes them from the initial options.
	Acceptors      consensus.NodeSet
	Phase1, Phase2 int
	// Only Multi-Paxos has a Fence and a Snapshot.
	Fence    Fence
	Snapshot Snapshot
	// Slots[i] is slot Snapshot.Slot+i+1.
	Slots []Slot
}

// Slot is the persistent state of one slot. The zero value is an empty slot.
type Slot struct {
	// Promised is the highest ballot that a Synod acceptor has promised in this slot, or 0.
	Promised consensus.Term
	// LastTried is the highest ballot that this node's proposer has used in this slot (Synod).
	// A node that is also an acceptor stores that ballot in Promised instead.
	LastTried consensus.Term
	// Accepted is the proposal that the acceptor accepted last, with its ballot in
	// Accepted.Term; 0 means none. If the slot is Chosen, it is the chosen value.
	Accepted consensus.Entry
	// Chosen is true if the node knows that Accepted is chosen.
	Chosen bool
}

// diskMark identifies the records of a Paxos disk; see package record. The table shows their payloads. Sizes are in
// bytes, and the default is 4.
//
//	recordPromise       slot (0: all slots), ballot
//	recordTried         slot, ballot
//	recordAccept        slot, ballot, client (1), seq, command: an accepted proposal
//	recordChosenValue   like recordAccept, but the value is chosen
//	recordChosenBallot  slot, ballot: the value that the slot holds with this ballot is chosen
//	recordQuorums       acceptors (16), sizes of the quorums (1 each)
//	recordFence         slot, ballot
//	recordSnapshot      slot, the next bytes of the snapshot; these records precede all slots
const (
	diskMark record.Mark = 0x5a

	recordPromise      = 1
	recordTried        = 2
	recordAccept       = 3
	recordChosenValue  = 4
	recordChosenBallot = 5
	recordQuorums      = 6
	recordFence        = 7
	recordSnapshot     = 8

	quorumsPayloadBytes    = 18
	snapshotRecordBytesMax = 32 << 10
)

// allSlots is the slot number in a promise that covers all slots.
const allSlots consensus.Index = 0

// appendBallotRecord adds a record of a slot and a ballot.
func appendBallotRecord(b []byte, kind byte, slot consensus.Index, ballot consensus.Term) []byte {
	return diskMark.AppendPair(b, kind, uint32(slot), uint32(ballot))
}

func appendQuorums(b []byte, q quorums) []byte {
	start := len(b)
	b = diskMark.Open(b, recordQuorums, quorumsPayloadBytes)
	b = binary.LittleEndian.AppendUint64(b, q.acceptors[0])
	b = binary.LittleEndian.AppendUint64(b, q.acceptors[1])
	b = append(b, byte(q.phase1), byte(q.phase2))
	return record.Close(b, start)
}

// Encode returns the bytes of a disk that holds d.
func (d Disk) Encode() []byte {
	var b []byte
	if d.Phase1 > 0 {
		b = appendQuorums(b, quorums{d.Acceptors, d.Phase1, d.Phase2})
	}
	if d.Promised > 0 {
		b = appendBallotRecord(b, recordPromise, allSlots, d.Promised)
	}
	if d.Fence.Ballot > 0 {
		b = appendBallotRecord(b, recordFence, d.Fence.Slot, d.Fence.Ballot)
	}

	for data := range slices.Chunk(d.Snapshot.Data, threshold.Of(snapshotRecordBytesMax, 16)) {
		start := len(b)
		b = appendIndex(diskMark.Open(b, recordSnapshot, 4+len(data)), d.Snapshot.Slot)
		b = record.Close(append(b, data...), start)
	}

	for i := range d.Slots {
		s, slot := &d.Slots[i], d.Snapshot.Slot+consensus.Index(i+1)
		if s.Promised > 0 {
			b = appendBallotRecord(b, recordPromise, slot, s.Promised)
		}
		if s.LastTried > 0 {
			b = appendBallotRecord(b, recordTried, slot, s.LastTried)
		}
		switch {
		case s.Chosen:
			b = diskMark.AppendEntry(b, recordChosenValue, slot, &s.Accepted)
		case s.Accepted.Term > 0:
			b = diskMark.AppendEntry(b, recordAccept, slot, &s.Accepted)
		}
	}
	return b
}

// encodeDisk implements Algorithm.EncodeDisk. It returns the disk of an acceptor that has accepted source.Log and has promised
// the ballot source.Term: in each slot of the log if promisePerSlot is true (Synod), otherwise once for all slots.
func encodeDisk(source spec.Disk, promisePerSlot bool) ([]byte, error) {
	if source.Vote != consensus.None {
		return nil, errors.New("a Paxos node stores promises, not votes: the ballot identifies who got the promise")
	}
	d := Disk{Slots: make([]Slot, len(source.Log))}
	if !promisePerSlot {
		d.Promised = source.Term
	} else if len(source.Log) == 0 && source.Term > 0 {
		d.Slots = []Slot{{Promised: source.Term}}
	}
	for i, e := range source.Log {
		d.Slots[i].Accepted = e
		if promisePerSlot {
			d.Slots[i].Promised = source.Term
		}
	}
	return d.Encode(), nil
}

// readDisk returns what a disk holds, and how many of its bytes are valid records. If the disk is damaged, it returns
// the state before the damage, and an error with the position. More than gapMax empty slots in a row count as damage. A
// torn write does not count as damage; see record.Mark.Read.
func readDisk(b []byte, gapMax int) (d Disk, validBytes int, err error) {
	validBytes, err = diskMark.Read("paxos disk", b, func(kind byte, payload []byte) error {
		return d.applyRecord(kind, payload, gapMax)
	})
	return d, validBytes, err
}

// validateDisk rejects a disk whose highest slot exceeds its number of records by more than AheadMax. A node needs
// memory for each empty slot, so a few bytes of such a disk can cost megabytes. validateDisk itself allocates no slots.
func validateDisk(disk []byte) error {
	var records, highestSlot uint32
	_, _ = diskMark.Read("paxos disk", disk, func(kind byte, payload []byte) error { // a node also stops at the first damage
		records++
		if kind != recordQuorums && len(payload) >= 4 {
			highestSlot = max(highestSlot, binary.LittleEndian.Uint32(payload))
		}
		return nil
	})
	if highestSlot > records+AheadMax {
		return phrase.Errorf("a stored log can have at most {1} empty slots", AheadMax)
	}
	return nil
}

// applyRecord applies one record to d, or returns what is wrong with the record.
func (d *Disk) applyRecord(kind byte, payload []byte, gapMax int) error {
	le := binary.LittleEndian
	if kind == recordQuorums {
		return d.applyQuorums(payload)
	}
	if kind == recordSnapshot && len(payload) > 4 {
		return d.applySnapshot(consensus.Index(le.Uint32(payload)), payload[4:])
	}
	if len(payload) < record.PairSize {
		return errors.New("has an unknown kind")
	}

	slot := consensus.Index(le.Uint32(payload))
	ballot := consensus.Term(le.Uint32(payload[4:]))
	if Round(ballot) == 0 || ballot >= BallotMax {
		return errors.New("has an invalid ballot")
	}
	if kind == recordPromise && slot == allSlots && len(payload) == record.PairSize {
		d.Promised = ballot
		return nil
	}
	if kind == recordFence && slot > 0 && slot <= SlotMax && len(payload) == record.PairSize {
		d.Fence = Fence{slot, ballot}
		return nil
	}

	if slot <= d.Snapshot.Slot || slot > SlotMax || int(slot-d.Snapshot.Slot) > len(d.Slots)+gapMax+1 {
		return errors.New("has an invalid slot")
	}
	return d.ensureSlot(slot).applyRecord(kind, ballot, payload)
}

// applySnapshot applies a record of the kind recordSnapshot, or returns what is wrong with it.
func (d *Disk) applySnapshot(slot consensus.Index, data []byte) error {
	if slot == 0 || slot > SlotMax || len(d.Slots) > 0 || d.Snapshot.Slot != 0 && d.Snapshot.Slot != slot {
		return errors.New("has an invalid snapshot")
	}
	d.Snapshot = Snapshot{slot, append(d.Snapshot.Data, data...)}
	return nil
}

// applyQuorums applies a record of the kind recordQuorums, or returns what is wrong with it.
func (d *Disk) applyQuorums(payload []byte) error {
	if len(payload) != quorumsPayloadBytes {
		return errors.New("has invalid quorums")
	}
	acceptors := consensus.NodeSet{binary.LittleEndian.Uint64(payload), binary.LittleEndian.Uint64(payload[8:])}
	q := quorums{acceptors: acceptors, phase1: int(payload[16]), phase2: int(payload[17])}
	if !q.arePossible() {
		return errors.New("has invalid quorums")
	}
	d.Acceptors, d.Phase1, d.Phase2 = q.acceptors, q.phase1, q.phase2
	return nil
}

// applyRecord applies a record about this slot, or returns what is wrong with it.
func (s *Slot) applyRecord(kind byte, ballot consensus.Term, payload []byte) error {
	isPair := len(payload) == record.PairSize // only a slot and a ballot
	switch {
	case kind == recordPromise && isPair:
		s.Promised = ballot
	case kind == recordTried && isPair:
		s.LastTried = ballot
	case kind == recordChosenBallot && isPair:
		if s.Accepted.Term != ballot {
			return errors.New("chooses a missing proposal")
		}
		s.Chosen = true
	case (kind == recordAccept || kind == recordChosenValue) && len(payload) >= record.EntrySize:
		_, e := record.DecodeEntry(payload)
		if !isWellFormed(e) {
			return errors.New("has an invalid value")
		}
		s.Accepted = e
		s.Chosen = s.Chosen || kind == recordChosenValue
	default:
		return errors.New("has an unknown kind")
	}
	return nil
}

// ensureSlot returns slot i. It adds empty slots to Slots if necessary.
func (d *Disk) ensureSlot(i consensus.Index) *Slot {
	i -= d.Snapshot.Slot
	for len(d.Slots) < int(i) {
		d.Slots = append(d.Slots, Slot{})
	}
	return &d.Slots[i-1]
}
