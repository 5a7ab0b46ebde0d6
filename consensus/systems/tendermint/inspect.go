package tendermint

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/internal/phrase"
)

// notedState is the state that the notes of a node have reported so far. Notes use the concepts that all algorithms
// share. NoteLeader names the proposer of the round. NoteVote names the proposer of the block on which the node is
// locked. The noted log has the decided entries, followed by the undecided block that the node supports.
type notedState struct {
	term     consensus.Term
	role     uint8
	lockTerm consensus.Term // the term in which the node took its lock; 0: no lock
	tally    consensus.NodeSet
	proposal *statement // of the undecided block; nil: none
}

// noteChanges ends each step. It adds a note for everything that has changed.
func (t *Tendermint) noteChanges(out *consensus.Effects) {
	noted := &t.lastNoted
	if role := t.role(); role != noted.role {
		noted.role = role
		if role == Validator {
			noted.tally = consensus.NodeSet{} // The note of this role also clears the tally in the trace.
		}
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: role})
	}
	if noted.term != t.term() {
		noted.term = t.term()
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: noted.term})
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: t.proposer(noted.term)})
	}
	if lock, proposer := t.currentLock(); lock != noted.lockTerm {
		noted.lockTerm = lock
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: proposer, Term: lock})
	}
	out.SetTally(&noted.tally, t.tally())
	t.noteBlock(t.supportedProposal(), out)
}

// role returns Proposer, or the role that belongs to the step.
func (t *Tendermint) role() uint8 {
	switch {
	case t.proposer(t.term()) == t.id:
		return Proposer
	case t.step == prevote:
		return Prevoted
	case t.step == precommit:
		return Precommitted
	}
	return Validator
}

// currentLock returns the term of the node's lock and the proposer of that term, or zeros if there is no lock.
func (t *Tendermint) currentLock() (consensus.Term, consensus.NodeID) {
	if t.lockedRound == noRound {
		return 0, consensus.None
	}
	term := termOf(t.height, t.lockedRound)
	return term, t.proposer(term)
}

// tally returns the nodes whose vote equals the last one of this node.
func (t *Tendermint) tally() consensus.NodeSet {
	switch t.step {
	case prevote:
		return t.currentRound().votersFor(KindPrevote, t.lastVote)
	case precommit:
		return t.currentRound().votersFor(KindPrecommit, t.lastVote)
	}
	return consensus.NodeSet{}
}

// supportedProposal returns the proposal on which the node is locked, or else the one for which it has just prevoted,
// or nil.
func (t *Tendermint) supportedProposal() *statement {
	if lock, _ := t.currentLock(); lock != 0 {
		return t.messageLog.ofTerm(lock).findProposal(func(p *statement) bool { return p.value == t.lockedValue })
	}
	return t.currentRound().findProposal(func(p *statement) bool { return t.step == prevote && p.value == t.lastVote })
}

// noteBlock notes that the log ends with the block of a proposal. If p is nil, the log ends with the decided entries.
func (t *Tendermint) noteBlock(p *statement, out *consensus.Effects) {
	old := t.lastNoted.proposal
	if old != nil && p != nil && old.value == p.value {
		return
	}
	t.lastNoted.proposal = p
	nextIndex := consensus.Index(len(t.commandLog) + 1)
	if old != nil {
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(nextIndex)})
	}
	for i, e := range t.undecidedEntries() {
		out.Note(e.Note(consensus.NoteEntry, nextIndex+consensus.Index(i)))
	}
}

// undecidedEntries returns the entries that follow the decided ones. The term of an entry is round 0 of its height.
func (t *Tendermint) undecidedEntries() (entries []consensus.Entry) {
	if t.lastNoted.proposal != nil {
		entries = slices.Clone(t.lastNoted.proposal.block)
	}
	for i := range entries {
		entries[i].Term = termOf(t.height, 0)
	}
	return entries
}

// Inspect returns the state that the page and the tests see.
func (t *Tendermint) Inspect() consensus.State {
	_, lockProposer := t.currentLock()
	decided := consensus.Index(len(t.commandLog))
	return consensus.State{
		Role: t.role(), Term: t.term(), Vote: lockProposer, Leader: t.proposer(t.term()),
		Commit: decided, Applied: decided,
		FirstIndex: 1, Entries: append(slices.Clip(t.commandLog), t.undecidedEntries()...),
		Fields: t.fields(), Machine: t.machine.Inspect(),
	}
}

// fields returns all variables, with the paper's names.
func (t *Tendermint) fields() []consensus.Field {
	f := consensus.FieldList{Group: "Algorithm 1"}
	f.AddNumber("height", uint32(t.height))
	f.AddNumber("round", uint32(t.round))
	f.AddText("step", [...]string{"propose", "prevote", "precommit"}[t.step])
	f.AddText("lockedValue", t.lockedValue.String())
	f.AddText("lockedRound", strconv.Itoa(t.lockedRound))
	var validProposal statement
	if t.validRound != noRound {
		validProposal.setBlock(t.validValue)
	}
	f.AddText("validValue", validProposal.value.String())
	f.AddText("validRound", strconv.Itoa(t.validRound))
	f.AddNumber("pending requests", uint32(len(t.pool)))

	f.Group = "Evidence"
	for _, pair := range t.evidence {
		addStatementFields(&f, pair[:])
	}
	f.Group = "Messages in this round"
	addStatementFields(&f, t.currentRound().statements)
	return f.Fields
}

// String returns a value as people read it: "nil", "red", or the beginning of its hash. "red" is the block that
// Byzantine nodes make up.
func (v value) String() string {
	switch {
	case v == nilValue:
		return "nil"
	case v.client == consensus.None && v.seq == consensus.SeqRed:
		return consensus.Red
	}
	digits := strconv.FormatUint(uint64(v.hash>>16), 16) // the upper half of the hash: at most four digits
	return "#" + strings.Repeat("0", 4-len(digits)) + digits
}

// listedStatementsMax bounds the fields of one list of statements or summaries.
const listedStatementsMax = 64

// addStatementFields adds a field for each statement, up to listedStatementsMax.
func addStatementFields(f *consensus.FieldList, statements []statement) {
	for _, s := range statements[:min(len(statements), listedStatementsMax)] {
		signer := s.signer.String()
		height, round := heightOf(s.term), roundOf(s.term)
		name := [...]string{
			phrase.Format("proposal from {1} at height {2}, round {3}", signer, height, round),
			phrase.Format("prevote from {1} at height {2}, round {3}", signer, height, round),
			phrase.Format("precommit from {1} at height {2}, round {3}", signer, height, round),
		}[stepAfter(s.kind)]
		f.AddText(name, s.value.String())
	}
}

// Describe returns the fields of a message, with the paper's names.
func Describe(m consensus.Message) []consensus.Field {
	var f consensus.FieldList
	body, ok := decodeMessage(&m)
	if !ok {
		f.AddText("data", phrase.Format("{1} bytes, not a valid message", len(m.Data)))
		return f.Fields
	}
	f.AddNumber("height", uint32(heightOf(m.Term)))
	f.AddNumber("round", uint32(roundOf(m.Term)))
	addStatementFields(&f, body.statements)
	commands := body.commands
	if m.Kind == KindProposal {
		f.AddText("validRound", strconv.Itoa(body.statements[0].validRound))
		commands = body.statements[0].block
	}
	for i, e := range commands[:min(len(commands), BlockMax)] {
		f.AddText(phrase.Format("command {1}", i+1), e.String())
	}
	for _, r := range body.summaries[:min(len(body.summaries), listedStatementsMax)] {
		f.AddNumber(phrase.Format("messages at height {1}, round {2}", heightOf(r.term), roundOf(r.term)), r.statementCount)
	}
	return f.Fields
}
