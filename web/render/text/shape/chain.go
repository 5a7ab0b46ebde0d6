package shape

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// A Chain records the blocks of an algorithm with signed votes. The zero value is ready for Seek.
type Chain struct {
	Blocks   map[int][]*Block          // the rivals at each height, from 1, in the order of their first votes
	NilVotes map[int]consensus.NodeSet // by height: the nodes whose latest vote is for no block
	Height   int                       // where the chain first forked, or else the latest height that several nodes work on
	IsForked bool                      // honest nodes have decided different blocks at Height
	position
}

// A Block is a candidate for one height.
type Block struct {
	Entry                    trace.Cell // Client and Seq of its first entry
	Round                    int        // the latest one in which it got a vote
	Backers, Locked, Decided consensus.NodeSet
	HasPrecommits            bool                                   // Received counts precommits rather than prevotes
	Received                 map[consensus.NodeID]consensus.NodeSet // by node: the signers whose votes it has in Round
	hash                     uint32
}

// Seek brings the chain to a moment. Moving forward reads only the new events.
func (c *Chain) Seek(m Moment) {
	if !c.leadsTo(m) {
		*c = Chain{position: startOf(m.Run), Height: 1, Blocks: map[int][]*Block{}, NilVotes: map[int]consensus.NodeSet{}}
	}
	decisionRule, _ := m.Run.Protocol.Rule(m.Run.Protocol.Byzantine.DecisionRule)
	for ; c.next < m.Cursor.Events; c.next++ {
		e := m.Run.Event(c.next)
		if e.Kind == trace.Rule && e.RuleNumber() != 0 && (e.RuleNumber() == decisionRule || e.RuleNumber() == m.Run.Index.StatementRule) {
			c.read(m, e, e.RuleNumber() == decisionRule)
		}
	}
}

// read adds a node's decision, or a statement that it has signed or received.
func (c *Chain) read(m Moment, e *trace.Event, isDecision bool) {
	height, round := view.HeightAndRound(e.Term)
	var self consensus.NodeSet // empty if the node only received the statement
	if isDecision || e.Signer() == e.Node {
		self.Add(e.Node)
	}

	if !isDecision && (e.Outcome() == spec.PrevoteNil || e.Outcome() == spec.PrecommitNil) {
		c.NilVotes[height] = c.NilVotes[height].Union(self)
		return
	}
	c.NilVotes[height] = c.NilVotes[height].Minus(self)

	i := slices.IndexFunc(c.Blocks[height], func(b *Block) bool { return b.hash == e.ValueHash() })
	if i < 0 {
		i = len(c.Blocks[height])
		c.Blocks[height] = append(c.Blocks[height], &Block{Entry: trace.Cell{Client: e.Peer, Seq: e.Seq()}, Round: -1, hash: e.ValueHash()})
	}

	b := c.Blocks[height][i]
	isPrecommit := !isDecision && e.Outcome() == spec.Precommit
	if round > b.Round || round == b.Round && isPrecommit && !b.HasPrecommits {
		b.Round, b.HasPrecommits, b.Received = round, isPrecommit, map[consensus.NodeID]consensus.NodeSet{}
	}
	if signers := b.Received[e.Node]; isDecision {
		b.Decided.Add(e.Node)
	} else if round == b.Round && isPrecommit == b.HasPrecommits && e.Outcome() != spec.Proposal {
		signers.Add(e.Signer())
		b.Received[e.Node] = signers
	}

	// Only the decisions of honest nodes make a fork. A node that has ever lied stays excluded.
	decided := 0
	liars := m.State.NodesWhere(func(n *trace.Node) bool { return n.WasByzantine })
	for _, rival := range c.Blocks[height] {
		rival.Backers = rival.Backers.Minus(self)
		if isPrecommit {
			rival.Locked = rival.Locked.Minus(self)
		}
		decided += min(1, rival.Decided.Minus(liars).Len())
	}
	b.Backers = b.Backers.Union(self)
	if isPrecommit {
		b.Locked = b.Locked.Union(self)
	}

	// The height stays at the first fork. It moves on only for more backers than can be Byzantine, so that liars alone
	// cannot move it.
	if !c.IsForked && (decided > 1 || height > c.Height && b.Backers.Len() > spec.ByzantineMax(len(m.State.Nodes))) {
		c.Height, c.IsForked = height, decided > 1
	}
}
