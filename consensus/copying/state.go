package copying

import (
	"slices"

	"parley/consensus"
)

// Each change of a variable adds a note, so that the notes of a run describe the whole state.

func (n *Node) fire(out *consensus.Effects, rule consensus.RuleID, outcome uint8, peer consensus.NodeID, numbers ...uint32) {
	out.Fire(rule, outcome, peer, n.takeover, numbers...)
}

func (n *Node) setRole(out *consensus.Effects, role uint8) {
	if n.role != role {
		n.role = role
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: role})
	}
}

func (n *Node) setLeader(out *consensus.Effects, leader consensus.NodeID) {
	if n.leader != leader {
		n.leader = leader
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: leader})
	}
}

func (n *Node) setVotes(out *consensus.Effects, v consensus.NodeSet) {
	if n.votes != v {
		n.votes = v
		out.Tally(v)
	}
}

// setTakeover begins to follow a takeover, also on the disk.
func (n *Node) setTakeover(out *consensus.Effects, t consensus.Term) {
	if n.takeover != t {
		n.takeover, n.matched = t, 0
		out.Write = mark.AppendPair(out.Write, recordTakeover, uint32(t), 0)
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: t})
	}
}

// addEntry appends an entry to the log and to the disk.
func (n *Node) addEntry(out *consensus.Effects, e consensus.Entry) {
	e.Command = slices.Clone(e.Command)
	n.log = append(n.log, e)
	out.Write = mark.AppendEntry(out.Write, recordEntry, n.lastIndex(), &e)
	out.Note(e.Note(consensus.NoteEntry, n.lastIndex()))
}

// removeFrom removes the entries from index i on. The machine cannot undo commands, so it
// starts again and executes the remaining entries.
func (n *Node) removeFrom(out *consensus.Effects, i consensus.Index) {
	n.log, n.watermark = n.log[:i-1:i-1], min(n.watermark, i-1)
	out.Write = mark.AppendPair(out.Write, recordRemove, uint32(i), 0)
	out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: uint32(i)})
	if n.applied < i {
		return
	}
	n.machine, n.sessions, n.applied = n.emptyMachine.Clone(), consensus.Sessions{}, 0
	for n.applied < n.lastIndex() {
		n.execute()
	}
	note := consensus.Note{Kind: consensus.NoteApply}
	if n.applied > 0 {
		note = n.log[n.applied-1].Note(consensus.NoteApply, n.applied)
	}
	note.Sub = 1 // the entry was applied before
	out.Note(note)
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(n.applied)})
}

// execute applies the next entry to the machine. It returns true if the request was applied before. Then
// only its answer is repeated, unless the rule for that is off.
func (n *Node) execute() (result []byte, repeated bool) {
	e := &n.log[n.applied]
	n.applied++
	if n.off.Has(ruleOnce) && n.sessions.Last(e.Client) >= e.Seq {
		return n.machine.Apply(e.Command), true
	}
	return n.sessions.Apply(n.machine, consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command})
}

// applyTo applies the entries up to index i and answers the requests that wait for them.
func (n *Node) applyTo(i consensus.Index, out *consensus.Effects) {
	if n.applied >= i {
		return
	}
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(i)})
	for n.applied < i {
		result, repeated := n.execute()
		note := n.log[n.applied-1].Note(consensus.NoteApply, n.applied)
		switch {
		case repeated && n.off.Has(ruleOnce):
			n.fire(out, ruleOnce, onceOff, note.Peer, note.B, note.A)
		case repeated:
			note.Sub = 1
		}
		out.Note(note)
		if len(n.pending) > 0 && n.pending[0].index == n.applied {
			pending := n.pending[0]
			n.pending = slices.Delete(n.pending, 0, 1)
			n.answer(pending, result, out)
		}
	}
}

// CachedBytes implements consensus.Caching.
func (n *Node) CachedBytes() int { return n.sessions.Bytes() }
