package guest

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Each level of a phrase is read again, so a stranger could nest values until one failure takes milliseconds.
func TestNestedFailuresAreFlattened(t *testing.T) {
	admit := func(text string) string {
		fx := consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: text}}
		if err := AdmitRemote(&fx, 1, 3); err != nil {
			t.Fatal(err)
		}
		return fx.Failure.Text
	}
	if usual := phrase.Format("{1} fails: {2}", "N1", phrase.Format("{1} is too large", 7)); admit(usual) != usual {
		t.Errorf("%q becomes %q", usual, admit(usual))
	}
	if got := admit(strings.Repeat("\u2068", 600) + "x"); got != "x" {
		t.Errorf("600 levels become %.40q", got)
	}
}

func TestARoomAdmitsOnlyWhatAnOwnEngineCanDo(t *testing.T) {
	type effects = consensus.Effects
	atTheLimits := func() *effects {
		return &effects{
			Messages: []consensus.Message{{To: 3, Kind: consensus.KindEngine + KindsMax - 1, Flags: allFlags}, {To: 2, Kind: consensus.KindEngine}},
			Timers:   []consensus.TimerChange{{Timer: consensus.TimersMax - 1}},
			Replies: []consensus.Reply{
				{Client: consensus.ClientFirst, Status: consensus.StatusDone, Result: []byte(strings.Repeat("x", RemoteResultMax))},
				{Client: consensus.ClientFirst, Status: consensus.StatusNotLeader, Leader: 3},
			},
			Notes: []consensus.Note{
				{Kind: consensus.NoteEntry, A: RemoteIndexMax, Peer: consensus.ClientFirst, B: 1},
				{Kind: consensus.NoteVote, Peer: 3},
				{Kind: consensus.NoteLeader, Peer: 3},
				{Kind: consensus.NoteTally, A: 0b1110},
				{Kind: consensus.NoteRole, Sub: PreCandidate},
				{Kind: consensus.NoteTruncate, A: 1},
				{Kind: consensus.NoteApply, A: 1, Sub: 1},
			},
		}
	}
	if err := AdmitRemote(atTheLimits(), 1, 3); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func(*effects){
		"a loose write":             func(fx *effects) { fx.AsyncWrite = true },
		"a confirmed write":         func(fx *effects) { fx.Confirm = true },
		"a command of its own":      func(fx *effects) { fx.SelfProposed = []consensus.Request{{}} },
		"a message to nobody":       func(fx *effects) { fx.Messages[0].To = 0 },
		"a message to itself":       func(fx *effects) { fx.Messages[0].To = 1 },
		"a message to a stranger":   func(fx *effects) { fx.Messages[0].To++ },
		"a kind above the last":     func(fx *effects) { fx.Messages[0].Kind++ },
		"a kind below the first":    func(fx *effects) { fx.Messages[1].Kind-- },
		"other flags":               func(fx *effects) { fx.Messages[0].Flags = ^allFlags },
		"another timer":             func(fx *effects) { fx.Timers[0].Timer++ },
		"a long answer":             func(fx *effects) { fx.Replies[0].Result = append(fx.Replies[0].Result, 'x') },
		"an answer to a node":       func(fx *effects) { fx.Replies[0].Client = 2 },
		"another status":            func(fx *effects) { fx.Replies[0].Status = 99 },
		"a hint at a stranger":      func(fx *effects) { fx.Replies[1].Leader++ },
		"a high index":              func(fx *effects) { fx.Notes[0].A++ },
		"an entry at index 0":       func(fx *effects) { fx.Notes[0].A = 0 },
		"a request of a node":       func(fx *effects) { fx.Notes[0].Peer = 2 },
		"a vote for a stranger":     func(fx *effects) { fx.Notes[1].Peer++ },
		"a stranger as leader":      func(fx *effects) { fx.Notes[2].Peer++ },
		"the vote of a stranger":    func(fx *effects) { fx.Notes[3].A <<= 1 },
		"another role":              func(fx *effects) { fx.Notes[4].Sub++ },
		"a truncation from index 0": func(fx *effects) { fx.Notes[5].A-- },
		"another way to apply":      func(fx *effects) { fx.Notes[6].Sub++ },
		"a rule":                    func(fx *effects) { fx.Notes[0] = consensus.Note{Kind: consensus.NoteRule} },
	} {
		fx := atTheLimits()
		if spoil(fx); AdmitRemote(fx, 1, 3) == nil {
			t.Errorf("%s is admitted", name)
		}
	}
}

func TestAFailureInATabOnlyCrashesItsNode(t *testing.T) {
	fx := consensus.Effects{Write: []byte("x"), Failure: consensus.Failure{Kind: consensus.Halted, Text: "a\x1bb"}}
	if err := AdmitRemote(&fx, 1, 3); err != nil || len(fx.Write) > 0 || fx.Failure != (consensus.Failure{Kind: consensus.Trapped, Text: "a\ufffdb"}) {
		t.Errorf("%+v, %v", fx, err)
	}
}
