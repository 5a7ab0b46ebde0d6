package copying

import "parley/consensus"

// A Term is the name of a takeover: its number or time, and the node.

const (
	termNodes = 128       // Protocol.TermBase
	roundMax  = 1<<25 - 1 // the highest round that fits into a Term
	// tick is the unit of the wall clock in the name of a takeover.
	tick = 100 * consensus.Millisecond
)

// owner returns the node that has made a takeover.
func owner(t consensus.Term) consensus.NodeID { return consensus.NodeID(t % termNodes) }

// takeoverName returns the name of a takeover that begins now. A name from the wall clock can be lower than the one
// before. A counted name is always higher, like Raft's term.
func (n *Node) takeoverName() consensus.Term {
	round := min(max(int64(n.now/tick), 1), roundMax)
	if n.opt.count {
		round = min(int64(n.takeover/termNodes)+1, roundMax)
	}
	return consensus.Term(round)*termNodes + consensus.Term(n.id)
}

// resetTakeoverTimer restarts the takeover timer. Its length is random, so that two backups rarely take over
// together.
func (n *Node) resetTakeoverTimer(out *consensus.Effects) {
	out.Set(TakeoverTimer, n.opt.takeover+consensus.Duration(n.rand.Below(int64(n.opt.takeover/2)+1)))
}

// hasTimedOut reports whether the node has heard no primary, and agreed to no takeover, for the
// whole takeover timeout.
func (n *Node) hasTimedOut() bool { return n.now-n.lastContact >= n.opt.takeover }

// handleTakeoverTimeout handles the end of the takeover timer.
func (n *Node) handleTakeoverTimeout(out *consensus.Effects) {
	if n.opt.votes <= 1 {
		n.setTakeover(out, n.takeoverName())
		outcome := takeoverReplaces
		if n.leader == consensus.None {
			outcome = takeoverFirst
		}
		n.fire(out, ruleTakeover, outcome, n.leader)
		n.becomePrimary(out)
		return
	}
	if !n.hasTimedOut() { // the timer was made to expire early
		n.fire(out, ruleAsk, askEarly, consensus.None)
		n.resetTakeoverTimer(out)
		return
	}
	n.resetTakeoverTimer(out)
	n.setTakeover(out, n.takeoverName())
	n.setRole(out, Candidate)
	n.setLeader(out, consensus.None)
	n.setVotes(out, consensus.SetOf(n.id))
	n.fire(out, ruleAsk, askSent, consensus.None, uint32(n.opt.votes))
	for _, peer := range n.peers {
		out.Send(consensus.Message{From: n.id, To: peer, Kind: KindAsk, Term: n.takeover}, (&messageBody{sent: n.now}).append(out.Buffer()))
	}
}

// handleAsk handles the question whether a node may take over. A node agrees if it has heard no
// primary either. Of two candidates, the one with the earlier takeover agrees.
// A node then agrees to no other takeover for the whole takeover timeout.
func (n *Node) handleAsk(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	flags := consensus.FlagReply | consensus.FlagNo
	outcome := askDenied
	if n.role != Primary && n.hasTimedOut() && (n.role != Candidate || m.Term > n.takeover) {
		flags, outcome = consensus.FlagReply|consensus.FlagYes, askGranted
		n.stepDown(consensus.None, out)
		n.setTakeover(out, m.Term)
		n.lastContact = n.now
		n.resetTakeoverTimer(out)
	}
	n.fire(out, ruleAsk, outcome, m.From)
	out.Send(consensus.Message{From: n.id, To: m.From, Kind: KindAskReply, Flags: flags, Term: m.Term}, body.append(out.Buffer()))
}

// handleAskReply handles a node's answer to the question whether this node may take over.
func (n *Node) handleAskReply(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if n.role != Candidate || m.Term != n.takeover || body.sent > n.now {
		n.fire(out, ruleMalformed, ignoredLate, m.From)
		return
	}
	if m.Flags&consensus.FlagYes == 0 {
		return
	}
	votes := n.votes
	votes.Add(m.From)
	n.setVotes(out, votes)
	n.progress[m.From].lastContact = body.sent
	if votes.Len() >= n.opt.votes && n.hasQuorum() {
		n.fire(out, ruleAsk, askWon, consensus.None, uint32(votes.Len()))
		n.becomePrimary(out)
	}
}

// hasQuorum reports whether enough nodes still follow this one. A node counts if it has answered a recent message,
// because then it cannot agree to another takeover before the next heartbeat.
func (n *Node) hasQuorum() bool {
	followers := 1
	for _, peer := range n.peers {
		if contact := n.progress[peer].lastContact; contact > 0 && n.now-contact < n.opt.takeover-n.opt.heartbeat {
			followers++
		}
	}
	return followers >= n.opt.votes
}

// becomePrimary makes the node the primary. It sends heartbeats to all others, and serves clients from its own log.
func (n *Node) becomePrimary(out *consensus.Effects) {
	n.setLeader(out, n.id)
	n.setRole(out, Primary)
	out.Cancel(TakeoverTimer)
	out.Set(HeartbeatTimer, n.opt.heartbeat)
	n.pending = n.pending[:0]
	for _, peer := range n.peers {
		n.progress[peer].next, n.progress[peer].match = 0, 0
		n.sendEntries(peer, n.lastIndex()+1, out)
	}
}

// stepDown makes the node a backup of the given primary. Requests that wait are refused,
// because the new primary may not have them.
func (n *Node) stepDown(leader consensus.NodeID, out *consensus.Effects) {
	n.setLeader(out, leader)
	if n.role == Primary {
		for _, pending := range n.pending {
			n.fire(out, ruleRedirect, redirectDeposed, pending.client, pending.seq)
			out.Answer(consensus.Reply{Client: pending.client, Seq: pending.seq, Status: consensus.StatusNotLeader, Leader: leader}, nil)
		}
		n.pending = n.pending[:0]
		out.Cancel(HeartbeatTimer)
		n.lastContact = n.now
		n.resetTakeoverTimer(out)
	}
	n.setRole(out, Backup)
	n.setVotes(out, consensus.NodeSet{})
	n.applyTo(n.lastIndex(), out)
}
