package tendermint

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

// asks sends the node's status to a peer, and returns the statements that come back.
func (n *node) asks(peer *node) (passed []string) {
	n.timeout(GossipTimer)
	peer.take(consensus.Input{Kind: consensus.InputMessage, Message: n.last.Messages[0]})
	for _, m := range peer.last.Messages {
		body, _ := decodeMessage(&m)
		for _, s := range body.statements {
			passed = append(passed, describe(s))
		}
		n.take(consensus.Input{Kind: consensus.InputMessage, Message: m})
	}
	return passed
}

// learns lets a node decide a block, whoever is the proposer of round 0.
func (n *node) learns(block []consensus.Entry) {
	p := statement{kind: KindProposal, term: termOf(n.height, 0), validRound: noRound}
	p.signer = n.proposer(p.term)
	p.setBlock(block)
	body := messageBody{statements: []statement{p}}
	for _, id := range n.others() {
		body.statements = append(body.statements, statement{kind: KindPrecommit, signer: id, term: p.term, value: p.value})
	}
	n.take(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: n.others()[0], Kind: KindGossip, Term: p.term, Data: body.encode()}})
}

func TestAStatusGoesToEachOtherNodeInTurn(t *testing.T) {
	n := newNode(t, 2)
	for _, want := range []consensus.NodeID{3, 4, 1, 3} {
		n.timeout(GossipTimer)
		n.check(len(n.last.Messages) == 1 && n.last.Messages[0].To == want, "it asks "+want.String())
	}
	n.take(consensus.Input{Kind: consensus.InputConfigure, Settings: consensus.Settings{Off: n.rulesOff.With(ruleGossip)}})
	n.check(!n.runs(GossipTimer), "gossip stops with its rule")
	n.take(consensus.Input{Kind: consensus.InputConfigure})
	n.check(n.runs(GossipTimer), "gossip starts again with its rule")
}

func TestGossipPassesOnOnlyRoundsThatDiffer(t *testing.T) {
	n, peer := newNode(t, 3), newNode(t, 4)
	peer.votes(KindPrevote, 0, "blue", 1)
	n.check(len(n.asks(peer)) == 1, "it gets a round that it lacks")
	n.check(len(n.asks(peer)) == 0, "it gets an equal round no more")
	n.votes(KindPrevote, 0, "blue", 2)
	n.check(len(n.asks(peer)) == 0, "it gets nothing from a node that knows less")
	peer.votes(KindPrevote, 0, "green", 2)
	n.check(len(n.asks(peer)) == 2 && len(n.evidence) == 1, "a round with as many statements exposes the liar")
}

func TestANodeThatIsBehindGetsDecisionsWithTheirPrecommitsOnly(t *testing.T) {
	n, peer := newNode(t, 3), newNode(t, 4)
	peer.votes(KindPrevote, 0, "blue", 1)
	peer.votes(KindPrecommit, 0, "nil", 1)
	for range gossipDecisionsMax + 2 {
		peer.learns(blocks["blue"])
	}
	passed := n.asks(peer)
	want := []string{"proposal 1.0 blue -1", "precommit 1.0 blue", "precommit 1.0 blue", "precommit 1.0 blue", "proposal 2.0 blue -1"}
	if !slices.Equal(passed[:len(want)], want) || n.height != 1+gossipDecisionsMax {
		t.Fatalf("it gets %q, and reaches height %d", passed, n.height)
	}
	n.asks(peer)
	n.check(n.height == peer.height, "the second answer has the rest")
}

func TestTheLargestBlocksArePassedOnInPartsAndSurviveARestart(t *testing.T) {
	n, peer := newNode(t, 3), newNode(t, 4)
	largest := slices.Repeat([]consensus.Entry{{Client: consensus.Client(1), Seq: 1, Command: make([]byte, consensus.CommandMax)}}, BlockMax)
	const fitting = (gossipBytesLimit-1)/(BlockMax*consensus.CommandMax) + 1
	for range fitting + 1 {
		peer.learns(largest)
	}
	n.asks(peer)
	n.restart()
	if n.height != 1+fitting {
		t.Errorf("it reaches height %d, want %d", n.height, 1+fitting)
	}
}

func TestStatementsAreKeptOnlyForNearbyHeights(t *testing.T) {
	n := newNode(t, 4)
	for range pastHeightsKept + 1 {
		n.learns(blocks["blue"])
	}
	for distance, want := range map[int]bool{-pastHeightsKept - 1: false, -pastHeightsKept: true, futureHeightsKept: true, futureHeightsKept + 1: false} {
		term := termOf(n.height+distance, 0)
		n.gets(statement{kind: KindPrevote, signer: 1, term: term})
		if kept := len(n.messageLog.ofTerm(term).statements) > 0; kept != want || n.fired(ruleSignatures, uint8(spec.PrevoteNil)) != want {
			t.Errorf("%d heights away, a vote is kept: %v", distance, kept)
		}
		n.gets(statement{kind: KindPrevote, signer: 1, term: term})
		n.check(len(n.last.Notes) == 0, "a second copy changes nothing")
	}
}

func TestADecisionThatCameEarlyFollowsAtOnce(t *testing.T) {
	n := newNode(t, 4)
	p := statement{kind: KindProposal, signer: 3, term: termOf(2, 1), validRound: noRound}
	p.setBlock(blocks["green"])
	n.gets(p)
	for _, id := range n.others() {
		n.gets(statement{kind: KindPrecommit, signer: id, term: p.term, value: p.value})
	}
	n.decideOn("blue")
	n.shows("height = 3")
}

func TestASmallerQuorumCountsTheVotesThatAreThere(t *testing.T) {
	n := newNode(t, 4)
	n.nodes = append(n.nodes, 5)
	n.proposal(0, "blue", noRound)
	n.votes(KindPrecommit, 0, "blue", 1, 2, 3)
	n.shows("height = 1")
	n.take(consensus.Input{Kind: consensus.InputConfigure, Settings: consensus.Settings{Off: n.rulesOff.With(ruleTwoThirds)}})
	n.check(n.height == 2 && n.fired(ruleTwoThirds, 0), "three of five decide, and the node says so")
}

func TestARoundHoldsFewStatementsOfASigner(t *testing.T) {
	var log rounds
	for hash := range uint32(1000) {
		log.add(statement{kind: KindPrevote, signer: 1, term: 1, value: value{hash: hash}})
	}
	if !log.add(statement{kind: KindPrevote, signer: 2, term: 1}) || len(log[0].statements) != signerStatementsMax+1 {
		t.Errorf("the round has %d statements", len(log[0].statements))
	}
}

// N4's precommit reaches only N3, which leaves round 0 without a precommit of its own. Then N4 fails for good. The
// others cannot follow N3 without that precommit.
func TestARestartKeepsTheVotesThatEndedARound(t *testing.T) {
	n, behind := newNode(t, 3), newNode(t, 2)
	behind.proposal(0, "bad", noRound)
	behind.votes(KindPrevote, 0, "nil", 1, 4)
	behind.votes(KindPrecommit, 0, "nil", 1)
	n.votes(KindPrecommit, 0, "nil", 1, 2, 4)
	n.timeout(PrecommitTimer)
	n.timeout(ProposeTimer)
	n.restart()
	n.asks(behind)
	behind.asks(n)
	behind.timeout(PrecommitTimer)
	behind.shows("round = 1")
}
