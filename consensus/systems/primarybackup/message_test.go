package primarybackup

import (
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/record"
	"parley/consensus/spec"
)

const viewOfN2 consensus.Term = termBase + 2

var command = consensus.Entry{Term: viewOfN2, Client: consensus.Client(1), Seq: 1, Command: []byte("set x 1")}

// started returns N1 of three nodes, and the effects of its start.
func started(disk []byte) (*Node, *consensus.Effects) {
	n := New(consensus.Config{ID: 1, Nodes: consensus.SetOf(1, 2, 3), Machine: new(kv.KV)}).(*Node)
	return n, n.take(consensus.Input{Kind: consensus.InputStart, Disk: disk})
}

func (n *Node) take(in consensus.Input) *consensus.Effects {
	out := new(consensus.Effects)
	n.Step(&in, out)
	return out
}

// copyOf returns the message in which N2 sends its whole log.
func copyOf(log ...consensus.Entry) consensus.Input {
	body := messageBody{index: 1, primaryLastIndex: consensus.Index(len(log)), entries: log}
	return consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: 2, To: 1, Kind: KindReplicate, Term: viewOfN2, Data: body.appendTo(nil)}}
}

func TestInvalidMessagesAreIgnored(t *testing.T) {
	carry := func(body messageBody) func(*consensus.Message) {
		return func(m *consensus.Message) { m.Data = body.appendTo(nil) }
	}
	entry := func(e consensus.Entry) func(*consensus.Message) {
		return carry(messageBody{index: 1, entries: []consensus.Entry{e}})
	}
	for name, spoil := range map[string]func(*consensus.Message){
		"a stranger":                  func(m *consensus.Message) { m.From, m.Term = 4, termBase+4 },
		"the node itself":             func(m *consensus.Message) { m.From, m.Term = 1, termBase+1 },
		"a copy in another's name":    func(m *consensus.Message) { m.From = 3 },
		"an ask in another's name":    func(m *consensus.Message) { m.From, m.Kind = 3, KindAsk },
		"no takeover":                 func(m *consensus.Message) { m.Kind, m.Term = KindReplicateReply, 0 },
		"an unknown kind":             func(m *consensus.Message) { m.Kind = KindAskReply + 1 },
		"bytes after the end":         func(m *consensus.Message) { m.Data = append(m.Data, 1, 1) },
		"a log that is too long":      carry(messageBody{primaryLastIndex: LogMax + 1}),
		"an entry beyond the longest": carry(messageBody{index: LogMax + 1, entries: []consensus.Entry{command}}),
		"an entry without a takeover": entry(consensus.Entry{Client: command.Client, Seq: 1}),
		"an entry without a number":   entry(consensus.Entry{Term: 1, Client: command.Client}),
		"an entry of a node":          entry(consensus.Entry{Term: 1, Client: 2, Seq: 1}),
	} {
		n, _ := started(nil)
		in := copyOf(command)
		spoil(&in.Message)
		out := n.take(in)
		if len(out.Notes) != 1 || out.Notes[0].Rule != ruleIgnore || out.Notes[0].Sub != ignoredInvalid || len(out.Messages) > 0 {
			t.Errorf("%s: the effects are %+v", name, out)
		}
	}
	longest := command
	longest.Command = make([]byte, consensus.CommandMax)
	if _, ok := decodeBody((&messageBody{index: LogMax, primaryLastIndex: LogMax, entries: []consensus.Entry{longest}}).appendTo(nil)); !ok {
		t.Error("the longest command at the last index is invalid")
	}
}

func TestAnEntryThatDiffersInAnyPartOfItsNameIsReplaced(t *testing.T) {
	other := [3]consensus.Entry{command, command, command}
	other[0].Term++
	other[1].Client++
	other[2].Seq++
	for _, e := range other {
		n, _ := started(diskMark.AppendEntry(nil, recordEntry, 1, &e))
		n.take(copyOf(command))
		if !reflect.DeepEqual(n.log, []consensus.Entry{command}) {
			t.Errorf("the backup keeps %+v", n.log)
		}
	}
}

func TestADiskEndsAtItsFirstInvalidRecord(t *testing.T) {
	short := func(kind byte) []byte { return record.Close(append(diskMark.Open(nil, kind, 1), 1), 0) }
	first, second := diskMark.AppendEntry(nil, recordEntry, 1, &command), diskMark.AppendEntry(nil, recordEntry, 2, &command)
	for name, invalid := range map[string][]byte{
		"a gap":                   diskMark.AppendEntry(nil, recordEntry, 3, &command),
		"a no-op":                 diskMark.AppendEntry(nil, recordEntry, 2, &consensus.Entry{Term: 1}),
		"an unknown long record":  diskMark.AppendEntry(nil, 9, 2, &command),
		"an unknown pair":         diskMark.AppendPair(nil, 9, 1, 0),
		"a removal from 0":        diskMark.AppendPair(nil, recordRemove, 0, 0),
		"a removal after the end": diskMark.AppendPair(nil, recordRemove, 2, 0),
		"a short entry":           short(recordEntry),
		"a short takeover":        short(recordView),
		"a short removal":         short(recordRemove),
	} {
		if n, out := started(slices.Concat(first, invalid, second)); len(n.log) != 1 || !out.Replace {
			t.Errorf("%s: the log has %d entries; the disk is replaced: %v", name, len(n.log), out.Replace)
		}
	}
}

func TestALongLogIsCopiedInBatches(t *testing.T) {
	n, _ := started(nil)
	e := command
	e.Command = make([]byte, 64-entryOverheadBytes)
	n.log = slices.Repeat([]consensus.Entry{e}, batchBytesMax/64+1)
	var out consensus.Effects
	n.sendEntries(2, 1, &out)
	if body, ok := decodeBody(out.Messages[0].Data); !ok || len(body.entries) != len(n.log)-1 || body.primaryLastIndex != n.lastIndex() {
		t.Errorf("the first batch has %d of %d entries", len(body.entries), body.primaryLastIndex)
	}
}

func TestCloneHasIndependentLog(t *testing.T) {
	n, _ := started(nil)
	n.opt.writeQuorum = 2
	n.take(consensus.Input{Kind: consensus.InputTimer, Timer: ViewChangeTimer})
	write := func(n *Node, seq uint32) {
		n.take(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: command.Client, Seq: seq, Command: command.Command}})
	}
	for seq := range uint32(3) { // Three entries leave room for a fourth.
		write(n, seq+1)
	}
	clone := n.Clone().(*Node)
	write(n, 4)
	write(clone, 5)
	if n.log[3].Seq != 4 || n.pendingRequests[3].seq != 4 {
		t.Errorf("the original has the log %v, and waits for %v", n.log, n.pendingRequests)
	}
}

func TestAByzantineNodeTurnsOnlyItsRefusalsIntoVotes(t *testing.T) {
	no := consensus.Message{Kind: KindAskReply, Flags: consensus.FlagReply | consensus.FlagNo, Data: new(messageBody).appendTo(nil)}
	yes, ok := invertReply(no)
	if !ok || yes.Flags != consensus.FlagReply|consensus.FlagYes || !reflect.DeepEqual(falsifyMessage(spec.VoteAll, no), []consensus.Message{yes}) {
		t.Errorf("the opposite is %+v, and the lie is %+v", yes, falsifyMessage(spec.VoteAll, no))
	}
	gap := no
	gap.Kind = KindReplicateReply
	if told := slices.Concat(falsifyMessage(spec.VoteAll, yes), falsifyMessage(spec.VoteAll, gap), falsifyMessage(spec.ClaimTerm, no), falsifyMessage(spec.TwoFaced, copyOf().Message)); len(told) > 0 {
		t.Errorf("needless lies: %+v", told)
	}
}
