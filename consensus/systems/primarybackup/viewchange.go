package primarybackup

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// A Term is the name of a view: number*termBase + the ID of the node. The number is a time or a counter.

const (
	termBase      = spec.BallotsPerRound
	viewNumberMax = 1<<25 - 1 // the highest number that fits into a Term
	// viewClockUnit is the unit of the wall clock in the name of a view.
	viewClockUnit = 100 * consensus.Millisecond
)

// viewOwner returns the node that has started a view.
func viewOwner(t consensus.Term) consensus.NodeID { return consensus.NodeID(t % termBase) }

// newTerm returns the term of a view that begins now. A term from the wall clock can be lower than the one
// before. With the option "count", it is higher, like Raft's term.
func (n *Node) newTerm() consensus.Term {
	number := min(max(int64(n.now/viewClockUnit), 1), viewNumberMax)
	if n.opt.countsViews {
		number = min(int64(n.term/termBase)+1, viewNumberMax)
	}
	return consensus.Term(number)*termBase + consensus.Term(n.id)
}

// resetViewChangeTimer restarts the view-change timer. Its length is random, so that two backups rarely take over
// together.
func (n *Node) resetViewChangeTimer(out *consensus.Effects) {
	out.SetTimer(ViewChangeTimer, n.opt.viewChangeTimeout+consensus.Duration(n.rand.Below(int64(n.opt.viewChangeTimeout/2)+1)))
}

// hasTimedOut reports whether the node has had no contact with a primary, and agreed to no view, for the
// whole view-change timeout.
func (n *Node) hasTimedOut() bool { return n.now-n.lastContact >= n.opt.viewChangeTimeout }

// handleViewChangeTimeout takes over at once if the node needs no votes. Otherwise it asks the other nodes.
func (n *Node) handleViewChangeTimeout(out *consensus.Effects) {
	switch {
	case n.opt.votesNeeded <= 1:
		n.takeOverAtOnce(out)
	case n.hasTimedOut():
		n.becomeCandidate(out)
	default: // The timer has expired early, for example because a script has fired it.
		n.fireRule(out, ruleElection, electionTooEarly, consensus.None)
		n.resetViewChangeTimer(out)
	}
}

func (n *Node) takeOverAtOnce(out *consensus.Effects) {
	n.setTerm(out, n.newTerm())
	outcome := viewChangeReplaces
	if n.leader == consensus.None {
		outcome = viewChangeFirst
	}
	n.fireRule(out, ruleViewChange, outcome, n.leader)
	n.becomePrimary(out)
}

// becomeCandidate asks all other nodes whether this one may take over.
func (n *Node) becomeCandidate(out *consensus.Effects) {
	n.resetViewChangeTimer(out)
	n.setTerm(out, n.newTerm())
	out.SetRole(&n.role, Candidate)
	out.SetLeader(&n.leader, consensus.None)
	out.SetTally(&n.votes, consensus.SetOf(n.id))
	n.fireRule(out, ruleElection, electionStarted, consensus.None, uint32(n.opt.votesNeeded))
	for _, peer := range n.peers {
		body := messageBody{sentAt: n.now}
		out.Send(consensus.Message{From: n.id, To: peer, Kind: KindAsk, Term: n.term}, body.appendTo(out.Buffer()))
	}
}

// handleAsk handles a candidate's request to take over. The receiver agrees if it has timed out too.
// Of two candidates, the one with the earlier view agrees. After that, the receiver agrees to no other view
// for the whole view-change timeout.
func (n *Node) handleAsk(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	flags := consensus.FlagReply | consensus.FlagNo
	outcome := electionVoteDenied
	isBetterCandidate := n.role == Candidate && n.term >= m.Term
	if n.role != Primary && n.hasTimedOut() && !isBetterCandidate {
		flags = consensus.FlagReply | consensus.FlagYes
		outcome = electionVoteGranted
		n.stepDown(consensus.None, out)
		n.setTerm(out, m.Term)
		n.lastContact = n.now
		n.resetViewChangeTimer(out)
	}

	n.fireRule(out, ruleElection, outcome, m.From)
	reply := consensus.Message{From: n.id, To: m.From, Kind: KindAskReply, Flags: flags, Term: m.Term}
	out.Send(reply, body.appendTo(out.Buffer()))
}

// handleAskReply counts a vote for this node's view. With enough votes, the node becomes the primary.
func (n *Node) handleAskReply(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if n.role != Candidate || m.Term != n.term || body.sentAt > n.now {
		n.fireRule(out, ruleIgnore, ignoredLate, m.From)
		return
	}
	if m.Flags&consensus.FlagYes == 0 {
		return
	}
	votes := n.votes
	votes.Add(m.From)
	out.SetTally(&n.votes, votes)
	n.progress[m.From].lastAnsweredSendTime = body.sentAt
	if votes.Len() >= n.opt.votesNeeded && n.hasQuorum() {
		n.fireRule(out, ruleElection, electionWon, consensus.None, uint32(votes.Len()))
		n.becomePrimary(out)
	}
}

// hasQuorum reports whether enough nodes still follow this one. A node counts if it has answered a recent message,
// because then it cannot agree to another view before the next heartbeat.
func (n *Node) hasQuorum() bool {
	recentSpan := n.opt.viewChangeTimeout - n.opt.heartbeatInterval
	followers := 1
	for _, peer := range n.peers {
		if contact := n.progress[peer].lastAnsweredSendTime; contact > 0 && n.now-contact < recentSpan {
			followers++
		}
	}
	return followers >= n.opt.votesNeeded
}

// becomePrimary makes the node the primary. It sends heartbeats to all others, and serves clients from its own log.
func (n *Node) becomePrimary(out *consensus.Effects) {
	out.SetLeader(&n.leader, n.id)
	out.SetRole(&n.role, Primary)
	out.CancelTimer(ViewChangeTimer)
	out.SetTimer(HeartbeatTimer, n.opt.heartbeatInterval)
	n.pendingRequests = n.pendingRequests[:0]
	for _, peer := range n.peers {
		n.progress[peer].next, n.progress[peer].match = 0, 0
		n.sendEntries(peer, n.lastIndex()+1, out)
	}
}

// stepDown makes the node a backup of the given primary. Requests that wait are refused,
// because the new primary may not have them.
func (n *Node) stepDown(leader consensus.NodeID, out *consensus.Effects) {
	out.SetLeader(&n.leader, leader)
	if n.role == Primary {
		for _, pending := range n.pendingRequests {
			n.fireRule(out, ruleRedirect, redirectDeposed, pending.client, pending.seq)
			reply := consensus.Reply{Client: pending.client, Seq: pending.seq, Status: consensus.StatusNotLeader, Leader: leader}
			out.Respond(reply, nil)
		}
		n.pendingRequests = n.pendingRequests[:0]
		out.CancelTimer(HeartbeatTimer)
		n.lastContact = n.now
		n.resetViewChangeTimer(out)
	}
	out.SetRole(&n.role, Backup)
	out.SetTally(&n.votes, consensus.NodeSet{})
	n.applyUpTo(n.lastIndex(), out)
}
