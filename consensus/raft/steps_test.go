package raft

import (
	"fmt"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// Larger steps for tests of the mechanisms, and checks of what people see: sentences and replies.

const millisecond = consensus.Millisecond

// values has the values of some options.
type values map[int]int64

// led returns n servers with some options. N1 leads term 1, and all know that its no-op at index 1 is committed.
func led(t tester, n int, options values, off ...string) *cluster {
	c := running(t, n, off...)
	c.comparesMemory = true
	c.change(options)
	c.elect(1)
	c.settle(1)
	return c
}

// change sets options on all servers.
func (c *cluster) change(options values) {
	for option, v := range options {
		c.set(option, v)
	}
	for _, n := range c.nodes {
		c.configure(n.id, c.settings)
	}
}

// settle delivers all messages, and then a round of heartbeats with the leader's commit index.
func (c *cluster) settle(leader consensus.NodeID) {
	c.t.Helper()
	c.flush()
	c.heartbeat(leader)
	c.flush()
}

// write lets N1 replicate n commands of C9. The command at index i sets the key ki to vi.
func (c *cluster) write(n int) {
	c.t.Helper()
	for range n {
		i := c.raft(1).log.lastIndex() + 1
		c.request(1, 9, uint32(i), fmt.Sprintf("set k%d v%d", i, i))
		c.flush()
	}
	c.settle(1)
	c.replies = nil
}

// addNode starts a server with the next number, which is no member yet.
func (c *cluster) addNode() consensus.NodeID {
	id := consensus.NodeID(len(c.nodes) + 1)
	c.nodes = append(c.nodes, &node{id: id})
	c.start(id)
	return id
}

// join lets N1 add a new node with one of the operations that add a member.
func (c *cluster) join(operation uint8) {
	c.t.Helper()
	c.operate(1, operation, c.addNode())
	c.settle(1)
}

func (c *cluster) restart(id consensus.NodeID) {
	c.t.Helper()
	c.crash(id)
	c.start(id)
}

func (c *cluster) expire(id consensus.NodeID, timer consensus.TimerID) {
	c.t.Helper()
	c.node(id).timers[timer] = 0
	c.step(id, consensus.Input{Kind: consensus.InputTimer, Timer: timer})
}

// operate asks a server for one operation about a node.
func (c *cluster) operate(id consensus.NodeID, kind uint8, about consensus.NodeID) {
	c.t.Helper()
	c.step(id, consensus.Input{Kind: consensus.InputOperations, Operations: []consensus.Operation{{Kind: kind, Node: about}}})
}

// intercept takes the oldest message from one server to another out of the network.
func (c *cluster) intercept(from, to consensus.NodeID) consensus.Message {
	c.t.Helper()
	i := slices.IndexFunc(c.net, func(m consensus.Message) bool { return m.From == from && m.To == to })
	if i < 0 {
		c.t.Fatalf("there is no message from %v to %v", from, to)
	}
	m := c.net[i]
	c.net = slices.Delete(c.net, i, i+1)
	return m
}

// exchange delivers the oldest message from one server to another, and then the oldest one back.
func (c *cluster) exchange(from, to consensus.NodeID) {
	c.t.Helper()
	c.deliver(from, to)
	c.deliver(to, from)
}

// wantSaid expects each text in the sentences of the server's last step. A text after "not " must be missing there.
func (c *cluster) wantSaid(id consensus.NodeID, texts ...string) {
	c.t.Helper()
	said, possible := "", ""
	for _, r := range ruleTable {
		possible += strings.Join(r.Sentences, "\n")
	}
	for _, n := range c.node(id).fired {
		said += "\n" + spec.FillSentence(ruleTable[n.Rule-1].Sentences[n.Sub], spec.SentenceValues{Node: id, Peer: n.Peer, Term: n.Term, A: n.A, B: n.B, C: n.C, D: n.D})
	}
	for _, want := range texts {
		text, absent := strings.CutPrefix(want, "not ")
		// Texts with digits come from placeholders, so the table cannot contain them.
		if absent && !strings.ContainsAny(text, "0123456789") && !strings.Contains(possible, text) {
			c.t.Errorf("no sentence contains %q, so its absence proves nothing", text)
		}
		if strings.Contains(said, text) == absent {
			c.t.Errorf("want %q, but the sentences are:%s", want, said)
		}
	}
}

// wantReplies expects exactly these replies since its last call: "C1 #2 done ok".
func (c *cluster) wantReplies(want ...string) {
	c.t.Helper()
	var got []string
	for _, r := range c.replies {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%v #%d %v %s", r.Client, r.Seq, r.Status, r.Result)))
	}
	if c.replies = nil; !slices.Equal(got, want) {
		c.t.Errorf("the replies are %q, want %q", got, want)
	}
}

// wantRole expects a server's role and term.
func (c *cluster) wantRole(id consensus.NodeID, role uint8, term consensus.Term) {
	c.t.Helper()
	if r := c.raft(id); r.role != role || r.term != term {
		c.t.Errorf("%v is a %s in term %d, want a %s in term %d", id, roleTable[r.role].Name, r.term, roleTable[role].Name, term)
	}
}

// wantMembers expects the configuration that is in force at a server.
func (c *cluster) wantMembers(id consensus.NodeID, want string) {
	c.t.Helper()
	if got := c.raft(id).config().Membership.String(); got != want {
		c.t.Errorf("%v has %q, want %q", id, got, want)
	}
}

// wantSameMachine expects that a server's state machine has the same contents as that of N1.
func (c *cluster) wantSameMachine(id consensus.NodeID) {
	c.t.Helper()
	if got, want := c.raft(id).machine.Inspect(), c.raft(1).machine.Inspect(); !slices.Equal(got, want) {
		c.t.Errorf("the machine of %v has %v, want %v", id, got, want)
	}
}
