package guest

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
)

// The roles that an engine can report.
const (
	Follower = iota
	Candidate
	Leader
	PreCandidate
	roleCount
)

// indexLimit is the first log index that an engine cannot report.
const indexLimit = 1 << 20

// notes turns the states that an engine reports into values of consensus.Note. An engine reports whole states, in any
// order. The invariant checks need changes, in a fixed order: a leader steps down before its term or its log changes.
// So flush compares the states when a step is over.
type notes struct {
	current, previous        state // previous is the state at the last flush
	log, previousLog         log
	hasState, hasLog         bool   // the engine has reported a state, or a log, since its start
	stateFlushed, logFlushed bool   // flush has made the first notes of the state, or of the log
	unchangedUpTo            uint32 // up to this index, log has not changed in this step

	applyNotes    []consensus.Note // the entries that were applied in this step
	lastApplied   uint32
	votes         consensus.NodeSet // the nodes that have granted this candidate their vote
	previousVotes consensus.NodeSet
}

// state has the variables of a node.
type state struct {
	role         uint8
	term         consensus.Term
	vote, leader consensus.NodeID
	commit       uint32
}

// log has the entries after a snapshot. The entries are never changed in place.
type log struct {
	snapshotIndex uint32 // the last index in the snapshot
	entries       []logEntry
}

// logEntry is an entry of a log, as an engine has it in its memory.
type logEntry struct{ term, client, seq uint32 }

// logEntrySize is the size of a logEntry in the engine's memory, in bytes.
const logEntrySize = 12

func readLogEntry(b []byte) logEntry {
	le := binary.LittleEndian
	return logEntry{le.Uint32(b), le.Uint32(b[4:]), le.Uint32(b[8:])}
}

func (l *log) lastIndex() uint32 { return l.snapshotIndex + uint32(len(l.entries)) }

// entriesAfter returns the entries after an index. It returns none if the log does not have the entry at index+1.
func (l *log) entriesAfter(index uint32) []logEntry {
	if index < l.snapshotIndex || index > l.lastIndex() {
		return nil
	}
	return l.entries[index-l.snapshotIndex:]
}

func (s *notes) clone() notes {
	c := *s
	c.log.entries, c.applyNotes = slices.Clip(c.log.entries), nil
	return c
}

func (n *node) noteState(c *call) (uint32, error) {
	role, term, commit := c.args[0], consensus.Term(c.args[1]), c.args[4]
	if role >= roleCount {
		return 0, errors.New("the roles are 0 (follower), 1 (candidate), 2 (leader) and 3 (pre-candidate)")
	}
	vote, voteErr := n.toNodeID(c.args[2])
	leader, leaderErr := n.toNodeID(c.args[3])
	n.notes.current, n.notes.hasState = state{uint8(role), term, vote, leader, commit}, true
	return 0, cmp.Or(voteErr, leaderErr)
}

// trimKnownEntries removes the leading entries that the node already has from a call of note_log. It stores their number
// in the call, in place of the address.
func (n *node) trimKnownEntries(c *call) {
	known, knownCount := n.notes.log.entriesAfter(c.args[0]-1), 0
	for knownCount < len(known) && len(c.data) > knownCount*logEntrySize && known[knownCount] == readLogEntry(c.data[knownCount*logEntrySize:]) {
		knownCount++
	}
	c.args[1], c.data = uint32(knownCount), slices.Clone(c.data[knownCount*logEntrySize:])
}

// noteLog replaces the log. trimKnownEntries must have trimmed the call.
func (n *node) noteLog(c *call) (uint32, error) {
	s := &n.notes
	firstIndex, knownCount, entryCount := c.args[0], c.args[1], c.args[2]
	if firstIndex < 1 || uint64(firstIndex)+uint64(entryCount) > indexLimit {
		return 0, indexError()
	}
	entries := s.log.entriesAfter(firstIndex - 1)
	if int(knownCount) < len(entries) {
		entries = entries[:knownCount:knownCount]
	}
	for b := range slices.Chunk(c.data, logEntrySize) {
		entry := readLogEntry(b)
		if _, err := toClientID(entry.client); err != nil && entry.client != 0 {
			return 0, err
		}
		entries = append(entries, entry)
	}
	s.log, s.hasLog = log{firstIndex - 1, entries}, true
	s.unchangedUpTo = min(s.unchangedUpTo, firstIndex-1+knownCount)
	return 0, nil
}

func indexError() error { return phrase.Errorf("the indexes of a log are 1 to {1}", indexLimit-1) }

// addApplied notes that an entry was applied.
func (s *notes) addApplied(index, client, seq uint32, repeated bool) error {
	if index < 1 || index >= indexLimit {
		return indexError()
	}
	note := consensus.Note{Kind: consensus.NoteApply, A: index}
	if client != 0 {
		id, err := toClientID(client)
		if err != nil {
			return err
		}
		note.Peer, note.B = id, seq
	}
	if repeated {
		note.Sub = 1 // see consensus.NoteApply
	}
	s.applyNotes, s.lastApplied = append(s.applyNotes, note), index
	return nil
}

// countVote counts a handled message if it grants a vote. The page draws the votes of a candidate, but engines do not
// report them.
func (s *notes) countVote(m *consensus.Message) {
	if s.previous.role == Candidate && m.Term == s.previous.term && m.Flags&consensus.FlagYes != 0 {
		s.votes.Add(m.From)
	}
}

// flush adds the notes for what has changed in a step.
func (s *notes) flush(self consensus.NodeID, out *consensus.Effects) {
	current, previous, isFirst := s.current, s.previous, s.hasState && !s.stateFlushed
	termChanged := current.term != previous.term
	stepsDown := previous.role == Leader && (current.role != Leader || termChanged)
	voteChanged := current.vote != previous.vote || current.vote != consensus.None && termChanged
	if isFirst || stepsDown {
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Follower})
		previous.role = Follower
	}
	if isFirst || termChanged {
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: current.term})
	}
	if isFirst || voteChanged {
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: current.vote, Term: current.term})
	}
	if s.hasLog {
		s.flushLog(out)
	}
	s.flushVotes(self, out)
	if current.role != previous.role {
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: current.role})
	}
	if current.leader != previous.leader {
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: current.leader})
	}
	if current.commit != previous.commit {
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: current.commit})
	}
	s.flushApplied(out)
	s.previous, s.stateFlushed = current, s.hasState
}

// flushVotes adds a note if the votes for this node have changed.
func (s *notes) flushVotes(self consensus.NodeID, out *consensus.Effects) {
	if s.current.role == Follower || s.current.term != s.previous.term {
		s.votes, s.previousVotes = consensus.NodeSet{}, consensus.NodeSet{}
	}
	if s.current.role == Candidate {
		s.votes.Add(self)
	}
	if s.votes != s.previousVotes {
		out.NoteTally(s.votes)
	}
	s.previousVotes = s.votes
}

// flushApplied adds the notes for the applied entries, with their terms if the log still has them.
func (s *notes) flushApplied(out *consensus.Effects) {
	for _, note := range s.applyNotes {
		if entries := s.log.entriesAfter(note.A - 1); len(entries) > 0 {
			note.Term = consensus.Term(entries[0].term)
		}
		out.Note(note)
	}
	s.applyNotes = s.applyNotes[:0]
}

// flushLog adds the notes for the changes of the log.
func (s *notes) flushLog(out *consensus.Effects) {
	current, previous := &s.log, &s.previousLog
	sameUpTo := max(s.unchangedUpTo, current.snapshotIndex) // up to this index, the trace has the entries
	for a, b := current.entriesAfter(sameUpTo), previous.entriesAfter(sameUpTo); len(a) > 0 && len(b) > 0 && a[0] == b[0]; a, b = a[1:], b[1:] {
		sameUpTo++
	}
	committed := max(s.previous.commit, previous.snapshotIndex)
	staysLeader := s.previous.role == Leader && s.current.role == Leader
	switch {
	case current.snapshotIndex > committed && previous.lastIndex() > committed && !staysLeader:
		// A snapshot from the leader replaces entries that were not committed here. They may have been wrong.
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: committed + 1})
		sameUpTo = current.snapshotIndex
	case !s.logFlushed: // The trace has the log from before a crash.
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: current.lastIndex() + 1})
	case sameUpTo < previous.lastIndex():
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: sameUpTo + 1})
	}
	if current.snapshotIndex > previous.snapshotIndex {
		out.Note(consensus.Note{Kind: consensus.NoteCompact, A: current.snapshotIndex})
	}
	for i, entry := range current.entriesAfter(sameUpTo) {
		note := consensus.Note{Kind: consensus.NoteEntry, A: sameUpTo + 1 + uint32(i), Term: consensus.Term(entry.term)}
		if entry.client != 0 {
			note.Peer, note.B = consensus.NodeID(entry.client), entry.seq
		}
		out.Note(note)
	}
	s.previousLog, s.logFlushed, s.unchangedUpTo = *current, true, current.lastIndex()
}
