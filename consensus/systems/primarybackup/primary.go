package primarybackup

import (
	"parley/consensus"
	"parley/internal/threshold"
)

// handleRequest handles a client's request.
func (n *Node) handleRequest(request *consensus.Request, out *consensus.Effects) {
	reply := consensus.Reply{Client: request.Client, Seq: request.Seq, Status: consensus.StatusDone, Leader: n.id}
	switch {
	case !request.Valid():
		n.fireRule(out, ruleIgnore, ignoredInvalid, request.Client)
	case n.role != Primary:
		outcome := redirectPrimary
		if n.leader == consensus.None {
			outcome = redirectPrimaryUnknown
		}
		n.fireRule(out, ruleRedirect, outcome, request.Client, request.Seq, uint32(n.leader))
		reply.Status, reply.Leader = consensus.StatusNotLeader, n.leader
		out.Respond(reply, nil)
	case n.machineInfo.IsRead(string(request.Command)): // The primary answers it from its own state.
		n.fireRule(out, ruleRead, onlyOutcome, request.Client, request.Seq)
		out.Respond(reply, out.Metered(n.machine).Apply(request.Command))
	case !n.rulesOff.Has(ruleAtMostOnce) && n.findRequest(request) > 0:
		n.handleDuplicate(request, out)
	case len(n.pendingRequests) >= pendingRequestsMax || n.lastIndex() >= LogMax:
		n.fireRule(out, ruleBusy, onlyOutcome, request.Client, request.Seq)
		reply.Status = consensus.StatusBusy
		out.Respond(reply, nil)
	default:
		n.pendingRequests = append(n.pendingRequests, pendingRequest{n.lastIndex() + 1, request.Seq, request.Client})
		n.appendAndSend(request, out)
	}
}

// appendAndSend appends a command to the log and sends it to all backups.
func (n *Node) appendAndSend(request *consensus.Request, out *consensus.Effects) {
	n.addEntry(out, consensus.Entry{Term: n.term, Client: request.Client, Seq: request.Seq, Command: request.Command})
	n.fireRule(out, ruleWrite, onlyOutcome, request.Client, uint32(n.lastIndex()), request.Seq)
	for _, peer := range n.peers {
		n.sendEntries(peer, n.progress[peer].next, out)
	}
	n.applyReplicatedEntries(out)
}

// findRequest returns the index of a request in the log, or 0 if it is not there. It searches backwards and stops at
// the client's first older request, because the sequence numbers of a client grow along the log.
func (n *Node) findRequest(request *consensus.Request) consensus.Index {
	i := n.lastIndex()
	for i > 0 && (n.log[i-1].Client != request.Client || n.log[i-1].Seq > request.Seq) {
		i--
	}
	if i == 0 || n.log[i-1].Seq < request.Seq {
		return 0
	}
	return i
}

// handleDuplicate handles a request that is in the log already. The response still waits for enough replicas, because
// an earlier primary may have written the entry without them.
func (n *Node) handleDuplicate(request *consensus.Request, out *consensus.Effects) {
	if i := n.findRequest(request); i > n.lastApplied || n.countReplicas(i) < n.opt.writeQuorum {
		n.fireRule(out, ruleAtMostOnce, duplicatePending, request.Client, request.Seq)
		return
	}
	n.fireRule(out, ruleAtMostOnce, duplicateAnswered, request.Client, request.Seq)
	result, _ := n.sessions.Apply(n.machine, *request)
	out.Respond(consensus.Reply{Client: request.Client, Seq: request.Seq, Status: consensus.StatusDone, Leader: n.id}, result)
}

// sendEntries sends a backup the entries from index i on, as many as fit. A message without entries is a heartbeat.
func (n *Node) sendEntries(peer consensus.NodeID, i consensus.Index, out *consensus.Effects) {
	body := messageBody{index: i, primaryLastIndex: n.lastIndex(), sentAt: n.now}
	for size := 0; i <= n.lastIndex() && size < threshold.Of(batchBytesMax, 32); i++ {
		size += len(n.log[i-1].Command) + entryOverheadBytes
		body.entries = append(body.entries, n.log[i-1])
	}
	m := consensus.Message{From: n.id, To: peer, Kind: KindReplicate, Term: n.term}
	if len(body.entries) > 0 {
		m.Flags = consensus.FlagPayload
	}
	out.Send(m, body.appendTo(out.Buffer()))
	n.setProgress(peer, i, n.progress[peer].match, out)
}

func (n *Node) setProgress(peer consensus.NodeID, next, match consensus.Index, out *consensus.Effects) {
	if p := &n.progress[peer]; p.next != next || p.match != match {
		p.next, p.match = next, match
		out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: peer, A: uint32(next), B: uint32(match)})
	}
}

// sendHeartbeats sends each backup the entries that it has not confirmed. A primary that has lost its quorum steps down
// instead.
func (n *Node) sendHeartbeats(out *consensus.Effects) {
	if n.opt.votesNeeded > 1 && !n.hasQuorum() {
		n.fireRule(out, ruleElection, electionQuorumLost, consensus.None, uint32(n.opt.votesNeeded))
		n.stepDown(consensus.None, out)
		return
	}
	out.SetTimer(HeartbeatTimer, n.opt.heartbeatInterval)
	n.fireRule(out, ruleReplicate, replicateSent, consensus.None)
	for _, peer := range n.peers {
		n.sendEntries(peer, n.progress[peer].match+1, out)
	}
}

// handleReplicateReply records how much of the log a backup has, sends it the rest, and applies the entries that now
// have enough replicas.
func (n *Node) handleReplicateReply(m *consensus.Message, body *messageBody, out *consensus.Effects) {
	if n.role != Primary || m.Term != n.term || body.index > n.lastIndex() {
		n.fireRule(out, ruleIgnore, ignoredLate, m.From)
		return
	}
	p := &n.progress[m.From]
	if body.sentAt <= n.now {
		p.lastAnsweredSendTime = max(p.lastAnsweredSendTime, body.sentAt)
	}
	next := p.next
	if m.Flags&consensus.FlagNo != 0 {
		next = body.index + 1
	}
	n.setProgress(m.From, max(next, body.index+1), body.index, out)
	if p.next <= n.lastIndex() {
		n.sendEntries(m.From, p.next, out)
	}
	n.applyReplicatedEntries(out)
}

// applyReplicatedEntries applies and answers the entries that have enough replicas. The primary counts itself.
func (n *Node) applyReplicatedEntries(out *consensus.Effects) {
	for n.role == Primary && n.lastApplied < n.lastIndex() && n.countReplicas(n.lastApplied+1) >= n.opt.writeQuorum {
		n.applyUpTo(n.lastApplied+1, out)
	}
}

// countReplicas returns how many nodes are known to have the entry at index i.
func (n *Node) countReplicas(i consensus.Index) int {
	replicas := 1
	for _, peer := range n.peers {
		if n.progress[peer].match >= i {
			replicas++
		}
	}
	return replicas
}

// respondToClient sends a client the result of its request.
func (n *Node) respondToClient(pending pendingRequest, result []byte, out *consensus.Effects) {
	outcome := respondUnreplicated
	if n.opt.writeQuorum > 1 {
		outcome = respondReplicated
	}
	n.fireRule(out, ruleRespond, outcome, pending.client, uint32(pending.index), pending.seq, uint32(n.opt.writeQuorum))
	out.Respond(consensus.Reply{Client: pending.client, Seq: pending.seq, Status: consensus.StatusDone, Leader: n.id}, result)
}
