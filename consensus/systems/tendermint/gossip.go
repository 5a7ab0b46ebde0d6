package tendermint

import (
	"cmp"
	"slices"

	"parley/consensus"
)

// The paper assumes gossip: if one honest node receives a statement, all honest nodes receive it (section II-A). Here a
// node sends its own statements to all nodes once. It also regularly sends a status, a summary of the statements that it
// holds, to the next node in turn, which replies with the missing ones. This repairs losses, and it exposes a Byzantine
// node that has sent different statements to different nodes.

const (
	// pastHeightsKept is the number of decided heights for which a node still collects statements, as evidence.
	pastHeightsKept = 4
	// futureHeightsKept is the number of later heights for which a node stores statements in advance.
	futureHeightsKept = 16
	// gossipDecisionsMax is the largest number of decisions in a gossip message. A node catches up only if the others
	// decide fewer heights than this in a round trip, and in a gossip interval.
	gossipDecisionsMax = 256
	// gossipBytesLimit is the size at which no further round is added to a gossip message.
	gossipBytesLimit = 128 << 10
)

// acceptStatement checks a statement and adds it to the message log. A proposal counts only if the proposer of its round
// has signed it.
func (t *Tendermint) acceptStatement(s statement, out *consensus.Effects) {
	height := heightOf(s.term)
	if height < t.height-pastHeightsKept || height > t.height+futureHeightsKept {
		return
	}
	if !slices.Contains(t.nodes, s.signer) || s.kind == KindProposal && s.signer != t.proposer(s.term) {
		out.Fire(ruleMalformed, 0, s.signer, t.term())
		return
	}
	if t.addToMessageLog(s) {
		t.uncheckedTerms = t.uncheckedTerms.extendedTo(s.term)
		out.Fire(ruleSignatures, s.signatureOutcome(), s.value.client, s.term, uint32(s.signer), s.value.seq, s.value.hash)
		t.collectEvidence(&s, out)
	}
}

// collectEvidence keeps the first pair of contradicting statements of each Byzantine node. An honest node makes one
// statement of each kind in a round, so two different ones prove that their signer lies.
func (t *Tendermint) collectEvidence(s *statement, out *consensus.Effects) {
	if s.signer == t.id || slices.ContainsFunc(t.evidence, func(pair [2]statement) bool { return pair[0].signer == s.signer }) {
		return
	}
	for _, other := range t.messageLog.ofTerm(s.term).statements {
		if other.signer == s.signer && other.kind == s.kind && !other.equal(s) {
			t.evidence = append(t.evidence, [2]statement{other, *s})
			out.Fire(ruleEvidence, uint8(stepAfter(s.kind)), s.signer, s.term)
			return
		}
	}
}

// summary is a checksum of the statements that a node holds for one round.
type summary struct {
	term           consensus.Term
	statementCount uint32
	hashSum        uint32 // a sum, so that the order of the statements does not matter
}

func (r round) summary() summary {
	result := summary{term: r.term, statementCount: uint32(len(r.statements))}
	for i := range r.statements {
		s := &r.statements[i]
		packedFields := uint64(s.value.hash)<<32 | uint64(uint16(s.validRound))<<16 | uint64(s.signer)<<8 | uint64(s.kind)
		result.hashSum += uint32(consensus.Mix(packedFields))
	}
	return result
}

// scheduleGossip sets the time of the next status.
func (t *Tendermint) scheduleGossip(out *consensus.Effects) {
	if t.rulesOff.Has(ruleGossip) || len(t.nodes) == 1 {
		out.CancelTimer(GossipTimer)
	} else {
		out.SetTimer(GossipTimer, t.options.gossipInterval)
	}
}

// sendStatus sends the next node in turn a summary of each stored round, up to the present height.
func (t *Tendermint) sendStatus(out *consensus.Effects) {
	if len(t.nodes) == 1 {
		return
	}
	peer := t.nextGossipPeer()
	t.statusesSent++
	var body messageBody
	for _, r := range t.messageLog.ofHeights(0, t.height) {
		body.summaries = append(body.summaries, r.summary())
	}
	out.Fire(ruleGossip, gossipStatusSent, peer, t.term())
	out.Send(consensus.Message{From: t.id, To: peer, Kind: KindStatus, Term: t.term()}, body.encode())
	t.scheduleGossip(out)
}

// nextGossipPeer returns the receiver of the next status. The other nodes take turns.
func (t *Tendermint) nextGossipPeer() consensus.NodeID {
	peerCount := len(t.nodes) - 1
	distance := 1 + t.statusesSent%peerCount
	return t.nodes[(slices.Index(t.nodes, t.id)+distance)%len(t.nodes)]
}

// responseStatus replies to a status. A peer that is behind gets the decisions that it lacks, each with its precommits.
// It also gets each round of which it may lack statements.
func (t *Tendermint) responseStatus(peer consensus.NodeID, peerHeight int, peerSummaries []summary, out *consensus.Effects) {
	var body messageBody
	bodyBytes := 0
	add := func(statements []statement) {
		if bodyBytes < gossipBytesLimit {
			body.statements = append(body.statements, statements...)
			bodyBytes += len((&messageBody{statements: statements}).encode())
		}
	}
	for h := peerHeight; h < min(t.height, peerHeight+gossipDecisionsMax); h++ {
		add(t.decision[h-1])
	}
	for _, r := range t.messageLog.ofHeights(peerHeight-pastHeightsKept, peerHeight) {
		if peerMayLack(r.summary(), peerSummaries) {
			add(r.statements)
		}
	}
	if len(body.statements) > 0 {
		out.Fire(ruleGossip, gossipStatementsSent, peer, t.term(), uint32(len(body.statements)))
		out.Send(consensus.Message{From: t.id, To: peer, Kind: KindGossip, Term: t.term()}, body.encode())
	}
}

// peerMayLack reports whether a peer has no summary of a round, or a different one. It returns false if the peer has more
// statements of the round: this node gets those statements when it sends its own status.
func peerMayLack(ownSummary summary, peerSummaries []summary) bool {
	compareTerm := func(s summary, term consensus.Term) int { return cmp.Compare(s.term, term) }
	i, found := slices.BinarySearchFunc(peerSummaries, ownSummary.term, compareTerm)
	if !found {
		return true
	}
	return peerSummaries[i] != ownSummary && peerSummaries[i].statementCount <= ownSummary.statementCount
}

// addToMessageLog adds a statement without checking it, and reports whether it is new.
func (t *Tendermint) addToMessageLog(s statement) bool {
	isNew := t.messageLog.add(s)
	if isNew {
		t.messageLogBytes += s.blockBytes()
	}
	return isNew
}

// CachedBytes implements consensus.MemoryReporter. A node keeps all proposals in memory, but writes only some to its disk.
func (t *Tendermint) CachedBytes() int { return t.messageLogBytes + t.sessions.Bytes() }
