package quorum

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/record"
	"parley/internal/threshold"
)

// report answers a request for a key's value, or for its timestamp only.
func (n *node) report(m *consensus.Message, b body, out *consensus.Effects) {
	b.value = n.valueOf(b.value.key)
	kind, outcome := kindValue, reportValue
	if m.Kind == kindAsk {
		kind, outcome, b.value.Request = kindTimestamp, reportTimestamp, consensus.Request{}
	}
	if b.value.timestamp == 0 {
		outcome = reportNothing
	}
	out.Fire(ruleReport, outcome, m.From, b.value.timestamp)
	n.send(m.From, kind, consensus.FlagReply, b, out)
}

// store keeps a write unless the register has a newer one.
func (n *node) store(w *write, out *consensus.Effects) {
	switch current := n.valueOf(w.key).timestamp; {
	case w.timestamp > current:
		n.put(w)
		n.writeRecord(recordValue, body{value: *w}, out)
		if _, isDelete := n.tryCommand(w.Command); isDelete {
			out.Fire(ruleTombstone, 0, w.Client, w.timestamp, 0, w.Seq)
		} else {
			out.Fire(ruleLastWriteWins, storedNewer, w.Client, w.timestamp, 0, w.Seq)
		}
		w.note(consensus.RegisterAccepted, out)
	case w.timestamp < current:
		out.Fire(ruleLastWriteWins, ignoredOlder, w.Client, w.timestamp, uint32(current), w.Seq)
		w.note(consensus.RegisterIgnored, out)
	default:
		out.Fire(ruleLastWriteWins, storedBefore, w.Client, w.timestamp, 0, w.Seq)
	}
}

func (w *write) note(sub uint8, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRegister, Sub: sub, Term: w.timestamp, A: consensus.KeyHash(w.key), Peer: w.Client, B: w.Seq})
}

func (n *node) find(key string) (i int, found bool) {
	return slices.BinarySearchFunc(n.registers, key, func(w write, key string) int { return strings.Compare(w.key, key) })
}

func (n *node) valueOf(key string) write {
	if i, found := n.find(key); found {
		return n.registers[i]
	}
	return write{key: key}
}

func (n *node) put(w *write) {
	if i, found := n.find(w.key); found {
		n.registers[i] = *w
	} else {
		n.registers = slices.Insert(n.registers, i, *w)
	}
	n.lastStored = w.timestamp
}

// The records of a disk; see package record. Each payload is a body.
const (
	diskMark record.Mark = 0xad

	recordValue   = 5 // the value of a register
	recordIssued  = 6 // the timestamp in node.lastIssued
	recordRequest = 7 // a client and its number in node.lastWrites
	recordHint    = 8 // the arguments of putHint, with the replica in place of the client
)

func (n *node) writeRecord(kind byte, b body, out *consensus.Effects) {
	start, payload := len(out.Write), b.appendTo(out.Buffer())
	out.Write = record.Close(append(diskMark.Open(out.Write, kind, len(payload)), payload...), start)
	n.recordCount++
}

// start restores the registers and the hints. The requests that the node was coordinating are lost.
func (n *node) start(disk []byte, out *consensus.Effects) {
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		switch b, ok := decodeBody(payload); {
		case ok && kind == recordValue:
			n.put(&b.value)
		case ok && kind == recordIssued:
			n.lastIssued = b.value.timestamp
		case ok && kind == recordRequest && b.client.IsClient():
			n.lastWrites[b.client-consensus.ClientFirst] = b.seq
		case ok && kind == recordHint && n.peers().Has(b.client):
			n.putHint(&b.value, b.client)
		default:
			return errors.New("is invalid")
		}
		n.recordCount++
		return nil
	})

	// Nothing can be appended after a broken record.
	if validBytes < len(disk) {
		n.rewriteDisk(out)
	}

	outcome := restartEmpty
	for i := range n.registers {
		n.registers[i].note(consensus.RegisterAccepted, out)
		outcome = restartWithData
	}
	for _, h := range n.hints {
		for _, id := range h.replicas.Members() {
			h.noteHint(id, 0, out)
		}
	}
	out.Fire(rulePersist, outcome, consensus.None, 0, uint32(len(n.registers)))

	if len(disk) > 0 {
		n.configureDetector(settleRounds, out)
	} else {
		n.configureDetector(downAfter, out)
	}
}

// compactDisk rewrites the disk once most of its records are obsolete.
func (n *node) compactDisk(out *consensus.Effects) {
	const slack = 256
	neededMax := len(n.registers) + len(n.hints)*n.peers().Len()
	if n.recordCount > 2*neededMax+threshold.Of(slack, 8) {
		n.rewriteDisk(out)
	}
}

func (n *node) rewriteDisk(out *consensus.Effects) {
	out.Replace, out.Write, n.recordCount = true, out.Write[:0], 0
	n.writeRecord(recordIssued, body{value: write{timestamp: n.lastIssued}}, out)
	for _, w := range n.registers {
		n.writeRecord(recordValue, body{value: w}, out)
	}
	for _, h := range n.hints {
		for _, id := range h.replicas.Members() {
			n.writeRecord(recordHint, body{client: id, value: h.write}, out)
		}
	}
	for i, seq := range n.lastWrites {
		if seq > 0 {
			n.writeRecord(recordRequest, body{client: consensus.Client(i + 1), seq: seq}, out)
		}
	}
}
