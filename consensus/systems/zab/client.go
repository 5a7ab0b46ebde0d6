package zab

import (
	"slices"

	"parley/consensus"
)

// pendingRequest is a request that a client has sent to this node, and that has no response yet.
type pendingRequest struct {
	consensus.Request
	readIndex consensus.Index // a local read is served once this index is applied
}

// noReadIndex is the readIndex of a write, and of a read that waits for its SYNC reply.
const noReadIndex = logMax + 1

func (n *node) findPending(client consensus.NodeID) int {
	return slices.IndexFunc(n.pending, func(p pendingRequest) bool { return p.Client == client })
}

func (n *node) handleRequest(r consensus.Request, out *consensus.Effects) {
	i := n.findPending(r.Client)
	lastSeq := n.sessions.LastSeq(r.Client)
	seen := zxid(r.Seen)

	switch {
	case !r.Valid():
		n.fire(out, ruleIgnore, onlyOutcome, r.Client)
	case n.role != Leader && n.role != Follower:
		n.refuse(r, out)
	case seen.epoch() >= n.currentEpoch && seen > n.zxidAt(n.commit): // It has applied all that is left of earlier epochs.
		n.fire(out, ruleSessionOrder, onlyOutcome, r.Client, uint32(seen.epoch()), seen.counter())
		out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusBehind}, nil)
	case r.Seq == lastSeq:
		n.fire(out, ruleApplyOnce, onceRepeatsResponse, r.Client, r.Seq)
		result, _ := n.sessions.Apply(n.machine, r) // only looks up the stored response
		n.respond(r, result, out)
	case r.Seq < lastSeq || i >= 0 && r.Seq <= n.pending[i].Seq:
		n.fire(out, ruleApplyOnce, onceIgnored, r.Client, r.Seq)
	default:
		if i >= 0 { // The client has given up on that request.
			n.pending = slices.Delete(n.pending, i, i+1)
		}
		r.Command = slices.Clone(r.Command)
		n.startRequest(r, out)
	}
}

func (n *node) startRequest(r consensus.Request, out *consensus.Effects) {
	n.pending = append(n.pending, pendingRequest{r, noReadIndex})
	p := &n.pending[len(n.pending)-1]
	isLocalRead := n.opt.localReads && n.machineInfo != nil && n.machineInfo.IsRead(string(r.Command))
	switch {
	case !isLocalRead && n.role == Leader:
		n.propose(r, out)
	case !isLocalRead:
		n.fire(out, ruleForward, forwardSent, r.Client, uint32(n.leader), r.Seq)
		n.send(n.leader, packet{kind: kindRequest, request: r}, out)
	case !n.opt.syncBeforeRead:
		p.readIndex = n.commit
	case n.role == Leader:
		n.fire(out, ruleSync, syncAtLeader, r.Client)
		p.readIndex = n.lastIndex()
	default:
		n.fire(out, ruleSync, syncAtFollower, r.Client, uint32(n.leader))
		n.send(n.leader, packet{kind: kindSync, request: r}, out)
	}
	n.serveReads(out)
}

// serveReads responds to the reads that need not wait any longer.
func (n *node) serveReads(out *consensus.Effects) {
	n.pending = slices.DeleteFunc(n.pending, func(p pendingRequest) bool {
		if p.readIndex > n.commit {
			return false
		}
		n.fire(out, ruleLocalRead, onlyOutcome, p.Client, p.Seq, uint32(n.commit))
		n.respond(p.Request, out.Metered(n.machine).Apply(p.Command), out)
		return true
	})
}

// commitUpTo commits and applies the log up to an index, and responds to this node's clients.
func (n *node) commitUpTo(last consensus.Index, out *consensus.Effects) {
	if last <= n.commit {
		return
	}
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: uint32(last)})
	n.fire(out, ruleApply, onlyOutcome, consensus.None, uint32(last))
	for n.commit < last {
		e := &n.log[n.commit]
		n.commit++
		r := consensus.Request{Client: e.Client, Seq: e.Seq, Command: e.Command}
		result, repeated := n.sessions.Apply(out.Metered(n.machine), r)
		if note := out.NoteEntry(consensus.NoteApply, n.commit, e); repeated {
			note.Sub = consensus.ApplyRepeated
		}
		if i := n.findPending(r.Client); i >= 0 && n.pending[i].Seq == r.Seq {
			n.pending = slices.Delete(n.pending, i, i+1)
			n.fire(out, ruleForward, forwardResponds, r.Client, uint32(n.commit), r.Seq)
			n.respond(r, result, out)
		}
	}
	n.serveReads(out)
}

func (n *node) respond(r consensus.Request, result []byte, out *consensus.Effects) {
	applied := uint64(n.zxidAt(n.commit))
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone, Leader: n.id, Version: applied}, result)
}

// refuse sends a client to another node.
func (n *node) refuse(r consensus.Request, out *consensus.Effects) {
	n.fire(out, ruleNotServing, onlyOutcome, r.Client, r.Seq)
	out.Respond(consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusNotLeader}, nil)
}
