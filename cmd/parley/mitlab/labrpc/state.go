//go:build wasip1 && go1.24

package labrpc

import (
	"encoding/binary"
	"reflect"
	"slices"
	"strings"
	"unsafe"
)

// The roles; see docs/plugins.md.
const follower, candidate, leader = 0, 1, 2

// nodeState is what is known about the student's peer.
type nodeState struct {
	id, nodes int32

	term     int32 // from GetState
	isLeader bool

	campaignTerm       int32 // from messages
	leader, leaderTerm int32
	actsAsLeader       bool // it was last seen as the leader, and has sent AppendEntries for that term in this step

	commit, snapshotIndex int32 // from the apply channel and the persister

	log, votedFor fieldPath // nil if there is no such field
	logRank       int       // see rankAsLog
	vote          int32
	commandField  []int      // in the log's entries
	entries       [][3]int32 // reused by readLog
}

var state nodeState

// fieldPath leads from the peer to a field. Each number is the index of a field in a struct.
type fieldPath []int

// value returns the field, or the zero Value if a pointer on the way is nil.
func (p fieldPath) value() reflect.Value {
	if p == nil {
		return reflect.Value{}
	}
	v, _ := reflect.ValueOf(peer).Elem().FieldByIndexErr(p)
	return reflect.Indirect(v)
}

// findFields looks for the log and the vote in a struct, and in the student's structs that it contains.
func (s *nodeState) findFields(t reflect.Type, path fieldPath) {
	const depthMax = 3
	if t = withoutPointer(t); t.Kind() != reflect.Struct || len(path) == depthMax {
		return
	}

	for i := range t.NumField() {
		field := t.Field(i)
		fieldPath := append(slices.Clone(path), i)
		name := strings.ToLower(field.Name)
		fieldType := withoutPointer(field.Type)
		rank := rankAsLog(name, fieldType)
		_, isInteger := integer(reflect.Zero(fieldType))
		hasVoteName := strings.HasPrefix(name, "vote") && (strings.HasSuffix(name, "for") || strings.HasSuffix(name, "to"))

		switch peerType := reflect.TypeOf(peer).Elem(); {
		case rank > s.logRank:
			s.log, s.logRank = fieldPath, rank
			s.commandField = commandField(withoutPointer(fieldType.Elem()))
		case isInteger && hasVoteName && s.votedFor == nil:
			s.votedFor = fieldPath
		case fieldType.PkgPath() == peerType.PkgPath() && fieldType != peerType:
			s.findFields(fieldType, fieldPath)
		}
	}
}

func withoutPointer(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// rankAsLog returns 0 if a field is not the log, and otherwise a higher number the more its name suggests that it is.
func rankAsLog(name string, t reflect.Type) int {
	switch {
	case !isLog(t):
		return 0
	case slices.Contains([]string{"log", "logs", "entries", "logentries", "raftlog"}, name):
		return 3
	case withoutPointer(t.Elem()).Name() == "ApplyMsg", len(commandField(withoutPointer(t.Elem()))) != 1: // usually a queue
		return 0
	case strings.HasPrefix(name, "log"), strings.HasPrefix(name, "entr"):
		return 2
	}
	return 1
}

// isLog reports whether a type is a slice of entries.
func isLog(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && commandField(withoutPointer(t.Elem())) != nil
}

// commandField returns the index sequence of the field of an entry that can hold any command, or nil if the type is not
// an entry. The field may be in a nested struct, such as an ApplyMsg. The sequence is empty for a bare command.
func commandField(entry reflect.Type) (index []int) {
	if entry.Kind() == reflect.Interface && entry.NumMethod() == 0 {
		return []int{}
	}
	for i := 0; entry.Kind() == reflect.Struct && i < entry.NumField(); i++ {
		if rest := commandField(entry.Field(i).Type); rest != nil && (index == nil || len(rest)+1 < len(index)) {
			index = append([]int{i}, rest...)
		}
	}
	return index
}

func integer(v reflect.Value) (int32, bool) {
	switch {
	case v.CanInt():
		return int32(v.Int()), true
	case v.CanUint():
		return int32(v.Uint()), true
	}
	return 0, false
}

// readLog returns the entries after the snapshot in the form of note_log, and the index of the first. It leaves out
// entries without a client's command, such as a dummy at index 0. The result is valid until the next call.
func (s *nodeState) readLog() (first int32, entries [][3]int32) {
	if snapshot := *persister.snapshot; len(snapshot) >= 4 {
		s.snapshotIndex = max(s.snapshotIndex, int32(binary.LittleEndian.Uint32(snapshot)))
	}
	first, entries = s.snapshotIndex+1, s.entries[:0]
	if log := s.log.value(); log.IsValid() {
		for i := range log.Len() {
			entry := reflect.Indirect(log.Index(i))
			if !entry.IsValid() {
				continue
			}
			for _, field := range s.commandField {
				entry = entry.Field(field)
			}
			if c, ok := parseCommand(entry); ok && (c.index > s.snapshotIndex || len(entries) > 0) {
				entries = append(entries, [3]int32{c.term, c.client, c.number})
			}
		}
	}
	s.entries = entries
	return first, entries
}

// observe records the result of GetState.
func (s *nodeState) observe(term int, isLeader bool) {
	if int32(term) != s.term {
		s.vote = 0
	}
	s.term, s.isLeader = int32(term), isLeader
	// Some solutions overwrite their vote with the leader, which is safe. So only the first vote of a term counts.
	if votedFor, ok := integer(s.votedFor.value()); !ok || votedFor < 0 || votedFor >= s.nodes || term == 0 {
		s.vote = 0
	} else if s.vote == 0 || votedFor+1 != s.knownLeader() {
		s.vote = votedFor + 1
	}
}

func (s *nodeState) knownLeader() int32 {
	if s.leaderTerm != s.term {
		return 0
	}
	return s.leader
}

// report tells Parley the state of the node.
func (s *nodeState) report() {
	role, knownLeader := int32(follower), s.knownLeader()
	if s.isLeader {
		role, knownLeader = leader, s.id
	} else if s.term > 0 && s.campaignTerm == s.term && knownLeader == 0 {
		role = candidate
	}
	parleyNote(role, s.term, s.vote, knownLeader, s.commit)
	if s.log != nil {
		first, entries := s.readLog()
		parleyNoteLog(first, unsafe.Pointer(unsafe.SliceData(entries)), int32(len(entries)))
	}
}
