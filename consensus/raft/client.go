package raft

import (
	"slices"

	"parley/consensus"
)

// pendingRequest is a request that the leader has appended to its log in this term and not
// answered yet. Only a leader has such requests.
type pendingRequest struct {
	index  consensus.Index
	seq    uint32
	client consensus.NodeID
}

// handleRequest handles a client's request (§5.1, §8). Reads are commands like all others, unless an option
// lets them bypass the log; see read.go.
func (r *Raft) handleRequest(request *consensus.Request, out *consensus.Effects) {
	if !request.Valid() {
		r.fire(out, ruleMalformed, onlyOutcome, request.Client)
		return
	}
	if r.tryReadWithoutLog(request, out) {
		return
	}
	if r.role != Leader {
		r.redirect(request.Client, request.Seq, out)
		return
	}
	if r.handleRepeatedRequest(request, out) {
		return
	}
	switch {
	case r.transferee != consensus.None:
		r.fire(out, ruleTransfer, transferBusy, request.Client, request.Seq, uint32(r.transferee))
		out.Respond(consensus.Reply{Client: request.Client, Seq: request.Seq, Status: consensus.StatusBusy, Leader: r.id}, nil)
	case len(r.pendingRequests) >= r.opt.pendingMax || r.log.lastIndex() >= LogMax:
		r.fire(out, ruleBusy, onlyOutcome, request.Client, request.Seq, uint32(len(r.pendingRequests)))
		out.Respond(consensus.Reply{Client: request.Client, Seq: request.Seq, Status: consensus.StatusBusy, Leader: r.id}, nil)
	default:
		r.propose(request, out)
	}
}

// redirect: a server that is not the leader sends the client to the leader, if it knows one (§8).
func (r *Raft) redirect(client consensus.NodeID, seq uint32, out *consensus.Effects) {
	outcome := redirectLeader
	if r.leader == consensus.None {
		outcome = redirectNoLeader
	}
	r.fire(out, ruleRedirect, outcome, client, seq, uint32(r.leader))
	out.Respond(consensus.Reply{Client: client, Seq: seq, Status: consensus.StatusNotLeader, Leader: r.leader}, nil)
}

// handleRepeatedRequest: if the request was applied before, the server repeats the stored answer. It ignores a request
// that is pending, or older than the client's last applied one (§8). The result reports whether one of these cases applies.
func (r *Raft) handleRepeatedRequest(request *consensus.Request, out *consensus.Effects) bool {
	if r.rulesOff.Has(ruleApplyOnce) {
		return false
	}
	lastSeq := r.sessions.LastSeq(request.Client)
	if request.Seq == lastSeq {
		r.fire(out, ruleApplyOnce, onceRepeatsResponse, request.Client, request.Seq)
		result, _ := r.sessions.Apply(r.machine, *request) // only looks up the stored answer
		out.Respond(consensus.Reply{Client: request.Client, Seq: request.Seq, Status: consensus.StatusDone, Leader: r.id}, result)
		return true
	}
	if request.Seq < lastSeq {
		r.fire(out, ruleApplyOnce, onceLate, request.Client, request.Seq)
		return true
	}
	for _, pending := range r.pendingRequests {
		if pending.client == request.Client && pending.seq == request.Seq {
			r.fire(out, ruleApplyOnce, onceWaits, request.Client, request.Seq, uint32(pending.index))
			return true
		}
	}
	return false
}

// propose: the leader appends the command to its log and sends it to all others. It answers
// when the entry is applied (§5.3).
func (r *Raft) propose(request *consensus.Request, out *consensus.Effects) {
	r.appendAsLeader(out, &consensus.Entry{Term: r.term, Client: request.Client, Seq: request.Seq, Command: request.Command})
	i := r.log.lastIndex()
	r.pendingRequests = append(r.pendingRequests, pendingRequest{i, request.Seq, request.Client})
	r.fire(out, ruleLeaderAppendOnly, appendOnlyAdded, request.Client, uint32(i), request.Seq)
	r.replicateAll(out)
	r.advanceCommit(out)
}

// expireDeadlines proposes the commands that end the state machine's expired deadlines. During a leadership transfer
// it tries again later, in case the transfer fails; see beginTransfer.
func (r *Raft) expireDeadlines(out *consensus.Effects) {
	if r.transferee != consensus.None && r.lessor.HasExpired(r.machine, r.now) {
		out.SetTimer(DeadlineTimer, r.opt.heartbeat)
		return
	}
	for _, request := range r.lessor.HandleTimer(r.machine, r.term, r.now, out) {
		r.propose(&request, out)
	}
}

// respondToClient: the leader returns the result after it has applied the entry to its state machine
// (§5.3).
func (r *Raft) respondToClient(i consensus.Index, result []byte, out *consensus.Effects) {
	if len(r.pendingRequests) == 0 || r.pendingRequests[0].index != i {
		return
	}
	pending := r.pendingRequests[0]
	r.pendingRequests = slices.Delete(r.pendingRequests, 0, 1)
	r.fire(out, ruleRespondApplied, onlyOutcome, pending.client, uint32(i), pending.seq)
	out.Respond(consensus.Reply{Client: pending.client, Seq: pending.seq, Status: consensus.StatusDone, Leader: r.id}, result)
}

// rejectPending: a leader that steps down rejects the requests that wait, because it
// cannot know whether they will be committed. If they are, the next leader applies them
// once.
func (r *Raft) rejectPending(out *consensus.Effects) {
	for _, pending := range r.pendingRequests {
		r.fire(out, ruleRedirect, redirectDeposed, pending.client, pending.seq)
		out.Respond(consensus.Reply{Client: pending.client, Seq: pending.seq, Status: consensus.StatusNotLeader}, nil)
	}
	r.pendingRequests = r.pendingRequests[:0]
}
