package raft

import (
	"slices"

	"parley/consensus"
)

// snapshot is the state of a server after the entries up to an index (§7). The zero value is no snapshot.
type snapshot struct {
	position // lastIncludedIndex and lastIncludedTerm
	// data is the encoding, which never changes: index (4 bytes), term (4), the length of the configuration (4) and
	// the configuration, the sessions of the clients, and the state machine. The configuration is left out
	// if the cluster began with it. The snapshot of a witness ends after the configuration.
	data []byte
}

// snapshotOf returns the snapshot that data encodes. It does not check the data; restore does.
func snapshotOf(data []byte) snapshot {
	s := snapshot{data: data}
	decodeNumbers(data, (*uint32)(&s.index), (*uint32)(&s.term))
	return s
}

// split returns the encodings of the configuration and of the state.
func (s *snapshot) split() (members, state []byte, ok bool) {
	var skipped, size uint32
	rest, ok := decodeNumbers(s.data, &skipped, &skipped, &size)
	if !ok || uint64(size) > uint64(len(rest)) || s.index == 0 || s.index > LogMax || s.term == 0 {
		return nil, nil, false
	}
	return rest[:size], rest[size:], true
}

// withoutState returns the snapshot for a witness, which has no sessions and no state machine.
func (s snapshot) withoutState() snapshot {
	_, state, _ := s.split()
	s.data = slices.Clone(s.data[:len(s.data)-len(state)]) // a copy, so that the state can be freed
	return s
}

// compactableIndex returns the index up to which the server can replace its log.
func (r *Raft) compactableIndex() consensus.Index {
	if r.isWitness() {
		return r.commit
	}
	return r.applied
}

// canCompact reports whether a snapshot would replace any entries. A server has applied more than it has committed only
// if a rule is off.
func (r *Raft) canCompact() bool {
	_, saves := r.machine.(consensus.Saver)
	return saves && r.compactableIndex() > r.snapshot.index && r.applied <= r.commit
}

// compactIfDue: each server takes snapshots by itself, when it has applied enough entries (§7). It waits longer if the
// snapshot or the rest of the log is large, so that the work stays in proportion to what it saves (thesis 5.1.2).
func (r *Raft) compactIfDue(out *consensus.Effects) {
	if !r.canCompact() {
		return
	}
	entries, rest := int(r.compactableIndex()-r.snapshot.index), int(r.log.last()-r.compactableIndex())
	if entries >= max(r.opt.snapshotEvery, len(r.snapshot.data)/consensus.CommandMax, rest/4) {
		r.compact(out)
	}
}

// compact takes a snapshot and removes the entries that it replaces (§7). Some of them can stay in memory, so that
// a follower that is a little behind needs no snapshot.
func (r *Raft) compact(out *consensus.Effects) {
	i := r.compactableIndex()
	r.configs = r.configs[r.configsUpTo(i)-1:]
	members := r.membersToSave(out)
	data := append(appendNumbers(nil, uint32(i), uint32(r.log.term(i)), uint32(len(members))), members...)
	r.stubs = r.isWitness()
	if !r.stubs {
		data = r.machine.(consensus.Saver).Save(r.sessionsToSave(out).Save(data))
	}
	r.snapshot = snapshotOf(data)
	r.rewriteDisk(out)
	r.fire(out, ruleCompact, 0, consensus.None, uint32(i), uint32(len(data)))
	if base := int(i) - r.opt.snapshotKeeps; base > int(r.log.base) {
		r.log.compact(consensus.Index(base))
		r.noteCompacted(out)
		r.probeCompacted(out)
	}
	r.keptBytes = r.log.bytesUpTo(i)
}

// CachedBytes implements consensus.Caching.
func (r *Raft) CachedBytes() int {
	size := r.keptBytes + r.sessions.Bytes() + len(r.incoming.data) + r.oldSnapshotBytes()
	for i := range r.reads {
		size += len(r.reads[i].command)
	}
	return size
}

// oldSnapshotBytes returns the size of the snapshots that a leader still sends, although it has taken a newer one.
// Followers that get the same snapshot share its memory.
func (r *Raft) oldSnapshotBytes() (size int) {
	if r.snapshot.index == 0 {
		return 0
	}
	largest := map[consensus.Index]int{} // the copy for a witness is smaller
	for i := range r.progress {
		if s := r.progress[i].snapshot; s != nil && s.index != r.snapshot.index {
			largest[s.index] = max(largest[s.index], len(s.data))
		}
	}
	for _, bytes := range largest { // any order: it is a sum
		size += bytes
	}
	return size
}

// noteCompacted notes up to which index the log is compacted.
func (r *Raft) noteCompacted(out *consensus.Effects) {
	r.applied = max(r.applied, r.log.base) // a witness applies nothing
	out.Note(consensus.Note{Kind: consensus.NoteCompact, A: uint32(r.log.base)})
}

// membersToSave: a snapshot has the configuration at its index, because the entries that held it are gone (§7).
func (r *Raft) membersToSave(out *consensus.Effects) []byte {
	c := &r.configs[0]
	if c.index == 0 {
		return nil
	}
	if r.off.Has(ruleSnapshotMembers) {
		r.fire(out, ruleSnapshotMembers, 0, consensus.None)
		return nil
	}
	return c.Append(nil)
}

// sessionsToSave: a snapshot has the sessions of the clients, because they are a part of the state (thesis 6.3).
func (r *Raft) sessionsToSave(out *consensus.Effects) *consensus.Sessions {
	if r.off.Has(ruleSnapshotSessions) {
		r.fire(out, ruleSnapshotSessions, 0, consensus.None)
		return new(consensus.Sessions)
	}
	return &r.sessions
}

// restore replaces the log and the state by a snapshot. If the snapshot is invalid, it returns false and changes nothing.
func (r *Raft) restore(s snapshot) bool {
	members, state, ok := s.split()
	config := r.firstConfig()
	if len(members) > 0 {
		var m consensus.Membership
		m, ok = consensus.DecodeMembership(members)
		config = r.newConfig(m, s.index)
	}
	if !ok || len(state) > 0 && !r.loadState(state) {
		return false
	}
	r.snapshot, r.log, r.configs, r.stubs = s, logAfter(&s), []configuration{config}, len(state) == 0
	r.commit, r.applied, r.keptBytes = s.index, s.index, 0
	return true
}

// loadState loads the sessions and the state machine. If they are invalid, it returns false and changes nothing.
func (r *Raft) loadState(state []byte) bool {
	var sessions consensus.Sessions
	state, ok := sessions.Load(state)
	if machine, saves := r.machine.(consensus.Saver); !ok || !saves || !machine.Load(state) {
		return false
	}
	r.sessions = sessions
	return true
}
