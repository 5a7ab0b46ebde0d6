package raft

import "parley/consensus"

// The functions of this file change the variables of a server. Each change adds a consensus.Note to the effects,
// so that the notes of a run describe the whole state.

// fire records that a rule applied in the current term. The outcome selects one of the rule's sentences, and the numbers
// fill its placeholders {a}, {b} and so on.
func (r *Raft) fire(out *consensus.Effects, rule consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, r.term, numbers...)
}

// setTerm starts a newer term, in which the server has not voted and knows no leader.
func (r *Raft) setTerm(out *consensus.Effects, term consensus.Term) {
	r.term, r.termOrVoteDirty = term, true
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: term})
	r.setVote(out, consensus.None)
	out.SetLeader(&r.leader, consensus.None)
	r.rejectReads(out)
	r.leaderContact.isRecent = r.leaderContact.isRecent && r.opt.leaseReads // a lease does not end with its term
}

func (r *Raft) setVote(out *consensus.Effects, candidate consensus.NodeID) {
	if r.vote != candidate {
		r.vote, r.termOrVoteDirty = candidate, true
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: candidate, Term: r.term})
	}
}

func (r *Raft) setCommit(out *consensus.Effects, i consensus.Index) {
	if r.commit != i {
		r.commit = i
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(i)})
	}
}

// addEntry appends an entry to the log and to the disk.
func (r *Raft) addEntry(out *consensus.Effects, e *consensus.Entry) {
	r.saveTermAndVote(out)
	r.log.add(e)
	i := r.log.lastIndex()
	out.Write = diskMark.AppendEntry(out.Write, recordEntry, i, e)
	out.NoteEntry(consensus.NoteEntry, i, e)
	if e.Client != consensus.None || e.Seq == consensus.SeqNoOp {
		return
	}
	if isConfig := r.trackConfig(e, i); isConfig {
		r.noteConfig(out)
	}
}

// trackConfig records an entry without a client if it is a configuration, and reports whether it is.
func (r *Raft) trackConfig(e *consensus.Entry, i consensus.Index) bool {
	members, ok := consensus.DecodeMembership(e.Command)
	if ok {
		r.configs = append(r.configs, r.newConfig(members, i))
	}
	return ok
}

// truncateLog removes the entries from index i on, in memory and on the disk.
func (r *Raft) truncateLog(out *consensus.Effects, i consensus.Index) {
	r.saveTermAndVote(out)
	r.log.truncate(i)
	out.Write = appendTruncateRecord(out.Write, i)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(i)})
	// Committed entries never conflict with a leader's (sections 5.3, 5.4), unless a rule
	// is off.
	r.setCommit(out, min(r.commit, i-1))
	r.revertConfig(i, out)
}

// noteState adds notes of all variables after a start.
func (r *Raft) noteState(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: r.role})
	out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: r.term})
	out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: r.vote, Term: r.term})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: r.leader})
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(r.log.lastIndex()) + 1})
	if r.snapshot.index > 0 {
		out.Note(consensus.Note{Kind: consensus.NoteCompact, A: uint32(r.snapshot.index)})
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(r.commit)})
	}
	for i := r.log.base + 1; i <= r.log.lastIndex(); i++ {
		e := r.log.entryAt(i)
		out.NoteEntry(consensus.NoteEntry, i, &e)
	}
	if c := r.config(); c.index > 0 {
		out.NoteMembers(&c.Membership, c.index)
	}
}
