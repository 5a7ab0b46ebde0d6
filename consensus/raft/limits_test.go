package raft

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
)

// The harness would need too long for a log of several megabytes, so the test passes the messages itself.
func TestABacklogBeyondTheBudgetOfAStepArrivesInFull(t *testing.T) {
	settings := consensus.Settings{Options: protocol.Defaults()}
	for _, option := range []int{optEntriesMax, optBytesMax, optInflight} {
		settings.Options[option] = protocol.Options[option].Max
	}
	backlog := Disk{Term: 1}
	command := []byte(strings.Repeat("x", consensus.CommandMax))
	for seq := range uint32(2 * consensus.SentBytesMax / consensus.CommandMax) {
		backlog.Log = append(backlog.Log, consensus.Entry{Term: 1, Client: consensus.Client(1), Seq: seq + 1, Command: command})
	}
	engines := map[consensus.NodeID]consensus.Engine{}
	var mail []consensus.Message
	step := func(id consensus.NodeID, in consensus.Input, usedBytes int) {
		var out consensus.Effects
		out.Respond(consensus.Reply{Client: consensus.Client(1)}, make([]byte, usedBytes))
		engines[id].Step(&in, &out)
		mail = append(mail, out.Messages...)
	}
	for id, disk := range map[consensus.NodeID][]byte{1: backlog.Encode(), 2: nil} {
		engines[id] = New(consensus.Config{ID: id, Nodes: consensus.FirstNodes(2), Settings: settings, Machine: new(kv.KV)})
		step(id, consensus.Input{Kind: consensus.InputStart, Disk: disk}, 0)
	}
	step(1, consensus.Input{Kind: consensus.InputTimer, Timer: ElectionTimer}, 0)
	for ; len(mail) > 0; mail = mail[1:] {
		// The messages in flight to one follower fit into the budget, so a long response uses up a part of it.
		step(mail[0].To, consensus.Input{Kind: consensus.InputMessage, Message: mail[0]}, consensus.MessageMax)
	}
	if got, want := len(engines[2].Inspect().Entries), len(backlog.Log)+1; got != want {
		t.Errorf("the follower has %d entries, want %d", got, want)
	}
}

func TestWhichRejectionsAreStaleAfterACompaction(t *testing.T) {
	const logBase = 8
	p := progress{match: 3, next: 11, isProbing: true}
	for prevIndex, want := range map[consensus.Index]bool{3: true, 4: false, 7: false, 9: true, 10: false, 11: true} {
		if got := p.isStaleRejection(prevIndex, logBase); got != want {
			t.Errorf("a rejection of the entries after %d: stale is %t", prevIndex, got)
		}
	}
}
