package check

import (
	"cmp"
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
)

// The invariants of a Blocks, by their IDs in Protocol.Invariants.
const (
	BlockAgreement = "tendermint.agreement"
	BlockValidity  = "tendermint.validity"
	OneVote        = "tendermint.one-vote"
	LockRespected  = "tendermint.lock-respected"
)

// Blocks checks an algorithm that tolerates liars (consensus.ByzantineInfo) after every event. It promises nothing to
// a node that has lied or has lost its disk.
//
//   - Agreement: Node has decided another block at height B than Peer. The block begins at index A.
//   - Validity: Node has executed a request at index A that no client has made.
//
// When agreement breaks, Blocks compares the votes of that height that any node holds, and names the guilty nodes:
//
//   - One Vote: Node has signed two different votes of the same kind in round Term.
//   - Lock Respected: Node has precommitted a block in round A, and prevoted for another in round Term. No quorum has
//     prevoted for the second block in between.
//
// It reports only the first violation of agreement and of validity, because the logs differ from there on.
type Blocks struct {
	protocol               *consensus.Protocol
	nodes                  int
	holdsRule, decidesRule consensus.RuleID // the rules that a node notes when it gets a vote and when it decides

	faulty      consensus.NodeSet // the nodes that have lied or have lost their disk
	off         consensus.RuleSet // the rules that were off at some time
	decided     vector[decided]   // by height
	votes       vector[vote]      // each vote that a node has come to hold
	voteCount   uint32
	lastRequest [consensus.ClientsMax + 1]uint32 // the highest number that a client used

	reportedAgreement, reportedValidity bool
	owner                               *owner
}

// decided is the block that an honest node has decided first at a height.
type decided struct {
	value uint32
	node  consensus.NodeID
}

// vote is a signed vote. Its value is 0 for nil.
type vote struct {
	term      consensus.Term
	value     uint32
	signer    consensus.NodeID
	precommit bool
}

// NewBlocks returns a Blocks for a run of the protocol with the given number of nodes.
func NewBlocks(p *consensus.Protocol, nodes int) *Blocks {
	b := &Blocks{protocol: p, nodes: nodes, owner: new(owner)}
	b.holdsRule, _ = p.Rule(p.Byzantine.Holds)
	b.decidesRule, _ = p.Rule(p.Byzantine.Decides)
	return b
}

// Observe handles the next event of the run and calls out for each violation that it causes.
func (b *Blocks) Observe(e *trace.Event, out func(trace.Event)) {
	switch {
	case e.Kind == trace.Lie, e.Kind == trace.Wipe, e.Kind == trace.Liar && consensus.Lie(e.Sub) != consensus.Honest:
		b.faulty.Add(e.Node)
	case e.Kind == trace.Switch && e.Sub == 1:
		b.off = b.off.With(e.Rule)
	case e.Kind == trace.Invoke && sendsCommands(e.Node):
		c := e.Node - consensus.ClientFirst
		b.lastRequest[c] = max(b.lastRequest[c], e.B)
	case e.Kind == trace.Rule && e.Rule == b.holdsRule:
		b.recordVote(e)
	case b.faulty.Has(e.Node): // Nothing is promised to this node.
	case e.Kind == trace.Rule && e.Rule == b.decidesRule:
		b.checkAgreement(e, out)
	case e.Kind == trace.Apply && e.Peer != consensus.None && !b.reportedValidity:
		if !sendsCommands(e.Peer) || e.B > b.lastRequest[e.Peer-consensus.ClientFirst] {
			b.reportedValidity = true
			b.reportViolation(BlockValidity, trace.Event{Node: e.Node, A: e.A}, out)
		}
	}
}

// recordVote records a vote that a node has got. A liar's record of its own vote does not count, because the liar may
// have sent another vote.
func (b *Blocks) recordVote(e *trace.Event) {
	signer := consensus.NodeID(e.A)
	if e.Sub == consensus.Proposal || signer == e.Node && b.faulty.Has(signer) {
		return
	}
	precommit := e.Sub == consensus.Precommit || e.Sub == consensus.PrecommitNil
	*b.votes.at(b.owner, b.voteCount) = vote{e.Term, e.C, signer, precommit}
	b.voteCount++
}

// checkAgreement checks Agreement.
func (b *Blocks) checkAgreement(e *trace.Event, out func(trace.Event)) {
	height := uint32(e.Term / consensus.RoundsPerHeight)
	switch first := b.decided.get(height); {
	case first.node == consensus.None:
		*b.decided.at(b.owner, height) = decided{e.C, e.Node}
	case first.value != e.C && !b.reportedAgreement:
		b.reportedAgreement = true
		b.reportViolation(BlockAgreement, trace.Event{Node: e.Node, Peer: first.node, Term: e.Term, A: e.A, B: height}, out)
		b.reportGuilty(height, out)
	}
}

// reportGuilty reports each node that the votes of a height prove guilty.
func (b *Blocks) reportGuilty(height uint32, out func(trace.Event)) {
	distinct := map[vote]bool{}
	b.votes.each(func(_ uint32, v vote) {
		if uint32(v.term/consensus.RoundsPerHeight) == height {
			distinct[v] = true
		}
	})
	votes := slices.SortedFunc(maps.Keys(distinct), func(x, y vote) int { return cmp.Compare(x.term, y.term) })
	quorums := b.prevoteQuorums(votes)
	for id := consensus.NodeID(1); int(id) <= b.nodes; id++ {
		own := slices.DeleteFunc(slices.Clone(votes), func(v vote) bool { return v.signer != id })
		if term, found := doubleVote(own); found {
			b.reportViolation(OneVote, trace.Event{Node: id, Term: term}, out)
		} else if lock, term, found := brokenLock(own, quorums); found && b.off == 0 { // If a rule is off, honest nodes can break a lock too.
			b.reportViolation(LockRespected, trace.Event{Node: id, Term: term, A: uint32(lock)}, out)
		}
	}
}

// doubleVote returns the first round in which two of a node's votes contradict each other. The votes are distinct, and
// sorted by round.
func doubleVote(own []vote) (consensus.Term, bool) {
	seen := map[vote]bool{}
	for _, v := range own {
		if v.value = 0; seen[v] {
			return v.term, true
		}
		seen[v] = true
	}
	return 0, false
}

// brokenLock looks for a precommit of a node that is followed by its prevote for another block, without a quorum of
// prevotes for that block in between. It returns the rounds of the two votes.
func brokenLock(own []vote, quorums map[uint32][]consensus.Term) (lock, term consensus.Term, found bool) {
	overridden := make([]consensus.Term, len(own)) // for each vote: a quorum has overridden the locks before this round
	for i, v := range own {
		if earlier, _ := slices.BinarySearch(quorums[v.value], v.term); earlier > 0 {
			overridden[i] = quorums[v.value][earlier-1] + 1
		}
	}
	for _, locked := range own {
		if !locked.precommit || locked.value == 0 {
			continue
		}
		for i, v := range own {
			prevotesOther := !v.precommit && v.value != 0 && v.value != locked.value
			if prevotesOther && v.term > locked.term && locked.term >= overridden[i] {
				return locked.term, v.term, true
			}
		}
	}
	return 0, 0, false
}

// prevoteQuorums returns for each value the rounds in which a quorum has prevoted for it, in the order of the votes.
func (b *Blocks) prevoteQuorums(votes []vote) map[uint32][]consensus.Term {
	quorums, counts := map[uint32][]consensus.Term{}, map[vote]int{}
	for _, v := range votes {
		v.signer = consensus.None
		if counts[v]++; !v.precommit && counts[v] == consensus.TwoThirds(b.nodes) {
			quorums[v.value] = append(quorums[v.value], v.term)
		}
	}
	return quorums
}

// reportViolation reports a violation if the protocol has that invariant.
func (b *Blocks) reportViolation(invariant string, v trace.Event, out func(trace.Event)) {
	if i := indexOfInvariant(b.protocol, invariant); i >= 0 {
		v.Kind, v.Sub = trace.Violation, uint8(i)
		out(v)
	}
}

// Clone returns an independent copy for the same events so far. The two share their tables until one of them writes.
func (b *Blocks) Clone() trace.Watcher {
	c := *b
	for _, x := range []*Blocks{b, &c} {
		x.owner, x.decided.shared, x.votes.shared = new(owner), true, true
	}
	return &c
}
