package caspaxos

import (
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
)

func TestARequestAfterTheLastRoundIsRejected(t *testing.T) {
	for round, wantsPrepare := range map[consensus.Term]bool{roundMax - 1: true, roundMax: false} {
		disk, _ := restartAndPromise(nil, round)
		n := newNode(consensus.Config{ID: 1, Nodes: consensus.FirstNodes(3), Machine: kv.Type().New(), Info: kv.Type().Info})
		var out consensus.Effects
		n.Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, &out)
		request := consensus.Request{Client: consensus.Client(1), Seq: 1, Command: []byte("set x 1")}
		n.Step(&consensus.Input{Kind: consensus.InputRequest, Request: request}, &out)
		prepares := len(out.Messages) > 0
		rejects := len(out.Replies) == 1 && out.Replies[0].Status == consensus.StatusBusy
		if prepares != wantsPrepare || rejects == wantsPrepare {
			t.Errorf("after round %d: prepares is %t, rejects is %t", round, prepares, rejects)
		}
	}
}
