package raft

import "parley/consensus"

// A witness is a voter without data (thesis 11.7.2). It gets a stub in the place of each command. Stubs are enough to
// compare logs and to confirm entries. A witness has no state machine, so it never leads and answers no read.

// seqStub is the Entry.Seq of a stub. It equals consensus.SeqRed, which Raft does not use. The command of a stub has
// stubSize bytes: the number of the request (4), the hash of the real command (4) and the client (1).
const (
	seqStub  = consensus.SeqJoint + 1
	stubSize = 9
)

// isWitness reports whether the server is a witness. A server that has stubs stays a witness, even if the entry that
// made it a witness is replaced later.
func (r *Raft) isWitness() bool { return r.hasStubs || r.config().Witnesses.Has(r.id) }

// stubOf returns the stub that a witness gets instead of an entry. Entries without a client stay as they are.
func stubOf(e consensus.Entry) consensus.Entry {
	if e.Client == consensus.None {
		return e
	}
	stub := appendNumbers(make([]byte, 0, stubSize), e.Seq, uint32(consensus.Hash(e.Command)))
	return consensus.Entry{Term: e.Term, Seq: seqStub, Command: append(stub, byte(e.Client))}
}

// noteEntry adds the note about an entry in the log. A stub has the note of the entry that it replaces, so that
// the logs of all servers can be compared.
func noteEntry(out *consensus.Effects, e *consensus.Entry, i consensus.Index) {
	note := out.NoteEntry(consensus.NoteEntry, i, e)
	if e.Client == consensus.None && e.Seq == seqStub {
		rest, _ := decodeNumbers(e.Command, &note.B, &note.C) // B is the number of the request, C the hash of the command
		note.Peer = consensus.NodeID(rest[0])
	}
}
