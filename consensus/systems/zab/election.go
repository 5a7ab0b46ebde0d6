package zab

import (
	"cmp"

	"parley/consensus"
)

// vote names a candidate, and says how recent its history is.
type vote struct {
	leader       consensus.NodeID
	currentEpoch consensus.Term
	last         zxid
}

func (n *node) ownVote() vote { return vote{n.id, n.currentEpoch, n.zxidAt(n.lastIndex())} }

// compareHistory compares currentEpoch first. A higher zxid alone may be a proposal that a later epoch has abandoned.
func (v vote) compareHistory(other vote) int {
	return cmp.Or(cmp.Compare(v.currentEpoch, other.currentEpoch), cmp.Compare(v.last, other.last))
}

// look leaves the current role and starts a new round of the election.
func (n *node) look(out *consensus.Effects) {
	for _, peer := range n.peers {
		n.disconnect(peer, out)
	}
	out.SetRole(&n.role, Looking)
	out.SetLeader(&n.leader, consensus.None)
	out.CancelTimer(tickTimer)
	for _, p := range n.pending {
		n.refuse(p.Request, out)
	}
	n.pending, n.history, n.isStoring, n.receivedBytes = nil, nil, false, 0
	clear(n.leaderOf)
	if epoch := n.zxidAt(n.lastIndex()).epoch(); n.rulesOff.Has(ruleStoreEpoch) && epoch != n.acceptedEpoch {
		n.setEpochs(epoch, epoch, out)
		n.fire(out, ruleStoreEpoch, onlyOutcome, consensus.None)
	}
	n.round++
	n.vote = n.ownVote()
	n.noteVote(out)
	out.SetTally(&n.tally, consensus.SetOf(n.id))
	n.fire(out, ruleVote, voteSelf, consensus.None, n.round)
	n.broadcastVote(out)
}

// noteVote puts the vote in the trace. Inspect leaves it out of State.Vote, which must survive a restart.
func (n *node) noteVote(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteVote, Peer: n.vote.leader, Term: n.acceptedEpoch})
}

// broadcastVote sends the node's vote to all peers, and starts to wait for theirs.
func (n *node) broadcastVote(out *consensus.Effects) {
	for _, peer := range n.peers {
		n.notify(peer, out)
	}
	if n.isMajority(n.tally.Len()) {
		n.awaitBetterVote(out)
	} else {
		out.SetTimer(timeoutTimer, n.opt.syncLimit)
	}
}

func (n *node) notify(peer consensus.NodeID, out *consensus.Effects) {
	n.emit(peer, &packet{kind: kindNotification, round: n.round, isLooking: n.role == Looking, vote: n.vote}, out)
}

func (n *node) awaitBetterVote(out *consensus.Effects) {
	n.fire(out, ruleElect, electWaits, n.vote.leader, uint32(n.tally.Len()), uint32(n.nodes.Len()))
	out.SetTimer(timeoutTimer, n.opt.finalizeWait)
}

func (n *node) handleNotification(from consensus.NodeID, p *packet, out *consensus.Effects) {
	switch {
	case !n.nodes.Has(p.vote.leader):
		n.fire(out, ruleIgnore, onlyOutcome, from)
	case n.role == Looking && p.isLooking:
		n.handleVote(from, p, out)
	case n.role == Looking:
		n.handleElectionResult(from, p, out)
	case p.isLooking:
		n.fire(out, ruleJoin, joinTells, from, uint32(n.leader))
		n.notify(from, out)
	}
}

// handleVote handles the notification of a peer that is looking too.
func (n *node) handleVote(from consensus.NodeID, p *packet, out *consensus.Effects) {
	missedOurVote := n.leaderOf[from] != consensus.None // It still had a leader then.
	n.leaderOf[from] = consensus.None
	if p.round < n.round {
		n.fire(out, ruleVote, voteOldRound, from, p.round)
		n.notify(from, out)
		return
	}
	isNewRound := p.round > n.round
	if isNewRound {
		n.round, n.vote = p.round, n.ownVote()
		n.fire(out, ruleVote, voteNewRound, from, n.round)
	}
	if n.adoptIfBetter(p.vote, out) || isNewRound {
		n.noteVote(out)
		tally := consensus.SetOf(n.id)
		if p.vote == n.vote {
			tally.Add(from)
		}
		out.SetTally(&n.tally, tally)
		n.broadcastVote(out)
		return
	}
	n.countVote(from, p, out)
	if missedOurVote {
		n.notify(from, out)
	}
}

// adoptIfBetter changes the node's vote if v ranks higher, and reports whether it did.
func (n *node) adoptIfBetter(v vote, out *consensus.Effects) bool {
	byHistory := v.compareHistory(n.vote)
	byID := cmp.Compare(v.leader, n.vote.leader)
	switch {
	case n.rulesOff.Has(ruleLatestHistory) && byHistory*byID < 0: // The two orders disagree.
		n.fire(out, ruleLatestHistory, latestOff, v.leader)
		if byID < 0 {
			return false
		}
	case cmp.Or(byHistory, byID) <= 0:
		return false
	case byHistory == 0:
		n.fire(out, ruleLatestHistory, latestByID, v.leader)
	case v.currentEpoch > n.vote.currentEpoch:
		n.fire(out, ruleLatestHistory, latestByEpoch, v.leader, uint32(v.currentEpoch))
	default:
		n.fire(out, ruleLatestHistory, latestByZxid, v.leader, uint32(v.last.epoch()), v.last.counter())
	}
	n.vote = v
	return true
}

// countVote adds a peer to the tally if it agrees with the node. Within a round votes only improve, so a worse one that
// arrives out of order does not remove the peer.
func (n *node) countVote(from consensus.NodeID, p *packet, out *consensus.Effects) {
	if p.round != n.round || p.vote != n.vote {
		return
	}
	hadMajority := n.isMajority(n.tally.Len())
	out.SetTally(&n.tally, n.tally.Union(consensus.SetOf(from)))
	if !hadMajority && n.isMajority(n.tally.Len()) {
		n.awaitBetterVote(out)
	}
}

// handleElectionResult handles the notification of a peer that leads or follows. The leader must confirm what its
// followers say, because they may not have noticed its crash yet.
func (n *node) handleElectionResult(from consensus.NodeID, p *packet, out *consensus.Effects) {
	leader, supporters := p.vote.leader, 0
	n.leaderOf[from] = leader
	for _, reported := range n.leaderOf {
		if reported == leader {
			supporters++
		}
	}
	if !n.isMajority(supporters) || n.leaderOf[leader] != leader {
		n.countVote(from, p, out)
		return
	}
	n.round, n.vote = p.round, p.vote
	n.noteVote(out)
	n.fire(out, ruleJoin, joinFollows, leader)
	n.follow(out)
}

func (n *node) endElection(out *consensus.Effects) {
	if n.vote.leader == n.id {
		n.fire(out, ruleElect, electLeads, consensus.None)
		n.lead(out)
	} else {
		n.fire(out, ruleElect, electFollows, n.vote.leader)
		n.follow(out)
	}
}
