package catalog_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// A node that regains the lead reuses its log indexes and numbers its heartbeats afresh, so a reply from its earlier term
// can look like the one that it waits for. The World's duplicates never arrive that late. Here they do, while the lead
// changes hands. The test also stops the run regularly, and tries all old messages on a clone of the leader.
func TestSampledVeryLateMessagesDecideNothing(t *testing.T) {
	seeds := tier.Scaled(t, tier.Sample[uint64](2, 4), 40)
	for _, a := range catalog.Algorithms() {
		for _, v := range variants(a.Protocol) {
			if v.Name == a.Protocol.RealPeriodsOption { // With those, no node regains the lead in the time of this test.
				continue
			}
			t.Run(a.Protocol.Name+"/"+v.Name, func(t *testing.T) {
				comebacks, waits := 0, 0
				for seed := range seeds {
					c := startEchoingCluster(t, a, v, seed)
					comebacks += c.rotateLeaders()
					waits += c.waits
				}
				if waits == 0 || comebacks == 0 {
					t.Errorf("that proves little: %d requests waited for other nodes, and %d nodes regained the lead", waits, comebacks)
				}
			})
		}
	}
}

// echoingCluster is a cluster whose nodes receive old messages again.
type echoingCluster struct {
	cluster
	rand     consensus.Rand
	engines  map[consensus.NodeID]consensus.Engine
	received map[consensus.NodeID][]consensus.Message // also before a restart
	waits    int                                      // probes that got no response
}

// echoingClients is enough for a deposed leader to have a longer log than its successors.
const echoingClients = 12

func startEchoingCluster(t *testing.T, a spec.Algorithm, v variant, seed uint64) *echoingCluster {
	c := &echoingCluster{
		rand: consensus.Rand(seed), engines: map[consensus.NodeID]consensus.Engine{}, received: map[consensus.NodeID][]consensus.Message{},
	}
	p, newEngine := a.Protocol, a.New
	a.New = func(config consensus.Config) consensus.Engine {
		c.engines[config.ID] = newEngine(config)
		return echoingNode{c.engines[config.ID], c}
	}
	nodeCount := cmp.Or(p.UsualNodes(), 3+2*int(seed%2))
	waitsForCopies := optionLines(p, int64(nodeCount/2+1), "copies") + optionLines(p, 1, p.Quorum.WaitOption)
	c.cluster = startCluster(t, a, fmt.Sprintf("nodes %d\nclients %d\nseed %d\n", nodeCount, echoingClients, seed)+waitsForCopies+v.lines)
	return c
}

// echoingNode loses some messages, and receives earlier ones in their place.
type echoingNode struct {
	consensus.Engine
	cluster *echoingCluster
}

func (n echoingNode) Step(in *consensus.Input, out *consensus.Effects) {
	if c, m := n.cluster, in.Message; in.Kind == consensus.InputMessage {
		if old := c.received[m.To]; len(old) > 0 && c.rand.Below(20) == 0 {
			in = &consensus.Input{Kind: in.Kind, Now: in.Now, Message: old[c.rand.Below(int64(len(old)))]}
		} else {
			m.Data = slices.Clone(m.Data)
			c.received[m.To] = append(old, m)
		}
	}
	n.Engine.Step(in, out)
}

// rotateLeaders deposes one leader after another, and returns how often a node has regained the lead. Without a stable
// leader, N1 and N2 take turns at serving the clients.
func (c *echoingCluster) rotateLeaders() (comebacks int) {
	const ms = consensus.Millisecond
	var formerLeaders consensus.NodeSet
	previous := consensus.None
	c.run(600 * ms)
	for turn := range 8 {
		leader := consensus.NodeID(1 + turn%2)
		if hasStableLeader(c.Protocol()) {
			if leader = c.leaderAmong(c.nodes()); leader == consensus.None {
				c.awaitElection(c.nodes())
				continue
			}
		}
		if leader != previous && formerLeaders.Has(leader) {
			comebacks++
		}
		formerLeaders.Add(leader)
		if turn%3 != 2 { // After an idle term, the next election starts from the same log.
			c.probeAndSend(1, leader, "get x")
			c.probeAndSend(2, leader, fmt.Sprint("set x ", turn))
			c.probeAndSend(3, leader, "get x")
			c.probeAndSend(1, c.follower(leader), "get x")
		}
		c.depose(leader, turn == 0)
		if turn%4 == 3 {
			c.act("crash n%d", leader)
			c.act("restart n%d", leader)
		}
		c.act("heal all")
		c.run(200 * ms)
		c.probe(leader)
		if turn%2 == 0 && c.Protocol().Leadership == spec.LeaderElected {
			previous = c.leaderAmong(c.nodes())
			_ = c.Act(scenario.Action{Kind: scenario.Timeout, Node: leader}) // Its timer may not be running.
		} else {
			previous = leader
		}
		c.run(100 * ms)
	}
	return comebacks
}

func (c *echoingCluster) probeAndSend(client int, via consensus.NodeID, command string) {
	c.probe(via)
	c.act("request c%d via n%d: %s", client, via, command)
	c.run(30 * consensus.Millisecond)
}

// depose cuts a leader off until another is elected. It may leave a tail of entries that only a minority has acknowledged.
func (c *echoingCluster) depose(leader consensus.NodeID, leavesTail bool) {
	minority := c.minorityOf(leader, c.follower(leader))
	if err := c.Act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{minority}}); err != nil {
		c.fatalf("%v", err)
	}
	if !hasStableLeader(c.Protocol()) {
		c.run(100 * consensus.Millisecond)
		return
	}
	if leavesTail {
		for client := 4; client <= echoingClients; client++ {
			c.act("request c%d via n%d: set y%[1]d 1", client, leader)
			c.act("pause c%d 60s", client) // so that it does not retry at the next leader
		}
	}
	c.awaitElection(c.nodes().Minus(minority))
}

// follower returns a node other than the leader that serves clients.
func (c *echoingCluster) follower(leader consensus.NodeID) consensus.NodeID {
	return c.Protocol().NodesWith(spec.Serves, c.Setup().Nodes, nil).Minus(consensus.SetOf(leader)).Members()[0]
}

// minorityOf returns a node, together with a peer unless the two might decide on their own.
func (c *echoingCluster) minorityOf(id, peer consensus.NodeID) consensus.NodeSet {
	if c.Protocol().HasFixedTiers() || c.Setup().Nodes < 5 {
		return consensus.SetOf(id)
	}
	return consensus.SetOf(id, peer)
}

// probe checks that old messages help no minority around a node to serve a new request or to win a new election.
func (c *echoingCluster) probe(id consensus.NodeID) {
	request := func(command string) consensus.Input {
		q := consensus.Request{Client: consensus.Client(1), Seq: probeSeq, Command: []byte(command)}
		return consensus.Input{Kind: consensus.InputRequest, Request: q}
	}
	inputs := []consensus.Input{request("get x"), request("set x new"), {Kind: consensus.InputTimer}}
	peer := consensus.NodeID(1 + c.rand.Below(int64(c.Setup().Nodes)))
	for _, in := range inputs {
		minority := c.minorityOf(id, peer)
		if c.Machine().IsRead(string(in.Request.Command)) && len(c.Protocol().Relaxations) > 0 {
			minority = consensus.SetOf(id) // A weak read may need only the peer, once an old message prompts a retransmission.
		}
		in.Now = c.Now() + consensus.Second // Any lease has expired.
		if c.decides(minority, id, in, nil) {
			continue
		}
		if in.Kind == consensus.InputRequest {
			c.waits++
		}
		if c.decides(minority, id, in, c.received[id]) {
			c.fatalf("with only %v connected, old messages let %v decide %q", minority, id, cmp.Or(string(in.Request.Command), "an election"))
		}
	}
}

// probeSeq is higher than the number of any real request.
const probeSeq = 1 << 20

// decides clones a group of nodes, and gives one of them an input, followed by old messages. It reports whether that node
// serves the request or, after a timeout, is elected.
func (c *echoingCluster) decides(group consensus.NodeSet, id consensus.NodeID, in consensus.Input, old []consensus.Message) (decided bool) {
	p, clones := c.Protocol(), map[consensus.NodeID]consensus.Engine{}
	for _, member := range group.Members() {
		clones[member] = c.engines[member].Clone()
	}
	isElection := in.Kind == consensus.InputTimer && p.Leadership == spec.LeaderElected
	var out consensus.Effects
	var queue []consensus.Message
	for to := id; ; queue = queue[1:] {
		out.Reset()
		clones[to].Step(&in, &out)
		for _, r := range out.Replies {
			decided = decided || r.Seq == probeSeq && r.Status == consensus.StatusDone
		}
		for _, n := range out.Notes {
			decided = decided || isElection && n.Kind == consensus.NoteRole && p.Roles[n.Sub].IsLeader
		}
		for _, m := range out.Messages {
			if group.Has(m.To) {
				m.Data = slices.Clone(m.Data)
				queue = append(queue, m)
			}
		}
		if len(queue) == 0 && len(old) > 0 {
			queue, old = append(queue, old[0]), old[1:]
		}
		if decided || len(queue) == 0 {
			return decided
		}
		to, in = queue[0].To, consensus.Input{Kind: consensus.InputMessage, Now: in.Now, Message: queue[0]}
	}
}
