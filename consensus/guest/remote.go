package guest

import (
	"errors"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Limits of an engine that runs in the untrusted tab of a room's member. They are lower than the limits of a local
// engine, because the pages of all members have to show its effects.
const (
	// RemoteIndexMax is the highest index that such an engine can report.
	RemoteIndexMax = 1 << 16
	// RemoteResultMax is the largest size of its answer to a client, in bytes.
	RemoteResultMax = 16 << 10
)

// ErrImpossible is the error for effects that no own engine can have.
var ErrImpossible = errors.New("the tab has sent effects that no own engine can have")

// AdmitRemote checks effects that an untrusted tab has sent for node self. It returns an error unless an own engine
// can have these effects. It also changes them: it replaces the control characters in their texts, and turns every
// failure into a trap, which crashes this node and does not end the run.
func AdmitRemote(effects *consensus.Effects, self consensus.NodeID, nodeCount int) error {
	if effects.Failure.Kind != consensus.NoFailure {
		text := sanitizePhrase(phrase.Clip(effects.Failure.Text, consensus.FailureTextMax))
		text = phrase.Clip(text, consensus.FailureTextMax) // The replacement characters can make it longer.
		*effects = consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: text}}
		return nil
	}
	for i := range effects.Replies {
		r := &effects.Replies[i]
		r.Result = []byte(sanitize(string(r.Result)))
		if len(r.Result) > RemoteResultMax {
			return phrase.Errorf("in a room, an answer has at most {1} bytes", RemoteResultMax)
		}
	}
	for _, n := range effects.Notes {
		if n.Kind != consensus.NoteTally && n.A > RemoteIndexMax {
			return phrase.Errorf("in a room, the indexes of a log are 1 to {1}", RemoteIndexMax)
		}
	}
	if !arePossibleEffects(effects, self, nodeCount) {
		return ErrImpossible
	}
	return nil
}

// arePossibleEffects reports whether the functions that an engine can import can produce these effects.
func arePossibleEffects(effects *consensus.Effects, self consensus.NodeID, nodeCount int) bool {
	possible := !effects.AsyncWrite && !effects.Confirm && len(effects.SelfProposed) == 0
	for _, m := range effects.Messages {
		possible = possible && isPossibleMessage(m, self, nodeCount)
	}
	for _, t := range effects.Timers {
		possible = possible && t.Timer < consensus.TimersMax
	}
	for _, r := range effects.Replies {
		possible = possible && isPossibleReply(r, nodeCount)
	}
	for _, n := range effects.Notes {
		possible = possible && isPossibleNote(n, nodeCount)
	}
	return possible
}

func isPossibleMessage(m consensus.Message, self consensus.NodeID, nodeCount int) bool {
	isToPeer := m.To != consensus.None && m.To != self && int(m.To) <= nodeCount
	hasValidKind := m.Kind >= consensus.KindEngine && m.Kind < consensus.KindEngine+KindsMax
	hasValidFlags := m.Flags&^allFlags == 0
	return isToPeer && hasValidKind && hasValidFlags
}

func isPossibleReply(r consensus.Reply, nodeCount int) bool {
	hasValidStatus := r.Status == consensus.StatusDone || r.Status == consensus.StatusNotLeader
	return r.Client.IsClient() && int(r.Leader) <= nodeCount && hasValidStatus
}

// isPossibleNote reports whether noteBuilder.flush can produce n. It builds a note from only the fields that n's kind uses,
// forced into their valid ranges, and compares that with n.
func isPossibleNote(n consensus.Note, nodeCount int) bool {
	valid := consensus.Note{Kind: n.Kind}
	switch n.Kind {
	case consensus.NoteRole:
		valid.Sub = n.Sub % roleCount
	case consensus.NoteTerm:
		valid.Term = n.Term
	case consensus.NoteVote:
		valid.Term, valid.Peer = n.Term, min(n.Peer, consensus.NodeID(nodeCount))
	case consensus.NoteLeader:
		valid.Peer = min(n.Peer, consensus.NodeID(nodeCount))
	case consensus.NoteTally:
		valid.A = n.A & uint32(consensus.FirstNodes(nodeCount)[0])
	case consensus.NoteCommit, consensus.NoteCompact:
		valid.A = n.A
	case consensus.NoteTruncate:
		valid.A = max(n.A, 1)
	case consensus.NoteEntry, consensus.NoteApply:
		valid.A, valid.Term = max(n.A, 1), n.Term
		if n.Peer.IsClient() {
			valid.Peer, valid.B = n.Peer, n.B
		}
		if n.Kind == consensus.NoteApply {
			valid.Sub = min(n.Sub, 1)
		}
	default:
		return false
	}
	return n == valid
}

// markBytesMax is how many bytes the marks around the values of a phrase may take. That is enough for 16 values.
const markBytesMax = 96

// sanitizePhrase is like sanitize, but keeps the control characters that mark the values of a phrase. Values can be
// nested phrases, which a hostile tab could abuse. So it returns plain English for a text with placeholders, which would
// multiply the values at each level of nesting, and for a text with many marks, which could be nested too deeply.
func sanitizePhrase(text string) string {
	if plain := phrase.English(text); strings.Contains(text, "{") || len(text)-len(plain) > markBytesMax {
		return sanitize(plain)
	}
	format, rawValues := phrase.Split(text)
	values := make([]any, len(rawValues))
	for i := range rawValues {
		values[i] = sanitizePhrase(rawValues[i])
	}
	return phrase.Format(sanitize(format), values...)
}
