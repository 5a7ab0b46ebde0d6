package tendermint

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
)

// The paper has no restarts. A node that forgot its votes or its lock in a crash would act like a Byzantine node. So it
// writes them to its disk before it sends anything.

// recordMark is in the header of each record; see package record.
const recordMark record.Mark = 0x7e

// The kinds of records. Each payload is a list of statements.
const (
	recordSigned  = 5 // a statement of the node itself
	recordValid   = 6 // the proposal of the node's valid value, and the prevotes for it
	recordDecided = 7 // the proposal that the node has decided, and the precommits for it
	recordProof   = 8 // one statement of a roundProof, which may have more proposals than fit into a record
)

func (t *Tendermint) writeRecord(kind byte, statements []statement, out *consensus.Effects) {
	payload := (&messageBody{statements: statements}).encode()
	recordStart := len(out.Write)
	out.Write = recordMark.Open(out.Write, kind, len(payload))
	out.Write = append(out.Write, payload...)
	out.Write = record.Close(out.Write, recordStart)
}

// roundProof returns the statements that brought the node into its round, to be stored before its first statement there.
// A node that left the previous round without a precommit will never cast one, so the others may need these statements
// to follow it. If their signers fail, nobody else may have a copy.
func (t *Tendermint) roundProof() []statement {
	if t.round == 0 {
		return nil
	}
	previous := t.messageLog.ofTerm(t.term() - 1)
	current := t.currentRound()
	if previous.voters(KindPrecommit).Has(t.id) || current.signers().Has(t.id) {
		return nil
	}
	return slices.Concat(previous.statements, current.statements)
}

// start starts the node with the state on its disk. With an empty disk, it starts in round 0 of the first height
// (line 10 of Algorithm 1).
func (t *Tendermint) start(disk []byte, out *consensus.Effects) {
	// These notes clear the log and the vote that the node has reported before a crash.
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: 1}) // from index 1 on
	out.Note(consensus.Note{Kind: consensus.NoteVote})
	validBytes := t.replayDisk(disk, out)
	if validBytes < len(disk) { // Cut off the damaged part, so that later records can be read.
		out.Write = append(out.Write, disk[:validBytes]...)
		out.Replace = true
	}
	outcome := restartEmpty
	if validBytes > 0 {
		outcome = restartFromDisk
	}
	t.fireRule(out, ruleRestart, outcome, nilValue, 0)
	t.scheduleGossip(out)

	// The disk does not say when the last block was decided, so the pause begins again.
	if len(t.decision) > 0 && t.isIdle() {
		t.pause(out)
	}
}

// replayDisk restores the state from the records of a disk, up to the first damaged one.
func (t *Tendermint) replayDisk(disk []byte, out *consensus.Effects) (validBytes int) {
	validBytes, _ = recordMark.Read("tendermint disk", disk, func(kind byte, payload []byte) error {
		body, ok := decodeBody(payload)
		if ok && len(body.statements) > 0 {
			if replayed := t.replayRecord(kind, body.statements, out); replayed {
				return nil
			}
		}
		return errors.New("is invalid")
	})
	return validBytes
}

// replayRecord restores the state that a record describes. It returns false if the record does not fit the state so far.
func (t *Tendermint) replayRecord(kind byte, statements []statement, out *consensus.Effects) bool {
	first := &statements[0]
	if heightOf(first.term) != t.height {
		return false
	}

	for _, recorded := range statements {
		t.addToMessageLog(recorded)
	}

	switch {
	case kind == recordProof: // only for the message log
	case kind == recordSigned:
		t.round, t.step = roundOf(first.term), stepAfter(first.kind)
		t.lastVote = first.value
		t.appliedOnce.roundBegun = true
		if first.kind == KindPrecommit && first.value != nilValue {
			t.lockedValue, t.lockedRound = first.value, t.round
		}
	case kind == recordValid && first.kind == KindProposal:
		t.validValue = first.block
		t.validRound = roundOf(first.term)
	case kind == recordDecided && first.kind == KindProposal:
		const respondToClients = false
		t.decide(statements, respondToClients, out)
	default:
		return false
	}
	return true
}

// encodeDisk is Algorithm.EncodeDisk. It always fails, because a script cannot describe the votes that a log needs.
func encodeDisk(spec.Disk) ([]byte, error) {
	return nil, errors.New("a Tendermint log needs the votes that decided it; have clients send the commands instead")
}
