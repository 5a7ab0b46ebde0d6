package plugin

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
)

// spell returns the notes of a step in words. Votes are bits, with N1 on the right.
func spell(out *consensus.Effects) string {
	var words []string
	for _, n := range out.Notes {
		words = append(words, map[consensus.NoteKind]string{
			consensus.NoteRole:     []string{"follower", "candidate", "leader", "pre-candidate"}[n.Sub],
			consensus.NoteTerm:     fmt.Sprintf("term %d", n.Term),
			consensus.NoteVote:     fmt.Sprintf("vote %d", n.Peer),
			consensus.NoteLeader:   fmt.Sprintf("led by %d", n.Peer),
			consensus.NoteTally:    fmt.Sprintf("votes %03b", n.A>>1),
			consensus.NoteCommit:   fmt.Sprintf("commit %d", n.A),
			consensus.NoteCompact:  fmt.Sprintf("compact %d", n.A),
			consensus.NoteTruncate: fmt.Sprintf("truncate %d", n.A),
			consensus.NoteEntry:    fmt.Sprintf("entry %d of term %d", n.A, n.Term),
			consensus.NoteApply:    fmt.Sprintf("apply %d of term %d", n.A, n.Term) + strings.Repeat(" again", int(n.Sub)),
		}[n.Kind])
	}
	return strings.Join(words, ", ")
}

// The parameters of note are role, term, vote, leader and commit.
func TestNotesSayWhatAStepHasChanged(t *testing.T) {
	e := newPuppet()
	for _, c := range [][2]string{
		{"", ""},
		{"note 0 0 0 0 0; note_log 1", "follower, term 0, vote 0, truncate 1"},
		{"note 0 0 0 0 0; note_log 1", ""},
		{"note 1 1 1 0 0", "term 1, vote 1, votes 001, candidate"},
		{"note 1 2 1 0 0", "term 2, vote 1, votes 001"},
		{"note 2 2 1 1 0; note_log 1 | 2 2 2", "entry 1 of term 2, entry 2 of term 2, entry 3 of term 2, leader, led by 1"},
		{"note_apply 1 0 0 0; note_apply 2 c1 1 1; note 2 2 1 1 2", "commit 2, apply 1 of term 2, apply 2 of term 2 again"},
		{"note_log 2 | 2 2", "compact 1"},
		{"note_log 2 | 2; note_log 2 | 2 2", ""},
		{"note_log 2 | 2 3; note 0 3 0 2 2", "follower, term 3, vote 0, truncate 3, entry 3 of term 3, led by 2"},
		{"note_log 2 | 2 4; note_log 2 | 2 4 4", "truncate 3, entry 3 of term 4, entry 4 of term 4"},
		{"note_log 2 | 2 4", "truncate 4"},
		{"note 0 4 0 2 2", "term 4"},
		{"note_log 6 | 4; note 0 4 0 2 5", "truncate 3, compact 5, entry 6 of term 4, commit 5"},
		{"note 2 5 1 1 5", "term 5, vote 1, leader, led by 1"},
		{"note 2 6 1 1 5", "follower, term 6, vote 1, leader"},
		{"note_log 7; note 2 6 1 1 6", "compact 6, commit 6"},
	} {
		out := perform(e, c[0])
		if got := spell(out); got != c[1] {
			t.Errorf("%s\ngot  %s\nwant %s", c[0], got, c[1])
		}
	}
}

func TestOnlyAYesInTheTermOfACandidateIsAVote(t *testing.T) {
	e := newPuppet()
	perform(e, "note 1 2 1 0 0")
	for i, c := range []struct {
		from        consensus.NodeID
		term        consensus.Term
		flags       consensus.MessageFlags
		calls, want string
	}{
		{2, 1, consensus.FlagYes, "", ""},
		{2, 2, consensus.FlagNo, "", ""},
		{2, 2, consensus.FlagYes, "", "votes 011"},
		{2, 2, consensus.FlagYes, "", ""},
		{2, 2, 0, "note 1 3 1 0 0", "term 3, vote 1, votes 001"},
		{3, 3, consensus.FlagYes, "note 2 3 1 1 0", "votes 101, leader, led by 1"},
		{2, 3, consensus.FlagYes, "", ""},
	} {
		var out consensus.Effects
		m := consensus.Message{From: c.from, Kind: consensus.KindEngine, Term: c.term, Flags: c.flags, Data: []byte(c.calls)}
		e.Step(&consensus.Input{Kind: consensus.InputMessage, Message: m}, &out)
		if spell(&out) != c.want {
			t.Errorf("message %d: got %q, want %q", i, spell(&out), c.want)
		}
	}
}
