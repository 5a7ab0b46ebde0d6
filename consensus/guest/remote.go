package guest

import (
	"errors"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Limits of an engine that runs in a stranger's tab. They are lower than those of an engine that its author runs,
// because the pages of all members of a room have to show its effects.
const (
	// RemoteIndexMax is the highest index that such an engine can note.
	RemoteIndexMax = 1 << 16
	// RemoteResultMax is the largest size of its answer to a client, in bytes.
	RemoteResultMax = 16 << 10
)

// ErrImpossible is the error for effects that no own engine can have.
var ErrImpossible = errors.New("the tab has sent effects that no own engine can have")

// AdmitRemote checks effects that a stranger has sent for node self. nodes is the size of the cluster. It returns an
// error unless an own engine can have these effects. It replaces the control characters in their texts. A failure always
// becomes a trap, which crashes this node and does not end the run.
func AdmitRemote(fx *consensus.Effects, self consensus.NodeID, nodes int) error {
	if fx.Failure.Kind != consensus.NoFailure {
		text := readablePhrase(phrase.Clip(fx.Failure.Text, consensus.FailureTextMax))
		*fx = consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: phrase.Clip(text, consensus.FailureTextMax)}}
		return nil
	}
	possible := !fx.Loose && !fx.Confirm && len(fx.Own) == 0
	for _, m := range fx.Messages {
		isToPeer := m.To != consensus.None && m.To != self && int(m.To) <= nodes
		hasOwnKind := m.Kind >= consensus.KindEngine && m.Kind < consensus.KindEngine+KindsMax
		possible = possible && isToPeer && hasOwnKind && m.Flags&^allFlags == 0
	}
	for _, t := range fx.Timers {
		possible = possible && t.Timer < consensus.TimersMax
	}
	for i := range fx.Replies {
		r := &fx.Replies[i]
		if r.Result = []byte(readable(string(r.Result))); len(r.Result) > RemoteResultMax {
			return phrase.Errorf("in a room, an answer has at most {1} bytes", RemoteResultMax)
		}
		hasOwnStatus := r.Status == consensus.StatusDone || r.Status == consensus.StatusNotLeader
		possible = possible && r.Client.IsClient() && int(r.Leader) <= nodes && hasOwnStatus
	}
	for _, n := range fx.Notes {
		if n.Kind != consensus.NoteTally && n.A > RemoteIndexMax {
			return phrase.Errorf("in a room, the indexes of a log are 1 to {1}", RemoteIndexMax)
		}
		possible = possible && isPossibleNote(n, nodes)
	}
	if !possible {
		return ErrImpossible
	}
	return nil
}

// isPossibleNote reports whether notes.flush can make a note. Each case copies the fields that its kind uses.
func isPossibleNote(n consensus.Note, nodes int) bool {
	used := consensus.Note{Kind: n.Kind}
	switch n.Kind {
	case consensus.NoteRole:
		used.Sub = n.Sub % roleCount
	case consensus.NoteTerm:
		used.Term = n.Term
	case consensus.NoteVote:
		used.Term, used.Peer = n.Term, min(n.Peer, consensus.NodeID(nodes))
	case consensus.NoteLeader:
		used.Peer = min(n.Peer, consensus.NodeID(nodes))
	case consensus.NoteTally:
		used.A = n.A & uint32(consensus.FirstNodes(nodes)[0])
	case consensus.NoteCommit, consensus.NoteCompact:
		used.A = n.A
	case consensus.NoteTruncate:
		used.A = max(n.A, 1)
	case consensus.NoteEntry, consensus.NoteApply:
		used.A, used.Term = max(n.A, 1), n.Term
		if n.Peer.IsClient() {
			used.Peer, used.B = n.Peer, n.B
		}
		if n.Kind == consensus.NoteApply {
			used.Sub = min(n.Sub, 1)
		}
	default:
		return false
	}
	return n == used
}

// markBytesMax is how many bytes the marks around the values of a phrase may take. That is enough for 16 values.
const markBytesMax = 96

// readablePhrase is like readable, but keeps the marks around the values of a phrase. A text with placeholders of its own
// loses its marks, because a translation would repeat the values at each depth. So does one with many marks, because it
// is read again at each depth.
func readablePhrase(text string) string {
	if plain := phrase.English(text); strings.Contains(text, "{") || len(text)-len(plain) > markBytesMax {
		return readable(plain)
	}
	format, texts := phrase.Split(text)
	values := make([]any, len(texts))
	for i := range texts {
		values[i] = readablePhrase(texts[i])
	}
	return phrase.Format(readable(format), values...)
}
