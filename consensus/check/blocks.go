package check

import (
	"cmp"
	"maps"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/sorting"
)

// Blocks checks an algorithm that tolerates Byzantine nodes (spec.ByzantineInfo) after every event. It does not
// check the decisions of a node that has lied or has lost its disk. Node, Peer, Term, A and B are fields of the
// reported event.
//
//   - Agreement: Node has decided a different block than Peer at height B. The block begins at index A.
//   - Validity: Node has executed a request at index A that no client has made.
//
// When agreement breaks, Blocks compares all known votes of that height, and reports the nodes that are guilty:
//
//   - One Vote: Node has signed two different votes of the same kind in round Term.
//   - Lock Respected: Node has precommitted a block in round A, and prevoted for another in round Term. No quorum has
//     prevoted for the second block in between.
//
// It reports only the first violation of agreement and of validity, because the logs differ from there on.
type Blocks struct {
	reporter
	nodeCount                   int
	statementRule, decisionRule consensus.RuleNumber // see spec.ByzantineInfo

	faultyNodes     consensus.NodeSet // the nodes that have lied or have lost their disk
	rulesEverOff    consensus.RuleSet
	decisions       vector[uint32, decision] // by height
	votes           vector[uint32, vote]     // each vote that any node has received or signed
	voteCount       uint32
	lastSeqByClient [consensus.ClientsMax + 1]uint32 // the highest request numbers so far

	reportedAgreement, reportedValidity bool
	vectorOwner                         *owner
}

// decision is the first block that an honest node has decided at a height.
type decision struct {
	value uint32 // identifies the block
	node  consensus.NodeID
}

// vote is a signed vote. A vote for nil (no block) has the value 0.
type vote struct {
	term        consensus.Term
	value       uint32
	signer      consensus.NodeID
	isPrecommit bool
}

// NewBlocks returns a Blocks for a run of the protocol with the given number of nodes.
func NewBlocks(p *spec.Protocol, nodeCount int) *Blocks {
	b := &Blocks{reporter: reporter{invariants: p.Invariants}, nodeCount: nodeCount, vectorOwner: new(owner)}
	b.statementRule, _ = p.Rule(p.Byzantine.StatementRule)
	b.decisionRule, _ = p.Rule(p.Byzantine.DecisionRule)
	return b
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (b *Blocks) Observe(e *trace.Event, out func(trace.Event)) {
	switch {
	case makesFaulty(e):
		b.faultyNodes.Add(e.Node)
	case e.Kind == trace.Switch && e.IsOff():
		b.rulesEverOff = b.rulesEverOff.With(e.Rule)
	case e.Kind == trace.Invoke && e.Node.SendsCommands():
		c := e.Node - consensus.ClientFirst
		b.lastSeqByClient[c] = max(b.lastSeqByClient[c], e.Seq())
	case e.Kind == trace.Rule && e.Rule == b.statementRule:
		b.recordVote(e)
	case b.faultyNodes.Has(e.Node): // The remaining checks apply only to honest nodes.
	case e.Kind == trace.Rule && e.Rule == b.decisionRule:
		b.checkAgreement(e, out)
	case e.Kind == trace.Apply && e.Peer != consensus.None && !b.reportedValidity:
		b.checkValidity(e, out)
	}
}

// makesFaulty reports whether the event shows that its node lies or has lost its disk.
func makesFaulty(e *trace.Event) bool {
	startsLying := e.Kind == trace.Byzantine && e.Lie() != spec.Honest
	return startsLying || e.Kind == trace.Lie || e.Kind == trace.Wipe
}

// checkValidity checks that a client has made the request that a node has applied.
func (b *Blocks) checkValidity(e *trace.Event, out func(trace.Event)) {
	client := e.Peer
	if !client.SendsCommands() || e.Seq() > b.lastSeqByClient[client-consensus.ClientFirst] {
		b.reportedValidity = true
		b.report(spec.Validity, trace.Event{Node: e.Node, A: uint32(e.Index())}, out)
	}
}

// recordVote records a vote that a node has received or signed. A Byzantine node's record of its own vote does not count,
// because the Byzantine node may have sent another vote.
func (b *Blocks) recordVote(e *trace.Event) {
	statement, signer := e.Outcome(), e.Signer()
	if statement == spec.Proposal || signer == e.Node && b.faultyNodes.Has(signer) {
		return
	}
	isPrecommit := statement == spec.Precommit || statement == spec.PrecommitNil
	*b.votes.writable(b.vectorOwner, b.voteCount) = vote{e.Term, e.ValueHash(), signer, isPrecommit}
	b.voteCount++
}

// checkAgreement compares a decision with the first one at its height.
func (b *Blocks) checkAgreement(e *trace.Event, out func(trace.Event)) {
	height := uint32(e.Term / spec.RoundsPerHeight)
	value := e.ValueHash()
	switch first := b.decisions.get(height); {
	case first.node == consensus.None:
		*b.decisions.writable(b.vectorOwner, height) = decision{value, e.Node}
	case first.value != value && !b.reportedAgreement:
		b.reportedAgreement = true
		b.report(spec.Agreement, trace.Event{Node: e.Node, Peer: first.node, Term: e.Term, A: uint32(e.Index()), B: height}, out)
		b.reportGuilty(height, out)
	}
}

// reportGuilty reports each node whose votes at a height violate One Vote or Lock Respected.
func (b *Blocks) reportGuilty(height uint32, out func(trace.Event)) {
	distinct := map[vote]bool{}
	b.votes.each(func(_ uint32, v vote) {
		if uint32(v.term/spec.RoundsPerHeight) == height {
			distinct[v] = true
		}
	})
	votes := slices.Collect(maps.Keys(distinct))
	sorting.Func(votes, func(x, y vote) int { return cmp.Compare(x.term, y.term) })
	quorumRounds := b.prevoteQuorumRounds(votes)
	for id := consensus.NodeID(1); int(id) <= b.nodeCount; id++ {
		nodeVotes := slices.DeleteFunc(slices.Clone(votes), func(v vote) bool { return v.signer != id })
		if term, found := findDoubleVote(nodeVotes); found {
			b.report(spec.OneVote, trace.Event{Node: id, Term: term}, out)
		} else if lock, term, found := findBrokenLock(nodeVotes, quorumRounds); found && b.rulesEverOff == 0 {
			// Only with all rules on does a broken lock prove guilt. Otherwise honest nodes can break a lock too.
			b.report(spec.LockRespected, trace.Event{Node: id, Term: term, A: uint32(lock)}, out)
		}
	}
}

// findDoubleVote returns the first round in which two of a node's votes contradict each other. The votes are distinct,
// and sorted by round.
func findDoubleVote(nodeVotes []vote) (consensus.Term, bool) {
	seen := map[vote]bool{}
	for _, v := range nodeVotes {
		v.value = 0 // Two distinct votes conflict if they differ only in their values.
		if seen[v] {
			return v.term, true
		}
		seen[v] = true
	}
	return 0, false
}

// findBrokenLock looks for a precommit of a node that is followed by its prevote for another block, without a quorum
// of prevotes for that block in between. It returns the rounds of the two votes.
func findBrokenLock(
	nodeVotes []vote, quorumRounds map[uint32][]consensus.Term,
) (lockRound, prevoteRound consensus.Term, found bool) {
	// For each vote: a quorum of prevotes for its block overrides all locks before this round.
	overriddenBefore := make([]consensus.Term, len(nodeVotes))
	for i, v := range nodeVotes {
		if earlier, _ := slices.BinarySearch(quorumRounds[v.value], v.term); earlier > 0 {
			overriddenBefore[i] = quorumRounds[v.value][earlier-1] + 1
		}
	}
	for _, locked := range nodeVotes {
		if !locked.isPrecommit || locked.value == 0 {
			continue
		}
		for i, v := range nodeVotes {
			prevotesOther := !v.isPrecommit && v.value != 0 && v.value != locked.value
			if prevotesOther && v.term > locked.term && locked.term >= overriddenBefore[i] {
				return locked.term, v.term, true
			}
		}
	}
	return 0, 0, false
}

// prevoteQuorumRounds returns for each value the rounds in which a quorum has prevoted for it, in the order of votes.
func (b *Blocks) prevoteQuorumRounds(votes []vote) map[uint32][]consensus.Term {
	rounds, counts := map[uint32][]consensus.Term{}, map[vote]int{}
	for _, v := range votes {
		v.signer = consensus.None // Count the equal votes of all signers together.
		counts[v]++
		if !v.isPrecommit && counts[v] == spec.TwoThirds(b.nodeCount) {
			rounds[v.value] = append(rounds[v.value], v.term)
		}
	}
	return rounds
}

// Clone returns an independent copy for the same events so far. The two share their tables until one of them writes.
func (b *Blocks) Clone() trace.Watcher {
	clone := *b
	b.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	return &clone
}
