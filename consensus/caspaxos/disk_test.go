package caspaxos

import (
	"slices"
	"testing"

	"parley/consensus"
)

// restartAndPromise starts N1 from a disk and sends it N2's prepare request for a round. It returns the new disk, and
// whether N1 has promised.
func restartAndPromise(disk []byte, round consensus.Term) (after []byte, promised bool) {
	n := newNode(consensus.Config{ID: 1, Nodes: consensus.FirstNodes(3)})
	prepare := consensus.Message{From: 2, To: 1, Kind: kindPrepare, Term: round*ballotsPerRound + 2, Data: body{key: "x"}.appendTo(nil)}
	var out consensus.Effects
	for _, in := range []consensus.Input{{Kind: consensus.InputStart, Disk: disk}, {Kind: consensus.InputMessage, Message: prepare}} {
		out = consensus.Effects{}
		n.Step(&in, &out)
		if out.Replace {
			disk = nil
		}
		disk = slices.Concat(disk, out.Write)
	}
	return disk, out.Messages[0].Flags&consensus.FlagYes != 0
}

func TestAPromiseAfterABrokenRecordIsDurable(t *testing.T) {
	whole, _ := restartAndPromise(nil, 1)
	var invalid consensus.Effects
	new(node).writeRecord(recordRequest, body{value: value{client: consensus.None, seq: 1}}, &invalid)
	for name, tail := range map[string][]byte{"a torn write": whole[:len(whole)-1], "a request without a client": invalid.Write} {
		disk, _ := restartAndPromise(slices.Concat(whole, tail), 3)
		if _, promised := restartAndPromise(disk, 2); promised {
			t.Errorf("after %s, N1 promises round 3 and then round 2", name)
		}
	}
}

func TestARepeatedPrepareWritesNothing(t *testing.T) {
	before, _ := restartAndPromise(nil, 1)
	if after, promised := restartAndPromise(before, 1); !promised || len(after) != len(before) {
		t.Errorf("promised: %t; the disk had %d bytes, and now has %d", promised, len(before), len(after))
	}
}

func TestFrequentRestartsDoNotPreventCompaction(t *testing.T) {
	var disk []byte
	for round := range consensus.Term(1000) {
		before := len(disk)
		if disk, _ = restartAndPromise(disk, round+1); len(disk) < before {
			return
		}
	}
	t.Errorf("the disk has grown to %d bytes for one key", len(disk))
}
