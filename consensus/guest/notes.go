package guest

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
)

// The roles that an engine can note.
const (
	Follower = iota
	Candidate
	Leader
	PreCandidate
	roleCount
)

// indexMax is the first index that an engine cannot note.
const indexMax = 1 << 20

// notes has the state that an engine has reported. An engine reports whole states, in any order. The checks need changes
// in a fixed order: a leader steps down before its term or its log changes. So flush makes the notes when a step is over.
type notes struct {
	now, shown               state // shown is the state after the last step
	log, shownLog            log
	hasState, hasLog         bool   // the engine has reported a state, or a log, since its start
	stateFlushed, logFlushed bool   // flush has made the first notes of the state, or of the log
	unchanged                uint32 // up to this index, log has not changed in this step

	applied     []consensus.Note // the entries that were applied in this step
	lastApplied uint32
	votes       consensus.NodeSet // the nodes that have granted this candidate their vote
	shownVotes  consensus.NodeSet
}

// state has the variables of a node.
type state struct {
	role         uint8
	term         consensus.Term
	vote, leader consensus.NodeID
	commit       uint32
}

// log has the entries after a snapshot. Its cells are never changed in place.
type log struct {
	base  uint32 // the last index in the snapshot
	cells []cell
}

// cell is an entry of a log, as an engine has it in its memory.
type cell struct{ term, client, number uint32 }

// cellSize is the size of a cell in the engine's memory, in bytes.
const cellSize = 12

func readCell(b []byte) cell {
	le := binary.LittleEndian
	return cell{le.Uint32(b), le.Uint32(b[4:]), le.Uint32(b[8:])}
}

func (l *log) last() uint32 { return l.base + uint32(len(l.cells)) }

// after returns the cells after an index. It returns none if the log does not have the next one.
func (l *log) after(index uint32) []cell {
	if index < l.base || index > l.last() {
		return nil
	}
	return l.cells[index-l.base:]
}

func (s *notes) clone() notes {
	c := *s
	c.log.cells, c.applied = slices.Clip(c.log.cells), nil
	return c
}

func (n *node) noteState(c *call) (uint32, error) {
	if c.args[0] >= roleCount {
		return 0, errors.New("the roles are 0 (follower), 1 (candidate), 2 (leader) and 3 (pre-candidate)")
	}
	vote, err1 := n.nodeOrNone(c.args[2])
	leader, err2 := n.nodeOrNone(c.args[3])
	n.notes.now, n.notes.hasState = state{uint8(c.args[0]), consensus.Term(c.args[1]), vote, leader, c.args[4]}, true
	return 0, cmp.Or(err1, err2)
}

// shortenLog removes the first entries from a call of note_log, as far as the node has them already. Their number replaces
// the address in the call.
func (n *node) shortenLog(c *call) {
	known, same := n.notes.log.after(c.args[0]-1), 0
	for same < len(known) && len(c.data) > same*cellSize && known[same] == readCell(c.data[same*cellSize:]) {
		same++
	}
	c.args[1], c.data = uint32(same), slices.Clone(c.data[same*cellSize:])
}

// noteLog replaces the log. The call has been through shortenLog.
func (n *node) noteLog(c *call) (uint32, error) {
	s, first, same := &n.notes, c.args[0], c.args[1]
	if first < 1 || uint64(first)+uint64(c.args[2]) > indexMax {
		return 0, indexError()
	}
	cells := s.log.after(first - 1)
	if int(same) < len(cells) {
		cells = cells[:same:same]
	}
	for b := range slices.Chunk(c.data, cellSize) {
		x := readCell(b)
		if _, err := clientOf(x.client); err != nil && x.client != 0 {
			return 0, err
		}
		cells = append(cells, x)
	}
	s.log, s.hasLog, s.unchanged = log{first - 1, cells}, true, min(s.unchanged, first-1+same)
	return 0, nil
}

func indexError() error { return phrase.Errorf("the indexes of a log are 1 to {1}", indexMax-1) }

// addApplied notes that an entry was applied.
func (s *notes) addApplied(index, client, number uint32, repeated bool) error {
	if index < 1 || index >= indexMax {
		return indexError()
	}
	note := consensus.Note{Kind: consensus.NoteApply, A: index}
	if client != 0 {
		id, err := clientOf(client)
		if err != nil {
			return err
		}
		note.Peer, note.B = id, number
	}
	if repeated {
		note.Sub = 1
	}
	s.applied, s.lastApplied = append(s.applied, note), index
	return nil
}

// countVote counts a handled message if it grants a vote. The page draws the votes of a candidate, but engines do not
// report them.
func (s *notes) countVote(m *consensus.Message) {
	if s.shown.role == Candidate && m.Term == s.shown.term && m.Flags&consensus.FlagYes != 0 {
		s.votes.Add(m.From)
	}
}

// flush adds the notes for what has changed in a step.
func (s *notes) flush(self consensus.NodeID, out *consensus.Effects) {
	now, was, first := s.now, s.shown, s.hasState && !s.stateFlushed
	if first || was.role == Leader && (now.role != Leader || now.term != was.term) {
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Follower})
		was.role = Follower
	}
	if first || now.term != was.term {
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: now.term})
	}
	if first || now.vote != was.vote || now.vote != consensus.None && now.term != was.term {
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: now.vote, Term: now.term})
	}
	if s.hasLog {
		s.flushLog(out)
	}
	s.flushVotes(self, out)
	if now.role != was.role {
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: now.role})
	}
	if now.leader != was.leader {
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: now.leader})
	}
	if now.commit != was.commit {
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: now.commit})
	}
	s.flushApplied(out)
	s.shown, s.stateFlushed = now, s.hasState
}

// flushVotes adds a note if the votes for this node have changed.
func (s *notes) flushVotes(self consensus.NodeID, out *consensus.Effects) {
	if s.now.role == Follower || s.now.term != s.shown.term {
		s.votes, s.shownVotes = consensus.NodeSet{}, consensus.NodeSet{}
	}
	if s.now.role == Candidate {
		s.votes.Add(self)
	}
	if s.votes != s.shownVotes {
		out.Tally(s.votes)
	}
	s.shownVotes = s.votes
}

// flushApplied adds the notes for the applied entries, with their terms if the log still has them.
func (s *notes) flushApplied(out *consensus.Effects) {
	for _, note := range s.applied {
		if cells := s.log.after(note.A - 1); len(cells) > 0 {
			note.Term = consensus.Term(cells[0].term)
		}
		out.Note(note)
	}
	s.applied = s.applied[:0]
}

// flushLog adds the notes for the changes of the log.
func (s *notes) flushLog(out *consensus.Effects) {
	now, was := &s.log, &s.shownLog
	same := max(s.unchanged, now.base) // up to this index, the trace has the entries
	for a, b := now.after(same), was.after(same); len(a) > 0 && len(b) > 0 && a[0] == b[0]; a, b = a[1:], b[1:] {
		same++
	}
	committed := max(s.shown.commit, was.base)
	staysLeader := s.shown.role == Leader && s.now.role == Leader
	switch {
	case now.base > committed && was.last() > committed && !staysLeader:
		// A snapshot from the leader replaces entries that were not committed here. They may have been wrong.
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: committed + 1})
		same = now.base
	case !s.logFlushed: // The trace has the log from before a crash.
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: now.last() + 1})
	case same < was.last():
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: same + 1})
	}
	if now.base > was.base {
		out.Note(consensus.Note{Kind: consensus.NoteCompact, A: now.base})
	}
	for i, x := range now.after(same) {
		note := consensus.Note{Kind: consensus.NoteEntry, A: same + 1 + uint32(i), Term: consensus.Term(x.term)}
		if x.client != 0 {
			note.Peer, note.B = consensus.NodeID(x.client), x.number
		}
		out.Note(note)
	}
	s.shownLog, s.logFlushed, s.unchanged = *now, true, now.last()
}
