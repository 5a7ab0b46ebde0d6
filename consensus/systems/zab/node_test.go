package zab

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/builtin"
)

// pair is N1 and N3 of three nodes, and the messages in flight between them.
type pair struct {
	follower, leader *node
	inFlight         []consensus.Message
}

// newPair starts both nodes from disks, as if they had just elected N3.
func newPair(followerDisk, leaderDisk []byte) *pair {
	p := new(pair)
	start := func(id consensus.NodeID, disk []byte) *node {
		m := builtin.Types[0]()
		n := newNode(consensus.Config{ID: id, Nodes: consensus.FirstNodes(3), Seed: uint64(id), Machine: m.New(), Info: m.Info}).(*node)
		n.Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, new(consensus.Effects))
		n.vote.leader, n.tally = 3, consensus.SetOf(1, 3)
		p.step(n, consensus.Input{Kind: consensus.InputTimer, Timer: timeoutTimer})
		return n
	}
	p.follower, p.leader = start(1, followerDisk), start(3, leaderDisk)
	return p
}

func (p *pair) step(n *node, in consensus.Input) {
	var out consensus.Effects
	n.Step(&in, &out)
	p.inFlight = append(p.inFlight, out.Messages...)
	if out.Confirm {
		p.step(n, consensus.Input{Kind: consensus.InputDurable})
	}
}

// deliver delivers up to limit messages in order, and returns them.
func (p *pair) deliver(limit int) (delivered []consensus.Message) {
	for len(p.inFlight) > 0 && len(delivered) < limit {
		m := p.inFlight[0]
		p.inFlight, delivered = p.inFlight[1:], append(delivered, m)
		if n := map[consensus.NodeID]*node{1: p.follower, 3: p.leader}[m.To]; n != nil {
			p.step(n, consensus.Input{Kind: consensus.InputMessage, Message: m})
		}
	}
	return delivered
}

const all = 1000

func entries(count int, command []byte) (log []consensus.Entry) {
	for i := range count {
		log = append(log, consensus.Entry{Term: 1, Client: consensus.Client(1), Seq: uint32(i + 1), Command: command})
	}
	return log
}

// Elections are usually right, so random runs seldom test that discovery is safe after a wrong one.
func TestDiscovery(t *testing.T) {
	log := entries(2, []byte("set x 1"))
	for _, c := range []struct {
		name             string
		disk             []byte
		promisedToRival  consensus.Term // after the follower's FOLLOWERINFO
		epoch            consensus.Term
		leader, follower uint8
	}{
		{"the leader has the highest epoch", nil, 0, 3, Leader, Follower},
		{"the follower has the highest epoch", appendDisk(nil, 7, 1, log), 0, 8, Leader, Follower},
		{"the epoch was promised to a rival", nil, 3, 3, Prospective, Joining},
		{"a later epoch was promised to a rival", nil, 4, 3, Prospective, Looking},
		{"the follower has a later zxid", appendDisk(nil, 2, 2, log), 0, 3, Prospective, Looking},
		{"the follower has a later currentEpoch", appendDisk(nil, 3, 3, nil), 0, 4, Prospective, Looking},
	} {
		p := newPair(c.disk, appendDisk(nil, 2, 2, log[:1]))
		p.follower.acceptedEpoch = max(p.follower.acceptedEpoch, c.promisedToRival)
		p.deliver(all)
		if p.leader.acceptedEpoch != c.epoch || p.leader.role != c.leader || p.follower.role != c.follower {
			t.Errorf("%s: got epoch %d and roles %d and %d, want %d, %d and %d",
				c.name, p.leader.acceptedEpoch, p.leader.role, p.follower.role, c.epoch, c.leader, c.follower)
		}
		if hasEpoch := p.leader.currentEpoch == c.epoch; hasEpoch != (c.leader == Leader) {
			t.Errorf("%s: the leader's currentEpoch is %d", c.name, p.leader.currentEpoch)
		}
	}
}

func TestLongHistoryIsSplit(t *testing.T) {
	log := entries(2*batchMax+1, bytes.Repeat([]byte("x"), consensus.CommandMax))
	p := newPair(nil, appendDisk(nil, 1, 1, log))
	peakBytes := 0
	for len(p.inFlight) > 0 {
		if m := p.deliver(1)[0]; len(m.Data) > consensus.MessageMax {
			t.Errorf("a message has %d bytes", len(m.Data))
		}
		peakBytes = max(peakBytes, p.follower.CachedBytes())
	}
	if left := p.follower.CachedBytes(); peakBytes < len(log)*consensus.CommandMax || left > 0 {
		t.Errorf("the follower reports %d bytes while it buffers the history, and %d afterward", peakBytes, left)
	}
	if !reflect.DeepEqual(p.follower.log, log) {
		t.Errorf("the follower has %d entries, want %d", len(p.follower.log), len(log))
	}
}

func TestReplayedHandshakeEstablishesNoLeader(t *testing.T) {
	p := newPair(nil, nil)
	handshake := p.deliver(all)
	p.leader.look(new(consensus.Effects))
	p.leader.lead(new(consensus.Effects))
	p.inFlight = handshake
	p.deliver(all)
	if p.leader.stage >= promised {
		t.Errorf("copies of old messages took the leader to stage %d", p.leader.stage)
	}
}

// FuzzMessage delivers one arbitrary message at some point of a handshake. Nothing may panic, and an invalid message
// must change nothing.
func FuzzMessage(f *testing.F) {
	disk := appendDisk(nil, 1, 1, entries(2, []byte("set x 1")))
	for i, m := range newPair(nil, disk).deliver(all) {
		for kind := kindNotification; kind <= kindReset+1; kind++ {
			f.Add(uint8(i), m.To == 3, uint8(kind), m.Data)
		}
	}
	f.Fuzz(func(t *testing.T, position uint8, toLeader bool, kind uint8, data []byte) {
		p := newPair(nil, disk)
		p.deliver(int(position))
		n, m := p.follower, consensus.Message{From: 3, To: 1, Kind: consensus.MessageKind(kind), Data: data}
		if toLeader {
			n, m.From, m.To = p.leader, 1, 3
		}
		before := n.Inspect()
		p.step(n, consensus.Input{Kind: consensus.InputMessage, Message: m})
		if _, ok := decode(&m); len(describe(m)) == 0 || !ok && !slices.Equal(before.Fields, n.Inspect().Fields) {
			t.Errorf("after %v, the node has %v", describe(m), n.Inspect().Fields)
		}
		p.deliver(all)
	})
}
