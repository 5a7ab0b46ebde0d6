package plugin

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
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

// noteBuilder turns the states that an engine reports into values of consensus.Note. An engine reports whole states, in any
// order. The invariant checks need changes, in a fixed order: a leader steps down before its term or its log changes.
// So flush compares the states when a step is over. The notes and their order are part of the digest of a run.
type noteBuilder struct {
	current, previous        reportedVariables // previous is the state at the last flush
	log, previousLog         log
	hasState, hasLog         bool   // the engine has reported a state, or a log, since its start
	stateFlushed, logFlushed bool   // flush has made the first notes of the state, or of the log
	unchangedUpTo            uint32 // up to this index, log has not changed in this step

	applyNotes    []consensus.Note // the entries that were applied in this step
	lastApplied   uint32
	votes         consensus.NodeSet // the nodes that have granted this candidate their vote
	previousVotes consensus.NodeSet
}

// reportedVariables has the variables that an engine reports with the import "note".
type reportedVariables struct {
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

func (ns *noteBuilder) clone() noteBuilder {
	c := *ns
	c.log.entries = slices.Clip(c.log.entries)
	c.applyNotes = nil
	return c
}

func (n *nodeState) noteState(c *importCall) (uint32, error) {
	role := c.args[0]
	term := consensus.Term(c.args[1])
	commit := c.args[4]
	if role >= roleCount {
		return 0, errors.New("the roles are 0 (follower), 1 (candidate), 2 (leader) and 3 (pre-candidate)")
	}

	vote, voteErr := n.toNodeID(c.args[2])
	leader, leaderErr := n.toNodeID(c.args[3])
	n.notes.current = reportedVariables{uint8(role), term, vote, leader, commit}
	n.notes.hasState = true
	return 0, cmp.Or(voteErr, leaderErr)
}

// trimKnownEntries removes the leading entries that the node already has from a call of note_log. It stores their number
// in the call, in place of the address.
func (n *nodeState) trimKnownEntries(c *importCall) {
	const firstIndexArg, addressArg = 0, 1
	knownCount := 0
	for _, known := range n.notes.log.entriesAfter(c.args[firstIndexArg] - 1) {
		if len(c.data) == 0 || known != readLogEntry(c.data) {
			break
		}
		c.data = c.data[logEntrySize:]
		knownCount++
	}
	c.args[addressArg] = uint32(knownCount)
	c.data = slices.Clone(c.data) // so that the tape does not keep the removed bytes
}

// noteLog replaces the log. trimKnownEntries must have trimmed the call.
func (n *nodeState) noteLog(c *importCall) (uint32, error) {
	ns := &n.notes
	firstIndex, knownCount, entryCount := c.args[0], c.args[1], c.args[2]
	if firstIndex < 1 || uint64(firstIndex)+uint64(entryCount) > indexLimit {
		return 0, indexError()
	}
	entries := ns.log.entriesAfter(firstIndex - 1)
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
	ns.log, ns.hasLog = log{firstIndex - 1, entries}, true
	ns.unchangedUpTo = min(ns.unchangedUpTo, firstIndex-1+knownCount)
	return 0, nil
}

func indexError() error { return phrase.Errorf("log indexes are 1 to {1}", indexLimit-1) }

// addApplied notes that an entry was applied.
func (ns *noteBuilder) addApplied(index, client, seq uint32, repeated bool) error {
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
		note.Sub = consensus.ApplyRepeated
	}
	ns.applyNotes = append(ns.applyNotes, note)
	ns.lastApplied = index
	return nil
}

// countVote counts a handled message if it grants a vote. The page draws the votes of a candidate, but engines do not
// report them.
func (ns *noteBuilder) countVote(m *consensus.Message) {
	if ns.previous.role == Candidate && m.Term == ns.previous.term && m.Flags&consensus.FlagYes != 0 {
		ns.votes.Add(m.From)
	}
}

// flush adds the notes for what has changed in a step.
func (ns *noteBuilder) flush(self consensus.NodeID, out *consensus.Effects) {
	current, previous := ns.current, ns.previous
	isFirstState := ns.hasState && !ns.stateFlushed
	termChanged := current.term != previous.term
	stepsDown := previous.role == Leader && (current.role != Leader || termChanged)
	voteChanged := current.vote != previous.vote || current.vote != consensus.None && termChanged
	if isFirstState || stepsDown {
		out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: Follower})
		previous.role = Follower
	}
	if isFirstState || termChanged {
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: current.term})
	}
	if isFirstState || voteChanged {
		out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: current.vote, Term: current.term})
	}
	if ns.hasLog {
		ns.flushLog(out)
	}
	ns.flushVotes(self, out)
	out.SetRole(&previous.role, current.role)
	out.SetLeader(&previous.leader, current.leader)
	if current.commit != previous.commit {
		out.Note(consensus.Note{Kind: consensus.NoteCommit, A: current.commit})
	}
	ns.flushApplied(out)
	ns.previous, ns.stateFlushed = current, ns.hasState
}

// flushVotes adds a note if the votes for this node have changed.
func (ns *noteBuilder) flushVotes(self consensus.NodeID, out *consensus.Effects) {
	if ns.current.role == Follower || ns.current.term != ns.previous.term {
		ns.votes, ns.previousVotes = consensus.NodeSet{}, consensus.NodeSet{}
	}
	if ns.current.role == Candidate {
		ns.votes.Add(self)
	}
	out.SetTally(&ns.previousVotes, ns.votes)
}

// flushApplied adds the notes for the applied entries, with their terms if the log still has them.
func (ns *noteBuilder) flushApplied(out *consensus.Effects) {
	for _, note := range ns.applyNotes {
		if entries := ns.log.entriesAfter(note.A - 1); len(entries) > 0 {
			note.Term = consensus.Term(entries[0].term)
		}
		out.Note(note)
	}
	ns.applyNotes = ns.applyNotes[:0]
}

// flushLog adds the notes for the changes of the log.
func (ns *noteBuilder) flushLog(out *consensus.Effects) {
	current, previous := &ns.log, &ns.previousLog
	sameUpTo := ns.lastUnchangedIndex() // up to this index, the trace has the entries
	committed := max(ns.previous.commit, previous.snapshotIndex)
	staysLeader := ns.previous.role == Leader && ns.current.role == Leader

	switch {
	case current.snapshotIndex > committed && previous.lastIndex() > committed && !staysLeader:
		// A snapshot from the leader replaces entries that were not committed here. They may have been wrong.
		out.Note(consensus.Note{Kind: consensus.NoteTruncate, A: committed + 1})
		sameUpTo = current.snapshotIndex
	case !ns.logFlushed: // The trace may still have a longer log from before a crash.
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
			note.Peer = consensus.NodeID(entry.client)
			note.B = entry.seq
		}
		out.Note(note)
	}

	ns.previousLog, ns.logFlushed = *current, true
	ns.unchangedUpTo = current.lastIndex()
}

// lastUnchangedIndex returns the index up to which the log is in the snapshot, or is the same as at the last flush.
func (ns *noteBuilder) lastUnchangedIndex() uint32 {
	index := max(ns.unchangedUpTo, ns.log.snapshotIndex)
	current := ns.log.entriesAfter(index)
	previous := ns.previousLog.entriesAfter(index)
	for i := range min(len(current), len(previous)) {
		if current[i] != previous[i] {
			break
		}
		index++
	}
	return index
}
