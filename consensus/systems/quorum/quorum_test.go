package quorum

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
)

// host drives N1 of three nodes, and keeps its disk. Its clock stands still, behind every timestamp.
type host struct {
	engine  consensus.Engine
	options []int64
	disk    []byte
}

func newHost(askFirst int64) *host {
	h := &host{options: protocol.Defaults()}
	h.options[optAskFirst] = askFirst
	h.restart()
	return h
}

func (h *host) restart() {
	machine := protocol.MachineFor(kv.Type())
	h.engine = newNode(consensus.Config{
		ID: 1, Nodes: consensus.FirstNodes(3), Settings: consensus.Settings{Options: h.options}, Machine: machine.New(), Info: machine.Info,
	})
	h.step(consensus.Input{Kind: consensus.InputStart, Disk: h.disk})
}

func (h *host) step(in consensus.Input) *consensus.Effects {
	out := new(consensus.Effects)
	in.Now = -consensus.Second
	h.engine.Step(&in, out)
	if out.Replace {
		h.disk = nil
	}
	h.disk = append(h.disk, out.Write...)
	return out
}

func (h *host) request(client int, seq uint32, command string) *consensus.Effects {
	return h.step(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: consensus.Client(client), Seq: seq, Command: []byte(command)}})
}

// deliver delivers a message from N2 about the key x.
func (h *host) deliver(kind consensus.MessageKind, client int, seq uint32, timestamp consensus.Term) *consensus.Effects {
	b := body{consensus.Client(client), seq, write{"x", timestamp, consensus.Request{Command: []byte("set x 1")}}}
	return h.step(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: 2, To: 1, Kind: kind, Data: b.appendTo(nil)}})
}

// Two clients write at once, so the node's own register cannot keep their timestamps apart. The run is long enough to
// compact the disk.
func TestRestartsNeverRepeatATimestampOrAWrite(t *testing.T) {
	for askFirst := range int64(2) {
		h, last := newHost(askFirst), consensus.Term(0)
		for seq := uint32(1); seq <= 150; seq++ {
			writes := []*consensus.Effects{h.request(1, seq, "set x 1"), h.request(2, seq, "set x 2")}
			for i, out := range writes {
				if askFirst == 1 {
					out = h.deliver(kindTimestamp, i+1, seq, 0)
				}
				m := out.Messages[0]
				if m.Kind != kindWrite || m.Term <= last {
					t.Fatalf("ask-first %d: sent %+v after timestamp %d", askFirst, m, last)
				}
				last = m.Term
			}
			if seq%100 == 0 {
				h.disk = append(h.disk, byte(diskMark)) // a torn record
				h.restart()
			}
			h.restart()
			if out := h.request(1, seq, "set x 1"); len(out.Messages) > 0 || len(h.disk) > 10_000 {
				t.Fatalf("ask-first %d: a copy of request %d sends %v; the disk has %d bytes", askFirst, seq, out.Messages, len(h.disk))
			}
		}
	}
}

func TestAckForAnEarlierRepairDoesNotCount(t *testing.T) {
	const older, newer = 130, 258
	h := newHost(0)
	for _, timestamp := range []consensus.Term{older, newer} {
		h.restart()
		h.deliver(kindWrite, 2, 1, timestamp)
		h.request(1, 1, "get x")
		h.deliver(kindValue, 1, 1, 0)
	}
	if early, due := h.deliver(kindAck, 1, 1, older).Replies, h.deliver(kindAck, 1, 1, newer).Replies; len(early) != 0 || len(due) != 1 {
		t.Errorf("responded %v to the old ack and %v to the new one", early, due)
	}
}

func TestInvalidCommandsOverwriteNothing(t *testing.T) {
	for _, command := range []string{"", "frob x", "set", "set x", "delete", "delete x y", "set x " + strings.Repeat("1", kv.ValueMax+1)} {
		out, want := newHost(0).request(1, 1, command), kv.Type().New().Apply([]byte(command))
		if len(out.Messages)+len(out.Write) > 0 || len(out.Replies) != 1 || string(out.Replies[0].Result) != string(want) {
			t.Errorf("%q: got %+v, want only the response %q", command, out, want)
		}
	}
}

func TestAnAbandonedWriteLeavesTheQueue(t *testing.T) {
	n, out := newHost(0).engine, new(consensus.Effects)
	for i, command := range []string{"set x 1", "set x 2", "get x"} {
		q := consensus.Request{Client: consensus.Client(1), Seq: uint32(i + 1), Command: []byte(command)}
		n.Step(&consensus.Input{Kind: consensus.InputRequest, Now: consensus.Second, Request: q}, new(consensus.Effects))
	}
	n.Step(&consensus.Input{Kind: consensus.InputTimer, Now: 2 * consensus.Second, Timer: queueTimer}, out)
	if len(out.Messages) > 0 {
		t.Errorf("sent %v", out.Messages)
	}
}

func (h *host) configure(option int, value int64) {
	h.options[option] = value
	h.step(consensus.Input{Kind: consensus.InputConfigure, Settings: consensus.Settings{Options: h.options}})
}

func (h *host) fire(timer consensus.TimerID) *consensus.Effects {
	return h.step(consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

func TestACopyOfADeleteIgnoresAChangedOption(t *testing.T) {
	for before := range int64(2) {
		h := newHost(0)
		h.configure(optTombstones, before)
		first := h.request(1, 1, "delete x")
		h.configure(optTombstones, 1-before)
		if out := h.request(1, 1, "delete x"); len(out.Messages) > 0 || len(out.Replies) != len(first.Replies) {
			t.Errorf("tombstones %d at first: the copy sends %v and responds %v", before, out.Messages, out.Replies)
		}
	}
}

// N2 acknowledges each hint, and N3 none. The run is long enough to compact the disk.
func TestTheDiskKeepsExactlyTheUndeliveredHints(t *testing.T) {
	h := newHost(0)
	h.configure(optHintedHandoff, 1)
	for seq := uint32(1); seq <= 100; seq++ {
		timestamp := h.request(1, seq, "set x 1").Messages[0].Term
		h.fire(ackTimer)
		ack, _ := decodeBody(h.fire(hintTimer).Messages[0].Data)
		out := h.step(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: 2, To: 1, Kind: kindAck, Data: ack.appendTo(nil)}})
		if len(out.Replies) > 0 {
			t.Fatal("the ack of a hint counts toward W")
		}
		if seq == 90 {
			h.disk = append(h.disk, byte(diskMark)) // a torn record
			h.restart()
		}
		h.restart()
		if sent := h.fire(hintTimer).Messages; len(sent) != 1 || sent[0].To != 3 || sent[0].Term != timestamp {
			t.Fatalf("after write %d, sent %+v, want its hint for N3", seq, sent)
		}
	}
}
