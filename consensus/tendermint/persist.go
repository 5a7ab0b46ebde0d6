package tendermint

import (
	"errors"

	"parley/consensus"
	"parley/consensus/record"
)

// The paper has no restarts. A node that forgot its votes or its lock in a crash would act like a liar. So it writes
// them to its disk before it sends anything.

// mark is on each record of a disk; see package record. Each payload is a list of statements.
const (
	mark record.Mark = 0x7e

	recordSigned  = 5 // a statement of the node itself
	recordValid   = 6 // the proposal of its valid value, and the prevotes for it
	recordDecided = 7 // the proposal that it has decided, and the precommits for it
)

// save writes a record.
func (t *Tendermint) save(kind byte, statements []statement, out *consensus.Effects) {
	payload, start := (&messageBody{statements: statements}).encode(), len(out.Write)
	out.Write = record.Close(append(mark.Open(out.Write, kind, len(payload)), payload...), start)
}

// start starts the node with the state on its disk. With an empty disk, it starts in round 0 of the first height (line
// 10).
func (t *Tendermint) start(disk []byte, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: 1})
	out.Note(consensus.Note{Kind: consensus.NoteVote})
	validBytes, _ := mark.Read("tendermint disk", disk, func(kind byte, payload []byte) string { // the node ignores everything after a damaged record
		body, ok := decodeBody(payload)
		if !ok || len(body.statements) == 0 || !t.replay(kind, body.statements, out) {
			return "is invalid"
		}
		return ""
	})
	if validBytes < len(disk) { // nothing can be appended after a broken record
		out.Write, out.Replace = append(out.Write, disk[:validBytes]...), true
	}
	outcome := restartEmpty
	if validBytes > 0 {
		outcome = restartWhole
	}
	t.fire(out, ruleRestart, outcome, nilValue, 0)
	t.scheduleGossip(out)
}

// replay restores the state that a record describes. It returns false if the record does not fit the state so far.
func (t *Tendermint) replay(kind byte, statements []statement, out *consensus.Effects) bool {
	s := &statements[0]
	if heightOf(s.term) != t.height {
		return false
	}
	for _, each := range statements {
		t.addHeld(each)
	}
	switch {
	case kind == recordSigned:
		t.round, t.step, t.voted, t.once.began = roundOf(s.term), stepAfter(s.kind), s.value, true
		if s.kind == KindPrecommit && s.value != nilValue {
			t.lockedValue, t.lockedRound = s.value, t.round
		}
	case kind == recordValid && s.kind == KindProposal:
		t.validValue, t.validRound = s.block, roundOf(s.term)
	case kind == recordDecided && s.kind == KindProposal:
		t.decide(statements, false, out)
	default:
		return false
	}
	return true
}

// encodeDisk is Algorithm.Disk. It always fails, because a script cannot describe the votes that a log needs.
func encodeDisk(consensus.Disk) ([]byte, error) {
	return nil, errors.New("a log of Tendermint needs the votes that decided it; let clients send the commands instead")
}
