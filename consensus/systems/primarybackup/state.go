package primarybackup

import (
	"slices"

	"parley/consensus"
)

// Each change of a variable adds a note, so that the notes of a run describe the whole state.

// fireRule records that a rule has fired with the given outcome.
func (n *Node) fireRule(out *consensus.Effects, rule consensus.RuleNumber, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, n.term, numbers...)
}

// setTerm makes the node follow the view with the term t, and writes that to the disk.
func (n *Node) setTerm(out *consensus.Effects, t consensus.Term) {
	if n.term != t {
		n.term, n.matchIndex = t, 0
		out.Write = diskMark.AppendPair(out.Write, recordView, uint32(t), 0)
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: t})
	}
}

// addEntry appends an entry to the log and to the disk.
func (n *Node) addEntry(out *consensus.Effects, e consensus.Entry) {
	e.Command = slices.Clone(e.Command)
	n.log = append(n.log, e)
	out.Write = diskMark.AppendEntry(out.Write, recordEntry, n.lastIndex(), &e)
	out.Note(e.Note(consensus.NoteEntry, n.lastIndex()))
}

// truncateLogFrom removes the entries from index i on, and their effect on the machine.
func (n *Node) truncateLogFrom(out *consensus.Effects, i consensus.Index) {
	n.log = slices.Clip(n.log[:i-1])
	out.Write = diskMark.AppendPair(out.Write, recordRemove, uint32(i), 0)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(i)})
	if n.lastApplied >= i {
		n.rebuildMachine(out)
	}
}

// rebuildMachine applies the whole log to an empty machine, because a machine cannot undo commands.
func (n *Node) rebuildMachine(out *consensus.Effects) {
	n.machine = n.emptyMachine.Clone()
	n.sessions = consensus.Sessions{}
	n.lastApplied = 0
	for n.lastApplied < n.lastIndex() {
		n.applyNextEntry(out)
	}

	note := consensus.Note{Kind: consensus.NoteApply}
	if n.lastApplied > 0 {
		note = n.log[n.lastApplied-1].Note(consensus.NoteApply, n.lastApplied)
	}
	note.Sub = consensus.ApplyRebuilt
	out.Note(note)
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(n.lastApplied)})
}

// applyNextEntry applies the next entry to the machine. It returns true if the request was applied before. Then
// only its response is repeated, unless the rule for that is off.
func (n *Node) applyNextEntry(out *consensus.Effects) (result []byte, repeated bool) {
	e := &n.log[n.lastApplied]
	n.lastApplied++
	if n.rulesOff.Has(ruleAtMostOnce) && n.sessions.LastSeq(e.Client) >= e.Seq {
		return out.Metered(n.machine).Apply(e.Command), true
	}
	return n.sessions.Apply(out.Metered(n.machine), consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
}

// applyUpTo applies the entries up to index i and answers the requests that wait for them.
func (n *Node) applyUpTo(i consensus.Index, out *consensus.Effects) {
	if n.lastApplied >= i {
		return
	}
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(i)})
	for n.lastApplied < i {
		result, repeated := n.applyNextEntry(out)
		note := n.log[n.lastApplied-1].Note(consensus.NoteApply, n.lastApplied)
		switch {
		case repeated && n.rulesOff.Has(ruleAtMostOnce):
			n.fireRule(out, ruleAtMostOnce, duplicateRuleOff, note.Peer, note.B, note.A)
		case repeated:
			note.Sub = consensus.ApplyRepeated
		}
		out.Note(note)
		if len(n.pendingRequests) > 0 && n.pendingRequests[0].index == n.lastApplied {
			pending := n.pendingRequests[0]
			n.pendingRequests = slices.Delete(n.pendingRequests, 0, 1)
			n.respondToClient(pending, result, out)
		}
	}
}

// CachedBytes implements consensus.MemoryReporter.
func (n *Node) CachedBytes() int { return n.sessions.Bytes() }
