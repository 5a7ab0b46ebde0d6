package paxos

import (
	"slices"

	"parley/consensus"
)

// handleRequest handles a client's request. Reads are commands like all others.
func (m *multi) handleRequest(request *consensus.Request, out *consensus.Effects) {
	switch {
	case !request.Valid():
		m.fire(out, ruleMalformed, 0, request.Client)
	case m.role != Leader:
		m.redirect(request, out)
	case m.answerRepeated(request, out) || m.refuseBusy(request, m.opt.pendingMax, out): // the request is handled
	default:
		m.dropOlderRequests(request)
		m.waiting = append(m.waiting, pendingRequest{client: request.Client, seq: request.Seq, command: slices.Clone(request.Command)})
		if m.fillWindow(out) == 0 {
			m.fire(out, ruleWindow, 0, request.Client, request.Seq, uint32(m.opt.window))
		}
	}
}

// redirect: a node that is not the leader names the leader, if it knows it.
func (m *multi) redirect(request *consensus.Request, out *consensus.Effects) {
	outcome := redirectTo
	if m.leader == consensus.None {
		outcome = redirectNobody
	}
	m.fire(out, ruleRedirect, outcome, request.Client, request.Seq, uint32(m.leader))
	m.reply(request.Client, request.Seq, consensus.StatusNotLeader, m.leader, nil, out)
}
