package zab

import (
	"slices"

	"parley/consensus"
)

// stage is how far a follower has come in joining a leader. The leader answers the message that completes a stage only
// once a majority has completed it. A latecomer takes the same path without waiting.
type stage uint8

const (
	connected    stage = iota
	introduced         // by FOLLOWERINFO, answered with LEADERINFO
	promised           // by ACKEPOCH, answered with the history and NEWLEADER
	synchronized       // by the ACK of NEWLEADER, answered with UPTODATE
)

// progress is what a leader knows about the follower on a connection.
type progress struct {
	stage       stage
	last        zxid // from ACKEPOCH, like lastIndex
	lastIndex   consensus.Index
	match       consensus.Index // the follower has logged the leader's history up to here
	silentTicks int
}

// lead makes the winner of an election a prospective leader.
func (n *node) lead(out *consensus.Effects) {
	out.SetRole(&n.role, Prospective)
	out.SetLeader(&n.leader, n.id)
	out.SetTally(&n.tally, consensus.SetOf(n.id))
	out.SetTimer(timeoutTimer, n.opt.initLimit)
	out.SetTimer(tickTimer, n.opt.heartbeat)
	n.stage, n.highestEpoch = connected, n.acceptedEpoch
	n.advanceStage(out)
	for _, peer := range n.peers {
		n.deliver(peer, out) // Followers may have finished the election first.
	}
}

// handleFromFollower handles the next packet on a follower's connection.
func (n *node) handleFromFollower(from consensus.NodeID, p *packet, out *consensus.Effects) {
	c := &n.connections[from]
	isServed := n.role == Leader && c.stage == synchronized
	switch {
	case p.kind == kindFollowerInfo && c.stage == connected:
		// Once the epoch is chosen, a follower that has accepted a later one would always reject it.
		if n.stage >= introduced && p.epoch > n.acceptedEpoch {
			n.fire(out, ruleNewEpoch, epochOutdated, from, uint32(p.epoch))
			n.look(out)
			return
		}
		n.highestEpoch = max(n.highestEpoch, p.epoch)
		n.completeStage(from, true, out)
	case p.kind == kindAckEpoch && c.stage == introduced:
		if n.stage < promised && p.isNewPromise && p.vote.compareHistory(n.ownVote()) > 0 {
			if !n.rulesOff.Has(ruleLatestHistory) {
				n.fire(out, ruleLatestHistory, latestFollowerAhead, from)
				n.disconnect(from, out)
				return
			}
			n.fire(out, ruleLatestHistory, latestOff, from)
		}
		c.last, c.lastIndex = p.vote.last, p.index

		// Two prospective leaders can choose the same epoch, so a repeated promise must not count toward the majority.
		n.completeStage(from, p.isNewPromise, out)
	case p.kind == kindNewLeaderAck && c.stage == promised:
		c.match = p.index
		n.completeStage(from, true, out)
		n.advanceCommit(out) // A latecomer's history includes the open proposals.
	case p.kind == kindAck && isServed:
		c.match = p.index
		n.noteProgress(from, out)
		n.advanceCommit(out)
	case p.kind == kindRequest && isServed:
		n.propose(p.request, out)
	case p.kind == kindSync && isServed:
		n.send(from, packet{kind: kindSyncReply, request: p.request, index: n.lastIndex()}, out)
	default:
		n.fire(out, ruleIgnore, onlyOutcome, from)
	}
}

// completeStage moves a follower to its next stage. counts is whether the follower counts toward that stage's majority.
func (n *node) completeStage(peer consensus.NodeID, counts bool, out *consensus.Effects) {
	c := &n.connections[peer]
	c.stage++
	if c.stage <= n.stage {
		n.answerStage(peer, out)
	} else if counts {
		out.SetTally(&n.tally, n.tally.Union(consensus.SetOf(peer)))
		n.advanceStage(out)
	}
}

// advanceStage moves a prospective leader on if it has a majority. A single node passes all stages at once.
func (n *node) advanceStage(out *consensus.Effects) {
	for n.role == Prospective && n.isMajority(n.tally.Len()) {
		n.stage++
		switch n.stage {
		case introduced:
			n.setEpochs(n.highestEpoch+1, n.currentEpoch, out)
			n.fire(out, ruleNewEpoch, epochChosen, consensus.None)
		case promised:
			n.setEpochs(n.acceptedEpoch, n.acceptedEpoch, out)
			n.fire(out, rulePromiseOnce, promiseMajority, consensus.None)
		case synchronized:
			out.SetRole(&n.role, Leader)
			out.CancelTimer(timeoutTimer)
			n.fire(out, ruleEstablish, establishLeader, consensus.None, uint32(n.tally.Len()), uint32(n.nodes.Len()))
			n.commitUpTo(n.lastIndex(), out)
		}
		if n.role == Prospective {
			out.SetTally(&n.tally, consensus.SetOf(n.id))
			out.SetTimer(timeoutTimer, n.opt.initLimit)
		}
		for _, peer := range n.peers {
			if n.connections[peer].stage == n.stage {
				n.answerStage(peer, out)
			} else {
				n.noteProgress(peer, out)
			}
		}
	}
}

func (n *node) answerStage(peer consensus.NodeID, out *consensus.Effects) {
	n.noteProgress(peer, out)
	switch n.connections[peer].stage {
	case introduced:
		n.send(peer, packet{kind: kindLeaderInfo, epoch: n.acceptedEpoch}, out)
	case promised:
		n.sendHistory(peer, out)
	case synchronized:
		n.send(peer, n.packetAbout(kindUpToDate, n.commit), out)
	}
}

// sendHistory sends what makes a follower's log equal to the leader's, and then NEWLEADER.
func (n *node) sendHistory(peer consensus.NodeID, out *consensus.Effects) {
	c := &n.connections[peer]
	kind, outcome := kindSnap, synchronizeSnap
	shared := consensus.Index(0)
	switch last := n.lastIndex(); {
	case c.lastIndex == last && c.last == n.zxidAt(last):
		kind, outcome, shared = kindDiff, synchronizeNothing, last
	case c.lastIndex < last && c.last == n.zxidAt(c.lastIndex):
		kind, outcome, shared = kindDiff, synchronizeDiff, c.lastIndex
	case c.lastIndex > last && c.last > n.zxidAt(last):
		kind, outcome, shared = kindTrunc, synchronizeTrunc, last
	}
	n.fire(out, ruleSynchronize, outcome, peer, uint32(shared)+1)

	// The first packet goes out even if it has no entries, because it says how much of its log the follower keeps.
	for more := true; more; more = shared < n.lastIndex() {
		p := n.packetAbout(kind, shared)
		end := min(shared+batchMax, n.lastIndex())
		p.entries, shared = n.log[shared:end], end
		n.send(peer, p, out)
	}
	n.send(peer, n.packetAbout(kindNewLeader, n.lastIndex()), out)
}

// propose gives a request the next zxid and broadcasts it, unless it is in the log already.
func (n *node) propose(r consensus.Request, out *consensus.Effects) {
	supersedes := func(e consensus.Entry) bool { return e.Client == r.Client && e.Seq >= r.Seq }
	if r.Client != consensus.Clock && (n.sessions.LastSeq(r.Client) >= r.Seq || slices.ContainsFunc(n.log[n.commit:], supersedes)) {
		n.fire(out, ruleApplyOnce, onceIgnored, r.Client, r.Seq)
		return
	}
	if n.lastIndex() == logMax {
		return
	}
	n.appendEntry(consensus.Entry{Term: n.currentEpoch, Client: r.Client, Seq: r.Seq, Command: r.Command}, out)
	p := n.packetAbout(kindProposal, n.lastIndex())
	p.entries = n.log[p.index-1:]
	n.fire(out, rulePropose, proposeSent, r.Client, uint32(p.index), r.Seq, p.zxid.counter())
	for _, peer := range n.peers {
		n.noteProgress(peer, out)
	}
	n.broadcast(p, out)
	n.advanceCommit(out)
}

// broadcast sends a packet to every follower that has been sent the history. Waiting for its ACK would leave a gap in
// its log.
func (n *node) broadcast(p packet, out *consensus.Effects) {
	for _, peer := range n.peers {
		if n.connections[peer].stage >= promised {
			n.send(peer, p, out)
		}
	}
}

// advanceCommit commits, in order, the proposals that a majority has logged.
func (n *node) advanceCommit(out *consensus.Effects) {
	for n.role == Leader && n.commit < n.lastIndex() {
		copies, outcome := n.countCopies(n.commit+1), commitMajority
		if !n.isMajority(copies) {
			if !n.rulesOff.Has(ruleCommitMajority) {
				return
			}
			outcome = commitOff
		}
		p := n.packetAbout(kindCommit, n.commit+1)
		n.fire(out, ruleCommitMajority, outcome, consensus.None, uint32(p.index), uint32(copies), uint32(n.nodes.Len()), p.zxid.counter())
		n.commitUpTo(p.index, out)
		n.broadcast(p, out)
	}
}

// countCopies counts the leader and the synchronized followers that have logged its history up to index i.
func (n *node) countCopies(i consensus.Index) int {
	count := 1
	for _, peer := range n.peers {
		if c := &n.connections[peer]; c.stage == synchronized && c.match >= i {
			count++
		}
	}
	return count
}

// checkQuorum makes a leader step down if it has lost its majority.
func (n *node) checkQuorum(out *consensus.Effects) {
	if n.role == Leader && !n.isMajority(n.countCopies(0)) {
		n.fire(out, rulePing, pingNoQuorum, consensus.None)
		n.look(out)
	}
}

func (n *node) noteProgress(peer consensus.NodeID, out *consensus.Effects) {
	if c := &n.connections[peer]; n.role == Leader && c.stage >= promised {
		out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: peer, A: uint32(n.lastIndex()) + 1, B: uint32(c.match)})
	}
}
